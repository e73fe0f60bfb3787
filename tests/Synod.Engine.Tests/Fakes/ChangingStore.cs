using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>A store in memory whose acceptors change, and the servers on it.</summary>
internal sealed class ChangingStore(int acceptors) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<int, FaultySlotStore> _votes = [];
    private readonly List<LocalLedgers> _servers = [];
    private readonly TestSigner _signer = new();
    private readonly Lock _lock = new();

    public AcceptorPlan Plan { get; private set; } = AcceptorPlan.First(acceptors);

    /// <summary>Called before a plan is written; what it throws is thrown instead.</summary>
    public Action<AcceptorPlan> BeforePlan { get; set; } = _ => { };

    public ShardOptions Options { get; init; } = new();

    /// <summary>True if it always keeps alarms, has a chain of silos, and is repaired without a scrub of the records.</summary>
    public bool IsLikeTables { get; init; }

    /// <summary>True if retired acceptors still exist, so that erasures must reach them.</summary>
    public bool KeepsRetired { get; set; }

    public FaultySlotStore this[int number] => _votes.GetOrAdd(number, _ => new FaultySlotStore());

    /// <summary>The acceptors as one more process has them.</summary>
    public StoreAcceptors Open(TimeSpan? pollInterval = null) => new Opened(this, pollInterval ?? TimeSpan.FromMilliseconds(5));

    /// <summary>Starts a server with an empty index, so that it reads every chain from its first slot.</summary>
    public async Task<LocalLedgers> StartAsync(StoreAcceptors? store = null)
    {
        store ??= Open();
        var entropy = new SeededEntropy(_servers.Count + 1);
        var repair = RepairPorts.Of(store, new MemoryCheckNotes(), entropy, Simulated.Time) with { ChecksRecords = false };
        var ports = new HostPorts(store, new FaultyShardIndex(), _signer, entropy, Simulated.Time, "test.example")
        {
            Mending = IsLikeTables ? repair : null,
        };
        _servers.Add(new LocalLedgers(ports, Options, NullLoggerFactory.Instance));
        await _servers[^1].StartAsync(default);
        return _servers[^1];
    }

    public void Lose(params int[] numbers) => Array.ForEach(numbers, number =>
    {
        this[number].BeforeRead = () => throw new StoreException($"Acceptor {number} is gone.");
        this[number].BeforeWrite = (_, _, _) => throw new StoreException($"Acceptor {number} is gone.");
    });

    public void Silence(int number)
    {
        this[number].AfterRange = _ => new TaskCompletionSource<IReadOnlyList<StoredSlot>>().Task;
        this[number].BeforeWrite = (_, _, _) => new TaskCompletionSource().Task;
    }

    public Task RequestChangeAsync(int[] removed, int added) =>
        Open().RequestChangeAsync(removed, [.. Enumerable.Repeat("", added)], default);

    public Task UntilDoneAsync() => Simulated.UntilAsync(() => Plan.Stage == ChangeStage.None);

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }

        _signer.Dispose();
    }

    private sealed class Opened(ChangingStore store, TimeSpan pollInterval) : StoreAcceptors("5e7", store.Plan)
    {
        public override TimeSpan PollInterval => pollInterval;

        public override bool KeepsAlarms => store.IsLikeTables || store.Options.SleepAfter is not null;

        public override IReadOnlyList<IMovingChain> Texts =>
            field ??= store.IsLikeTables ? [new ReplicatedValue(ReplicatedValue.Silos, this, new SeededEntropy(101), Simulated.Time)] : [];

        public override (string Store, string Place)? CommandArguments => ("--data DIR", "DISK");

        protected override TimeProvider Time => Simulated.Time;

        public override ISlotStore VotesOf(int number) => store[number];

        public override string Describe(AcceptorPlace place) => place.At.Length > 0 ? place.At : "here";

        protected override ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) => new(store.Plan);

        protected override ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken)
        {
            store.BeforePlan(plan);
            lock (store._lock)
            {
                var isNext = plan.Revision == store.Plan.Revision + 1;
                store.Plan = isNext ? plan : store.Plan;
                return new(isNext);
            }
        }

        protected override async Task<bool> ReachRetiredAsync(
            AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
        {
            if (store.KeepsRetired && erase is not null)
            {
                await erase(store[retired.Number]);
            }

            return store.KeepsRetired;
        }

        protected override string ReadPlace(string typed) => typed;

        protected override Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
