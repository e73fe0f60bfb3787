namespace Synod.Ledger;

/// <summary>
/// All entries of one transaction id in one chain, and the rules over the chain's whole history: an id is given once, an aborted attempt is
/// never decided, refunds undo at most what was posted, and each change of metadata follows the one before it.
/// </summary>
internal sealed class AuditedTransaction(TransactionId id)
{
    // The hash of the transfers that would undo it; null while it has posted nothing. A hash is shorter than the transfers, and an auditor
    // without scratch space keeps one for every transaction.
    private Hash256? _undoneBy;
    private bool _isReversed;
    private AuditedRefunds? _refunds;
    private AuditedDraws? _draws;
    private int _revision;
    private ulong _lastChange;
    private ulong? _lastPart;

    // True if it is a reservation that has expired, or that its own settlement has replaced.
    private bool _maySettle;

    /// <summary>The entry that gave the id to a transaction; null if none did.</summary>
    public EntryReference? Creation { get; private set; }

    /// <summary>Its facts on other shards; null if it touches only this one.</summary>
    public CrossShardFacts? Facts { get; private set; }

    /// <summary>The transaction.</summary>
    public TransactionId Id => id;

    /// <summary>True if a transaction involves more than one shard.</summary>
    /// <param name="parts">Its history in each chain of the ledger; null for chains without any.</param>
    public static bool IsAcross(AuditedTransaction?[] parts)
    {
        var count = 0;
        foreach (var part in parts)
        {
            if (part?.Facts is not null)
            {
                return true;
            }

            count += part is null ? 0 : 1;
        }

        return count > 1;
    }

    /// <summary>Adds the chain's next entry about the transaction. Returns its fault, or null.</summary>
    public string? Add(EntryRole role, AuditedEntry entry) => entry.Entry switch
    {
        TransactionEntry reversal when role == EntryRole.Reversal => Reverse(reversal, entry.At.Position) ?? UndoDraws(reversal),
        TransactionEntry when role == EntryRole.Settlement => Settle(),
        ResolutionEntry end when role == EntryRole.EndOfRefund => EndRefund(end),
        MetadataChanged changed => Change(changed, entry.At.Position),
        GrantExpiryChanged changed => _draws?.Gave(changed.Grants) == true ? null : $"It changes a grant that '{id}' did not give.",
        TransactionPosted { Additions.Capture: { } capture } when role == EntryRole.Part =>
            Follow(capture, entry.At.Position) ?? AddIfAcross(entry),
        TransactionEntry creation => Create(creation, entry),
        ResolutionEntry resolution => Resolve(resolution, entry),
        TransactionPrepared => Hold(entry),
        HoldEnded => AddFact(entry),
        TransactionAborted aborted => Abort(aborted, entry),
        _ => null,
    };

    private string? Reverse(TransactionEntry reversal, ulong position)
    {
        if (_undoneBy is not { } expected)
        {
            return $"It reverses '{id}', which was not posted.";
        }

        if (_isReversed || _refunds?.IsAllRefunded == true)
        {
            return $"It reverses '{id}', which was reversed before.";
        }

        if (reversal.Additions?.Refund is { } part)
        {
            var isNext = (_refunds ??= new AuditedRefunds(part.Original)).TryAdd(reversal, part, position);
            return expected != HashOf(part.Original, exchanged: true) ? $"What it says that '{id}' posted is something else."
                : isNext ? null
                : $"It does not go on from the refund of '{id}' before it.";
        }

        _isReversed = true;
        return _refunds is null && expected == HashOf(reversal.Transfers, exchanged: false)
            ? null
            : $"Its transfers are not those that '{id}' posted with the sides exchanged.";
    }

    private string? UndoDraws(TransactionEntry reversal) => _draws?.TryUndo(reversal) ?? reversal.Additions?.GrantChanges is null
        ? null
        : $"Its grant changes do not undo those of '{id}'.";

    // The settlement's id is given only once, so it cannot charge twice. A reservation of another shard is not known here.
    private string? Settle() =>
        Creation is null || _maySettle ? null : $"It settles '{id}', which has not expired, and which it does not replace.";

    private string? EndRefund(ResolutionEntry end)
    {
        _refunds?.End(end);
        return null;
    }

    private string? Change(MetadataChanged changed, ulong position)
    {
        if (changed.Creation != Creation?.Position)
        {
            return $"It changes the metadata of '{id}', which the entry at position {changed.Creation} did not make.";
        }

        var isNext = changed.Revision == _revision + 1 && changed.Before == (_revision == 0 ? changed.Creation : _lastChange);
        _revision = changed.Revision;
        _lastChange = position;
        return isNext ? null : $"It does not go on from the change of the metadata of '{id}' before it.";
    }

