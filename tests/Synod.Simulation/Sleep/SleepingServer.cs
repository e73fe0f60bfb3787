using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>One start of a server whose ledgers sleep.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "A simulated process only crashes.")]
internal sealed class SleepingServer
{
    public SleepingServer(SleepSimulation run, int incarnation, MemoryShardIndex index, ShardOptions options, TimeSpan skew)
    {
        var random = run.World.Random.Fork();
        Index = index;
        Process = new SimProcess(run.World, "server", incarnation);
        Process.Time.Skew = skew;
        Held = new HeldRequests(run.World, Process);
        var votes = Array.ConvertAll(
            run.Disks, disk => new SimSlotStore(run.World, disk, Process, () => run.Faults, run.Voted) { Held = Held });
        var alarms = Array.ConvertAll(votes, one => one.OpenAlarms(ledger => run.World.Check(() => run.Alarms.Written(ledger))));
        var store = new SimAcceptors(run.Plan, Process, random.Fork(), () => run.Faults, (n, key) => new StoredAcceptor(key, votes[n - 1]))
        {
            FindRetired = number => votes[number - 1],
            FindAlarms = number => alarms[number - 1],
        };
        var ports = new HostPorts(
            store, new SimShardIndex(run.World, index, Process, () => run.Faults, (_, _) => { }), run.Keys, new SimEntropy(random.Fork()),
            Process.Time, SimSource.Origin);
        Ledgers = new LocalLedgers(ports, options, new SimLogs(run.World, Process));
        Clients = new TenantClients(Ledgers, Process, run.Alarms, run.Chains);
        Process.Run(async () =>
        {
            HasFailed = !(IsStarted = await TenantClients.TryAsync(() => Ledgers.StartAsync(default)));
            await Clients.SendEventsAsync();
        });
    }

    public SimProcess Process { get; }

    public HeldRequests Held { get; }

    public LocalLedgers Ledgers { get; }

    public TenantClients Clients { get; }

    public MemoryShardIndex Index { get; }

    public bool IsStarted { get; private set; }

    /// <summary>True if it needs a restart.</summary>
    public bool HasFailed
    {
        get => field || !Process.IsAlive || Ledgers.Shards.First().Unavailable?.Reason == UnavailableReason.Fenced;
        private set;
    }

    /// <summary>Stops in good order, as far as the faults allow.</summary>
    public async Task StopAsync()
    {
        await Ledgers.DrainAsync();
        Process.Crash();
    }
}
