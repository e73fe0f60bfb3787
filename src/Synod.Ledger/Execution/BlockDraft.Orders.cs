namespace Synod.Ledger;

/// <content>The blocks of a consortium ledger: orders, and the metadata that only one member has.</content>
public sealed partial class BlockDraft
{
    /// <summary>
    /// Makes the entry that begins an order, whose signature is verified. False if it is not its turn, or there is no room.
    /// </summary>
    internal bool TryBegin(OrderTaken taken)
    {
        ActFor(AuthorId.None);
        return Overlay.IsNext(taken) && TryAppend(taken, Metadata.None, default, out _);
    }

    /// <summary>Puts metadata beside the entries of the sealed block. Its room was counted when they were made.</summary>
    internal void Attach(IReadOnlyList<Attachment> attachments) => _block = Block with { Attachments = attachments };

    private Refusal? RefusalOfMember(TransactionBatch transactions, int number)
    {
        var count = transactions.ReadTransfers(number, ref _transfers);
        return Overlay.Members!.RefusalOf(transactions.IdOf(number), _transfers.AsSpan(0, count), Overlay.Accounts);
    }
}
