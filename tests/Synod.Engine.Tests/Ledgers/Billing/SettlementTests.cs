using Synod.Ledger;
using static Synod.Engine.Tests.Orders;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>A wallet with 100 reserves an estimate of 10, and is then charged the real price.</summary>
public class SettlementTests
{
    private static readonly AccountId Usage = On(0, 2);
    private static readonly AccountId Team = On(0, 3);
    private static readonly Reference Pages = Reference.Parse("7 pages");

    public static TheoryData<int, ulong, bool> Prices
    {
        get
        {
            var prices = new TheoryData<int, ulong, bool>();
            foreach (var price in new ulong[] { 0, 3, 10, 25 })
            {
                prices.Add(0, price, false);
                prices.Add(0, price, true);
                prices.Add(1, price, false);
                prices.Add(1, price, true);
            }

            return prices;
        }
    }

    [Theory]
    [MemberData(nameof(Prices))]
    public async Task The_price_is_charged_once_before_or_after_the_timeout(int payeesShard, ulong price, bool isLate)
    {
        await using var bank = await StartFundedAsync();
        var payee = On(payeesShard, 2);
        await bank.DoAsync(Pay("job", ForAMinute, (Wallet, payee, 10)));
        await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(isLate ? 61 : 1));

        var results = new[] { await bank.SettleAsync(price), await bank.SettleAsync(price) };

