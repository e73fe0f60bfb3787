namespace Synod.Grains;

/// <summary>Turns the statuses of subscriptions into health warnings.</summary>
internal sealed class SubscriptionWarnings(TimeProvider time)
{
    /// <summary>A problem that should end by itself, as in a failover, is reported only after this time.</summary>
    public static readonly TimeSpan PassingFor = TimeSpan.FromMinutes(1);

    private const int MaxWarnings = 10;

    // When each subscription's problem was first seen.
    private Dictionary<string, long> _failingSince = [];
    private volatile string[] _stopped = [];
    private volatile string[] _late = [];

    /// <summary>The warnings about subscriptions that fail. Any thread may read them.</summary>
    public IReadOnlyList<string> Stopped => _stopped;

    /// <summary>The warnings about subscriptions that deliver late. Any thread may read them.</summary>
    public IReadOnlyList<string> Late => _late;

    /// <param name="statuses">The statuses by subscription key.</param>
    public void Update(Dictionary<string, SubscriptionStatus> statuses)
    {
        var now = time.GetTimestamp();
        var sorted = statuses.OrderBy(one => one.Key, StringComparer.Ordinal).ToArray();
        var failing = Array.FindAll(sorted, one => one.Value.Problem is not null);
        _failingSince = failing.ToDictionary(one => one.Key, one => _failingSince.GetValueOrDefault(one.Key, now));
        var stopped = failing
            .Where(one => !one.Value.IsPassing || time.GetElapsedTime(_failingSince[one.Key], now) >= PassingFor)
            .Select(one => $"The subscription '{one.Key}' has stopped. {one.Value.Problem}{AdviceFor(one.Value)}");
        var late =
            from one in sorted
            let ledger = one.Value.Late
            where ledger is not null
            select $"The subscription '{one.Key}' is {(long)ledger.Lag.TotalSeconds} seconds behind the ledger '{ledger.Ledger}'. "
                + "See 'synod subscription list'.";
        _stopped = Shorten([.. stopped], "have stopped");
        _late = Shorten([.. late], "are behind");
    }

    private static string AdviceFor(SubscriptionStatus status) => status.State == DeliveryState.HistoryLost
        ? " A recovery has lost events that it had delivered. See 'synod subscription list', and run 'synod subscription resume'."
        : "";

    private static string[] Shorten(string[] warnings, string state) => warnings.Length <= MaxWarnings
        ? warnings
        : [.. warnings[..MaxWarnings], $"Further subscriptions that {state}: {warnings.Length - MaxWarnings}."];
}
