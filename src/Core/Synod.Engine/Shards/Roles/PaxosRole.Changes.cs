using System.Text;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <content>
/// Writes the blocks that change the signing key or the acceptors, or that begin a new timeline after a recovery with data loss.
/// </content>
internal sealed partial class PaxosRole
{
    /// <summary>True if the store has a new signing key that the chain has not recorded yet.</summary>
    private bool IsSignerDue => !_chain.State.Stage.HasEnded && !_chain.State.Signers.HasNamed(_ports.Signer.Keys.Current.PublicKey);

    /// <summary>
    /// True if the chain has yet to record a new timeline. A store that was recovered with data loss must begin one, which gives its
    /// checkpoints a new log name (origin).
    /// </summary>
    private bool IsTimelineDue => !_chain.State.Stage.HasEnded && _chain.State.Signers.IsNewTimeline(_identity.Origin);

    /// <summary>Checks that this process can sign the next block.</summary>
    /// <exception cref="CorruptRecordException">This process does not have the signing key that the chain requires.</exception>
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

    /// <summary>
    /// Records in the chain that the store has a new signing key, or a new timeline (a new log name, or origin, after a recovery with data
    /// loss). The entry gets its own block, which is the first to be signed with the new key or origin.
    /// </summary>
    private async ValueTask ChangeSignerAsync(CancellationToken cancellationToken)
    {
        var keys = _ports.Signer.Keys;
        var signers = _chain.State.Signers;
        var before = signers.Newest!;
        var signer = keys.Find(before.Key)?.Signer;

        // The store may have both a new key and, after a recovery with data loss, a new log name (origin). Then change only the origin now,
        // and the key in a later block. One signed statement for both would make the new key trusted under the old origin, where it may
        // have signed blocks that were lost.
        var next = IsTimelineDue && signer is not null ? before.Key : keys.Current.PublicKey;
        var draft = _chain.State.Draft(Now(), _proposer.Self.Value);

        // The old key signs the change, which tells clients to trust what follows. A store that was cloned under another log name (origin)
        // omits that signature, because clients that trust the original store must not come to trust the clone.
        var signature = (before.Origin == _identity.Origin || IsTimelineDue) && signer is not null
            ? await signer.SignAsync(Encoding.UTF8.GetBytes(signers.ChangeTo(next, draft.FirstIndex).ToText()), cancellationToken)
            : default;
        draft.ChangeSigner(_identity.Origin, next, signature);
        _lookAhead = null;
        await CommitOwnAsync(draft, cancellationToken);
        LogSignerChanged(_log, Key, VerifierKeyOf(_chain.State.Signers.Newest!).KeyId, draft.FirstIndex);
    }

    private static VerifierKey VerifierKeyOf(ShardSigner signer) => VerifierKey.For(signer.Origin, signer.Key);

    // True if a change of acceptors is waiting for this chain to record the next acceptor set. A shard that has written its final block
    // need not, since it has no further slot to decide.
    private bool IsMoveDue(ShardState state) => !state.Stage.HasEnded
        && _acceptors.Store.Plan is { Stage: ChangeStage.Binding } plan && _acceptors.NamedIn(state) <= plan.Set;

    /// <summary>Switches the shard to the next acceptor set, with an entry whose block the old set still decides.</summary>
    private async ValueTask ChangeAcceptorsAsync(CancellationToken cancellationToken)
    {
        // If the change of acceptors has finished meanwhile, write nothing: another leader has already recorded the next acceptor set in
        // this chain. This leader's next proposal will discover that.
        if (_acceptors.Store.Plan is not { Stage: ChangeStage.Binding } plan)
        {
            return;
        }

        var draft = _chain.State.Draft(Now(), _proposer.Self.Value);
        draft.ChangeAcceptors(new AcceptorSetId(_acceptors.Store.Store, plan.Set + 1), plan.Next.Select(place => place.Number));
        _lookAhead = null;
        await CommitOwnAsync(draft, cancellationToken);
        LogAcceptorsChanged(_log, Key, AcceptorPlan.NumbersOf(plan.Next), draft.Height);
    }

    public async ValueTask AwaitMoveAsync(CancellationToken cancellationToken)
    {
        // Asking for a confirmation of leadership wakes the loop, which then switches to the next acceptor set.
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
