using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>The chart gives each agent 20 a week, with a warning at half. Every chain is audited.</summary>
public sealed class ChartLimitTests : IDisposable
{
    private static readonly ChartRule Agents = new("agents:*")
    {
        Asset = Make.Usd,
        Overdraft = Overdraft.Unlimited,
        DebitLimits = [Per(LimitPeriod.Week, 20, warn: 50)],
    };

    private readonly TestShard _shard =
        OpenLimited().Have(Make.Open("agents:old", "unlimited"), Pay("day", 1), ChartOf(1, Agents)).Next(4);

    public void Dispose() => _shard.Audit();

    [Fact]
    public void An_explicit_opening_gets_the_limits_at_revision_1_and_can_be_repeated()
    {
        var opening = Make.Open("agents:1", "unlimited");

        Assert.Equal("2 38", _shard.KindsOf(opening));

        Assert.Equal(new Outcome.Repeated(_shard.Draft.FirstIndex), _shard.Do(opening));
        Assert.Equal(Agents.DebitLimits, _shard.Usages("agents:1").Select(usage => usage.ToLimit()));
        Assert.Equal(1, _shard.Draft.AccountOf(opening.Id).Account.Revision);
    }

    [Fact]
    public void The_opening_payment_counts_and_a_refused_one_opens_nothing()
    {
        Assert.Equal(Make.Account("agents:1"), _shard.Exceeds(Pay("a", 21, "agents:1")).DebitLimit!.Account);
        Assert.True(_shard.Draft.IsEmpty);

        Assert.Equal("18 2 38 2 38 39 3 43", _shard.KindsOf(Make.Post("a", Make.Move("agents:1", "agents:2", 15))));
        Assert.IsType<Outcome.Applied>(_shard.Do(Columns(Pay("b", 7, "agents:3")), 0));
        Assert.Equal(["15", "0", "7"], [_shard.Used("agents:1"), _shard.Used("agents:2"), _shard.Used("agents:3")]);
    }

    [Fact]
    public void The_first_limited_account_of_a_shard_is_checked_too()
    {
        var shard = Open();
        shard.Calendar = LedgerCalendar.OfUtc;
        shard.Have(ChartOf(1, Agents)).Next(3).Exceeds(Pay("a", 21, "agents:1"));

        Assert.Equal("2 38 40 3", shard.KindsOf(Pay("a", 21, "agents:1").AsCorrection()));
        shard.Audit();
    }

    [Fact]
    public void A_chart_changes_no_existing_account()
    {
        _shard.Have(Pay("a", 500, "agents:old"), Pay("b", 1, "agents:1"));

        _shard.Have(ChartOf(2, Agents with { DebitLimits = [Per(LimitPeriod.Day, 5)] }));

        Assert.Equal("2 36 3", _shard.KindsOf(Pay("c", 5, "agents:2")));
        Assert.Equal(LimitPeriod.Week, Assert.Single(_shard.Usages("agents:1")).Per);
    }

    [Fact]
    public void A_chart_has_one_text()
    {
        const string Start = "1\nagents:* USD/2 credit unlimited ";
        var rule = Agents with
        {
            With = ["sales", "day"],
            DebitLimits = [Per(LimitPeriod.Month, 9, start: 15, warn: 80), Per(LimitPeriod.Week, 2, start: 1)],
        };
        var chart = Chart.Create(1, [rule])!;

        Assert.Equal(Start + "week=2 month=9,start=15,warn=80 sales day\n", chart.Text);
        Assert.True(Chart.TryParse(chart.Text, out var read));
        Assert.Equal(chart.Rules, read.Rules);
        Assert.All(
            ["month=9 week=2", "week=2,start=1", "week=2,start=8", "week=02", "week=2,x=1", "sales week=2", "year=2", "day=1 day=2"],
            words => Assert.False(Chart.TryParse(Start + words + "\n", out _), words));
        Assert.Equal("Debit limits need an asset.", (new ChartRule("a") { DebitLimits = Agents.DebitLimits }).Problem());
    }

    private static SetChart ChartOf(int revision, ChartRule rule) => new(Chart.Create(revision, [rule, new("*")])!);
}
