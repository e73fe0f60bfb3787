using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The new entries of one block, as the answers to their commands describe them.</summary>
/// <param name="first">Where the first of them is.</param>
/// <param name="leaves">Their leaf hashes.</param>
internal class NewEntries(EntryPlace first, IReadOnlyList<Hash256> leaves)
{
    /// <summary>The same entries with only their places and hashes.</summary>
    public NewEntries Places => field ??= new NewEntries(first, leaves);

    /// <summary>Where an entry is.</summary>
    /// <param name="index">Its position in the shard's tree.</param>
    public EntryPlace PlaceOf(ulong index) => first with { Index = index };

    /// <summary>The leaf hash of an entry.</summary>
    /// <param name="index">Its position in the shard's tree.</param>
    public Hash256 LeafOf(ulong index) => leaves[(int)(index - first.Index)];

    /// <summary>The result of a command.</summary>
    /// <param name="index">The position in the shard's tree of its entry.</param>
    public virtual CommandResult.Done Done(ulong index) => new(PlaceOf(index), IsRepeat: false) { Leaf = LeafOf(index) };
}

/// <summary>Returns the current state of those given accounts that are on a shard.</summary>
internal delegate IReadOnlyList<ListedAccount> AccountsOf(IEnumerable<AccountId> ids);

/// <summary>The new entries of a block that this process has made.</summary>
/// <param name="shard">The number of its shard.</param>
/// <param name="draft">The block, sealed. A retained answer keeps the block alive, but not the draft.</param>
/// <param name="accountsOf">Returns the current state of those given accounts that are on the shard.</param>
internal sealed class BlockAnswers(int shard, BlockDraft draft, AccountsOf accountsOf)
    : NewEntries(new EntryPlace(shard, draft.Height, draft.FirstIndex, draft.Block.Header.Timestamp), draft.LeafHashes)
{
    // Made once for all answers of a block. A race is harmless, since both threads compute the same value.
    private HashSet<TransactionId>? _changed;
    private Dictionary<int, Attachment>? _attachments;

    /// <summary>The block.</summary>
    public Block Block { get; } = draft.Block;

    /// <summary>The block that answers name as the one that was read.</summary>
    public Seen Seen { get; } = new(shard, draft.Height, draft.BlockHash);

    /// <summary>The accounts of a transaction that are on this shard, as they are now.</summary>
    public IReadOnlyList<ListedAccount> AccountsOf(TransferList transfers) => accountsOf(IdsOf(transfers));

    /// <summary>The accounts of transfers, each once.</summary>
    public static IEnumerable<AccountId> IdsOf(TransferList transfers) => transfers is [var (debit, credit, _)]
        ? [debit, credit]
        : transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }).Distinct();

    /// <summary>True if a later entry of the block has changed the status of a transaction.</summary>
    public bool Changes(TransactionId id) => (_changed ??= FindChanged()).Contains(id);

    /// <summary>The metadata of the entry at a position in the block; null for none.</summary>
    public Attachment? AttachmentOf(int position) => Block.Attachments is [var first, ..] && first.Position == position
        ? first
        : (_attachments ??= Block.Attachments.ToDictionary(attachment => attachment.Position)).GetValueOrDefault(position);

    /// <inheritdoc/>
    public override CommandResult.Done Done(ulong index) => base.Done(index) with { NewIn = this };

    private HashSet<TransactionId> FindChanged()
    {
        var changed = new HashSet<TransactionId>();
        for (var i = 0; i < Block.Entries.Count; i++)
        {
            var id = Block.OnlyPosts(i) ? null : Block.Entries[i] switch
            {
                ResolutionEntry resolution => resolution.Id,
                MetadataChanged change => change.Id,
                TransactionEntry { Original: { } reversed } => reversed,
                TransactionPosted { Additions.Capture: { } capture } => capture.Reservation,
                _ => default(TransactionId?),
            };
            if (id is { } known)
            {
                changed.Add(known);
            }
        }

        return changed;
    }
}

/// <summary>Reads a new transaction from the block that created it, so that its submitter is answered without a lookup.</summary>
public static class FreshTransaction
{
    /// <summary>
    /// The transaction that came with the answer, or else its state after its own block. Null for a repeat, for a block that another
    /// process made, for an entry that creates no transaction, and if a later entry of the block changed the transaction.
    /// Null also for a capture or a refund, whose answer has the reference of its original.
    /// </summary>
    public static TransactionView? Find(CommandResult.Done done)
    {
        if (done.Transaction is { } carried)
        {
            return carried;
        }

        if (done is not { IsRepeat: false, NewIn: { } answers })
        {
            return null;
        }

        var block = answers.Block;
        var position = block.Entries.Count - (int)(block.Header.TreeSize - done.Place.Index);
        if (block.Entries[position] is not TransactionEntry creation || creation.Parent is not null || answers.Changes(creation.Id))
        {
            return null;
        }

        var attachment = creation.MetadataCommitment is null ? null : answers.AttachmentOf(position);
        var accounts = answers.AccountsOf(creation.Transfers);
        return new TransactionView(
            creation, done.Place, null, null, null, creation.MetadataCommitment is null ? Metadata.None : attachment?.Metadata,
            attachment?.Salt.ToArray(), answers.Seen)
        {
            Accounts = accounts,
            Remaining = creation is TransactionReserved ? new([.. creation.Transfers.Select(transfer => transfer.Amount)]) : null,
            Assets = creation.Agreement?.Assets ?? AssetsOf(creation.Transfers, accounts),
        };
    }

    private static ValueList<Asset> AssetsOf(TransferList transfers, IReadOnlyList<ListedAccount> accounts)
    {
        var first = accounts[0].Account.Asset;
        if (accounts.All(listed => listed.Account.Asset == first))
        {
            return new([.. Enumerable.Repeat(first, transfers.Count)]);
        }

        var assets = accounts.ToDictionary(listed => listed.Account.Id, listed => listed.Account.Asset);
        return new([.. transfers.Select(transfer => assets[transfer.Debit])]);
    }
}
