using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <content>
/// The handling of retired acceptors, which a change has removed from the store. Their files may still hold the metadata of old blocks, so
/// erasures must reach them too (docs/operate/acceptors.md, "Retired acceptors").
/// </content>
public abstract partial class StoreAcceptors
{
    private volatile IReadOnlyList<string> _unreached = [];

    /// <summary>
    /// A warning for each retired (removed) acceptor that may still exist but that erasures of metadata cannot reach, as of the last check.
    /// </summary>
    internal IReadOnlyList<string> Unreached => _unreached;

    /// <summary>Returns advice for an operator on what to do with the data that a retired acceptor has left behind.</summary>
    public virtual string AdviceOn(AcceptorPlace retired) => "Delete what is left of it.";

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<int, string>> EraseRetiredAsync(ShardKey chain, IReadOnlyList<SlotErasure> slots) =>
        await VisitRetiredAsync(votes => EraseAsync(votes, chain, slots), CancellationToken.None);

    /// <summary>Erases bytes from one vote of one retired acceptor. Returns false if the acceptor may still hold them.</summary>
    internal async Task<bool> TryEraseRetiredAsync(AcceptorPlace retired, ShardKey chain, SlotErasure slot, CancellationToken stop) =>
        await TryReachAsync(retired, votes => EraseAsync(votes, chain, [slot]), stop) is (_, null);

    /// <summary>Records that an operator has destroyed some retired acceptors, so that the store stops trying to reach them.</summary>
    /// <inheritdoc cref="RequestChangeAsync" path="/exception"/>
    public async Task ForgetAsync(IReadOnlyList<int> numbers, CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        var before = Plan;
        var after = before.Forget(numbers);
        foreach (var place in before.Retired.Except(after.Retired))
        {
            var (isReached, _) = await TryReachAsync(place, null, cancellationToken);
            if (isReached)
            {
                throw new AcceptorChangeException($"Acceptor {place.Number} still exists, and erasures reach it. {AdviceOn(place)}");
            }
        }

        await ReplaceAsync(after, cancellationToken);
    }

    /// <summary>Tries to reach each retired acceptor, and updates <see cref="Unreached"/> with the result.</summary>
    internal async Task LookForRetiredAsync(CancellationToken cancellationToken) =>
        _unreached = [.. (await VisitRetiredAsync(null, cancellationToken)).Values];

    /// <summary>Connects to a retired acceptor, and optionally runs an erasure on its votes.</summary>
    /// <param name="retired">The acceptor.</param>
    /// <param name="erase">The erasure to run on the acceptor's votes; null to check only whether the acceptor still exists.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>True if the acceptor was reached; false if its votes are known to be gone.</returns>
    /// <exception cref="StoreException">The acceptor may still exist, but cannot be written.</exception>
    /// <exception cref="OperationCanceledException">The acceptor did not answer within <see cref="AnswerTimeout"/>.</exception>
    protected virtual Task<bool> ReachRetiredAsync(
        AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>Returns the quoted CLI command with which an operator declares a retired acceptor destroyed, for use in messages.</summary>
    protected string ForgetCommand(int number) => $"'synod acceptors forget {number} {CommandArguments?.Store}'";

    private async Task<Dictionary<int, string>> VisitRetiredAsync(Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
    {
        var retired = Plan.Retired;
        var visits = await Task.WhenAll(retired.Select(place => TryReachAsync(place, erase, cancellationToken)));
        return retired.Zip(visits).Where(one => one.Second.Failure is not null).ToDictionary(
            one => one.First.Number,
            one => $"Acceptor {one.First.Number} is retired, and erasures do not reach it. {one.Second.Failure} {AdviceOn(one.First)}");
    }

    /// <summary>Like <see cref="ReachRetiredAsync"/>, but returns a failure as an error message instead of throwing it.</summary>
    internal async Task<(bool IsReached, string? Failure)> TryReachAsync(
        AcceptorPlace place, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
    {
        try
        {
            return (await ReachRetiredAsync(place, erase, cancellationToken), null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (false, $"'{Describe(place)}' did not answer in {AnswerTimeout.TotalSeconds} s.");
        }
        catch (StoreException e)
        {
            return (false, e.Message);
        }
    }

    private async Task EraseAsync(ISlotStore votes, ShardKey chain, IReadOnlyList<SlotErasure> slots)
    {
        foreach (var slot in slots)
        {
            await EraseSlotAsync(votes, chain, slot);
        }

        await votes.DestroyReplacedAsync(CancellationToken.None);
    }

    // Erases metadata from a retired (removed) acceptor's vote by rewriting the vote in place. No Paxos round is needed, because the
    // acceptor decides nothing any more, and its vote keeps the same ballot and block hash. A delayed request with the erased bytes may
    // still arrive. To reject that request, the new record promises a round above both the old promise and the erasure's ballot.
    private async Task EraseSlotAsync(ISlotStore votes, ShardKey chain, SlotErasure erasure)
    {
        using var limit = new CancellationTokenSource(AnswerTimeout, Time);
        while (true)
        {
            var stored = await votes.ReadAsync(chain, erasure.Slot, limit.Token) ?? new StoredSlot(SlotState.Empty, SlotVersion.None);
            var (promised, vote) = stored.State;
            var erased = vote is null ? null : vote with { Value = erasure.Erase(vote.Value) };
            if (SlotStub.Is(stored.State) || (erased == vote && erasure.Ballot == Ballot.None))
            {
                return;
            }

            var above = new Ballot(Math.Max(promised.Round, erasure.Ballot.Round) + 1, new ProposerId(1));
            if ((await votes.WriteAsync(chain, erasure.Slot, new SlotState(above, erased), stored.Version, limit.Token)).Written)
            {
                return;
            }
        }
    }
}
