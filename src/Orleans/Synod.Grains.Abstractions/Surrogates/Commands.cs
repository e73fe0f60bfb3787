using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

// With DebitLimits, only LimitedId has the id, so that a silo without these fields refuses the command.
[GenerateSerializer, Immutable, Alias("synod.OpenAccount"), OmitDefaultMemberValues]
internal record struct OpenAccountSurrogate(
    AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Metadata Metadata, DebitLimit[]? DebitLimits,
    [property: MapperIgnore] AccountId? LimitedId);

// TransfersPastLimits repeats the transfers to say PastLimits. Grain state of 1.10 and earlier may have the transfers only there, or only
// in Granting, Successor or ConditionalSuccessor. The last two are no longer written.
// With SettlesDebt, only TransfersSettlingDebt has the transfers, so that a silo without that field refuses the command.
// Orleans numbers the parameters by their position, and earlier versions wrote to that of Unused.
[GenerateSerializer, Immutable, Alias("synod.SubmitTransaction"), OmitDefaultMemberValues]
internal record struct SubmitTransactionSurrogate(
    TransactionId Id, Transfer[] Transfers, PendingTerms? Pending, Metadata Metadata, Reference Reference, Timestamp? EffectiveAt,
    bool PastOverdraft, Formula[]? Formulas, [property: MapperIgnore] ulong[]? Unused, Amount? Total, Bound[]? Bounds,
    [property: MapperIgnore] GrantingTransfers? Granting, TransactionId? Replaces, [property: MapperIgnore] Transfer[]? Successor,
    bool PastFreeze, Amount[]? IfRemaining, [property: MapperIgnore] Transfer[]? ConditionalSuccessor,
    [property: MapperIgnore] Transfer[]? TransfersPastLimits, NewestLeg[]? CheckedLegs,
    [property: MapperIgnore] Transfer[]? TransfersSettlingDebt);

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
/// <param name="IfRemaining">Null unless a settlement sends it.</param>
/// <param name="ConditionalId">With a condition, only this has the id, so that a silo without these fields refuses the command.</param>
[GenerateSerializer, Immutable, Alias("synod.PostPending"), OmitDefaultMemberValues]
internal record struct PostPendingSurrogate(
    TransactionId Id, Amount[]? Amounts, Timestamp? EffectiveAt, Amount? Total, Amount[]? IfRemaining,
    [property: MapperIgnore] TransactionId? ConditionalId);

// ConditionalId is as in PostPendingSurrogate.
[GenerateSerializer, Immutable, Alias("synod.VoidPending"), OmitDefaultMemberValues]
internal record struct VoidPendingSurrogate(
    TransactionId Id, Amount[]? IfRemaining, [property: MapperIgnore] TransactionId? ConditionalId);

// With PastLimits, the amounts are read from AmountsPastLimits: grain state of 1.10 has them only there.
[GenerateSerializer, Immutable, Alias("synod.ReverseTransaction")]
internal record struct ReverseTransactionSurrogate(
    TransactionId Id, TransactionId Reverses, Metadata Metadata, Reference Reference, Timestamp? EffectiveAt, Amount[]? Amounts,
    bool PastOverdraft, PendingTerms? Pending, bool IsRest, bool PastFreeze, bool PastLimits,
    [property: MapperIgnore] Amount[]? AmountsPastLimits);

[GenerateSerializer, Immutable, Alias("synod.CreateLedger")]
internal record struct CreateLedgerSurrogate(LedgerName Name, int Shards, string? TimeZone, int? Together, bool MarksEventIds);

[GenerateSerializer, Immutable, Alias("synod.StateBalance")]
internal record struct StateBalanceSurrogate(AccountId Id);

[GenerateSerializer, Immutable, Alias("synod.StateClosedBalance")]
internal record struct StateClosedBalanceSurrogate(AccountId Id, Timestamp Before, Amount Debits, Amount Credits);

// Grain state of 1.10 and earlier may have all changes only in Limiting, or only in Extended, which is no longer written.
[GenerateSerializer, Immutable, Alias("synod.ChangeAccount")]
internal record struct ChangeAccountSurrogate(
    AccountId Id, int? Revision, Overdraft? Overdraft, AccountStatus? Status, Metadata? Metadata,
    [property: MapperIgnore] LimitingChange? Limiting, [property: MapperIgnore] LimitingChange? Extended, LimitPeriod[]? RemoveLimits);

