using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Grains;

/// <summary>
/// Which silos a shard belongs to: rendezvous hashing (Thaler and Ravishankar 1998) over the active ones that have the ledger. The first
/// that is not demoted leads it, and the first two hold it. When a silo goes, only its own shards move, each to its standby.
/// </summary>
/// <remarks>
/// <para>Silos that lack a ledger's time zone rank behind all that have it, since they cannot begin a new day for its debit limits.</para>
/// <para>
/// Every silo computes it from its own view of the cluster. Two views differ for moments; then a shard has two leaders, which slows it down
/// but is safe.
/// </para>
/// </remarks>
internal sealed class ShardLocations(LedgerSilos silos)
{
    // About 25 MB. Most ranks in a full cache are those of ledgers that sleep by now.
    private const int MaxRanks = 100_000;

    private readonly ConcurrentDictionary<SiloAddress, SiloCalls> _calls = new();
    private volatile View _view = new([], null);
    private volatile SiloLayout _layout = new([], []);
    private volatile SiloAddress[] _demoted = [];
    private volatile SiloAddress[] _unreachable = [];
    private bool _hasCalled;
    private TaskCompletionSource _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Invoked at the first call to a shard after <see cref="ForgetCalls"/>.</summary>
    public Action? Called { get; set; }

    /// <inheritdoc cref="LedgerTimeZones.Find"/>
    /// <remarks>It is called only while the silos differ in their time zones.</remarks>
    public Func<string, string?> FindTimeZone { get; set; } = _ => null;

    /// <summary>The silos that lead no shard for now.</summary>
    public IReadOnlyList<SiloAddress> Demoted => _demoted;

    /// <summary>Completes at the next change of <see cref="Demoted"/>.</summary>
    public Task Moved => Volatile.Read(ref _moved).Task;

    /// <summary>This silo.</summary>
    public SiloAddress Here => silos.Here;

    /// <inheritdoc cref="LedgerSilos.HasOlder"/>
    public bool HasOlder => silos.HasOlder;

    /// <summary>The same instance until the holders of shards change.</summary>
    public SiloLayout Layout => _layout is var last && last.Is(silos.Active, _demoted) ? last : _layout = new(silos.Active, _demoted);

    /// <summary>The silo that leads a shard; null while the cluster has no active silo.</summary>
    /// <param name="shard">The key of its grain.</param>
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

