using System.Collections.Concurrent;
using Synod.Client;

namespace Synod.Cli;

/// <summary>How far each ledger is in the tables, so that a list of heads shows which ones to read. It is thread-safe.</summary>
/// <param name="stored">The progress in the tables.</param>
internal sealed class MirrorProgress(IEnumerable<IGrouping<LedgerName, MirroredShard>> stored)
{
    private readonly ConcurrentDictionary<LedgerName, Known> _ledgers = new(
        stored.Select(shards => KeyValuePair.Create(shards.Key, new Known([.. shards], IsConfirmed: false))));

    public IEnumerable<LedgerName> Ledgers => _ledgers.Keys;

    /// <summary>True if the tables end with this block of a shard.</summary>
    public bool IsAt(HeadSummary head)
    {
        if (ShardOf(head) is not { } shard)
        {
            return head.Height == 0;
        }

        return shard.Height == head.Height && (head.Height == 0 || head.Hash is null || head.Hash == shard.Block);
    }

    /// <summary>True if the tables have later blocks of a shard than this one.</summary>
    public bool IsPast(HeadSummary head) => ShardOf(head)?.Height > head.Height;

    /// <summary>The progress of a ledger whose chain this run has compared with the tables; null for any other ledger.</summary>
    public IReadOnlyList<MirroredShard>? FindConfirmed(LedgerName ledger) =>
        _ledgers.GetValueOrDefault(ledger) is { IsConfirmed: true } known ? known.Shards : null;

    public void Confirm(LedgerName ledger, IReadOnlyList<MirroredShard> shards) => _ledgers[ledger] = new Known(shards, IsConfirmed: true);

    public void Forget(LedgerName ledger) => _ledgers.TryRemove(ledger, out _);

    private MirroredShard? ShardOf(HeadSummary head) => _ledgers.GetValueOrDefault(head.Ledger)?.Shards.ElementAtOrDefault(head.Shard);

    private sealed record Known(IReadOnlyList<MirroredShard> Shards, bool IsConfirmed);
}
