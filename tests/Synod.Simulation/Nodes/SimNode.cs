using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>One of three machines: its disk, and a process that is started again whenever it ends.</summary>
/// <param name="world">The world.</param>
/// <param name="network">The network.</param>
/// <param name="all">All machines, in the order of the list.</param>
/// <param name="number">Its place in the list, from 1.</param>
/// <param name="checker">Watches its disk.</param>
/// <param name="use">Uses the text of a store, in a process that has started.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "A source without a timer holds nothing to dispose of.")]
internal sealed class SimNode(
    World world, Network network, IReadOnlyList<SimNode> all, int number, TextChecker checker,
    Func<SimProcess, string, ReplicatedValue, Task> use)
{
    private readonly SimRandom _random = world.Random.Fork();
    private CancellationTokenSource? _stop;
    private SimProcess? _process;
    private ClusterNode? _node;
    private int _starts;

    public int Number => number;

    public string Name { get; } = $"machine-{number}";

    public SimNodeDisk Disk { get; private set; } = new(checker);

    /// <summary>An earlier state of its disk; null if none was copied.</summary>
    public SimNodeDisk? Copy { get; set; }

    /// <summary>True if its process has finished using the text.</summary>
    public bool IsDone { get; private set; }

    public bool IsLost => _node?.Lost is not null;

    /// <summary>True if it asks for lost acceptors to be replaced, and carries that out.</summary>
    public bool ReplacesLost { get; init; }

    /// <summary>True if it runs, no change of the acceptors is under way, and none is needed.</summary>
    public bool IsWhole => _stop is not null && _node!.Acceptors.Plan is { Stage: ChangeStage.None } plan
        && plan.Acceptors.All(IsThere);

    public void StartAfter(TimeSpan time)
    {
        var start = ++_starts;
        world.Schedule(time, null, () =>
        {
            if (start == _starts)
            {
                var process = _process = new SimProcess(world, Name, start);
                world.Log($"{process} starts");
                process.Run(() => LiveAsync(process));
            }
        });
    }

    public void Crash()
    {
        _process?.Crash();
        (_process, _node, _stop, IsDone) = (null, null, null, false);
        StartAfter(TimeSpan.FromMilliseconds(_random.Below(_random.Pick([5, 3000]))));
    }

    /// <summary>Stops its process in order, if that has started: it writes its notes, and ends.</summary>
    public void Stop()
    {
        if (_stop is { } stop)
        {
            IsDone = false;
            _stop = null;
            world.Schedule(TimeSpan.Zero, _process, stop.Cancel);
        }
    }

    public void Pause(TimeSpan time) => _process?.PausedUntil = world.Now + time;

    public void Replace(SimNodeDisk disk)
    {
        world.Log($"{Name} gets {(disk == Copy ? "an older copy of its disk" : "an empty disk")}");
        Crash();
        Disk = disk;
    }

    // Opens the disk, starts the node and runs it until it is stopped, as a silo does.
    private async Task LiveAsync(SimProcess process)
    {
        var (disk, entropy) = (Disk.OpenIn(process, _random), new SimEntropy(_random.Fork()));
        if (Disk.Description is null)
        {
            await disk.DescribeAsync(new NodeDescription
            {
                Format = StoreFormats.Newest,
                Machines = [.. all.Select(machine => machine.Name)],
                Id = $"{_random.Next():x32}",
                Key = "signing.key",
            });
        }

        var peers = new Peers(network, process, all);
        var node = _node = new ClusterNode(Disk.Description!, disk, peers, entropy, process.Time);
        await node.StartAsync(_ => { }, CancellationToken.None);
        world.Log($"{process} has store {node.Description.Store}. {node.Lost}");
        var stop = _stop = new CancellationTokenSource();
        process.Run(async () =>
        {
            await use(process, node.Description.Store!, node.Acceptors.TextOf(ReplicatedValue.Silos));
            IsDone = _stop is not null;
        });
        if (ReplacesLost)
        {
            var change = new AcceptorChange(
                node.Acceptors, _ => AsyncEnumerable.Empty<IMovingChain>(), TimeSpan.FromSeconds(5), entropy, process.Time);
            process.Run(() => change.RunAsync(() => true, NullLogger.Instance, stop.Token));
            process.Run(() => ReplaceLostAsync(process, node.Acceptors));
        }

        var mending = new VoteRepair(RepairPorts.Of(node, new NoNotes(), entropy, process.Time), () => [], NullLogger.Instance);
        process.Run(() => mending.RunAsync(stop.Token));
        await node.RunAsync(stop.Token);
        Crash();
    }

    private bool IsThere(AcceptorPlace place) => all.Single(one => one.Name == place.At) is { IsLost: false } machine
        && machine.Disk.Description is { HasAcceptor: true } own && own.Place == place.Number;

    // An acceptor can be known to be lost only after its machine has joined. Replacing a healthy one would add a second loss to that of a
    // disk.
    private bool HasJoined(AcceptorPlace place) => all.Single(one => one.Name == place.At).Disk.Description?.Store is not null;

    // Simulates an operator on each machine, who repeats the command until it is accepted.
    private async Task ReplaceLostAsync(SimProcess process, NodeAcceptors acceptors)
    {
        while (true)
        {
            await process.PassAsync(TimeSpan.FromSeconds(3 * _random.Fraction()));
            try
            {
                if (acceptors.Plan.Acceptors.FirstOrDefault(place => HasJoined(place) && !IsThere(place)) is { } lost)
                {
                    await acceptors.RequestChangeAsync([lost.Number], [null], CancellationToken.None);
                }
            }
            catch (Exception e) when (e is AcceptorChangeException or NoQuorumException or StoreException)
            {
                world.Log($"{process}: {e.Message}");
            }
        }
    }

    private sealed class Peers(Network network, SimProcess caller, IReadOnlyList<SimNode> all) : INodePeers
    {
        public INodePeer At(string address) => new Peer(network, caller, all.Single(machine => machine.Name == address));

        public string ReadAddress(string typed) => typed;
    }

    /// <summary>Keeps nothing, so that each start begins the weekly check.</summary>
    private sealed class NoNotes : ICheckNotes
    {
        public ValueTask<IReadOnlyDictionary<ShardKey, CheckNote>> ReadAsync() => new(new Dictionary<ShardKey, CheckNote>());

        public ValueTask WriteAsync(IReadOnlyDictionary<ShardKey, CheckNote> notes) => default;
    }

    /// <summary>A machine behind the network. One without a process refuses at once.</summary>
    private sealed class Peer(Network network, SimProcess caller, SimNode callee) : INodePeer
    {
        public ValueTask<NodeDescription> DescribeAsync(CancellationToken cancellationToken) =>
            CallAsync("describe", node => ValueTask.FromResult(node.Description), cancellationToken);

        public ValueTask<IReadOnlyDictionary<ShardKey, VoteMark>> HeardAsync(
            string store, int acceptor, CancellationToken cancellationToken) =>
            CallAsync("heard", node => ValueTask.FromResult(node.HeardOf(store, acceptor)), cancellationToken);

        public ValueTask<ObservedChanges> HeardAfterAsync(
            string store, int acceptor, string? position, CancellationToken cancellationToken) =>
            CallAsync("heard", node => ValueTask.FromResult(node.HeardAfter(store, acceptor, position)), cancellationToken);

        public ISlotStore VotesOf(string store, int acceptor) => new Votes(this, store, acceptor);

        public ValueTask KeepPlanAsync(string store, AcceptorPlan plan, CancellationToken cancellationToken) =>
            TellAsync("keep the plan", node => node.KeepPlanAsync(store, plan), cancellationToken);

        public ValueTask CreateAcceptorAsync(string store, int acceptor, AcceptorPlan requested, CancellationToken cancellationToken) =>
            TellAsync(
                $"create {acceptor}", node => node.CreateAcceptorAsync(store, acceptor, requested, CancellationToken.None),
                cancellationToken);

        public async ValueTask<T> CallAsync<T>(string what, Func<ClusterNode, ValueTask<T>> serve, CancellationToken cancellationToken)
        {
            Task<T> ServeAsync(SimProcess _) => serve(NodeOf(callee)).AsTask();
            NodeOf(callee);
            return await network.CallAsync(caller, callee.Name, () => callee._process, what, ServeAsync, mayRepeat: true)
                .WaitAsync(cancellationToken);
        }

        private async ValueTask TellAsync(string what, Func<ClusterNode, Task> serve, CancellationToken token) => await CallAsync(
            what,
            async node =>
            {
                await serve(node);
                return true;
            },
            token);

        private static ClusterNode NodeOf(SimNode machine) => machine._node ?? throw new StoreException($"{machine.Name} is down.");
    }

    private sealed class Votes(Peer peer, string store, int acceptor) : ISlotStore, INoteStore
    {
        public INoteStore Notes => this;

        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
            CallAsync($"read {slot}", votes => votes.ReadAsync(shard, slot, CancellationToken.None), cancellationToken);

        public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) => CallAsync(
            $"read {limit} from {first}", votes => votes.ReadRangeAsync(shard, first, limit, CancellationToken.None), cancellationToken);

        public ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken) => CallAsync(
            $"write {slot} {state.Promised}", votes => votes.WriteAsync(shard, slot, state, expected, CancellationToken.None),
            cancellationToken);

        public ValueTask<byte[]> DigestsAsync(ShardKey shard, Slot first, int span, CancellationToken cancellationToken) => CallAsync(
            $"digests of {span} from {first}", votes => votes.DigestsAsync(shard, first, span, CancellationToken.None), cancellationToken);

        public ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) =>
            CallAsync($"read {name}", votes => votes.Notes!.ReadNoteAsync(name, CancellationToken.None), cancellationToken);

        public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(
            string after, string before, int limit, CancellationToken cancellationToken) => CallAsync(
            $"read notes after {after}", votes => votes.Notes!.ReadNotesAsync(after, before, limit, CancellationToken.None),
            cancellationToken);

        public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) =>
            ChangeAsync($"write {note.Name}", notes => notes.WriteNoteAsync(note, CancellationToken.None), cancellationToken);

        public ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken) =>
            ChangeAsync($"delete {name}", notes => notes.DeleteNoteAsync(name, CancellationToken.None), cancellationToken);

        private async ValueTask ChangeAsync(string what, Func<INoteStore, ValueTask> change, CancellationToken token) => await CallAsync(
            what,
            async votes =>
            {
                await change(votes.Notes!);
                return true;
            },
            token);

        private ValueTask<T> CallAsync<T>(string what, Func<ISlotStore, ValueTask<T>> serve, CancellationToken cancellationToken) =>
            peer.CallAsync(what, node => ServeAsync(serve, node.VotesFor(store, acceptor)), cancellationToken);

        // A rotten record is an expected error, and only its message crosses the network. Any other damage is a defect.
        private static async ValueTask<T> ServeAsync<T>(Func<ISlotStore, ValueTask<T>> serve, ISlotStore votes)
        {
            try
            {
                return await serve(votes);
            }
            catch (CorruptRecordException e) when (e.Record is not null)
            {
                throw new StoreException(e.Message);
            }
        }
    }
}
