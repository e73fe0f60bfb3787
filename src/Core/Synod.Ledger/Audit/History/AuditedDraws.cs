namespace Synod.Ledger;

/// <summary>The grant changes of a posted transaction, as far as its refunds have not undone them.</summary>
internal sealed class AuditedDraws
{
    private readonly TransferList _posted;
    private readonly ValueList<GrantChange> _changes;

    // For each transfer: its parts in order. A last part without a grant is permanent money.
    private readonly Stack<(GrantChange? Change, UInt128 Amount)>[] _parts;

    private AuditedDraws(TransferList posted, ValueList<GrantChange> changes)
    {
        _posted = posted;
        _changes = changes;
        _parts = [.. posted.Select(_ => new Stack<(GrantChange? Change, UInt128 Amount)>())];
        foreach (var ofTransfer in changes.GroupBy(change => change.Transfer))
        {
            var rest = posted[ofTransfer.Key].Amount.Value;
            foreach (var change in ofTransfer)
            {
                _parts[ofTransfer.Key].Push((change, change.Amount.Value));
                rest -= change.Amount.Value;
            }

            _parts[ofTransfer.Key].Push((null, rest));
        }
    }

    /// <summary>The draws of an entry that posts these transfers; null if it changes no grant.</summary>
    public static AuditedDraws? Of(Entry entry, TransferList posted) =>
        entry.Additions?.GrantChanges is { } changes ? new AuditedDraws(posted, changes) : null;

    /// <summary>True if the transaction gave all of these grants.</summary>
    public bool Gave(IEnumerable<ChangedGrant> grants) => !grants
        .Except(_changes.Where(change => change.Kind == GrantChangeKind.Given)
            .Select(gift => new ChangedGrant(_posted[gift.Transfer].Credit, gift.ExpiresAt, gift.Giver)))
        .Any();

    /// <summary>Takes a refund's amounts from the end of each transfer. Returns false if the refund's records say something else.</summary>
    public bool TryUndo(TransactionEntry refund)
    {
        var expected = new List<GrantChange>();
        var number = 0;
        for (var i = 0; i < _posted.Count; i++)
        {
            var rest = (refund.Additions?.Refund?.Now[i] ?? _posted[i].Amount).Value;
            var first = expected.Count;
            if (rest == 0)
            {
                continue;
            }

            var isFinal = _parts[i].Any(part => part.Change is { } made && IsFinal(made));
            if (isFinal || (_parts[i].Count > 0 && refund is TransactionReserved))
            {
                return false;
            }

            while (rest > 0 && _parts[i].TryPop(out var part))
            {
                var taken = UInt128.Min(rest, part.Amount);
                rest -= taken;
                if (taken < part.Amount)
                {
                    _parts[i].Push((part.Change, part.Amount - taken));
                }

                if (part.Change is { } change)
                {
                    var kind = change.Kind == GrantChangeKind.Drawn ? GrantChangeKind.Returned : GrantChangeKind.Drawn;
                    expected.Insert(first, change with { Transfer = number, Kind = kind, Amount = new Amount(taken) });
                }
            }

            number++;
        }

        return expected.SequenceEqual(refund.Additions?.GrantChanges ?? Enumerable.Empty<GrantChange>());
    }

    // A return can be undone only if it is a whole transfer from the grant's giver.
    private bool IsFinal(GrantChange change) => change.Kind switch
    {
        GrantChangeKind.Lapsed => true,
        GrantChangeKind.Returned => (change.Giver, change.Amount) != (_posted[change.Transfer].Debit, _posted[change.Transfer].Amount),
        _ => false,
    };
}
