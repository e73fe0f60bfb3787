using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// One run: a deployment and its clients under faults (safety), then without faults (liveness), then at rest.
/// </summary>
public sealed partial class Simulation : IDisposable
{
    /// <summary>The most clients that a seed draws.</summary>
    public const int MostClients = 4;

    /// <summary>The most operations a client that a seed draws.</summary>
    public const int MostOperations = 12;

    private static readonly TimeSpan CreationLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan SafetyLimit = TimeSpan.FromMinutes(3);

    // Back-off, recoveries and time-outs of the liveness phase together take far less.
    private static readonly TimeSpan LivenessLimit = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan HoldsLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RulesLimit = TimeSpan.FromSeconds(20);

    private readonly RunOptions _options;
    private readonly World _world;
    private readonly Topology _topology;
    private readonly FaultMix _faults;
    private readonly Deployment _deployment;
    private readonly Nemesis _nemesis;
    private readonly List<AccountGroup> _groups;
    private readonly List<RecordedCall> _calls = [];
    private readonly List<Histories.Verdict> _verdicts = [];
    private readonly ReceiptChecker _receipts;
    private readonly HistoryChecker _history;
    private readonly PastChecker _past;
    private int _clients;

    private Simulation(RunOptions options)
    {
        _options = options;
        _world = options.NewWorld();
        _topology = Topology.Draw(_world.Random.Fork()) with { ChangesSets = options.ChangesSets };
        if (options.Kind == SimulationKind.Gathering)
        {
            _topology = _topology with { Shards = 3, Options = _topology.Options with { MaxLonePayments = options.Seed % 4 == 0 ? 1 : 0 } };
        }

        if (options.Kind == SimulationKind.Cards)
        {
            _topology = _topology with { Shards = options.Seed % 2 == 0 ? 1 : 4 };
        }

        var faults = FaultMix.Draw(_world.Random.Fork(), _topology.Acceptors);
        if (options.Kind == SimulationKind.Memory)
        {
            faults = faults with { OutOfMemory = MostShortages * (0.25 + (0.75 * _world.Random.Fraction())) };
        }

        _faults = options.Without.Aggregate(faults, (mix, name) => FaultMix.Without[name](mix));
        _world.Log($"{_topology}; {_faults}");
        _deployment = new Deployment(_world, _topology, _faults);
        _nemesis = new Nemesis(_world, _deployment);
        var random = _world.Random.Fork();
        _groups = [.. Enumerable.Range(1, _topology.Shards > 1 && random.Chance(0.6) ? 1 : random.Between(1, 3))
            .Select(n => new AccountGroup(n, _topology.Layout, random, hasExpiries: random.Chance(0.25)))];
        _receipts = new ReceiptChecker(_deployment);
        _history = new HistoryChecker(_calls, _deployment);
        _past = new PastChecker(_deployment);
    }

