using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Simulation;

/// <summary>
/// One run of three machines without a ledger: their first start, a replicated value, and the mending of votes. At any step a machine may
/// crash, lose its disk, get an older copy of it back, or have a record rot.
/// </summary>
internal sealed class NodeSimulation
{
    private const int Count = 3;
    private const int UsersOfAMachine = 2;

    private static readonly TimeSpan LivenessLimit = TimeSpan.FromMinutes(2);

    // Few, so that different callers write equal texts.
    private static readonly string[] Texts = ["a", "b", "c"];

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly Network _network;
    private readonly FaultMix _faults;
    private readonly TextChecker _checker = new(Count);
    private readonly SimNode[] _machines;

    // How many disks may still be lost, how many were, and whether the losses were so many or so early that a majority may be gone.
    private int _lossesLeft;
    private int _losses;
    private bool _mayBeStuck;
    private bool _isHealed;
    private int _answers;

    private NodeSimulation(RunOptions options)
    {
        _world = options.NewWorld();
        _random = _world.Random.Fork();
        _faults = options.Without.Aggregate(Draw(_world.Random.Fork()), (mix, name) => FaultMix.Without[name](mix));
        _faults = options.ChangesSets ? _faults with { Rot = 0, LostStores = Math.Min(_faults.LostStores, 1) } : _faults;
        _network = new Network(_world) { Faults = _faults };
        _lossesLeft = _faults.LostStores;
        _machines = new SimNode[Count];
        for (var i = 0; i < Count; i++)
        {
            _machines[i] = new SimNode(_world, _network, _machines, i + 1, _checker, UseAsync) { ReplacesLost = options.ChangesSets };
        }
    }

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new NodeSimulation(options);
        run.RunPhases();
        for (var round = 0; options.ChangesSets && !run._mayBeStuck && round < 2; round++)
        {
            run.LoseAnother();
        }

