using Synod.Consensus;
using Synod.Engine.Consortium;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// One run of whole members, with signatures, journals and a ledger. They change their list once or twice while clients pay: as planned,
/// or after a stop.
/// </summary>
internal sealed class ConsortiumSimulation
{
    private static readonly string[] Names = ["acme", "bolt", "cargo", "delta", "echo", "fox", "golf", "hotel", "india", "jet"];

    private readonly SimRandom _random;
    private readonly Dictionary<string, SimKeys> _presentKeys = [];
    private readonly List<SimKeys> _keys = [];
    private SimMember[] _members;
    private MemberList _list;
    private string? _history;
    private int _named;

    private ConsortiumSimulation(RunOptions options)
    {
        World = options.NewWorld();
        (_random, Wires, Checker) = (World.Random.Fork(), new MemberWires(this), new MemberChecker(World));
        Heap = new SimHeap(World, () => options.Seed % 4 == 3 ? DiskFailure : 0);
        _members = NewMembers(_random.Chance(0.05) ? 7 : 4);
        _list = ListOf(_members, renewed: [], _random.Between(1, 2));
    }

    public World World { get; }

    public MemberWires Wires { get; }

    public MemberChecker Checker { get; }

    /// <summary>The members' heap. In every fourth seed, it runs out in a commit as often as a disk fails.</summary>
    public SimHeap Heap { get; }

    /// <summary>The chance that a step of a member's disk fails.</summary>
    public double DiskFailure { get; private set; }

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new ConsortiumSimulation(options);
        try
        {
            run.RunPhases();
        }
        catch (SimulationFailedException failure)
        {
            run.World.Fail(failure);
        }

        var topology = new Topology(1, run._named, 1, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        return new RunResult(
            options, topology, FaultMix.None, run.World.Steps, run.World.Now, run.Checker.Blocks, run.Checker.Payments,
            run.World.Transcript, run.World.Failure);
    }

    public SimKeys KeyOf(MemberList list, string name) =>
        _keys.Single(key => key.PublicKey.Span.SequenceEqual(list.Members[list.NumberOf(name)].Key.PublicKey.Span));

    private static Task<ConsortiumView?> ChangeAsync(LocalLedgers ledgers, MemberList? next, bool isAfterStop) =>
        ledgers.RunAsync(Topology.Ledger, new ChangeMembers(next?.ToString(), isAfterStop), CancellationToken.None).AsTask();

    private void RunPhases()
    {
        var first = _list;
        Array.ForEach(_members, member => member.JoinAnew(new Membership(member.Name, first)));
        Settle();
        for (var changes = _random.Pick([1, 1, 1, 2]); changes > 0 && Checker.Handovers is not [.., { LiarStays: true }]; changes--)
        {
            _history = _members[0].Shard!.Read(state => state.Signers.ToTrustedKeys());
            (Wires.Loss, DiskFailure) = (_random.Pick([0, 0, 0.03, 0.1]), _random.Pick([0, 0, 0.01, 0.04]));
            _random.Pick<Action>([ChangeAsPlanned, ChangeAfterStop])();
        }

        Checker.CheckEnd(first);
    }

    private void ChangeAsPlanned()
    {
        var shuffled = Shuffle(_members);
        var faulty = shuffled[_random.Pick([0, 3])];
        SimMember[] staying = shuffled.Length > 4 ? shuffled[..4] : shuffled[.._random.Pick([2, 3, 3, 4, 4])];
        var count = staying.Length == _members.Length && _random.Chance(0.3) ? 7 : 4;
        var members = Shuffle([.. staying, .. NewMembers(count - staying.Length)]);
        var next = ListOf(members, renewed: [shuffled[1]], version: 2);
        var handover = Begin(new Handover(_list, members, IsAfterStop: false, LiarStays: false), next);
        var fault = _random.Pick(["is honest", "lies", "loses its disk", "forgets its vote", "hesitates"]);
        World.Log($"{faulty.Name} {fault}");
        if (fault == "lies")
        {
            Wires.Tamper = new Liar(this, faulty, _list, next).InPlannedChange;
            Checker.Forgers.Add(faulty);
        }
        else if (fault == "loses its disk")
        {
            faulty.JoinAnew(new Membership(faulty.Name, _list) { Trust = _history });
        }
        else if (fault == "hesitates")
        {
            faulty.Commands.Enqueue(ledgers => ChangeAsync(ledgers, next, isAfterStop: false));
            faulty.Commands.Enqueue(ledgers => IsTakenAsync(ChangeAsync(ledgers, null, isAfterStop: false)));
        }

        Array.ForEach(_members, member => member.Commands.Enqueue(ledgers => ChangeAsync(ledgers, next, isAfterStop: false)));
        (_random.Pick(_members).Payments, _random.Pick(members).Payments) = (2, 2);
        if (fault == "forgets its vote")
        {
            // The first slot of the new list stays open until the member is back. All others must be able to vote: one fault is the limit.
            Wires.Holds = letter => letter.List.Hash == next.Hash && letter.Message is MemberMessage.Cast;
            Require(() => members.All(member => member.Folder.Records.Count > 0 && handover.Kept.ContainsKey(member.Name)
                && member.Folder.Documents.ContainsKey(IMemberJournal.FirstSlot)));
            shuffled[0].LoseBallots();
            Pass(3);
            Wires.Release();
        }

        Finish(members, next);
    }

