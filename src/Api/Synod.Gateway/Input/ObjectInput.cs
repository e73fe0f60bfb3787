using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads the JSON bodies of actions on an existing transaction (docs/reference/api/transactions.md).</summary>
internal static class ObjectInput
{
    public const string PastOverdraftDescription =
        "True to post regardless of overdrafts. Past its overdraft, an account pays only from grants or while lowering its debt.";

    public const string PastFreezeDescription = "True if frozen accounts count as open for this transaction. They stay frozen.";

    public const string PastLimitsDescription =
        "True if its debits pass debit limits and do not count, as for a correction. Funds are still checked. It needs write.";

    private static readonly string[] PartFields = ["id", "amounts", "total"];

    private static readonly FieldType<TransactionId> Id =
        FieldTypes.Parsed<TransactionId>(TransactionId.TryParse, FieldRules.TransactionId, Patterns.Id);

    public static readonly FieldType<Reference> OwnReference =
        FieldTypes.Parsed<Reference>(Reference.TryParse, FieldRules.Reference) with { Range = (null, Reference.MaxBytes) };

    public static readonly FieldType<Amount?> OneAmount =
        new(JsonKind.String, FieldRules.Amount, (ref json, ref fields, field, _) => fields.Amount(ref json, field))
        {
            Pattern = Patterns.Amount,
        };

    private static readonly FieldType<PendingTerms?> Pending =
        new(JsonKind.Object, "", (ref json, ref fields, field, body) => fields.Pending(ref json, field, body.Dates!))
        {
            Model = typeof(PendingRefundRequestBody),
        };

    private static readonly FieldType<(Metadata Set, List<string> Remove)> Pairs =
        new(JsonKind.Object, "The metadata must be an object of the pairs to set, with null for a key to remove", ReadPairs)
        {
            Items = new(JsonKind.String | JsonKind.Null),
        };

    public static readonly FieldTable<ChangeMetadata> Mark = new FieldTable<ChangeMetadata>("A change of a transaction's metadata.")
        .Required("metadata", Pairs, (change, pairs) => change with { Set = pairs.Set, Remove = new(pairs.Remove) },
            "The pairs to set, and null for each key to remove: 1 to 64 in all. Other pairs stay.")
        .Optional("revision", FieldTypes.Revision, (change, revision) => change with { Revision = revision },
            "The revision that the client has read: if the metadata was changed since, this is refused.");

    public static readonly FieldTable<CapturePending> Post =
        new FieldTable<CapturePending>("How to post a pending transaction.") { ListedFirst = PartFields, NeverNull = PartFields }
            .Optional("amounts", Amounts("to post nothing, void it"), (post, amounts) => post with { Amounts = amounts },
                "One amount for each transfer; by default, all that remains.")
            .Optional("effectiveAt", FieldTypes.Date, (post, date) => post with { EffectiveAt = date }, EffectiveDates.Request)
            .Optional("id", Id, (post, id) => post with { Id = id },
                "Creates a separate transaction with this id, which can be refunded by itself. The rest stays reserved.")
            .Optional("total", OneAmount, (post, total) => post with { Total = total },
                "Instead of amounts, if it was reserved with a total: the sum to post, taken from its transfers in order.");

    // ReadReverse reports an invalid id, when it compares the id with the header.
    public static readonly FieldTable<ReverseTransaction> Reverse =
        new FieldTable<ReverseTransaction>("The transaction that undoes another, or a part of it.") { NeverNull = ["amounts"] }
            .Optional("id", FieldTypes.Text(FieldRules.TransactionId) with { Pattern = Patterns.Id },
                (refund, text) => refund with { Id = TransactionId.TryParse(text, out var id) ? id : default },
                "The new transaction's id. Required unless the Idempotency-Key header has it.")
            .Optional("reference", OwnReference, (refund, reference) => refund with { Reference = reference },
                "The refund's own reference. It cannot be erased.")
            .Optional("metadata", FieldTypes.Metadata, (refund, pairs) => refund with { Metadata = pairs },
                "The refund's own metadata: at most 64 pairs and 4,096 bytes.")
            .Optional("effectiveAt", FieldTypes.Date, (refund, date) => refund with { EffectiveAt = date }, EffectiveDates.Request)
            .Optional("amounts", Amounts("give at least one amount to refund"), (refund, amounts) => refund with { Amounts = amounts },
                "One amount for each transfer of the original, 0 allowed. Default: all that is left, but nothing of an expired grant.")
            .Optional("pastOverdraft", FieldTypes.Flag, (refund, flag) => refund with { PastOverdraft = flag }, PastOverdraftDescription)
            .Optional("pending", Pending, (refund, terms) => refund with { Pending = terms },
                "Reserves the refund instead of posting it. The original counts as refunded, unless this is voided or expires.")
            .Optional("pastFreeze", FieldTypes.Flag, (refund, flag) => refund with { PastFreeze = flag }, PastFreezeDescription)
            .Optional("pastLimits", FieldTypes.Flag, (refund, flag) => refund with { PastLimits = flag }, PastLimitsDescription);

    private static readonly FieldTable<TransactionId> Void = new();

    public static readonly FieldTable<TransactionId> VoidItem = InBatch(Void, (_, id) => id);
    public static readonly FieldTable<CapturePending> PostItem = InBatch(Post, (post, id) => post with { Reservation = id });
    public static readonly FieldTable<ReverseTransaction> ReverseItem = InBatch(Reverse, (refund, id) => refund with { Reverses = id });

