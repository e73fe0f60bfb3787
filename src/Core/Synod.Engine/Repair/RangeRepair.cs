using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>Verifies the votes of consecutive decided slots, and copies those that an acceptor lacks. Any thread may use it.</summary>
/// <remarks>
/// Copying a vote is, to Paxos, a delayed delivery of an accept request for the chosen value. It never overwrites an existing vote, so it
/// cannot undo an erasure or a purge. A copied vote counts as verified only after the slot is read again, which detects an erasure that ran
/// in the meantime.
/// </remarks>
/// <param name="store">The store's acceptors.</param>
/// <param name="plan">
/// The store's record of its acceptors. It must not be in the binding stage of a change, in which chains switch to new acceptors.
/// </param>
/// <param name="present">The current acceptors that answer. They must form a majority.</param>
/// <param name="filled">Called with the acceptor's number for each vote that is copied to it.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class RangeRepair(
    IStoreAcceptors store, AcceptorPlan plan, IReadOnlyList<RepairedAcceptor> present, Action<int> filled, TimeProvider time)
{
    /// <summary>For throttling, each record that is read without being copied costs this many bytes in addition to its size.</summary>
    public const int RecordCost = 1024;

    // The most slots that one step reads. A store returns fewer if the blocks are large.
    private const int SlotsAtOnce = 64;
    private const int WritesAtOnce = 32;

    /// <summary>Sends one request to an acceptor's vote store, with a timeout.</summary>
    /// <exception cref="StoreException">The acceptor is lost, has failed, or has timed out.</exception>
    public static async Task<T> AskAsync<T>(
        RepairedAcceptor acceptor, Func<ISlotStore, CancellationToken, ValueTask<T>> ask, TimeProvider time, CancellationToken stop)
    {
        var votes = acceptor.Votes ?? throw new StoreException($"Acceptor {acceptor.Number} is lost.");
        using var limit = new CancellationTokenSource(Timeouts.Acceptor, time);
        using var stopping = stop.Register(limit.Cancel);
        try
        {
            // A store that hangs on its disk ignores the token, so the wait is cancelled instead.
            return await ask(votes, limit.Token).AsTask().WaitAsync(limit.Token);
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw NoAnswer.From($"Acceptor {acceptor.Number}", Timeouts.Acceptor, e);
        }
    }

    /// <summary>
    /// Returns the first slot of a chain in which one of the reachable acceptors may lack its vote; null if there is none.
    /// </summary>
    public Slot? FindGap(TrackedChain chain) =>
        present.Min(one => chain.Votes.HeightOf(one.Number)) is var height && height < chain.Last ? new Slot(height + 1) : null;

    /// <summary>
    /// Verifies a batch of slots, and copies the votes that are missing. The batch begins at <paramref name="first"/>, the first slot in
    /// which an acceptor may lack its vote.
    /// </summary>
    /// <returns>
    /// The cost in bytes for throttling, or null if the first slot needs <see cref="SlotRepair"/>. A step that copies votes costs 0,
    /// because copying must be faster than new blocks arrive.
    /// </returns>
    /// <exception cref="StoreException">An acceptor has failed.</exception>
    /// <exception cref="NoQuorumException">The store's list of acceptors cannot be read.</exception>
    public async Task<long?> StepAsync(TrackedChain chain, Slot first, CancellationToken stop)
    {
        var pages = await VerifyAsync(chain, first, stop);
        if (FindGap(chain) != first)
        {
            return pages.SelectMany(page => page).Sum(record => (long)RecordCost + (record.State.Vote?.Value.Length ?? 0));
        }

        Vote[] chosen = [.. Enumerable.Range(0, SlotsAtOnce).Select(i => FindChosen(pages, i)).TakeWhile(vote => vote is not null)!];
        if (chosen.Length > 0 && await store.HasDecidedAllAsync(plan.Set, stop))
        {
            var lacking = present.Zip(pages).Where(one => chain.Votes.HeightOf(one.First.Number) < first.Number);
            await Task.WhenAll(lacking.Select(one => CopyAsync(one.First, one.Second, chain.Key, first, chosen, stop)));
            await VerifyAsync(chain, first, stop);
        }

        return FindGap(chain) != first ? 0 : null;
    }

    private static Vote? FindHighest(IReadOnlyList<StoredSlot>[] pages, int offset) =>
        pages.Select(page => page.ElementAtOrDefault(offset)?.State.Vote).MaxBy(vote => vote?.Ballot);

    // Checks a vote against the predecessor hash in the next block. If an acceptor has lost its record, the highest remaining vote may be
    // for a block that was not chosen.
    private static bool FitsNext(Vote vote, IReadOnlyList<StoredSlot>[] pages, int offset)
    {
        if (!BlockCodec.TryReadHash(vote.Value, out var hash))
        {
            return true;
        }

        // If the next slot's block was not read, this vote cannot be checked against it. Accept the vote only if its slot is the first of
        // the batch. Any later slot is left to the next step, whose batch begins there. If no block follows even then, a recovering leader
        // would adopt this vote too.
        return FindHighest(pages, offset + 1) is { } next
            ? BlockCodec.TryReadPrevious(next.Value, out var named) && named == hash
            : offset == 0;
    }

    private Vote? FindChosen(IReadOnlyList<StoredSlot>[] pages, int offset)
    {
        if (FindHighest(pages, offset) is not { } highest)
        {
            return null;
        }

        // Normally a majority must have voted on the highest ballot, because a minority's ballot may be an erasure or a purge in progress.
        // That is impossible if only a bare majority is reachable and one of them lacks the vote. In that case, take the highest vote if it
        // matches the predecessor hash in the next block.
        var voters = pages.Count(page => page.ElementAtOrDefault(offset)?.State.Vote?.Ballot == highest.Ballot);
        return IsMajority(voters) || (!IsMajority(present.Count - 1) && FitsNext(highest, pages, offset)) ? highest : null;
    }

    private bool IsMajority(int count) => count >= Quorum.Majority(plan.Acceptors.Count);

    /// <summary>
    /// Reads a batch of slots from each reachable acceptor, and marks that acceptor's votes as verified up to its first wrong or missing
    /// one.
    /// </summary>
    /// <returns>Each reachable acceptor's records, up to its first missing one.</returns>
    private async Task<IReadOnlyList<StoredSlot>[]> VerifyAsync(TrackedChain chain, Slot first, CancellationToken stop)
    {
        var limit = (int)Math.Min(chain.Last - first.Number + 1, SlotsAtOnce);
        var pages = await Task.WhenAll(present.Select(
            one => AskAsync(one, (votes, token) => VoteDigests.ReadSoundAsync(votes, chain.Key, first, limit, token), time, stop)));
        foreach (var (acceptor, page) in present.Zip(pages))
        {
            if (page.TakeWhile(IsSound).Count() is > 0 and var count)
            {
                chain.Votes.Add(acceptor.Number, first.Number, first.Number + (ulong)count - 1);
            }
        }

        return pages;

        // In a decided slot, take the vote with the highest ballot among a majority: it is for the chosen block, and lacks any erased
        // metadata.
        bool IsSound(StoredSlot record, int offset) => record.State.Vote is { } vote && IsMajority(pages.Count(page => offset < page.Count))
            && FindHighest(pages, offset)!.Value.Span.SequenceEqual(vote.Value.Span);
    }

    private async Task CopyAsync(
        RepairedAcceptor target, IReadOnlyList<StoredSlot> page, ShardKey chain, Slot first, Vote[] chosen, CancellationToken stop)
    {
        foreach (var offsets in Enumerable.Range(0, chosen.Length).Chunk(WritesAtOnce))
        {
            // Stop if the last slot of this batch could not be filled. That slot has a record already, so the run of missing votes has
            // probably ended.
            if (await Task.WhenAll(offsets.Select(TryCopyAsync)) is [.., false])
            {
                return;
            }
        }

        // A slot beyond the records that were read is assumed to be empty. The conditional write fails if it is not.
        async Task<bool> TryCopyAsync(int offset)
        {
            var (state, version) = page.ElementAtOrDefault(offset) ?? new StoredSlot(SlotState.Empty, SlotVersion.None);
            var vote = chosen[offset];
            if (state.Vote is not null || SlotAcceptor.Accept(state, vote.Ballot, vote.Value) is not { MustPersist: true } step)
            {
                return false;
            }

            var slot = new Slot(first.Number + (ulong)offset);
            var write = await AskAsync(target, (votes, token) => votes.WriteAsync(chain, slot, step.State, version, token), time, stop);
            if (write.Written)
            {
                filled(target.Number);
            }

            return write.Written;
        }
    }
}
