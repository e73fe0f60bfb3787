using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Grains;

/// <summary>
/// Computes which silo leads each shard, and which is its standby. Rendezvous hashing (Thaler and Ravishankar 1998) ranks the active silos
/// for each shard. The first two keep the shard's state, and the first that is not demoted leads it. When a silo leaves, only its own
/// shards move, each to its standby.
/// </summary>
/// <remarks>
/// Every silo computes this from its own view of the cluster. While two views differ, a shard can have two leaders, which is slow but safe.
/// </remarks>
internal sealed class ShardLocations(LedgerSilos silos)
{
    // The most shards whose ranking of silos is cached, which takes about 25 MB. A full cache is discarded, since most of its entries are
    // for ledgers that were closed as idle.
    private const int MaxRanks = 100_000;

    private readonly ConcurrentDictionary<SiloAddress, SiloCalls> _calls = new();
    private volatile View _view = new([]);
    private volatile SiloLayout _layout = new([], []);
    private volatile SiloAddress[] _demoted = [];
    private volatile SiloAddress[] _unreachable = [];
    private bool _hasCalled;
    private TaskCompletionSource _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Invoked at the first call to a shard after <see cref="ForgetCalls"/>.</summary>
    public Action? Called { get; set; }

    /// <summary>The silos that lead no shard for now.</summary>
    public IReadOnlyList<SiloAddress> Demoted => _demoted;

    /// <summary>Completes at the next change of <see cref="Demoted"/>.</summary>
    public Task Moved => Volatile.Read(ref _moved).Task;

    /// <summary>This silo.</summary>
    public SiloAddress Here => silos.Here;

    /// <summary>
    /// The current active and demoted silos. The same instance is returned until they change, so a caller can compare references.
    /// </summary>
    public SiloLayout Layout => _layout is var last && last.Is(silos.Active, _demoted) ? last : _layout = new(silos.Active, _demoted);

    /// <summary>Returns the silo that leads a shard; null while the cluster has no active silo.</summary>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    public SiloAddress? LeaderOf(string shard)
    {
        var ranking = RankingOf(shard);
        var demoted = _demoted;
        if (ranking.Second is null || !demoted.Contains(ranking.First!))
        {
            return ranking.First;
        }

        if (!demoted.Contains(ranking.Second))
        {
            return ranking.Second;
        }

        return silos.Active.Except(demoted).MaxBy(silo => ScoreOf(silo, shard)) ?? ranking.First;
    }

    /// <summary>Returns a shard's standby silo; null if the cluster has fewer than two active silos.</summary>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    public SiloAddress? StandbyOf(string shard) =>
        RankingOf(shard) is (var first, { } second, _) ? second.Equals(LeaderOf(shard)) ? first : second : null;

    /// <summary>Returns the silos that keep a shard's state: the two that rank first, and the leader if it is neither of them.</summary>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    public IEnumerable<SiloAddress> HoldersOf(string shard)
    {
        var (first, second, _) = RankingOf(shard);
        return new[] { first, second, LeaderOf(shard) }.OfType<SiloAddress>().Distinct();
    }

    /// <summary>Returns true if this silo is a shard's leader or standby, or will be as soon as it is active.</summary>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    public bool IsHeldHere(string shard) => RankingOf(shard).IsHeld || Here.Equals(LeaderOf(shard));

    /// <summary>
    /// Returns true if this silo would be a shard's leader or standby in a cluster with the given silos, if none is demoted.
    /// </summary>
    /// <param name="others">The other silos. A silo at this silo's own address is ignored.</param>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    public bool IsHeldAmong(IEnumerable<SiloAddress> others, string shard)
    {
        var own = ScoreOf(Here, shard);
        return others.Count(silo => ScoreOf(silo, shard) > own) < 2;
    }

    /// <summary>Returns the error with which this silo refuses a call because it cannot reach the shard's leader.</summary>
    public static UnavailableException NotReached(SiloAddress leader) =>
        new(UnavailableReason.NoQuorum, $"This silo does not reach {leader.Endpoint}, which leads shards.");

    /// <summary>
    /// Checks that a call to a shard's leader may be sent, and provides the <see cref="SiloCalls"/> tracker through which the caller must
    /// await that call.
    /// </summary>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    /// <param name="calls">Tracks the calls to the leader's silo, and ends their waits if that silo fails.</param>
    /// <returns>Why the call is refused; null if it is not.</returns>
    public UnavailableException? BeginCall(string shard, out SiloCalls calls)
    {
        // Get the tracker of calls to the leader before reading _unreachable. If the leader becomes unreachable after that read, the method
        // Avoid then finds the tracker, and ends the wait for this call.
        var leader = LeaderOf(shard);
        if (!Interlocked.Exchange(ref _hasCalled, true))
        {
            Called?.Invoke();
        }

        calls = _calls.GetOrAdd(leader ?? Here, _ => new());

        // There is no leader while the last silo stops. Refuse the call here, or Orleans would log each attempt to place the grain as an
        // error.
        return leader is null ? new UnavailableException(UnavailableReason.Draining, $"No active silo can lead shard {shard}.")
            : _unreachable.Contains(leader) ? NotReached(leader) : null;
    }

