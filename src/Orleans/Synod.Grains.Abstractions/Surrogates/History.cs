using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.BalanceHistory")]
internal record struct BalanceHistorySurrogate(Account Account, BalanceStep[] Steps, ulong? Next, ulong Height);

[GenerateSerializer, Immutable, Alias("synod.BalanceStep")]
internal record struct BalanceStepSurrogate(string Period, Totals Opening, Totals Closing);

[RegisterConverter, Mapper]
internal sealed partial class HistoryConverters :
    IGeneratedConverter<BalanceHistory, BalanceHistorySurrogate>,
    IGeneratedConverter<BalanceStep, BalanceStepSurrogate>
{
    public partial BalanceHistory FromSurrogate(BalanceHistorySurrogate surrogate);
    public partial BalanceHistorySurrogate ToSurrogate(BalanceHistory value);

    [MapPropertyFromSource(nameof(BalanceStep.Totals), Use = nameof(TotalsOf))]
    public partial BalanceStep FromSurrogate(BalanceStepSurrogate surrogate);

    [MapNestedProperties(nameof(BalanceStep.Totals))]
    public partial BalanceStepSurrogate ToSurrogate(BalanceStep value);

    private static StatementPeriod TotalsOf(in BalanceStepSurrogate surrogate) => new(surrogate.Opening, surrogate.Closing);
}
