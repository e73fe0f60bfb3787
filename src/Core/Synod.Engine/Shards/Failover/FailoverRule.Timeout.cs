namespace Synod.Engine.Shards;

/// <content>
/// Rule 6: the timeout grows under load. If this silo is short of CPU time, the others probably are too, and a failover would only add
/// work.
/// </content>
internal sealed partial class FailoverRule
{
    /// <summary>The ticks of silence after which an unloaded silo demotes a peer. One or two lost heartbeats are then harmless.</summary>
    public const int MinTimeout = 5;

    /// <summary>A new silo is still JIT-compiling, so its timeout is four times as long for this many ticks.</summary>
    public const int WarmUpTicks = 100;

    // With the default tick, this is half of the time in which Orleans declares a silo dead. A longer timeout would gain little.
    private const int MaxTimeout = 50;

    // The failover timeout is this multiple of the recent peak delay of ticks and heartbeats, which leaves room for a worse delay.
    private const double TimeoutPerDelay = 8;

    // The remembered peak delay is multiplied by this in each tick, and so halves in about 35 ticks. That keeps the failover timeout long
    // between the bursts of one load.
    private const double PeakDecayPerTick = 0.98;

    // The number of ticks over which the slowdown (actual time divided by planned time) is averaged: enough that one pause does not count.
    private const int SlowdownTicks = 10;

    // A silo demotes itself if its ticks take more than this multiple of their planned time.
    private const double SlowdownOfSlowSilo = 2;

    // A silo does not offer to take over shards if its ticks take more than this multiple of their planned time. The value is well below
    // the one for a demotion, so that equally overloaded silos never hand shards to each other.
    private const double SlowdownOfStarvedSilo = 1.4;

    // The times between the latest ticks, as multiples of the planned time.
    private readonly Queue<double> _gaps = [];

    // The recent peak of how late this silo's ticks were, in ticks.
    private double _lateness;

    // Caches the round-trip time of the fastest neighbour, in ticks (the least Peer.RoundTrip).
    private double? _shortestRoundTrip;

    /// <summary>The ticks of silence after which a silo is demoted now.</summary>
    public int TimeoutTicks => Timeouts(1);

    /// <summary>True if the last ten ticks took more than twice their planned time.</summary>
    public bool IsSlow => Slowdown > SlowdownOfSlowSilo;

    private bool IsStarved => TimeoutTicks >= 4 * MinTimeout || Slowdown > SlowdownOfStarvedSilo;

    private int LongTimeout => Timeouts(4);

    // The recent peak delay of this silo, in ticks: that of its own ticks or of its heartbeats' round trips. Only the fastest neighbour's
    // round trip counts, since a slow neighbour may itself be the cause.
    private double PeakDelay =>
        Math.Max(_lateness, _shortestRoundTrip ??= Neighbours.Select(peer => peer.RoundTrip).DefaultIfEmpty().Min());

    // The time that the latest ticks took, as a multiple of their planned time. The longest tick is left out, since one pause does not make
    // a silo slow.
    private double Slowdown => _gaps.Count == SlowdownTicks ? (_gaps.Sum() - _gaps.Max()) / SlowdownTicks : 1;

    // Raises a peak delay to a new sample. The sample is capped at the delay that already gives the longest timeout, since after a long
    // pause the peak would otherwise take minutes to decay.
    private static double RaisePeak(double peak, double sample) => Math.Max(peak, Math.Min(sample, MaxTimeout / TimeoutPerDelay));

    /// <summary>Rule 6: returns a multiple of the current timeout, in ticks, but at most <see cref="MaxTimeout"/>.</summary>
    private int Timeouts(int count) => (int)Math.Min(count * Math.Max(MinTimeout, TimeoutPerDelay * PeakDelay), MaxTimeout);

    /// <param name="gap">The time since the last tick, as a multiple of the planned time.</param>
    private void MeasureDelay(double gap)
    {
        _lateness = RaisePeak(PeakDecayPerTick * _lateness, gap - 1);
        _gaps.Enqueue(gap);
        if (_gaps.Count > SlowdownTicks)
        {
            _gaps.Dequeue();
        }

        _shortestRoundTrip = null;
        foreach (var peer in _peers.Values)
        {
            peer.RoundTrip *= PeakDecayPerTick;
        }
    }
}
