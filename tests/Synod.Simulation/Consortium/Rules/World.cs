namespace Synod.Consensus.Simulation;

/// <summary>
/// One seed: 4, 7 or 10 members decide three slots, on one thread and in virtual time. For a while the network loses, delays and cuts, and
/// honest members crash. Faulty members lie to the end. Signatures are not computed: a faulty member makes ballots only in the names of
/// faulty ones.
/// </summary>
internal sealed class World
{
    public const ulong Slots = 3;

    private const double TimeoutSeconds = 900;

    private readonly PriorityQueue<Action, (double Time, long Order)> _events = new();
    private readonly List<Process> _processes = [];
    private readonly HashSet<int> _faulty = [];
    private readonly double _healed;
    private readonly double _loss;
    private readonly double _delay;
    private readonly double _crashes;
    private readonly double _withheld;
    private readonly Forger? _forger;
    private long _order;
    private ulong _blocks;

    // Members whose bit is set are cut off from the others.
    private int _cut;

    public World(int seed, bool hasTooManyFaulty)
    {
        Random = new Random(seed);
        Committee = new Committee(Pick(4, 4, 4, 4, 4, 4, 4, 7, 7, 10));
        var faulty = hasTooManyFaulty ? Committee.MaxFaulty + 1 : Chance(0.8) ? Committee.MaxFaulty : Random.Next(Committee.MaxFaulty);
        while (_faulty.Count < faulty)
        {
            _faulty.Add(Random.Next(Committee.Members));
        }

        Referee = new Referee(Committee.Members, _faulty);
        (_healed, _loss, _delay) = (Pick(0, 10, 30, 60), Pick(0, 0.1, 0.3, 0.5, 0.8), Pick(0.03, 0.5, 1.5, 4));
        (_crashes, _withheld) = (Pick(0, 0, 0.03, 0.2), Pick(0, 0, 0.5, 0.9, 1));
        var (hasTwins, side) = (Chance(0.5), Random.Next(1 << Committee.Members));
        _forger = faulty > 0 && Chance(0.6) ? new Forger(this, [.. _faulty]) : null;
        for (var member = 0; member < Committee.Members; member++)
        {
            // Twins are two honest programs with one key, each connected to different members.
            var isTwin = hasTwins && _faulty.Contains(member);
            _processes.Add(new Process(this, member, _faulty.Contains(member), !isTwin && (side >> member & 1) == 1, isTwin));
            _processes.AddRange(isTwin ? [new Process(this, member, isFaulty: true, side: true, isTwin)] : []);
        }
    }

    public Random Random { get; }

    public Committee Committee { get; }

    public Referee Referee { get; }

    private double Now { get; set; }

    private bool IsHealed => Now >= _healed;

    public Referee Run()
    {
        var honest = _processes.FindAll(process => !process.IsFaulty);
        _processes.ForEach(process => After(Random.NextDouble(), process.Start));
        After(0, () => Disturb(honest));
        while (!Referee.Failed.Contains(Referee.OneBlockASlot) && honest.Exists(process => process.Height < Slots)
            && _events.TryDequeue(out var action, out var at))
        {
            Now = at.Time;
            action();
            if (Now > _healed + TimeoutSeconds)
            {
                Referee.Failed.Add(Referee.Progress);
                break;
            }
        }

        return Referee;
    }

    public bool Chance(double probability) => Random.NextDouble() < probability;

    public T Pick<T>(params ReadOnlySpan<T> choices) => choices[Random.Next(choices.Length)];

    public void After(double seconds, Action action) => _events.Enqueue(action, (Now + seconds, _order++));

    /// <summary>The content of a block that was never proposed before.</summary>
    public byte[] NewContent() => BitConverter.GetBytes(++_blocks);

    /// <summary>True if an honest member crashes now, in the middle of its work.</summary>
    public bool Crashes(Process process) => !process.IsFaulty && !IsHealed && Chance(_crashes / 4);

    /// <summary>Often cuts the first member that decides a slot off, so that the others go on to later rounds without it.</summary>
    public void Decided(Process process, IReadOnlyList<MemberVote> decision)
    {
        _cut = Referee.Height == process.Height && Chance(0.5) ? 1 << process.Member : _cut;
        Referee.Decided(process.Height + 1, decision);
    }

    public void Broadcast(Process sender, object message) => _processes.ForEach(receiver => Send(sender, receiver, message));

    public void Send(Process sender, Process receiver, object message)
    {
        _forger?.Overhear(message);
        if (sender.Member != receiver.Member && !((sender.IsTwin || receiver.IsTwin) && sender.Side != receiver.Side)
            && !(sender.IsFaulty && !receiver.IsFaulty && Chance(_withheld)))
        {
            Deliver(sender, receiver, message);
        }
    }

    /// <summary>Sends a forged message in a faulty member's name, to some members.</summary>
    public void Inject(int member, object message)
    {
        var sender = _processes.Find(process => process.Member == member)!;
        foreach (var receiver in _processes.Where(process => !process.IsFaulty && Chance(0.4)))
        {
            Deliver(sender, receiver, message);
        }
    }

    private void Deliver(Process sender, Process receiver, object message)
    {
        if (IsHealed || (!Chance(_loss) && (_cut >> sender.Member & 1) == (_cut >> receiver.Member & 1)))
        {
            After(Random.NextDouble() * (IsHealed ? 0.03 : _delay), () => receiver.Receive(sender, message));
        }
    }

    private void Disturb(List<Process> honest)
    {
        After(Random.NextDouble(), () => Disturb(honest));
        _cut = Chance(0.9) ? _cut : Chance(0.7) ? 0 : Random.Next(1 << Committee.Members);
        _forger?.Forge(honest[Random.Next(honest.Count)].Height + 1);
        foreach (var process in honest.Where(process => Crashes(process) || Crashes(process)))
        {
            process.Crash();
        }

        // The worst case of a strong read: the honest members' current answers, and 0 from every faulty member.
        var answers = honest.Select(process => process.NewestSlot).Concat(_faulty.Select(_ => 0ul));
        Referee.Require(Referee.Height == 0 || !Committee.IsCurrent(Referee.Height - 1, answers), Referee.FreshReads);
    }
}
