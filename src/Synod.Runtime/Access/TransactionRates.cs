namespace Synod.Runtime;

/// <summary>A token bucket for each caller of this process, which counts the items that it submits over HTTP and to grains.</summary>
/// <param name="time">Refills the buckets.</param>
/// <param name="usual">The items a second of a caller without a rate of its own; null for any number.</param>
public sealed class TransactionRates(TimeProvider time, int? usual = null)
{
    /// <summary>A bucket holds at least this many items, so that the largest request can pass at any rate.</summary>
    public const int Burst = 8_192;

    private readonly Lock _lock = new();

    // Both guarded by _lock. A full bucket equals none, and is dropped whenever the number of buckets has doubled.
    private Dictionary<string, Bucket> _buckets = [];
    private int _sweepAt;

    /// <summary>True if a caller with this rate of its own, or none, has a limit.</summary>
    public bool Limits(int? own) => (own ?? usual) is not null;

    /// <summary>Charges all items of a request, or none.</summary>
    /// <param name="caller">The caller's id; for a key, its name.</param>
    /// <param name="own">The rate of its key; null for the usual one.</param>
    /// <param name="items">The number of items.</param>
    /// <returns>Null if they may pass; otherwise why not, and in how many seconds they would.</returns>
    public (string Why, int Seconds)? Charge(string caller, int? own, int items)
    {
        if ((own ?? usual) is not { } rate)
        {
            return null;
        }

        lock (_lock)
        {
            // A grain call may have more items than a bucket holds. It needs a full one, and leaves a debt.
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
