namespace Synod.Ledger;

/// <summary>
/// A chain's entries about one transaction that refer to other chains, or are referred to by them. <see cref="LedgerCheck"/> compares them
/// once all chains of the ledger are read.
/// </summary>
internal sealed class CrossShardFacts
{
    // In the order of the tree.
    private readonly List<AuditedEntry> _entries = [];

    /// <summary>The entry by which this chain decided the transaction for other shards too; null if it did not.</summary>
    public TransactionEntry? Decision { get; private set; }

    /// <summary>How the decided reservation ended; null if it has not ended.</summary>
    public ResolutionEntry? Resolution { get; private set; }

    /// <summary>The leg that this chain still holds for another; null for none.</summary>
    public AuditedEntry? OpenHold { get; private set; }

    /// <summary>The highest attempt that this chain aborted; 0 for none.</summary>
    public int LastAbort { get; private set; }

    /// <summary>The ends of this chain's holds.</summary>
    public IEnumerable<AuditedEntry> Ends => _entries.Where(entry => entry.Entry is HoldEnded);

    /// <summary>The decisions of this chain that post the transaction, or a part of it.</summary>
    public IEnumerable<AuditedEntry> Postings => _entries.Where(entry => entry.Entry is TransactionPosted or PendingPosted);

    /// <summary>The parts of the reservation that this chain posted as transactions of their own.</summary>
    public IEnumerable<(ulong Position, TransactionPosted Entry)> Parts =>
        from entry in _entries
        where entry.Entry is TransactionPosted { Additions.Capture: not null }
        select (entry.At.Position, (TransactionPosted)entry.Entry);

    /// <summary>Adds the next entry.</summary>
    public void Add(AuditedEntry entry)
    {
        _entries.Add(entry);
        switch (entry.Entry)
        {
            case TransactionPosted { Additions.Capture: not null } part:
                Resolution = part.ToResolution();
                break;
            case HoldCommitted { Additions.Capture.IsLast: false }:
                break;
            case TransactionEntry decision:
                Decision = decision;
                break;
            case ResolutionEntry resolution:
                Resolution = resolution;
                break;
            case TransactionAborted aborted:
                LastAbort = aborted.Attempt;
                break;
            case TransactionPrepared:
                OpenHold = entry;
                break;
            case HoldEnded:
                OpenHold = null;
                break;
        }
    }

    /// <summary>The referenced entry, if it is one of these and its leaf hash matches.</summary>
    public Entry? Find(EntryReference reference) =>
        Find(reference.Position) is { } found && found.At == reference ? found.Entry : null;

    /// <summary>The entry at a position; null if it is none of these.</summary>
    public AuditedEntry? Find(ulong position)
    {
        var low = 0;
        var high = _entries.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _entries[middle].At.Position < position ? (middle + 1, high) : (low, middle);
        }

        return low < _entries.Count && _entries[low].At.Position == position ? _entries[low] : null;
    }
}