        Assert.Equal(isLate && price == 0 ? "AlreadyExpired AlreadyExpired" : "new repeat", string.Join(' ', results));
        Assert.Equal(($"{100 - price}/0", $"{price}"), (await bank.StateAsync(Wallet), await bank.BalanceAsync(payee)));
    }

    [Theory]
    [InlineData(0, 1, false, "AlreadyVoided")]
    [InlineData(3, 4, false, "TransactionConflict")]
    [InlineData(3, 0, false, "TransactionConflict")]
    [InlineData(25, 3, false, "TransactionConflict")]
    [InlineData(3, 4, true, "TransactionConflict")]
    public async Task Another_price_is_refused(ulong first, ulong second, bool isLate, string refusal)
    {
        await using var bank = await StartJobAsync();
        await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(isLate ? 61 : 1));
        await bank.SettleAsync(first);

        Assert.Equal(refusal, await bank.SettleAsync(second));
        Assert.Equal($"{100 - first}/0", await bank.StateAsync(Wallet));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(25, false)]
    [InlineData(3, true)]
    public async Task The_charge_has_the_reference_of_the_request_and_a_retry_may_not_give_another(ulong price, bool isLate)
    {
        await using var bank = await StartJobAsync();
        await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(isLate ? 61 : 1));
        var settlement = new SettlePending(Job, new Amount(price)) { Reference = Pages };

        Assert.Equal(("new", "repeat"), (await bank.SettleAsync(settlement), await bank.SettleAsync(settlement)));
        Assert.Equal("repeat", await bank.SettleAsync(price));
        Assert.Equal("TransactionConflict", await bank.SettleAsync(settlement with { Reference = Reference.Parse("8 pages") }));
        Assert.Equal(Pages, (await ChargeOfAsync(bank, "job")).Reference);
        Assert.Equal($"{100 - price}/0", await bank.StateAsync(Wallet));
    }

    [Fact]
    public async Task A_price_of_zero_voids_also_with_a_reference()
    {
        await using var bank = await StartJobAsync();
        var settlement = new SettlePending(Job, Amount.Zero) { Reference = Pages };

        Assert.Equal(("new", "repeat"), (await bank.SettleAsync(settlement), await bank.SettleAsync(settlement)));
        Assert.Equal("100/0", await bank.StateAsync(Wallet));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public async Task A_lower_price_with_a_reference_passes_a_full_cap_and_is_marked_only_across_shards(int capsShard, bool isMarked)
    {
        await using var bank = await StartFundedAsync();
        var cap = On(capsShard, 3);
        await bank.DoAsync(
            new ChangeAccount(cap, null) { Overdraft = Overdraft.Unlimited, DebitLimits = [new(LimitPeriod.Day, new Amount(10))] });
        await bank.DoAsync(Pay("job", Open, (Wallet, cap, 10), (cap, Usage, 10)));
        await bank.DoAsync(new ChangeAccount(Wallet, null) { Status = AccountStatus.Frozen });

        Assert.Equal("new", await bank.SettleAsync(new SettlePending(Job, new Amount(7)) { Reference = Pages, WorkIsDone = true }));
        Assert.Equal(isMarked, (await ChargeOfAsync(bank, "job")).Additions?.IsPastOverdraft ?? false);
        Assert.Equal("93/0", await bank.StateAsync(Wallet));
    }

    [Fact]
    public async Task A_replacement_after_the_read_is_settled_in_place_of_the_first_reservation()
    {
        await using var bank = await StartJobAsync();
        bank.Shards[0].Before = async _ =>
        {
            bank.Shards[0].Before = _ => Task.CompletedTask;
            await bank.DoAsync(Pay("longer", Open, (Wallet, Usage, 10)) with { Replaces = Job });
        };

        Assert.Equal("new", await bank.SettleAsync(new SettlePending(Job, new Amount(7)) { Reference = Pages }));
        Assert.Equal(Pages, (await ChargeOfAsync(bank, "longer")).Reference);
        Assert.Equal("93/0", await bank.StateAsync(Wallet));
    }

    [Fact]
    public async Task A_price_beyond_the_funds_changes_nothing_unless_the_work_is_done()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(new ChangeAccount(Wallet, null) { DebitLimits = [new(LimitPeriod.Day, new Amount(50))] });
        await bank.DoAsync(Pay("job", Open, (Wallet, Usage, 10)));

        Assert.Equal(("InsufficientFunds", "DebitLimitExceeded"), (await bank.SettleAsync(120), await bank.SettleAsync(60)));
        Assert.Equal("100/10", await bank.StateAsync(Wallet));

        await bank.DoAsync(new ChangeAccount(Wallet, null) { Status = AccountStatus.Frozen });
        Assert.Equal("new", await bank.SettleAsync(new SettlePending(Job, new Amount(120)) { WorkIsDone = true }));
        Assert.Equal("-20/0", await bank.StateAsync(Wallet));

        await bank.DoAsync(new ChangeAccount(Wallet, null) { Status = AccountStatus.Open, Overdraft = Overdraft.Unlimited });
        var next = Assert.IsType<CommandResult.Refused>(await bank.SubmitAsync(Pay("next", null, (Wallet, Usage, 1))));
        Assert.Equal(new Amount(120), next.Why.DebitLimit!.Used);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    public async Task A_price_stays_within_the_bounds_of_the_reservation_unless_the_work_is_done(int payeesShard, bool isLate)
    {
        await using var bank = await StartFundedAsync();
        var payment = Pay("job", ForAMinute, (Wallet, On(payeesShard, 2), 10)) with { Bounds = [new(Wallet, AtLeast: new Amount(70))] };
        var other = payment with { Id = TransactionId.Parse("other") };
        await bank.DoAsync(payment);
        await bank.DoAsync(other);
        await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(isLate ? 61 : 1));

        Assert.Equal(("OutOfBounds", "new"), (await bank.SettleAsync(31), await bank.SettleAsync(20)));
        Assert.Equal("new", await bank.SettleAsync(new SettlePending(other.Id, new Amount(31)) { WorkIsDone = true }));
        Assert.Equal("49/0", await bank.StateAsync(Wallet));
    }

    [Fact]
    public async Task The_bound_of_an_account_that_the_price_leaves_out_is_dropped()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", Open, (Wallet, Team, 10), (Wallet, Usage, 10)) with { Bounds = [new(Team, AtLeast: Amount.Zero)] });

        Assert.Equal("new", await bank.SettleAsync(new SettlePending(Job, null) { Amounts = [new(0), new(12)] }));
    }

    [Fact]
    public async Task Only_the_excess_over_an_estimate_that_passed_limits_counts_against_them()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(new ChangeAccount(Wallet, null) { DebitLimits = [new(LimitPeriod.Day, new Amount(5))] });
        await bank.DoAsync(Pay("job", Open, (Wallet, Usage, 10)) with { PastLimits = true });

        Assert.Equal(("DebitLimitExceeded", "new"), (await bank.SettleAsync(16), await bank.SettleAsync(15)));
    }

    [Fact]
    public async Task A_refund_may_have_the_id_of_a_settlement_in_its_own_but_not_at_the_start()
    {
        await using var bank = await StartJobAsync();
        await bank.SettleAsync(25);
        var settlement = StepIds.ForSettlement(Job);
        Command[] refunds =
        [
            new ReverseTransaction(TransactionId.Parse($"{settlement}/refund"), settlement),
            new ReverseTransaction(TransactionId.Parse($"refund:{settlement}"), settlement),
        ];

        var results = await AmbiguityGuard.SubmitAsync(bank.Ledger, refunds, atomic: false, preview: false, default);

        Assert.Contains("put your own part first", Assert.IsType<CommandResult.Refused>(results[0]).Why.Detail, StringComparison.Ordinal);
        Assert.Equal(("new", "100/0"), (Say(results[1]), await bank.StateAsync(Wallet)));
    }

    [Theory]
    [InlineData("job", 8, "new", "92/0")]
    [InlineData("longer", 30, "new", "70/0")]
    [InlineData("part-1", 6, "new", "94/0")]
    [InlineData("job", 0, "new", "94/0")]
    [InlineData("job", 5, "AmountExceedsPending", "94/4")]
    public async Task The_price_includes_the_captures_of_every_step(string named, ulong price, string result, string wallet)
    {
        await using var bank = await StartJobAsync();
        await bank.CaptureAsync("part-1", 4);
        await bank.DoAsync(Pay("longer", Open, (Wallet, Usage, 6)) with { Replaces = Job, IfRemaining = [new Amount(6)] });
        await bank.CaptureAsync("part-2", 2, of: "longer");

        Assert.Equal(result, await bank.SettleAsync(new SettlePending(TransactionId.Parse(named), new Amount(price))));
        Assert.Equal(wallet, await bank.StateAsync(Wallet));
        Assert.Equal(result == "new" ? "repeat" : result, await bank.SettleAsync(price));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    [InlineData(25)]
    public async Task A_capture_after_the_read_is_not_charged_twice(ulong price)
    {
        await using var bank = await StartJobAsync();
        await bank.CaptureAsync("part-1", 1);
        bank.Shards[0].Before = async _ =>
        {
            bank.Shards[0].Before = _ => Task.CompletedTask;
            await bank.CaptureAsync("part-2", 2);
        };

        Assert.Equal("new", await bank.SettleAsync(price));
        Assert.Equal($"{100 - Math.Max(price, 3)}/0", await bank.StateAsync(Wallet));
    }

    [Theory]
    [InlineData(7)]
    [InlineData(25)]
    public async Task One_price_moves_through_a_chain(ulong price)
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(new ChangeAccount(Team, null) { Overdraft = Overdraft.Unlimited });
        await bank.DoAsync(Pay("job", Open, (Wallet, Team, 10), (Team, Usage, 10)));

        Assert.Equal("new", await bank.SettleAsync(price));
        Assert.Equal([$"{100 - price}", "0", $"{price}"], await bank.BalancesAsync(Wallet, Team, Usage));
    }

    [Fact]
    public async Task Transfers_that_are_no_chain_need_an_amount_each()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", Open, (Wallet, Team, 10), (Wallet, Usage, 10)));

        Assert.Equal("AmbiguousRequest", await bank.SettleAsync(5));
        Assert.Equal("AmountExceedsPending", await bank.SettleAsync(new SettlePending(Job, null) { Amounts = [new(5)] }));
        Assert.Equal("new", await bank.SettleAsync(new SettlePending(Job, null) { Amounts = [new(0), new(12)] }));
        Assert.Equal(["88", "0", "12"], await bank.BalancesAsync(Wallet, Team, Usage));
    }

    [Theory]
    [InlineData(3, "2", "100")]
    [InlineData(25, "0", "80")]
    public async Task The_price_of_a_total_is_taken_from_its_sources_in_order(ulong price, string first, string second)
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("bonus", null, (World, Team, 5)));
        await bank.DoAsync(Pay("job", Open, (Team, Usage, 0), (Wallet, Usage, 0)) with { Total = new Amount(10) });

        Assert.Equal(("new", "repeat"), (await bank.SettleAsync(price), await bank.SettleAsync(price)));
        Assert.Equal([first, second], await bank.BalancesAsync(Team, Wallet));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public async Task A_late_price_that_nothing_would_record_is_not_acknowledged(ulong price)
    {
        await using var bank = await StartJobAsync();
        await bank.CaptureAsync("part", 4);
        await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(61));

        Assert.Equal(("AlreadyExpired", "96/0"), (await bank.SettleAsync(price), await bank.StateAsync(Wallet)));
        Assert.Equal(("new", "TransactionConflict"), (await bank.SettleAsync(6), await bank.SettleAsync(price)));
    }

    [Theory]
    [InlineData(StepIds.MaxLength, true)]
    [InlineData(StepIds.MaxLength + 1, true)]
    [InlineData(128, true)]
    [InlineData(128, false)]
    public async Task Long_ids_that_differ_only_at_the_end_are_each_settled_once(int length, bool isLate)
    {
        await using var bank = await StartFundedAsync();
        string[] ids = ["a".PadLeft(length, 'x'), "b".PadLeft(length, 'x')];
        await bank.DoAsync(Pay(ids[0], ForAMinute, (Wallet, Usage, 10)));
        await bank.DoAsync(Pay(ids[1], ForAMinute, (Wallet, Usage, 10)));
        await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(isLate ? 61 : 1));

        foreach (var id in ids)
        {
            var settlement = new SettlePending(TransactionId.Parse(id), new Amount(11));
            Assert.Equal(("new", "repeat"), (await bank.SettleAsync(settlement), await bank.SettleAsync(settlement)));
            Assert.Equal("TransactionConflict", await bank.SettleAsync(settlement with { Price = new Amount(12) }));
        }

        Assert.Equal("78/0", await bank.StateAsync(Wallet));
    }

    [Fact]
    public async Task Only_a_reservation_that_is_no_refund_is_settled()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("paid", null, (Wallet, Usage, 10)));
        await bank.DoAsync(new ReverseTransaction(TransactionId.Parse("back"), TransactionId.Parse("paid")) { Pending = Open });

        var results = new List<string>();
        foreach (var id in "none paid back".Split(' '))
        {
            results.Add(await bank.SettleAsync(new SettlePending(TransactionId.Parse(id), new Amount(11))));
        }

        Assert.Equal(["TransactionNotFound", "NotPending", "NotReplaceable"], results);
    }

    private static async Task<TransactionEntry> ChargeOfAsync(ShardedBank bank, string reservation)
    {
        var id = StepIds.ForSettlement(TransactionId.Parse(reservation));
        return (await bank.Ledger.RunAsync(new FindTransaction(id, ReadConsistency.Strong), default))!.Creation;
    }

    private static async Task<ShardedBank> StartJobAsync()
    {
        var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", ForAMinute, (Wallet, Usage, 10)));
        return bank;
    }
}
