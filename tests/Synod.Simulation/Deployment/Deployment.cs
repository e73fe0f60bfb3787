using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>The processes of a run, their disks, and the checkers that watch them.</summary>
public sealed class Deployment : IDisposable
{
    private const string OriginPrefix = "simulation.example";

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly SimSigner _signer;
    private readonly SlotDisk[] _disks;
    private readonly Dictionary<string, MemoryShardIndex> _indexes = [];
    private readonly SlotChecker _slots;
    private readonly Dictionary<ShardKey, ChainChecker> _chains = [];
    private readonly Group<AcceptorHost>[] _hosts;
    private readonly Group<LedgerService>[] _servers;
    private readonly Operator _operator;
    private readonly bool _mayRunOutOfMemory;

    /// <summary>A deployment of which nothing runs yet.</summary>
    public Deployment(World world, Topology topology, FaultMix faults)
    {
        ArgumentNullException.ThrowIfNull(world);
        ArgumentNullException.ThrowIfNull(topology);
        _world = world;
        _random = world.Random.Fork();
        Topology = topology;
        Network = new Network(world);
        Afflict(faults);
        Heap = new SimHeap(world, () => Faults.OutOfMemory);
        _mayRunOutOfMemory = Faults.OutOfMemory > 0;
        _signer = new SimSigner(world.Random.Fork(), () => Faults);
        _disks = [.. Enumerable.Range(0, topology.Disks).Select(n => new SlotDisk(n) { Badness = _random.Fraction() })];
        Ledger = new LedgerChecker(() => Chains);
        _slots = new SlotChecker(topology.Disks, (shard, slot, value) =>
        {
            _world.Log($"chosen: {shard}/{slot}");
            ChainOf(shard).Chosen(value);
            if (shard.Ledger == Topology.Ledger)
            {
                Ledger.Check();
            }
        })
        {
            Sets = topology.ChangesSets ? new SetChecker(topology.Acceptors) : null,
        };
        _hosts = topology.HasRemoteAcceptors
            ? [.. _disks.Select(disk => new Group<AcceptorHost>(
                world, $"acceptor-{disk.Acceptor + 1}", process => NewHost(process, disk), isFenced: _ => false))]
            : [];
        _servers = [.. Enumerable.Range(1, topology.Servers)
            .Select(n => new Group<LedgerService>(
                world, $"server-{n}", NewServer,
                isFenced: ledgers => ledgers.Unavailable is { Reason: UnavailableReason.Fenced }))];
        _operator = new Operator(world, this);
        Sets = _slots.Sets is { } sets ? new Administrator(world, this, _disks, sets) : null;
    }

    /// <summary>What is deployed.</summary>
    public Topology Topology { get; }

    /// <summary>What was erased.</summary>
    public ErasureChecker Erasures { get; } = new();

    /// <summary>The entries that were answered as repeats to a silo whose own first copy may have made them.</summary>
    public HashSet<EntryPlace> SentTwice { get; } = [];

    /// <summary>The faults at present.</summary>
    public FaultMix Faults { get; private set; } = FaultMix.None;

    /// <summary>The heap of all servers.</summary>
    public SimHeap Heap { get; }

    /// <summary>The network.</summary>
    public Network Network { get; }

    /// <summary>The names of the servers.</summary>
    public IReadOnlyList<string> ServerNames => [.. _servers.Select(s => s.Name)];

    /// <summary>Each process name, with the names that it can be cut off from. Clients are called client-1 and so on.</summary>
    internal IReadOnlyList<(string One, IReadOnlyList<string> Others)> Ways
    {
        get
        {
            string[] clients = [.. Enumerable.Range(1, 5).Select(n => $"client-{n}")];
            string[] acceptors = [.. _hosts.Select(h => h.Name)];
            return
            [
                .. _servers.Select(s => (s.Name, (IReadOnlyList<string>)[.. clients, .. acceptors])),
                .. acceptors.Select(a => (a, ServerNames)),
            ];
        }
    }

    /// <summary>Changes the acceptors; null if they stay.</summary>
    internal Administrator? Sets { get; }

    /// <summary>The checker of all chains of the ledger together.</summary>
    internal LedgerChecker Ledger { get; }

    /// <summary>The checkers of all chains that have a block.</summary>
    public IReadOnlyCollection<ChainChecker> Chains => _chains.Values;

    /// <summary>All processes that can crash.</summary>
    internal IReadOnlyList<IGroup> Groups => [.. _hosts, .. _servers];

    /// <summary>The checker of a shard's chain.</summary>
    public ChainChecker ChainOf(ShardKey shard) => _chains.TryGetValue(shard, out var chain)
        ? chain
        : _chains[shard] = new ChainChecker(shard, VerifierKey.For($"{OriginPrefix}/{shard}", _signer.PublicKey));

    /// <summary>Starts everything, and looks after it from now on.</summary>
    public void Start()
    {
        foreach (var group in Groups)
        {
            group.Start();
        }

        _operator.Begin();
        Sets?.Begin();
    }

