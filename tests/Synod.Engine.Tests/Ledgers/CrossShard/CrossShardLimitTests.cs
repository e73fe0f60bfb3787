using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Debit limits in a ledger of three shards. The agent may spend 100 a day, and the clock starts at noon.</summary>
public class CrossShardLimitTests
{
    private const string Exceeded = nameof(RefusalCode.DebitLimitExceeded);

    private static readonly PendingTerms Pending = new(null);
    private static readonly AccountId Agent = On(0, 0);
    private static readonly AccountId Near = On(0, 1);
    private static readonly AccountId Other = On(1, 0);
    private static readonly AccountId Far = On(2, 1);

    [Theory]
    [InlineData(0)]
    [InlineData(1_000)]
    public async Task Racing_payments_of_every_route_fill_the_limit_exactly_gathered_or_alone(int lonePayments)
    {
        await using var bank = await StartLimitedAsync(new ShardOptions { MaxLonePayments = lonePayments });

        var said = await SayAllAsync(bank, Enumerable.Range(0, 30).Select(i => (i % 3) switch
        {
            0 => Pay($"t{i}", null, (Agent, Near, 7)),
            1 => Pay($"t{i}", null, (Agent, Far, 7)),
            _ => AsLeg($"t{i}", 7),
        }));

        Assert.Equal((14, 16), (said.Count(one => one == "new"), said.Count(one => one == Exceeded)));
        Assert.Equal(("-98", "98"), (await bank.BalanceAsync(Agent), await UsedAsync(bank)));
    }

    [Fact]
    public async Task Staff_who_change_the_limit_during_payments_lose_no_count()
    {
        await using var bank = await StartLimitedAsync();
        var commands = Enumerable.Range(0, 40).Select(i => (i % 8) switch
        {
            3 => Limit(i % 16 == 3 ? 20u : 150u),
            < 3 => (Command)AsLeg($"t{i}", 9),
            _ => Pay($"t{i}", null, (Agent, Far, 9)),
        }).ToArray();

        var said = await SayAllAsync(bank, commands);

        var paid = 9 * said.Where((one, i) => one == "new" && commands[i] is SubmitTransaction).Count();
        Assert.All(said, one => Assert.True(one is "new" or "repeat" or Exceeded, one));
        Assert.InRange(paid, 9, 150);
        Assert.Equal(($"-{paid}", $"{paid}"), (await bank.BalanceAsync(Agent), await UsedAsync(bank)));
    }

    [Fact]
    public async Task A_payment_waits_for_an_abandoned_leg_instead_of_being_refused_for_it()
    {
        await using var bank = await StartLimitedAsync();
        var crashed = new TaskCompletionSource();
        bank.Shards[1].Before = step => step is DecideTransaction ? crashed.Task : Task.CompletedTask;
        _ = bank.SubmitAsync(AsLeg("abandoned", 80));
        await Simulated.RunUntilIdleAsync();

        Assert.Equal(Exceeded, Say(await bank.SubmitAsync(Pay("never", null, (Agent, Near, 101)))));
        Assert.Equal("new", Assert.Single(await SayAllAsync(bank, [Pay("waits", null, (Agent, Near, 100))])));
        Assert.Equal("100", await UsedAsync(bank));
    }

    [Fact]
    public async Task A_leg_of_a_successor_counts_in_full_before_the_old_one_is_given_back()
    {
        await using var bank = await StartLimitedAsync();
        var first = AsLeg("first", 60) with { Pending = Pending };
        await bank.SubmitAsync(first);

        var said = await SayAllAsync(bank, [AsLeg("large", 41) with { Pending = Pending, Replaces = first.Id }]);
        await bank.SubmitAsync(AsLeg("small", 40) with { Pending = Pending, Replaces = first.Id });

        Assert.Equal((Exceeded, "40"), (said[0], await UsedAsync(bank)));
    }

    [Fact]
    public async Task Captures_of_a_leg_stay_counted_and_its_void_gives_back_the_rest()
    {
        await using var bank = await StartLimitedAsync();
        var order = AsLeg("order", 60) with { Pending = Pending };
        await bank.SubmitAsync(order);

        await bank.SubmitAsync(new CapturePending(TransactionId.Parse("part"), order.Id, [Amount.Zero, new Amount(25)]));
        Assert.Equal("60", await UsedAsync(bank));
        await bank.SubmitAsync(new VoidPending(order.Id));
        Assert.Equal("25", await UsedAsync(bank));
    }