    /// <summary>Returns true if a call to a shard has begun since this method last ran, and resets that flag.</summary>
    public bool ForgetCalls() => Interlocked.Exchange(ref _hasCalled, false);

    /// <summary>
    /// Counts one tick of the failure detector, and returns the silos to which calls are overdue or were not delivered. Do not call it
    /// concurrently.
    /// </summary>
    public SiloAddress[] TickCalls() => [.. _calls.Where(one => one.Value.Tick()).Select(one => one.Key)];

    /// <summary>Ends the waits for all calls to the silos that match the predicate, so that the callers can resend them.</summary>
    public void AbandonCalls(Func<SiloAddress, bool> isLost)
    {
        foreach (var silo in _calls.Keys.Where(isLost))
        {
            if (_calls.TryRemove(silo, out var calls))
            {
                calls.Abandon();
            }
        }
    }

    /// <summary>
    /// Applies the result of the <see cref="FailoverRule"/>: demoted silos lose their shards, and calls to unreachable leaders are refused.
    /// Do not call it concurrently.
    /// </summary>
    public void Avoid(SiloAddress[] demoted, SiloAddress[] unreachable)
    {
        var hasMoved = !demoted.SequenceEqual(_demoted);
        _demoted = demoted;
        _unreachable = unreachable;
        AbandonCalls(silo => demoted.Contains(silo) || unreachable.Contains(silo) || !silos.IsListed(silo));
        if (hasMoved)
        {
            // Replace the layout now, and not at its next read. Otherwise a demotion that ends before that read would never show as a
            // change of the layout.
            _layout = new(silos.Active, demoted);
            Interlocked.Exchange(ref _moved, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    /// <summary>True if there are other silos that can take over this one's shards.</summary>
    public bool HasOthers => silos.Active.Any(silo => !silo.Endpoint.Equals(Here.Endpoint));

    /// <summary>Like <see cref="HasOthers"/>, but also true while it is unknown whether some active silo hosts Synod.</summary>
    public bool MayHaveOthers => HasOthers || !silos.KnowsAll;

    /// <summary>The silo that hosts the slot grains which this silo's shards call; null if no silo is active.</summary>
    /// <remarks>
    /// That is normally this silo. But a leaving silo creates no more activations, so its shards write their last votes through another
    /// silo.
    /// </remarks>
    public SiloAddress? OfSlots => IsActive ? Here : silos.Active is [var other, ..] ? other : null;

    /// <summary>True while this silo takes part in the cluster.</summary>
    public bool IsActive => silos.IsActive;

    // Returns the two silos that rank first for a shard. The result is cached, since computing it takes a hash for each silo.
    private Ranking RankingOf(string shard)
    {
        var active = silos.Active;
        var view = _view;
        if (!ReferenceEquals(view.Active, active) || view.Count >= MaxRanks)
        {
            _view = view = new View(active);
        }

        if (view.Ranks.TryGetValue(shard, out var ranking))
        {
            return ranking;
        }

        ranking = Rank(active, shard);
        view.Ranks[shard] = ranking;
        view.Count++;
        return ranking;
    }

    private Ranking Rank(IReadOnlyList<SiloAddress> active, string shard) =>
        active.OrderByDescending(silo => ScoreOf(silo, shard)).Take(2).ToArray() switch
        {
            [var first, var second] => new(first, second, IsHeld: ScoreOf(Here, shard) >= ScoreOf(second, shard)),
            var fewer => new(fewer.FirstOrDefault(), null, IsHeld: true),
        };

    // The silo with the highest score ranks first. Only the endpoint is hashed, without the silo's generation, so a restarted silo gets
    // back the shards whose index is on its disk.
    private static ulong ScoreOf(SiloAddress silo, string shard) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{silo.Endpoint} {shard}")));

    private sealed record View(IReadOnlyList<SiloAddress> Active)
    {
        public ConcurrentDictionary<string, Ranking> Ranks { get; } = new();

        // Roughly the number of cached rankings: it may miss a concurrent addition. Ranks.Count is exact, but takes all the dictionary's
        // locks.
        public int Count { get; set; }
    }

    private readonly record struct Ranking(SiloAddress? First, SiloAddress? Second, bool IsHeld);
}
