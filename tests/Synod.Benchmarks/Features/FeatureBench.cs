using System.Diagnostics;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks.Features;

/// <summary>The options of one run.</summary>
/// <param name="Directory">The parent of the stores; null for the system's temporary directory.</param>
internal sealed record FeaturePlan(IReadOnlyList<Feature> Features, Way[] Ways, BenchBuild Build, ulong Seed, string? Directory);

/// <summary>Measures the rows at one size, on a service of its own.</summary>
internal sealed class FeatureBench(FeaturePlan plan, FeatureService service, CancellationToken stop)
{
    private const int Rounds = 2;
    private const int MostCallsInARound = 5;
    private const int Tenants = 3;
    private const int Keys = 20;

    // An idle silo takes a few percent of a CPU.
    private const double IdleShare = 0.15;

    private static readonly TimeSpan CheapRound = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan CostlyCall = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan ShortRest = TimeSpan.FromMilliseconds(4);
    private static readonly TimeSpan LongRest = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan LongestWork = TimeSpan.FromMinutes(2);

    private int _turns;

    /// <summary>Measures all rows at both sizes. The sizes take turns, so that a change of the machine's load affects both alike.</summary>
    public static async Task<List<FeatureCell>> RunAsync(FeaturePlan plan, TextWriter log, CancellationToken stop)
    {
        await using var usualService = await FeatureService.StartAsync(plan, stop);
        await using var largeService = await FeatureService.StartAsync(plan, stop);
        var usual = new FeatureBench(plan, usualService, stop);
        var large = new FeatureBench(plan, largeService, stop);
        var ledgers = (await usual.FillAsync(size: 1)).Zip(await large.FillAsync(FeatureReport.LargeSize));
        var cells = new List<FeatureCell>();
        foreach (var feature in plan.Features)
        {
            var clock = Stopwatch.StartNew();
            foreach (var way in plan.Ways.Where(feature.Has))
            {
                foreach (var (usualBooks, largeBooks) in ledgers.Where(pair => feature.RunsOn(pair.First.Shards, way)))
                {
                    cells.Add(await usual.MeasureCellAsync(feature, way, usualBooks));
                    cells.Add(await large.MeasureCellAsync(feature, way, largeBooks));
                }
            }

            await log.WriteLineAsync($"{feature.Name}: measured in {clock.ElapsedMilliseconds} ms");
            foreach (var failed in cells.Where(cell => cell.Feature == feature && cell.Failure is not null).DistinctBy(cell => cell.Way))
            {
                await log.WriteLineAsync($"  Failed ({failed.Way}, shards: {failed.Shards}): {failed.Failure}");
            }
        }

        return cells;
    }

    private async Task<FeatureBooks[]> FillAsync(int size)
    {
        FeatureBooks[] ledgers = [new(shards: 1, size, plan.Seed), new(shards: 4, size, plan.Seed)];
        foreach (var books in ledgers)
        {
            await books.CreateAsync(service.Setup);
        }

        for (var tenant = 0; tenant < Tenants * size; tenant++)
        {
            await service.Setup.CreateLedgerAsync(LedgerName.Parse($"tenant-{tenant}"), cancellationToken: stop);
        }

        for (var key = 0; key < Keys * size; key++)
        {
            await service.Setup.CreateKeyAsync(new NewKey($"key-{key}", ["read"]), stop);
        }

        await RestAsync(LongRest);
        return ledgers;
    }

    private async Task<FeatureCell> MeasureCellAsync(Feature feature, Way way, FeatureBooks books)
    {
        var cell = new FeatureCell(feature, way, books.Shards, books.Size);
        try
        {
            return cell with { Cost = await MeasureAsync(feature, way, books) };
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            // Each way has its own exceptions, and an older build lacks some operations. The other rows can still be measured.
            return cell with { Failure = error.Message };
        }
    }

    private async Task<FeatureCost> MeasureAsync(Feature feature, Way way, FeatureBooks books)
    {
        // A command takes a third of a second, so it runs once. The other ways have already compiled the silo's code.
        var first = await MeasureRoundAsync(feature, way, books, calls: 1);
        if (way == Way.Cli)
        {
            return first;
        }

        // The first call compiles code and fills caches. Timers, collections and other processes only add time, so the least counts.
        var calls = (int)Math.Clamp(CheapRound / first.Service, 1, MostCallsInARound);
        var least = await MeasureRoundAsync(feature, way, books, calls);
        for (var round = 1; round < Rounds && least.Service < CostlyCall; round++)
        {
            calls = (int)Math.Clamp(CheapRound / least.Service, 1, MostCallsInARound);
            var next = await MeasureRoundAsync(feature, way, books, calls);
            least = next.Service < least.Service ? next : least;
        }

        return least;
    }

    // Returns the cost of one call, with the work that the silo does after its response.
    private async Task<FeatureCost> MeasureRoundAsync(Feature feature, Way way, FeatureBooks books, int calls)
    {
        Turn[] turns = [.. Enumerable.Range(0, calls).Select(_ => new Turn(service, books, _turns++))];
        if (feature.Before is { } before)
        {
            var unprepared = service.CpuTime;
            await ForEachAsync(turns, before);
            await RestAfterAsync(unprepared);
        }

        Func<Task>[] prepared = [.. turns.Select(turn => FeatureCalls.Prepare(feature, way, turn))];
        var (serviceStart, callerStart) = (service.CpuTime, CallerTime(way));
        await ForEachAsync(prepared, call => call());
        var caller = CallerTime(way) - callerStart;
        var serviceEnd = await RestAfterAsync(serviceStart);
        if (feature.After is { } after)
        {
            await ForEachAsync(turns, after);
            await RestAfterAsync(serviceEnd);
        }

        return new FeatureCost((serviceEnd - serviceStart) / calls, caller / calls);
    }

    private static TimeSpan CallerTime(Way way) => way == Way.Cli ? CpuClock.OfEndedChildren() : CpuClock.Of(Environment.ProcessId);

    private async Task ForEachAsync<T>(T[] items, Func<T, Task> act)
    {
        foreach (var item in items)
        {
            await act(item).WaitAsync(LongestWork, stop);
        }
    }

    // After much work, the silo may pause between steps of its background work.
    private Task<TimeSpan> RestAfterAsync(TimeSpan start) => RestAsync(service.CpuTime - start > LongRest / 2 ? LongRest : ShortRest);

    // Waits until the silo is idle for a while, and returns its CPU time then.
    private async Task<TimeSpan> RestAsync(TimeSpan quiet)
    {
        var waiting = Stopwatch.StartNew();
        while (waiting.Elapsed < LongestWork)
        {
            var (start, began) = (service.CpuTime, waiting.Elapsed);
            await Pause.ForAsync(quiet, stop);
            var end = service.CpuTime;
            if (end - start < (waiting.Elapsed - began) * IdleShare)
            {
                return end;
            }
        }

        throw new BenchmarkException($"The silo still works {LongestWork.TotalMinutes} minutes after its response.");
    }
}
