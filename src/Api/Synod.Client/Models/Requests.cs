using System.Text.Json;
using System.Text.Json.Serialization;

namespace Synod.Client;

// The bodies of requests (docs/reference/api/README.md). Callers use the commands of Synod.Ledger; these are only their JSON. Absent values
// are left out: the server refuses a null where it expects a value.
internal sealed record LedgerRequest(int Shards, string? TimeZone, int? Together);

internal sealed record JoinRequest(string Members, string As, string? Trust);

internal sealed record NextMembersRequest(string Members, bool AfterStop);

internal sealed record ClosingRequest(Timestamp Before);

internal sealed record AccountRequest(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Metadata? Metadata, IReadOnlyList<DebitLimit>? DebitLimits)
{
    public static AccountRequest From(OpenAccount command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return new(command.Id, command.Asset, command.NormalSide, command.Overdraft, NoneAsNull(command.Metadata), command.DebitLimits);
    }

    public static Metadata? NoneAsNull(Metadata metadata)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        return metadata.IsEmpty ? null : metadata;
    }
}

internal sealed record ChangeRequest(
    Overdraft? Overdraft, AccountStatus? Status, Metadata? Metadata, int? Revision, IReadOnlyList<DebitLimit>? DebitLimits,
    IReadOnlyList<LimitPeriod>? RemoveLimits, PeriodChange? ThisPeriod);

internal readonly record struct TransferRequest(AccountId Debit, AccountId Credit, RequestedAmount? Amount, Timestamp? ExpiresAt = null);

internal sealed record TransactionRequest(
    TransactionId Id,
    IReadOnlyList<TransferRequest> Transfers,
    PendingRequest? Pending,
    Metadata? Metadata,
    string? Reference,
    Timestamp? EffectiveAt,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool PastOverdraft,
    Amount? Total,
    IReadOnlyList<Bound>? Bounds,
    TransactionId? Replaces,
    IReadOnlyList<Amount>? IfRemaining,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool PastFreeze,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool PastLimits,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool SettlesDebt)
{
    public static TransactionRequest From(SubmitTransaction command)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(command.Transfers, nameof(command));
        if ((command.Formulas is not null || command.Expiries is not null) && CommandSyntax.Problem(command) is { } problem)
        {
            // JSON has these within their transfers: the service would not see an amount beside a formula, or an expiry of no transfer.
            throw new SynodProblemException(400, Problem.Malformed(problem));
        }

        return new(
            command.Id,
            TransfersOf(command),
            PendingRequest.From(command.Pending),
            AccountRequest.NoneAsNull(command.Metadata),
            ReferenceOrNull(command.Reference),
            command.EffectiveAt,
            command.PastOverdraft,
            command.Total,
            command.Bounds,
            command.Replaces,
            command.IfRemaining,
            command.PastFreeze,
            command.PastLimits,
            command.SettlesDebt);
    }

    private static TransferRequest[] TransfersOf(SubmitTransaction command)
    {
        if (command.Total is not null)
        {
            return [.. command.Transfers.Select(transfer => new TransferRequest(transfer.Debit, transfer.Credit, null))];
        }

        var transfers = new TransferRequest[command.Transfers.Count];
        for (var i = 0; i < transfers.Length; i++)
        {
            var (debit, credit, amount) = command.Transfers[i];
            transfers[i] = new TransferRequest(debit, credit, new RequestedAmount(amount, null));
        }

        foreach (var formula in command.Formulas ?? new ValueList<Formula>([]))
        {
            // Only the debited account can be left out.
            var sent = formula.Of == command.Transfers[formula.Transfer].Debit ? formula : formula with { Omitted = FormulaOmission.None };
            transfers[formula.Transfer] = transfers[formula.Transfer] with { Amount = new RequestedAmount(default, sent) };
        }

        foreach (var (number, time) in command.Expiries ?? [])
        {
            transfers[number] = transfers[number] with { ExpiresAt = time };
        }

        return transfers;
    }

    public static string? ReferenceOrNull(Reference reference) => reference.Value.Length == 0 ? null : reference.Value;
}

internal sealed record PendingRequest(long? Timeout, Timestamp? PostAt)
{
    public static PendingRequest? From(PendingTerms? pending) => pending is { } terms ? new(terms.TimeoutSeconds, terms.PostAt) : null;
}

internal sealed record PostRequest(
    TransactionId? Id, IReadOnlyList<Amount>? Amounts, Timestamp? EffectiveAt, Amount? Total, TransactionId? Transaction = null);

internal sealed record VoidRequest(TransactionId Transaction);

