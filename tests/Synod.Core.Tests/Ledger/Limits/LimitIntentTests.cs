using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>A limit does only what its sender meant. Ada may spend 100 a day and 250 a month. Every chain is audited.</summary>
public sealed class LimitIntentTests : IDisposable
{
    private readonly TestShard _shard = OpenLimited();

    public void Dispose() => _shard.Audit();

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public void A_change_that_omits_a_limit_is_refused(int? revision)
    {
        var change = Limit(120) with { Revision = revision, RemoveLimits = null };

        var why = Assert.IsType<Outcome.Refused>(_shard.Have(Pay("a", 60)).Do(change)).Why;

        Assert.Equal(RefusalCode.AmbiguousRequest, why.Code);
        Assert.Contains("limit per month", why.Detail, StringComparison.Ordinal);
        Assert.Equal("60 60", _shard.Used());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_named_removal_keeps_the_other_limit_and_can_be_repeated(bool sendsOther)
    {
        var change = new ChangeAccount(Make.Account("ada"), 1)
        {
            DebitLimits = sendsOther ? [Per(LimitPeriod.Day, 100)] : null,
            RemoveLimits = [LimitPeriod.Month],
        };

        var left = Assert.Single(_shard.Have(Pay("a", 60), change).Usages());

        Assert.Equal((LimitPeriod.Day, Make.Units(60)), (left.Per, left.Used));
        Assert.IsType<Outcome.Repeated>(_shard.Do(change));
    }

    [Fact]
    public void A_limit_cannot_be_both_sent_and_removed() => Assert.Equal(
        "The request both changes and removes the limit per day.",
        CommandSyntax.Problem(Limit(5) with { RemoveLimits = [LimitPeriod.Day] }));

    [Fact]
    public void A_new_limit_of_a_debit_normal_account_must_say_that_it_caps_what_comes_in()
    {
        var change = Limit(10, account: "food");
        _shard.Have(new OpenAccount(change.Id, Make.Usd) { NormalSide = NormalSide.Debit });

        Assert.Equal(RefusalCode.AmbiguousRequest, _shard.Refusal(change));
        _shard.Have(change with { DebitLimits = [Per(LimitPeriod.Day, 10) with { CapsIncoming = true }] });

        Assert.IsType<Outcome.Repeated>(_shard.Do(change));
        Assert.Equal(RefusalCode.AmbiguousRequest, _shard.Have(Limit(20, account: "food")).Refusal(Limit(20, 50, "food")));
    }

    [Fact]
    public void So_must_a_new_limit_in_a_chart()
    {
        var rule = new ChartRule("costs:*") { Asset = Make.Usd, NormalSide = NormalSide.Debit, DebitLimits = [Per(LimitPeriod.Day, 9)] };
        var confirmed = rule with { DebitLimits = [rule.DebitLimits[0] with { CapsIncoming = true }] };

        Assert.Equal(RefusalCode.AmbiguousRequest, Chart.None.RefusalOfLimitsIn([rule])?.Code);
        Assert.Null(Chart.None.RefusalOfLimitsIn([confirmed]));
        Assert.Null(Chart.Create(1, [confirmed])!.RefusalOfLimitsIn([rule]));
    }

    [Fact]
    public void A_refund_that_only_passes_through_an_account_does_not_count()
    {
        _shard.Have(Through("call", 100), Refund("part", "call", 40, 40), Refund("rest", "call"));

        Assert.Equal("100 100", _shard.Used());
    }

    [Fact]
    public void A_pending_refund_that_only_passes_through_an_account_neither_counts_nor_gives_back()
    {
        var pending = new PendingTerms(null);

        _shard.Have(Through("call", 100), Refund("part", "call", 40, 40) with { Pending = pending });
        Assert.Equal("100 100", _shard.Used());

        _shard.Have(Make.PostIt("part"), Refund("rest", "call") with { Pending = pending }, Make.VoidIt("rest"));
        Assert.Equal("100 100", _shard.Used());
    }

    [Fact]
    public void A_refund_counts_if_it_lowers_a_limited_account()
    {
        _shard.Have(Through("call", 90));

        _shard.Exceeds(Refund("own-money", "call", 20, 19));
        _shard.Exceeds(Refund("later", "call", 20, 19) with { Pending = new PendingTerms(null) });
        _shard.Have(Limit(5, account: "sales")).Exceeds(Refund("capped", "call", 6, 6));
    }

    private static SubmitTransaction Through(string id, UInt128 amount) =>
        Make.Post(id, Make.Move("bank", "ada", amount), Make.Move("ada", "sales", amount));
}
