using System.ComponentModel;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// The position and leaf hashes of the entries that one block added. The result of each command is built from them on demand.
/// </summary>
/// <param name="first">Where the first entry is.</param>
/// <param name="leaves">The leaf hashes of the entries, in order.</param>
internal class NewEntries(EntryPlace first, IReadOnlyList<Hash256> leaves)
{
    /// <summary>
    /// A copy of this object with only the entries' position and leaf hashes. The subclass <see cref="BlockAnswers"/> keeps the whole block
    /// in memory, and this copy does not.
    /// </summary>
    public NewEntries Places => field ??= new NewEntries(first, leaves);

    /// <summary>Where an entry is.</summary>
    /// <param name="index">Its position in the shard's tree.</param>
    public EntryPlace PlaceOf(ulong index) => first with { Index = index };

    /// <summary>The leaf hash of an entry.</summary>
    /// <param name="index">Its position in the shard's tree.</param>
    public Hash256 LeafOf(ulong index) => leaves[(int)(index - first.Index)];

    /// <summary>Builds the result of the command that wrote an entry.</summary>
    /// <param name="index">The entry's position in the shard's tree.</param>
    public virtual CommandResult.Done Done(ulong index) => new(PlaceOf(index), IsRepeat: false) { Leaf = LeafOf(index) };
}

/// <summary>Returns the current state of the given accounts, leaving out those that the shard does not have.</summary>
internal delegate IReadOnlyList<ListedAccount> AccountsOf(IEnumerable<AccountId> ids);

/// <summary>
/// The new entries of a block that this process built, together with the block itself. A response can then show a new transaction without a
/// lookup.
/// </summary>
/// <param name="shard">The number of its shard.</param>
/// <param name="draft">
/// The finished draft in which the block was built. Only the block and its hashes are kept, so a retained result does not keep the draft
/// alive.
/// </param>
/// <param name="accountsOf">Returns the current state of the given accounts, leaving out those that the shard does not have.</param>
internal sealed class BlockAnswers(int shard, BlockDraft draft, AccountsOf accountsOf)
    : NewEntries(new EntryPlace(shard, draft.Height, draft.FirstIndex, draft.Block.Header.Timestamp), draft.LeafHashes)
{
    // Built on first use, and shared by all results of the block. A race is harmless, since both threads compute the same value.
    private HashSet<TransactionId>? _changed;
    private Dictionary<int, Attachment>? _attachments;

    /// <summary>The block.</summary>
    public Block Block { get; } = draft.Block;

    /// <summary>This block's height and hash, which responses report as the block that they were read from.</summary>
    public Seen Seen { get; } = new(shard, draft.Height, draft.BlockHash);

    /// <summary>The accounts of a transaction that are on this shard, as they are now.</summary>
    public IReadOnlyList<ListedAccount> AccountsOf(TransferList transfers) => accountsOf(IdsOf(transfers));

    /// <summary>Returns the distinct ids of the accounts that the transfers debit or credit.</summary>
    public static IEnumerable<AccountId> IdsOf(TransferList transfers) => transfers is [var (debit, credit, _)]
        ? [debit, credit]
        : transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }).Distinct();

    /// <summary>
    /// True if an entry of this block changes the given transaction: it posts, voids, expires, captures or refunds it, or changes its
    /// metadata.
    /// </summary>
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
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FreshTransaction
{
    /// <summary>
    /// Returns a command's transaction without a lookup: from the command's result if it is there, or else from the block that created the
    /// transaction, as of the end of that block. Returns null if the caller must look it up instead: for an idempotent retry, a block that
    /// another process built, an entry that creates no transaction, and a transaction that a later entry of the block changed. A capture or
    /// a refund also gives null, because its response needs the reference of the original transaction.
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
