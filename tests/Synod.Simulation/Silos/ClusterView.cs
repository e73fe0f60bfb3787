using System.Security.Cryptography;
using System.Text;
using Synod.Engine.Hosts;
using Synod.Engine.Shards;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>One silo's view of the cluster: a membership list that lags, the real <see cref="FailoverRule"/>, and the placement.</summary>
internal sealed class ClusterView(SilosSimulation run, ClusterSilo self) : ISiloCluster
{
    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(0.5);

    private readonly SimRandom _random = run.World.Random.Fork();
    private readonly FailoverRule _rule = new(self.Address, Tick);
    private readonly Dictionary<ShardKey, ClusterSilo[]> _rankings = [];
    private TaskCompletionSource _moved = new();
    private ClusterSilo[] _demoted = [];
    private long _sent = -1;
    private QuorumProbe? _quorum;

    public ClusterSilo[] Active { get; private set; } = [.. run.Members];

    /// <summary>The addresses to which calls are open, once for each call.</summary>
    public List<string> Called { get; } = [];

    public bool HasDemotions => _demoted.Length > 0;

    public bool HasJoined { get; private set; }

    public bool IsDemoted => _demoted.Contains(self);

    public bool HasOthers => Active.Any(silo => silo.Name != self.Name);

    public bool MayHaveOthers => HasOthers;

    public object Layout { get; private set; } = new();

    public Task Moved => _moved.Task;

    public ClusterSilo LeaderOf(ShardKey shard) => RankingOf(shard).Except(_demoted).FirstOrDefault() ?? self;

    public bool Holds(ShardKey shard) => RankingOf(shard).Take(2).Contains(self) || Leads(shard);

    public bool Leads(ShardKey shard) => HasJoined && LeaderOf(shard) == self;

    public bool IsLedElsewhere(ShardKey shard) => HasJoined && LeaderOf(shard) != self;

    public Task ActivateAsync(ShardKey shard, CancellationToken cancellationToken) =>
        self.ServeAsync(shard, led => led.RunAsync(new VisitShard(), cancellationToken), isUse: false);

    public async Task RunAsync(Func<Task> work)
    {
        await Task.Yield();
        await work();
    }

    public void ReportStart(string message) => run.World.Log($"{self}: {message}");

    public void Leave() => self.Process.Run(self.StopAsync);

    /// <summary>Takes the place of this silo's predecessor in the list, and begins the heartbeats.</summary>
    public void Join()
    {
        run.Members.RemoveAll(silo => silo.Name == self.Name);
        run.Members.Add(self);
        (HasJoined, Active, Layout) = (true, [.. run.Members], new());
        _rankings.Clear();
        ReadMembers();
        OnTick(run.World.Now - Tick);
    }

    private static ulong ScoreOf(ClusterSilo silo, ShardKey shard) =>
        BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes($"{silo.Name} {shard}")));

    // It has this silo even before that is active.
    private ClusterSilo[] RankingOf(ShardKey shard) => _rankings.GetValueOrDefault(shard)
        ?? (_rankings[shard] = [.. Active.Prepend(self).DistinctBy(silo => silo.Name).OrderBy(silo => ScoreOf(silo, shard))]);

    // The list is in the store.
    private void ReadMembers()
    {
        if (run.HasMajority(self) && !Active.SequenceEqual(run.Members))
        {
            (Active, Layout) = ([.. run.Members], new());
            _rankings.Clear();
            run.World.Log($"{self} lists {string.Join(' ', Active.AsEnumerable())}");
        }

        run.World.Schedule(TimeSpan.FromSeconds(10 * _random.Fraction()), self.Process, ReadMembers);
    }

    private void OnTick(TimeSpan last)
    {
        var (now, timeout) = (run.World.Now, run.Options.AcceptorTimeout);
        var health = self.Shards.Health with { QuorumWait = _quorum?.Wait ?? TimeSpan.Zero, IsIdle = Called.Count == 0 };
        _rule.Suspect([.. Called.Distinct()]);
        _rule.Tick([.. Active.Where(silo => silo != self).Select(silo => silo.Address)], health.Excuse(timeout), now - last);
        Apply(_rule.IsBeatDue);
        _quorum = _rule.NeedsQuorumProbe ? _quorum ?? new QuorumProbe(self.Store, timeout, self.Process.Time) : null;
        _quorum?.Ask();
        run.World.Schedule(Tick, self.Process, () => OnTick(now));
    }

    private void Apply(bool isBeatDue)
    {
        var recipients = _rule.Recipients(isBeatDue, isListNew: _sent != _rule.Revision);
        _sent = _rule.Revision;
        foreach (var other in Active.Where(silo => recipients.Contains(silo.Address)))
        {
            SendBeat(other);
        }

        ClusterSilo[] demoted = [.. Active.Where(silo => _rule.Demoted.Any(one => one.Silo == silo.Address))];
        if (!demoted.SequenceEqual(_demoted))
        {
            run.World.Log($"{self} takes for demoted: {string.Join(' ', _rule.Demoted.Select(one => $"{one.Silo} ({one.Reason})"))}");
            (_demoted, Layout) = (demoted, new());
            run.World.Schedule(TimeSpan.Zero, self.Process, Interlocked.Exchange(ref _moved, new()).SetResult);
        }
    }

    private void SendBeat(ClusterSilo other)
    {
        if (!other.Process.IsAlive)
        {
            _rule.Failed(other.Address);
            return;
        }

        var (beat, start) = (_rule.Beat(self.Process.Time.GetUtcNow()), run.World.Now);
        other.View.Receive(self, theirs =>
        {
            other.Shards.NoteHeartbeat();
            theirs.Adopt(beat);
            var answer = theirs.Beat(other.Process.Time.GetUtcNow());
            Receive(other, own => own.Answered(other.Address, answer, run.World.Now - start, self.Process.Time.GetUtcNow()));
        });
    }

    // Not through the network's calls, which would fill the transcript.
    private void Receive(ClusterSilo from, Action<FailoverRule> change)
    {
        if (run.Network.IsCut(from.Name, self.Name))
        {
            return;
        }

        run.World.Schedule(TimeSpan.FromMilliseconds(5 * _random.Fraction()), self.Process, () =>
        {
            change(_rule);
            if (_sent != _rule.Revision)
            {
                Apply(isBeatDue: false);
            }
        });
    }
}
