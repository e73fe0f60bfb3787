namespace Synod.Client;

/// <summary>The sizes of a <see cref="CallLimiter"/>.</summary>
/// <param name="Calls">The most calls in flight.</param>
/// <param name="CallsOfLedger">The most of them for one ledger.</param>
/// <param name="WaitingBytes">Returns the memory that the waiting calls may hold now.</param>
internal sealed record CallLimits(int Calls, int CallsOfLedger, Func<long> WaitingBytes)
{
    /// <summary>A client's default. A server or a silo runs as many requests at once.</summary>
    public const int OfRemoteClient = 1_024;

    /// <summary>An embedded client's default. A shard queues as many commands, and keeps their order.</summary>
    public const int OfEmbeddedClient = 65_536;

    private static readonly long Heap = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>The limits of a client.</summary>
    /// <param name="options">The client's options.</param>
    /// <param name="defaultCalls">The limit if they have none.</param>
    /// <exception cref="ArgumentException">The limit in the options is below 1.</exception>
    public static CallLimits OfClient(SynodClientOptions options, int defaultCalls)
    {
        if (FindFault(options) is { } fault)
        {
            throw new ArgumentException(fault, nameof(options));
        }

        var calls = options.MaxCallsInFlight ?? defaultCalls;
        return new CallLimits(calls, CallsOfLedger: calls, WaitingBytes: () => Heap / 4);
    }

    /// <summary>The failure of a client's call that has got no place.</summary>
    public SynodUnavailableException NotSent() => new(
        $"The call was not sent, and had no effect: too many calls wait for this client's limit of {Calls} in flight "
        + $"({nameof(SynodClientOptions.MaxCallsInFlight)}). Start fewer at a time, or use batches.");

    /// <summary>What is wrong with a client's limit, beginning with the option's name; null for nothing.</summary>
    public static string? FindFault(SynodClientOptions options) => options.MaxCallsInFlight < 1
        ? $"{nameof(options.MaxCallsInFlight)} must be at least 1, not {options.MaxCallsInFlight}, or left out."
        : null;
}
