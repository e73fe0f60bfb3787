using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Blocks that lie about periods, corrections, warnings and the chart's limits.</summary>
public class LyingPeriodTests
{
    private static readonly Timestamp Now = Make.At(9);
    private static readonly AccountId Ada = Make.Account("ada");
    private static readonly AccountId Agent = Make.Account("agent");
    private static readonly DebitLimit Weekly = Per(LimitPeriod.Week, 100, warn: 80);

    // Ada has used 70 of her week, and Bob nothing of his. The chart gives that limit to the agent too.
    private readonly TestShard _shard = OpenLimited().Have(
        TopUp("in-bob", 500, "bob"), Set(Weekly) with { Id = Make.Account("bob") }, Pay("a", 70), Set(Weekly), Pay("b", 70),
        new SetChart(Chart.Create(1, [new("agent") { Asset = Make.Usd, DebitLimits = [Weekly] }, new("*")])!)).Next(4);

    [Fact]
    public void The_true_entries_pass_both() => Assert.All<Entry[]>(
        [
            [Posted(9)], [Posted(10), Warned(80)], [Passed("t"), Posted(500)], [Period("bob", 9 * Day), Posted(1, "bob")],
            [Changed(Weekly), Period("ada", Monday) with { IsReset = true }, Posted(70)],
            [Changed(Weekly with { StartDay = 6 }), Period("ada", 2 * Day)], [Opened(), Defaults(Weekly)],
        ],
        entries => Assert.Equal((null, null), (_shard.ReplayFaultOf(entries), _shard.AuditFaultOf(entries))));

    [Fact]
    public void Replay_and_the_auditor_refuse() => Assert.All<Entry[]>(
        [
            [Posted(1, "bob")], [Period("bob", 10 * Day)], [Period("bob", 9)], [Period("sales", Monday)],
            [Period("bob", Monday) with { Extra = new(1) }], [Period("ada", Monday) with { IsReset = true }], [Period("ada", 2 * Day)],
            [Changed(Weekly), Posted(1), Period("ada", Monday) with { IsReset = true }],
            [Passed("t")], [Passed("other"), Posted(1)], [Passed("t"), new TimePassed(Now), Posted(500)],
            [Warned(70)], [Posted(10), Warned(81)], [Posted(10), Warned(80), Warned(80)],
            [Posted(10), Warned(80), Posted(1) with { Id = Make.Id("u") }, Warned(81)],
        ],
        entries =>
        {
            Assert.NotNull(_shard.ReplayFaultOf(entries));
            Assert.NotNull(_shard.AuditFaultOf(entries));
        });

    [Fact]
    public void The_auditor_reports_what_is_missing_or_needless()
    {
        Assert.Matches("warning .* is missing", _shard.AuditFaultOf([Posted(10)]));
        Assert.Matches("warning .* is missing", _shard.AuditFaultOf([Posted(10), new TimePassed(Now), Warned(80)]));
        Assert.Matches("chart gives .* are missing", _shard.AuditFaultOf([Opened()]));
        Assert.Matches("chart gives .* are missing", _shard.AuditFaultOf([Opened(), Defaults(Weekly with { Amount = new(101) })]));
        Assert.Matches("new start day .* is missing", _shard.AuditFaultOf([Changed(Weekly with { StartDay = 6 })]));
        Assert.Matches("moves the end", _shard.AuditFaultOf([Changed(Weekly), Period("ada", 2 * Day)]));
        Assert.Matches("none of them would have counted", _shard.AuditFaultOf([Passed("t"), Posted(1, "bank")]));
    }

    private static TransactionPosted Posted(UInt128 amount, string payer = "ada") =>
        new(Now, Make.Id("t"), new TransferList([Make.Move(payer, "sales", amount)]), default, null, null);

    private static LimitsPassed Passed(string id) => new(Now, Make.Id(id));

    private static LimitWarned Warned(UInt128 used) =>
        new(Now, AccountDebitLimit.Of(Ada, Make.Usd, Weekly, Make.At(Monday), Amount.Zero, new(used)));

    private static LimitPeriodSet Period(string account, long end) =>
        new(Now, Make.Account(account), LimitPeriod.Week, Make.At(end), Amount.Zero, IsReset: false);

    private static AccountOpened Opened() => new(Now, Agent, Make.Usd, NormalSide.Credit, Overdraft.None, null);

    private AccountChanged Defaults(DebitLimit limit) =>
        new(Now, Agent, 1, _shard.State.TreeSize, Overdraft.None, AccountStatus.Open, null) { DebitLimits = new([limit]) };

    private AccountChanged Changed(DebitLimit limit)
    {
        var change = _shard.Draft.AccountOf(Ada).Account.Change!;
        return new(Now, Ada, change.Revision + 1, change.Index, Overdraft.None, AccountStatus.Open, null) { DebitLimits = new([limit]) };
    }
}
