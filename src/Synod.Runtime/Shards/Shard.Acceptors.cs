using Microsoft.Extensions.Logging;
using Synod.Proofs;

namespace Synod.Runtime;

/// <content>The shard's part in a change of the acceptors: one entry, which the old set decides, names the next set.</content>
public sealed partial class Shard
{
    // Held while a member of a consortium stores a block.
    private readonly SemaphoreSlim _storing = new(1);

    async ValueTask<(ulong Slot, Hash256 Hash)> ILeadership.MoveAsync(int revision, int set, CancellationToken cancellationToken)
    {
        ThrowIfUnavailable();
        if (_acceptors.Store.Plan.Revision < revision)
        {
            await _acceptors.Store.RefreshAsync(cancellationToken);
        }

        // A confirmation wakes the loop.
        while (Read(IsMoveDue))
        {
            await ConfirmByLoopAsync(default, cancellationToken);
        }

        // A consortium's chain names no acceptors. Its member stores every block after this one with both sets.
        await _storing.WaitAsync(CancellationToken.None);
        _storing.Release();
        var (named, change, head) = Read(state => (_acceptors.NamedIn(state), state.AcceptorChange, (state.Height, state.HeadHash)));
        return named < set ? head
            : change is var (entry, position) && entry.Set == new AcceptorSetId(_acceptors.Store.Store, set)
                && await _chain.Index.BlockOfEntryAsync(Key, position, cancellationToken) is var row ? (row!.Height, row.Hash)
            : default;
    }

    // A shard that has ended names no set: it has no further slot to decide.
    private bool IsMoveDue(ShardState state) => !state.Stage.HasEnded
        && _acceptors.Store.Plan is { Stage: ChangeStage.Binding } plan && _acceptors.NamedIn(state) <= plan.Set && !IsOfConsortium;

    private async ValueTask ChangeAcceptorsAsync(CancellationToken cancellationToken)
    {
        // If the change is over, another leader has named the set, and the next proposal shows that.
        if (_acceptors.Store.Plan is not { Stage: ChangeStage.Binding } plan)
        {
            return;
        }

        var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
        draft.ChangeAcceptors(new AcceptorSetId(_acceptors.Store.Store, plan.Set + 1), plan.Next.Select(place => place.Number));
        _ahead = null;
        _inDoubt = new PendingBlock(draft, []);
        await ProposeInDoubtAsync(cancellationToken);
        _log.LogInformation(
            "{Shard} is decided by acceptors {Acceptors} after block {Height}.", Key, AcceptorPlan.NumbersOf(plan.Next), draft.Height);
    }
}

/// <summary>A shard as a change of the acceptors sees it, wherever it is led.</summary>
internal sealed class MovingShard(IShard shard) : IMovingChain
{
    public ShardKey Key => shard.Key;

    public async ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken) =>
        await shard.AskAsync(new MoveShard(plan.Revision, plan.Set + 1), cancellationToken);
}

/// <summary>Asks a shard for <see cref="IMovingChain.MoveAsync"/>.</summary>
/// <param name="Revision">The revision of the plan.</param>
/// <param name="Set">The number of its next set.</param>
internal sealed record MoveShard(int Revision, int Set) : ShardQuestion<(ulong Slot, Hash256 Hash)>
{
    internal override ValueTask<(ulong Slot, Hash256 Hash)> AnswerAsync(ShardReads shard, CancellationToken cancellationToken) =>
        shard.MoveAsync(Revision, Set, cancellationToken);
}
