using Synod.Ledger;
using static Synod.Runtime.Tests.Machine;

namespace Synod.Runtime.Tests;

/// <summary>What a server does whose machine has a wrong clock.</summary>
public class ClockTests
{
    private static readonly PendingTerms Week = new(7 * 24 * 60 * 60);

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

    private static async Task<ResolutionEntry?> EndOfDepositAsync(EmbeddedLedgers server) =>
        (await server.AskAsync(Bank, new FindTransaction(TransactionId.Parse("deposit")), default))!.Resolution;

    private static async Task ReserveAndCrashAsync(Machine machine)
    {
        var server = await machine.StartWithBankAsync();
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("deposit", "world", "a", 5, Week)));
        await machine.CrashAsync();
    }
}