    /// <summary>Asks a server, over the network.</summary>
    public Task<T> AskAsync<T>(SimProcess client, string server, string what, Func<ILedgerService, ValueTask<T>> ask)
    {
        var group = _servers.Single(s => s.Name == server);
        return Network.CallAsync(client, server, group.Find, what, ServeAsync, mayRepeat: false);

        async Task<T> ServeAsync(SimProcess process)
        {
            var answer = await ask(group.ContentOf(process));
            if (Faults.CrashAfterAnswer > 0 && _random.Chance(Faults.CrashAfterAnswer))
            {
                _world.Schedule(TimeSpan.FromMilliseconds(_random.Fraction()), null, process.Crash);
            }

            return answer;
        }
    }

    /// <summary>The newest living incarnation of a server, and what it serves; null if there is none.</summary>
    public (SimProcess Process, ILedgerService Service)? ServerOf(string name) =>
        _servers.Single(s => s.Name == name).Living is [.., var newest] ? newest : null;

    /// <summary>The acceptors, numbered from 0, that an erasure has reached, or that are made after it.</summary>
    /// <param name="missing">The numbers, from 1, that it has reported as missing.</param>
    public IEnumerable<int> ErasedIn(IReadOnlyList<int> missing) => Enumerable.Range(0, Topology.Disks).Where(disk => Sets?.Plan is { } plan
        ? missing.Count == 0 && (disk >= plan.Highest || plan.Find(disk + 1) is not null)
        : !missing.Contains(disk + 1));

    /// <summary>Loses an acceptor's store for good.</summary>
    public void LoseStore(int acceptor)
    {
        _world.Log($"store {acceptor + 1} is lost");
        _disks[acceptor].IsLost = true;
    }

    /// <summary>Ends all faults. Of every server and acceptor no more than one incarnation is left.</summary>
    public void Heal()
    {
        _world.Log("all is healed");
        Afflict(FaultMix.None);
        Network.MendAll();
        foreach (var group in Groups)
        {
            foreach (var old in group.Living.SkipLast(1))
            {
                old.Crash();
            }

            foreach (var process in group.Living)
            {
                process.PausedUntil = default;
                process.Slowness = default;
                process.Time.Skew = default;
            }
        }

        CutOffAMinority();
    }

    /// <summary>Begins faults.</summary>
    public void Afflict(FaultMix faults)
    {
        Faults = faults;
        Network.Faults = faults;
    }

