using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// The blocks of a consortium ledger. Every member must come to the same bytes, so nothing here depends on an option, or on metadata.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MemberBlocks
{
    private const int MinExpiries = 1_024;
    private const int MaxExpiries = 4_096;
    private const int MaxBytesOfChange = 2 * (MemberList.MaxKeyBytes + MembersSignature.MaxSize);

    /// <summary>The ledger of a list.</summary>
    /// <exception cref="FormatException">Its origin does not name a ledger of one shard, or an issuer's asset is malformed.</exception>
    public static LedgerName LedgerOf(MemberList list)
    {
        if (list.Issuers.FirstOrDefault(issuer => !Asset.TryParse(issuer.Asset, out _)).Asset is { } asset)
        {
            throw new FormatException($"'{asset}' is not an asset, such as USD/2.");
        }

        return OriginSyntax.IsValid(list.Origin) && ShardOrigin.TryParse(list.Origin, out var origin) && origin.Shard.Number == 0
            ? origin.Shard.Ledger
            : throw new FormatException("The origin is PREFIX/LEDGER/0, such as trade.example/trade/0, of at most 255 bytes.");
    }

    /// <summary>Block 1, which follows from the list.</summary>
    /// <param name="empty">The state before it.</param>
    /// <param name="list">The members.</param>
    public static BlockDraft First(ShardState empty, MemberList list)
    {
        var draft = empty.Draft(Timestamp.From(list.Founded), 1);
        draft.OpenShard(1, list.Origin, list.Key);
        draft.Seal();
        return draft;
    }

    /// <summary>The first block of a later list; null unless the present members have signed the change to it at this state.</summary>
    /// <param name="state">The state before it.</param>
    /// <param name="maker">The number in the new list of the member that proposes it.</param>
    /// <param name="time">That member's clock.</param>
    /// <param name="next">The new list.</param>
    /// <param name="signature">The present members' signature of the change.</param>
    public static BlockDraft? Change(ShardState state, int maker, Timestamp time, MemberList next, ReadOnlyMemory<byte> signature)
    {
        var draft = state.Draft(time, (uint)maker + 1);
        var change = new SignerChanged(draft.Timestamp, next.Origin, next.Key, signature);
        if ((NextMembers.Problem(state, change) ?? state.Signers.Problem(change, state.TreeSize)) is not null)
        {
            return null;
        }

        _ = draft.TryAppend(change, EntryCodec.Encode(change), Metadata.None, default, out _);
        draft.Seal();
        return draft;
    }

    /// <summary>The list that a block from another member changes to; null unless the present members have signed that change.</summary>
    public static MemberList? NextListIn(ReadOnlyMemory<byte> block, SignerHistory signers)
    {
        return block.Length <= MaxBytesOfChange && Decode(block) is { Entries: [SignerChanged change], Header.TreeSize: > 0 and var size }
            && signers.Problem(change, size - 1) is null
                ? MemberList.FromKey(change.SignerKey.Span)
                : null;
    }

    /// <summary>The number that a member's next order must have.</summary>
    public static ulong NextOrder(ShardState state, Member member)
    {
        return MemberRules.LastOrder(state.Settings, member) + 1;
    }

    /// <summary>Executes a new block: the expiries that are due, then the orders.</summary>
    /// <param name="state">The state before it.</param>
    /// <param name="maker">The number of the member that proposes it.</param>
    /// <param name="time">That member's clock.</param>
    /// <param name="orders">The orders. An order is left out if it is not its member's next one, or does not fit.</param>
    /// <param name="history">The facts of earlier blocks about all their commands.</param>
    public static ExecutedBatches Execute(ShardState state, int maker, Timestamp time, IReadOnlyList<Order> orders, History history)
    {
        var draft = state.Draft(time, (uint)maker + 1);
        var count = orders.Sum(order => order.Count);
        var outcomes = new Dictionary<Hash256, IReadOnlyList<(ulong, Outcome?)>>();
        draft.EnsureCapacity(count + orders.Count);
        draft.ExpireDue(Math.Clamp(count, MinExpiries, MaxExpiries));
        foreach (var order in orders)
        {
            if (draft.TryBegin(order.Entry with { Timestamp = draft.Timestamp }))
            {
                outcomes.Add(order.Hash, Execute(draft, order, history));
            }
        }

        draft.NameAuthors();
        if (draft.IsEmpty)
        {
            draft.PassTime();
        }

        draft.Seal();
        return new ExecutedBatches(draft, outcomes);
    }

    /// <summary>
    /// Executes a block from another member, whose hash is known to be right. Null if the sender has changed its entries, or left metadata
    /// in it.
    /// </summary>
    /// <exception cref="BlockRefusedException">The entries match the header, but executing them here gives another result.</exception>
    public static BlockDraft? Replay(ShardState state, ReadOnlyMemory<byte> bytes)
    {
        if (Decode(bytes) is not { } block)
        {
            return null;
        }

        var frontier = state.Frontier.Clone();
        frontier.Append(MerkleHash.Leaves([.. block.EntryBytes]));
        return block.Attachments.Count == 0 && frontier.Root() == block.Header.TreeRoot ? state.Replay(block) : null;
    }

    /// <summary>A stored block as other members may see it: without metadata.</summary>
    public static ReadOnlyMemory<byte> WithoutMetadata(ReadOnlyMemory<byte> block) =>
        BlockErasure.Without(block, BlockFrame.Read(block).Attachments.Select(attachment => attachment.Position).ToHashSet());

    private static Block? Decode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return BlockCodec.Decode(bytes);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    // Stops at the first command without room, so that no later one overtakes it.
    private static List<(ulong, Outcome?)> Execute(BlockDraft draft, Order order, History history)
    {
        var outcomes = new List<(ulong, Outcome?)>(order.Count);
        foreach (var (author, commands) in order.Parts)
        {
            draft.ActFor(author);
            for (var i = 0; i < commands.Count; i++)
            {
                if (!(commands is TransactionBatch batch
                    ? draft.TryExecute(batch, i, history, default, out var index, out var other)
                    : draft.TryExecuteWhole(commands[i], history, default, out index, out other)))
                {
                    return outcomes;
                }

                outcomes.Add((index, other));
            }
        }

        return outcomes;
    }
}

/// <summary>A sealed block of a consortium ledger.</summary>
/// <param name="Draft">The block.</param>
/// <param name="Outcomes">
/// By the hash of each order in it: for each command that found room, the position of its new entry, or else its other outcome.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ExecutedBatches(BlockDraft Draft, IReadOnlyDictionary<Hash256, IReadOnlyList<(ulong Index, Outcome? Other)>> Outcomes);
