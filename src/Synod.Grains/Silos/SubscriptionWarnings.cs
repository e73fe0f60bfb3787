namespace Synod.Grains;

/// <summary>Turns the statuses of subscriptions into health warnings.</summary>
internal sealed class SubscriptionWarnings(TimeProvider time)
{
    /// <summary>A problem that should end by itself, as in a failover, is reported only after this time.</summary>
    public static readonly TimeSpan PassingFor = TimeSpan.FromMinutes(1);

    private const int MaxWarnings = 10;

    // When each subscription's problem was first seen.
    private Dictionary<string, long> _failingSince = [];
    private volatile string[] _current = [];

    /// <summary>The warnings. Any thread may read them.</summary>
    public IReadOnlyList<string> Current => _current;

    /// <param name="statuses">
    /// The statuses by subscription key. A subscription appears twice if two silos with different sets of subscriptions both host it.
    /// </param>
    public void Update(IEnumerable<KeyValuePair<string, SubscriptionStatus>> statuses)
    {
        var now = time.GetTimestamp();
        var failing = statuses.Where(one => one.Value.Problem is not null).DistinctBy(one => one.Key).ToArray();
        _failingSince = failing.ToDictionary(one => one.Key, one => _failingSince.GetValueOrDefault(one.Key, now));
        var warnings = failing
            .Where(one => !one.Value.IsPassing || time.GetElapsedTime(_failingSince[one.Key], now) >= PassingFor)
            .OrderBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => $"The subscription '{one.Key}' has stopped. {one.Value.Problem}")
            .ToArray();
        _current = warnings.Length <= MaxWarnings
            ? warnings
            : [.. warnings[..MaxWarnings], $"Further subscriptions that have stopped: {warnings.Length - MaxWarnings}."];
    }
}
