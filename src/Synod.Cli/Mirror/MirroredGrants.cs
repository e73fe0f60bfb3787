namespace Synod.Cli;

/// <summary>The rows that some blocks add for grants. Only a transaction's home has them, so no other shard repeats one.</summary>
internal sealed class MirroredGrants
{
    public List<MirroredGrantChange> Changes { get; } = [];

    public List<MirroredGrantExpiry> Expiries { get; } = [];

    public int Count => Changes.Count + Expiries.Count;

    public void Add(Block block)
    {
        var shard = block.Header.Shard.Number;
        var first = block.Header.TreeSize - (ulong)block.Entries.Count;
        for (var i = 0; i < block.Entries.Count; i++)
        {
            var position = first + (ulong)i;
            switch (block.Entries[i])
            {
                case TransactionEntry transaction:
                    AddChanges(shard, position, transaction, transaction.Id, transaction.Transfers);
                    break;
                case PendingPosted posted:
                    AddChanges(shard, position, posted, posted.Id, posted.Transfers);
                    break;
                case GrantExpiryChanged changed:
                    AddExpiries(shard, position, changed);
                    break;
            }
        }
    }

    private void AddChanges(int shard, ulong position, Entry entry, TransactionId id, TransferList transfers)
    {
        if (entry.Additions?.GrantChanges is not { } changes)
        {
            return;
        }

        for (var number = 0; number < changes.Count; number++)
        {
            var change = changes[number];

            // A scheduled payment only promises its grant. Its posting gives it, and lists it again.
            if (change.Kind == GrantChangeKind.Given && entry is TransactionReserved)
            {
                continue;
            }

            var transfer = transfers[change.Transfer];
            var holder = change.Kind is GrantChangeKind.Given or GrantChangeKind.Returned ? transfer.Credit : transfer.Debit;
            Changes.Add(new MirroredGrantChange(shard, position, number, entry, id, holder, change));
        }
    }

    private void AddExpiries(int shard, ulong position, GrantExpiryChanged entry)
    {
        for (var number = 0; number < entry.Grants.Count; number++)
        {
            Expiries.Add(new MirroredGrantExpiry(shard, position, number, entry));
        }
    }
}

/// <summary>The effect of a transfer on a grant.</summary>
/// <param name="Position">The position of its entry in the shard's tree.</param>
/// <param name="Number">Its place among the entry's changes, from 0.</param>
/// <param name="ChangedBy">The transaction that the entry makes or posts.</param>
internal sealed record MirroredGrantChange(
    int Shard, ulong Position, int Number, Entry Entry, TransactionId ChangedBy, AccountId Holder, GrantChange Change)
{
    /// <summary>True if it only reserves its amount.</summary>
    public bool IsPending => Entry is TransactionReserved;

    /// <summary>The pending transaction that its entry makes, posts or captures from; null for none.</summary>
    public TransactionId? Reservation => Entry is TransactionPosted ? Entry.Additions?.Capture?.Reservation : ChangedBy;
}

/// <summary>A new expiry of a grant.</summary>
/// <param name="Position">The position of its entry in the shard's tree.</param>
/// <param name="Number">Its place among the entry's grants, from 0.</param>
internal sealed record MirroredGrantExpiry(int Shard, ulong Position, int Number, GrantExpiryChanged Entry)
{
    public ChangedGrant Grant => Entry.Grants[Number];
}
