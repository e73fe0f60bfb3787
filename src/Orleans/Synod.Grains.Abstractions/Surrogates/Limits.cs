namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.DebitLimit")]
internal record struct DebitLimitSurrogate(LimitPeriod Per, Amount Amount, int? StartDay, int? WarnAtPercent, bool CapsIncoming);

[GenerateSerializer, Immutable, Alias("synod.DebitLimitUsage")]
internal record struct DebitLimitUsageSurrogate(
    LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt, int? StartDay, int? WarnAtPercent, Amount Extra);

[GenerateSerializer, Immutable, Alias("synod.AccountDebitLimit")]
internal record struct AccountDebitLimitSurrogate(
    AccountId Account, Asset Asset, LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt, int? StartDay, int? WarnAtPercent,
    Amount Extra);

[GenerateSerializer, Immutable, Alias("synod.PeriodChange")]
internal record struct PeriodChangeSurrogate(LimitPeriod Per, Timestamp ResetsAt, Amount? Extra, bool Reset);

/// <summary>The debit limits of a <see cref="ChangeAccount"/>. Only grain state of 1.10 and earlier has its other changes here.</summary>
[GenerateSerializer, Immutable, Alias("synod.LimitingChange")]
internal sealed record LimitingChange(
    Overdraft? Overdraft, AccountStatus? Status, Metadata? Metadata, DebitLimit[]? DebitLimits, PeriodChange? ThisPeriod);

[RegisterConverter]
internal sealed class LimitConverters :
    IConverter<DebitLimit, DebitLimitSurrogate>,
    IConverter<DebitLimitUsage, DebitLimitUsageSurrogate>,
    IConverter<AccountDebitLimit, AccountDebitLimitSurrogate>,
    IConverter<PeriodChange, PeriodChangeSurrogate>
{
    public DebitLimit ConvertFromSurrogate(in DebitLimitSurrogate surrogate) => new(surrogate.Per, surrogate.Amount)
    {
        StartDay = surrogate.StartDay,
        WarnAtPercent = surrogate.WarnAtPercent,
        CapsIncoming = surrogate.CapsIncoming,
    };

    public DebitLimitSurrogate ConvertToSurrogate(in DebitLimit value) =>
        new(value.Per, value.Amount, value.StartDay, value.WarnAtPercent, value.CapsIncoming);

    public DebitLimitUsage ConvertFromSurrogate(in DebitLimitUsageSurrogate surrogate) =>
        new(surrogate.Per, surrogate.Amount, surrogate.Used, surrogate.ResetsAt)
        {
            StartDay = surrogate.StartDay,
            WarnAtPercent = surrogate.WarnAtPercent,
            Extra = surrogate.Extra,
        };

    public DebitLimitUsageSurrogate ConvertToSurrogate(in DebitLimitUsage value) =>
        new(value.Per, value.Amount, value.Used, value.ResetsAt, value.StartDay, value.WarnAtPercent, value.Extra);

    public AccountDebitLimit ConvertFromSurrogate(in AccountDebitLimitSurrogate surrogate) =>
        new(surrogate.Account, surrogate.Asset, surrogate.Per, surrogate.Amount, surrogate.Used, surrogate.ResetsAt)
        {
            StartDay = surrogate.StartDay,
            WarnAtPercent = surrogate.WarnAtPercent,
            Extra = surrogate.Extra,
        };

    public AccountDebitLimitSurrogate ConvertToSurrogate(in AccountDebitLimit value) => new(
        value.Account, value.Asset, value.Per, value.Amount, value.Used, value.ResetsAt, value.StartDay, value.WarnAtPercent, value.Extra);

    public PeriodChange ConvertFromSurrogate(in PeriodChangeSurrogate surrogate) =>
        new(surrogate.Per, surrogate.ResetsAt) { Extra = surrogate.Extra, Reset = surrogate.Reset };

    public PeriodChangeSurrogate ConvertToSurrogate(in PeriodChange value) => new(value.Per, value.ResetsAt, value.Extra, value.Reset);
}
