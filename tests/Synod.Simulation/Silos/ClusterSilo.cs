using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>One start of a silo: the real <see cref="SiloShards"/>, with the loops for sleep, deletion, repair and keys.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "A simulated process only crashes.")]
internal sealed partial class ClusterSilo : LedgerService
{
    private readonly SilosSimulation _run;
    private readonly SimRandom _random;
    private readonly ShardPorts _ports;
    private readonly BackgroundTasks _background;
    private readonly Dictionary<LedgerName, LedgerShards> _open = [];

    public ClusterSilo(SilosSimulation run, SimProcess process, SiloDisk disk)
    {
        (_run, _random, Process, Disk) = (run, run.World.Random.Fork(), process, disk);
        Address = $"{process.Name}@{process.Incarnation}";
        Logs = new SimLogs(run.World, process);
        View = new ClusterView(run, this);
        var votes = Array.ConvertAll(run.Disks, OpenVotes);
        Store = new SimAcceptors(run.Plan, process, _random.Fork(), () => run.Faults, (n, key) => new StoredAcceptor(key, votes[n - 1]))
        {
            FindVotes = number => votes[number - 1],
            FindAlarms = number => votes[number - 1].Alarms,
        };
        var index = new SimShardIndex(run.World, disk.Index, process, () => run.Faults, (_, _) => { });
        var (entropy, time) = (new SimEntropy(_random.Fork()), process.Time);
        var ports = new HostPorts(Store, index, run.Signer, entropy, time, "")
        {
            Mending = RepairPorts.Of(Store, disk, entropy, time) with { ChecksRecords = false },
        };
        var parts = new HostParts(ports, run.Options, Logs, new HostRole());
        _ports = new ShardPorts(new DecoratedAcceptors(Store, OpenFeeding), index, run.Signer, entropy, time) { Clock = parts.Clock };
        _background = parts.Background;
        var readers = new DecoratedAcceptors(Store, (n, key) => new VoteReader(key, votes[n - 1]));
        Shards = new SiloShards(View, parts, new StandbySettings(readers) { FailoverAfter = FailoverRule.MinTimeout * ClusterView.Tick });
        LedgerList = new RoutedShard(this, ShardKey.Directory, run.Options);
        Clients = new TenantClients(this, process, run.Alarms, run.Chains);
        Access = new AccessControl(entropy, time);
        var keys = new ReplicatedValue(ReplicatedValue.Keys, Store, entropy, time);
        Store.Chains = [keys];
        process.Run(() => RunAsync(new DecidedKeys(keys) { Patience = TimeSpan.FromSeconds(10) }));
    }

    public SimProcess Process { get; }

    public string Name => Process.Name;

    public string Address { get; }

    public SiloDisk Disk { get; }

    public SimLogs Logs { get; }

    public SimAcceptors Store { get; }

    public ClusterView View { get; }

    public SiloShards Shards { get; }

    public AccessControl Access { get; }

    public TenantClients Clients { get; }

    public IReadOnlyList<string> MissingVotes => Shards.Repair!.MissingVotes!;

    public override IReadOnlyList<string> Warnings => [.. Troubles.Select(trouble => trouble.Text), .. MissingVotes];

    public override UnavailableException? Unavailable => View.HasJoined ? null : new(UnavailableReason.Starting, "The silo is joining.");

    public override IReadOnlyList<Trouble> Troubles =>
    [
        .. Shards.Troubles, .. DeletionTroubles, .. SleepTroubles, .. _background.Troubles,
        .. Trouble.Of(BackgroundWork.Keys, Access.Warning),
    ];

    protected internal override IShard LedgerList { get; }

    protected override ICheckpointSigner Signer => _ports.Signer;

    protected override IEnumerable<Shard> LedHere => Shards.LedHere;

    protected override AlarmWatch? Alarms => Shards.Alarms;

    protected override ISleepPeers SleepPeers => this;

    protected override LedgerCensus? Census => Shards.Census;

    protected override LedgerShards LedgerListShards =>
        new(new LedgerInfo(LedgerName.Directory, 1, default), [LedgerList], _run.Options, Process.Time);

    protected override DeletionPorts DeletionPorts => new(Store, _ports.Index, _run.Options, Process.Time, Logs);

    /// <summary>Stops in good order, as far as the faults allow.</summary>
    public async Task StopAsync()
    {
        _run.World.Log($"{this} is stopped");
        _isStopping = true;
        await Shards.DrainAsync(default);
        _run.Members.Remove(this);
        await Shards.EndAsync(default);
        Process.Crash();
    }

    public override string ToString() => Process.ToString();

    protected override LedgerShards? FindOpen(LedgerName name) => _open.GetValueOrDefault(name);

    protected override LedgerInfo? FindInCopy(LedgerName name) => Shards.FindInCurrentCopy(name);

    protected internal override Task<LedgerShards> OpenAsync(LedgerInfo info) =>
        Task.FromResult(FindOpen(info.Name) ?? (_open[info.Name] = Route(info)));

    protected override Shard? FindLed(ShardKey shard) => Shards.FindLed(shard);

    protected override bool Leads(ShardKey shard) => View.Leads(shard);

    protected override Task CloseAsync(LedgerName ledger)
    {
        _open.Remove(ledger);
        return Shards.CloseAsync(ledger);
    }

    protected override void ThrowIfUnavailable()
    {
        if (Unavailable is { } why)
        {
            throw why;
        }
    }

    private LedgerShards Route(LedgerInfo info) => new(
        info, [.. Enumerable.Range(0, info.Shards).Select(n => new RoutedShard(this, new ShardKey(info.Name, n), _run.Options))],
        _run.Options, Process.Time);

    private SimSlotStore OpenVotes(SlotDisk disk)
    {
        var votes = new SimSlotStore(_run.World, disk, Process, () => _run.Faults, _run.Voted) { Cut = () => _run.FindCut(this, disk) };
        votes.Alarms = votes.OpenAlarms(_run.CheckAlarms);
        return votes;
    }

    private async Task RunAsync(DecidedKeys keys)
    {
        try
        {
            await Access.OpenAsync(keys, default);
        }
        catch (StoreException)
        {
            // The real host exits too.
            Process.Crash();
            return;
        }

        ((IStoreAcceptors)Store).Presence!.LogTo(Logs, Process.Time);
        _background.Start(BackgroundWork.Keys, stop => Access.KeepRefreshingAsync(Process.Time, Logs, stop), default);
        _background.Start(BackgroundWork.Mending, Shards.Repair!.RunAsync, default);
        await Shards.ReadAsync(View.Holds, default);
        View.Join();
        Shards.Watch();
        _background.Start(BackgroundWork.Deletion, stop => KeepDeletionsAsync(Shards.DeletionsAfter, stop), default);
        _background.Start(BackgroundWork.Sleep, stop => KeepSleepAsync(ulong.MaxValue, Process.Time, Logs, stop), default);
        await Clients.SendEventsAsync();
    }
}

/// <summary>The local files of a silo, which a restart may lose.</summary>
internal sealed class SiloDisk : ICheckNotes
{
    private Dictionary<ShardKey, CheckNote> _notes = [];

    public MemoryShardIndex Index { get; } = new();

    public ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync() => new(_notes);

    public ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes)
    {
        _notes = notes.ToDictionary();
        return default;
    }
}
