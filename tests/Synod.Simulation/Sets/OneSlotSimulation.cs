using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>
/// One slot that five acceptors decide in three attempts. Then a change keeps acceptors 1 and 2 and adds a third, and every request of the
/// attempts arrives late. Random runs rarely expose a wrong rule for "settled", so seeds 1 and 2 are scripted.
/// </summary>
internal sealed class OneSlotSimulation : IMovingChain
{
    private static readonly Slot Slot = new(1);
    private static readonly int[] Old = [1, 2, 3, 4, 5];

    private static readonly Attempt[][] Scripts =
    [
        // Acceptor 1 has the chosen value on ballot 1, and acceptor 2 another one on ballot 2.
        [new([1, 2, 3], [1]), new([2, 4, 5], [2]), new([1, 3, 4], [3, 4, 5])],

        // Both have the chosen value on ballot 1, and the request of ballot 2 for another one is still on its way.
        [new([1, 2, 3], [1, 2]), new([3, 4, 5], [3]), new([1, 4, 5], [3, 4, 5])],
    ];

    private readonly World _world;
    private readonly SimProcess _process;
    private readonly SimSlotStore[] _stores;
    private readonly SlotState[] _states = [.. Enumerable.Repeat(SlotState.Empty, Old.Length + 1)];

    private OneSlotSimulation(RunOptions options)
    {
        _world = options.NewWorld();
        _process = new SimProcess(_world, "server", 1);
        _stores = [.. _states.Select((_, i) => new SimSlotStore(
            _world, new SlotDisk(i), _process, () => FaultMix.None, (acceptor, _, _, state) => _states[acceptor] = state))];
    }

    public ShardKey Key => ShardKey.Directory;

    /// <summary>True for the seeds that run this simulation.</summary>
    public static bool Takes(ulong seed) => seed <= (ulong)Scripts.Length || seed % 7 == 0;

    public static RunResult Run(RunOptions options)
    {
        var (run, isDone) = (new OneSlotSimulation(options), false);
        var world = run._world;
        run._process.Run(async () =>
        {
            await run.RunAsync(options.Seed is 1 or 2 ? Scripts[options.Seed - 1] : Draw(world.Random.Fork()));
            isDone = true;
        });
        if (!world.RunUntil(() => isDone, TimeSpan.FromMinutes(1)) && world.Failure is null)
        {
            world.Fail(new SimulationFailedException(Checkers.Progress, "The slot is not settled."));
        }

        var topology = new Topology(Old.Length, 1, 1, HasRemoteAcceptors: false, SharesIndex: false, new ShardOptions());
        return new RunResult(options, topology, FaultMix.None, world.Steps, world.Now, 1, 0, world.Transcript, world.Failure);
    }

    public ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken) => new((1, null));

    private static Attempt[] Draw(SimRandom random)
    {
        return [new(Some(3), Some(random.Below(3))), new(Some(3), Some(random.Below(3))), new(Some(3), Some(3))];

        int[] Some(int count) => [.. Old.OrderBy(_ => random.Next()).Take(count)];
    }

    private async Task RunAsync(Attempt[] attempts)
    {
        var requests = new List<AcceptRequest>();
        foreach (var (promisers, voters) in attempts)
        {
            var ballot = new Ballot((uint)requests.Count + 1, new ProposerId(UInt128.One));
            var promises = await AskAsync(promisers, new PrepareRequest(Slot, ballot));
            var adopted = promises.Select(answer => ((Promise)answer).Vote).OfType<Vote>().MaxBy(vote => vote.Ballot.Round);
            requests.Add(new AcceptRequest(Slot, ballot, adopted?.Value ?? new[] { (byte)ballot.Round }));
            await AskAsync(voters, requests[^1]);
        }

        var next = SetChecker.MaskOf((await ChangeAsync()).Acceptors.Select(place => place.Number));
        foreach (var late in requests[..^1].Prepend(null))
        {
            await (late is null ? Task.CompletedTask : AskAsync(Old, late));
            _world.Check(() => SetChecker.RequireSettled(
                next, _states, value => value.Span.SequenceEqual(requests[^1].Value.Span), "slot 1"));
        }
    }

    private async Task<AcceptorPlan> ChangeAsync()
    {
        var plan = new SimPlan(AcceptorPlan.First(Old.Length).RequestChange([3, 4, 5], [""]), _ => { });
        var store = new SimAcceptors(plan, _process, _world.Random.Fork(), () => FaultMix.None, (number, _) => Open(number))
        {
            Chains = [this],
        };
        var change = new AcceptorChange(
            store, _ => AsyncEnumerable.Empty<IMovingChain>(), TimeSpan.FromSeconds(1), new SimEntropy(_world.Random.Fork()),
            _process.Time);
        _ = change.RunAsync(() => true, NullLogger.Instance, CancellationToken.None);
        while (plan.Value.Set == 0)
        {
            await _process.PassAsync(TimeSpan.FromSeconds(1));
        }

        return plan.Value;
    }

    private StoredAcceptor Open(int number) => new(Key, _stores[number - 1]);

    private Task<SlotAnswer[]> AskAsync(int[] acceptors, SlotRequest request) =>
        Task.WhenAll(acceptors.Select(number => Open(number).HandleAsync(request, CancellationToken.None).AsTask()));

    /// <summary>An attempt: the acceptors that promise it, and those that vote in it.</summary>
    private sealed record Attempt(int[] Promisers, int[] Voters);
}
