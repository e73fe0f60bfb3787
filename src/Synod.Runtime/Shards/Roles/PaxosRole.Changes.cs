using System.Text;
using Microsoft.Extensions.Logging;
using Synod.Proofs;

namespace Synod.Runtime;

/// <content>The blocks that change the signing key, the timeline or the acceptors.</content>
internal sealed partial class PaxosRole
{
    /// <summary>True if the store has got a key that the chain does not name yet.</summary>
    private bool IsSignerDue => !_chain.State.Stage.HasEnded && !_chain.State.Signers.HasNamed(_ports.Signer.Keys.Current.PublicKey);

    /// <summary>True if the store was set back, and the chain has not begun the new timeline yet.</summary>
    private bool IsTimelineDue => !_chain.State.Stage.HasEnded && _chain.State.Signers.IsNewTimeline(_identity.Origin);

    /// <summary>Checks that this process can sign the next block.</summary>
    /// <exception cref="CorruptRecordException">It does not have the key that the chain names.</exception>
    private void RequireSigner()
    {
        var newest = _chain.State.Signers.Newest;
        if (!_chain.State.Stage.HasEnded
            && newest is not null && _ports.Signer.Keys.Find(newest.Key) is not { Signer: not null } && !IsSignerDue)
        {
            throw new CorruptRecordException(
                $"{Key} is signed with the key {VerifierKeyOf(newest).KeyId:x8}, and the signing key here is an older one. "
                + "Put the newest one into the file of the signing key.");
        }
    }

    /// <summary>Names the store's new key or timeline in the chain. The entry gets its own block, the first with the new signer.</summary>
    private async ValueTask ChangeSignerAsync(CancellationToken cancellationToken)
    {
        var keys = _ports.Signer.Keys;
        var signers = _chain.State.Signers;
        var before = signers.Newest!;
        var signer = keys.Find(before.Key)?.Signer;

        // A timeline begins with the present key, and a new key follows in it. The note would make a new key trusted under the old origin,
        // where it may have signed lost blocks.
        var next = IsTimelineDue && signer is not null ? before.Key : keys.Current.PublicKey;
        var draft = _chain.State.Draft(Now(), _proposer.Self.Value);

        // A copy of a store has its own origin. Its key is not signed, so that trust in the original does not extend to the copy.
        var signature = (before.Origin == _identity.Origin || IsTimelineDue) && signer is not null
            ? await signer.SignAsync(Encoding.UTF8.GetBytes(signers.ChangeTo(next, draft.FirstIndex).ToText()), cancellationToken)
            : default;
        draft.ChangeSigner(_identity.Origin, next, signature);
        _ahead = null;
        await CommitOwnAsync(draft, cancellationToken);
        LogSignerChanged(_log, Key, VerifierKeyOf(_chain.State.Signers.Newest!).KeyId, draft.FirstIndex);
    }

    private static VerifierKey VerifierKeyOf(ShardSigner signer) => VerifierKey.For(signer.Origin, signer.Key);

    // A shard that has ended names no set: it has no further slot to decide.
    private bool IsMoveDue(ShardState state) => !state.Stage.HasEnded
        && _acceptors.Store.Plan is { Stage: ChangeStage.Binding } plan && _acceptors.NamedIn(state) <= plan.Set;

    /// <summary>Names the next set of acceptors in one entry, which the old set decides.</summary>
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
        await CommitOwnAsync(draft, cancellationToken);
        LogAcceptorsChanged(_log, Key, AcceptorPlan.NumbersOf(plan.Next), draft.Height);
    }

    public async ValueTask AwaitMoveAsync(CancellationToken cancellationToken)
    {
        // A confirmation wakes the loop.
        while (_chain.Read(state => IsMoveDue(state) || _proposer.Alarm?.IsIn(_acceptors.NamedIn(state)) == false))
        {
            await shard.ConfirmByRoleAsync(default, cancellationToken);
        }
    }

    [LoggerMessage(
        EventId = 2207, Level = LogLevel.Information,
        Message = "{Shard} is signed with the key {Id:x8} from entry {Position} on.")]
    private static partial void LogSignerChanged(ILogger log, ShardKey shard, uint id, ulong position);

    [LoggerMessage(
        EventId = 2208, Level = LogLevel.Information,
        Message = "{Shard} is decided by acceptors {Acceptors} after block {Height}.")]
    private static partial void LogAcceptorsChanged(ILogger log, ShardKey shard, string acceptors, ulong height);
}
