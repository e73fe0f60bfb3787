namespace Synod.Simulation;

/// <summary>What a run is made of. The same options give the same run.</summary>
/// <param name="Seed">Everything else is drawn from it.</param>
public sealed record RunOptions(ulong Seed)
{
    /// <summary>True for three machines without a ledger: their first start, a replicated value, and lost disks.</summary>
    public bool IsOfMachines { get; init; }

    /// <summary>True for a follower of two sources, of which one is a fork of the other.</summary>
    public bool IsOfFollowers { get; init; }

    /// <summary>True for the world of restores and promotions.</summary>
    public bool IsOfSetbacks { get; init; }

    /// <summary>True for forked servers that ask the same witnesses.</summary>
    public bool IsOfWitnesses { get; init; }

    /// <summary>True for silos that have nothing but the rule that demotes them.</summary>
    public bool IsOfFailover { get; init; }

    /// <summary>True for whole members of a consortium, whose list changes.</summary>
    public bool IsOfConsortium { get; init; }

    /// <summary>True if the acceptors change while the run goes on.</summary>
    public bool ChangesSets { get; init; }

    /// <summary>Classes of faults that are left out (<see cref="FaultMix.Without"/>).</summary>
    public IReadOnlyList<string> Without { get; init; } = [];

    /// <summary>How many clients at most; null for as many as the seed draws.</summary>
    public int? MaxClients { get; init; }

    /// <summary>How many operations a client at most; null for as many as the seed draws.</summary>
    public int? MaxOperations { get; init; }

    /// <summary>The command line that repeats the run, with the transcript.</summary>
    public string Command => string.Concat(
        "dotnet run -c Release --project tests/Synod.Simulation -- --seed ",
        Seed.ToString(System.Globalization.CultureInfo.InvariantCulture),
        IsOfMachines ? " --machines" : "",
        IsOfSetbacks ? " --setbacks" : "",
        IsOfWitnesses ? " --witnesses" : "",
        IsOfFollowers ? " --followers" : "",
        IsOfFailover ? " --failover" : "",
        IsOfConsortium ? " --consortium" : "",
        ChangesSets ? " --sets" : "",
        string.Concat(Without.Select(name => $" --without {name}")),
        MaxClients is { } clients ? $" --clients {clients}" : "",
        MaxOperations is { } operations ? $" --operations {operations}" : "",
        " --transcript");

    /// <summary>True to keep the transcript's lines.</summary>
    public bool KeepTranscript { get; init; }
}

/// <summary>What became of a run.</summary>
/// <param name="Options">What it was made of.</param>
/// <param name="Topology">What was deployed.</param>
/// <param name="Faults">Its mix of faults.</param>
/// <param name="Steps">How many things happened.</param>
/// <param name="Duration">The virtual time that it took.</param>
/// <param name="Blocks">How many blocks were chosen.</param>
/// <param name="Answers">How many calls were answered.</param>
/// <param name="Transcript">What happened.</param>
/// <param name="Failure">What was found; null for nothing.</param>
public sealed record RunResult(
    RunOptions Options, Topology Topology, FaultMix Faults, long Steps, TimeSpan Duration, int Blocks, int Answers,
    Transcript Transcript, SimulationFailedException? Failure);