    /// <summary>Runs a seed whose setbacks are restores to a point in time, and counts those that drop blocks.</summary>
    public static (int Rewinds, string? Failure) RunBackInTime(RunOptions options) => SetbacksSimulation.RunBackInTime(options);

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return Simulations.Of(options.Kind).Run(options);
    }

    internal static RunResult RunLedger(RunOptions options)
    {
        if (options.ChangesSets && OneSlotSimulation.Takes(options.Seed))
        {
            return OneSlotSimulation.Run(options);
        }

        using var simulation = new Simulation(options);
        try
        {
            Action run = options.Kind switch
            {
                SimulationKind.Grants => simulation.RunGrantPhases,
                SimulationKind.Cards => simulation.RunCardPhases,
                SimulationKind.Gathering => simulation.RunGatheringPhases,
                SimulationKind.Memory => simulation.RunMemoryPhases,
                _ => simulation.RunPhases,
            };
            run();
        }
        catch (SimulationFailedException failure)
        {
            simulation._world.Fail(failure);
        }

        return simulation.Result();
    }

    /// <inheritdoc/>
    public void Dispose() => _deployment.Dispose();

    private void RunPhases()
    {
        CreateLedger();
        OpenAccounts();
        Work();
        RaceForIds();
        _nemesis.End();
        _deployment.Sets?.End();
        _deployment.Heal();
        Progress();
        Require(() => _deployment.Sets?.IsDone != false, "A change of the acceptors does not end although all is well.");
        StrayOnOneSilo(client => client.RunRaces(ids: 24, _deployment.ServerNames[0]));
        ReadAll();
        HoldUnderWrongClocks();
        Require(() => _deployment.Ledger.FindLeftover() is null, "A leg is held for ever although all is well.");
        Rest("at rest");
        if (_world.Random.Chance(0.5))
        {
            _deployment.RestartServers();
            Rest("after a restart");
        }

        if (_world.Failure is null)
        {
            _receipts.Check();
            _past.Check();
            _history.CheckAcknowledgements();
            _verdicts.Add(_history.CheckLinearizability(_options.HistorySteps));
            RestartWithClockBehind();

            // These two phases are unrelated to changes of the acceptors. Skipping them keeps the runs of those seeds unchanged.
            if (_topology is { Shards: > 1, ChangesSets: false })
            {
                RaceAfterRestart();
                CaptureInParts();
            }

            if (_options.Seed % 4 == 1)
            {
                StrayOnOneSilo(client => client.RunSteps(transfers: 64, _deployment.ServerNames[0]));
            }

            SumWhilePaying();
            RepeatRefunds();
            UseRules();
        }
    }

    private void RunCardPhases()
    {
        CreateLedger();
        var clients = Enumerable.Range(0, _options.MaxClients ?? 2).Select(_ => NewClient()).ToList();
        clients.ForEach(client => client.RunCards(_options.MaxOperations ?? 6));
        _world.RunUntil(() => clients.TrueForAll(client => client.IsDone), _world.Now + SafetyLimit);
        _nemesis.End();
        _deployment.Heal();
        clients.ForEach(client => client.StayWithOneServer());
        _world.RunUntil(() => clients.TrueForAll(client => client.IsDone), _world.Now + SafetyLimit);
        Require(() => clients.TrueForAll(client => client.IsDone), "Replacements are not answered although all is well.");
        Require(() => _deployment.Ledger.FindLeftover() is null, "A leg is held for ever although all is well.");
        _deployment.RestartServers();
        Rest("after a restart");
    }

    // Runs under faults, but suspends them if the creation takes too long.
    private void CreateLedger()
    {
        _deployment.Start();
        _nemesis.Begin();
        var client = NewClient();
        client.RunCreation(new CreateLedger(Topology.Ledger, _topology.Shards) { Together = _topology.Together });
        if (!_world.RunUntil(() => client.IsDone, CreationLimit))
        {
            _deployment.Heal();
            Require(() => client.IsDone, "The ledger is not created.");
            _deployment.Afflict(_faults);
        }
    }

    // A client that does not finish in time continues during the next phase.
    private void OpenAccounts()
    {
        var clients = ForEachGroup((client, group) => client.RunOpenings(group));
        _world.RunUntil(() => clients.All(c => c.IsDone), _world.Now + CreationLimit);
    }

    private void Work()
    {
        var random = _world.Random.Fork();
        var clients = Enumerable.Range(0, Math.Min(random.Between(2, MostClients), _options.MaxClients ?? int.MaxValue))
            .Select(_ => NewClient()).ToArray();
        var operations = Math.Min(random.Between(3, MostOperations), _options.MaxOperations ?? int.MaxValue);

        // A fast pace makes transactions across shards overlap.
        var pace = _topology.Shards > 1 && random.Chance(0.5) ? Client.Hurry : Client.Leisure;
        foreach (var client in clients)
        {
            client.Run(operations, pace);
        }

        // Decided by the seed, not by a random draw, so that the runs of other seeds stay unchanged.
        if (_options.Seed % 4 == 3)
        {
            clients = [.. clients, NewClient()];
            clients[^1].RunClosings();
        }
        else if (_options.Seed % 4 == 1)
        {
            clients = [.. clients, NewClient()];
            clients[^1].RunPastReads(_past);
        }
        else if (_options.Seed % 8 == 4)
        {
            clients = [.. clients, NewClient()];
            clients[^1].RunErasures(_deployment.Erasures);
        }
        else if (_options.Seed % 8 == 0)
        {
            clients = [.. clients, NewClient()];
            clients[^1].RunSale(_deployment.Erasures);
        }
        else if (_options.Seed % 16 == 10)
        {
            var others = clients;
            clients = [.. clients, NewClient()];
            clients[^1].RunSums(() => others.All(c => c.IsDone), Client.Leisure);
        }

        _world.RunUntil(() => clients.All(c => c.IsDone), _world.Now + SafetyLimit);
    }

    // Runs only for even seeds, because it takes as long as all other work.
    private void RaceForIds()
    {
        if (_topology.Shards > 1 && _options.Seed % 2 == 0 && _world.Failure is null)
        {
            var client = NewClient();
            client.RunRaces(ids: 6);
            _world.RunUntil(() => client.IsDone, _world.Now + SafetyLimit);
        }
    }

    // Whatever happened before, a new client is answered on every shard that has accounts.
    private void Progress()
    {
        var clients = ForEachGroup((client, group) => client.RunUntilDone(group));
        Require(() => clients.All(c => c.IsDone), "No work is done although all is well.");
    }

    // Under all faults, few races finish. So here the only fault is stray copies, and clients ask one silo.
    private void StrayOnOneSilo(Action<Client> run)
    {
        if (_topology is { AreSilos: true, Shards: > 1 } && _faults.StrayCopies > 0 && _world.Failure is null)
        {
            _deployment.Afflict(FaultMix.None with { StrayCopies = FaultMix.MostStrayCopies });
            var client = NewClient();
            run(client);
            _world.RunUntil(() => client.IsDone, _world.Now + SafetyLimit);
            _deployment.Afflict(FaultMix.None);
        }
    }

    private void ReadAll()
    {
        var clients = ForEachGroup((client, group) => client.RunLastReads(group));
        Require(() => clients.All(c => c.IsDone), "Reads are not answered although all is well.");
    }

    // Runs only with one server. With several, each keeps its own time, offset by its clock's error when it began to lead.
    private void HoldUnderWrongClocks()
    {
        if (_options.Seed % 4 == 2 && _topology.Servers == 1)
        {
            var client = NewClient();
            client.RunHolds(_groups[0]);
            if (!_world.RunUntil(() => client.IsDone, _world.Now + HoldsLimit))
            {
                _world.Fail(new SimulationFailedException(Checkers.HoldsEndInTime, "A reservation does not end."));
            }
        }
    }

    // Reads as of a time after the last block, then restarts with the clock behind that time. New blocks must still be later than it.
    private void RestartWithClockBehind()
    {
        if (_options.Seed % 8 == 6 && _topology.Servers == 1)
        {
            var reader = NewClient();
            reader.RunReadAfterPause(_groups[0]);
            Require(() => reader.IsDone, "A read of the past is not answered although all is well.");
            _deployment.RestartServers();
            _deployment.ServerOf(_deployment.ServerNames[0])!.Value.Process.Time.Skew = TimeSpan.FromMinutes(-1);
            Progress();
        }
    }

    // Restarted processes have no term, so their registers of ids all begin a term at the same moment.
    private void RaceAfterRestart()
    {
        if (_options.Seed % 4 == 3 && _topology.Servers > 1)
        {
            // Twice, because the first pass may open the accounts. That deposes the other servers, which then miss the race.
            for (var i = 0; i < 2; i++)
            {
                _deployment.RestartServers();
                var client = NewClient();
                client.RunDeadHeat(ids: 4);
                _world.RunUntil(() => client.IsDone, _world.Now + SafetyLimit);
            }
        }
    }

    // A phase of its own, because under faults a reservation across shards rarely gets two captures.
    private void CaptureInParts()
    {
        if (_options.Seed % 4 == 2)
        {
            var client = NewClient();
            client.RunCaptures();
            _world.RunUntil(() => client.IsDone, _world.Now + SafetyLimit);
            Require(() => _deployment.Ledger.FindLeftover() is null, "A part of a reservation does not reach the other shard.");
        }
    }

    // A phase of its own, with a history of its own: under all faults, few payments overlap with a sum.
    private void SumWhilePaying()
    {
        if (_topology is not { Shards: > 1, ChangesSets: false } || _options.Seed % 2 == 0 || _world.Failure is not null)
        {
            return;
        }

        var random = _world.Random.Fork();
        var group = new AccountGroup(_groups.Count + 1, _topology.Layout, random, hasExpiries: false);
        var calls = new List<RecordedCall>();
        var (opener, payer, reader, last) = (NewClientOfGroup(), NewClientOfGroup(), NewClientOfGroup(), NewClientOfGroup());
        opener.RunOpenings(group);
        Require(() => opener.IsDone, "Accounts are not opened although all is well.");

        _deployment.Afflict(FaultMix.None with { LongDelay = _faults.LongDelay, SlowStore = _faults.SlowStore });
        payer.RunRing(group, payments: 16, random.Pick(_deployment.ServerNames));
        reader.RunSums(() => payer.IsDone, Client.Hurry, random.Pick(_deployment.ServerNames));
        _world.RunUntil(() => reader.IsDone, _world.Now + SafetyLimit);
        _deployment.Afflict(FaultMix.None);
        Require(() => reader.IsDone, "Payments beside a reader of sums do not end although all is well.");

        last.RunLastSums(group);
        Require(() => last.IsDone, "Payments or sums are not answered although all is well.");
        if (_world.Failure is null)
        {
            _verdicts.Add(new HistoryChecker(calls, _deployment).CheckLinearizability(_options.HistorySteps));
        }

        Client NewClientOfGroup() => new(_world, _deployment, ++_clients, [group], calls, _receipts);
    }

    // A phase of its own, with a history of its own. Under all faults, few repeats prepare a leg again after the first call has committed
    // it, and few lost copies arrive before their sender gives up. Every third seed has the phase of the rules instead.
    private void RepeatRefunds()
    {
        if (_topology is not { AreSilos: true, Shards: > 1, ChangesSets: false } || _options.Seed % 3 == 0 || _world.Failure is not null)
        {
            return;
        }

        var group = new AccountGroup(_groups.Count + 2, _topology.Layout, _world.Random.Fork(), hasExpiries: false);
        var calls = new List<RecordedCall>();
        RunClient(client => client.RunOpenings(group), "Accounts are not opened although all is well.");

        var strays = FaultMix.None with { StrayCopies = FaultMix.MostStrayCopies };
        _deployment.Afflict(_options.Without.Aggregate(strays, (mix, name) => FaultMix.Without[name](mix)));
        RunClient(client => client.RunRepeatedRefunds(group, _deployment.ServerNames[0]), "Repeated refunds do not end.");
        _deployment.Afflict(FaultMix.None);

        RunClient(client => client.RunLastReads(group), "Reads are not answered although all is well.");
        Require(() => _deployment.Ledger.FindLeftover() is null, "The leg of a repeated refund is held for ever although all is well.");
        if (_world.Failure is null)
        {
            _verdicts.Add(new HistoryChecker(calls, _deployment).CheckLinearizability(_options.HistorySteps));
        }

        void RunClient(Action<Client> run, string otherwise)
        {
            var client = new Client(_world, _deployment, ++_clients, [group], calls, _receipts);
            run(client);
            _world.RunUntil(() => client.IsDone, _world.Now + SafetyLimit);
            Require(() => client.IsDone, otherwise);
        }
    }

    // The last phase, since its chart and its closings concern all accounts. It loses no store, as a minority may be lost already.
    private void UseRules()
    {
        if (_topology.ChangesSets || _options.Seed % 3 != 0 || _world.Failure is not null)
        {
            return;
        }

        var client = NewClient();
        var nemesis = new Nemesis(_world, _deployment);
        _deployment.Afflict(_faults with { LostStores = 0 });
        nemesis.Begin();
        client.RunRules();
        _world.RunUntil(() => client.IsDone, _world.Now + RulesLimit);
        nemesis.End();
        _deployment.Heal();
        client.StayWithOneServer();
        Require(() => client.IsDone, "Batches, previews or a chart are not answered although all is well.");
        Require(() => _deployment.Ledger.FindLeftover() is null, "A leg is held for ever although all is well.");
        Rest("after the rules");
    }

    private void Rest(string when)
    {
        _world.Log($"checked {when}");
        foreach (var name in _deployment.ServerNames)
        {
            var checker = new QuietChecker(_deployment, _receipts, _world.Random.Fork());
            var isDone = false;
            SimProcess? asked = null;
            Require(
                () =>
                {
                    if (_deployment.ServerOf(name) is var (process, service) && process != asked)
                    {
                        asked = process;
                        process.Run(() => CheckAsync(process, service));
                    }

                    return isDone;
                },
                $"{name} does not answer its checker, {when}.");

            async Task CheckAsync(SimProcess process, ILedgerService service)
            {
                while (!isDone)
                {
                    try
                    {
                        isDone = await checker.CheckAsync(process, service);
                    }
                    catch (UnavailableException)
                    {
                        // The server is starting, or another one was leading. It takes the lead after a recovery or two.
                        await process.PassAsync(TimeSpan.FromMilliseconds(50));
                    }
                }
            }
        }
    }

    private void Require(Func<bool> condition, string otherwise)
    {
        if (_world.Failure is null && !_world.RunUntil(condition, _world.Now + LivenessLimit))
        {
            _world.Fail(new SimulationFailedException(Checkers.Progress, otherwise));
        }
    }

    private Client[] ForEachGroup(Action<Client, AccountGroup> run) =>
        [.. _groups.Select(group =>
        {
            var client = NewClient();
            run(client, group);
            return client;
        })];

    private Client NewClient() => new(_world, _deployment, ++_clients, _groups, _calls, _receipts);

    private RunResult Result() => new(
        _options, _topology, _faults, _world.Steps, _world.Now, _deployment.Chains.Sum(c => c.Blocks.Count),
        _calls.Count(c => c.Answer is not null) + _grantClients.Sum(c => c.Answers), _world.Transcript, _world.Failure)
    {
        Verdicts = _verdicts,
        Gathered = _gathered,
        Shortages = _deployment.Heap.Failures,
    };
}
