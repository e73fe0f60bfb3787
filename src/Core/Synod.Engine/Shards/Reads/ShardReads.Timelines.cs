using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <content>
/// Checks whether a reader has seen entries that the shard has since lost. Each recovery with data loss begins a new timeline, so a
/// reader's position also names its timeline (docs/operate/timelines.md).
/// </content>
internal sealed partial class ShardReads
{
    /// <summary>
    /// Returns the position after the given number of entries, along with the timeline that those entries end in. Each recovery with data
    /// loss begins a new timeline.
    /// </summary>
    public ShardPosition PositionAfter(ulong entries) => new(entries, _chain.Read(state => state.Signers).TimelineOf(entries));

    /// <summary>
    /// Checks whether a reader's position is part of the shard's current history. Returns null if it is, and otherwise the last position
    /// that the reader's history shares with the shard's.
    /// </summary>
    /// <remarks>
    /// Each recovery with data loss begins a new timeline. Timelines work like terms in Raft: if two histories have an entry of the same
    /// timeline at the same position, they are identical up to that position.
    /// </remarks>
    public ShardPosition? FindFork(ShardPosition known)
    {
        var (size, signers) = _chain.Read(state => (state.TreeSize, state.Signers));
        if (signers.TimelineOf(known.Entries) == known.Timeline)
        {
            return null;
        }

        // Find where the reader's timeline ends. Each recovery with data loss begins a new timeline, and a read replica may not have
        // replicated as far as the reader's yet.
        var end = signers.EndOf(known.Timeline);
        if (_leadership.Role is ReplicaRole && known.Entries > size && end == 0)
        {
            return null;
        }

        return PositionAfter(end < known.Entries ? end : 0);
    }

    /// <summary>
    /// True if a reader's position is beyond the end of the chain, even after leadership is confirmed. Always false on a read replica,
    /// which may simply be behind.
    /// </summary>
    /// <param name="isAfter">True if the position is after the end of the given state.</param>
    /// <exception cref="UnavailableException">The shard cannot confirm its leadership now.</exception>
    public async ValueTask<bool> IsBeyondAsync(Func<ShardState, bool> isAfter, CancellationToken cancellationToken)
    {
        if (_leadership.Role is ReplicaRole || !_chain.Read(isAfter))
        {
            return false;
        }

        // The position is beyond this process's chain, but another leader may have written more blocks. So confirm leadership first.
        await _leadership.ConfirmAsync(cancellationToken);
        return _chain.Read(isAfter);
    }

    /// <summary>
    /// Throws if a reader asks for data that its timeline will never have. A timeline is a stretch of the shard's history with its own log,
    /// and stops growing when a recovery with data loss begins the next one.
    /// </summary>
    /// <param name="timeline">The timeline whose log the reader is reading.</param>
    /// <param name="isIn">Returns true if a tree of the given size contains the requested data.</param>
    /// <exception cref="HistoryLostException">The timeline's log will never contain the requested data.</exception>
    public void RequireInLog(Timeline timeline, Func<ulong, bool> isIn)
    {
        _leadership.ThrowIfUnreadable();
        var signers = _chain.Read(state => state.Signers);
        var end = signers.EndOf(timeline);
        if (end < ulong.MaxValue && !isIn(end))
        {
            var present = signers.Newest!.Timeline;
            throw new HistoryLostException(
                $"Shard {Key.Number} has kept {end} entries of {timeline}, and goes on in {present}. Its log is below "
                + $"shards/{Key.Number}/{(present.IsFirst ? "" : $"timelines/{present.Id}/")}log/.");
        }
    }
}

/// <summary>
/// Lists a shard's recoveries with data loss, oldest first. In each result, <see cref="Setback.KeptEntries"/> has only this shard's number.
/// </summary>
[WireName("list-data-losses")]
internal sealed record ListDataLosses : ShardOperation<Setback[]>
{
    internal override async ValueTask<Setback[]> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var setbacks = new List<Setback>();
        foreach (var signer in shard.Read(state => state.Signers).Setbacks())
        {
            var entry = (await shard.Reads.Blocks.OfEntryAsync(signer.Position, cancellationToken)).Entry(signer.Position);
            setbacks.Add(new Setback(signer.Timeline, entry.Timestamp, new([signer.Position])));
        }

        return [.. setbacks];
    }
}
