using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <content>The heads of sleeping ledgers.</content>
public sealed partial class SleepTests
{
    [Fact]
    public async Task The_heads_since_a_time_have_a_sleeping_ledger_with_its_hash_after_a_restart()
    {
        var server = await StartWithBankAsync();
        await CreateAsync(server, LedgerName.Parse("idle"));
        await Simulated.AdvanceAsync(2 * Asleep);
        var since = Timestamp.From(Simulated.Time.GetUtcNow());
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        var hash = server.Shards.Single(shard => shard.Key == BankShard).Status.Hash;
        await Simulated.AdvanceAsync(Asleep);
        await CrashAsync();
        server = await StartAsync();

        var heads = await server.RunAsync(new AddChangedHeads(await server.RunAsync(new ReadRecentHeads(), default), since), default);

        Assert.Equal(KeyValuePair.Create(BankShard, 4ul), Assert.Single(heads.Since(since).Heights));
        Assert.Equal((hash, true), (heads.Since(since).Hashes[BankShard], heads.HasAllChanges));
        Assert.DoesNotContain(heads.Led, head => head.Key.Ledger.Value == "idle");
        Assert.DoesNotContain("bank/0", Awake(server), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_changes_are_not_complete_after_a_damaged_row_and_the_stored_heads_stand_in(bool isTaken)
    {
        var since = Timestamp.From(Simulated.Time.GetUtcNow() - After);
        var server = await StartWithBankAsync();
        await Simulated.AdvanceAsync(Asleep);
        foreach (var store in _machine.Stores)
        {
            await store.Alarms.DeleteChangesAsync(Timestamp.Max, int.MaxValue, default);
            store.Alarms.Damage = ["A change row is damaged."];
            store.Alarms.IsDamageTaken = isTaken;
        }

        var heads = await server.RunAsync(new AddChangedHeads(await server.RunAsync(new ReadRecentHeads(), default), since), default);

        Assert.Equal((false, 3ul), (heads.HasAllChanges, heads.AsChanges().Heights[BankShard]));
        Assert.Equal(!isTaken, server.Troubles.Any(one => one.Text.StartsWith("A change row is damaged.", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task No_list_has_the_old_head_of_a_ledger_that_is_waking_after_a_crash()
    {
        var since = Timestamp.From(Simulated.Time.GetUtcNow() - Poll);
        var server = await StartWithBankAsync();
        await Simulated.AdvanceAsync(Asleep);
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        await CrashAsync();
        var mayWake = new TaskCompletionSource();
        Assert.All(_machine.Stores, store => store.BeforeWrite = (shard, _, _) => shard == BankShard ? mayWake.Task : Task.CompletedTask);
        server = await StartAsync();

        var whileWaking = await ReadHeightsAsync();
        mayWake.SetResult();
        await Simulated.AdvanceAsync(Asleep);

        Assert.Empty(whileWaking);
        Assert.Equal([4ul, 4ul, 4ul, 4ul], await ReadHeightsAsync());

        async Task<List<ulong>> ReadHeightsAsync()
        {
            var recent = await server.RunAsync(new ReadRecentHeads(), default);
            ShardHeads[] lists =
            [
                await server.ReadHeadsAsync(default), await server.RunAsync(new AddStoredHead(recent, Bank), default),
                await server.RunAsync(new AddChangedHeads(recent, since), default),
                await server.RunAsync(new ReadHeadPage(null, 5), default),
            ];
            return [.. lists.SelectMany(list => list.Since(null).Heights).Where(head => head.Key == BankShard).Select(head => head.Value)];
        }
    }

    [Fact]
    public async Task Polls_read_a_change_row_three_times_and_keep_a_head_whose_row_comes_late()
    {
        var (cache, written, reads) = (new NewHeads(), Timestamp.From(Simulated.Time.GetUtcNow().AddSeconds(-0.5)), 0);
        var stored = new LedShard(BankShard, null, 1, written, TimeSpan.Zero, 0);
        var late = stored with { Key = new ShardKey(LedgerName.Parse("late"), 0) };
        for (var second = 0; second < 40; second++)
        {
            var recent = new ShardHeads(Now, second == 0 ? [late] : []);
            var since = Timestamp.From(Simulated.Time.GetUtcNow().AddSeconds(-15));
            for (var reader = 0; reader < 3; reader++)
            {
                Assert.Equal(second < 30 ? 2 : 0, (await cache.ReadAsync(recent, since, ReadAsync))!.Length);
            }

            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(3, reads);

        Task<IEnumerable<LedShard>?> ReadAsync(Timestamp from)
        {
            LedShard[] rows = from <= written ? [stored] : [];
            reads += rows.Length;
            return Task.FromResult<IEnumerable<LedShard>?>(rows);
        }
    }

    [Fact]
    public async Task The_oldest_lingering_shard_makes_room_and_the_others_leave_after_their_period()
    {
        var (shards, lingering) = ((await StartWithBankAsync()).Shards.ToArray(), new LingeringShards(Simulated.Time));
        Assert.All(Enumerable.Repeat(shards[1], LingeringShards.Max - 1).Prepend(shards[0]), shard => Assert.Null(lingering.Add(shard)));

        Assert.Same(shards[0], lingering.Add(shards[1]));
        await Simulated.AdvanceAsync(LingeringShards.Period);
        Assert.Empty(lingering.List());
    }

    [Fact]
    public async Task While_a_change_is_binding_the_heads_come_from_the_change_rows_of_both_sets()
    {
        var store = new BindingAcceptors(Rows);
        var now = Timestamp.From(Simulated.Time.GetUtcNow());
        SleepingHead[] heads = [new(Bank, 1, now), new(LedgerName.Parse("zoo"), 1, now)];
        await new StoreAlarms(store, Poll, Simulated.Time).WriteNoteAsync(ChangesNote.Name, ChangesNote.For(store, 0), default);
        await Rows[0].AddChangeAsync(new ChangeRow(now, heads[0]), default);
        await Rows[1].AddChangeAsync(new ChangeRow(now, heads[1]), default);

        // The first read learns of the stage only at its end, and has missed the next set.
        Assert.Null(await ChangedLedgers.ReadAsleepAsync(store, now, Poll, Simulated.Time, Assert.Fail, default));
        Assert.Equal(heads, await ChangedLedgers.ReadAsleepAsync(store, now, Poll, Simulated.Time, Assert.Fail, default));
    }

    [Fact]
    public async Task Without_change_rows_readers_share_a_read_of_all_heads_and_get_its_time()
    {
        var (cache, time, reads) = (new HeadCache(), Simulated.Time, 0);
        LedShard[] stored = [.. Enumerable.Range(0, 2_000).Select(i => Head($"t{i}", 1))];
        var first = await ReadAsync([Head("t0", 2)]);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(9));

        var second = await ReadAsync([]);
        Assert.Equal((1, first.Now, 2ul), (reads, second.Now, second.Since(null).Heights[stored[0].Key]));

        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.True((await ReadAsync([])).Now > first.Now);

        static LedShard Head(string ledger, ulong height) =>
            new(new ShardKey(LedgerName.Parse(ledger), 0), null, height, new Timestamp(1), TimeSpan.Zero, 0);

        Task<ShardHeads> ReadAsync(LedShard[] awake) => cache.ReadAsync(
            new ShardHeads(Timestamp.From(time.GetUtcNow()), awake),
            () =>
            {
                reads++;
                return Task.FromResult(new ShardHeads(Timestamp.From(time.GetUtcNow()), stored));
            },
            time);
    }

    /// <summary>One acceptor, until a read of the plan shows a binding change to a second one.</summary>
    private sealed class BindingAcceptors(IAlarmStore[] rows) : IStoreAcceptors
    {
        public UInt128 Store => UInt128.One;

        public AcceptorPlan Plan { get; private set; } = AcceptorPlan.First(1);

        public bool KeepsAlarms => true;

        public IAlarmStore AlarmsOf(int number) => rows[number - 1];

        public IAcceptor? Open(int number, ShardKey shard) => null;

        public ValueTask RefreshAsync(CancellationToken cancellationToken)
        {
            Plan = Plan with { Stage = ChangeStage.Binding, Next = [Plan.Acceptors[0] with { Number = 2 }] };
            return default;
        }
    }
}
