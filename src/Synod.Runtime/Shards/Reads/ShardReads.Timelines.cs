using Synod.Proofs;

namespace Synod.Runtime;

/// <content>Whether the history that a reader knows is still the shard's (docs/operate/timelines.md).</content>
internal sealed partial class ShardReads
{
    /// <summary>The position after so many entries of the present history.</summary>
    public ShardPosition PositionAfter(ulong entries) => new(entries, _chain.Read(state => state.Signers).TimelineOf(entries));

    /// <summary>Null if a position is in this history; otherwise the last position that both histories have.</summary>
    /// <remarks>Two histories with an entry of one timeline at one position are equal up to there, as with the terms of Raft.</remarks>
    public ShardPosition? FindFork(ShardPosition known)
    {
        var (size, signers) = _chain.Read(state => (state.TreeSize, state.Signers));
        if (signers.TimelineOf(known.Entries) == known.Timeline)
        {
            return null;
        }

        // A read replica may not have reached the reader's timeline yet.
        var end = signers.EndOf(known.Timeline);
        if (_leadership.Role is CopyRole && known.Entries > size && end == 0)
        {
            return null;
        }

        return PositionAfter(end < known.Entries ? end : 0);
    }

    /// <summary>True if a reader's position is after the chain's end, even by a strong read. A read replica cannot know that.</summary>
    /// <param name="isAfter">True if the position is after the end of the given state.</param>
    /// <exception cref="UnavailableException">The shard cannot confirm its leadership now.</exception>
    public async ValueTask<bool> IsBeyondAsync(Func<ShardState, bool> isAfter, CancellationToken cancellationToken)
    {
        if (_leadership.Role is CopyRole || !_chain.Read(isAfter))
        {
            return false;
        }

        // Another leader may have written the missing blocks.
        await _leadership.ConfirmAsync(cancellationToken);
        return _chain.Read(isAfter);
    }

    /// <summary>Throws if a timeline's log has ended without something that a reader asks for.</summary>
    /// <param name="timeline">The log.</param>
    /// <param name="isIn">True if a tree of the given size has it.</param>
    /// <exception cref="HistoryLostException">It will never have it.</exception>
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

/// <summary>The timelines that a shard has begun, in order, each with this shard's number of kept entries only.</summary>
internal sealed record ListSetbacks : ShardQuestion<Setback[]>
{
    internal override async ValueTask<Setback[]> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var setbacks = new List<Setback>();
        foreach (var signer in shard.Read(state => state.Signers).Setbacks())
        {
            var entry = (await shard.Blocks.OfEntryAsync(signer.Position, cancellationToken)).Entry(signer.Position);
            setbacks.Add(new Setback(signer.Timeline, entry.Timestamp, new([signer.Position])));
        }

        return [.. setbacks];
    }
}
