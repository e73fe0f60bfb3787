using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>Verifies the votes of consecutive decided slots, and copies those that an acceptor lacks. Any thread may use it.</summary>
/// <remarks>
/// A copy is a late delivery of a request for the chosen value. It never replaces a vote, so it undoes no erasure and no purge.
/// It counts as verified only after another read, which finds an erasure that has overtaken it.
/// </remarks>
/// <param name="store">The store's acceptors.</param>
/// <param name="plan">A plan that is not binding.</param>
/// <param name="present">The acceptors of its base set that answer. They are a majority.</param>
/// <param name="filled">Gets the acceptor's number for each copied vote.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class RangeRepair(
    IStoreAcceptors store, AcceptorPlan plan, IReadOnlyList<RepairedAcceptor> present, Action<int> filled, TimeProvider time)
{
    /// <summary>Each record that is only read counts as this many bytes beside its own.</summary>
    public const int RecordCost = 1024;

    // A store ends a range of large blocks early.
    private const int SlotsAtOnce = 64;
    private const int WritesAtOnce = 32;

    /// <summary>Asks one acceptor within the timeout.</summary>
    /// <exception cref="StoreException">It has failed, or is late.</exception>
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

    /// <summary>The first slot in which a present acceptor may lack its vote; null for none.</summary>
    public Slot? FindGap(TrackedChain chain) =>
        present.Min(one => chain.Votes.HeightOf(one.Number)) is var height && height < chain.Last ? new Slot(height + 1) : null;

    /// <summary>Verifies or fills some slots, from the first one of a gap.</summary>
    /// <returns>
    /// The bytes to throttle, or null if that slot needs <see cref="SlotRepair"/>. Copying counts as none: it must outrun the writers.
    /// </returns>
    /// <exception cref="StoreException">An acceptor has failed.</exception>
    /// <exception cref="NoQuorumException">The plan cannot be read.</exception>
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

    // An acceptor that has lost its row may leave a vote that lost as the highest, so the next block is asked too.
    private static bool FitsNext(Vote vote, IReadOnlyList<StoredSlot>[] pages, int offset)
    {
        if (!BlockCodec.TryReadHash(vote.Value, out var hash))
        {
            return true;
        }

        // The next step begins with the last slot of this page. If no block follows there, a leader's recovery would take this vote too.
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

        // Of a bare majority, the others can show no majority. Otherwise a minority's ballot may be an erasure or a purge under way.
        var voters = pages.Count(page => page.ElementAtOrDefault(offset)?.State.Vote?.Ballot == highest.Ballot);
        return IsMajority(voters) || (!IsMajority(present.Count - 1) && FitsNext(highest, pages, offset)) ? highest : null;
    }

    private bool IsMajority(int count) => count >= Quorum.Majority(plan.Acceptors.Count);

    /// <returns>Each present acceptor's records, up to its first missing one.</returns>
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

        // In a decided slot, the vote on the highest ballot of a majority is for the chosen block, without the metadata that was erased.
        bool IsSound(StoredSlot record, int offset) => record.State.Vote is { } vote && IsMajority(pages.Count(page => offset < page.Count))
            && FindHighest(pages, offset)!.Value.Span.SequenceEqual(vote.Value.Span);
    }

    private async Task CopyAsync(
        RepairedAcceptor target, IReadOnlyList<StoredSlot> page, ShardKey chain, Slot first, Vote[] chosen, CancellationToken stop)
    {
        foreach (var offsets in Enumerable.Range(0, chosen.Length).Chunk(WritesAtOnce))
        {
            // If the last slot has a record, the gap has probably ended.
            if (await Task.WhenAll(offsets.Select(TryCopyAsync)) is [.., false])
            {
                return;
            }
        }

        // A slot beyond the page is taken to be empty. The conditional write fails if it is not.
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
