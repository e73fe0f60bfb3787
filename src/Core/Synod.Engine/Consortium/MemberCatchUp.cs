using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>Exchanges decided blocks: fetches the blocks that this member has missed, and serves those that others have missed.</summary>
internal sealed class MemberCatchUp(MemberContext context, MemberChain chain, ListChange change)
{
    private const ulong BlocksAtOnce = 16;

    // How long a lagging member waits before it fetches blocks. If it is only slightly behind, it usually has the consensus messages
    // already. Deciding the block from those is better, because that also yields the results for its own clients.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);

    private TimeSpan? _due;
    private ulong _seenHeight;
    private ulong _askedUpTo;
    private int _source;

    /// <summary>True if another member claims to have blocks that this member lacks.</summary>
    public bool IsActive => _due is not null;

    /// <summary>
    /// True if this member is certainly more than two blocks behind. That is so if the members that claim such a lead are too many to all
    /// be faulty.
    /// </summary>
    public bool IsFarBehind =>
        context.Others.Count(member => context.HeightOf(member) > chain.State.Height + 2) > context.Committee.MaxFaulty;

    /// <summary>
    /// Requests missing blocks from a member that is ahead, if a request is due. It keeps asking the same member while that member
    /// delivers, and otherwise moves on to the next.
    /// </summary>
    public void Ask()
    {
        var height = chain.State.Height;
        var now = context.Now;
        int[] ahead = [.. context.Others.Where(member => context.HeightOf(member) > height)];
        var hasDelivered = height != _seenHeight && height == _askedUpTo && ahead.Contains(_source);
        if (ahead.Length == 0)
        {
            _due = null;
        }
        else if (height != _seenHeight || _due is null)
        {
            _due = now + Grace;
        }

        _seenHeight = height;
        if (hasDelivered || _due <= now)
        {
            if (!hasDelivered)
            {
                _source = ahead.FirstOrDefault(member => member > _source, ahead[0]);
            }

            _due = now + AnswerTimeout;
            _askedUpTo = height + BlocksAtOnce;
            context.Send(_source, new MemberMessage.AskFrom(height + 1));
        }
    }

    /// <summary>
    /// Sends a batch of decided blocks to another member, starting at height <paramref name="first"/>. It stops at the first block whose
    /// signature is not in this member's journal.
    /// </summary>
    public async ValueTask ServeAsync(int member, ulong first, CancellationToken cancellationToken)
    {
        for (var height = first; height <= chain.State.Height && height - first < BlocksAtOnce; height++)
        {
            if (context.Journal.FindDecision(height) is not { } signature)
            {
                return;
            }

            context.Send(member, new MemberMessage.Decided(signature, await chain.ReadAsync(height, cancellationToken)));
        }
    }

    /// <summary>
    /// Verifies that a block received from another member was really decided, by checking its signature against the member list that is in
    /// force for that block.
    /// </summary>
    /// <returns>
    /// The hash of that member list and the ballots that decided the block, if it is the next block of this member's chain and may be
    /// accepted; otherwise null.
    /// </returns>
    /// <exception cref="CorruptRecordException">
    /// The block is validly signed but contradicts this member's chain, so the consortium has forked.
    /// </exception>
    public async ValueTask<(Hash256 List, IReadOnlyList<MemberVote> Ballots)?> VerifyAsync(
        int sender, MemberMessage.Decided decided, CancellationToken cancellationToken)
    {
        var state = chain.State;
        if (BlockCodec.FindHeader(decided.Block.Span) is not { } header || header.Height > state.Height + 1)
        {
            return null;
        }

        BlockHeader? own = null;
        if (header.Height == state.Height)
        {
            own = state.Head;
        }
        else if (header.Height < state.Height)
        {
            own = BlockCodec.FindHeader((await chain.ReadAsync(header.Height, cancellationToken)).Span);
        }

        if (header.Height == 2 && own is null)
        {
            context.NoteFirstBlock(sender, isOther: header.Previous != state.HeadHash);
        }

        // Ignore a block that this member already has. Also ignore a conflicting block at a height that an earlier member list decided.
        // Otherwise former members could halt this member by signing a fork with their old keys.
        if (own == header || own?.TreeSize <= state.Signers.Newest!.Position)
        {
            return null;
        }

        var next = MemberBlocks.NextListIn(decided.Block, state.Signers);
        var list = next ?? state.Signers.Members!;
        if (!change.MayFetch(header.TreeSize, next, change.HasReported(context, sender))
            || new SignedBallots(list).DecisionOf(header, decided.Signature.Span) is not { } decision)
        {
            return null;
        }

        if (own is null && header.Previous == state.HeadHash)
        {
            return (list.Hash, decision);
        }

        if (next is not null)
        {
            throw new CorruptRecordException(
                $"The members of {next.Origin} have changed their list without this member's block {state.Height}. "
                + "Join again with --trust, in an empty data directory or from an earlier backup.");
        }

        if (own is not null)
        {
            ConvictSignersOfBoth(own, decision);
        }

        throw new CorruptRecordException(
            $"The members of {context.List.Origin} have decided another block {own?.Height ?? state.Height} than this one has. "
            + $"More than {context.Committee.MaxFaulty} of them lie, or have lost their journals.");
    }

    /// <summary>
    /// Records evidence against each member that has signed contradicting ballots: one for this member's block, and one in the decision for
    /// a different block of the same height.
    /// </summary>
    private void ConvictSignersOfBoth(BlockHeader own, IReadOnlyList<MemberVote> decision)
    {
        foreach (var ballot in context.Ballots.DecisionOf(own, context.Journal.FindDecision(own.Height)) ?? [])
        {
            if (decision.FirstOrDefault(ballot.Contradicts) is { } other)
            {
                context.Convict(ballot, other);
            }
        }
    }
}
