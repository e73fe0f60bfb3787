namespace Synod.Grains.Surrogates;

[GenerateSerializer, Immutable, Alias("synod.Chart")]
internal record struct ChartSurrogate(string Text);

[GenerateSerializer, Immutable, Alias("synod.SetChart")]
internal record struct SetChartSurrogate(Chart Chart);

[RegisterConverter]
internal sealed class ChartConverter : IConverter<Chart, ChartSurrogate>
{
    public Chart ConvertFromSurrogate(in ChartSurrogate surrogate) =>
        Chart.TryParse(surrogate.Text, out var chart) ? chart : throw new FormatException("The text is no chart of accounts.");

    public ChartSurrogate ConvertToSurrogate(in Chart value) => new(value.Text);
}

[RegisterConverter]
internal sealed class SetChartConverter : IConverter<SetChart, SetChartSurrogate>
{
    public SetChart ConvertFromSurrogate(in SetChartSurrogate surrogate) => new(surrogate.Chart);

    public SetChartSurrogate ConvertToSurrogate(in SetChart value) => new(value.Chart);
}
