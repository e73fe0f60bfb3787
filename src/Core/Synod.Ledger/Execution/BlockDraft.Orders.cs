namespace Synod.Ledger;

/// <content>The blocks of a consortium ledger: orders, and the metadata that only one member has.</content>
public sealed partial class BlockDraft
{
    /// <summary>
    /// Makes the entry that begins an order. The caller has verified the signature. Returns false if the order is not its member's next
    /// one, or the block is full.
    /// </summary>
    internal bool TryBegin(OrderTaken taken)
    {
        ActFor(AuthorId.None);
        return Overlay.IsNext(taken) && TryAppend(taken, Metadata.None, default, out _);
    }

    /// <summary>Attaches metadata to the entries of the sealed block. Space for it was reserved when the entries were made.</summary>
    internal void Attach(IReadOnlyList<Attachment> attachments) => _block = Block with { Attachments = attachments };

    private Refusal? RefusalOfMember(TransactionBatch transactions, int number, bool isDated) =>
        Overlay.Members!.RefusalOf(transactions.IdOf(number), TransfersOf(transactions, number), isDated, Overlay.Accounts);
}
