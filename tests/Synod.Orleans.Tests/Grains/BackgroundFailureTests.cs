using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Gateway.Tests;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Grains.Tests;

/// <summary>A port throws an exception that its loop does not expect. A server and a silo report it alike, and go on serving.</summary>
public sealed class BackgroundFailureTests : IDisposable
{
    private readonly LogSink _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_server_shows_a_throwing_port_in_its_log_and_status()
    {
        await using var disks = new Disks(1);
        using var logs = new LoggerFactory([_log]);
        var broken = Break(disks.NewPorts());
        var acceptors = StoreAcceptors.Fixed([new MemorySlotStore()]);
        var ports = new HostPorts(acceptors, broken.Index, broken.Signer, broken.Entropy, broken.Time, broken.OriginPrefix)
        {
            Mending = broken.Mending,
        };
        await using var server = new LocalLedgers(ports, new ShardOptions(), logs);
        await server.StartAsync(default);

        await AssertReportsAsync(server);
        await server.DrainAsync();
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_silo_shows_a_throwing_port_in_its_log_and_status()
    {
        await using var disks = new Disks(1);
        await using var cluster = await LedgerCluster.StartAsync(
            disks, silos: 1, losesNoSilo: true,
            configure: silo => silo.Services.AddSingleton(Break(disks.NewPorts())).AddLogging(logs => logs.AddProvider(_log)));

        await AssertReportsAsync(cluster.Silos[0].ServiceProvider.GetRequiredService<ILedgerService>());
    }

    private static ClusterPorts Break(ClusterPorts ports) =>
        ports with { Mending = new RepairPorts(() => [], new BrokenNotes(), ports.Entropy, ports.Time) };

    private async Task AssertReportsAsync(ILedgerService service)
    {
        const string Stopped = "The background task 'mending' has stopped until a restart. A bug.";
        await Eventually.TrueAsync(() => service.Health.Troubles.Contains(new Trouble(BackgroundWork.Mending, Stopped)));

        Assert.Contains(Stopped, Assert.Single((await service.Health.StatusAsync(default)).Processes).Warnings);
        var (_, text) = Assert.Single(_log.Lines, line => line.Level == LogLevel.Critical);
        Assert.StartsWith($"{Stopped}{typeof(InvalidOperationException)}", text, StringComparison.Ordinal);
        Assert.IsType<CommandResult.Done>((await service.CreateLedgerAsync(new CreateLedger(LedgerCluster.Bank, 1), default)).Result);
    }

    private sealed class BrokenNotes : ICheckNotes
    {
        public ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync() => throw new InvalidOperationException("A bug.");

        public ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes) => default;
    }
}
