using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Ledgers that sleep on a server. The simulation covers faults and second leaders.</summary>
public sealed partial class SleepTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly TimeSpan After = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Asleep = After + TimeSpan.FromSeconds(2);

    private readonly Machine _machine = new(acceptors: 3);
    private readonly List<LocalLedgers> _servers = [];

    public Task InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await CrashAsync();
        await _machine.DisposeAsync();
    }

    [Fact]
    public async Task Accepting_the_clock_skips_a_sleeping_ledger_and_includes_one_that_only_its_alarm_shows_to_be_awake()
    {
        var server = await StartWithBankAsync();
        await Simulated.AdvanceAsync(Asleep);
        await server.AcceptClockAsync(default);
        Assert.Equal("synod/0 oldest/0", Awake(server));

        var mayWake = new TaskCompletionSource();
        Assert.All(_machine.Stores, store => store.BeforeWrite = (shard, _, _) => shard == BankShard ? mayWake.Task : Task.CompletedTask);
        var waking = server.BalanceAsync("a");
        await Simulated.RunUntilIdleAsync();

        var accepting = server.AcceptClockAsync(default).AsTask();
        await Simulated.RunUntilIdleAsync();
        var hasSkippedIt = accepting.IsCompleted;
        mayWake.SetResult();
        await waking;
        await accepting;

        Assert.False(hasSkippedIt);
    }

    [Fact]
    public async Task A_debit_limit_keeps_its_use_through_sleep_and_resets_at_a_midnight_that_wakes_nothing()
    {
        // The hours pass before the start, since a running server's timers make them slow.
        await Simulated.AdvanceAsync(new TimeSpan(23, 55, 0) - Simulated.Time.GetUtcNow().TimeOfDay);
        var server = await StartWithBankAsync();
        await server.SubmitOneAsync(new ChangeAccount(AccountId.Parse("world"), null) { DebitLimits = [new(LimitPeriod.Day, new(100))] });
        foreach (var day in (string[])["today", "tomorrow"])
        {
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay(day, "world", "a", 100)));
            await Simulated.AdvanceAsync(Asleep);
            Assert.Equal("synod/0 oldest/0", Awake(server));

            var refused = Assert.IsType<CommandResult.Refused>(await server.SubmitOneAsync(Pay("more", "world", "a", 1)));
            Assert.Equal(RefusalCode.DebitLimitExceeded, refused.Why.Code);
            await Simulated.AdvanceAsync(TimeSpan.FromMinutes(5));
            Assert.Equal("synod/0 oldest/0", Awake(server));
        }
    }

    [Fact]
    public async Task Only_the_directory_the_oldest_ledger_and_those_of_several_shards_stay_awake()
    {
        var server = await StartWithBankAsync();
        await server.CreateLedgerAsync(LedgerName.Parse("wide"), 2, default);
        await Simulated.AdvanceAsync(After / 2);
        Assert.Equal("synod/0 bank/0 oldest/0 wide/0 wide/1", Awake(server));

        await Simulated.AdvanceAsync(After);
        Assert.Equal("synod/0 oldest/0 wide/0 wide/1", Awake(server));
        Assert.Equal((2, 1), (await server.StatusAsync(default)).Sleep is { } sleep ? (sleep.Awake, sleep.Asleep) : default);

        await CrashAsync();
        server = await StartAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal("synod/0 oldest/0 wide/0 wide/1", Awake(server));
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("first", "world", "a", 1))).IsRepeat);
    }

    [Fact]
    public async Task No_timer_keeps_the_state_of_a_sleeping_ledger_in_memory()
    {
        var server = await StartWithBankAsync();
        var state = StateOfBank();
        await Simulated.AdvanceAsync(Asleep);

        GC.Collect();

        Assert.False(state.IsAlive);

        [MethodImpl(MethodImplOptions.NoInlining)]
        WeakReference StateOfBank() => server.Shards.Single(shard => shard.Key.Ledger == Bank).Read(one => new WeakReference(one));
    }

    [Fact]
    public async Task A_page_of_heads_has_the_ledgers_that_sleep()
    {
        var server = await StartWithBankAsync();
        await CreateAsync(server, LedgerName.Parse("zoo"));
        await Simulated.AdvanceAsync(Asleep);
        await CrashAsync();
        server = await StartAsync();

        var (first, next) = (await server.RunAsync(new ReadHeadPage(null, 3), default)).Page(null, 2);
        var (second, end) = (await server.RunAsync(new ReadHeadPage(next, 3), default)).Page(next, 2);

        Assert.Equal(["bank", "oldest", "synod", "zoo"], first.Led.Concat(second.Led).Select(led => led.Key.Ledger.Value));
        Assert.Equal((null, true), (end, second.Sleeps));
    }

    [Fact]
    public async Task Reservations_of_sleeping_ledgers_expire_on_time_without_a_call_after_a_crash()
    {
        var server = await StartWithBankAsync();
        var ledgers = Enumerable.Range(0, 60).Select(i => LedgerName.Parse($"tenant-{i}")).ToArray();
        foreach (var (i, ledger) in ledgers.Index())
        {
            await CreateAsync(server, ledger);
            await server.SubmitAsync(ledger, [Pay("held", "world", "a", 1, new PendingTerms(TimeoutSeconds: 300 + (uint)i))], default);
        }

        var start = Simulated.Time.GetUtcNow();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(100));
        Assert.Equal("synod/0 oldest/0", Awake(server));
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(195));
        await CrashAsync();
        server = await StartAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(70));

        Assert.Equal("synod/0 oldest/0", Awake(server));
        var heads = (await server.ReadHeadsAsync(default)).Led.ToLookup(head => head.Key.Ledger, head => head.Timestamp.ToDateTimeOffset());
        Assert.All(ledgers.Index(), one => Assert.InRange((heads[one.Item].Max() - start).TotalSeconds - one.Index, 300, 301));
    }

    [Fact]
    public Task A_grant_of_a_sleeping_ledger_lapses_on_time() => AssertLapsesOnTimeAsync(TimeSpan.FromMinutes(10));

    [Fact]
    [Trait("Tier", "Long")]
    public Task A_ledger_that_slept_for_over_a_day_trusts_the_expiry_that_woke_it() => AssertLapsesOnTimeAsync(TimeSpan.FromHours(25));

    [Theory]
    [InlineData(5)]
    [InlineData(60)]
    public Task A_grant_that_is_extended_or_shortened_in_a_sleeping_ledger_lapses_at_its_new_time(int givenForMinutes) =>
        AssertLapsesOnTimeAsync(TimeSpan.FromMinutes(10), givenFor: TimeSpan.FromMinutes(givenForMinutes));

    [Fact]
    public async Task A_call_that_meets_a_ledger_falling_asleep_waits_and_wakes_it()
    {
        var server = await StartWithBankAsync();
        var (closing, closed) = (false, new TaskCompletionSource());
        _machine.Index.OnClose = _ =>
        {
            closing = true;
            return closed.Task;
        };
        var router = await server.FindAsync(Bank, default);
        await Simulated.UntilAsync(() => closing);

        var calls = Task.WhenAll(
            server.SubmitAsync(Bank, [Pay("new", "world", "a", 1)], default).AsTask(),
            router.SubmitAsync([Pay("routed-before", "world", "a", 1)], default).AsTask());
        await Simulated.RunUntilIdleAsync();
        Assert.False(calls.IsCompleted);
        Assert.Null(await server.CheckAsync(default));
        closed.SetResult();

        Assert.All(await calls, results => Assert.IsType<CommandResult.Done>(results[0]));
        Assert.Equal("3", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_ledger_that_is_deposed_while_it_is_opened_is_opened_again()
    {
        var (server, isDeposed) = (await StartAsync(), false);
        _machine.Stores[0].BeforeWrite = async (shard, slot, state) =>
        {
            if (shard == BankShard && state.Vote is not null && !isDeposed)
            {
                isDeposed = true;
                foreach (var store in _machine.Stores)
                {
                    var version = (await store.ReadAsync(shard, slot, default))!.Version;
                    await store.WriteAsync(shard, slot, new SlotState(new Ballot(9, new ProposerId(9)), null), version, default);
                }
            }
        };

        await CreateAsync(server, Bank);

        Assert.Equal((true, "0"), (isDeposed, await server.BalanceAsync("a")));
    }

    [Fact]
    public async Task A_silo_warns_while_the_leader_of_the_directory_does_not_sweep()
    {
        using var stop = new CancellationTokenSource();
        var without = await _machine.StartAsync();
        var (directory, time) = (without.Shards.First(), Simulated.Time);
        var watch = new AlarmWatch(StoreAcceptors.Fixed(_machine.Stores), new() { SleepAfter = After }, new ProcessClock(time), time);
        var keeper = new SleepLoop(watch, new SleepHost(
            directory, () => directory.Census, () => [], _ => false, without.FindAsync, () => { }, 0, NullLogger.Instance));
        var running = keeper.RunAsync(time, stop.Token);

        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(4));
        Assert.Empty(keeper.Troubles);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Contains("--sleep-after", Assert.Single(keeper.Troubles).Text, StringComparison.Ordinal);
        await StartAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(7));
        Assert.Empty(keeper.Troubles);

        stop.Cancel();
        await running;
    }

    [Fact]
    public async Task A_waiting_reader_keeps_its_ledger_awake()
    {
        var server = await StartWithBankAsync();
        var reading = server.RunAsync(Bank, new ReadEvents(new("", EventKinds.All), null, 1, 5 * After), default).AsTask();

        await Simulated.AdvanceAsync(4 * After);

        Assert.Contains("bank/0", Awake(server), StringComparison.Ordinal);
        await server.SubmitOneAsync(Pay("second", "world", "a", 1));
        Assert.Single((await reading).Events);
    }

    [Fact]
    public async Task A_ledger_whose_snapshot_fails_stays_awake_until_one_is_saved()
    {
        var server = await StartWithBankAsync();
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, 4_096).Select(i => Pay($"t-{i}", "world", "a", 1))], default);
        _machine.Index.BeforeSnapshot = (_, _) => throw new StoreException("The disk is full.");

        await Simulated.AdvanceAsync(Asleep);
        Assert.Contains("bank/0", Awake(server), StringComparison.Ordinal);
        Assert.Equal(BackgroundWork.Snapshots, Assert.Single(server.Troubles).Work);

        _machine.Index.BeforeSnapshot = (_, _) => Task.CompletedTask;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(62));
        Assert.DoesNotContain("bank/0", Awake(server), StringComparison.Ordinal);
        Assert.NotNull(await _machine.Index.SnapshotAsync(BankShard, default));
    }

    [Fact]
    public async Task A_payment_does_not_wait_for_the_hanging_snapshot_of_a_ledger_that_is_about_to_sleep()
    {
        var server = await StartWithBankAsync();
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, 4_096).Select(i => Pay($"t-{i}", "world", "a", 1))], default);
        var (begun, mayEnd) = (new TaskCompletionSource(), new TaskCompletionSource());
        _machine.Index.BeforeSnapshot = (_, _) =>
        {
            begun.TrySetResult();
            return mayEnd.Task;
        };
        await Simulated.AdvanceAsync(Asleep);

        var paying = server.SubmitAsync(Bank, [Pay("meanwhile", "world", "a", 1)], default).AsTask();
        await Simulated.RunUntilIdleAsync();
        var during = (begun.Task.IsCompleted, paying.IsCompleted);
        await Simulated.AdvanceAsync(Asleep);
        var awake = Awake(server);
        mayEnd.SetResult();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal((true, true), during);
        Assert.Contains("bank/0", awake, StringComparison.Ordinal);
        Assert.DoesNotContain("bank/0", Awake(server), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ledgers_sleep_beside_another_server()
    {
        var (others, server) = (new OtherProcess(), NewServer());
        server.Processes = others;
        await server.StartAsync(default);
        await CreateAsync(server, LedgerName.Parse("oldest"));
        await CreateAsync(server, Bank);

        await Simulated.AdvanceAsync(Asleep);

        Assert.DoesNotContain("bank/0", Awake(server), StringComparison.Ordinal);
        Assert.Empty(server.Warnings);
    }

    [Fact]
    public async Task A_start_judges_the_clock_by_the_newest_block_of_a_sleeping_ledger()
    {
        // The directory and the oldest ledger get no block for more than a year.
        var server = await StartWithBankAsync();
        for (var half = 0; half < 3; half++)
        {
            await CrashAsync();
            await Simulated.AdvanceAsync(TimeSpan.FromDays(182));
            server = await StartAsync();
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"half-{half}", "world", "a", 1)));
            await Simulated.AdvanceAsync(Asleep);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Votes_that_an_acceptor_has_missed_are_repaired_while_their_ledger_sleeps(bool isRestarted)
    {
        var server = await StartWithBankAsync();
        var absent = _machine.Stores[2];
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(5));
        absent.BeforeWrite = (_, _, _) => throw new StoreException("It is away.");
        await server.SubmitOneAsync(Pay("missed", "world", "a", 1));
        await Simulated.AdvanceAsync(Asleep);
        if (isRestarted)
        {
            await CrashAsync();
        }

        absent.BeforeWrite = (_, _, _) => Task.CompletedTask;
        server = isRestarted ? await StartAsync() : server;
        var promised = (await _machine.Stores[0].ReadAsync(BankShard, new Slot(5), default))?.State;
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(70));

        Assert.NotNull((await absent.ReadAsync(BankShard, new Slot(4), default))?.State.Vote);
        Assert.Equal(promised, (await _machine.Stores[0].ReadAsync(BankShard, new Slot(5), default))?.State);
    }

    [Fact]
    public void A_store_without_alarms_refuses_the_option()
    {
        _machine.Options = new() { SleepAfter = After };

        Assert.StartsWith("SleepAfter needs", Assert.Throws<NotSupportedException>(_machine.NewServer).Message, StringComparison.Ordinal);
    }

    private async Task AssertLapsesOnTimeAsync(TimeSpan after, TimeSpan? givenFor = null)
    {
        var server = await StartWithBankAsync();
        var expiry = Simulated.Time.GetUtcNow() + after;
        var original = Timestamp.From(Simulated.Time.GetUtcNow() + (givenFor ?? after));
        await server.SubmitOneAsync(Pay("grant", "world", "a", 30) with { Expiries = [new(0, original)] });
        await Simulated.AdvanceAsync(Asleep);
        if (givenFor is not null)
        {
            var change = new ChangeGrant(TransactionId.Parse("grant"), Timestamp.From(expiry));
            Assert.False(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(change)).IsRepeat);
            await Simulated.AdvanceAsync(Asleep);
        }

        Assert.Equal("synod/0 oldest/0", Awake(server));

        await Simulated.AdvanceAsync(expiry.AddSeconds(1) - Simulated.Time.GetUtcNow());

        var head = (await server.ReadHeadsAsync(default)).Led.Where(one => one.Key == BankShard).Max(one => one.Timestamp);
        Assert.InRange(head.ToDateTimeOffset(), expiry, expiry.AddSeconds(1));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("next", "world", "a", 1)));
        Assert.Equal("2", await server.BalanceAsync("a"));
    }

    private static string Awake(LocalLedgers server) => string.Join(' ', server.Shards.Select(shard => shard.Key));

    private static async Task CreateAsync(LocalLedgers server, LedgerName ledger)
    {
        await server.CreateLedgerAsync(ledger, 1, default);
        await server.SubmitAsync(ledger, [Open("world", Overdraft.Unlimited), Open("a", Overdraft.None)], default);
    }

    private LocalLedgers NewServer()
    {
        var (store, entropy) = (StoreAcceptors.Fixed(_machine.Stores), new SeededEntropy(_servers.Count));
        var ports = new HostPorts(store, _machine.Index, _machine.Signer, entropy, Simulated.Time, "test.example")
        {
            Mending = RepairPorts.Of(store, new MemoryCheckNotes(), entropy, Simulated.Time),
        };
        _servers.Add(new LocalLedgers(ports, new ShardOptions { SleepAfter = After }, NullLoggerFactory.Instance));
        return _servers[^1];
    }

    private async Task<LocalLedgers> StartAsync()
    {
        var server = NewServer();
        await server.StartAsync(default);
        return server;
    }

    /// <summary>A server whose ledger "bank" has three blocks, and is not the oldest.</summary>
    private async Task<LocalLedgers> StartWithBankAsync()
    {
        var server = await StartAsync();
        await CreateAsync(server, LedgerName.Parse("oldest"));
        await CreateAsync(server, Bank);
        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        return server;
    }

    private Task CrashAsync() => Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));

    private sealed class OtherProcess : IStoreProcesses
    {
        public bool IsAlive { get; set; } = true;

        public ValueTask<long> EnterAsync(CancellationToken cancellationToken) => new(8);

        public ValueTask<IReadOnlyList<StoreProcess>> OthersAsync(CancellationToken cancellationToken) => new([new(7, IsAlive)]);

        public ValueTask DisposeAsync() => default;
    }
}
