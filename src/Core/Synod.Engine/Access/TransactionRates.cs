namespace Synod.Engine.Access;

/// <summary>
/// Limits how many items each caller may submit to this process per second, over HTTP and through grains. It keeps a token bucket for each
/// caller.
/// </summary>
/// <param name="time">Refills the buckets.</param>
/// <param name="usual">The default limit in items a second, for callers without a rate of their own; null for no limit.</param>
public sealed class TransactionRates(TimeProvider time, int? usual = null)
{
    /// <summary>A bucket holds at least this many items, so that the largest request can pass at any rate.</summary>
    public const int Burst = 8_192;

    private readonly Lock _lock = new();

    // Both guarded by _lock. A full bucket is equivalent to no bucket, so full ones are removed whenever the number of buckets has doubled.
    private Dictionary<string, Bucket> _buckets = [];
    private int _sweepAt;

    /// <summary>
    /// True if a caller is rate-limited, by the rate of its own key (<paramref name="own"/>, if not null) or by the default rate.
    /// </summary>
    public bool Limits(int? own) => (own ?? usual) is not null;

    /// <summary>Takes one token for each item of a request from the caller's bucket. If the bucket has too few, it takes none.</summary>
    /// <param name="caller">The caller's id; for a key, its name.</param>
    /// <param name="own">The rate of the caller's key; null for the default rate.</param>
    /// <param name="items">The number of items.</param>
    /// <returns>Null if the request may proceed; otherwise the reason, and how many seconds the caller must wait.</returns>
    public (string Why, int Seconds)? Charge(string caller, int? own, int items)
    {
        if ((own ?? usual) is not { } rate)
        {
            return null;
        }

        lock (_lock)
        {
            // A grain call may have more items than the bucket can hold. Such a call passes if the bucket is full, and leaves it in debt.
            var used = _buckets.TryGetValue(caller, out var bucket) ? UsedNow(bucket) : 0;
            var size = Math.Max(rate, Burst);
            if (used + Math.Min(items, size) - size is > 0 and var lacking)
            {
                var limit = own is null ? "--transaction-rate" : "the key's rate";
                var seconds = (int)Math.Ceiling(lacking / rate);
                return ($"This caller may submit {rate} items a second ({limit}). Send these again in {seconds} s.", seconds);
            }

            _buckets[caller] = new Bucket(used + items, time.GetTimestamp(), rate);
            if (_buckets.Count > _sweepAt)
            {
                _buckets = _buckets.Where(one => UsedNow(one.Value) > 0).ToDictionary();
                _sweepAt = 2 * _buckets.Count;
            }

            return null;
        }
    }

    private double UsedNow(Bucket bucket) => Math.Max(0, bucket.Used - (time.GetElapsedTime(bucket.At).TotalSeconds * bucket.Rate));

    private readonly record struct Bucket(double Used, long At, int Rate);
}
