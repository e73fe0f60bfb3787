using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

// With WarnAtPercents, only PerWithPercents has the period, so that a silo without these fields refuses the limit.
[GenerateSerializer, Immutable, Alias("synod.DebitLimit"), OmitDefaultMemberValues]
internal record struct DebitLimitSurrogate(
    LimitPeriod Per, Amount Amount, int? StartDay, int? WarnAtPercent, bool CapsIncoming, int[]? WarnAtPercents,
    [property: MapperIgnore] LimitPeriod? PerWithPercents);

[GenerateSerializer, Immutable, Alias("synod.DebitLimitUsage")]
internal record struct DebitLimitUsageSurrogate(
    LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt, int? StartDay, int? WarnAtPercent, Amount Extra,
    int[]? WarnAtPercents);

[GenerateSerializer, Immutable, Alias("synod.AccountDebitLimit")]
internal record struct AccountDebitLimitSurrogate(
    AccountId Account, Asset Asset, LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt, int? StartDay, int? WarnAtPercent,
    Amount Extra, int[]? WarnAtPercents, int? ReachedPercent, bool HasRefused);

[GenerateSerializer, Immutable, Alias("synod.PeriodChange")]
internal record struct PeriodChangeSurrogate(LimitPeriod Per, Timestamp ResetsAt, Amount? Extra, bool Reset);

/// <summary>The debit limits of a <see cref="ChangeAccount"/>. Only grain state of 1.10 and earlier has its other changes here.</summary>
[GenerateSerializer, Immutable, Alias("synod.LimitingChange")]
internal sealed record LimitingChange(
    Overdraft? Overdraft, AccountStatus? Status, Metadata? Metadata, DebitLimit[]? DebitLimits, PeriodChange? ThisPeriod);

[RegisterConverter, Mapper]
internal sealed partial class LimitConverters :
    IGeneratedConverter<DebitLimit, DebitLimitSurrogate>,
    IGeneratedConverter<DebitLimitUsage, DebitLimitUsageSurrogate>,
    IGeneratedConverter<AccountDebitLimit, AccountDebitLimitSurrogate>,
    IGeneratedConverter<PeriodChange, PeriodChangeSurrogate>
{
    public DebitLimit FromSurrogate(DebitLimitSurrogate surrogate) =>
        Map(surrogate with { Per = surrogate.PerWithPercents ?? surrogate.Per });

    private partial DebitLimit Map(DebitLimitSurrogate surrogate);

    public DebitLimitSurrogate ToSurrogate(DebitLimit value) =>
        value.WarnAtPercents is null ? Map(value) : Map(value) with { Per = LimitPeriod.Unknown, PerWithPercents = value.Per };

    private partial DebitLimitSurrogate Map(DebitLimit value);

    public partial DebitLimitUsage FromSurrogate(DebitLimitUsageSurrogate surrogate);

    [MapperIgnoreSource(nameof(DebitLimitUsage.Left))]
    public partial DebitLimitUsageSurrogate ToSurrogate(DebitLimitUsage value);

    public partial AccountDebitLimit FromSurrogate(AccountDebitLimitSurrogate surrogate);

    [MapperIgnoreSource(nameof(AccountDebitLimit.Left))]
    public partial AccountDebitLimitSurrogate ToSurrogate(AccountDebitLimit value);

    public partial PeriodChange FromSurrogate(PeriodChangeSurrogate surrogate);
    public partial PeriodChangeSurrogate ToSurrogate(PeriodChange value);
}