    [Fact]
    public async Task A_batch_sees_its_earlier_items_and_neither_a_preview_nor_an_undone_item_counts()
    {
        await using var bank = await StartLimitedAsync();
        Command[] both = [Pay("a", null, (Agent, Near, 60)), Pay("b", null, (Agent, Near, 60))];

        var preview = await bank.Ledger.SubmitBatchAsync(both, atomic: false, preview: true, default);
        var atomic = await bank.Ledger.SubmitBatchAsync(both, atomic: true, preview: false, default);

        Assert.IsType<CommandResult.Previewed>(preview[0]);
        Assert.Equal((Exceeded, 1), (Say(preview[1]), Assert.IsType<CommandResult.Refused>(atomic[0]).Why.Item));
        Assert.Equal("0", await UsedAsync(bank));
    }

    [Fact]
    public async Task A_payment_that_overtakes_the_raise_before_it_in_its_batch_is_tried_again()
    {
        await using var bank = await StartLimitedAsync();
        var refused = new TaskCompletionSource();
        bank.Shards[0].Before = command => command is ChangeAccount ? refused.Task : Task.CompletedTask;
        bank.Shards[0].After = command => _ = command is PrepareTransaction && refused.TrySetResult();

        var results = await bank.Ledger.SubmitAsync([Limit(500), AsLeg("t", 400)], default);

        Assert.Equal(["new", "new"], results.Select(Say));
    }

    [Fact]
    public async Task A_total_is_estimated_again_before_its_last_source_refuses_it()
    {
        await using var bank = await StartLimitedAsync();
        var wallet = On(1, 1);
        var total = Pay("total", null, (wallet, Far, 0), (Agent, Far, 0)) with { Total = new Amount(150) };
        bank.Shards[0].Before = step =>
            step is PrepareTransaction ? bank.SubmitAsync(Pay("in", null, (Other, wallet, 80))) : Task.CompletedTask;

        Assert.Equal(("new", "70"), (Say(await bank.SubmitAsync(total)), await UsedAsync(bank)));
    }

    [Fact]
    public async Task Midnight_writes_nothing_and_a_read_shows_the_new_day()
    {
        await using var bank = await StartLimitedAsync();
        await bank.SubmitAsync(Pay("t", null, (Agent, Near, 100)));
        var before = (await bank.Ledger.RunAsync(new FindAccount(Agent), default))!;

        await bank.Time.AdvanceAsync(TimeSpan.FromHours(12) + TimeSpan.FromSeconds(1));

        var after = (await bank.Ledger.RunAsync(new FindAccount(Agent), default))!;
        Assert.Equal(before.Seen, after.Seen);
        Assert.Equal("100 2026-02-01, 0 2026-02-02", string.Join(", ", new[] { before, after }
            .Select(view => $"{view.DebitLimits[0].Used} {view.DebitLimits[0].ResetsAt.ToString()[..10]}")));
    }

    [Fact]
    public async Task A_leader_that_lacks_the_time_zone_fails_only_what_needs_it()
    {
        await using var bank = await StartAsync(timeZone: "Mars/Olympus_Mons");
        await bank.SubmitAsync(Limit(100));

        var failed = Assert.IsType<CommandResult.Failed>(await bank.SubmitAsync(Pay("t", null, (Agent, Far, 1))));
        var unread = await Assert.ThrowsAsync<UnavailableException>(() => UsedAsync(bank));

        Assert.All([Assert.IsType<UnavailableException>(failed.Why), unread], why => Assert.Equal(UnavailableReason.Clock, why.Reason));
        Assert.Equal("new", Say(await bank.SubmitAsync(Pay("credit", null, (Other, Agent, 1)))));
        await bank.SubmitAsync(new ChangeAccount(Agent, null) { DebitLimits = [] });
        Assert.Equal("new", Say(await bank.SubmitAsync(Pay("t", null, (Agent, Far, 1)))));
    }

    [Fact]
    public async Task Each_leg_carries_pastLimits_and_a_flagged_replacement_gives_back_the_whole_old_leg()
    {
        await using var bank = await StartLimitedAsync();
        var first = AsLeg("first", 60) with { Pending = Pending };
        await bank.SubmitAsync(first);
        await bank.SubmitAsync(Pay("credit", null, (Other, Agent, 500)));

        Assert.Equal("new", Say(await bank.SubmitAsync(AsLeg("correction", 500) with { PastLimits = true })));
        var reversal = new ReverseTransaction(TransactionId.Parse("undo"), TransactionId.Parse("credit")) { PastLimits = true };
        Assert.Equal("new", Say(await bank.SubmitAsync(reversal)));
        Assert.Equal("60", await UsedAsync(bank));

        await bank.SubmitAsync(AsLeg("second", 50) with { Pending = Pending, Replaces = first.Id, PastLimits = true });
        Assert.Equal("0", await UsedAsync(bank));
    }

