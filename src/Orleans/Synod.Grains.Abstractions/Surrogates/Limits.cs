using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.DebitLimit")]
internal record struct DebitLimitSurrogate(
    LimitPeriod Per, Amount Amount, int? StartDay, int? WarnAtPercent, bool CapsIncoming, int[]? WarnAtPercents);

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
    public partial DebitLimit FromSurrogate(DebitLimitSurrogate surrogate);
    public partial DebitLimitSurrogate ToSurrogate(DebitLimit value);

    public partial DebitLimitUsage FromSurrogate(DebitLimitUsageSurrogate surrogate);

    [MapperIgnoreSource(nameof(DebitLimitUsage.Left))]
    public partial DebitLimitUsageSurrogate ToSurrogate(DebitLimitUsage value);

    public partial AccountDebitLimit FromSurrogate(AccountDebitLimitSurrogate surrogate);

    [MapperIgnoreSource(nameof(AccountDebitLimit.Left))]
    public partial AccountDebitLimitSurrogate ToSurrogate(AccountDebitLimit value);

    public partial PeriodChange FromSurrogate(PeriodChangeSurrogate surrogate);
    public partial PeriodChangeSurrogate ToSurrogate(PeriodChange value);
}
