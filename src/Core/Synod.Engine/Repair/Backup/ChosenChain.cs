using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Repair;

/// <summary>
/// Reads a shard's committed (chosen) blocks directly from its acceptors' votes, without a leader and without writing, for audits and
/// backups. It is a Paxos learner that trusts no single acceptor. A block counts as chosen if a majority accepted it on the same ballot, if
/// a vote in the next slot names it, by hash, as the previous block, or if its checkpoint was signed.
/// </summary>
/// <remarks>
/// A block is proposed only once the one before it is chosen. So at most the last one is in doubt: a majority may have accepted it,
/// although the readable votes do not show it. The next leader would complete that block, so this reader returns it too.
/// </remarks>
/// <param name="find">Called with a message for each damaged record and each misbehaving acceptor.</param>
/// <param name="note">Receives remarks that are not faults.</param>
/// <param name="cancellationToken">Ends the reading.</param>
internal sealed class ChosenChain(
    AuditedStore store, ShardKey shard, Action<string> find, Action<string> note, CancellationToken cancellationToken)
{
    private readonly AcceptorScan[] _acceptors = Scan(store, shard, find, cancellationToken);
    private readonly int _majority = Quorum.Majority(store.Acceptors.Count);
    private IAuditReference? _witness = store.Witness;

    /// <summary>
    /// Why the chain could not be read to its end; null if no blocks are known to be missing. It is set once <see cref="ReadAsync"/> has
    /// finished.
    /// </summary>
    public AuditFault? Fault { get; private set; }

    /// <summary>
    /// True if the reading ended with a <see cref="Fault"/> because it met a stub, which a purge writes in place of a deleted ledger's
    /// block. That is not damage if the list of ledgers now records the ledger as deleted.
    /// </summary>
    public bool IsPurged { get; private set; }

    /// <summary>Reads the chain's blocks in order. After a block that changes the acceptors, it continues in the new set.</summary>
    /// <param name="first">The height of the first block to read.</param>
    /// <param name="known">The hash of that first block, if the caller knows that it was chosen.</param>
    public async IAsyncEnumerable<FoundBlock> ReadAsync(ulong first = 1, Hash256? known = null)
    {
        var slot = first;
        await foreach (var block in ReadInSetAsync(first, known))
        {
            var next = FindNextSet(block);
            yield return block;
            slot++;
            if (next is not null)
            {
                var rest = new ChosenChain(next with { Witness = _witness }, shard, find, note, cancellationToken);
                await foreach (var later in rest.ReadAsync(slot))
                {
                    yield return later;
                }

                Fault = rest.Fault;
                IsPurged = rest.IsPurged;
                yield break;
            }
        }
    }

    private async IAsyncEnumerable<FoundBlock> ReadInSetAsync(ulong first, Hash256? known)
    {
        // Read the height of the signed checkpoints before the votes. Checkpoints lag behind the acceptors, so every block signed by now
        // must be found in the votes, even while the server is running.
        var signed = await AskWitnessAsync(witness => witness.HeightAsync(shard, cancellationToken));
        var height = first - 1;
        var open = new List<SlotVotes>();
        for (var slot = first; await CollectAsync(_acceptors, slot) is { IsThere: true } votes; slot++)
        {
            if (IsPurged)
            {
                Fault = new AuditFault(slot, null, "The block is purged.");
                yield break;
            }

            open.Add(votes);
            if (slot == first && votes.Chosen is null && known is { } hash)
            {
                votes.ChooseByHash(hash);
            }

            foreach (var block in await ChooseAsync(open))
            {
                height++;
                yield return new FoundBlock(block, IsInDoubt: false);
            }

            if (Fault is not null)
            {
                yield break;
            }
        }

        foreach (var left in open)
        {
            if (await DecideLastAsync(left, signed) is { } last)
            {
                height++;
                yield return last;
            }
        }

        if (height < signed)
        {
            Fault = new AuditFault(
                height + 1, null, $"Block {signed} was signed, and the acceptors decide only {height}: blocks are missing.");
        }
    }

    private static AcceptorScan[] Scan(AuditedStore store, ShardKey shard, Action<string> find, CancellationToken cancellationToken) =>
        [.. store.Acceptors.Where(acceptor => acceptor.Votes is not null).Select(a => new AcceptorScan(a, shard, find, cancellationToken))];

    /// <summary>
    /// If a block switches the chain to a later set of acceptors, returns the store as read from that set; otherwise null.
    /// </summary>
    /// <exception cref="StoreException">
    /// The new set is not known to this reader, or it is in doubt whether the block was chosen.
    /// </exception>
    private AuditedStore? FindNextSet(FoundBlock block)
    {
        if (BlockCodec.FindChangeOfAcceptors(block.Bytes) is not { Set: var named }
            || named.Store != store.Set.Store || named.Number <= store.Set.Number)
        {
            return null;
        }

        return !block.IsInDoubt && store.FindNext(named) is { } next ? next : throw new StoreException(
            "The acceptors of the store are changing. Repeat the command when 'synod acceptors' shows that it is done.");
    }

    /// <summary>
    /// Removes from <paramref name="open"/> the slots whose block is now known to be chosen, and returns those blocks. A vote in the newest
    /// slot proves all earlier slots, because each block has the hash of the chosen block before it.
    /// </summary>
    private async ValueTask<List<ReadOnlyMemory<byte>>> ChooseAsync(List<SlotVotes> open)
    {
        if (open[^1].Votes.Count == 0)
        {
            return [];
        }

        var above = open[^1].Chosen ?? open[^1].Newest.Value;
        for (var i = open.Count - 2; i >= 0; i--)
        {
            var named = BlockCodec.FindHeader(above.Span)?.Previous;
            if (named is { } hash && !open[i].ChooseByHash(hash))
            {
                // Read the slot again, since a running server may have decided it after the first read. Damaged records are not reported
                // this time, because the first read has reported them.
                open[i] = await CollectAsync(Scan(store, shard, _ => { }, cancellationToken), open[i].Slot);
            }

            if (named is not { } previous || !open[i].ChooseByHash(previous))
            {
                Fault = new AuditFault(open[i].Slot, null, "No acceptor has the block that the block after it names.");
                return [];
            }

            above = open[i].Chosen!.Value;
        }

        var settled = open.FindAll(votes => votes.Chosen is not null);
        settled.ForEach(CompareVotes);
        open.RemoveRange(0, settled.Count);
        return settled.ConvertAll(votes => votes.Chosen!.Value);
    }

    private async ValueTask<SlotVotes> CollectAsync(AcceptorScan[] acceptors, ulong slot)
    {
        var votes = new List<(AuditedAcceptor Acceptor, Vote Vote)>();
        var isThere = false;
        var unread = store.Acceptors.Count - acceptors.Length;
        foreach (var acceptor in acceptors)
        {
            var found = await acceptor.ReadAsync(slot);
            isThere |= found.IsThere;
            unread += found.IsDamaged ? 1 : 0;
            if (found.Vote is { } vote)
            {
                votes.Add((acceptor.Acceptor, vote));
                IsPurged |= vote.Ballot == SlotStub.Ballot;
            }
        }

        var chosen = votes.Find(one => votes.Count(other => other.Vote == one.Vote) >= _majority).Vote?.Value;
        return new SlotVotes(slot, isThere, votes, unread) { Chosen = chosen };
    }

    /// <summary>
    /// Decides the chain's last slot, which no later vote can prove. Returns its block, possibly marked as in doubt; null if no block was
    /// chosen there, or if no vote has the block that the slot's checkpoint signs.
    /// </summary>
    private async ValueTask<FoundBlock?> DecideLastAsync(SlotVotes last, ulong signed)
    {
        if (last.Votes.Count == 0)
        {
            note($"Shard {shard}, slot {last.Slot}: promised, and nothing accepted. That is no fault.");
            return null;
        }

        if (last.Slot <= signed
            && await AskWitnessAsync(witness => witness.CheckpointAsync(shard, last.Slot, cancellationToken)) is { } checkpoint
            && SignedCheckpoint.Read(checkpoint)?.BlockHash is { } hash)
        {
            return last.ChooseByHash(hash) ? new FoundBlock(last.Chosen!.Value, IsInDoubt: false) : null;
        }

        if (last.MostThatAccepted >= _majority)
        {
            note($"Shard {shard}, slot {last.Slot}: in doubt. {Describe(last)}, and more may have: it counts as chosen, as it does for the "
                + "next leader.");
            return new FoundBlock(last.Newest.Value, IsInDoubt: true);
        }

        note($"Shard {shard}, slot {last.Slot}: not decided. {Describe(last)}, no {_majority} of them the same ballot. That is no fault: "
            + "its callers got no answer that it happened.");
        return null;
    }

    private string Describe(SlotVotes votes) => $"{votes.Votes.Count} of {store.Acceptors.Count} acceptors have accepted";

    // Reports votes that contradict the chosen block. A vote for another block is normal on a lower ballot, and so is a missing vote. But
    // Paxos rules out a vote for another block on the ballot on which the chosen block was accepted, or on a later one. If there is such a
    // vote, its record was changed or an acceptor broke its promise.
    private void CompareVotes(SlotVotes votes)
    {
        var chosen = votes.Chosen!.Value;
        if (votes.Votes.All(v => v.Vote.Value.Span.SequenceEqual(chosen.Span)))
        {
            return;
        }

        var lowest = votes.Votes
            .Where(v => BlockErasure.IsCopyOf(chosen, v.Vote.Value))
            .Select(v => v.Vote.Ballot)
            .Min();
        foreach (var (acceptor, vote) in votes.Votes)
        {
            if (vote.Ballot >= lowest && !BlockErasure.IsCopyOf(chosen, vote.Value))
            {
                find(
                    $"'{acceptor.Location}': shard {shard}, slot {votes.Slot}: it holds another block than the chosen one, on ballot "
                    + $"{vote.Ballot}. The record was changed, or the acceptor broke its promise.");
            }
        }
    }

    // Queries the stored checkpoints. They are only derived data, so if they are damaged, the reading continues with the votes alone.
    private async ValueTask<T?> AskWitnessAsync<T>(Func<IAuditReference, ValueTask<T>> ask)
    {
        try
        {
            return _witness is null ? default : await ask(_witness);
        }
        catch (CorruptRecordException exception)
        {
            note($"The stored checkpoints of shard {shard} cannot be read, and were not compared. {exception.Message}");
            _witness = null;
            return default;
        }
    }
}

