using Synod.Consensus;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <content>Timers and change rows.</content>
public sealed partial class SleepTests
{
    private static Timestamp Now => Timestamp.From(Simulated.Time.GetUtcNow());

    [Fact]
    public async Task A_sleeping_ledger_has_a_timer_and_no_alarm()
    {
        var (_, expiry) = await StartWithSleepingGrantAsync();

        Assert.Equal(expiry, Assert.Single(await TimersOfBankAsync()).Due);
        Assert.Empty(await Rows[0].ReadAsync(Bank, default));
    }

    [Fact]
    public async Task An_alarm_with_a_due_time_from_an_older_version_wakes_its_ledger_on_time()
    {
        var server = await StartWithBankAsync();
        var expiry = Simulated.Time.GetUtcNow().AddMinutes(10);
        await server.SubmitOneAsync(Pay("grant", "world", "a", 30) with { Expiries = [new(0, Timestamp.From(expiry))] });
        await Simulated.AdvanceAsync(Asleep);
        await CrashAsync();
        var timer = Assert.Single(await TimersOfBankAsync());
        foreach (var rows in Rows)
        {
            await rows.SetAsync(timer, default);
            await rows.DeleteTimerAsync(timer, default);
        }

        server = await StartAsync();
        await Simulated.AdvanceAsync(expiry.AddSeconds(1) - Simulated.Time.GetUtcNow());

        var head = (await server.ReadHeadsAsync(default)).Led.Where(one => one.Key == BankShard).Max(one => one.Timestamp);
        Assert.InRange(head.ToDateTimeOffset(), expiry, expiry.AddSeconds(1));
    }

