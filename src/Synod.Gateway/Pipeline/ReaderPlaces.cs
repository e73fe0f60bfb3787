using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>
/// The places of requests that wait for events, blocks or witnesses. Any caller may fill the pool. A reserve of the same size then admits
/// the callers who hold only a few places.
/// </summary>
internal sealed class ReaderPlaces(GatewayOptions options, TimeProvider time, ILogger<ReaderPlaces> log)
{
    /// <summary>The places that a caller can get beside a full pool.</summary>
    public const int Few = 8;

    /// <summary>The same for a caller who may read all ledgers, such as a follower.</summary>
    public const int FewOfAllLedgers = 64;

    private static readonly TimeSpan LogPeriod = TimeSpan.FromMinutes(1);

    private readonly int _pool = options.MaxEventReaders;
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Dictionary<string, int> _held = [];
    private int _taken;
    private long? _loggedAt;

    /// <summary>A warning while the pool is full; otherwise null.</summary>
    public string? Warning => Volatile.Read(ref _taken) < _pool ? null
        : $"All {_pool} places for waiting readers are taken (--max-readers). Only callers with few readers get another.";

    /// <summary>Takes a place, which must be released; or returns the refusal.</summary>
    public Problem? Take(string caller, bool readsAllLedgers)
    {
        lock (_lock)
        {
            var (held, few) = (_held.GetValueOrDefault(caller), Math.Min(readsAllLedgers ? FewOfAllLedgers : Few, _pool));
            if (_taken < (held < few ? 2L * _pool : _pool))
            {
                (_held[caller], _taken) = (held + 1, _taken + 1);
                GatewayTelemetry.CountReaders(1);
                return null;
            }

            if (_loggedAt is not { } last || time.GetElapsedTime(last) >= LogPeriod)
            {
                _loggedAt = time.GetTimestamp();
                log.LogWarning("{Warning}", Warning);
            }

            return new Problem(ProblemType.Overloaded, $"All {_pool} places for waiting readers are taken (--max-readers), and "
                + (held < few ? "the reserve too." : $"the reserve is for callers with fewer than {few}.") + " Read pages with wait=0.");
        }
    }

    public void Release(string caller)
    {
        GatewayTelemetry.CountReaders(-1);
        lock (_lock)
        {
            _taken--;
            if (--_held[caller] == 0)
            {
                _held.Remove(caller);
            }
        }
    }
}
