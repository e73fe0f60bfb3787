namespace Synod.Client;

/// <summary>
/// Some independent items of a batch have failed, and the others have taken effect. An item with the status 504 has an unknown outcome. One
/// with 429 or 503 had no effect. Submit those again with the same ids.
/// </summary>
/// <param name="results">One result for each item, in order.</param>
public sealed class SynodItemsFailedException(IReadOnlyList<ItemResult> results) : SynodException(Describe(results))
{
    /// <summary>One result for each item, in order. A failed item has a <see cref="ItemResult.Problem"/>.</summary>
    public IReadOnlyList<ItemResult> Results { get; } = results;

    internal static IReadOnlyList<ItemResult> ThrowIfAny(IReadOnlyList<ItemResult> results) =>
        results.All(result => result.IsDone) ? results : throw new SynodItemsFailedException(results);

    private static string Describe(IReadOnlyList<ItemResult> results)
    {
        var failed = results.Where(result => !result.IsDone).ToList();
        var first = failed is [var item, ..] ? $" The first is '{item.Id}': {item.Problem?.Detail}" : "";
        return $"{failed.Count} of {results.Count} items failed.{first}";
    }
}

/// <summary>An extension method for callers that check each result of a batch themselves.</summary>
public static class SynodBatches
{
    /// <summary>
    /// Returns a batch's results even if some items have failed, in place of a <see cref="SynodItemsFailedException"/>. Check each
    /// <see cref="ItemResult.IsDone"/>. Other errors are thrown as usual.
    /// </summary>
    /// <param name="batch">A call such as <see cref="ISynodClient.SubmitManyAsync"/>.</param>
    public static async Task<IReadOnlyList<ItemResult>> IncludingFailures(this Task<IReadOnlyList<ItemResult>> batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        try
        {
            return await batch.ConfigureAwait(false);
        }
        catch (SynodItemsFailedException exception)
        {
            return exception.Results;
        }
    }
}
