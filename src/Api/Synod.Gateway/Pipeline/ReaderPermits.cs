using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>The places of requests that wait for events, blocks or witnesses, with their warning and their metric.</summary>
internal sealed partial class ReaderPermits(GatewayOptions options, TimeProvider time, ILogger<ReaderPermits> log)
{
    private readonly PermitPool _places = new(options.MaxEventReaders, reserve: options.MaxEventReaders);
    private readonly string _full =
        $"All {options.MaxEventReaders} places for waiting readers are taken (--max-readers, or MaxEventReaders in .NET).";
    private long _loggedMinute;

    /// <summary>A warning while the pool is full; otherwise null.</summary>
    public string? Warning => _places.IsPoolFull ? _full + " Only callers with few readers get another." : null;

    /// <summary>Takes a place, which must be released; or returns the refusal.</summary>
    public Problem? Take(string caller, bool readsAllLedgers)
    {
        if (_places.TryTake(caller, readsAllLedgers))
        {
            GatewayTelemetry.CountReaders(1);
            return null;
        }

        var minute = time.GetUtcNow().UtcTicks / TimeSpan.TicksPerMinute;
        if (Interlocked.Exchange(ref _loggedMinute, minute) != minute)
        {
            LogFull(log, _full);
        }

        return new Problem(
            ProblemType.Overloaded,
            $"{_full} As many more go to callers with fewer than {_places.FewFor(readsAllLedgers)}. Read pages with wait=0.");
    }

    public void Release(string caller)
    {
        GatewayTelemetry.CountReaders(-1);
        _places.Release(caller);
    }

    /// <summary>All places for waiting readers are taken.</summary>
    /// <seealso href="docs/operate/runbooks.md#all-places-for-readers-are-taken"/>
    [LoggerMessage(EventId = 2003, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogFull(ILogger log, string warning);
}