    [Fact]
    public async Task The_change_rows_of_a_store_with_ledgers_count_from_its_first_start_with_sleep()
    {
        await CreateAsync(await _machine.StartAsync(), Bank);
        await _machine.CrashAsync();
        var before = Now;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));

        await StartAsync();
        await Simulated.AdvanceAsync(Asleep);

        Assert.Null(await ReadChangedAsync(before));
        Assert.NotNull(await ReadChangedAsync(Now));
    }

    [Fact]
    public async Task A_ledger_whose_timer_cannot_be_stored_keeps_its_alarm()
    {
        Array.ForEach(Rows, rows => rows.BeforeTimer = _ => throw new StoreException("The table is away."));

        await StartWithSleepingGrantAsync();

        Assert.Contains(default(Timestamp), await AlarmsOfBankAsync());
    }

    [Fact]
    public async Task Grants_that_lapse_together_wake_no_ledger_before_their_time_and_only_sixteen_at_once()
    {
        var server = await StartWithBankAsync();
        var expiry = Simulated.Time.GetUtcNow().AddMinutes(5);
        var grant = Pay("grant", "world", "a", 30) with { Expiries = [new(0, Timestamp.From(expiry))] };
        var tenants = Enumerable.Range(0, 50).Select(i => LedgerName.Parse($"tenant-{i}")).ToArray();
        foreach (var tenant in tenants)
        {
            await CreateAsync(server, tenant);
            await server.SubmitAsync(tenant, [grant], default);
        }

        await Simulated.AdvanceAsync(expiry.AddSeconds(-1) - Simulated.Time.GetUtcNow());
        Assert.Equal("synod/0 oldest/0", Awake(server));
        var (closing, mayClose) = (new HashSet<LedgerName>(), new TaskCompletionSource());
        Array.ForEach(Rows, rows => rows.BeforeHead = head =>
        {
            closing.Add(head.Ledger);
            return mayClose.Task;
        });

        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(2));
        var during = (closing.Count, Awake(server));
        mayClose.SetResult();
        await Simulated.RunUntilIdleAsync();

        Assert.Equal((SleepLoop.WakingsAtOnce, "synod/0 oldest/0"), during);
        var heads = (await Rows[0].ReadHeadsAsync(Bank, 100, default)).Where(head => tenants.Contains(head.Ledger));
        Assert.Equal(tenants.Length, heads.Count(head => head.Height == 4 && head.Due == Timestamp.Max));
        Assert.Empty(await Rows[0].ReadDueTimersAsync(default, Timestamp.Max, 1, default));
    }

    [Theory]
    [InlineData("bank")]
    [InlineData("oldest")]
    [InlineData("gone")]
    public async Task A_surplus_timer_is_deleted_whether_its_ledger_sleeps_is_awake_or_does_not_exist(string ledger)
    {
        var (server, expiry) = await StartWithSleepingGrantAsync();
        foreach (var rows in Rows)
        {
            await rows.SetTimerAsync(new Alarm(LedgerName.Parse(ledger), new Slot(0), Ballot.None, new Timestamp(1)), default);
        }

        await Simulated.AdvanceAsync(Poll);

        Assert.Equal(expiry, Assert.Single(await Rows[0].ReadDueTimersAsync(default, Timestamp.Max, 9, default)).Due);
        Assert.Empty(server.Warnings);
    }

    [Fact]
    public async Task A_timer_above_the_alarm_of_the_leader_stays_and_is_reported_as_overdue()
    {
        var server = await StartWithBankAsync();
        var higher = new Alarm(Bank, new Slot(99), Ballot.None, Now);
        await Task.WhenAll(Rows.Select(rows => rows.SetTimerAsync(higher, default).AsTask()));

        await Simulated.AdvanceAsync(3 * Poll);

        Assert.Equal([higher], await TimersOfBankAsync());
        Assert.Equal(1, (await server.StatusAsync(default)).Sleep!.Overdue);
    }

    [Fact]
    public async Task A_due_ledger_that_does_not_wake_is_named_and_tried_again()
    {
        var server = await StartWithBankAsync();
        await server.SubmitOneAsync(Pay("held", "world", "a", 1, new PendingTerms(TimeoutSeconds: 200)));
        await Simulated.AdvanceAsync(Asleep);
        Assert.All(_machine.Stores, store => store.BeforeWrite = (shard, _, _) =>
            shard == BankShard ? throw new StoreException("The disk is full.") : Task.CompletedTask);

        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(220));
        Assert.Contains(server.Warnings, warning => warning.Contains("'bank' does not wake", StringComparison.Ordinal));
        Assert.All(_machine.Stores, store => store.BeforeWrite = (_, _, _) => Task.CompletedTask);
        await Simulated.AdvanceAsync(Poll);

        Assert.Empty(await AlarmsOfBankAsync());
        Assert.Empty(server.Warnings);
    }

    [Fact]
    public async Task Changed_ledgers_are_the_awake_ones_and_those_that_fell_asleep_since_the_time_less_the_overlap()
    {
        var server = await StartWithBankAsync();
        await CreateAsync(server, LedgerName.Parse("zoo"));
        await Simulated.AdvanceAsync(Poll);
        var since = Now;
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        var awake = await ReadChangedAsync(since);
        await Simulated.AdvanceAsync(Asleep);

        var asleep = await ReadChangedAsync(since);
        var overlapping = await ReadChangedAsync(since, overlap: Poll);

        Assert.Equal((true, 0), (awake!.Awake.Contains(Bank), awake.Heads.Count));
        Assert.Equal([LedgerName.Parse("oldest")], asleep!.Awake);
        Assert.Equal([(await Rows[0].FindHeadAsync(Bank, default))!], asleep.Heads);
        Assert.Equal((4ul, true), (asleep.Heads[0].Height, asleep.Heads[0].Hash is not null));
        Assert.Equal([("bank", 4ul), ("zoo", 2ul)], overlapping!.Heads.Select(head => (head.Ledger.Value, head.Height)));
    }

    [Fact]
    public async Task The_successor_of_a_crashed_leader_leaves_a_change_row_before_it_deletes_that_alarm()
    {
        await StartWithBankAsync();
        await CrashAsync();
        var server = await StartAsync();

        await server.BalanceAsync("a");
        await Simulated.RunUntilIdleAsync();

        Assert.Single(await Rows[0].ReadAsync(Bank, default));
        Assert.Contains((await ReadChangedAsync(Now))!.Heads, head => head.Ledger == Bank && head.Height == 3);
    }

    [Fact]
    public async Task Change_rows_are_deleted_after_eight_days_and_a_reader_of_over_a_week_ago_must_read_all()
    {
        var since = Now;
        await StartWithSleepingGrantAsync();

        await StartAfterAWeekAsync();
        Assert.Null(await ReadChangedAsync(since));
        Assert.Contains(await Rows[0].ReadChangesAsync(default, 9, default), row => row.Head.Ledger == Bank);

        await StartAfterAWeekAsync();
        Assert.DoesNotContain(await Rows[0].ReadChangesAsync(default, 9, default), row => row.Head.Ledger == Bank);
        Assert.NotNull(await ReadChangedAsync(Now));
    }

    [Fact]
    public async Task A_restored_ledger_replaces_the_rows_of_a_longer_chain()
    {
        await StartWithSleepingGrantAsync();
        await CrashAsync();
        var head = new SleepingHead(Bank, 2, new Timestamp(5)) { Due = new Timestamp(9) };
        var restored = new RestoredSleep(StoreAcceptors.Fixed(_machine.Stores), Simulated.Time);

        await restored.AddAsync(head, default);
        await restored.EndAsync(head.Time, default);

        Assert.Equal(head, await Rows[0].FindHeadAsync(Bank, default));
        Assert.Equal([head.Due], await AlarmsOfBankAsync());
    }

    private Task<ChangedLedgers?> ReadChangedAsync(Timestamp since, TimeSpan overlap = default) =>
        ChangedLedgers.ReadAsync(StoreAcceptors.Fixed(_machine.Stores), since, overlap, Simulated.Time, Assert.Fail, default);
}
