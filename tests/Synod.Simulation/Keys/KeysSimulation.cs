using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// Three processes without a ledger create, revoke and erase keys, and move them to the key log, while they crash and pause and the
/// acceptors change. At the end the marker is lost.
/// </summary>
internal sealed class KeysSimulation
{
    private static readonly Permission[] May = [new(Right.Read, null, null)];
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(1);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly KeyChecker _checker;
    private readonly SimPlan _plan;
    private readonly KeyDisk _disk = new() { Text = AccessKeys.None.ToString() };
    private readonly SlotDisk[] _votes = [.. Enumerable.Range(0, 12).Select(number => new SlotDisk(number))];
    private readonly Node?[] _nodes = new Node?[3];

    // The names that are being created. They are not revoked meanwhile, so that each name has one key.
    private readonly List<(string Name, SimProcess By)> _creating = [];
    private FaultMix _faults;
    private int _left;
    private int _starts;
    private int _names;
    private int _answers;
    private ulong _slots;

    private KeysSimulation(RunOptions options)
    {
        _world = options.NewWorld();
        (_random, _checker) = (_world.Random.Fork(), new KeyChecker(_world));
        _plan = new SimPlan(AcceptorPlan.First(_random.Pick([1, 3, 3])), DestroyRetired);
        _left = Math.Min(options.MaxOperations ?? int.MaxValue, 30);
        var mix = FaultMix.None with
        {
            Crashes = Maybe(1),
            Pauses = Maybe(1),
            StoreFailure = Maybe(0.08),
            LostAnswer = Maybe(0.1),
            OwnConflict = Maybe(0.1),
            LateWrite = Maybe(0.1),
            SlowStore = Maybe(0.05),
        };
        _faults = options.Without.Aggregate(mix, (faults, name) => FaultMix.Without[name](faults));

        double Maybe(double most) => _random.Chance(0.6) ? most * _random.Fraction() : 0;
    }

