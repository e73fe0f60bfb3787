using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads the JSON bodies of settlements and corrections (docs/reference/api/billing.md).</summary>
internal static class BillingInput
{
    private const string TransfersRule = "The transfers must be an array of 1 to 1,000 objects";

    private static readonly FieldType<AccountId> Account =
        FieldTypes.Parsed<AccountId>(AccountId.TryParse, FieldRules.AccountId, Patterns.Id);

    private static readonly FieldType<List<Amount>> Amounts = ListOf(ObjectInput.OneAmount, ObjectInput.ReadAmount, FieldRules.Amounts);

    private static readonly FieldTable<Transfer> OneTransfer = new FieldTable<Transfer>("An amount that the order should have charged.")
        .Required("debit", Account, (transfer, id) => transfer with { Debit = id }, "The account to debit.")
        .Required("credit", Account, (transfer, id) => transfer with { Credit = id }, "The account to credit.")
        .Required("amount", ObjectInput.OneAmount, (transfer, amount) => transfer with { Amount = amount.GetValueOrDefault() },
            "Minor units, at least 1.");

    private static readonly FieldType<List<Transfer>> Transfers =
        ListOf(OneTransfer, (ref json, errors) => OneTransfer.Read(ref json, errors, default), TransfersRule);

    public static readonly FieldTable<SettlePending> Settle = new FieldTable<SettlePending>("The real price of a pending transaction.")
        .Optional("price", ObjectInput.OneAmount, (settlement, price) => settlement with { Price = price },
            "The whole price, with earlier captures: the amount of each transfer of a chain, or the total. 0 voids.")
        .Optional("amounts", Amounts, (settlement, amounts) => settlement with { Amounts = amounts },
            "Instead of a price: the whole amount of each transfer, with earlier captures.")
        .Optional("workIsDone", FieldTypes.Flag, (settlement, flag) => settlement with { WorkIsDone = flag },
            "True to charge more than is reserved regardless of funds, debit limits and freezes. It needs past-overdraft.")
        .Optional("effectiveAt", FieldTypes.Date, (settlement, date) => settlement with { EffectiveAt = date }, EffectiveDates.Request)
        .Optional("reference", ObjectInput.OwnReference, (settlement, reference) => settlement with { Reference = reference },
            "The reference of the charge, which is then always a new transaction. It cannot be erased. Default: the reservation's.")
        .Optional("metadata", FieldTypes.Metadata, (settlement, pairs) => settlement with { Metadata = pairs },
            "The metadata of the charge, which is then always a new transaction.");

    public static readonly FieldTable<CorrectionBody> Correct =
        new FieldTable<CorrectionBody>("What an order should have charged.") { NeverNull = ["preview"] }
        .Required("transfers", Transfers, (body, transfers) => body with { Asked = body.Asked with { Transfers = transfers } },
            "The correct transfers of the whole order, without deducting its refunds.")
        .Optional("revision", FieldTypes.Revision, (body, revision) => body with { Asked = body.Asked with { Revision = revision } },
            "How many correcting transactions the client has seen: if the order has another number, this is refused.")
        .Optional("metadata", FieldTypes.Metadata, (body, pairs) => body with { Asked = body.Asked with { Metadata = pairs } },
            "The metadata of the new transactions, such as a reason.")
        .Optional("effectiveAt", FieldTypes.Date, (body, date) => body with { Asked = body.Asked with { EffectiveAt = date } },
            EffectiveDates.Request)
        .Optional("pastOverdraft", FieldTypes.Flag, (body, flag) => body with { Asked = body.Asked with { PastOverdraft = flag } },
            ObjectInput.PastOverdraftDescription)
        .Optional("pastFreeze", FieldTypes.Flag, (body, flag) => body with { Asked = body.Asked with { PastFreeze = flag } },
            ObjectInput.PastFreezeDescription)
        .Optional("pastLimits", FieldTypes.Flag, (body, flag) => body with { Asked = body.Asked with { PastLimits = flag } },
            ObjectInput.PastLimitsDescription)
        .Optional("preview", FieldTypes.Flag, (body, flag) => body with { IsPreview = flag },
            "True to get the outcome without changing anything.");

    public static SettlePending ReadSettlement(ref Utf8JsonReader json, InputErrors errors, LedgerDates dates, TransactionId transaction)
    {
        var settlement = new SettlePending(transaction, Price: null);
        if (Settle.TryRead(ref json, errors, ref settlement, out var fields, new(dates))
            && !errors.Any && settlement.Problem() is { } problem)
        {
            fields.Refuse(settlement.Amounts is null ? "price" : "amounts", problem);
        }

        return settlement;
    }

    public static CorrectionBody ReadCorrection(ref Utf8JsonReader json, InputErrors errors, LedgerDates dates, TransactionId transaction)
    {
        var body = new CorrectionBody(new CorrectTransaction(transaction, []), IsPreview: false);
        if (!Correct.TryRead(ref json, errors, ref body, out var fields, new(dates)))
        {
            return body;
        }

        fields.RefuseNull("preview", "apply the correction");
        if (errors.TakeAmbiguity() is { } ambiguity)
        {
            fields.Refuse("preview", ambiguity);
        }

        if (!errors.Any && body.Asked.Problem() is { } problem)
        {
            fields.Refuse("transfers", problem);
        }

        return body;
    }

    private static FieldType<List<T>> ListOf<T>(FieldType items, JsonValueReader<T> read, string rule) =>
        FieldTypes.ArrayOf(items, read, rule, Transfer.MaxPerTransaction) with { Range = (1, Transfer.MaxPerTransaction) };
}

/// <summary>The body of a correction.</summary>
internal readonly record struct CorrectionBody(CorrectTransaction Asked, bool IsPreview);
