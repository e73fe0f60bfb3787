namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.OpenAccount")]
internal record struct OpenAccountSurrogate(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Metadata Metadata);

// TransfersPastLimits repeats the transfers to say PastLimits. Grain state of 1.10 and earlier may have the transfers only there, or only
// in Granting, Successor or ConditionalSuccessor. The last two are no longer written.
// Orleans numbers the parameters by their position, and earlier versions wrote to that of Unused.
[GenerateSerializer, Immutable, Alias("synod.SubmitTransaction")]
internal record struct SubmitTransactionSurrogate(
    TransactionId Id, Transfer[] Transfers, PendingTerms? Pending, Metadata Metadata, Reference Reference, Timestamp? EffectiveAt,
    bool PastOverdraft, Formula[]? Formulas, ulong[]? Unused, Amount? Total, Bound[]? Bounds, GrantingTransfers? Granting,
    TransactionId? Replaces, Transfer[]? Successor, bool PastFreeze, Amount[]? IfRemaining, Transfer[]? ConditionalSuccessor,
    Transfer[]? TransfersPastLimits, NewestLeg[]? CheckedLegs);

[GenerateSerializer, Immutable, Alias("synod.Bound")]
internal record struct BoundSurrogate(AccountId Account, Amount? AtLeast, Amount? AtMost);

[GenerateSerializer, Immutable, Alias("synod.Formula")]
internal record struct FormulaSurrogate(int Transfer, ulong Share, ulong Parts, AccountId Of, Amount? AtMost, FormulaOmission Omitted);

/// <param name="Bytes">The transactions in the form of <see cref="BulkTransactions"/>.</param>
[GenerateSerializer, Immutable, Alias("synod.TransactionBatch")]
internal record struct TransactionBatchSurrogate(byte[] Bytes);

/// <param name="Id">The reservation.</param>
/// <param name="Amounts">Null for all of it.</param>
/// <param name="EffectiveAt">Null for the time of its block.</param>
/// <param name="Total">Null for amounts, or all of it.</param>
[GenerateSerializer, Immutable, Alias("synod.PostPending")]
internal record struct PostPendingSurrogate(TransactionId Id, Amount[]? Amounts, Timestamp? EffectiveAt, Amount? Total);

[GenerateSerializer, Immutable, Alias("synod.VoidPending")]
internal record struct VoidPendingSurrogate(TransactionId Id);

// With PastLimits, the amounts are read from AmountsPastLimits: grain state of 1.10 has them only there.
[GenerateSerializer, Immutable, Alias("synod.ReverseTransaction")]
internal record struct ReverseTransactionSurrogate(
    TransactionId Id, TransactionId Reverses, Metadata Metadata, Reference Reference, Timestamp? EffectiveAt, Amount[]? Amounts,
    bool PastOverdraft, PendingTerms? Pending, bool IsRest, bool PastFreeze, bool PastLimits, Amount[]? AmountsPastLimits);

[GenerateSerializer, Immutable, Alias("synod.CreateLedger")]
internal record struct CreateLedgerSurrogate(LedgerName Name, int Shards, string? TimeZone, int? Together, bool MarksEventIds);

[GenerateSerializer, Immutable, Alias("synod.StateBalance")]
internal record struct StateBalanceSurrogate(AccountId Id);

[GenerateSerializer, Immutable, Alias("synod.StateClosedBalance")]
internal record struct StateClosedBalanceSurrogate(AccountId Id, Timestamp Before, Amount Debits, Amount Credits);

// Grain state of 1.10 and earlier may have all changes only in Limiting, or only in Extended, which is no longer written.
[GenerateSerializer, Immutable, Alias("synod.ChangeAccount")]
internal record struct ChangeAccountSurrogate(
    AccountId Id, int? Revision, Overdraft? Overdraft, AccountStatus? Status, Metadata? Metadata, LimitingChange? Limiting,
    LimitingChange? Extended, LimitPeriod[]? RemoveLimits);

[GenerateSerializer, Immutable, Alias("synod.CapturePending")]
internal record struct CapturePendingSurrogate(
    TransactionId Id, TransactionId Reservation, Amount[]? Amounts, Timestamp? EffectiveAt, Amount? Total);

