using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// One run of a service that is restored from a backup, or replaced by its follower, up to three times. The old service may live on, and a
/// reader keeps one cursor through all of it.
/// </summary>
internal sealed class SetbacksSimulation
{
    private readonly SimRandom _random;
    private readonly FaultMix _faults;
    private readonly ShardKey[] _shards;
    private readonly List<SimSite> _sites = [];
    private readonly List<SimBackup> _backups = [];
    private readonly SimProcess _operator;
    private SimSite _service;
    private int _newestKey;
    private bool _hasReadAll;

    // Counts the restores to a point in time; null in a run with the other kinds of setback.
    private int? _rewinds;

    // An old service that still answers the follower for shard 0, as behind a balancer.
    private SimSite? _mixedIn;

    private SetbacksSimulation(RunOptions options)
    {
        World = options.NewWorld();
        _random = World.Random.Fork();
        _faults = options.Without.Aggregate(FollowersSimulation.Draw(World.Random.Fork()), (mix, name) => FaultMix.Without[name](mix));
        Network = new Network(World) { Faults = _faults };
        _operator = new SimProcess(World, "operator", 1);
        Shards = _random.Between(1, 3);
        _shards = [ShardKey.Directory, .. Enumerable.Range(0, Shards).Select(number => new ShardKey(Topology.Ledger, number))];
        _service = AddSite(new SlotDisk(0)).Serve(Timeline.First, key: 0);
        Follower = AddSite(new SlotDisk(0)).RestartAfter(TimeSpan.Zero);
    }

    public World World { get; }

    public Network Network { get; }

    public TimelineChecker Checker { get; } = new();

    public int Shards { get; }

    public SimSite Follower { get; private set; }

    /// <summary>Ends the work of all clients.</summary>
    public bool IsEnding { get; private set; }

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new SetbacksSimulation(options);
        run.RunPhases();
        var topology = new Topology(1, run._sites.Count, run.Shards, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        return new RunResult(
            options, topology, run._faults, run.World.Steps, run.World.Now, run.Checker.Blocks, run.Checker.Events, run.World.Transcript,
            run.World.Failure);
    }

    /// <summary>Runs a seed whose setbacks are restores to a point in time, and counts those that drop blocks.</summary>
    public static (int Rewinds, string? Failure) RunBackInTime(RunOptions options)
    {
        var run = new SetbacksSimulation(options) { _rewinds = 0 };
        run.RunPhases();
        return (run._rewinds.GetValueOrDefault(), run.World.Failure?.ToString());
    }

    public SimSite SiteAt(string address) => _sites.Single(site => site.Name == address);

    /// <summary>Who answers the follower for a shard.</summary>
    public (SimProcess?, ILedgerService?) SourceOf(ShardKey shard)
    {
        var site = shard == _shards[1] ? _mixedIn ?? _service : _service;
        return (site.Process, site.Ledgers);
    }

    /// <summary>
    /// The first follower trusts only the first key. Later ones get all keys at each start: a promoted follower that had lost its index has
    /// no checkpoints of its early blocks, so only its newest key vouches for them.
    /// </summary>
    public VerifierKey[] TrustOf(SimSite follower) =>
    [
        .. new SimKeys(follower == _sites[1] ? 0 : _newestKey).Keys.All
            .Select(key => VerifierKey.For($"{SimSource.Origin}/{ShardKey.Directory}", key.PublicKey)),
    ];

    private void RunPhases()
    {
        var reader = new SimProcess(World, "reader", 1);
        reader.Run(() => ReadAsync(reader));
        Require(() => _service.Acknowledged > 0, "The ledger is not created.");
        Complete(() => BackUpAsync(_service, maxPause: 1));
        BeginBackup();
        for (var (setback, last) = (1u, _random.Between(1, 3)); setback <= last; setback++)
        {
            Work();
            SetBack(new Timeline(setback), mayMix: setback == last);
        }

        Work();
        Heal();
        Require(() => _service.Acknowledged > 0 || _service.IsFenced, "The last service takes no command.");
        if (Follower != _sites[1])
        {
            Follower.RestartAfter(TimeSpan.Zero);
        }

        IsEnding = true;
        Pass(TimeSpan.FromSeconds(12));
        RequireUnfenced();
        _hasReadAll = false;
        Require(() => _hasReadAll, "The reader does not reach the end.");
        Require(() => _mixedIn is not null || HasFollowerEnded(), "The follower is neither equal to the service, nor has evidence.");
        var isChecked = false;
        _service.Process!.Run(async () =>
        {
            Checker.CheckEnd(_service.Disk, _shards[1..], await _service.Ledgers!.RunAsync(Topology.Ledger, new ReadKeyHistory(), default));
            isChecked = true;
        });
        Require(() => isChecked, "The service does not answer.");
        RequireReceiptsWithoutOldKeys();
    }