/// <summary>A block of a chain.</summary>
/// <param name="Bytes">The block.</param>
/// <param name="IsInDoubt">
/// True for a last block that may have been chosen, although neither the readable votes nor a signed checkpoint prove it.
/// </param>
internal readonly record struct FoundBlock(ReadOnlyMemory<byte> Bytes, bool IsInDoubt);

/// <summary>The acceptors' votes in a slot.</summary>
/// <param name="IsThere">True if at least one acceptor has a record for the slot.</param>
/// <param name="Votes">The votes that can be read.</param>
/// <param name="Unread">How many acceptors have an unknown vote, because they are lost or their record is damaged.</param>
internal sealed record SlotVotes(ulong Slot, bool IsThere, IReadOnlyList<(AuditedAcceptor Acceptor, Vote Vote)> Votes, int Unread)
{
    /// <summary>The chosen value; null while it is not known.</summary>
    public ReadOnlyMemory<byte>? Chosen { get; set; }

    /// <summary>
    /// The vote with the highest ballot. If any value was chosen, this vote has it, because a Paxos proposer adopts the value with the
    /// highest ballot that it finds.
    /// </summary>
    public Vote Newest => Votes.MaxBy(v => v.Vote.Ballot).Vote;

    /// <summary>
    /// An upper bound on how many acceptors accepted the newest block (the one with the highest ballot) on the same ballot. It counts each
    /// acceptor whose vote is unreadable, and each that voted for this block on a higher ballot than any vote for another block.
    /// </summary>
    public int MostThatAccepted
    {
        get
        {
            var newest = Newest.Value;
            var others = Votes.Select(v => v.Vote).Where(vote => !BlockErasure.IsCopyOf(newest, vote.Value)).ToArray();
            var last = others.Length == 0 ? (Ballot?)null : others.Max(vote => vote.Ballot);
            return Unread + Votes.Count(v => (last is null || v.Vote.Ballot > last) && BlockErasure.IsCopyOf(newest, v.Vote.Value));
        }
    }