[RegisterConverter]
internal sealed class CommandConverters :
    IConverter<OpenAccount, OpenAccountSurrogate>,
    IConverter<ChangeAccount, ChangeAccountSurrogate>,
    IConverter<SubmitTransaction, SubmitTransactionSurrogate>,
    IConverter<Bound, BoundSurrogate>,
    IConverter<Formula, FormulaSurrogate>,
    IConverter<TransactionBatch, TransactionBatchSurrogate>,
    IConverter<PostPending, PostPendingSurrogate>,
    IConverter<CapturePending, CapturePendingSurrogate>,
    IConverter<VoidPending, VoidPendingSurrogate>,
    IConverter<ReverseTransaction, ReverseTransactionSurrogate>,
    IConverter<CreateLedger, CreateLedgerSurrogate>,
    IConverter<StateBalance, StateBalanceSurrogate>,
    IConverter<StateClosedBalance, StateClosedBalanceSurrogate>
{
    public OpenAccount ConvertFromSurrogate(in OpenAccountSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Asset, surrogate.NormalSide, surrogate.Overdraft, surrogate.Metadata);

    public OpenAccountSurrogate ConvertToSurrogate(in OpenAccount value) =>
        new(value.Id, value.Asset, value.NormalSide, value.Overdraft, value.Metadata);

    public ChangeAccount ConvertFromSurrogate(in ChangeAccountSurrogate surrogate)
    {
        var limiting = surrogate.Extended ?? surrogate.Limiting;
        return new(surrogate.Id, surrogate.Revision)
        {
            Overdraft = limiting?.Overdraft ?? surrogate.Overdraft,
            Status = limiting?.Status ?? surrogate.Status,
            Metadata = limiting?.Metadata ?? surrogate.Metadata,
            DebitLimits = limiting?.DebitLimits,
            RemoveLimits = surrogate.RemoveLimits,
            ThisPeriod = limiting?.ThisPeriod,
        };
    }

    public ChangeAccountSurrogate ConvertToSurrogate(in ChangeAccount value) => new(
        value.Id, value.Revision, value.Overdraft, value.Status, value.Metadata,
        new LimitingChange(Overdraft: null, Status: null, Metadata: null, value.DebitLimits?.ToArray(), value.ThisPeriod), Extended: null,
        value.RemoveLimits?.ToArray());

    public SubmitTransaction ConvertFromSurrogate(in SubmitTransactionSurrogate surrogate) =>
        new(surrogate.Id, TransfersOf(surrogate), surrogate.Pending, surrogate.Metadata, surrogate.Reference)
        {
            EffectiveAt = surrogate.EffectiveAt,
            PastOverdraft = surrogate.PastOverdraft,
            Formulas = surrogate.Formulas is { } formulas ? new ValueList<Formula>(formulas) : null,
            CheckedLegs = surrogate.CheckedLegs is { } legs ? new ValueList<NewestLeg>(legs) : null,
            Total = surrogate.Total,
            Bounds = surrogate.Bounds,
            Expiries = surrogate.Granting?.Expiries,
            Replaces = surrogate.Replaces,
            IfRemaining = surrogate.IfRemaining,
            PastFreeze = surrogate.PastFreeze,
            PastLimits = surrogate.TransfersPastLimits is not null,
        };

    public SubmitTransactionSurrogate ConvertToSurrogate(in SubmitTransaction value)
    {
        Transfer[] transfers = [.. value.Transfers];
        return new SubmitTransactionSurrogate(
            value.Id, transfers, value.Pending, value.Metadata, value.Reference, value.EffectiveAt, value.PastOverdraft,
            value.Formulas?.ToArray(), Unused: null, value.Total, value.Bounds?.ToArray(),
            value.Expiries is { } expiries ? new(transfers, [.. expiries]) : null, value.Replaces, Successor: null, value.PastFreeze,
            value.IfRemaining?.ToArray(), ConditionalSuccessor: null, value.PastLimits ? transfers : null, value.CheckedLegs?.ToArray());
    }

    private static Transfer[] TransfersOf(in SubmitTransactionSurrogate surrogate) => surrogate.TransfersPastLimits
        ?? surrogate.ConditionalSuccessor ?? surrogate.Successor ?? surrogate.Granting?.Transfers ?? surrogate.Transfers;

    public Bound ConvertFromSurrogate(in BoundSurrogate surrogate) => new(surrogate.Account, surrogate.AtLeast, surrogate.AtMost);

    public BoundSurrogate ConvertToSurrogate(in Bound value) => new(value.Account, value.AtLeast, value.AtMost);

    public Formula ConvertFromSurrogate(in FormulaSurrogate surrogate) =>
        new(surrogate.Transfer, surrogate.Share, surrogate.Parts, surrogate.Of, surrogate.AtMost) { Omitted = surrogate.Omitted };

    public FormulaSurrogate ConvertToSurrogate(in Formula value) =>
        new(value.Transfer, value.Share, value.Parts, value.Of, value.AtMost, value.Omitted);

    public TransactionBatch ConvertFromSurrogate(in TransactionBatchSurrogate surrogate) => BulkTransactions.Read(surrogate.Bytes);

    public TransactionBatchSurrogate ConvertToSurrogate(in TransactionBatch value) => new(BulkTransactions.Encode(value));

    public PostPending ConvertFromSurrogate(in PostPendingSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Amounts) { EffectiveAt = surrogate.EffectiveAt, Total = surrogate.Total };

    public PostPendingSurrogate ConvertToSurrogate(in PostPending value) =>
        new(value.Id, value.Amounts?.ToArray(), value.EffectiveAt, value.Total);

    public CapturePending ConvertFromSurrogate(in CapturePendingSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Reservation, surrogate.Amounts) { EffectiveAt = surrogate.EffectiveAt, Total = surrogate.Total };

    public CapturePendingSurrogate ConvertToSurrogate(in CapturePending value) =>
        new(value.Id, value.Reservation, value.Amounts?.ToArray(), value.EffectiveAt, value.Total);

    public VoidPending ConvertFromSurrogate(in VoidPendingSurrogate surrogate) => new(surrogate.Id);

    public VoidPendingSurrogate ConvertToSurrogate(in VoidPending value) => new(value.Id);

    public ReverseTransaction ConvertFromSurrogate(in ReverseTransactionSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Reverses, surrogate.Metadata, surrogate.Reference)
        {
            EffectiveAt = surrogate.EffectiveAt,
            Amounts = surrogate.PastLimits ? surrogate.AmountsPastLimits : surrogate.Amounts,
            PastOverdraft = surrogate.PastOverdraft,
            Pending = surrogate.Pending,
            IsRest = surrogate.IsRest,
            PastFreeze = surrogate.PastFreeze,
            PastLimits = surrogate.PastLimits,
        };

    public ReverseTransactionSurrogate ConvertToSurrogate(in ReverseTransaction value)
    {
        var amounts = value.Amounts?.ToArray();
        return new ReverseTransactionSurrogate(
            value.Id, value.Reverses, value.Metadata, value.Reference, value.EffectiveAt, amounts, value.PastOverdraft, value.Pending,
            value.IsRest, value.PastFreeze, value.PastLimits, value.PastLimits ? amounts : null);
    }

    public CreateLedger ConvertFromSurrogate(in CreateLedgerSurrogate surrogate) => new(surrogate.Name, surrogate.Shards)
    {
        TimeZone = surrogate.TimeZone ?? LedgerCalendar.Utc,
        Together = surrogate.Together,
        MarksEventIds = surrogate.MarksEventIds,
    };

    public CreateLedgerSurrogate ConvertToSurrogate(in CreateLedger value) =>
        new(value.Name, value.Shards, value.TimeZone, value.Together, value.MarksEventIds);

    public StateBalance ConvertFromSurrogate(in StateBalanceSurrogate surrogate) => new(surrogate.Id);

    public StateBalanceSurrogate ConvertToSurrogate(in StateBalance value) => new(value.Id);

    public StateClosedBalance ConvertFromSurrogate(in StateClosedBalanceSurrogate surrogate) =>
        new(surrogate.Id, surrogate.Before, surrogate.Debits, surrogate.Credits);

    public StateClosedBalanceSurrogate ConvertToSurrogate(in StateClosedBalance value) =>
        new(value.Id, value.Before, value.Debits, value.Credits);
}