    private void ChangeAfterStop()
    {
        // Only one member learns the decision of the next block.
        var (old, shuffled) = (_list, Shuffle(_members));
        var knower = shuffled[_random.Pick([0, 0, 1, 2, 3])];
        Wires.Holds = letter => letter.List.Hash == old.Hash && letter.To != knower.Name && letter.Message switch
        {
            MemberMessage.Cast cast => letter.From == knower.Name || cast.Ballot.Kind == VoteKind.Final,
            var other => other is MemberMessage.Decided && letter.From == knower.Name,
        };
        _random.Pick([knower, shuffled[3]]).Payments = 2;
        Pass(_random.Fraction());

        // More than f fail.
        var (faulty, fault) = (shuffled[0], _random.Pick(["forgets", "forgets", "is gone", "lies and leaves", "lies and stays"]));
        var members = fault is "forgets" or "lies and stays" ? shuffled : Shuffle([.. shuffled[1..], .. NewMembers(1)]);
        var careless = ListOf(members, renewed: shuffled[..^2], version: 2);
        var next = ListOf(members, renewed: shuffled[^2..], _random.Between(1, 2));
        var handover = Begin(new Handover(old, members, IsAfterStop: true, LiarStays: fault == "lies and stays"), next);
        World.Log($"{faulty.Name} {fault}");
        Wires.Tamper = fault == "forgets" ? null
            : fault == "is gone" ? letter => letter.From == faulty.Name ? [] : [letter]
            : new Liar(this, faulty, old, next).AfterStop;
        foreach (var member in shuffled[(fault == "forgets" ? 0 : 1)..(shuffled.Length - old.Quorum + 1)])
        {
            _random.Pick<Action>([member.LoseBallots, () => member.JoinAnew(new Membership(member.Name, old) { Trust = _history })])();
        }

        // At times the operators try a list first in which two members keep their keys.
        var isCareless = fault == "forgets" && _random.Chance(0.3);
        foreach (var member in members.Intersect(_members))
        {
            member.Commands.Enqueue(async ledgers => _ = isCareless && await IsTakenAsync(ChangeAsync(ledgers, careless, isAfterStop: true))
                ? null
                : await ChangeAsync(ledgers, next, isAfterStop: true));
        }

        // The ballots that were held back arrive at last: at any time, or just when the first member signs.
        Pass(_random.Pick([3 * _random.Fraction(), 10]), until: () => handover.Kept.Count > 0);
        Wires.Release();
        if (handover.LiarStays)
        {
            Pass(10, until: () => members.Count(member => IsAt(member, next)) >= next.Quorum);
            return;
        }

        // If the faulty member took part again, the ledger could decide, and the others would refuse to stop.
        Require(() => handover.Signed is not null);
        Finish(members, next);
    }

    private static async Task<bool> IsTakenAsync(Task command)
    {
        try
        {
            await command;
            return true;
        }
        catch (RefusedException)
        {
            return false;
        }
    }

    private static bool IsAt(SimMember member, MemberList list) => member.Folder.Membership?.List.Hash == list.Hash
        && member.Shard?.Read(state => state.Signers.Members?.Hash) == list.Hash;

    private Handover Begin(Handover handover, MemberList next)
    {
        World.Log($"{(handover.IsAfterStop ? "after a stop" : "planned")}: {string.Join(' ', next.Members.Select(one => one.Name))}");
        Checker.Handovers.Add(handover);
        foreach (var newcomer in handover.Members.Except(_members))
        {
            newcomer.JoinAnew(new Membership(newcomer.Name, next) { Trust = _history });
        }

        return handover;
    }

    private void Finish(SimMember[] members, MemberList next)
    {
        Pass(10, until: () => members.All(member => IsAt(member, next)));
        (Wires.Tamper, Wires.Loss, DiskFailure) = (null, 0, 0);
        var left = _members.Except(members).ToList();
        (_members, _list) = (members, next);
        _random.Pick(members).Payments++;
        Settle();
        left.ForEach(member => member.Process!.Crash());
    }

    private void Settle() => Require(() => _members.All(member =>
        member is { Payments: 0, Commands.Count: 0 } && IsAt(member, _list) && member.Shard!.Status.Height > 1
        && member.Shard.Consortium!.Members.All(one => one.TakesPart)));

    private SimMember[] NewMembers(int count) => [.. Enumerable.Range(0, count).Select(_ => new SimMember(this, Names[_named++]))];

    private SimMember[] Shuffle(SimMember[] members) => [.. members.OrderBy(_ => _random.Next())];

    private MemberList ListOf(SimMember[] members, SimMember[] renewed, int version)
    {
        foreach (var member in members.Where(member => renewed.Contains(member) || !_presentKeys.ContainsKey(member.Name)))
        {
            _keys.Add(_presentKeys[member.Name] = new SimKeys(_keys.Count + 1));
        }

        return MemberList.Parse(
            $"synod members {version}\nledger sim.example/{Topology.Ledger}/0 2020-01-01T00:00:00Z\n"
            + string.Concat(members.Select(one => MemberList.LineOf(one.Name, one.Name + ":1", _presentKeys[one.Name].PublicKey.Span)
                + $"\nissuer {one.Asset} {one.Name}\n")));
    }

    /// <returns>False if the time was over first.</returns>
    private bool Pass(double seconds, Func<bool>? until = null)
    {
        var isReached = World.RunUntil(until ?? (() => false), World.Now + TimeSpan.FromSeconds(seconds));
        return World.Failure is { } failure ? throw failure : isReached;
    }

    // Asking at every step would cost more than the steps.
    private void Require(Func<bool> condition)
    {
        if (!Pass(120, () => World.Steps % 16 == 0 && condition()))
        {
            var warnings = _members.SelectMany(member => member.Ledgers!.Warnings.Select(warning => $"\n{member.Name}: {warning}"));
            throw new SimulationFailedException(Checkers.Progress, "The members do not get on." + string.Concat(warnings));
        }
    }
}