    // The service crashes, and forgets its former keys once every shard has changed to the newest.
    private void RequireReceiptsWithoutOldKeys()
    {
        _service.RestartAfter(TimeSpan.Zero);
        Require(() => _service.Acknowledged > 0, "The service does not start again.");
        var isChecked = false;
        _service.Process!.Run(async () =>
        {
            for (var shard = 0; shard < Shards; shard++)
            {
                await _service.Ledgers!.RunAsync(Topology.Ledger, new FindCheckpoint(shard), default);
            }

            _service.Keys!.HasForgotten = true;
            await Checker.CheckReceiptsAsync(_service.Disk, _shards[1..], _service.Ledgers!);
            isChecked = true;
        });
        Require(() => isChecked, "The service gives no receipts.");
    }

    private void Work()
    {
        Network.Faults = _faults;
        for (var strikes = _random.Between(1, 5); strikes > 0; strikes--)
        {
            // Counted in steps, not in time: so faults fall between any two steps.
            var next = World.Steps + _random.Below(_random.Pick([30, 300, 900]));
            World.RunUntil(() => World.Steps >= next, World.Now + TimeSpan.FromMinutes(1));
            RequireUnfenced();
            switch (_random.Below(8))
            {
                case 0 or 1 when _faults.Crashes > 0:
                    _random.Pick([_service, Follower]).RestartAfter(TimeSpan.FromMilliseconds(_random.Between(20, 2000)));
                    break;
                case 2 when _faults.Partitions > 0:
                    Network.Cut("service", Follower.Name);
                    break;
                case 3:
                    _service.Keys!.Number = ++_newestKey;
                    break;
                case 4 or 5:
                    BeginBackup();
                    break;
                default:
                    Network.MendAll();
                    break;
            }
        }
    }

    private void SetBack(Timeline timeline, bool mayMix)
    {
        var (old, livesOn) = (_service, _random.Chance(0.5));
        if (!livesOn)
        {
            old.Process!.Crash();
        }

        if (_rewinds is not null)
        {
            Complete(async () =>
            {
                var whole = await BackUpAsync(old, maxPause: 1);
                var earlier = whole.GoBack(_random);
                _rewinds += earlier == whole ? 0 : 1;
                _service = AddSite(await earlier.RestoreAsync(_random)).Serve(timeline, _newestKey);
            });
            return;
        }

        if (_random.Chance(0.5) && SimSource.BlocksIn(Follower.Disk, ShardKey.Directory).Any())
        {
            World.Log($"{Follower.Name} is promoted into {timeline}");
            _service = Follower.Serve(timeline, ++_newestKey);
            Follower = AddSite(new SlotDisk(0)).RestartAfter(TimeSpan.Zero);
            if (_random.Chance(0.6))
            {
                CheckFence(old, timeline, restarts: !livesOn);
            }

            return;
        }

        // Any backup, also one of a timeline that was lost, and with the newest key.
        World.Log($"a backup is restored into {timeline}");
        var mixes = mayMix && livesOn && _random.Chance(0.5);
        Complete(async () =>
        {
            var backup = mixes ? await BackUpAsync(_mixedIn = old, maxPause: 1) : _random.Pick(_backups);
            var disk = await (!mixes && _random.Chance(0.4) ? backup.Cut(_random) : backup).RestoreAsync(_random);
            _service = AddSite(disk).Serve(timeline, _newestKey);
        });
    }

