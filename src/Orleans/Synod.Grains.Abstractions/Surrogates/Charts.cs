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
    string? LimitedAccounts);

[RegisterConverter]
internal sealed class ChartConverters :
    IConverter<Chart, ChartSurrogate>,
    IConverter<SetChart, SetChartSurrogate>,
    IConverter<ChartDeclaration, ChartDeclarationSurrogate>,
    IConverter<ChartView, ChartViewSurrogate>,
    IConverter<ChartRule, ChartRuleSurrogate>
{
    public Chart ConvertFromSurrogate(in ChartSurrogate surrogate) =>
        Chart.TryParse(surrogate.Text, out var chart) ? chart : throw new FormatException("The text is not a chart of accounts.");

    public ChartSurrogate ConvertToSurrogate(in Chart value) => new(value.Text);

    public SetChart ConvertFromSurrogate(in SetChartSurrogate surrogate) => new(surrogate.Chart) { Declaration = surrogate.Declaration };

    public SetChartSurrogate ConvertToSurrogate(in SetChart value) => new(value.Chart, value.Declaration);

    public ChartDeclaration ConvertFromSurrogate(in ChartDeclarationSurrogate surrogate) =>
        new(surrogate.Version, surrogate.Fingerprint) { AllowsEdits = surrogate.AllowsEdits, Replaces = surrogate.Replaces };

    public ChartDeclarationSurrogate ConvertToSurrogate(in ChartDeclaration value) =>
        new(value.Version, value.Fingerprint, value.AllowsEdits, [.. value.Replaces]);

    public ChartView ConvertFromSurrogate(in ChartViewSurrogate surrogate) =>
        new(surrogate.Chart, surrogate.IsComplete) { Declaration = surrogate.Declaration };

    public ChartViewSurrogate ConvertToSurrogate(in ChartView value) => new(value.Chart, value.IsComplete, value.Declaration);

    public ChartRule ConvertFromSurrogate(in ChartRuleSurrogate surrogate) => new(surrogate.LimitedAccounts ?? surrogate.Accounts)
    {
        Asset = surrogate.Asset,
        NormalSide = surrogate.NormalSide,
        Overdraft = surrogate.Overdraft,
        With = surrogate.With,
        DebitLimits = surrogate.DebitLimits,
    };

    public ChartRuleSurrogate ConvertToSurrogate(in ChartRule value) => new(
        value.Accounts, value.Asset, value.NormalSide, value.Overdraft, value.With?.ToArray(), value.DebitLimits?.ToArray(),
        LimitedAccounts: null);
}
