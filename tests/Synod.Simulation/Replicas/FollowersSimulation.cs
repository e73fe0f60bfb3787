using System.Text;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Replicas;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>
/// One run of a follower with two sources. The second server begins as a copy of the first, with its key, and makes another history. The
/// follower must end equal to one of them, with evidence against the other.
/// </summary>
internal sealed class FollowersSimulation : IDisposable
{
    private static readonly TimeSpan LivenessLimit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan Absence = TimeSpan.FromMinutes(10);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly Network _network;
    private readonly FaultMix _faults;
    private readonly SimHeap _heap;
    private readonly SimSigner _signer;
    private readonly ShardKey[] _shards;
    private readonly SimSource _original;
    private readonly SimSource _fork;
    private readonly SimSource[] _sources;
    private readonly bool _sleeps;

    // What the follower keeps across its crashes.
    private readonly SlotDisk _disk = new(0);
    private readonly SimFollowerNotes _notes;
    private MemoryShardIndex _index = new();

    private readonly Dictionary<ShardKey, ChainChecker> _chains = [];
    private readonly ErasureChecker _erasures = new();
    private SimProcess? _process;
    private ReadReplica? _follower;
    private int _reads;

    private FollowersSimulation(RunOptions options)
    {
        _world = options.NewWorld();
        _random = _world.Random.Fork();
        _sleeps = options.Seed % 2 == 0;
        _faults = options.Without.Aggregate(Draw(_world.Random.Fork()), (mix, name) => FaultMix.Without[name](mix));
        if (options.Seed % 8 >= 6)
        {
            // Decided by the seed, so that the runs of other seeds stay unchanged.
            _faults = _faults with { OutOfMemory = 0.02 };
        }

        _network = new Network(_world) { Faults = _faults };
        _heap = new SimHeap(_world, () => _network.Faults.OutOfMemory);
        _signer = new SimSigner(_world.Random.Fork(), () => FaultMix.None);
        var shards = _random.Pick([1, 2, 3, 3]);
        _shards = [ShardKey.Directory, .. Enumerable.Range(0, shards).Select(number => new ShardKey(Topology.Ledger, number))];
        var erased = new HashSet<TransactionId>();
        _original = new SimSource(_world, "original", shards, _signer, erased);
        _fork = new SimSource(_world, "fork", shards, _signer, erased);
        _sources = _random.Chance(0.5) ? [_original, _fork] : [_fork, _original];
        _notes = new SimFollowerNotes(() => _process!.PassAsync(TimeSpan.FromMilliseconds(2 * _random.Fraction())));
    }

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        using var run = new FollowersSimulation(options);
        run.RunPhases();
        var topology = new Topology(1, 2, run._shards.Length - 1, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        return new RunResult(
            options, topology, run._faults, run._world.Steps, run._world.Now, run._chains.Values.Sum(chain => chain.Blocks.Count),
            run._reads, run._world.Transcript, run._world.Failure);
    }

    public void Dispose() => _signer.Dispose();

    internal static FaultMix Draw(SimRandom random) => FaultMix.None with
    {
        Loss = random.Chance(0.4) ? 0.05 * random.Fraction() : 0,
        LongDelay = random.Chance(0.6) ? 0.3 * random.Fraction() : 0,
        Partitions = random.Chance(0.5) ? 1 : 0,
        Crashes = random.Chance(0.8) ? 1 : 0,
        StoreFailure = random.Chance(0.3) ? 0.03 : 0,
        LostAnswer = random.Chance(0.3) ? 0.03 : 0,
        LostIndex = random.Chance(0.5) ? 0.5 : 0,
        IndexFailure = random.Chance(0.3) ? 0.02 : 0,
    };

