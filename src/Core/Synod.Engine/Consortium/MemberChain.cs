using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>A member's own copy of the chain: it executes blocks on it, and stores the decided ones with its own acceptors.</summary>
/// <param name="acceptors">The member's acceptors.</param>
/// <param name="blocks">Reads stored blocks.</param>
/// <param name="earlier">Looks up the earlier transactions that commands refer to.</param>
/// <param name="writer">
/// The proposer id in the Paxos ballots with which blocks are written to the member's own acceptors. It must never have been used before.
/// </param>
/// <param name="storing">Held while a block is stored and applied, so that a change of the acceptors misses no block.</param>
internal sealed class MemberChain(
    ShardChain chain, ShardAcceptors acceptors, ChosenBlocks blocks, EarlierTransactions earlier, ProposerId writer, SemaphoreSlim storing)
{
    public ShardState State => chain.State;

    /// <summary>Looks up the data from earlier blocks that the given commands need, such as the transactions that they refer to.</summary>
    public async ValueTask<History> HistoryAsync(IReadOnlyList<TakenCommands> commands, CancellationToken cancellationToken)
    {
        if (blocks.LacksNotes && commands.SelectMany(EarlierTransactions.MetadataUpdatesIn).Any())
        {
            await blocks.HideNotedAsync(cancellationToken);
        }

        var (history, lookUp) = await earlier.ForAsync(commands, State, null, cancellationToken);
        (lookUp as IDisposable)?.Dispose();
        return history;
    }

    /// <summary>
    /// Builds a candidate block by executing the signed batches of a proposal. Their transaction ids are checked against all earlier
    /// blocks.
    /// </summary>
    public async ValueTask<Candidate> ExecuteAsync(
        int maker, Timestamp time, IReadOnlyList<Order> orders, CancellationToken cancellationToken)
    {
        TakenCommands[] commands =
        [
            .. orders.SelectMany(order => order.Parts)
                .Select(part => new TakenCommands(new WaitingCommands(part.Commands), 0, part.Commands.Count)),
        ];
        var (history, lookUp) = await earlier.ForAsync(commands, State, null, cancellationToken);
        var (draft, outcomes) = MemberBlocks.Execute(State, maker, time, orders, history);
        return new Candidate(draft, BlockCodec.Encode(draft.Block)) { Outcomes = outcomes, LookUp = lookUp };
    }

    /// <inheritdoc cref="MemberBlocks.Change"/>
    public Candidate? Change(int maker, Timestamp time, MemberList next, ReadOnlyMemory<byte> signature) =>
        MemberBlocks.Change(State, maker, time, next, signature) is { } draft ? new(draft, BlockCodec.Encode(draft.Block)) : null;

    /// <summary>
    /// Replays a block that at least one honest member has already executed and voted for. Returns null if the sender has tampered with the
    /// block's bytes.
    /// </summary>
    /// <exception cref="BlockRefusedException">This member computes another result, and must stop.</exception>
    public Candidate? Replay(ReadOnlyMemory<byte> block) => MemberBlocks.Replay(State, block) is { } draft ? new(draft, block) : null;

    /// <summary>Reads a stored block for sending to other members. Its metadata is removed, since that is private to this member.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(ulong height, CancellationToken cancellationToken) =>
        MemberBlocks.WithoutMetadata((await blocks.AtAsync(height, cancellationToken))!.Bytes);

    /// <summary>Stores a decided block, and applies it.</summary>
    /// <exception cref="NoQuorumException">Too few of the member's acceptors answer.</exception>
    public async ValueTask CommitAsync(Candidate block, CancellationToken cancellationToken)
    {
        var value = block.Draft.Block.Attachments.Count == 0 ? block.Bytes : BlockCodec.Encode(block.Draft.Block);
        await storing.WaitAsync(CancellationToken.None);
        try
        {
            foreach (var set in acceptors.InUse)
            {
                await StoreAsync(set, new Slot(block.Draft.Height), value, cancellationToken);
            }

            await chain.CommitAsync(block.Draft, block.LookUp, cancellationToken);
        }
        finally
        {
            storing.Release();
        }
    }

    // Writes a decided block to the member's own acceptors. No other block is ever written to this slot, so Paxos phase 1 is skipped. An
    // acceptor may still reject the write because of a promise from the recovery at startup, and the write is then retried in a higher
    // round.
    private async ValueTask StoreAsync(AcceptorSet set, Slot slot, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        uint? round = 0;
        while (round is not null)
        {
            var answers = await set.AskEachAsync(new AcceptRequest(slot, new Ballot(round.Value, writer), value), cancellationToken);
            round = answers.OfType<Rejected>().Max(rejected => (uint?)rejected.Promised.Round + 1);
        }
    }
}

/// <summary>A block that this member has executed, and that the consortium may or may not decide.</summary>
/// <param name="Draft">The block, sealed.</param>
/// <param name="Bytes">Its bytes, without metadata.</param>
internal sealed record Candidate(BlockDraft Draft, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>
    /// The outcomes of the commands in each of the block's signed batches, by its hash (see <see cref="ExecutedBatches.Outcomes"/>).
    /// Null if the block was replayed from its bytes, and not built from the batches.
    /// </summary>
    public IReadOnlyDictionary<Hash256, IReadOnlyList<(ulong Index, Outcome? Other)>>? Outcomes { get; init; }

    /// <summary>The result of looking up the block's transaction ids in the index; null if no look-up was made.</summary>
    public IReadOnlyDictionary<TransactionId, TransactionPlace>? LookUp { get; init; }

    /// <summary>Returns true if the block includes the given signed batch.</summary>
    public bool Has(Order order) => Outcomes?.ContainsKey(order.Hash)
        ?? OtherThanPostings.Any(entry => entry is OrderTaken taken && taken.Order == order.Hash);

    /// <summary>Returns the erasures of the named member's metadata that this block records.</summary>
    public IEnumerable<MetadataErased> ErasuresOf(string member) =>
        Draft.FindSetting(MetadataErased.SettingOf(member))?.Position >= Draft.FirstIndex
            ? OtherThanPostings.Select(MetadataErased.In).OfType<MetadataErased>().Where(e => MetadataErased.MemberOf(e.Owner) == member)
            : [];

    private IEnumerable<Entry> OtherThanPostings =>
        Enumerable.Range(0, Draft.EntryCount).Where(i => !Draft.Block.OnlyPosts(i)).Select(i => Draft.Block.Entries[i]);
}
