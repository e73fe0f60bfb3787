namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.DebitLimit")]
internal record struct DebitLimitSurrogate(LimitPeriod Per, Amount Amount);

[GenerateSerializer, Immutable, Alias("synod.DebitLimitUsage")]
internal record struct DebitLimitUsageSurrogate(LimitPeriod Per, Amount Amount, Amount Used, Timestamp ResetsAt);

/// <summary>All changes of a <see cref="ChangeAccount"/> that has debit limits.</summary>
[GenerateSerializer, Immutable, Alias("synod.LimitingChange")]
internal sealed record LimitingChange(Overdraft? Overdraft, AccountStatus? Status, Metadata? Metadata, DebitLimit[] DebitLimits);

[RegisterConverter]
internal sealed class LimitConverters :
    IConverter<DebitLimit, DebitLimitSurrogate>,
    IConverter<DebitLimitUsage, DebitLimitUsageSurrogate>
{
    public DebitLimit ConvertFromSurrogate(in DebitLimitSurrogate surrogate) => new(surrogate.Per, surrogate.Amount);

    public DebitLimitSurrogate ConvertToSurrogate(in DebitLimit value) => new(value.Per, value.Amount);

    public DebitLimitUsage ConvertFromSurrogate(in DebitLimitUsageSurrogate surrogate) =>
        new(surrogate.Per, surrogate.Amount, surrogate.Used, surrogate.ResetsAt);

    public DebitLimitUsageSurrogate ConvertToSurrogate(in DebitLimitUsage value) =>
        new(value.Per, value.Amount, value.Used, value.ResetsAt);
}