    private void RunPhases()
    {
        _original.RestartAfter(TimeSpan.Zero);
        RestartFollowerAfter(TimeSpan.Zero);
        Require(() => _original.HasLedger, "The ledger is not created.");
        var strikes = _random.Between(4, 12);
        for (var (strike, fork) = (0, _random.Below(strikes)); strike < strikes; strike++)
        {
            // Counted in steps, not in time: so faults fall between any two steps.
            var next = _world.Steps + _random.Below(_random.Pick([30, 300, 1500]));
            _world.RunUntil(() => _world.Steps >= next, _world.Now + LivenessLimit);
            if (strike == fork)
            {
                _fork.CopyFrom(_original, _shards);
                _fork.RestartAfter(TimeSpan.Zero);
            }

            Strike();
        }

        _world.Log("all is healed");
        _network.Faults = FaultMix.None;
        _network.MendAll();
        Require(AreForked, "The servers make no two histories.");
        _original.IsEnding = _fork.IsEnding = true;
        Require(() => _original.IsDone && _fork.IsDone, "A server does not end its work.");
        Require(() => _notes.Evidence.Count > 0, "The follower does not notice the two histories.");
        Require(() => _sources.Any(IsCopied), "The follower does not end equal to the source that it has no evidence against.");
        CheckEnd();
    }

    private void Strike()
    {
        switch (_random.Below(8))
        {
            case 0 or 1 or 2 when _faults.Crashes > 0:
                RestartFollowerAfter(_random.Chance(0.15) ? Absence : TimeSpan.FromMilliseconds(_random.Between(20, 2000)));
                break;
            case 3 when _faults.Crashes > 0 && _random.Pick(_sources) is { Process: not null } source:
                source.RestartAfter(TimeSpan.FromMilliseconds(_random.Between(20, 2000)));
                break;
            case 4 or 5 when _faults.Partitions > 0:
                _network.Cut(_random.Pick(_sources).Name, "follower");
                break;
            default:
                _network.MendAll();
                break;
        }
    }

    private void RestartFollowerAfter(TimeSpan time)
    {
        _process?.Crash();
        var process = _process = new SimProcess(_world, "follower", (_process?.Incarnation ?? 0) + 1) { PausedUntil = _world.Now + time };

        // An index in memory keeps every append. A real one saves no block before its vote is durable.
        var losesBlocks = _shards.Any(shard =>
            _index.HeightAsync(shard, default).AsTask().Result is > 0 and var height && _disk.Rows.Find(shard, new Slot(height)) is null);
        if (_random.Chance(_faults.LostIndex) || losesBlocks)
        {
            _index = new MemoryShardIndex();
        }

        var votes = new SimSlotStore(
            _world, _disk, process, () => _network.Faults, (_, shard, slot, state) => _world.Check(() => Written(shard, slot, state)));
        votes.Alarms = votes.OpenAlarms(_ => { });
        var ports = new ReplicaPorts(
            [.. _sources.Select(source => source.From(process, _network, _sleeps))], new BufferedVotes(votes),
            new SimShardIndex(_world, _index, process, () => _network.Faults, (_, _) => { }) { Heap = _heap },
            _notes, new NoKey(), new SimEntropy(_random.Fork()), process.Time);

        // Some starts follow by the heads, as with many ledgers. Once it has closed copies, all later starts do.
        ports = ports with { MaxPolledShards = _random.Chance(0.5) ? ports.MaxPolledShards : 0, MaxUncompared = TimeSpan.FromMinutes(1) };
        var options = _heap.Bind(new ShardOptions { SnapshotEveryEntries = _random.Between(2, 30) });
        var follower = _follower = new ReadReplica(ports, [KeyOf(ShardKey.Directory)], options, new SimLogs(_world, process));
        process.Run(async () =>
        {
            try
            {
                await follower.LoadAsync();
            }
            catch (UnavailableException e) when (e.InnerException is not CorruptRecordException)
            {
                RestartFollowerAfter(TimeSpan.FromSeconds(1));
                return;
            }

            await Task.WhenAll(follower.RunAsync(CancellationToken.None), ReadAsync(process, follower));
        });
    }

    // Every block is audited when it is durable, and the ledger with it: the copy must be a consistent cut at every moment.
    private void Written(ShardKey shard, Slot slot, SlotState state)
    {
        _erasures.Written(0, shard, slot, state);
        _chains.TryAdd(shard, new ChainChecker(shard, KeyOf(shard)));
        if (slot.Number <= (ulong)_chains[shard].Blocks.Count)
        {
            return;
        }

        _chains[shard].Chosen(state.Vote!.Value);
        if (shard != ShardKey.Directory)
        {
            new LedgerChecker(() => _chains.Values).Check();
        }

        foreach (var erased in BlockCodec.Decode(state.Vote.Value).Entries.Select(MetadataErased.In).OfType<MetadataErased>())
        {
            for (var earlier = 1UL; earlier < slot.Number; earlier++)
            {
                _erasures.Erased(shard, earlier, Encoding.UTF8.GetBytes(SimSource.SecretOf(erased.Owner.Transaction!.Value)), [0]);
            }
        }
    }

