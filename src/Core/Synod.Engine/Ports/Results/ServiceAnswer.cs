namespace Synod.Engine.Ports;

/// <summary>Translates failures of stores into the service's exceptions, so that a gateway need not know about stores.</summary>
internal static class ServiceAnswer
{
    /// <summary>The result for a command that was not executed, because a preliminary request failed.</summary>
    internal static CommandResult.Failed NotExecuted(Exception why) =>
        new(why as UnavailableException ?? new UnavailableException(UnavailableReason.NoQuorum, why.Message, why));

    /// <summary>
    /// Translates the failure of a store. Only damage needs an operator's repair. After any other failure, such as a full disk, the service
    /// resumes by itself once the cause is gone.
    /// </summary>
    internal static UnavailableException Unavailable(StoreException why) =>
        new(why is CorruptRecordException ? UnavailableReason.Stopped : UnavailableReason.NoQuorum, why.Message, why);

    /// <summary>
    /// Runs the part of a request that follows its first write. An <see cref="UnavailableException"/> would wrongly tell the caller that
    /// nothing happened, so it is rethrown as an <see cref="OutcomeUnknownException"/>.
    /// </summary>
    /// <param name="advice">The start of the error message: what has been written already, and how to complete the request.</param>
    internal static async ValueTask<T> AfterWriteAsync<T>(string advice, Func<ValueTask<T>> rest)
    {
        try
        {
            return await OfAsync(rest);
        }
        catch (UnavailableException e)
        {
            throw new OutcomeUnknownException($"{advice} {e.Message}", e);
        }
    }

    /// <summary>Runs a query, and translates failures of stores.</summary>
    /// <exception cref="UnavailableException">A store failed, or too few acceptors answered.</exception>
    public static async ValueTask<T> OfAsync<T>(Func<ValueTask<T>> ask)
    {
        ArgumentNullException.ThrowIfNull(ask);
        try
        {
            return await ask();
        }
        catch (Exception e) when (Translate(e) is { } unavailable)
        {
            throw unavailable;
        }
    }

    /// <summary>The service's exception for the failure of a store, or for too few acceptors; null for any other exception.</summary>
    internal static UnavailableException? Translate(Exception why) => why switch
    {
        NoQuorumException => new UnavailableException(UnavailableReason.NoQuorum, why.Message, why),
        StoreException failure => Unavailable(failure),

        // A host closes its ledgers without waiting for the reads that are in progress.
        ObjectDisposedException => new UnavailableException(UnavailableReason.Draining, "The ledgers were closed in the meantime.", why),
        _ => null,
    };
}