        return silos.Active.Except(demoted).MaxBy(ScoringOf(shard, silos.TimeZones).ScoreOf) ?? ranking.First;
    }

    /// <summary>The silo that follows a shard; null if there is only one.</summary>
    /// <param name="shard">The key of its grain.</param>
    public SiloAddress? FollowerOf(string shard) =>
        RankingOf(shard) is (var first, { } second, _) ? second.Equals(LeaderOf(shard)) ? first : second : null;

    /// <summary>The silos for which <see cref="IsHeldHere"/> is true.</summary>
    /// <param name="shard">The key of its grain.</param>
    public IEnumerable<SiloAddress> HoldersOf(string shard)
    {
        var (first, second, _) = RankingOf(shard);
        return new[] { first, second, LeaderOf(shard) }.OfType<SiloAddress>().Distinct();
    }

    /// <summary>True if this silo leads a shard or follows it, or will as soon as it is active.</summary>
    /// <param name="shard">The key of its grain.</param>
    public bool IsHeldHere(string shard) => RankingOf(shard).IsHeld || Here.Equals(LeaderOf(shard));

    /// <summary>True if this silo would hold a shard beside these silos, while none is demoted.</summary>
    /// <param name="others">The silos. One at this silo's address does not count.</param>
    /// <param name="shard">The key of its grain.</param>
    public bool IsHeldAmong(IEnumerable<SiloAddress> others, string shard)
    {
        var scoring = ScoringOf(shard, silos.TimeZones);
        return others.Count(silo => scoring.Prefers(silo, Here)) < 2;
    }

    /// <summary>The refusal of a silo that does not reach a leader.</summary>
    public static UnavailableException NotReached(SiloAddress leader) =>
        new(UnavailableReason.NoQuorum, $"This silo does not reach {leader.Endpoint}, which leads shards.");

    /// <summary>Prepares a call to a shard's leader.</summary>
    /// <param name="shard">The key of its grain.</param>
    /// <param name="calls">The calls to that leader, through which the caller waits.</param>
    /// <returns>Why the call is refused; null if it is not.</returns>
    public UnavailableException? BeginCall(string shard, out SiloCalls calls)
    {
        // The calls first: a change of the lists that this call misses then abandons them.
        var leader = LeaderOf(shard);
        if (!Interlocked.Exchange(ref _hasCalled, true))
        {
            Called?.Invoke();
        }

        calls = _calls.GetOrAdd(leader ?? Here, _ => new());

        // No silo is active when the last one stops. Orleans would log each attempt to place the grain as an error.
        return leader is null ? new UnavailableException(UnavailableReason.Draining, $"No active silo can lead shard {shard}.")
            : _unreachable.Contains(leader) ? NotReached(leader) : null;
    }

    /// <summary>True if a call has begun since this was last asked.</summary>
    public bool ForgetCalls() => Interlocked.Exchange(ref _hasCalled, false);

    /// <summary>Counts a tick, and returns the silos with overdue or undelivered calls. Calls must not overlap.</summary>
    public SiloAddress[] TickCalls() => [.. _calls.Where(one => one.Value.Tick()).Select(one => one.Key)];

    /// <summary>Makes the callers of some silos stop waiting.</summary>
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

    /// <summary>Takes the result of the <see cref="FailoverRule"/>. Calls must not overlap.</summary>
    public void Avoid(SiloAddress[] demoted, SiloAddress[] unreachable)
    {
        var hasMoved = !demoted.SequenceEqual(_demoted);
        _demoted = demoted;
        _unreachable = unreachable;
        AbandonCalls(silo => demoted.Contains(silo) || unreachable.Contains(silo) || !silos.IsListed(silo));
        if (hasMoved)
        {
            // A demotion may end before anything has asked for its layout.
            _layout = new(silos.Active, demoted);
            Interlocked.Exchange(ref _moved, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    /// <summary>True if there are other silos that can take over this one's shards.</summary>
    public bool HasOthers => silos.Active.Any(silo => !silo.Endpoint.Equals(Here.Endpoint));

    /// <summary>Like <see cref="HasOthers"/>, but also true while an active silo has not said yet whether it has the ledger.</summary>
    public bool MayHaveOthers => HasOthers || !silos.KnowsAll;

    /// <summary>The silo for the slots that shards ask from here; null if there is none.</summary>
    /// <remarks>A leaving silo creates no more activations, so the last slots that its shards need are on another silo.</remarks>
    public SiloAddress? OfSlots => IsActive ? Here : silos.Active is [var other, ..] ? other : null;

    /// <summary>True while this silo takes part in the cluster.</summary>
    public bool IsActive => silos.IsActive;

    // Cached, since it takes a hash for each silo.
    private Ranking RankingOf(string shard)
    {
        var active = silos.Active;
        var view = _view;
        if (!ReferenceEquals(view.Active, active) || view.Count >= MaxRanks)
        {
            _view = view = new View(active, silos.TimeZones);
        }

        if (view.Ranks.TryGetValue(shard, out var ranking))
        {
            return ranking;
        }

        var scoring = ScoringOf(shard, view.TimeZones);
        ranking = Rank(active, scoring);
        if (scoring.IsFinal)
        {
            view.Ranks[shard] = ranking;
            view.Count++;
        }

        return ranking;
    }

    private Ranking Rank(IReadOnlyList<SiloAddress> active, Scoring scoring) =>
        active.OrderByDescending(scoring.ScoreOf).Take(2).ToArray() switch
        {
            [var first, var second] => new(first, second, IsHeld: !scoring.Prefers(second, Here)),
            var fewer => new(fewer.FirstOrDefault(), null, IsHeld: true),
        };

    private Scoring ScoringOf(string shard, SiloTimeZones? zones) => new(shard, zones, zones is null ? null : FindTimeZone(shard));

    /// <summary>Orders the silos for one shard.</summary>
    /// <param name="SiloZones">Null if time zones do not matter.</param>
    /// <param name="LedgerZone">Null if they do not matter, or while this silo has not read of the ledger.</param>
    private sealed record Scoring(string Shard, SiloTimeZones? SiloZones, string? LedgerZone)
    {
        public bool IsFinal => SiloZones is null || LedgerZone is not null;

        public bool Prefers(SiloAddress one, SiloAddress other) => ScoreOf(one).CompareTo(ScoreOf(other)) > 0;

        // The hash is of the endpoint, so that a restarted silo gets back the shards whose index is on its disk.
        public (bool HasZone, ulong Hash) ScoreOf(SiloAddress silo)
        {
            var lacksZone = LedgerZone is not null && SiloZones!.Lacks(silo, LedgerZone);
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{silo.Endpoint} {Shard}"));
            return (!lacksZone, BinaryPrimitives.ReadUInt64BigEndian(hash));
        }
    }

    private sealed record View(IReadOnlyList<SiloAddress> Active, SiloTimeZones? TimeZones)
    {
        public ConcurrentDictionary<string, Ranking> Ranks { get; } = new();

        // It may miss a concurrent addition. The dictionary's own count takes all its locks.
        public int Count { get; set; }
    }

    private readonly record struct Ranking(SiloAddress? First, SiloAddress? Second, bool IsHeld);
}