    [Fact]
    public async Task The_advice_on_a_participants_limit_does_not_overdraw_the_buyer()
    {
        await using var bank = await StartLimitedAsync();
        await bank.SubmitAsync(new ChangeAccount(Other, null) { Overdraft = Overdraft.None });
        var sale = Pay("sale", null, (Other, Agent, 5_000), (Agent, Far, 250));

        var advice = Assert.IsType<CommandResult.Refused>(await bank.SubmitAsync(sale)).Why.Explanation;

        Assert.Matches("send pastLimits", advice);
        Assert.DoesNotMatch("pastOverdraft", advice);
        Assert.Equal(nameof(RefusalCode.InsufficientFunds), Say(await bank.SubmitAsync(sale with { PastLimits = true })));
        Assert.Equal("0", await bank.BalanceAsync(Other));
    }

    [Fact]
    public async Task A_leg_warns_only_when_it_is_posted()
    {
        await using var bank = await StartWarningAsync();
        await bank.SubmitAsync(new ChangeAccount(Other, null) { Overdraft = Overdraft.None });

        Assert.Equal(nameof(RefusalCode.InsufficientFunds), Say(await bank.SubmitAsync(AsLeg("aborted", 90))));
        Assert.Equal("0", await UsedAsync(bank));
        await bank.SubmitAsync(new ChangeAccount(Other, null) { Overdraft = Overdraft.Unlimited });
        await bank.SubmitAsync(AsLeg("estimate", 95) with { Pending = Pending });
        await bank.SubmitAsync(new CapturePending(TransactionId.Parse("first"), TransactionId.Parse("estimate"), [default, new(79)]));
        Assert.Equal("95", await UsedAsync(bank));
        Assert.Empty(await WarningsAsync(bank));

        await bank.SubmitAsync(new CapturePending(TransactionId.Parse("second"), TransactionId.Parse("estimate"), [default, new(1)]));
        Assert.Equal("95", await UsedAsync(bank));
        Assert.Equal(["95"], await WarningsAsync(bank));
    }

    // Each chat reserves 10 and costs 7, so the posted debits stop short of the cap.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_full_cap_warns_although_estimates_keep_it_from_being_used_up(bool isLeg)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(new ChangeAccount(Agent, null) { DebitLimits = [new(LimitPeriod.Day, new(50)) { WarnAtPercent = 100 }] });

        for (var chat = 0; chat < 9; chat++)
        {
            var estimate = (isLeg ? AsLeg($"chat-{chat}", 10) : Pay($"chat-{chat}", null, (Agent, Near, 10))) with { Pending = Pending };
            if (await bank.SubmitAsync(estimate) is CommandResult.Done)
            {
                await bank.SubmitAsync(new PostPending(estimate.Id, isLeg ? [default, new(7)] : [new(7)]));
            }
        }

