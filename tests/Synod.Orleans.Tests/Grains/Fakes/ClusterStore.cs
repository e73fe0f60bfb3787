using System.Net;
using Synod.Engine.Hosts;
using Synod.Engine.Votes;
using Synod.Silo;
using Synod.Storage.Memory;

namespace Synod.Grains.Tests;

/// <summary>Where a cluster has its votes.</summary>
public enum StoreKind
{
    /// <summary>In grain storage, as on Azure's tables: slots are grains.</summary>
    GrainStorage,

    /// <summary>In the files of three machines, which reach each other by TLS.</summary>
    Machines,
}

/// <summary>The data that outlives all silos, and that several clusters may share. An index is each silo's own.</summary>
internal abstract class ClusterStore : IAsyncDisposable
{
    private int _silos;

    /// <summary>Votes or promises that went back, as far as the store watches for them.</summary>
    public virtual IEnumerable<string> Violations => [];

    public static async Task<ClusterStore> OpenAsync(StoreKind kind) =>
        kind == StoreKind.Machines ? await MachineDisks.OpenAsync() : new Disks();

    /// <summary>The ports of a silo that starts.</summary>
    public abstract ClusterPorts NewPorts();

    public abstract ValueTask DisposeAsync();

    /// <summary>The entropy of a silo that starts. Each silo gets another sequence, since proposers draw their ids from it.</summary>
    protected SeededEntropy NewEntropy() => new((Effort.Seed * 1_000) + Interlocked.Increment(ref _silos));
}

/// <summary>Grain storage in memory, with faults.</summary>
internal sealed class Disks(int acceptors = 3) : ClusterStore
{
    public VotesOnDisk[] Votes { get; } = [.. Enumerable.Range(1, acceptors).Select(number => new VotesOnDisk(number))];

    public TestSigner Signer { get; } = new();

    /// <summary>How far the clocks of silos that are started are ahead of the right time.</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>The warnings that the status shows for this store.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public override IEnumerable<string> Violations => Votes.SelectMany(votes => votes.Violations);

    public override ClusterPorts NewPorts() => new(new HostPorts(
        StoreAcceptors.Fixed(Votes), new FaultyShardIndex(), Signer, NewEntropy(), new WrongClock(ClockError), "test.example"))
    {
        Store = "test",
        CreateSlotStorage = number => Votes[number - 1],
        Warnings = () => Warnings,
    };

    public override ValueTask DisposeAsync()
    {
        Signer.Dispose();
        return default;
    }

    private sealed class WrongClock(TimeSpan ahead) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + ahead;
    }
}

/// <summary>Three machines in this process, on real sockets and files. Silos take them in turn.</summary>
internal sealed class MachineDisks(Scratch scratch, NodeStore[] machines) : ClusterStore
{
    private int _silos;

    public static async Task<MachineDisks> OpenAsync()
    {
        var scratch = new Scratch();
        var own = Enumerable.Range(0, 3).Select(_ => IPEndPoint.Parse("127.0.0.1:" + Ports.Free())).ToArray();
        var list = NodeList.Parse(string.Join<IPEndPoint>(',', own));
        Hosting.PemCheckpointSigner.Create(scratch["signing.key"]).Dispose();
        var opening = own.Select((address, i) => NodeStore.OpenAsync(
            new(list, address, scratch[$"{i}"], scratch["signing.key"]) { FailoverAfter = TimeSpan.FromHours(1) }, _ => { }, default));
        return new MachineDisks(scratch, await Task.WhenAll(opening));
    }

    public override ClusterPorts NewPorts()
    {
        var machine = machines[Interlocked.Increment(ref _silos) % machines.Length];
        var entropy = NewEntropy();
        return new(new HostPorts(machine.Acceptors, new FaultyShardIndex(), machine.Signer, entropy, TimeProvider.System, "test.example"))
        {
            Store = machine.Id,
            Format = machine,
            HasSharedStorage = false,
        };
    }

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(machines.Select(machine => machine.DisposeAsync().AsTask()));
        scratch.Dispose();
    }
}
