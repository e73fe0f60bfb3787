using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Votes;

/// <summary>
/// Erases metadata from the votes for chosen blocks (docs/internals/acceptors.md). Each block gets another round of Paxos, which finds the
/// chosen block and proposes it again without the metadata.
/// </summary>
/// <remarks>
/// <para>
/// Two values are the same block if their headers are. So the chosen block does not change, and other proposers in the slot are only
/// delayed. A crash leaves each acceptor with one value or the other.
/// </para>
/// <para>
/// Once all acceptors have accepted the new value, the erasure is permanent: later attempts find no other value, and proposals of earlier
/// attempts are rejected.
/// </para>
/// </remarks>
/// <param name="self">
/// A proposer id that was never used before. The shard's own id is unsafe, since it may have used ballots in the same slots.
/// </param>
/// <param name="missed">
/// The numbers of the acceptors that failed to answer earlier, which are waited for only if a majority needs them. The erasure adds further
/// silent acceptors to this set. Null starts with an empty set.
/// </param>
internal sealed class VoteErasure(ProposerId self, SortedSet<int>? missed = null)
{
    // Conflicts are rare: other proposers visit an old slot only during leader recovery or another erasure.
    private const int MaxAttempts = 10;

    private readonly SortedSet<int> _missing = missed ?? [];

    /// <summary>The numbers, from 1, of the acceptors that may still have some of the metadata.</summary>
    public IReadOnlyCollection<int> Missing => _missing;

    /// <summary>
    /// Returns a function that makes the same change as <see cref="EraseAsync"/> to a single stored vote, without Paxos. It leaves a vote
    /// for a different block unchanged.
    /// </summary>
    public static SlotErasure OfBlock(ulong height, Hash256 hash, IReadOnlySet<int> positions) => new(
        new Slot(height),
        value => BlockCodec.TryReadHash(value, out var found) && found == hash ? BlockErasure.Without(value, positions) : value);

    /// <summary>
    /// Erases the metadata on all acceptors of a chain. That includes new acceptors that are being added, and retired ones that were
    /// removed from the store. Returns the acceptors that it could not reach.
    /// </summary>
    /// <inheritdoc cref="EraseAsync" path="/exception"/>
    public static async Task<Unerased> EraseEverywhereAsync(
        ShardKey chain, ShardAcceptors acceptors, IReadOnlyList<ErasedBlock> blocks, Func<ProposerId> drawId)
    {
        while (true)
        {
            var plan = acceptors.Store.Plan;
            var missing = new SortedSet<int>();
            var slots = new List<SlotErasure>();
            foreach (var (height, hash, namedSet, positions) in blocks)
            {
                var ballot = await acceptors.RewriteAsync(
                    namedSet,
                    set => new VoteErasure(drawId(), missing).EraseAsync(set, height, hash, positions, default),
                    CancellationToken.None);
                slots.Add(OfBlock(height, hash, positions) with { Ballot = ballot });
            }

            missing.UnionWith(await acceptors.Holders.DestroyReplacedAsync(CancellationToken.None));

            // Repeat if acceptors were added meanwhile, since that change may have copied the metadata to them.
            await acceptors.Store.RefreshAsync(CancellationToken.None);
            if (acceptors.Store.Plan.Highest == plan.Highest)
            {
                return new Unerased(blocks, missing, await acceptors.Store.EraseRetiredAsync(chain, slots));
            }
        }
    }

    /// <summary>Erases the metadata of some entries of a block, and returns the ballot of the new votes.</summary>
    /// <param name="acceptors">The set of acceptors that holds the block's slot.</param>
    /// <param name="height">The block's height.</param>
    /// <param name="positions">The positions of the entries in the block, from 0.</param>
    /// <param name="cancellationToken">Cancels the erasure at any point.</param>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="CorruptRecordException">The acceptors do not hold a block with this hash in the slot.</exception>
    public async ValueTask<Ballot> EraseAsync(
        AcceptorSet acceptors, ulong height, Hash256 hash, IReadOnlySet<int> positions, CancellationToken cancellationToken)
    {
        var proposer = new SlotProposer(new Slot(height), self, acceptors.Count);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await AskAsync(acceptors, proposer, proposer.Prepare(), cancellationToken);
            if (proposer.Phase != ProposerPhase.Prepared)
            {
                continue;
            }

            if (proposer.Adopted is not { } block || !BlockCodec.TryReadHash(block, out var found) || found != hash)
            {
                throw new CorruptRecordException($"The acceptors do not have block {height} with the hash {hash}.");
            }

            var request = new AcceptRequest(proposer.Slot, proposer.Ballot, BlockErasure.Without(block, positions));
            var answers = await acceptors.AcceptEverywhereAsync(proposer, request, _missing, cancellationToken);
            if (!answers.Values.Any(answer => answer is Rejected))
            {
                return request.Ballot;
            }
        }

        throw new UnavailableException(UnavailableReason.NoQuorum, $"Another process is working on block {height}. Try again.");
    }

    private async ValueTask AskAsync(
        AcceptorSet acceptors, SlotProposer proposer, SlotRequest request, CancellationToken cancellationToken)
    {
        var answers = await acceptors.AskEachAsync(request, _missing, cancellationToken);
        for (var i = 0; i < answers.Count; i++)
        {
            if (answers[i] is { } answer)
            {
                proposer.Receive(i, answer);
            }
        }
    }
}

/// <summary>The part of an erasure that is in one block.</summary>
/// <param name="Height">The block's height.</param>
/// <param name="Hash">The block's hash.</param>
/// <param name="NamedSet">The number of the newest set of acceptors that the chain had switched to before this block.</param>
/// <param name="Positions">The positions of the entries in the block, from 0.</param>
internal sealed record ErasedBlock(ulong Height, Hash256 Hash, int NamedSet, IReadOnlySet<int> Positions);

/// <summary>
/// The acceptors that an erasure of some blocks did not reach, and that may therefore still hold the metadata. <c>Missing</c> has the
/// numbers of those in use, and <c>Retired</c> has a warning for each retired one, by its number.
/// </summary>
internal sealed record Unerased(
    IReadOnlyList<ErasedBlock> Blocks, IReadOnlyCollection<int> Missing, IReadOnlyDictionary<int, string> Retired);