    public static RunResult Run(RunOptions options)
    {
        var run = new KeysSimulation(options);
        var (world, faults) = (run._world, run._faults);
        var topology = new Topology(run._plan.Value.Highest, 3, 1, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        run.Tick();
        run.Require(() => run._left <= 0, "The administrators do not finish.");
        run._faults = FaultMix.None;
        run.Require(
            () => run._plan.Value.Stage == ChangeStage.None && run._nodes.All(node => node!.IsDone), "A call or a change does not end.");
        var last = run.Start("last");
        last.Process.Run(() => run.FinishAsync(last));
        run.Require(() => last.IsDone, "The keys cannot be moved, read or erased.");
        return new RunResult(
            options, topology, faults, world.Steps, world.Now, (int)run._slots, run._answers, world.Transcript, world.Failure);
    }

    private void Require(Func<bool> condition, string otherwise)
    {
        if (_world.Failure is null && !_world.RunUntil(condition, _world.Now + (30 * Bound)) && _world.Failure is null)
        {
            _world.Fail(new SimulationFailedException(Checkers.Progress, otherwise));
        }
    }

    private void Tick()
    {
        for (var i = 0; i < _nodes.Length; i++)
        {
            if (_nodes[i] is not { Process.IsAlive: true } node)
            {
                var started = _nodes[i] = Start($"server{i + 1}");
                started.Process.Run(() => ServeAsync(started));
            }
            else if (node.HasReadLog && !node.Access.IsClosed)
            {
                _checker.RequireAsOf(_world.Now - Bound, node.Access.Keys, node.Process);
            }
        }

        if (_left > 0)
        {
            Strike(_random.Pick(_nodes)!.Process, _plan.Value);
        }

        _world.Schedule(TimeSpan.FromSeconds(_random.Fraction()), null, Tick);
    }

    private void Strike(SimProcess process, AcceptorPlan plan)
    {
        if (process.PausedUntil < _world.Now && _random.Chance(0.1 * _faults.Pauses))
        {
            process.PausedUntil = _world.Now + TimeSpan.FromSeconds(_random.Pick([1, 3, 70]));
        }

        if (plan.Stage == ChangeStage.None && plan.Highest + 3 <= _votes.Length && _random.Chance(0.15))
        {
            int[] removed = [.. plan.Acceptors.Select(place => place.Number).Take(_random.Between(1, 3))];
            _plan.TryWrite(plan.RequestChange(removed, [.. Enumerable.Repeat("", 3 - plan.Acceptors.Count + removed.Length)]));
        }
    }

    // Some retired disks stay, so that a process with an old plan can still reach them.
    private void DestroyRetired(AcceptorPlan plan)
    {
        _world.Log($"set {plan.Set} is {AcceptorPlan.NumbersOf(plan.Acceptors)}; {plan.Stage} {AcceptorPlan.NumbersOf(plan.Next)}");
        foreach (var retired in plan.Retired)
        {
            _votes[retired.Number - 1].IsLost |= _random.Chance(0.3);
        }
    }

    private Node Start(string name)
    {
        var process = new SimProcess(_world, name, ++_starts);
        var stores = Array.ConvertAll(_votes, disk => new SimSlotStore(_world, disk, process, () => _faults, (_, _, slot, _) =>
        {
            _slots = Math.Max(_slots, slot.Number);
            if (process.IsAlive && _random.Chance(0.03 * _faults.Crashes))
            {
                process.Crash();
            }
        }));
        var acceptors = new SimAcceptors(
            _plan, process, _random.Fork(), () => _faults, (number, chain) => new StoredAcceptor(chain, stores[number - 1]));
        var (store, entropy) = (new SimKeyStore(_disk, acceptors, process, _random.Fork(), () => _faults), new SimEntropy(_random.Fork()));
        var change = new AcceptorChange(acceptors, _ => AsyncEnumerable.Empty<IMovingChain>(), Timeouts.Acceptor, entropy, process.Time)
        {
            CopiesKeyLog = true,
        };
        process.Run(() => change.RunAsync(() => name != "server3", NullLogger.Instance, CancellationToken.None));
        return new Node(process, store, new AccessControl(entropy, process.Time));
    }

    private async Task ServeAsync(Node node)
    {
        _ = node.Access.KeepRefreshingAsync(node.Process.Time, NullLogger.Instance, CancellationToken.None);
        while (_left > 0)
        {
            try
            {
                await node.Process.PassAsync(TimeSpan.FromMilliseconds(_random.Pick([1, 20, 1000]) * _random.Fraction()));
                await (node.Access.IsWaiting ? node.Access.OpenAsync(node.Store, default) : ActAsync(node));
                _answers++;
                await ReadAsync(node);
            }
            catch (Exception e) when (e is (StoreException and not CorruptRecordException) or KeyRefusedException)
            {
                _world.Log($"{node.Process}: {e.Message}");
            }
        }

        node.IsDone = true;
    }

    private async Task ReadAsync(Node node)
    {
        var (began, hasMoved) = (_world.Now, node.HasReadLog || AccessKeys.IsMarker(_disk.Text));
        await node.Access.RefreshAsync(default);
        _checker.RequireAsOf(began, node.Access.Keys, node.Process);
        node.HasReadLog = hasMoved;
    }

    private async Task ActAsync(Node node)
    {
        _left--;
        _creating.RemoveAll(one => one.By == node.Process || !one.By.IsAlive);
        string[] valid = [.. _checker.Created.Except(_checker.Revoked).Except(_creating.Select(one => one.Name))];
        if (valid.Length > 0 && _random.Chance(0.35))
        {
            var name = Pick("revokes", valid);
            _checker.NoteRevoking(name);
            await node.Access.RevokeAsync(name, default);
            _checker.NoteRevoked(name);
        }
        else if (_checker.Revoked.Count > 0 && _random.Chance(0.2))
        {
            await node.Access.ForgetAsync(Pick("erases", _checker.Revoked), default);
        }
        else
        {
            var name = Pick("creates", _creating.Count > 0 && _random.Chance(0.3) ? [_creating[^1].Name] : [$"key-{++_names}"]);
            _creating.Add((name, node.Process));
            var (_, secret) = await node.Access.CreateAsync(name, May, _random.Chance(0.3) ? 1 : null, null, default);
            _checker.NoteCreated(name, secret);
        }

        string Pick(string action, IReadOnlyList<string> names)
        {
            var name = _random.Pick(names);
            _world.Log($"{node.Process} {action} {name}");
            return name;
        }
    }

    private async Task FinishAsync(Node node)
    {
        // The late writes arrive.
        await node.Process.PassAsync(TimeSpan.FromSeconds(6));
        await node.Access.OpenAsync(node.Store, default);
        await node.Access.MoveAsync(default);
        await ReadAsync(node);
        foreach (var name in _checker.Revoked.Take(2))
        {
            await node.Access.ForgetAsync(name, default);
            _plan.Value.Acceptors.ToList().ForEach(place => _checker.RequireErased(name, _votes[place.Number - 1], _slots));
        }

        _disk.Text = null;
        var anew = new AccessControl(new SimEntropy(_random.Fork()), node.Process.Time);
        await anew.OpenAsync(node.Store, default);
        _checker.RequireAsOf(TimeSpan.Zero, anew.Keys, node.Process);
        node.IsDone = true;
    }

    private sealed record Node(SimProcess Process, SimKeyStore Store, AccessControl Access)
    {
        public bool HasReadLog { get; set; }

        public bool IsDone { get; set; }
    }
}
