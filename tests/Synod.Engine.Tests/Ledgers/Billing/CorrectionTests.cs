using Synod.Ledger;
using static Synod.Engine.Tests.Orders;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>A wallet with 100 has paid for an order, whose price is then corrected.</summary>
public class CorrectionTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly AccountId Seller = On(0, 2);
    private static readonly AccountId Other = On(0, 3);

    [Theory]
    [InlineData(0, 45, "85/0", "30")]
    [InlineData(1, 45, "85/0", "30")]
    [InlineData(0, 52, "78/0", "28")]
    [InlineData(1, 52, "78/0", "28")]
    public async Task A_later_grant_pays_only_for_a_rise(int sellersShard, ulong price, string wallet, string granted)
    {
        await using var bank = await StartFundedAsync();
        var seller = On(sellersShard, 2);
        await bank.DoAsync(Pay("job", null, (Wallet, seller, 50)));
        await bank.GrantAsync("credit", Wallet, 30, Day);

        Assert.Equal(("new", ""), (await bank.CorrectAsync((Wallet, seller, price)), await bank.CorrectAsync((Wallet, seller, price))));
        Assert.Equal((wallet, granted), (await bank.StateAsync(Wallet), await bank.GrantsAsync(Wallet)));
    }

    [Fact]
    public async Task What_a_grant_has_paid_returns_to_it_last()
    {
        await using var bank = await StartFundedAsync();
        await bank.GrantAsync("credit", Wallet, 30, Day);
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));

        await bank.CorrectAsync((Wallet, Seller, 25));

        Assert.Equal(("105/0", "5"), (await bank.StateAsync(Wallet), await bank.GrantsAsync(Wallet)));
    }

    [Theory]
    [InlineData(75, "new")]
    [InlineData(20, "new new")]
    [InlineData(90, "new")]
    public async Task The_price_is_that_of_all_captures(ulong price, string results)
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", Open, (Wallet, Seller, 100)));
        await bank.CaptureAsync("part", 30);
        Assert.Equal("NotPosted", await bank.CorrectAsync((Wallet, Seller, price)));
        await bank.DoAsync(new PostPending(Job, [new Amount(50)]));

        Assert.Equal(results, await bank.CorrectAsync(CorrectionTo((Wallet, Seller, price)) with { Id = TransactionId.Parse("part") }));
        Assert.Equal($"{price}", await bank.BalanceAsync(Seller));
        Assert.Equal("repeat", await bank.SettleAsync(80));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Another_payee_is_paid_by_the_first_and_not_by_the_payer(int payeesShard)
    {
        await using var bank = await StartFundedAsync();
        var payee = On(payeesShard, 3);
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));
        await bank.GrantAsync("credit", Wallet, 30, Day);

        Assert.Equal("new", await bank.CorrectAsync((Wallet, Seller, 10), (Wallet, payee, 40)));
        Assert.Equal(["80", "10", "40"], await bank.BalancesAsync(Wallet, Seller, payee));
        Assert.Equal("", await bank.CorrectAsync((Wallet, Seller, 10), (Wallet, payee, 40)));

        Assert.Equal("new", await bank.CorrectAsync((Wallet, Seller, 50)));
        Assert.Equal(["80", "50", "0"], await bank.BalancesAsync(Wallet, Seller, payee));
        Assert.Equal("30", await bank.GrantsAsync(Wallet));
    }

    [Theory]
    [InlineData(0, false, "new new", "100")]
    [InlineData(1, false, "new", "100")]
    [InlineData(0, true, "new new", "110")]
    [InlineData(1, true, "BatchApart", "60")]
    public async Task Another_payer_takes_over_in_one_step_or_not_at_all(int sellersShard, bool hasGrant, string results, string wallet)
    {
        await using var bank = await StartFundedAsync();
        if (hasGrant)
        {
            await bank.GrantAsync("credit", Wallet, 10, Day);
        }

        var seller = On(sellersShard, 2);
        await bank.DoAsync(Pay("job", null, (Wallet, seller, 50)));
        await bank.DoAsync(Pay("payout", null, (seller, World, 50)));

        Assert.Equal(results, await bank.CorrectAsync((World, seller, 50)));
        Assert.Equal([wallet, "0"], await bank.BalancesAsync(Wallet, seller));
    }

    [Theory]
    [InlineData(false, "new new", "5")]
    [InlineData(true, "AgainstChart", "0")]
    public async Task Payees_that_the_chart_keeps_apart_go_through_a_payer_without_grants(bool hasGrant, string results, string other)
    {
        await using var bank = await StartFundedAsync();
        ChartRule[] rules = [new(Seller.Value) { With = [Wallet.Value] }, new("*")];
        await bank.Ledger.RunAsync(new ChangeChart(rules, null), default);
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));
        if (hasGrant)
        {
            await bank.GrantAsync("credit", Wallet, 10, Day);
        }

        Assert.Equal(results, await bank.CorrectAsync((Wallet, Seller, 45), (Wallet, Other, 5)));
        Assert.Equal(other, await bank.BalanceAsync(Other));
    }

    [Theory]
    [InlineData(false, "new new", "30", "50")]
    [InlineData(true, "AgainstGrant", "80", "0")]
    public async Task The_grants_of_the_first_payee_never_pay_the_second(bool payerHasGrant, string results, string seller, string other)
    {
        await using var bank = await StartFundedAsync();
        await bank.GrantAsync("sellers-credit", Seller, 30, Day);
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));
        if (payerHasGrant)
        {
            await bank.GrantAsync("credit", Wallet, 10, Day);
        }

        Assert.Equal(results, await bank.CorrectAsync((Wallet, Other, 50)));
        Assert.Equal([seller, other], await bank.BalancesAsync(Seller, Other));
        Assert.Equal("30", await bank.GrantsAsync(Seller));
    }

    [Fact]
    public async Task Refunds_stay_and_limit_how_low_the_price_can_go()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));
        await bank.DoAsync(new ReverseTransaction(TransactionId.Parse("back"), Job) { Amounts = [new Amount(20)] });

        Assert.Equal("AmountExceedsOriginal", await bank.CorrectAsync((Wallet, Seller, 19)));
        Assert.Equal("new", await bank.CorrectAsync((Wallet, Seller, 45)));
        Assert.Equal("25", await bank.BalanceAsync(Seller));
    }

    [Fact]
    public async Task A_revision_recognizes_a_retry_and_refuses_an_outdated_correction()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));
        var first = CorrectionTo((Wallet, Seller, 45)) with { Revision = 0 };

        Assert.Equal(("new", "repeat"), (await bank.CorrectAsync(first), await bank.CorrectAsync(first)));
        var second = CorrectionTo((Wallet, Seller, 60)) with { Id = StepIds.ForCorrection(Job, 1), Revision = 1 };
        Assert.Equal(("new", "TransactionConflict"), (await bank.CorrectAsync(second), await bank.CorrectAsync(first)));
        Assert.Equal("60", await bank.BalanceAsync(Seller));
    }

    [Fact]
    public async Task A_correction_after_the_read_is_counted()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));
        bank.Shards[0].Before = async _ =>
        {
            bank.Shards[0].Before = _ => Task.CompletedTask;
            await bank.CorrectAsync((Wallet, Seller, 40));
        };

        Assert.Equal("new", await bank.CorrectAsync((Wallet, Seller, 45)));
        Assert.Equal("45", await bank.BalanceAsync(Seller));
    }

    [Theory]
    [InlineData(0, 5, "TransactionConflict", "0")]
    [InlineData(null, 5, "new", "5")]
    [InlineData(0, 0, "repeat", "5")]
    [InlineData(null, 0, "repeat", "5")]
    public async Task A_correction_after_the_read_is_a_repeat_only_with_the_same_price(
        int? revision, ulong fee, string result, string other)
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", null, (Wallet, Seller, 50)));
        await bank.DoAsync(Pay("unrelated", null, (World, Other, 5)));
        bank.Shards[0].Before = async _ =>
        {
            bank.Shards[0].Before = _ => Task.CompletedTask;
            await bank.CorrectAsync(fee == 0 ? [(Wallet, Seller, 40)] : [(Wallet, Seller, 40), (Other, World, fee)]);
        };

        Assert.Equal(result, await bank.CorrectAsync(CorrectionTo((Wallet, Seller, 40)) with { Revision = revision }));
        Assert.Equal(["40", other], await bank.BalancesAsync(Seller, Other));
    }

    [Fact]
    public async Task An_expired_order_is_corrected_only_after_its_settlement()
    {
        await using var bank = await StartFundedAsync();
        await bank.DoAsync(Pay("job", ForAMinute, (Wallet, Seller, 50)));
        await bank.CaptureAsync("part", 30);
        await bank.Time.AdvanceAsync(TimeSpan.FromSeconds(61));

        Assert.Equal("NotPosted", await bank.CorrectAsync((Wallet, Seller, 45)));
        Assert.Equal(("new", "new"), (await bank.SettleAsync(40), await bank.CorrectAsync((Wallet, Seller, 45))));
        Assert.Equal(("repeat", "45"), (await bank.SettleAsync(40), await bank.BalanceAsync(Seller)));
    }

    [Fact]
    public async Task Grants_refunds_and_voided_orders_have_no_price()
    {
        await using var bank = await StartFundedAsync();
        await bank.GrantAsync("credit", Wallet, 30, Day);
        await bank.DoAsync(Pay("paid", null, (World, Other, 50)));
        await bank.DoAsync(new ReverseTransaction(TransactionId.Parse("back"), TransactionId.Parse("paid")));
        await bank.DoAsync(Pay("job", Open, (World, Other, 50)));
        await bank.DoAsync(new VoidPending(Job));

        var results = new List<string>();
        foreach (var id in "credit back job".Split(' '))
        {
            results.Add(await bank.CorrectAsync(CorrectionTo((World, Wallet, 40)) with { Id = TransactionId.Parse(id) }));
        }

        Assert.Equal(["AgainstGrant", "AmbiguousRequest", "NotPosted"], results);
    }
}
