namespace Synod.Client;

/// <summary>Lets a stream of events outlast an outage, however long. The <see cref="RetryPolicy"/> ends each single read.</summary>
internal static class Outages
{
    /// <summary>True if a service that failed a read may serve it later, if need be after an operator has restarted it.</summary>
    public static bool IsOfService(SynodException failure) => failure
        is SynodUnavailableException
        or SynodProblemException { Status: 408 or 429 or >= 500, Problem.Code: not ProblemCodes.InternalError };

    /// <summary>Repeats a read until it succeeds, is cancelled, or fails for another reason than an outage.</summary>
    public static async Task<T> OutlastAsync<T>(
        Func<Task<T>> read, Func<SynodException, bool> isOutage, SynodClientOptions options, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await read();
            }
            catch (SynodException failure) when (isOutage(failure))
            {
                await Task.Delay(options.Retry.MaxDelay, options.Clock, cancellationToken);
            }
        }
    }
}