    /// <summary>Reads the body of a change of a transaction's metadata.</summary>
    public static ChangeMetadata ReadMark(ref Utf8JsonReader json, InputErrors errors, TransactionId transaction)
    {
        var change = new ChangeMetadata(transaction, Metadata.None);
        var before = errors.Count;
        if (Mark.TryRead(ref json, errors, ref change, out var fields)
            && errors.Count == before && CommandSyntax.Problem(change) is { } problem)
        {
            fields.Refuse("metadata", problem);
        }

        return change;
    }

    /// <summary>Reads the body of <c>post</c>: with an id it makes a transaction of its own. The reservation is null in a batch.</summary>
    public static Command ReadPost(ref Utf8JsonReader json, InputErrors errors, LedgerDates dates, TransactionId? reservation)
    {
        var table = reservation is null ? PostItem : Post;
        var post = new CapturePending(default, reservation ?? default, null);
        if (!table.TryReadPresent(ref json, errors, ref post, out var fields, new(dates)))
        {
            return post;
        }

        if (post.Total is { } total && (total.IsZero || fields.Has("amounts")))
        {
            fields.Refuse("total", "A total must be at least 1, and cannot be combined with amounts.");
        }

        table.RefuseMissing(ref fields);
        if (fields.Has("amounts") || fields.Has("total"))
        {
            fields.RefuseNull("id", "post once and release the rest");
        }
        else
        {
            fields.RefuseNull("amounts", "post all that remains");
            fields.RefuseNull("total", "post all that remains");
        }

        return fields.Has("id")
            ? post
            : new PostPending(post.Reservation, post.Amounts) { EffectiveAt = post.EffectiveAt, Total = post.Total };
    }

    /// <summary>Reads the body of <c>void</c>. The reservation is null in a batch.</summary>
    public static VoidPending ReadVoid(ref Utf8JsonReader json, InputErrors errors, TransactionId? reservation) =>
        new((reservation is null ? VoidItem : Void).Read(ref json, errors, reservation ?? default));

    /// <summary>Reads the body of <c>reverse</c>. The original is null in a batch.</summary>
    public static ReverseTransaction ReadReverse(
        ref Utf8JsonReader json, InputErrors errors, LedgerDates dates, TransactionId? reverses, TransactionId? key)
    {
        var reverse = new ReverseTransaction(default, reverses ?? default, Metadata.None, default);
        if (!(reverses is null ? ReverseItem : Reverse).TryRead(ref json, errors, ref reverse, out var fields, new(dates)))
        {
            return reverse;
        }

        if (reverse.Pending?.PostAt is not null)
        {
            fields.Refuse("pending", CommandSyntax.Problem(reverse)!);
        }

        if (reverse is { Pending: not null, EffectiveAt: not null })
        {
            fields.Refuse("effectiveAt", CommandSyntax.DatedReservation);
        }

        fields.RefuseNull("amounts", "refund all that is left");
        return reverse with { Id = fields.TransactionId(fields["id"], reverse.Id.AsSpan(), key) };
    }

    // In a batch, a field names the transaction that the path names elsewhere.
    private static FieldTable<T> InBatch<T>(FieldTable<T> table, Func<T, TransactionId, T> set) =>
        table.Required("transaction", Id, set) with { Description = null, ListedFirst = ["transaction", .. table.ListedFirst] };

    private static (Metadata Set, List<string> Remove) ReadPairs(ref Utf8JsonReader json, ref JsonFields fields, int field, BodyContext _)
    {
        using var place = fields.At(field);
        var removed = new List<string>();
        return (FieldRules.ReadMetadata(ref json, fields.Errors, removed), removed);
    }

    private static FieldType<List<Amount>?> Amounts(string nothing) =>
        new(JsonKind.Array, FieldRules.Amounts, (ref json, ref fields, field, _) => ReadAmounts(ref json, ref fields, field, nothing))
        {
            Items = OneAmount,
            Range = (1, Transfer.MaxPerTransaction),
        };

    private static List<Amount>? ReadAmounts(ref Utf8JsonReader json, ref JsonFields fields, int field, string nothing)
    {
        var errors = fields.Errors;
        using var place = fields.At(field);
        if (json.TokenType != JsonTokenType.StartArray)
        {
            errors.Add($"{FieldRules.Amounts}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return null;
        }

        var before = errors.Count;
        var amounts = new List<Amount>();
        var count = 0;
        for (; json.Read() && json.TokenType != JsonTokenType.EndArray; count++)
        {
            if (count < Transfer.MaxPerTransaction)
            {
                using var item = errors.At(count);
                amounts.Add(ReadAmount(ref json, errors));
            }
            else
            {
                json.Skip();
            }
        }

        if (count is 0 or > Transfer.MaxPerTransaction)
        {
            errors.Add($"{FieldRules.Amounts}. This array has {count}.");
        }
        else if (errors.Count == before && amounts.TrueForAll(a => a.IsZero))
        {
            errors.Add($"All amounts are zero: {nothing}.");
        }

        return amounts;
    }

    public static Amount ReadAmount(ref Utf8JsonReader json, InputErrors errors)
    {
        var amount = default(Amount);
        if (json.TokenType != JsonTokenType.String)
        {
            errors.Add($"{FieldRules.Amount}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
        }
        else if (StrictJson.TryGetText(ref json, errors, "This string", out var text) && !Amount.TryParse(text, out amount))
        {
            errors.Add(FieldRules.Broken(FieldRules.Amount, text));
        }

        return amount;
    }
}
