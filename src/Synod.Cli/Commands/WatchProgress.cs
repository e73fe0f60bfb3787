using Synod.Engine.Shards;
using Synod.Gateway;
using Synod.Runtime;

namespace Synod.Cli;

/// <summary>Reports how far a reader of old events is. It writes lines, since a bar would be torn by the events.</summary>
/// <param name="start">The reader's first cursor; null for the ledger's start.</param>
/// <param name="write">Gets the lines.</param>
/// <param name="findEnd">Asks for the cursor of the ledger's end.</param>
internal sealed class WatchProgress(LedgerName ledger, string? start, TimeProvider clock, Action<string> write, Func<Task<string>> findEnd)
{
    private readonly ProgressLog _log = new($"Reading {ledger}", EntriesBefore(ledger, start), clock, "entries", write);

    // Asked for once: a reader of a busy ledger is always a little behind, and would get lines forever.
    private ulong? _end;

    public async Task ReportAsync(string cursor)
    {
        if (EntriesBefore(ledger, cursor) is var done && _log.IsDue(done))
        {
            _log.Write(done, _end ??= EntriesBefore(ledger, await findEnd()));
        }
    }

    private static ulong EntriesBefore(LedgerName ledger, string? cursor) =>
        ShardPositions.Split(new ListCursor(ledger, "events").ReadPositions(cursor ?? "") ?? [])
            .Aggregate(0UL, (sum, shard) => sum + shard.Entries);
}
