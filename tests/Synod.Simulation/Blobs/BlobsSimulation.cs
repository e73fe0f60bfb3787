using Synod.Engine.Ports;
using Synod.Index;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>
/// One run of an index in blobs: two leaders and a standby append, publish and read one chain, through crashes, lost answers and outages.
/// Pages, pieces and full runs are tiny, so that a short chain has many of them. Most seeds have little or no memory for filters.
/// </summary>
internal sealed partial class BlobsSimulation
{
    private const int Standby = 2;
    private const long LargeCache = 16 << 20;

    private static readonly ShardKey Shard = MadeChain.Shard;

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly MemoryBlobs _blobs = new();
    private readonly BlobWeather _weather = new();
    private readonly MadeChain _chain;
    private readonly IndexChecker _answers;
    private readonly BlobChecker _contents;
    private readonly BlobIndexOptions _options;
    private readonly Holder[] _holders = new Holder[3];
    private readonly ulong _length;
    private readonly int _blocksPerSnapshot;
    private readonly (long Bytes, long SmallBytes) _filters;
    private readonly int _memtableBytes;
    private double _diskFailures;
    private int _starts;
    private int _answered;

    // True once blobs were lost or replaced. Holders may then report damage, but still give no wrong answer.
    private bool _isDamaged;

    private BlobsSimulation(RunOptions options)
    {
        _world = options.NewWorld();
        _random = _world.Random.Fork();
        _chain = new MadeChain("own", _random.Fork());
        _answers = new IndexChecker(_chain, _random.Fork());
        _options = new BlobIndexOptions("store", new byte[32])
        {
            CacheBytes = _random.Pick([8 << 10, 48 << 10, LargeCache]),
            PageBytes = 1024,
            PieceBytes = 4096,
            LinesPerTotals = 4096,
            Segments = new SegmentOptions(_random.Pick([16, 256])) { FullRun = _random.Pick([8, 16, 64, 1 << 25]) },
        };
        _filters = _random.Pick<(long, long)>([(0, 0), (0, 0), (512, 0), (512, 1 << 20), (1 << 30, 1 << 20)]);
        _memtableBytes = _random.Pick([0, 1 << 30]);
        _contents = new BlobChecker(_blobs, _options);
        (_length, _blocksPerSnapshot) = ((ulong)_random.Between(40, 140), _random.Pick([3, 8, 20]));
        _weather.Changed = name =>
        {
            (name == _contents.Root + "manifest" ? _contents : null)?.RequireSnapshotInIndex();
            (_isDamaged ? null : _contents)?.RequireNamedPieces();
        };
    }

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new BlobsSimulation(options);
        var story = new SimProcess(run._world, "story", 1);
        var isDone = false;
        story.Run(async () =>
        {
            await run.TellAsync(story, erasesDuringMerges: options.Seed % 10 == 0);
            isDone = true;
        });
        if (!run._world.RunUntil(() => isDone, TimeSpan.FromMinutes(20)))
        {
            run._world.Fail(new SimulationFailedException(Checkers.Progress, $"The run does not end, at block {run._chain.Height}."));
        }

