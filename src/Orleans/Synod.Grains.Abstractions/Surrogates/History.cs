namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.BalanceHistory")]
internal record struct BalanceHistorySurrogate(Account Account, BalanceStep[] Steps, ulong? Next, ulong Height);

[GenerateSerializer, Immutable, Alias("synod.BalanceStep")]
internal record struct BalanceStepSurrogate(string Period, Totals Opening, Totals Closing);

[RegisterConverter]
internal sealed class HistoryConverters : IConverter<BalanceHistory, BalanceHistorySurrogate>, IConverter<BalanceStep, BalanceStepSurrogate>
{
    public BalanceHistory ConvertFromSurrogate(in BalanceHistorySurrogate surrogate) =>
        new(surrogate.Account, surrogate.Steps, surrogate.Next, surrogate.Height);

    public BalanceHistorySurrogate ConvertToSurrogate(in BalanceHistory value) =>
        new(value.Account, [.. value.Steps], value.Next, value.Height);

    public BalanceStep ConvertFromSurrogate(in BalanceStepSurrogate surrogate) =>
        new(surrogate.Period, new StatementPeriod(surrogate.Opening, surrogate.Closing));

    public BalanceStepSurrogate ConvertToSurrogate(in BalanceStep value) => new(value.Period, value.Totals.Opening, value.Totals.Closing);
}
