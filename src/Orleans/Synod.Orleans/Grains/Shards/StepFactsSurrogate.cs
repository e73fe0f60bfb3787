namespace Synod.Grains.Surrogates;

/// <summary>The facts travel in columns: an object for each value would cost more than the facts themselves.</summary>
/// <param name="Assets">The assets that occur, each once.</param>
/// <param name="Numbers">For each transfer, the number of its asset among them; -1 for none.</param>
/// <param name="LastAborts">The last aborted attempts.</param>
[GenerateSerializer, Immutable, Alias("synod.StepFacts")]
internal record struct StepFactsSurrogate(Asset[] Assets, int[] Numbers, int[] LastAborts);

[RegisterConverter]
internal sealed class StepFactsConverter : IConverter<StepFacts, StepFactsSurrogate>
{
    public StepFacts ConvertFromSurrogate(in StepFactsSurrogate surrogate)
    {
        var assets = surrogate.Assets;
        return new(Array.ConvertAll(surrogate.Numbers, number => number < 0 ? default : assets[number]), surrogate.LastAborts);
    }

    public StepFactsSurrogate ConvertToSurrogate(in StepFacts value)
    {
        Asset[] assets = [.. value.Assets.Distinct().Where(asset => asset != default)];
        var numbers = Enumerable.Range(0, assets.Length).ToDictionary(number => assets[number]);
        return new(assets, [.. value.Assets.Select(asset => numbers.GetValueOrDefault(asset, -1))], [.. value.LastAborts]);
    }
}