        var topology = new Topology(1, run._holders.Length, 1, HasRemoteAcceptors: false, SharesIndex: true, new ShardOptions());
        return new RunResult(
            options, topology, FaultMix.None, run._world.Steps, run._world.Now, (int)run._chain.Height, run._answered,
            run._world.Transcript, run._world.Failure);
    }

    private void Start(int number)
    {
        var process = new SimProcess(_world, number == Standby ? "standby" : $"leader{number + 1}", ++_starts);
        var holder = _holders[number] = NewHolder(process, _chain);
        process.Run(() => FollowAsync(holder, number));
        process.Run(() => ReadAsync(holder));
    }

    private Holder NewHolder(SimProcess process, MadeChain chain, string? draft = null, MemoryBlobs? blobs = null)
    {
        // The cache evicts pages and tries again at once, so a failure lasts for its moment.
        TimeSpan? failedAt = null;
        var disk = new MemoryPages(() => (failedAt = _random.Chance(_diskFailures) ? _world.Now : failedAt) == _world.Now);
        var index = new BlobShardIndex(new BlobLink(_world, process, blobs ?? _blobs, _weather), disk, OptionsOf(process), draft);
        return new Holder(process, index, chain) { Disk = disk };
    }

    private BlobIndexOptions OptionsOf(SimProcess process)
    {
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(process.Context);
        var scheduler = TaskScheduler.FromCurrentSynchronizationContext();
        SynchronizationContext.SetSynchronizationContext(before);
        return _options with
        {
            Time = process.Time,
            Scheduler = scheduler,
            Entropy = new SimEntropy(_random.Fork()),
            Segments = _options.Segments with
            {
                Filters = new FilterBudget(_filters.Bytes, _filters.SmallBytes),
                Memtables = new MemtableBudget(_memtableBytes, uncountedBytes: 6 << 10),
            },
        };
    }

    private async Task FollowAsync(Holder holder, int number)
    {
        holder.Index.SetRole(Shard, isStandby: number == Standby);
        await holder.LoadAsync();
        var (saving, saved) = (Task.CompletedTask, holder.Height!.Value);
        while (true)
        {
            var height = holder.Height.Value;
            if (height < _chain.Height)
            {
                var block = _chain[height + 1];
                await holder.Process.PassAsync(Pause(number == Standby ? 40 : 5));
                await TryAsync(holder, () => AppendAsync(holder, block));
            }
            else
            {
                await TryAsync(holder, holder.RefillAsync);
                await holder.Process.PassAsync(_chain.Height < _length ? Pause(200) : TimeSpan.FromSeconds(1));
                await (number == Standby || _chain.Height >= _length ? Task.CompletedTask : LeadAsync(holder));
            }

            if (saving.IsCompleted && holder.Height >= saved + (ulong)_blocksPerSnapshot)
            {
                await saving;
                (saving, saved) = (TryAsync(holder, () => holder.SaveAsync()), holder.Height.Value);
            }
        }
    }

    // A retry that the index cannot answer is left out, and the block is made all the same.
    private async Task LeadAsync(Holder holder)
    {
        await TryAsync(holder, () => _answers.RequireKnownAsync(holder.Index, holder.Height!.Value, _random.Pick([1, 3, 20])));
        if (holder.Height == _chain.Height && _chain.Height < _length)
        {
            _chain.Grow();
        }
    }

    private async Task AppendAsync(Holder holder, IndexedBlock block)
    {
        var isNew = await holder.Index.HeightAsync(Shard, default) + 1 == block.Row.Height && !holder.Index.StateOf(Shard).LacksBlocks;
        var start = _world.Now;
        var waited = _world.Waited;
        await holder.AppendAsync(block);
        IndexChecker.Require(
            !isNew || _options.CacheBytes < LargeCache || _isDamaged || _world.Waited == waited || holder.Process.PausedUntil > start
            || await holder.Index.HeightAsync(Shard, default) > block.Row.Height,
            Checkers.Progress, $"{holder.Process} has waited for the network to append block {block.Row.Height}.");
    }

    private async Task ReadAsync(Holder holder)
    {
        while (_chain.Height < _length)
        {
            await holder.Process.PassAsync(Pause(300));
            if (holder.Height is > 0 and var height)
            {
                await TryAsync(holder, () => _answers.RequireHistoryAsync(holder.Index, height));
            }
        }
    }

    /// <returns>False if the index has failed in a way that it may.</returns>
    private async Task<bool> TryAsync(Holder holder, Func<Task> call)
    {
        try
        {
            await call();
            _answered++;
            return true;
        }
        catch (StoreException e)
        {
            _world.Log($"{holder.Process}: {e.Message}");
            _world.Check(() =>
            {
                IndexChecker.Require(e is not CorruptRecordException || _isDamaged, Checkers.NamedPiecesExist, e.Message);
                IndexChecker.Require(
                    e.IsOfBlobs || e.Message == "The disk is full.", Checkers.DemotesFew, $"This would demote a silo: {e.Message}");
            });
            return false;
        }
    }

    private TimeSpan Pause(int mostMilliseconds) => TimeSpan.FromMilliseconds(mostMilliseconds * _random.Fraction());
}