        var topology = new Topology(Count, Count, 1, HasRemoteAcceptors: true, SharesIndex: false, new ShardOptions());
        return new RunResult(
            options, topology, run._faults, run._world.Steps, run._world.Now, run._checker.Decided, run._answers, run._world.Transcript,
            run._world.Failure);
    }

    private static FaultMix Draw(SimRandom random)
    {
        var mix = FaultMix.None with
        {
            Loss = random.Chance(0.5) ? 0.05 * random.Fraction() : 0,
            Duplication = random.Chance(0.5) ? 0.1 : 0,
            LongDelay = random.Chance(0.5) ? 0.1 * random.Fraction() : 0,
            Partitions = random.Chance(0.6) ? 1 : 0,
            Crashes = random.Chance(0.8) ? 1 : 0,
            Pauses = random.Chance(0.4) ? 1 : 0,
            LostStores = random.Pick([0, 0, 1, 1, 1, 2]),
        };

        // A rotten record beside a lost disk would leave its slot without a majority.
        return mix with { Rot = mix.LostStores == 0 && random.Chance(0.7) ? random.Fraction() : 0 };
    }

    private void RunPhases()
    {
        Array.ForEach(_machines, machine => machine.StartAfter(TimeSpan.FromMilliseconds(_random.Below(20))));
        StrikeAndHeal();
        if (_mayBeStuck)
        {
            _world.RunUntil(() => false, _world.Now + TimeSpan.FromSeconds(2));
            return;
        }

        Require(() => _machines.All(machine => machine.IsDone), "A machine does not start, or cannot replace the text.");
        if (_faults.Rot > 0)
        {
            RotBesideALostVote(_machines[0], loser: _machines[1], writer: _machines[2]);
        }

        Require(() => _machines.Count(machine => machine.IsLost) <= _losses, "An acceptor counts as lost although its disk is whole.");
        if (_losses == 0)
        {
            MissTheLastVote(_machines[0], writer: _machines[1]);
        }

        Require(() => _machines.All(machine => machine.IsLost || machine.Disk.HasAllDecided()), "A missing vote is not mended.");
    }

    // Once all acceptors are healthy, any disk may be lost. Its replacement runs under all other faults.
    private void LoseAnother()
    {
        Require(() => _machines.All(machine => machine.IsWhole), "A lost acceptor is not replaced.");
        (_isHealed, _network.Faults, _lossesLeft) = (false, _faults, 0);
        _random.Pick(_machines).Replace(new SimNodeDisk(_checker));
        StrikeAndHeal();
        Require(() => _machines.All(machine => machine.IsWhole && machine.IsDone), "A lost acceptor is not replaced.");
        Require(() => _machines.All(machine => machine.Disk.HasAllDecided()), "A new acceptor lacks a vote.");
    }

    private void StrikeAndHeal()
    {
        for (var strikes = _random.Between(4, 12); strikes > 0; strikes--)
        {
            // Counted in steps, not in time: so faults fall between any two steps, also those of the first start.
            var next = _world.Steps + _random.Below(_random.Pick([30, 150, 600]));
            _world.RunUntil(() => _world.Steps >= next, _world.Now + LivenessLimit);
            Strike(_random.Pick(_machines));
            if (_random.Chance(_faults.Rot))
            {
                _machines[0].Disk.RotOne(_random);
            }
        }

        _world.Log("all is healed");
        (_isHealed, _network.Faults) = (true, FaultMix.None);
        _network.MendAll();
    }

    // Scripted, because random faults rarely rot a record while another acceptor has a vote for a losing text in the same slot.
    private void RotBesideALostVote(SimNode machine, SimNode loser, SimNode writer)
    {
        RotAndMend(machine, () => { });
        if (machine.IsLost)
        {
            return;
        }

        // The loser still gets the promise, and its requests for votes reach only its own acceptor.
        loser.Crash();
        Require(() => writer.Disk.HasOpenPromise || loser.IsDone, "A machine does not start, or cannot replace the text.");
        Array.ForEach([machine, writer], other => _network.Cut(loser.Name, other.Name));
        _world.RunUntil(() => false, _world.Now + TimeSpan.FromMilliseconds(100));
        Array.ForEach([machine, writer], other => _network.Cut(other.Name, loser.Name));

        // Twice, since a start reads the newest two versions, and would correct the vote there.
        ReplaceWithoutTheThird(writer);
        ReplaceWithoutTheThird(writer);
        RotAndMend(machine, () =>
        {
            // The writer's requests to the loser time out. Then the loser reaches only the rotten record, and cannot correct its vote.
            _world.RunUntil(() => false, _world.Now + TimeSpan.FromSeconds(6));
            _network.MendAll();
            _network.Cut(loser.Name, writer.Name);
            _network.Cut(writer.Name, loser.Name);
            Require(() => machine.IsLost || !machine.Disk.IsRotten, "A rotten record is not mended beside a vote that lost.");
            _network.MendAll();
        });
        Require(() => loser.IsDone, "A machine that was cut off cannot replace the text.");
    }

    // A process without notes begins the weekly check at once. It finds its acceptor lost if the newest record is rotten.
    private void RotAndMend(SimNode machine, Action meanwhile)
    {
        machine.Disk.RotOld();
        machine.Crash();
        meanwhile();
        Require(() => machine.IsDone, "A machine with rotten records does not start, or cannot replace the text.");
        _losses = machine.IsLost && machine.Disk.IsRotten ? 1 : 0;
        Require(() => machine.IsLost || !machine.Disk.IsRotten, "A rotten record is not mended.");
    }

    // The machine misses the newest vote, so no later vote reveals the gap.
    private void MissTheLastVote(SimNode machine, SimNode writer)
    {
        Array.ForEach(_machines, other => _network.Cut(other.Name, machine.Name));
        ReplaceWithoutTheThird(writer);

        // The writer's requests to the machine wait behind each other, and must all have timed out.
        _world.RunUntil(() => false, _world.Now + TimeSpan.FromSeconds(6));
        _network.MendAll();
    }

    private void ReplaceWithoutTheThird(SimNode writer)
    {
        writer.Crash();
        Require(() => writer.IsDone, "Two machines of three cannot replace the text.");
    }

    private void Strike(SimNode machine)
    {
        switch (_random.Below(8))
        {
            case 0 or 1 when _faults.Crashes > 0:
                machine.Crash();
                break;
            case 2 when _faults.Partitions > 0:
                _network.MendAll();
                foreach (var other in _machines.Where(other => other != machine))
                {
                    _network.Cut(other.Name, machine.Name);
                    _network.Cut(machine.Name, _random.Chance(0.8) ? other.Name : machine.Name);
                }

                break;
            case 3 when _faults.Pauses > 0:
                machine.Pause(TimeSpan.FromSeconds(7 * _random.Fraction()));
                break;
            case 4 when _lossesLeft > 0:
                _lossesLeft--;
                _mayBeStuck |= ++_losses > 1 || _machines.Any(one => one.Disk.Description is not { HasAcceptor: true });
                machine.Replace(new SimNodeDisk(_checker));
                break;
            case 5 or 6 when _faults.LostStores == 1 && _lossesLeft == 1:
                PutBackOrCopy(machine);
                break;
            default:
                _network.MendAll();
                break;
        }
    }

    // Only the notes of the other machines can expose an old copy of a disk. So the copy is put back only after both have noted a newer
    // vote of this machine.
    private void PutBackOrCopy(SimNode machine)
    {
        if (machine.Copy is not { } copy)
        {
            machine.Copy = machine.Disk.Clone();
            return;
        }

        var others = _machines.Where(other => other != machine).ToArray();
        Array.ForEach(others, other => other.Stop());
        var end = _world.Now + TimeSpan.FromSeconds(1);
        if (_world.RunUntil(() => others.All(other => other.Disk.RemembersMoreThan(copy, machine.Number)), end))
        {
            (_lossesLeft, _losses) = (0, 1);
            machine.Replace(copy);
        }
    }

    private Task UseAsync(SimProcess process, string store, ReplicatedValue text) =>
        Task.WhenAll(Enumerable.Range(0, UsersOfAMachine).Select(async _ =>
        {
            for (var isDone = false; !isDone;)
            {
                var isHealed = _isHealed;
                await process.PassAsync(TimeSpan.FromMilliseconds(_random.Below(_random.Pick([20, 400, 3000]))));
                try
                {
                    isDone = await ReadAndReplaceAsync(process, store, text) && isHealed;
                }
                catch (NoQuorumException)
                {
                    // The outcome is unknown, and the checker allows both.
                }
            }
        }));

    private async Task<bool> ReadAndReplaceAsync(SimProcess process, string store, ReplicatedValue text)
    {
        var decidedBefore = _checker.NewestOf(store);
        var read = await text.ReadAsync(CancellationToken.None);
        _checker.Read(store, decidedBefore, read);
        await process.PassAsync(TimeSpan.FromMilliseconds(_random.Below(50)));
        var wanted = _random.Pick(Texts);
        var isReplaced = await text.TryReplaceAsync(read, wanted, CancellationToken.None);
        _checker.Replaced(store, read.Number + 1, wanted, isReplaced);
        _answers += 2;
        return isReplaced;
    }

    private void Require(Func<bool> condition, string otherwise)
    {
        if (_world.Failure is null && !_world.RunUntil(condition, _world.Now + LivenessLimit))
        {
            _world.Fail(new SimulationFailedException(Checkers.Progress, otherwise));
        }
    }
}
