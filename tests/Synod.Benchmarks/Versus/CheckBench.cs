using System.CommandLine;
using System.Text.Json;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Hosting;

namespace Synod.Benchmarks;

/// <summary>
/// <c>check</c>: two servers with three acceptors get the same load in turn. One of them runs the weekly check (docs/operate/repair.md) all
/// the time, through an older ledger that was made long enough for that.
/// </summary>
/// <param name="parent">The parent of the stores' directories; null for the system's place.</param>
/// <param name="rounds">How many pairs are measured.</param>
/// <param name="duration">The time of one measurement.</param>
internal sealed class CheckBench(string? parent, int rounds, TimeSpan duration)
{
    private const int Acceptors = 3;
    private const int WarmUp = 3;

    // Extra time for starting, for opening the load's accounts, and for summing them at the end.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(8);

    // The older ledger of small blocks has many shards: their votes share a flush, so the ledger fills faster.
    private static readonly (VersusLoad Load, LoadPlan History)[] Cases =
    [
        (new("one by one, 64 connections; small blocks are checked", BodyKind.Json, new() { Connections = 64 }),
            new() { Connections = 16, Shards = 16 }),
        (new("one client, 1,000 in bytes; large blocks are checked", BodyKind.Binary, new() { Batch = 1_000 }),
            new() { Connections = 4, Batch = LoadPlan.MaxBatch }),
    ];

    public static Command BuildCommand()
    {
        var rounds = LoadOptions.Of("--rounds", "How many pairs are measured of each load.", 10);
        var seconds = LoadOptions.Of("--duration", "Seconds of one measurement.", 1.0);
        var directory = LoadOptions.Of<string?>("--directory", "Where stores are made, on a disk. They are deleted afterwards.", null);
        var command = new Command("check", "A server's processor time without and with the weekly check of its records, in turn.")
        {
            rounds, seconds, directory,
        };
        command.SetAction(async (parsed, stop) =>
        {
            var duration = parsed.GetValue(seconds) is > 0 and var time
                ? TimeSpan.FromSeconds(time)
                : throw new BenchmarkException("--duration is over 0 seconds.", ExitCode.Usage);
            var bench = new CheckBench(parsed.GetValue(directory), Rounds.Checked(parsed.GetValue(rounds)), duration);
            (await bench.RunAsync(stop)).WriteTo(parsed.InvocationConfiguration.Output);
        });
        return command;
    }

    private static string NotesOf(BenchDirectory directory) => Path.Combine(directory.Root, "data", "checked.json");

    private static Task<ServerProcess> StartAsync(BenchDirectory directory, CancellationToken stop) =>
        HttpTarget.StartServerAsync(directory, overSocket: false, Acceptors, stop);

    private async Task<VersusReport> RunAsync(CancellationToken stop)
    {
        var rows = new List<VersusRow>();
        foreach (var (load, history) in Cases)
        {
            using var plain = BenchDirectory.Create(parent);
            using var checking = BenchDirectory.Create(parent);
            await FillAsync(checking, history, stop);

            // A server without the notes checks everything.
            File.Delete(NotesOf(checking));
            rows.AddRange(VersusRow.Of(load.Name, await MeasureAsync(load, plain, checking, stop)));
            var notes = JsonSerializer.Deserialize<Dictionary<string, CheckNote>>(
                await File.ReadAllTextAsync(NotesOf(checking), stop), NodeJson.Options)!.Values;
            if (notes.All(note => note.Checked >= note.Last) || notes.All(note => note.Checked == 0))
            {
                throw new BenchmarkException("The check did not run from the first round to the last.");
            }
        }

        return new VersusReport(MachineReport.Of(parent), ["without the check", "while the check runs"], rounds, rows);
    }

    private async Task FillAsync(BenchDirectory directory, LoadPlan history, CancellationToken stop)
    {
        var needed = VoteRepair.BytesPerSecond * ((2 * (WarmUp + rounds) * duration) + Margin).TotalSeconds / Acceptors;
        var values = new DirectoryInfo(Path.Combine(directory.Root, "data", "acceptor-1"));
        using var http = new HttpClient();
        await using var server = await StartAsync(directory, stop);
        await using var target = HttpTarget.At(history.Mix(), BodyKind.Binary, server.Address);
        await target.PrepareAsync(stop);
        using var session = new LoadSession(target, history);
        for (var cost = 0L; cost < needed; values.Refresh())
        {
            await session.SendAsync(long.MaxValue, TimeSpan.FromSeconds(0.5), stop);
            cost = (await BenchFollower.CountBlocksAsync(http, server.Address.Url, stop) * VoteRepair.RecordCost)
                + (values.Exists ? values.EnumerateFiles().Sum(file => file.Length) * VoteRepair.ComparedCost : 0);
        }

        await server.StopAsync();
    }

    private async Task<IReadOnlyList<IReadOnlyList<LoadMeasurement>>> MeasureAsync(
        VersusLoad load, BenchDirectory plain, BenchDirectory checking, CancellationToken stop)
    {
        await using var first = await StartAsync(plain, stop);
        await using var second = await StartAsync(checking, stop);
        await using var without = HttpTarget.At(load.Plan.Mix(), load.Body, first.Address, usage: first.Usage);
        await using var with = HttpTarget.At(load.Plan.Mix(), load.Body, second.Address, usage: second.Usage);
        await Task.WhenAll(without.PrepareAsync(stop), with.PrepareAsync(stop));
        using LoadSession one = new(without, load.Plan), other = new(with, load.Plan);
        var all = await Rounds.RunAsync(WarmUp + rounds, [one, other], session => session.SendAsync(long.MaxValue, duration, stop));
        await Task.WhenAll(one.CheckAsync(stop), other.CheckAsync(stop));

        // It writes its notes when it stops.
        await second.StopAsync();
        return [.. all.Select(measured => measured.Skip(WarmUp).ToArray())];
    }
}
