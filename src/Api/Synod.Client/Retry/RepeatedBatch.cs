namespace Synod.Client;

/// <summary>Retries the items of a batch that failed transiently, with the same ids.</summary>
internal static class RepeatedBatch
{
    private const int OutcomeUnknown = 504;

    /// <summary>Submits items until all have a final result, or the schedule gives up.</summary>
    /// <param name="items">At most <see cref="SynodClient.MaxBatch"/> items.</param>
    /// <param name="ask">Submits some of them once.</param>
    /// <param name="begin">Begins the count of attempts.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <param name="areTogether">True for an atomic batch or a preview, whose items are not retried singly.</param>
    /// <param name="areDone">A quick check that all items have succeeded; null if there is no such check.</param>
    /// <returns>A result for each item, in order.</returns>
    /// <exception cref="SynodItemsFailedException">An item has failed.</exception>
    public static async Task<IReadOnlyList<ItemResult>> SubmitAsync<T>(
        IReadOnlyList<T> items,
        Func<IReadOnlyList<T>, Task<IReadOnlyList<ItemResult>>> ask,
        Func<RetrySchedule> begin,
        CancellationToken cancellationToken,
        bool areTogether = false,
        Func<IReadOnlyList<ItemResult>, bool>? areDone = null)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(items.Count, SynodClient.MaxBatch, nameof(items));
        if (items.Count == 0)
        {
            return [];
        }

        var schedule = begin();
        var first = await AskAsync(items);
        if (areDone?.Invoke(first) == true)
        {
            return first;
        }

        var results = first.ToArray();
        while (!areTogether && OpenOf(results) is [_, ..] open && await schedule.WaitAsync(null, cancellationToken))
        {
            try
            {
                var answered = await AskAsync([.. open.Select(i => items[i])]);
                for (var i = 0; i < open.Length; i++)
                {
                    results[open[i]] = Merge(results[open[i]], answered[i]);
                }
            }
            catch (SynodOutcomeUnknownException exception)
            {
                Array.ForEach(open, i => results[i] = AsUnknown(results[i], exception.Message));
                break;
            }
            catch (SynodException exception) when (exception is SynodUnavailableException or SynodProblemException)
            {
                // The retry had no effect, so the earlier results still hold.
                break;
            }
        }

        return SynodItemsFailedException.ThrowIfAny(results);

        async Task<IReadOnlyList<ItemResult>> AskAsync(IReadOnlyList<T> asked)
        {
            var answered = await ask(asked);
            return answered.Count == asked.Count
                ? answered
                : throw new SynodProtocolException($"A batch of {asked.Count} was answered with {answered.Count} results.")
                {
                    IsOutcomeUnknown = true,
                };
        }
    }

    /// <summary>Reads an answer's results. After a lost answer, an item's 429 or 503 does not show that nothing happened.</summary>
    public static IReadOnlyList<ItemResult> ResultsOf(ApiAnswer answer, Func<ApiAnswer, IReadOnlyList<ItemResult>> read) =>
        answer.FollowsUnknown
            ? [.. read(answer).Select(item => IsPassing(item.Status) ? AsUnknown(item, "An earlier response was lost.") : item)]
            : read(answer);

    private static ItemResult AsUnknown(ItemResult item, string why) =>
        item with { Status = OutcomeUnknown, Problem = Problem.Of(ProblemCodes.OutcomeUnknown, why) };

    private static int[] OpenOf(ItemResult[] results) =>
        [.. Enumerable.Range(0, results.Length).Where(i => IsPassing(results[i].Status))];

    // An unknown outcome stays unknown until the ledger reports it: a later "no quorum" is only about the later request.
    private static ItemResult Merge(ItemResult before, ItemResult now) =>
        before.Status == OutcomeUnknown && IsPassing(now.Status) ? before : now;

    private static bool IsPassing(int status) => status is 429 or 503 or OutcomeUnknown;
}