    /// <summary>Sets <see cref="Chosen"/> to the voted block that has this hash; returns false if no vote has such a block.</summary>
    public bool ChooseByHash(Hash256 hash)
    {
        foreach (var (_, vote) in Votes)
        {
            if (BlockCodec.FindHeader(vote.Value.Span)?.Hash() == hash)
            {
                Chosen = vote.Value;
                return true;
            }
        }

        return false;
    }
}

/// <summary>
/// Reads one acceptor's votes for one shard in the order of slots. It keeps a window of slots in memory, a smaller one if blocks are large.
/// A damaged record is reported once and counts as no vote.
/// </summary>
internal sealed class AcceptorScan(
    AuditedAcceptor acceptor, ShardKey shard, Action<string> find, CancellationToken cancellationToken)
{
    private const int MaxSlots = 256;
    private const int WindowBytes = 4 << 20;

    private readonly Dictionary<ulong, SlotVote> _window = [];
    private ulong _windowEnd = 1;
    private int _slots = 1;

    /// <summary>The acceptor.</summary>
    public AuditedAcceptor Acceptor => acceptor;

    /// <summary>Reads the acceptor's vote in a slot. Call it with rising slots.</summary>
    public async ValueTask<SlotVote> ReadAsync(ulong slot)
    {
        if (slot >= _windowEnd)
        {
            _window.Clear();
            _windowEnd = slot;
            await FillAsync(slot);
        }

        return _window.GetValueOrDefault(slot);
    }

    private async Task FillAsync(ulong first)
    {
        try
        {
            var slots = await acceptor.Votes!.ReadRangeAsync(shard, new Slot(first), _slots, cancellationToken);
            var bytes = 1L;
            foreach (var stored in slots)
            {
                _window[_windowEnd++] = new SlotVote(true, stored.State.Vote);
                bytes += stored.State.Vote?.Value.Length ?? 0;
            }

            _slots = (int)Math.Clamp(WindowBytes * slots.Count / bytes, 1, MaxSlots);

            // An empty range may be a gap rather than the end, so the next slot gets a query of its own.
            _windowEnd = Math.Max(_windowEnd, first + 1);
        }
        catch (CorruptRecordException)
        {
            // One record of the range is damaged: find it by reading them singly.
            await FillSinglyAsync(first);
        }
    }

    private async Task FillSinglyAsync(ulong first)
    {
        for (var slot = first; slot < first + (ulong)_slots; slot++)
        {
            try
            {
                if (await acceptor.Votes!.ReadAsync(shard, new Slot(slot), cancellationToken) is not { } stored)
                {
                    break;
                }

                _window[slot] = new SlotVote(true, stored.State.Vote);
            }
            catch (CorruptRecordException exception)
            {
                find(exception.Message);
                _window[slot] = new SlotVote(true, null, IsDamaged: true);
            }

            _windowEnd = slot + 1;
        }

        _windowEnd = Math.Max(_windowEnd, first + 1);
    }
}

/// <summary>The record of one acceptor in one slot.</summary>
/// <param name="IsThere">True if the acceptor has a record for the slot, even a damaged one.</param>
/// <param name="Vote">Its vote; null for none, or for a damaged record.</param>
/// <param name="IsDamaged">True if the record cannot be read.</param>
internal readonly record struct SlotVote(bool IsThere, Vote? Vote, bool IsDamaged = false);
