using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Benchmarks;

/// <summary><c>midnight</c> on a server. Its store is filled in this process, which is faster than through HTTP.</summary>
internal static class MidnightServer
{
    private const int ListedAtOnce = 1_000;
    private const int FilledAtOnce = 64;

    // The first block opens the shard, and the second has the accounts and the grant.
    private const ulong FilledHeight = 2;

    /// <param name="plan">The options.</param>
    /// <param name="parent">The directory for the measured store; null for the system's temporary directory.</param>
    /// <param name="keep">The directory of a store that is filled only once; null for none.</param>
    /// <param name="output">Gets the progress.</param>
    /// <param name="stop">Ends the run.</param>
    public static async Task<MidnightResult> RunAsync(
        MidnightPlan plan, string? parent, string? keep, TextWriter output, CancellationToken stop)
    {
        using var scratch = BenchDirectory.Create(parent);
        var clock = ChildProgram.ClockIn(scratch);
        var books = await PrepareAsync(plan, keep ?? scratch.Root, output, stop);
        if (keep is not null)
        {
            Copy(new DirectoryInfo(DataIn(keep)), DataIn(scratch.Root));
        }

        var offset = books.FindClockOffset(plan.Lead);
        clock.SetAhead(offset);
        string[] options = ["serve", "--data", DataIn(scratch.Root), "--urls", "http://127.0.0.1:0", "--sleep-after", "10m"];
        await using var server = await ChildProgram.StartServerAsync(ChildProgram.Cli, options, clock.Launcher, stop);
        using var bench = new MidnightBench(plan, books, offset, [server], output, stop);
        return await bench.RunAsync(FilledHeight, victim: null);
    }

    private static string DataIn(string folder) => Path.Combine(folder, "data");

    private static void Copy(DirectoryInfo from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in from.EnumerateFiles())
        {
            file.CopyTo(Path.Combine(to, file.Name));
        }

        foreach (var folder in from.EnumerateDirectories())
        {
            Copy(folder, Path.Combine(to, folder.Name));
        }
    }

    private static async Task<MidnightBooks> PrepareAsync(MidnightPlan plan, string folder, TextWriter output, CancellationToken stop)
    {
        var note = Path.Combine(Directory.CreateDirectory(folder).FullName, "filled.json");
        if (!Directory.Exists(DataIn(folder)))
        {
            var books = MidnightBooks.Create();
            await FillAsync(plan, books, DataIn(folder), output, stop);
            await File.WriteAllTextAsync(note, JsonSerializer.Serialize(new Filling(plan.Ledgers, plan.Payers, books.Midnight)), stop);
        }

        var filled = File.Exists(note) ? JsonSerializer.Deserialize<Filling>(await File.ReadAllTextAsync(note, stop)) : null;
        return filled?.Ledgers == plan.Ledgers && filled.Payers == plan.Payers
            ? new MidnightBooks(filled.Midnight)
            : throw new BenchmarkException($"{folder} is not filled for these --ledgers and --payers. Delete it.", ExitCode.Usage);
    }

    private static async Task FillAsync(MidnightPlan plan, MidnightBooks books, string data, TextWriter output, CancellationToken stop)
    {
        var begin = Stopwatch.GetTimestamp();
        await using var store = DirectoryStore.Open(data, null, origin: null);
        await using var ledgers = store.CreateLedgers(
            TimeProvider.System, NullLoggerFactory.Instance, new ShardOptions { SleepAfter = TimeSpan.FromMilliseconds(100) });
        await ledgers.StartAsync(stop);
        await AddAsync(ledgers, [.. books.ListOthers(plan.Payers)], stop);

        // A sweep that is under way would wake the tenants a second time.
        await Pause.UntilAsync(async () => (await ledgers.StatusAsync(stop)).Sleep?.SweptKey is not null, stop);
        foreach (var tenants in Enumerable.Range(0, plan.Ledgers).Chunk(ListedAtOnce))
        {
            await AddAsync(ledgers, [.. tenants.Select(tenant => (TenantServer.NameOf(tenant), books.Grant))], stop);
            var filled = tenants[^1] + 1;
            if (filled == ListedAtOnce || filled == plan.Ledgers || filled % (10 * ListedAtOnce) == 0)
            {
                await output.WriteLineAsync($"filled {filled,9:N0} ledgers in {Stopwatch.GetElapsedTime(begin).TotalSeconds:0} s");
            }
        }

        await Pause.UntilAsync(async () => (await ledgers.StatusAsync(stop)).Sleep is { Awake: 1 }, stop);
        await ledgers.DrainAsync();
    }

    private static async Task AddAsync(LocalLedgers ledgers, (LedgerName Ledger, SubmitTransaction First)[] added, CancellationToken stop)
    {
        var directory = ledgers.Shards.First();
        foreach (var result in await directory.SubmitAsync([.. added.Select(one => new CreateLedger(one.Ledger, 1))], default, stop))
        {
            Require(result);
        }

        var options = new ParallelOptions { MaxDegreeOfParallelism = FilledAtOnce, CancellationToken = stop };
        await Parallel.ForEachAsync(added, options, async (one, token) =>
        {
            var results = await ledgers.SubmitAsync(one.Ledger, [.. MidnightBooks.Accounts, one.First], batch: null, token);
            if (Require(results[^1]).Place.Height != FilledHeight)
            {
                throw new BenchmarkException($"The ledger {one.Ledger} does not have {FilledHeight} blocks.");
            }
        });
    }

    private static CommandResult.Done Require(CommandResult result) =>
        result as CommandResult.Done ?? throw new BenchmarkException($"The store cannot be filled: {result}");

    private sealed record Filling(int Ledgers, int Payers, DateTimeOffset Midnight);
}