    private async Task ReadAsync(SimProcess process, ReadReplica follower)
    {
        for (var read = 0; read < 20; read++)
        {
            await process.PassAsync(TimeSpan.FromMilliseconds(_random.Below(400)));
            try
            {
                var sums = await follower.RunAsync(Topology.Ledger, new SumAccounts(new SumFilter()), CancellationToken.None);
                _reads++;
                if (sums.FirstOrDefault(sum => sum.Debits != sum.Credits) is { } uneven)
                {
                    throw new SimulationFailedException(Checkers.BooksBalance, $"The follower answers {uneven}.");
                }
            }
            catch (Exception e) when (e is UnavailableException or LedgerNotFoundException)
            {
                // It is behind, or a fault struck.
            }
        }
    }

    private void CheckEnd()
    {
        var isChecked = false;
        _process!.Run(async () =>
        {
            var (source, ours, theirs) = (_notes.Evidence[0].Source, Verify(_notes.Evidence[0].Ours), Verify(_notes.Evidence[0].Theirs));
            if (ours == theirs || _notes.Evidence.Any(evidence => evidence.Source != source))
            {
                throw new SimulationFailedException(Checkers.ReceiptsVerify, $"The evidence against {source} shows no two histories.");
            }

            // The last write may still be on its way to the state.
            await _process.PassAsync(TimeSpan.FromSeconds(5));
            foreach (var shard in _shards)
            {
                Verify((await _follower!.RunAsync(shard.Ledger, new FindCheckpoint(shard.Number), CancellationToken.None))!);
            }

            isChecked = true;
        });
        Require(() => isChecked, "The follower does not answer.");
    }

    private Checkpoint Verify(string note)
    {
        try
        {
            return new CheckpointProof(0, [], SignedNote.Parse(note)).Verify([.. _shards.Select(KeyOf)]);
        }
        catch (Exception e) when (e is FormatException or ProofException)
        {
            throw new SimulationFailedException(Checkers.ReceiptsVerify, $"A checkpoint of the follower does not verify: {e.Message}", e);
        }
    }

    private VerifierKey KeyOf(ShardKey shard) => VerifierKey.For($"{SimSource.Origin}/{shard}", _signer.PublicKey);

    private bool AreForked() => _shards.Any(shard => _original.BlocksOf(shard).Zip(_fork.BlocksOf(shard))
        .Any(pair => BlockCodec.FindHeader(pair.First.Span) != BlockCodec.FindHeader(pair.Second.Span)));

    private bool IsCopied(SimSource source) => _notes.Evidence.All(evidence => evidence.Source != source.Name) && _shards.All(shard =>
        source.BlocksOf(shard).Select(Hash).SequenceEqual(SimSource.BlocksIn(_disk, shard).Select(Hash)));

    private static Hash256 Hash(ReadOnlyMemory<byte> block) => Hash256.Of(block.Span);

    private void Require(Func<bool> condition, string otherwise) => Require(_world, condition, otherwise);

    /// <summary>Runs a world until a condition holds. Conditions read whole chains, so they are not tested after every step.</summary>
    internal static void Require(World world, Func<bool> condition, string otherwise)
    {
        var (limit, next) = (world.Now + LivenessLimit, TimeSpan.Zero);
        if (world.Failure is null && !world.RunUntil(IsMet, limit))
        {
            world.Fail(new SimulationFailedException(Checkers.Progress, otherwise));
        }

        bool IsMet()
        {
            var isDue = world.Now >= next;
            next = isDue ? world.Now + TimeSpan.FromMilliseconds(20) : next;
            return isDue && condition();
        }
    }

    /// <summary>The key of the follower's own store, which must sign nothing.</summary>
    internal sealed class NoKey : ICheckpointSigner
    {
        public ReadOnlyMemory<byte> PublicKey { get; } = new byte[] { 1 };

        public ValueTask<byte[]> SignAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken) =>
            throw new NotSupportedException("A follower signs nothing.");

        public byte[] SecretFor(string purpose) => new byte[32];
    }
}
