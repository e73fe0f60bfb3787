using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A server on a machine with a wrong clock.</summary>
public class ClockTests
{
    private static readonly PendingTerms Week = new(7 * 24 * 60 * 60);
    private static readonly LedgerName Other = LedgerName.Parse("other");

    [Fact]
    public async Task A_month_ahead_at_a_start_ends_no_deposit_and_refuses_writes_until_the_clock_is_right()
    {
        await using var machine = new Machine();
        await ReserveAndCrashAsync(machine);
        machine.Time.Ahead = TimeSpan.FromDays(30);

        var server = await machine.StartAsync();

        var refused = Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("t", "world", "a", 1)));
        Assert.Equal(UnavailableReason.Clock, Assert.IsType<UnavailableException>(refused.Why).Reason);
        Assert.Equal(-30, server.AheadOfClock.TotalDays, 0.1);
        Assert.Equal("0", await server.BalanceAsync("a"));
        machine.Time.Ahead = TimeSpan.Zero;
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t", "world", "a", 1)));
        Assert.Null(await EndOfDepositAsync(server));
    }

    [Fact]
    public async Task A_person_accepts_the_clock_and_what_is_due_by_it_expires()
    {
        await using var machine = new Machine();
        await ReserveAndCrashAsync(machine);
        machine.Time.Ahead = TimeSpan.FromDays(30);
        var server = await machine.StartAsync();

        Assert.Equal(30, (await server.AcceptClockAsync(default)).TotalDays, 0.1);

        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("t", "world", "a", 1)));
        Assert.IsType<PendingExpired>(await EndOfDepositAsync(server));
    }

    [Fact]
    public async Task Accepting_the_clock_lapses_a_due_grant_without_another_call()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddDays(7));
        await server.SubmitOneAsync(Pay("grant", "world", "a", 5) with { Expiries = [new(0, expiry)] });
        await Simulated.RunUntilIdleAsync();
        machine.Time.Ahead = TimeSpan.FromDays(30);

        await server.AcceptClockAsync(default);
        await Simulated.RunUntilIdleAsync();

        Assert.True(server.Shards.Single(shard => shard.Key == BankShard).Status.Timestamp > expiry);
        Assert.Equal("0", await server.BalanceAsync("a"));
    }

    [Theory]
    [InlineData(0.9, 1.5)]
    [InlineData(30, 31)] // The reservation lasts longer.
    [InlineData(30, 0.9)] // The reservation was about to end.
    [InlineData(364, 0.9)]
    public async Task At_a_start_the_wall_clock_is_followed(double daysLater, double daysReserved)
    {
        await using var machine = new Machine();
        var terms = new PendingTerms((int)TimeSpan.FromDays(daysReserved).TotalSeconds);
        await ReserveAndCrashAsync(machine, terms);

        var server = await RestartAsync(machine, daysLater);

        await AssertWritesAtAsync(server, Bank, machine.Time.GetUtcNow());
    }

    [Fact]
    public async Task A_start_that_would_end_a_long_reservation_waits_ten_minutes_whatever_other_ledgers_write_meanwhile()
    {
        await using var machine = new Machine();
        await ReserveAndCrashAsync(machine);
        var server = await RestartAsync(machine, 30);

        await server.CreateLedgerAsync(Other, 1, default);
        await AssertWritesAtAsync(server, Other, machine.Time.GetUtcNow());
        await machine.Time.AdvanceAsync(TimeSpan.FromMinutes(9));
        await AssertRefusesAsync(server, Bank);
        Assert.Null(await EndOfDepositAsync(server));

        await machine.Time.AdvanceAsync(TimeSpan.FromMinutes(1));
        await AssertWritesAtAsync(server, Bank, machine.Time.GetUtcNow());
        Assert.IsType<PendingExpired>(await EndOfDepositAsync(server));
    }

    [Fact]
    public async Task A_start_that_would_lapse_a_grant_waits_ten_minutes()
    {
        await using var machine = new Machine();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddDays(7));
        await (await machine.StartWithBankAsync()).SubmitOneAsync(Pay("grant", "world", "a", 5) with { Expiries = [new(0, expiry)] });
        await machine.CrashAsync();
        var server = await RestartAsync(machine, 30);

        await AssertRefusesAsync(server, Bank);
        Assert.Equal("5", await server.BalanceAsync("a"));

        await machine.Time.AdvanceAsync(TimeSpan.FromMinutes(10));
        Assert.Equal("0", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_long_reservation_of_a_quiet_ledger_ends_during_a_short_stop()
    {
        await using var machine = new Machine();
        await ReserveAndCrashAsync(machine);
        await (await RestartAsync(machine, 6.9)).CreateLedgerAsync(Other, 1, default);

        var server = await RestartAsync(machine, 7.1);

        await AssertWritesAtAsync(server, Bank, machine.Time.GetUtcNow());
        Assert.IsType<PendingExpired>(await EndOfDepositAsync(server));
    }

    [Fact]
    public async Task The_year_counts_from_the_newest_block_of_any_ledger()
    {
        await using var machine = new Machine();
        await (await machine.StartWithBankAsync()).CreateLedgerAsync(Other, 1, default);
        await AssertWritesAtAsync(await RestartAsync(machine, 200), Other, machine.Time.GetUtcNow());

        var server = await RestartAsync(machine, 400);
        await AssertWritesAtAsync(server, Bank, machine.Time.GetUtcNow());
        Assert.IsType<CommandResult.Done>((await server.CreateLedgerAsync(LedgerName.Parse("new"), 1, default)).Result);

        server = await RestartAsync(machine, 400 + 366);
        await machine.Time.AdvanceAsync(TimeSpan.FromHours(1));
        await AssertRefusesAsync(server, Bank);
        await AssertRefusesAsync(server, Other);
        Assert.Equal(366, (await server.AcceptClockAsync(default)).TotalDays, 0.1);
        await AssertWritesAtAsync(server, Bank, machine.Time.GetUtcNow());
    }

    [Theory]
    [InlineData(30)]
    [InlineData(800)]
    public async Task A_ledger_that_opens_after_a_jump_of_the_clock_takes_the_time_of_the_process(int days)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await machine.Time.AdvanceAsync(TimeSpan.FromHours(1));
        var right = machine.Time.GetUtcNow();
        machine.Time.Ahead = TimeSpan.FromDays(days);

        await server.CreateLedgerAsync(Other, 1, default);

        await AssertWritesAtAsync(server, Other, right);
    }

    [Fact]
    public void The_ten_minutes_count_from_the_start_of_the_process()
    {
        var time = new ManualTime();
        var clock = new ProcessClock(time);
        var old = Timestamp.From(time.GetUtcNow() - TimeSpan.FromDays(30));
        Assert.False(clock.Read(old, accepts: false).IsSettled);

        time.Advance(TimeSpan.FromDays(400));

        var late = clock.Read(old, accepts: false);
        Assert.Equal((true, time.GetUtcNow()), (late.IsSettled, late.Trusted));
    }

    [Fact]
    public async Task Accepting_the_clock_waits_for_a_ledger_that_is_being_created()
    {
        await using var machine = new Machine();
        var server = await machine.StartAsync();
        var mayStart = new TaskCompletionSource();
        machine.Stores[0].BeforeWrite = (shard, _, _) => shard == BankShard ? mayStart.Task : Task.CompletedTask;
        var creating = server.CreateLedgerAsync(Bank, 1, default).AsTask();
        await Simulated.UntilAsync(() => server.Shards.Any(shard => shard.Key == BankShard));

        var accepting = server.AcceptClockAsync(default).AsTask();
        mayStart.SetResult();

        Assert.Equal(TimeSpan.Zero, await accepting);
        Assert.IsType<CommandResult.Done>((await creating).Result);
    }

    [Fact]
    public async Task The_heads_tell_the_shards_time_and_how_far_it_is_off()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards: 2);
        machine.Time.Ahead = TimeSpan.FromHours(1);

        var heads = (await server.FindLedgerAsync(Bank, default))!.Heads;

        Assert.All(heads, head => Assert.Equal(-60, head.AheadOfClock.TotalMinutes, 0.1));
        Assert.All(heads, head => Assert.True(head.Now.ToDateTimeOffset() < machine.Time.GetUtcNow() - TimeSpan.FromMinutes(59)));
    }

    [Fact]
    public async Task Books_do_not_close_for_a_time_that_only_a_wrong_clock_has_reached()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        machine.Time.Ahead = TimeSpan.FromHours(1);

        var result = await server.CloseBooksAsync(Bank, Timestamp.From(machine.Time.GetUtcNow()), default);

        Assert.Equal(RefusalCode.EffectiveInFuture, Assert.IsType<CommandResult.Refused>(result).Why.Code);
    }

    private static async Task<LocalLedgers> RestartAsync(Machine machine, double daysAhead)
    {
        await machine.CrashAsync();
        machine.Time.Ahead = TimeSpan.FromDays(daysAhead);
        return await machine.StartAsync();
    }

    private static async Task<CommandResult> WriteAsync(LocalLedgers server, LedgerName ledger)
    {
        var height = (await server.FindLedgerAsync(ledger, default))!.Heads[0].Seen.Height;
        return Assert.Single(await server.SubmitAsync(ledger, [Open($"after-{height}", Overdraft.None)], default));
    }

    private static async Task AssertWritesAtAsync(LocalLedgers server, LedgerName ledger, DateTimeOffset time)
    {
        Assert.IsType<CommandResult.Done>(await WriteAsync(server, ledger));
        var written = server.Shards.Single(shard => shard.Key.Ledger == ledger).Status.Timestamp;
        Assert.Equal(time, written.ToDateTimeOffset(), TimeSpan.FromSeconds(1));
    }

    private static async Task AssertRefusesAsync(LocalLedgers server, LedgerName ledger)
    {
        var refused = Assert.IsType<CommandResult.Failed>(await WriteAsync(server, ledger));
        Assert.Equal(UnavailableReason.Clock, Assert.IsType<UnavailableException>(refused.Why).Reason);
    }

    private static async Task<ResolutionEntry?> EndOfDepositAsync(LocalLedgers server) =>
        (await server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("deposit")), default))!.Resolution;

    private static async Task ReserveAndCrashAsync(Machine machine, PendingTerms? terms = null)
    {
        var server = await machine.StartWithBankAsync();
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("deposit", "world", "a", 5, terms ?? Week)));
        await machine.CrashAsync();
    }
}
