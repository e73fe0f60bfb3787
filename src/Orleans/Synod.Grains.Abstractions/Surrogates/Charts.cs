using Riok.Mapperly.Abstractions;

namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Chart")]
internal record struct ChartSurrogate(string Text);

[GenerateSerializer, Immutable, Alias("synod.SetChart")]
internal record struct SetChartSurrogate(Chart Chart, string? Declaration);

[GenerateSerializer, Immutable, Alias("synod.ChartDeclaration")]
internal record struct ChartDeclarationSurrogate(int Version, string Fingerprint, bool AllowsEdits, string[] Replaces);

[GenerateSerializer, Immutable, Alias("synod.ChartView")]
internal record struct ChartViewSurrogate(Chart Chart, bool IsComplete, ChartDeclaration? Declaration);

// Grain state of 1.10 may have the pattern only in LimitedAccounts, which is no longer written.
[GenerateSerializer, Immutable, Alias("synod.ChartRule")]
internal record struct ChartRuleSurrogate(
    string Accounts, Asset? Asset, NormalSide? NormalSide, Overdraft? Overdraft, string[]? With, DebitLimit[]? DebitLimits,
    [property: MapperIgnore] string? LimitedAccounts);

[RegisterConverter, Mapper]
internal sealed partial class ChartConverters :
    IConverter<Chart, ChartSurrogate>,
    IGeneratedConverter<SetChart, SetChartSurrogate>,
    IGeneratedConverter<ChartDeclaration, ChartDeclarationSurrogate>,
    IGeneratedConverter<ChartView, ChartViewSurrogate>,
    IGeneratedConverter<ChartRule, ChartRuleSurrogate>
{
    public Chart ConvertFromSurrogate(in ChartSurrogate surrogate) =>
        Chart.TryParse(surrogate.Text, out var chart) ? chart : throw new FormatException("The text is not a chart of accounts.");

    public ChartSurrogate ConvertToSurrogate(in Chart value) => new(value.Text);

    public partial SetChart FromSurrogate(SetChartSurrogate surrogate);
    public partial SetChartSurrogate ToSurrogate(SetChart value);

    public partial ChartDeclaration FromSurrogate(ChartDeclarationSurrogate surrogate);
    public partial ChartDeclarationSurrogate ToSurrogate(ChartDeclaration value);

    public partial ChartView FromSurrogate(ChartViewSurrogate surrogate);
    public partial ChartViewSurrogate ToSurrogate(ChartView value);

    public ChartRule FromSurrogate(ChartRuleSurrogate surrogate) =>
        Map(surrogate with { Accounts = surrogate.LimitedAccounts ?? surrogate.Accounts });

    private partial ChartRule Map(ChartRuleSurrogate surrogate);

    public partial ChartRuleSurrogate ToSurrogate(ChartRule value);
}
