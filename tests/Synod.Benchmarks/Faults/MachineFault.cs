namespace Synod.Benchmarks;

/// <summary>What happens to a machine, the victim. Its peer is the next machine of the list.</summary>
internal enum MachineFault
{
    /// <summary>SIGKILL. The machine stays down until the healing.</summary>
    Kill,

    /// <summary>SIGSTOP.</summary>
    Freeze,

    /// <summary>All packets between the victim and the other machines are lost.</summary>
    Cut,

    /// <summary>Every write to a file fails.</summary>
    FullDisk,

    /// <summary>All packets between the victim and its peer are lost.</summary>
    Link,

    /// <summary>The packets from the peer to the victim are lost.</summary>
    OneWay,

    /// <summary>As <see cref="Cut"/>, for the ports for votes only.</summary>
    VotePort,

    /// <summary>As <see cref="Cut"/>, for the ports for silos only.</summary>
    SiloPort,

    /// <summary>The victim stands still for 0.4 s of every 0.5 s.</summary>
    Slow,

    /// <summary>The victim's time of day is an hour off. When it is right again, another machine is killed.</summary>
    Clock,
}

/// <summary>One fault of one machine.</summary>
/// <param name="Name">Its row in the report.</param>
/// <param name="Fault">Its kind.</param>
/// <param name="Victim">The machine, from 0.</param>
/// <param name="Machines">How many machines there are.</param>
internal sealed record Strike(string Name, MachineFault Fault, int Victim, int Machines)
{
    /// <summary>The other end of a cut link.</summary>
    public int Peer => (Victim + 1) % Machines;

    /// <summary>A machine that the fault does not touch.</summary>
    public int Sound => (Victim + 2) % Machines;

    /// <summary>The machines whose shards the fault may move.</summary>
    public int[] Touched => Fault is MachineFault.Link or MachineFault.OneWay ? [Victim, Peer] : [Victim];

    /// <summary>All faults of a run, kind by kind. Victims rotate, because a silo that is demoted again soon rests twice as long.</summary>
    public static Strike[] Schedule(IEnumerable<MachineFault> kinds, int rounds, int machines) =>
    [
        .. kinds.SelectMany(kind => Enumerable.Repeat(kind, rounds))
            .SelectMany<MachineFault, (string Name, MachineFault Fault)>(
                kind => kind == MachineFault.Clock ? [($"{kind}", kind), ("Clock, Kill", MachineFault.Kill)] : [($"{kind}", kind)])
            .Select((step, number) => new Strike(step.Name, step.Fault, number % machines, machines)),
    ];
}
