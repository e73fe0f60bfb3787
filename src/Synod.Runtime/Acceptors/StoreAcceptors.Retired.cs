using Synod.Consensus;

namespace Synod.Runtime;

/// <content>
/// The retired acceptors, whose votes still have the metadata of old blocks (docs/operate/acceptors.md, "Retired acceptors").
/// </content>
public abstract partial class StoreAcceptors
{
    private volatile IReadOnlyList<string> _unreached = [];

    /// <summary>A sentence about each retired acceptor that may exist and that no erasure reaches, as of the last check.</summary>
    internal IReadOnlyList<string> Unreached => _unreached;

    /// <summary>Tells an operator what to do with the remains of a retired acceptor, in sentences.</summary>
    public virtual string AdviceOn(AcceptorPlace retired) => "Delete what is left of it.";

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>> EraseRetiredAsync(ShardKey chain, IReadOnlyList<SlotErasure> slots) =>
        await VisitRetiredAsync(
            async votes =>
            {
                foreach (var slot in slots)
                {
                    await EraseAsync(votes, chain, slot);
                }

                await votes.DestroyReplacedAsync(CancellationToken.None);
            },
            CancellationToken.None);

    /// <summary>Records that a person has destroyed some retired acceptors, so that they are no longer looked for.</summary>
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

    /// <summary>Updates <see cref="Unreached"/>.</summary>
    internal async Task LookForRetiredAsync(CancellationToken cancellationToken) =>
        _unreached = await VisitRetiredAsync(null, cancellationToken);

    /// <summary>Looks for a retired acceptor, and erases in it.</summary>
    /// <param name="retired">The acceptor.</param>
    /// <param name="erase">Erases in its votes; null only to look.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>False if its votes are known to be gone.</returns>
    /// <exception cref="StoreException">It may exist, and cannot be written.</exception>
    /// <exception cref="OperationCanceledException">It did not answer within <see cref="AnswerTimeout"/>.</exception>
    protected virtual Task<bool> ReachRetiredAsync(
        AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>The command that forgets a retired acceptor, in quotes.</summary>
    protected string ForgetCommand(int number) => $"'synod acceptors forget {number} {CommandArguments?.Store}'";

    private async Task<string[]> VisitRetiredAsync(Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
    {
        var retired = Plan.Retired;
        var visits = await Task.WhenAll(retired.Select(place => TryReachAsync(place, erase, cancellationToken)));
        return [.. retired.Zip(visits).Where(one => one.Second.Failure is not null).Select(one =>
            $"Acceptor {one.First.Number} is retired, and erasures do not reach it. {one.Second.Failure} {AdviceOn(one.First)}")];
    }

    /// <summary>As <see cref="ReachRetiredAsync"/>, but returns a failure as a sentence.</summary>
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

    // No round of Paxos is needed: the acceptor decides nothing any more, and its vote keeps the same ballot and the same block hash.
    // A request with the erased bytes may still be on its way, so it promises a round above its own promise and the erasure's ballot.
    private async Task EraseAsync(ISlotStore votes, ShardKey chain, SlotErasure erasure)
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
