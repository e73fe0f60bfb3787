namespace Synod.Ledger;

/// <content>The bytes of new transactions.</content>
public static partial class EntryCodec
{
    // Some amounts may be 0 here. A part of a reservation lists every transfer of the reservation, and a computed amount may come to 0.
    private static bool HasAmounts(TransactionEntry entry) => entry.Additions is { Capture: not null } or { Formulas: not null }
        ? !entry.Transfers.IsNothing && (entry.Additions is not { Formulas: { } formulas, Total: var total }
            || Formula.Problem(Formula.Asked(entry.Transfers, formulas, total), formulas, total) is null)
        : FindNothing(entry.Transfers) < 0;

    /// <summary>Checks that a transaction's amounts and additions fit each other. Returns the fault, or null.</summary>
    private static string? ProblemOf(TransactionEntry entry) => entry switch
    {
        _ when !HasAmounts(entry) => "one of its transfers moves nothing",
        { Additions: null } => null,
        { Parent: not null, Additions: { Bounds: not null } or { Total: not null } or { PostAt: not null } } =>
            "a refund or a part of a reservation has no bounds, total or date to post at",
        { Additions: { Total: { } total, Formulas: var formulas } } when formulas is null || entry.Transfers.Sum != total.Value =>
            "its transfers do not come to its total",
        { Additions.Bounds: { } bounds } when Bound.Problem(entry.Transfers, bounds) is not null => "its bounds are invalid",
        TransactionReserved { Additions: { Formulas: not null, Total: null } } => "a reservation has formulas only with a total",
        TransactionReserved { Additions.PostAt: { } date, Expiry: var expiry } when expiry is not null || date == default =>
            "its date to post at is 0, or comes with an expiry",
        _ => null,
    };

    private static void RequireEncoding(TransactionEntry entry)
    {
        if (ProblemOf(entry) is { } fault)
        {
            throw new ArgumentException($"There is no encoding of the transaction: {fault} (docs/reference/formats.md).");
        }
    }

    private static void Write(ref ByteWriter writer, TransactionPosted posted)
    {
        RequireEncoding(posted);
        writer.Name(posted.Id.AsSpan());
        writer.Transfers(posted.Transfers.AsSpan());
        writer.Str16(posted.Reference.Value);
        writer.Commitment(posted.MetadataCommitment);
        if (posted.Reverses is { } reverses)
        {
            writer.Name(reverses.AsSpan());
        }
        else
        {
            writer.U8(0);
        }
    }

    private static void Write(ref ByteWriter writer, TransactionReserved reserved)
    {
        RequireEncoding(reserved);
        writer.Name(reserved.Id.AsSpan());
        writer.Transfers(reserved.Transfers.AsSpan());
        writer.Expiry(reserved.Expiry);
        writer.Str16(reserved.Reference.Value);
        writer.Commitment(reserved.MetadataCommitment);
    }

    private static TransactionPosted ReadTransactionPosted(ref ByteReader reader, Timestamp time)
    {
        var id = reader.TransactionId();
        var transfers = reader.Transfers();
        var reference = reader.Reference();
        var commitment = reader.Commitment();
        var reverses = reader.Str8();
        if (reverses.Length == 0)
        {
            return new TransactionPosted(time, id, transfers, reference, commitment, null);
        }

        return TransactionId.TryParse(reverses, out var original)
            ? new TransactionPosted(time, id, transfers, reference, commitment, original)
            : throw reader.Fault("a name in it is not a transaction id");
    }

    private static TransactionReserved ReadTransactionReserved(ref ByteReader reader, Timestamp time)
    {
        var id = reader.TransactionId();
        var transfers = reader.Transfers();
        var expiry = reader.Expiry();
        return new TransactionReserved(time, id, transfers, reader.Reference(), reader.Commitment(), expiry);
    }
}