[GenerateSerializer, Immutable, Alias("synod.CapturePending")]
internal record struct CapturePendingSurrogate(
    TransactionId Id, TransactionId Reservation, Amount[]? Amounts, Timestamp? EffectiveAt, Amount? Total);

[RegisterConverter, Mapper, UseStaticMapper(typeof(FieldConversions))]
internal sealed partial class CommandConverters :
    IGeneratedConverter<OpenAccount, OpenAccountSurrogate>,
    IGeneratedConverter<ChangeAccount, ChangeAccountSurrogate>,
    IGeneratedConverter<SubmitTransaction, SubmitTransactionSurrogate>,
    IGeneratedConverter<Bound, BoundSurrogate>,
    IGeneratedConverter<Formula, FormulaSurrogate>,
    IConverter<TransactionBatch, TransactionBatchSurrogate>,
    IGeneratedConverter<PostPending, PostPendingSurrogate>,
    IGeneratedConverter<CapturePending, CapturePendingSurrogate>,
    IGeneratedConverter<VoidPending, VoidPendingSurrogate>,
    IGeneratedConverter<ReverseTransaction, ReverseTransactionSurrogate>,
    IGeneratedConverter<CreateLedger, CreateLedgerSurrogate>,
    IGeneratedConverter<StateBalance, StateBalanceSurrogate>,
    IGeneratedConverter<StateClosedBalance, StateClosedBalanceSurrogate>
{
    public OpenAccount FromSurrogate(OpenAccountSurrogate surrogate) => Map(surrogate with { Id = surrogate.LimitedId ?? surrogate.Id });

    private partial OpenAccount Map(OpenAccountSurrogate surrogate);

    public OpenAccountSurrogate ToSurrogate(OpenAccount value) =>
        value.DebitLimits is null ? Map(value) : Map(value) with { Id = default, LimitedId = value.Id };

    private partial OpenAccountSurrogate Map(OpenAccount value);

    public ChangeAccount FromSurrogate(ChangeAccountSurrogate surrogate)
    {
        var limiting = surrogate.Extended ?? surrogate.Limiting;
        var merged = surrogate with
        {
            Overdraft = limiting?.Overdraft ?? surrogate.Overdraft,
            Status = limiting?.Status ?? surrogate.Status,
            Metadata = limiting?.Metadata ?? surrogate.Metadata,
        };
        return Map(merged, limiting?.DebitLimits, limiting?.ThisPeriod);
    }

    private partial ChangeAccount Map(ChangeAccountSurrogate surrogate, DebitLimit[]? debitLimits, PeriodChange? thisPeriod);

    public ChangeAccountSurrogate ToSurrogate(ChangeAccount value) => new(
        value.Id, value.Revision, value.Overdraft, value.Status, value.Metadata,
        new LimitingChange(Overdraft: null, Status: null, Metadata: null, value.DebitLimits?.ToArray(), value.ThisPeriod), Extended: null,
        value.RemoveLimits?.ToArray());

    public SubmitTransaction FromSurrogate(SubmitTransactionSurrogate surrogate)
    {
        surrogate.Transfers = surrogate.TransfersSettlingDebt ?? surrogate.TransfersPastLimits
            ?? surrogate.ConditionalSuccessor ?? surrogate.Successor ?? surrogate.Granting?.Transfers ?? surrogate.Transfers;
        return Map(
            surrogate, surrogate.Granting?.Expiries, pastLimits: surrogate.TransfersPastLimits is not null,
            settlesDebt: surrogate.TransfersSettlingDebt is not null);
    }

    private partial SubmitTransaction Map(
        SubmitTransactionSurrogate surrogate, TransferExpiry[]? expiries, bool pastLimits, bool settlesDebt);

    public SubmitTransactionSurrogate ToSurrogate(SubmitTransaction value)
    {
        var surrogate = Map(value);
        if (value.SettlesDebt)
        {
            surrogate.TransfersSettlingDebt = surrogate.Transfers;
            surrogate.Transfers = [];
        }

        surrogate.Granting = value.Expiries is { } expiries ? new(surrogate.Transfers, [.. expiries]) : null;
        surrogate.TransfersPastLimits = value.PastLimits ? surrogate.Transfers : null;
        return surrogate;
    }

    [MapperIgnoreSource(nameof(SubmitTransaction.Expiries))]
    [MapperIgnoreSource(nameof(SubmitTransaction.PastLimits))]
    [MapperIgnoreSource(nameof(SubmitTransaction.SettlesDebt))]
    private partial SubmitTransactionSurrogate Map(SubmitTransaction value);

    public partial Bound FromSurrogate(BoundSurrogate surrogate);
    public partial BoundSurrogate ToSurrogate(Bound value);

    public partial Formula FromSurrogate(FormulaSurrogate surrogate);

    [MapperIgnoreSource(nameof(Formula.ShareText))]
    public partial FormulaSurrogate ToSurrogate(Formula value);

    public TransactionBatch ConvertFromSurrogate(in TransactionBatchSurrogate surrogate) => BulkTransactions.Read(surrogate.Bytes);

    public TransactionBatchSurrogate ConvertToSurrogate(in TransactionBatch value) => new(BulkTransactions.Encode(value));

    public PostPending FromSurrogate(PostPendingSurrogate surrogate) =>
        Map(surrogate with { Id = surrogate.ConditionalId ?? surrogate.Id });

    private partial PostPending Map(PostPendingSurrogate surrogate);

    public PostPendingSurrogate ToSurrogate(PostPending value) =>
        value.IfRemaining is null ? Map(value) : Map(value) with { Id = default, ConditionalId = value.Id };

    private partial PostPendingSurrogate Map(PostPending value);

    public partial CapturePending FromSurrogate(CapturePendingSurrogate surrogate);
    public partial CapturePendingSurrogate ToSurrogate(CapturePending value);

    public VoidPending FromSurrogate(VoidPendingSurrogate surrogate) =>
        Map(surrogate with { Id = surrogate.ConditionalId ?? surrogate.Id });

    private partial VoidPending Map(VoidPendingSurrogate surrogate);

    public VoidPendingSurrogate ToSurrogate(VoidPending value) =>
        value.IfRemaining is null ? Map(value) : Map(value) with { Id = default, ConditionalId = value.Id };

    private partial VoidPendingSurrogate Map(VoidPending value);

    public ReverseTransaction FromSurrogate(ReverseTransactionSurrogate surrogate) =>
        Map(surrogate.PastLimits ? surrogate with { Amounts = surrogate.AmountsPastLimits } : surrogate);

    private partial ReverseTransaction Map(ReverseTransactionSurrogate surrogate);

    public ReverseTransactionSurrogate ToSurrogate(ReverseTransaction value)
    {
        var surrogate = Map(value);
        surrogate.AmountsPastLimits = value.PastLimits ? surrogate.Amounts : null;
        return surrogate;
    }

    private partial ReverseTransactionSurrogate Map(ReverseTransaction value);

    // Only a consortium's own process sets the members, so no grain call carries them.
    [MapperIgnoreTarget(nameof(CreateLedger.Members))]
    [MapProperty(nameof(CreateLedgerSurrogate.TimeZone), nameof(CreateLedger.TimeZone), Use = nameof(OrUtc))]
    public partial CreateLedger FromSurrogate(CreateLedgerSurrogate surrogate);

    [MapperIgnoreSource(nameof(CreateLedger.Members))]
    public partial CreateLedgerSurrogate ToSurrogate(CreateLedger value);

    public partial StateBalance FromSurrogate(StateBalanceSurrogate surrogate);
    public partial StateBalanceSurrogate ToSurrogate(StateBalance value);

    public partial StateClosedBalance FromSurrogate(StateClosedBalanceSurrogate surrogate);
    public partial StateClosedBalanceSurrogate ToSurrogate(StateClosedBalance value);

    [UserMapping(Default = false)]
    private static string OrUtc(string? timeZone) => timeZone ?? LedgerCalendar.Utc;

    // Mapperly's own null check would read SubmitTransaction.Formulas twice, and each read may build the list.
    private static Formula[]? ToArray(ValueList<Formula>? formulas) => formulas?.ToArray();
}