    // The old service must end if it has noted the follower, and the follower has copied the entry that names its present key.
    private void CheckFence(SimSite old, Timeline timeline, bool restarts)
    {
        Heal();
        Require(() => _service.Acknowledged > 0, "The promoted follower takes no command.");
        var isNoted = TimelineChecker.EntriesIn(old.Disk, _shards[1])
            .Any(entry => entry is SettingChanged noted && noted.Value.EndsWith(_service.Name, StringComparison.Ordinal));
        if (restarts)
        {
            old.RestartAfter(TimeSpan.Zero);
        }

        World.RunUntil(() => old.IsFenced, World.Now + TimeSpan.FromSeconds(16));
        if (!isNoted || !ChangesOf(old).SequenceEqual(ChangesOf(_service).TakeWhile(change => Timeline.Of(change.Origin) != timeline)))
        {
            return;
        }

        Check(old.IsFenced && (!restarts || old.Acknowledged == 0), $"{old.Name} takes commands beside its promoted follower.");
        Network.Cut(old.Name, _service.Name);
        old.RestartAfter(TimeSpan.Zero);
        Require(() => old.IsFenced || old.Acknowledged > 0, "The old service does not start.");
        Check(old.IsFenced, $"{old.Name} has forgotten that it was replaced.");

        static IEnumerable<SignerChanged> ChangesOf(SimSite site) =>
            TimelineChecker.EntriesIn(site.Disk, ShardKey.Directory).OfType<SignerChanged>();
    }

    // It asks the service, and before the end also any other site.
    private async Task ReadAsync(SimProcess reader)
    {
        IReadOnlyList<ulong> cursor = [];
        for (var reads = 0; ; reads++)
        {
            var site = IsEnding || _random.Chance(0.7) ? _service : _random.Pick(_sites.FindAll(one => one.Process!.IsAlive));
            var query = new ReadEvents(new EventFilter("", EventKinds.All), cursor, _random.Pick([1, 3, 100]));
            try
            {
                var page = await site.CallAsync(reader, "events", ledgers => ledgers.RunAsync(Topology.Ledger, query, default).AsTask());
                var events = page?.Events.ToList() ?? [];
                events.ForEach(Checker.Read);

                // A reader keeps the cursor of the page, or that of its last event.
                cursor = page is null ? cursor : _random.Chance(0.5) ? page.Next : events.Aggregate(page.From, ShardPositions.After);
                _hasReadAll = page is { Events.Count: 0 };
            }
            catch (HistoryLostException e)
            {
                Checker.Undo(cursor = e.After!);
            }

            await reader.PassAsync(TimeSpan.FromMilliseconds(_random.Below(reads < 30 ? _random.Pick([10, 300]) : 2_000)));
        }
    }

    // A follower that is not ahead goes into the new timeline. One that is ahead, or was at an earlier setback, keeps evidence.
    private bool HasFollowerEnded()
    {
        var restored = _sites.SkipWhile(site => site != Follower).Skip(1);
        return Follower.Notes.Evidence.Count == 0
            ? _shards.All(shard => HashesOf(Follower, shard).SequenceEqual(HashesOf(_service, shard)))
            : restored.Any(site => _shards.Any(shard => HashesOf(Follower, shard).Except(HashesOf(site, shard)).Any()));

        static Hash256[] HashesOf(SimSite site, ShardKey shard) =>
            [.. SimSource.BlocksIn(site.Disk, shard).Select(block => Hash256.Of(block.Span))];
    }

    private SimSite AddSite(SlotDisk disk)
    {
        _sites.Add(new SimSite(this, $"site{_sites.Count}", disk));
        return _sites[^1];
    }

    private void BeginBackup() => _operator.Run(() => BackUpAsync(_service, _random.Pick([10, 100, 500])));

    private async Task<SimBackup> BackUpAsync(SimSite site, int maxPause)
    {
        var backup = await SimBackup.TakeAsync(
            new SimSlotStore(World, site.Disk, _operator, () => FaultMix.None, (_, _, _, _) => { }),
            () => _operator.PassAsync(TimeSpan.FromMilliseconds(_random.Below(maxPause))));
        World.Log($"a backup of {site.Name} is complete");
        _backups.Add(backup);
        return backup;
    }

    private void Complete(Func<Task> work)
    {
        Task? running = null;
        _operator.Run(() => running = work());
        Require(() => running is { IsCompletedSuccessfully: true }, "A backup or a restore does not end.");
    }

    private void Heal()
    {
        Network.Faults = FaultMix.None;
        Network.MendAll();
    }

    private void Pass(TimeSpan time) => World.RunUntil(() => false, World.Now + time);

    private void RequireUnfenced() => Check(!_service.IsFenced, $"{_service.Name} is fenced, and nothing has replaced it.");

    private void Check(bool holds, string otherwise)
    {
        if (!holds && World.Failure is null)
        {
            World.Fail(new SimulationFailedException(Checkers.Fences, otherwise));
        }
    }

    private void Require(Func<bool> condition, string otherwise) => FollowersSimulation.Require(World, condition, otherwise);
}
