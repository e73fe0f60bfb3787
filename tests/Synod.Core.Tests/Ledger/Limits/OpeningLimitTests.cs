using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>An opening with debit limits of its own. The chart gives each agent 20 a day and 200 a month. Every chain is audited.</summary>
public sealed class OpeningLimitTests : IDisposable
{
    private const LimitPeriod Daily = LimitPeriod.Day;
    private const LimitPeriod Monthly = LimitPeriod.Month;

    private static readonly ChartRule Agents = new("agents:*") { Asset = Make.Usd, DebitLimits = [Per(Daily, 20), Per(Monthly, 200)] };

    private readonly TestShard _shard = OpenLimited().Have(new SetChart(Chart.Create(1, [Agents, new("*")])!)).Next(4);

    public void Dispose() => _shard.Audit();

    [Fact]
    public void The_limits_bind_the_first_payment_and_need_no_newer_format()
    {
        _shard.MaxFormat = StoreFormats.OldestWritten;

        Assert.Equal("2 36", _shard.KindsOf(Opening("eve", Per(Monthly, 90), Per(Daily, 30))));

        Assert.Null(_shard.Draft.Feature);
        _shard.Exceeds(Pay("a", 31, "eve"));
        Assert.Equal("30 30", _shard.Have(Pay("a", 30, "eve")).Used("eve"));
    }

    [Fact]
    public void A_limit_replaces_that_of_the_rule_for_its_period_and_the_others_stay()
    {
        Assert.Equal("2 36 38", _shard.KindsOf(Opening("agents:1", Per(Monthly, 500, start: 15))));
        Assert.Equal("2 36", _shard.KindsOf(Opening("agents:2", Per(Daily, 20))));
        Assert.Equal("2 36", _shard.KindsOf(Opening("agents:3")));

        Assert.Equal([Per(Daily, 20), Per(Monthly, 500, start: 15)], LimitsOf("agents:1"));
        Assert.Equal(Agents.DebitLimits, LimitsOf("agents:2"));
        Assert.Equal(Agents.DebitLimits, LimitsOf("agents:3"));
    }

    [Theory]
    [InlineData("eve", false)]
    [InlineData("eve", true)]
    [InlineData("agents:1", false)]
    [InlineData("agents:1", true)]
    public void A_repeat_keeps_what_staff_have_changed_since(string account, bool inLaterBlock)
    {
        var opening = Opening(account, Per(LimitPeriod.Week, 70, start: 1), Per(Daily, 30));
        var repeated = new Outcome.Repeated(_shard.Draft.FirstIndex);
        _shard.Have(opening);
        if (inLaterBlock)
        {
            _shard.Next(5);
        }
        else
        {
            _shard.Have(Make.Open("other"));
        }

        _shard.Have(Limit(day: 5, account: account));

        Assert.Equal(repeated, _shard.Do(opening));
        Assert.Equal(repeated, _shard.Do(Opening(account)));
        Assert.Equal(RefusalCode.AccountConflict, _shard.Refusal(Opening(account, Per(Daily, 20))));
        Assert.Equal(Per(Daily, 5), Assert.Single(LimitsOf(account)));
    }

    [Fact]
    public void An_account_that_exists_without_the_limits_is_a_conflict_until_it_has_them()
    {
        var opening = Opening("eve", Per(Daily, 30));
        _shard.Have(Opening("eve"), Limit(day: 30, account: "bob"), Pay("a", 500, "eve")).Next(5);

        Assert.Equal(new Outcome.Refused(LimitRefusals.OpenedWithout(opening.Id)), _shard.Do(opening));
        Assert.IsType<Outcome.Repeated>(_shard.Have(Limit(day: 30, account: "eve")).Do(opening));
    }

    [Fact]
    public void A_limit_that_caps_income_must_say_so()
    {
        var food = Make.Open("food", side: NormalSide.Debit);
        var confirmed = food with { DebitLimits = [Per(Daily, 9) with { CapsIncoming = true }] };

        Assert.Equal(RefusalCode.AmbiguousRequest, _shard.Refusal(food with { DebitLimits = [Per(Daily, 9)] }));
        Assert.True(_shard.Draft.IsEmpty);
        Assert.IsType<Outcome.Repeated>(_shard.Have(confirmed).Do(confirmed));
    }

    [Fact]
    public void Several_thresholds_need_format_13_and_a_refusal_opens_nothing()
    {
        var opening = Opening("eve", Per(Daily, 30).WithThresholds([50, 80]));

        _shard.MaxFormat = StoreFormats.OldestWritten;
        Assert.Equal(new Outcome.Refused(StoreFeature.BeyondMaxFormat), _shard.Do(opening));
        Assert.True(_shard.Draft.IsEmpty);

        _shard.MaxFormat = StoreFormats.Newest;
        Assert.Equal(StoreFeature.SeveralThresholds, _shard.Have(opening).Draft.Feature);
    }

    [Fact]
    public void Two_limits_for_one_period_are_malformed() =>
        Assert.Equal(DebitLimit.Rule, CommandSyntax.Problem(Opening("eve", Per(Daily, 1), Per(Daily, 2))));

    private static OpenAccount Opening(string account, params DebitLimit[] limits) =>
        Make.Open(account, "unlimited") with { DebitLimits = limits };

    private List<DebitLimit> LimitsOf(string account) => [.. _shard.Usages(account).Select(usage => usage.ToLimit())];
}
