using System.Net;
using System.Text;
using Synod.Engine.Ports;
using Synod.Engine.Replicas;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>
/// One run of a service with four witnesses: a follower, two plain ones and a liar. The operator is honest at first. Then he forks the
/// store, and shows the receipts of all servers to customers who have one policy.
/// </summary>
internal sealed class ForksSimulation
{
    // In each of them, any two quorums share an honest witness.
    private static readonly string[] Quorums =
    [
        "group q 3 follower one two liar", "group q 2 follower one two", "group g any one liar\ngroup q all follower g",
        "group g any follower liar\ngroup q all one g",
    ];

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly FaultMix _faults;
    private readonly Network _network;
    private readonly WitnessChecker _checker = new();
    private readonly SimWitness[] _witnesses;
    private readonly List<WitnessedServer> _servers;
    private readonly SlotDisk _copy = new(0);
    private readonly SimFollowerNotes _notes;
    private readonly WitnessPolicy _policy;
    private readonly int _shards;
    private WitnessedServer _followed;

    private ForksSimulation(RunOptions options)
    {
        _world = options.NewWorld();
        _random = _world.Random.Fork();
        _faults = options.Without.Aggregate(FollowersSimulation.Draw(_world.Random.Fork()), (mix, name) => FaultMix.Without[name](mix));
        (_network, _shards) = (new Network(_world), _random.Between(1, 2));
        _witnesses = [new(_world, "follower"), new(_world, "one"), new(_world, "two"), new(_world, "liar")];
        _witnesses[^1].Answer = request => Task.FromResult(Lie(_witnesses[^1], request));
        _notes = new SimFollowerNotes(() => _witnesses[0].Process.PassAsync(TimeSpan.FromMilliseconds(2 * _random.Fraction())));
        _servers = [_followed = new WitnessedServer(_world, _network, _witnesses, "original", _shards)];
        RestartFollower();
        _policy = _followed.Policy = _followed.PolicyWith(_random.Pick(Quorums));
    }

    /// <summary>Runs a seed.</summary>
    public static RunResult Run(RunOptions options)
    {
        var run = new ForksSimulation(options);
        run.RunPhases();
        var topology = new Topology(1, run._servers.Count, run._shards, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        return new RunResult(
            options, topology, run._faults, run._world.Steps, run._world.Now, run._checker.Blocks, run._checker.Receipts,
            run._world.Transcript, run._world.Failure);
    }

    private void RunPhases()
    {
        Restart(_followed);
        Work();
        _network.Faults = FaultMix.None;
        _network.MendAll();
        var before = _checker.Receipts;
        FollowersSimulation.Require(_world, () => _checker.Receipts > before, "An honest service gets no quorum.");
        for (var forks = _random.Between(1, 2); forks > 0; forks--)
        {
            var fork = _servers[0].Fork($"fork{forks}", _random.Chance(0.25) ? new Timeline((uint)forks) : Timeline.First);

            // The operator is content with fewer witnesses than his customers, and lists any timeline.
            fork.Policy = fork.PolicyWith($"group q {_random.Between(1, 3)} follower one two liar");
            _servers.Add(fork);
            Restart(fork);
            _followed = _random.Pick(_servers);

            // He tries to divide the witnesses among the servers.
            foreach (var witness in _witnesses[..^1].Where(_ => _random.Chance(0.6)))
            {
                _network.Cut(_random.Pick(_servers).Process.Name, witness.Key.Name);
            }

            Work();
        }
    }

    private void Work()
    {
        _network.Faults = _faults;
        for (var strikes = _random.Between(2, 4); strikes > 0; strikes--)
        {
            var (server, witness) = (_random.Pick(_servers), _random.Pick(_witnesses));
            Action strike = _random.Below(8) switch
            {
                0 when _faults.Crashes > 0 => () => Restart(server),
                1 when _faults.Crashes > 0 => RestartFollower,
                2 when _faults.Partitions > 0 => () => _network.Cut(witness.Key.Name, server.Process.Name),
                3 when _faults.Partitions > 0 => () => _network.Cut("service", "follower"),

                // The store must begin with the key that the follower trusts.
                4 when SimSource.BlocksIn(server.Disk, ShardKey.Directory).Any() => server.ChangeKey,
                5 => () => witness.Delay = TimeSpan.FromSeconds(4 * _random.Fraction()),
                _ => _network.MendAll,
            };
            var next = _world.Steps + _random.Below(_random.Pick([100, 600]));
            _world.RunUntil(() => _world.Steps >= next, _world.Now + TimeSpan.FromMinutes(1));
            strike();
        }
    }

    private void Restart(WitnessedServer server)
    {
        server.Restart();
        server.Process.Run(async () =>
        {
            await server.OpenAsync();
            for (var customers = _random.Between(1, 2); customers > 0; customers--)
            {
                server.Process.Run(() => ServeCustomerAsync(server));
            }
        });
    }

    private async Task ServeCustomerAsync(WitnessedServer server)
    {
        while (_world.Failure is null)
        {
            if (await server.PayWitnessedAsync() is { File: var receipt })
            {
                var shown = server.Policy == _policy ? receipt! : RepeatCosignatures(receipt!);
                _checker.Shown(server, shown, await server.ReadKeysAsync(), _policy);
            }

            await server.Process.PassAsync(TimeSpan.FromSeconds(3 * _random.Fraction()));
        }
    }

    private void RestartFollower()
    {
        var witness = _witnesses[0];
        witness.Process.Crash();
        var process = witness.Process = new SimProcess(_world, "follower", witness.Process.Incarnation + 1);
        var votes = new SimSlotStore(_world, _copy, process, () => FaultMix.None, (_, _, _, _) => { });
        votes.Alarms = votes.OpenAlarms(_ => { });
        var ports = new ReplicaPorts(
            [new SimBlockSource("service", _ => (_followed.Process, _followed.Ledgers), process, _network)],
            new BufferedVotes(votes), new MemoryShardIndex(),
            _notes, new FollowersSimulation.NoKey(), new SimEntropy(_random.Fork()), process.Time);
        var trusted = VerifierKey.For($"{SimSource.Origin}/{ShardKey.Directory}", new SimKeys(0).PublicKey);
        var follower = new ReadReplica(
            ports with { Witness = (process.Name, _notes) }, [trusted], new ShardOptions(), new SimLogs(_world, process));
        witness.Key = follower.Witness!.Key;
        witness.Answer = async request =>
        {
            var answer = await follower.Witness.AddCheckpointAsync(Encoding.UTF8.GetBytes(request.ToString()), default);
            if (answer.Status == HttpStatusCode.OK)
            {
                WitnessChecker.Cosigned(_copy, Checkpoint.ParseAny(request.Note.Text));
            }

            return answer;
        };
        process.Run(async () =>
        {
            await follower.LoadAsync();
            await follower.RunAsync(CancellationToken.None);
        });
    }

    private WitnessAnswer Lie(SimWitness liar, CheckpointProof request) => _random.Below(8) switch
    {
        0 => liar.Cosign("another text\n"),
        1 => new(HttpStatusCode.Conflict, $"{_random.Below(20)}\n"),
        _ => liar.Cosign(request.Note.Text),
    };

    private static string RepeatCosignatures(string receipt) => string.Concat(ReceiptBundle.Parse(receipt).Parts.Select(part => part with
    {
        Note = new(part.Note.Text, [.. part.Note.Signatures, .. part.Note.Signatures.Where(line => !line.Name.Contains('/'))]),
    }));
}
