using Synod.Engine.Shards;

namespace Synod.Simulation;

/// <summary>A silo that has nothing but its <see cref="FailoverRule"/>, its heartbeats, and the faults that the rule reacts to.</summary>
internal sealed class BeatingSilo
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly IReadOnlyList<BeatingSilo> _all;
    private readonly SimProcess _process;
    private Demotions _sent;
    private long _revision;
    private TimeSpan _lastTick;
    private Dictionary<string, BeatingSilo>? _others;
    private bool _hasOldMembers;

    public BeatingSilo(World world, string name, IReadOnlyList<BeatingSilo> all)
    {
        (_world, _random, _all, _process) = (world, world.Random.Fork(), all, new SimProcess(world, name, 1));
        Rule = new FailoverRule(name, Tick);
        (_sent, _lastTick) = (Rule.Newest, world.Now);
        world.Schedule(Tick * _random.Fraction(), _process, OnTick);
    }

    public string Name => _process.Name;

    public FailoverRule Rule { get; }

    /// <summary>The silos whose messages do not arrive here.</summary>
    public HashSet<BeatingSilo> DeafTo { get; } = [];

    /// <summary>True while connections to it are refused, as if it were killed. It does not tick then.</summary>
    public bool IsDown { get; set; }

    public bool HasFullDisk { get; set; }

    /// <summary>True while it has no client.</summary>
    public bool IsIdle { get; init; }

    /// <summary>Since when it reaches no acceptor; null while it does.</summary>
    public TimeSpan? VotesCutAt { get; set; }

    /// <summary>True while its periodic read gets no majority. It cannot read the membership table either.</summary>
    public bool LacksMajority { get; set; }

    public TimeSpan ClockError { get; set; }

    /// <summary>By how many ticks each of its steps is late at most.</summary>
    public double Starvation { get; set; }

    /// <summary>The silos to which it has overdue calls while they lead.</summary>
    public List<BeatingSilo> Overdue { get; } = [];

    public int Heartbeats { get; set; }

    /// <summary>How often it has taken itself off the list.</summary>
    public int Returns { get; private set; }

    private DateTimeOffset Clock => DateTimeOffset.UnixEpoch + _world.Now + ClockError;

    private Dictionary<string, BeatingSilo> Others => _others ??= _all.Where(silo => silo != this).ToDictionary(silo => silo.Name);

    public void StandStill(TimeSpan time) => _process.PausedUntil = _world.Now + time;

    /// <summary>Has it read the membership table at its next tick with a majority.</summary>
    public void NoteNewMembers() => _hasOldMembers = true;

    public override string ToString() => Name;

    private TimeSpan Delay() => Tick * Starvation * (0.5 + (_random.Fraction() / 2));

    private void OnTick()
    {
        if (!IsDown)
        {
            if (_hasOldMembers && !LacksMajority)
            {
                (_others, _hasOldMembers) = (null, false);
            }

            // A demoted silo leads nothing, so only its followers show a fault. A turn has several steps.
            var turn = Rule.IsDemoted ? default : (_world.Now - VotesCutAt) ?? 5 * Delay();
            var failure = HasFullDisk && !Rule.IsDemoted ? "The disk is full." : null;
            var health = new ShardsHealth(failure, turn, FollowsAll: !Rule.IsDemoted || (!HasFullDisk && VotesCutAt is null));
            health = health with { QuorumWait = LacksMajority ? TimeSpan.FromMinutes(1) : default };
            Rule.Suspect([.. Overdue.Select(silo => silo.Name).Where(silo => !Rule.Newest.Has(silo))]);
            Rule.Tick(Others.Keys, health with { IsIdle = IsIdle, LacksMajority = LacksMajority }, _world.Now - _lastTick);
            Returns += _sent.Has(Name) && !Rule.Newest.Has(Name) ? 1 : 0;
            Beat(Rule.IsBeatDue);
        }

        _lastTick = _world.Now;
        _world.Schedule(Tick + Delay(), _process, OnTick);
    }

    private void Beat(bool isDue)
    {
        var isListNew = _revision != Rule.Revision;
        _revision = Rule.Revision;
        if (!ReferenceEquals(_sent, Rule.Newest))
        {
            _sent = Rule.Newest;
            _world.Log($"{Name} has list {_sent.Version}: {string.Join(' ', _sent.Silos.Select(one => $"{one.Silo} ({one.Reason})"))}");
        }

        var (beat, start) = (Rule.Beat(Clock), _world.Now);
        foreach (var other in Rule.Recipients(isDue, isListNew).Select(name => Others[name]))
        {
            Heartbeats++;
            if (other.IsDown)
            {
                Rule.Failed(other.Name);
                continue;
            }

            other.Receive(this, () =>
            {
                other.Rule.Adopt(beat);
                var answer = other.Rule.Beat(other.Clock);
                Receive(other, () => Rule.Answered(other.Name, answer, _world.Now - start, Clock));
            });
        }
    }

    private void Receive(BeatingSilo from, Action handle) => _world.Schedule((Tick * _random.Fraction() / 4) + Delay(), _process, () =>
    {
        if (!IsDown && !DeafTo.Contains(from))
        {
            handle();
            if (_revision != Rule.Revision)
            {
                Beat(isDue: false);
            }
        }
    });
}