    private string? Create(TransactionEntry creation, AuditedEntry entry)
    {
        if (Creation is not null)
        {
            return $"The transaction id '{id}' was used before.";
        }

        Creation = entry.At;
        _undoneBy = creation is TransactionPosted ? HashOf(creation.Transfers, exchanged: true) : null;
        _draws = creation is TransactionPosted ? AuditedDraws.Of(creation, creation.Transfers) : null;
        return creation.Agreement is { } agreement ? Expect(agreement.Attempt) ?? AddFact(entry) : null;
    }

    private string? Resolve(ResolutionEntry resolution, AuditedEntry entry)
    {
        _maySettle = resolution is PendingExpired
            || (resolution is PendingVoided { ReplacedBy: { } successor } && StepIds.SettledBy(successor) == id);
        if (resolution is PendingPosted posted)
        {
            _undoneBy = HashOf(posted.Transfers, exchanged: true);
            _draws = AuditedDraws.Of(posted, posted.Transfers);
        }

        return Follow(resolution.Additions?.Capture, entry.At.Position) ?? AddIfAcross(entry);
    }

    private string? Follow(Capture? capture, ulong position)
    {
        if (capture?.Previous != _lastPart)
        {
            return $"It does not go on from the part of '{id}' that was posted before it.";
        }

        _lastPart = position;
        return null;
    }

    private string? AddIfAcross(AuditedEntry entry) => Facts?.Decision is null ? null : AddFact(entry);

    private string? Hold(AuditedEntry entry) =>
        Creation is null ? AddFact(entry) : $"It holds for '{id}', which this shard has decided.";

    private string? Abort(TransactionAborted aborted, AuditedEntry entry) => Creation is null
        ? Expect(aborted.Attempt) ?? AddFact(entry)
        : $"It aborts '{id}', which was decided before.";

    private string? Expect(int attempt) =>
        attempt <= Facts?.LastAbort ? $"Attempt {attempt} at '{id}' was aborted before." : null;

    private string? AddFact(AuditedEntry entry)
    {
        (Facts ??= new CrossShardFacts()).Add(entry);
        return null;
    }

    private static Hash256 HashOf(TransferList transfers, bool exchanged)
    {
        var writer = new ByteWriter(stackalloc byte[512]);
        foreach (var (debit, credit, amount) in transfers)
        {
            if (!amount.IsZero)
            {
                writer.Name((exchanged ? credit : debit).AsSpan());
                writer.Name((exchanged ? debit : credit).AsSpan());
                writer.Amount(amount);
            }
        }

        return Hash256.Of(writer.Written);
    }
}

/// <summary>An entry of a chain with its place in the tree.</summary>
/// <param name="At">Its position and leaf hash.</param>
internal readonly record struct AuditedEntry(EntryReference At, Entry Entry)
{
    /// <summary>The transaction that the entry is about; null if it is about none.</summary>
    public TransactionId? Subject => Entry switch
    {
        TransactionEntry creation => creation.Id,
        ResolutionEntry resolution => resolution.Id,
        TransactionPrepared prepared => prepared.Id,
        HoldEnded ended => ended.HoldId,
        TransactionAborted aborted => aborted.Id,
        MetadataChanged changed => changed.Id,
        GrantExpiryChanged changed => changed.Id,
        _ => null,
    };

    /// <summary>The transaction that the entry reverses; null if it reverses none.</summary>
    public TransactionId? Reversed => (Entry as TransactionEntry)?.Original;

    /// <summary>The transaction whose reserved refund the entry ends; null if it ends none. The entry itself does not say so.</summary>
    public TransactionId? EndsRefundOf { get; init; }

    /// <summary>The reservation of which the entry posts a part as a transaction of its own; null if it does not.</summary>
    public TransactionId? Captured => (Entry as TransactionPosted)?.Additions?.Capture?.Reservation;

    /// <summary>The reservation that the entry's id names as settled; null for none.</summary>
    public TransactionId? Settled => Entry is TransactionEntry creation ? StepIds.SettledBy(creation.Id) : null;

    /// <summary>True if no client can have chosen a settlement's id for it. Versions before 3.0 let clients choose any id.</summary>
    public bool HasReservedIds { get; init; }

    /// <summary>Reads an entry that was audited before.</summary>
    public static AuditedEntry Decode(ulong position, ReadOnlyMemory<byte> bytes) =>
        new(new EntryReference(position, MerkleHash.Leaf(bytes.Span)), EntryCodec.Decode(bytes));
}