internal sealed record ReverseRequest(
    TransactionId Id,
    string? Reference,
    Metadata? Metadata,
    Timestamp? EffectiveAt,
    IReadOnlyList<Amount>? Amounts,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool PastOverdraft,
    PendingRequest? Pending,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool PastFreeze,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool PastLimits,
    TransactionId? Transaction = null)
{
    public static ReverseRequest From(ReverseTransaction reversal) => new(
        reversal.Id, TransactionRequest.ReferenceOrNull(reversal.Reference), AccountRequest.NoneAsNull(reversal.Metadata),
        reversal.EffectiveAt, reversal.Amounts, reversal.PastOverdraft, PendingRequest.From(reversal.Pending), reversal.PastFreeze,
        reversal.PastLimits);
}

internal sealed record SettleRequest(
    Amount? Price, IReadOnlyList<Amount>? Amounts, bool WorkIsDone, Timestamp? EffectiveAt, string? Reference, Metadata? Metadata)
{
    public static SettleRequest From(SettlePending settlement) => new(
        settlement.Price, settlement.Amounts, settlement.WorkIsDone, settlement.EffectiveAt,
        TransactionRequest.ReferenceOrNull(settlement.Reference), AccountRequest.NoneAsNull(settlement.Metadata));
}

internal sealed record CorrectRequest(
    IReadOnlyList<Transfer> Transfers, int? Revision, Metadata? Metadata, Timestamp? EffectiveAt, bool PastOverdraft, bool PastFreeze,
    bool PastLimits, bool Preview)
{
    public static CorrectRequest From(CorrectTransaction correction, bool preview) => new(
        correction.Transfers, correction.Revision, AccountRequest.NoneAsNull(correction.Metadata), correction.EffectiveAt,
        correction.PastOverdraft, correction.PastFreeze, correction.PastLimits, preview);
}

internal sealed record BatchRequest(bool Atomic, bool Preview, IReadOnlyList<ItemRequest> Items);

internal sealed record ItemRequest(
    AccountRequest? Open = null, TransactionRequest? Submit = null, PostRequest? Post = null, VoidRequest? Void = null,
    ReverseRequest? Reverse = null)
{
    public static ItemRequest From(Command command) => command switch
    {
        OpenAccount open => new(Open: AccountRequest.From(open)),
        SubmitTransaction submit => new(Submit: TransactionRequest.From(submit)),
        PostPending post => new(Post: new(null, post.Amounts, post.EffectiveAt, post.Total, post.Id)),
        CapturePending part => new(Post: new(part.Id, part.Amounts, part.EffectiveAt, part.Total, part.Reservation)),
        VoidPending cancel => new(Void: new(cancel.Id)),
        ReverseTransaction reversal => new(Reverse: ReverseRequest.From(reversal) with { Transaction = reversal.Reverses }),

        // The service refuses an empty item, and says which kinds there are.
        _ => new(),
    };
}

internal sealed record ChartRequest(int? Revision, IReadOnlyList<ChartRule> Rules, ChartDeclaration? Declare = null, bool? Release = null);

internal sealed record MarkRequest(Dictionary<string, string?> Metadata, int? Revision)
{
    // JSON has one place for a key: the service would not see that it is both set and removed.
    public static MarkRequest From(ChangeMetadata change) => CommandSyntax.Problem(change) is { } problem
        ? throw new SynodProblemException(400, Problem.Malformed(problem))
        : new(
            change.Set.Pairs.Select(pair => (pair.Key, (string?)pair.Value))
                .Concat(change.Remove.Distinct().Select(key => (key, default(string)))).ToDictionary(),
            change.Revision);
}

internal sealed record GrantExpiryRequest(string ExpiresAt, AccountId? Account)
{
    // JSON has one place for the expiry: the service would not see that a change has both a time and "now".
    public static GrantExpiryRequest From(ChangeGrant change) => CommandSyntax.Problem(change) is { } problem
        ? throw new SynodProblemException(400, Problem.Malformed(problem))
        : new(change.EndsNow ? "now" : change.ExpiresAt.ToString(), change.Account);
}

/// <summary>An amount that is given, or how it is to be computed.</summary>
/// <param name="Amount">The amount.</param>
/// <param name="Formula">How it is computed; null if it is given.</param>
[JsonConverter(typeof(RequestedAmountConverter))]
internal readonly record struct RequestedAmount(Amount Amount, Formula? Formula);

/// <summary>Writes a string of digits or an object (docs/reference/api/transactions.md).</summary>
internal sealed class RequestedAmountConverter : JsonConverter<RequestedAmount>
{
    public override RequestedAmount Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("This type can be serialized, but not deserialized.");

    public override void Write(Utf8JsonWriter writer, RequestedAmount value, JsonSerializerOptions options)
    {
        if (value.Formula is not { } formula)
        {
            writer.WriteStringValue(value.Amount.ToString());
            return;
        }

        writer.WriteStartObject();
        writer.WriteString("share", formula.ShareText);
        if (formula.Omitted is FormulaOmission.None or FormulaOmission.Share)
        {
            writer.WriteString("of", formula.Of.Value);
        }

        if (formula.AtMost is { } most)
        {
            writer.WriteString("atMost", most.ToString());
        }

        writer.WriteEndObject();
    }
}