        Assert.Equal(["refused at 42"], await WarningsAsync(bank));
    }

    [Fact]
    public async Task Each_item_of_a_batch_has_its_own_flag_and_only_the_refusal_of_an_undone_batch_warns()
    {
        await using var bank = await StartWarningAsync();
        var counted = Pay("counted", null, (Agent, Near, 90));
        var large = Pay("large", null, (Agent, Near, 500));

        var previewed = await bank.Ledger.SubmitBatchAsync([counted], atomic: false, preview: true, default);
        var refused = await bank.Ledger.SubmitBatchAsync([large], atomic: false, preview: true, default);
        Assert.Equal(Exceeded, Say(refused[0]));
        Assert.Empty(await WarningsAsync(bank));
        var undone = await bank.Ledger.SubmitBatchAsync([counted, large], atomic: true, preview: false, default);

        Assert.IsType<CommandResult.Previewed>(previewed[0]);
        Assert.Equal(Exceeded, Say(undone[1]));
        Assert.Equal(["refused at 0"], await WarningsAsync(bank));
        await bank.Ledger.SubmitBatchAsync([large with { PastLimits = true }, counted], atomic: true, preview: false, default);
        Assert.Equal(["refused at 0", "90"], await WarningsAsync(bank));
    }

    [Fact]
    public async Task A_refusal_that_cannot_be_reported_to_its_shard_shows_in_the_log_and_a_metric()
    {
        await using var bank = await StartWarningAsync();
        var log = new LevelLog();
        var ledger = new LedgerShards(bank.Ledger.Info, bank.Shards, bank.Options, Simulated.Time) { Log = log };
        var outage = new UnavailableException(UnavailableReason.Starting, "It has just gone.");
        bank.Shards[0].BeforeOperation = operation => operation is WarnOfRefusal ? Task.FromException(outage) : Task.CompletedTask;
        var missed = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "synod.limit.warnings.missed")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => Interlocked.Add(ref missed, value));
        listener.Start();

        var results = await ledger.SubmitAsync([AsLeg("large", 500)], default);

        Assert.Equal(Exceeded, Say(results[0]));
        Assert.Equal([(LogLevel.Warning, outage)], log.Lines);
        Assert.NotEqual(0, Interlocked.Read(ref missed));

        // The shard has refused only a step, which the router might have tried again.
        Assert.Empty(await WarningsAsync(bank));
        bank.Shards[0].BeforeOperation = _ => Task.CompletedTask;
        await ledger.SubmitAsync([AsLeg("larger", 600)], default);
        Assert.Equal(["refused at 0"], await WarningsAsync(bank));
    }

    [Fact]
    public async Task A_caller_that_gives_up_during_the_warning_gets_its_refusal()
    {
        await using var bank = await StartWarningAsync();
        using var patience = new CancellationTokenSource();
        var slowShard = new TaskCompletionSource();
        bank.Shards[0].BeforeOperation = operation =>
        {
            if (operation is WarnOfRefusal)
            {
                patience.Cancel();
                return slowShard.Task;
            }

            return Task.CompletedTask;
        };

        var results = await bank.Ledger.SubmitAsync([AsLeg("large", 500)], patience.Token);
        slowShard.SetResult();

        Assert.Equal(Exceeded, Say(results[0]));
    }

    [Fact]
    public async Task A_list_by_used_limits_needs_the_time_zone()
    {
        await using var bank = await StartAsync(timeZone: "Mars/Olympus_Mons");
        var list = new ListAccounts(new AccountFilter("", null), null, 10, LimitUsedPercent: 0);

        var failure = await Assert.ThrowsAsync<UnavailableException>(async () => await bank.Ledger.RunAsync(list, default));

        Assert.Equal(UnavailableReason.Clock, failure.Reason);
    }

    private static async Task<ShardedBank> StartWarningAsync()
    {
        var bank = await StartAsync();
        await bank.SubmitAsync(new ChangeAccount(Agent, null) { DebitLimits = [new(LimitPeriod.Week, new(100)) { WarnAtPercent = 80 }] });
        return bank;
    }

    // The used amount in each warning so far.
    private static async Task<string[]> WarningsAsync(ShardedBank bank)
    {
        var page = await bank.Ledger.RunAsync(new ReadEvents(new EventFilter("", EventKinds.LimitWarning), [], 100), default);
        var limits = page.Events.Select(happened => ((LimitWarned)happened.Entry).Limit);
        return [.. limits.Select(limit => (limit.HasRefused ? "refused at " : "") + limit.Used)];
    }

    private static async Task<ShardedBank> StartLimitedAsync(ShardOptions? options = null)
    {
        var bank = await StartAsync(options: options);
        await bank.SubmitAsync(Limit(100));
        return bank;
    }

    private static ChangeAccount Limit(uint perDay) => new(Agent, null) { DebitLimits = [new(LimitPeriod.Day, new Amount(perDay))] };

    // Another shard decides it, so the agent's debit is a leg.
    private static SubmitTransaction AsLeg(string id, ulong amount) => Pay(id, null, (Other, Far, 1), (Agent, Far, amount));

    // Each command is a call of its own. The clock moves, since contended commands pause.
    private static async Task<string[]> SayAllAsync(ShardedBank bank, IEnumerable<Command> commands)
    {
        var all = Task.WhenAll(commands.Select(async command => Say(await bank.SubmitAsync(command))));
        await bank.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(20), () => all.IsCompleted);
        return await all;
    }

    private static async Task<string> UsedAsync(ShardedBank bank) =>
        Assert.Single((await bank.Ledger.RunAsync(new FindAccount(Agent), default))!.DebitLimits).Used.ToString();
}
