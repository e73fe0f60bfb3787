namespace Synod.Silo;

/// <summary>The time of each silo's last sign of life. It is kept in memory only, and is sent as an age, since clocks differ.</summary>
internal sealed class SignsOfLife(TimeProvider time)
{
    private static readonly TimeSpan Kept = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Dictionary<string, long> _heard = [];

    /// <summary>Notes that a silo is alive, and returns how many milliseconds ago each one was.</summary>
    /// <param name="silo">The silo; null to note none.</param>
    public IReadOnlyDictionary<string, long> Hear(string? silo)
    {
        lock (_lock)
        {
            if (silo is not null)
            {
                _heard[silo] = time.GetTimestamp();
            }

            foreach (var (gone, _) in _heard.Where(sign => time.GetElapsedTime(sign.Value) > Kept).ToArray())
            {
                _heard.Remove(gone);
            }

            return _heard.ToDictionary(sign => sign.Key, sign => (long)time.GetElapsedTime(sign.Value).TotalMilliseconds);
        }
    }
}