    /// <summary>Crashes every server and starts it again, on what is durable.</summary>
    public void RestartServers()
    {
        foreach (var server in _servers)
        {
            server.Restart();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _signer.Dispose();

    // A majority is enough for progress, so the other acceptors may stay unreachable forever.
    private void CutOffAMinority()
    {
        var reachable = _hosts.Where((_, i) => !_disks[i].IsLost).ToList();
        while (Sets is null && reachable.Count > (Topology.Acceptors / 2) + 1 && _random.Chance(0.3))
        {
            var host = _random.Pick(reachable);
            reachable.Remove(host);
            ServerNames.ToList().ForEach(server => Network.Cut(server, host.Name));
        }
    }

    private AcceptorHost NewHost(SimProcess process, SlotDisk disk)
    {
        SlowDown(process);
        var store = NewStore(process, disk);
        return new AcceptorHost(shard => NewAcceptor(shard, disk.Acceptor, store));
    }

    private LedgerService NewServer(SimProcess process)
    {
        SlowDown(process);
        var ports = PortsOf(process);
        return Topology.AreSilos ? NewSilo(process, ports) : NewServer(process, ports);
    }

    private HostPorts PortsOf(SimProcess process) => new(
        AcceptorsOf(process),
        new SimShardIndex(
            _world, IndexFor(process), process, () => Faults,
            (shard, block) => _world.Check(() => ChainOf(shard).Indexing(block)))
        {
            Heap = Heap,
        },
        _signer,
        new SimEntropy(_world.Random.Fork()),
        process.Time,
        OriginPrefix);

    private IStoreAcceptors AcceptorsOf(SimProcess process)
    {
        var all = _disks.Select(disk => AcceptorFor(process, disk)).ToArray();
        return Sets is null ? new FixedAcceptors(all.Length, Open) : Sets.OpenIn(process, Open);

        IAcceptor? Open(int number, ShardKey shard)
        {
            var acceptor = all[number - 1]?.Invoke(shard);
            return _mayRunOutOfMemory && acceptor is not null ? new AllocatingAcceptor(acceptor, Heap) : acceptor;
        }
    }

    private LocalLedgers NewServer(SimProcess process, HostPorts ports)
    {
        var ledgers = new LocalLedgers(ports, Heap.Bind(Topology.Options), new SimLogs(_world, process));

        // A draft asks for this report in the middle of its execution.
        ledgers.StateMemory.FindStandby = _ =>
        {
            Heap.Allocate(AllocationPoint.Loop);
            return null;
        };
        process.Run(async () =>
        {
            try
            {
                await ledgers.StartAsync(CancellationToken.None);
                _world.Log($"{process} answers");
            }
            catch (UnavailableException e) when (e.Reason == UnavailableReason.Fenced || MemoryShortage.HasCaused(e))
            {
                // Like the real host, logs the reason and exits.
                _world.Log($"{process}: {e.Message}");
                process.Crash();
            }
        });
        return ledgers;
    }

    private SimSilo NewSilo(SimProcess process, HostPorts ports)
    {
        var others = _servers.Where(server => server.Name != process.Name).ToArray();
        var stores = _disks.Select(disk => NewStore(process, disk)).ToArray();
        var groups = new Dictionary<ShardKey, BlockGroups>();
        var link = new Lazy<SimLink>(() => new SimLink(_world, process, Topology.Options, () => Faults));
        var silo = new SimSilo(
            ports,
            new DecoratedAcceptors(ports.Acceptors, OpenTelling),
            new DecoratedAcceptors(
                ports.Acceptors, (n, key) => new CheckedAcceptor(n - 1, key, new VoteReader(key, stores[n - 1]), _slots, _world)),
            Heap.Bind(Topology.Options), new SimLogs(_world, process),
            shard => DistantShard.Of(shard, link.Value, _world, process, this),
            new DistantRegister(_world, Network, process, FindLeaderOfShardZero));
        var follows = TimeSpan.FromSeconds(5 * _random.Fraction());
        process.Run(async () =>
        {
            await silo.StartAsync(follows, process.PassAsync);
            _world.Log($"{process} answers");
        });
        return silo;

        // Only the first acceptor that is not lost announces blocks to the other silos.
        IAcceptor? OpenTelling(int number, ShardKey shard) =>
            number == ports.Acceptors.Plan.All.FirstOrDefault(place => ports.Acceptors.Open(place.Number, shard) is not null)?.Number
                ? new FeedingAcceptor(ports.Acceptors.Open(number, shard)!, (height, block) => Hold(shard, height, block))
                : ports.Acceptors.Open(number, shard);

        // Every second start of a silo pushes groups. They are short, since a silo follows only for seconds.
        void Hold(ShardKey shard, ulong height, ReadOnlyMemory<byte> block)
        {
            groups.TryAdd(shard, new BlockGroups((first, blocks) => Tell(shard, first, blocks), process.Time));
            groups[shard].Add(height, block, mayWait: process.Incarnation % 2 == 0 && shard != ShardKey.Directory && height % 10 != 0);
        }

        void Tell(ShardKey shard, ulong height, ReadOnlyMemory<byte>[] blocks)
        {
            foreach (var other in others)
            {
                _ = Network.CallAsync(
                    process, other.Name, other.Find, $"{shard} proposes {height}",
                    callee =>
                    {
                        ((SimSilo)other.ContentOf(callee)).Hear(shard, height, blocks);
                        return Task.FromResult(true);
                    },
                    mayRepeat: true);
            }
        }
    }

    // Sometimes picks a random silo, because silos do not always agree on the leader.
    private Group<LedgerService> FindLeaderOfShardZero() => _random.Chance(Faults.StrayCopies / 2)
        ? _random.Pick(_servers)
        : Array.Find(_servers, server => server.Living is [.., (_, SimSilo { HasRegister: true })]) ?? _servers[0];

    private Func<ShardKey, IAcceptor>? AcceptorFor(SimProcess process, SlotDisk disk)
    {
        if (Topology.HasRemoteAcceptors)
        {
            return shard => new RemoteAcceptor(Network, process, _hosts[disk.Acceptor], shard);
        }

        // A process that finds a store lost at startup runs without it.
        var store = NewStore(process, disk);
        return disk.IsLost ? null : shard => NewAcceptor(shard, disk.Acceptor, store);
    }

    private CheckedAcceptor NewAcceptor(ShardKey shard, int number, ISlotStore store) =>
        new(number, shard, new StoredAcceptor(shard, store), _slots, _world);

    private SimSlotStore NewStore(SimProcess process, SlotDisk disk) =>
        new(_world, disk, process, () => Faults, (acceptor, shard, slot, state) =>
        {
            _slots.Written(acceptor, shard, slot, state);
            Erasures.Written(acceptor, shard, slot, state);
        });

    private MemoryShardIndex IndexFor(SimProcess process)
    {
        var name = Topology.SharesIndex ? "shared" : process.Name;
        if (_indexes.TryGetValue(name, out var rows) && (IsUsed(process) || !_random.Chance(Faults.LostIndex)))
        {
            return rows;
        }

        _world.Log($"{process} begins an empty index");
        return _indexes[name] = new MemoryShardIndex();
    }

    // True if another process has the index open. Such an index is never lost.
    private bool IsUsed(SimProcess process) =>
        _servers.Any(s => s.Living.Any(i => i.Process != process && (Topology.SharesIndex || i.Process.Name == process.Name)));

    private void SlowDown(SimProcess process)
    {
        process.Slowness = TimeSpan.FromMilliseconds(Faults.SlownessMs * _random.Fraction());
        process.Time.Skew = Faults.ClockJumps > 0 ? TimeSpan.FromSeconds((60 * _random.Fraction()) - 30) : default;
    }
}
