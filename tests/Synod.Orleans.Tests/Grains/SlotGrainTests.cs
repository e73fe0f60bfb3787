using System.Collections.Concurrent;
using Orleans.TestingHost;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Orleans.Tests;

namespace Synod.Grains.Tests;

/// <summary>Votes go through slot grains by default, also where the store has no grain storage of its own.</summary>
public class SlotGrainTests
{
    private static readonly ShardKey Shard = new(Bank.Name, 0);

    private readonly ConcurrentDictionary<int, GrainType> _askedByAcceptor = [];

    [Fact]
    public async Task A_test_cluster_has_three_acceptors_whose_slots_are_grains()
    {
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        await using var cluster = builder.ConfigureSilo((_, silo) => WatchSlots(silo)).Build();
        await cluster.DeployAsync();

        await Bank.OpenAsync(cluster.Client);

        // The third vote may follow the response.
        await Eventually.TrueAsync(() => Task.FromResult(_askedByAcceptor.Count == 3));
        Assert.All(_askedByAcceptor.Values, type => Assert.Equal("synod.slot", type.ToString()));
    }

    [Fact]
    public async Task The_slots_of_a_silo_on_a_directory_are_grains()
    {
        using var scratch = new Scratch();
        await using var silo = await TheirSilo.StartAsync(
            null, own => WatchSlots(own.AddSynodLedger(ledger => ledger.Data = scratch.Data)));

        await Bank.OpenAsync(silo.Grains);

        Assert.Equal("synod.slot", Assert.Single(_askedByAcceptor).Value.ToString());
    }

    [Fact]
    public async Task A_stalled_acceptor_holds_a_bounded_amount_of_blocks_and_does_not_stop_another()
    {
        var resumed = new TaskCompletionSource();
        var acceptors = StoreAcceptors.Fixed([new WaitingVotes(resumed.Task), new WaitingVotes(Task.CompletedTask)]);
        var stalled = new VotesAsGrainStorage(acceptors, 1);
        var block = new byte[1 << 20];
        var blocksInQuota = (int)(HeapPlan.OfProcess.QueuedVotes / block.Length);

        var held = Enumerable.Range(1, blocksInQuota + 2).Select(slot => VoteAsync(stalled, 1, slot, block)).ToArray();

        Assert.DoesNotContain(held, vote => vote.IsCompleted);
        await Assert.ThrowsAsync<StoreException>(() => VoteAsync(stalled, 1, held.Length + 1, block));
        await VoteAsync(new VotesAsGrainStorage(acceptors, 2), 2, held.Length + 1, block);
        resumed.SetResult();
        await Task.WhenAll(held);
        Assert.Equal(0, acceptors.QueuedVotes.Used);
    }

    private static Task VoteAsync(VotesAsGrainStorage storage, int acceptor, int slot, byte[] block)
    {
        var row = SlotStorage.RowOf(new SlotGrainKey(Shard, acceptor, new Slot((ulong)slot)));
        var votes = SlotVotes.Of(new SlotState(default, new Vote(default, block)));
        return storage.WriteStateAsync(SlotStorage.StateName, row, new GrainState<SlotVotes>(votes));
    }

    private void WatchSlots(ISiloBuilder silo) => silo.AddIncomingGrainCallFilter(call =>
    {
        if (call.Grain is ISlotGrain)
        {
            _askedByAcceptor[SlotGrainKey.Parse(call.TargetId.Key.ToString()).Acceptor] = call.TargetId.Type;
        }

        return call.Invoke();
    });

    private sealed class WaitingVotes(Task ready) : ISlotStore
    {
        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) => default;

        public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) => new([]);

        public async ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
        {
            await ready;
            return new SlotWrite(Written: true, new SlotVersion("1"));
        }
    }
}
