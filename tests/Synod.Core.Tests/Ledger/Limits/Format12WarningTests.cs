using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>
/// The warnings of a store that must stay at format 12, which are those of version 2.0. Ada may spend 100 a day, with a warning at 80, and
/// is at revision 2. Every chain is audited.
/// </summary>
public sealed class Format12WarningTests : IDisposable
{
    private const LimitPeriod Daily = LimitPeriod.Day;

    private readonly TestShard _shard = OpenLimited().Have(Set(Per(Daily, 100, warn: 80)), Pay("first", 79)).Next(4);

    public Format12WarningTests() => _shard.MaxFormat = 12;

    public void Dispose() => _shard.Audit();

    [Fact]
    public void Several_thresholds_need_format_13_and_a_refusal_does_not_warn()
    {
        DebitLimit[] limits = [Per(Daily, 100).WithThresholds([50, 80])];
        var chart = new SetChart(Chart.Create(1, [new("*") { Asset = Make.Usd, DebitLimits = limits }])!);

        Assert.All<Command>([Set(limits), chart], one => Assert.Equal(new Outcome.Refused(StoreFeature.BeyondMaxFormat), _shard.Do(one)));
        _shard.Draft.WarnOf(_shard.Exceeds(Pay("a", 22)));
        Assert.True(_shard.Draft.IsEmpty);
    }

    [Fact]
    public void A_warning_that_an_estimate_used_up_comes_again_under_format_13()
    {
        Assert.Equal("4 41", _shard.KindsOf(Hold("r", 10)));
        Assert.Null(_shard.Draft.Feature);
        _shard.Next(5).MaxFormat = 13;

        Assert.Equal("18 5 43", _shard.KindsOf(Make.PostIt("r")));
        Assert.Equal(StoreFeature.PostedWarnings, _shard.Draft.Feature);
        Assert.True(_shard.Draft.Feature!.HasFallback);
    }

    [Fact]
    public void The_debit_that_reaches_the_share_warns_once_in_a_period()
    {
        Assert.Equal("4 41", _shard.KindsOf(Hold("r", 1)));
        var limit = new AccountDebitLimit(Make.Account("ada"), Make.Usd, Daily, new(100), new(80), Make.At(Day)) { WarnAtPercent = 80 };
        Assert.Equal(new LimitWarned(Make.At(4), limit), _shard.Draft.Effects[^1].Entry);

        Assert.Equal("3", _shard.KindsOf(Pay("a", 10)));
        Assert.Equal("3", _shard.Have(Make.VoidIt("r")).KindsOf(Pay("c", 1)));
        Assert.Equal("37 3 41", _shard.Next(Day).KindsOf(Pay("b", 100)));
    }

    [Fact]
    public void An_estimate_that_is_released_leaves_the_warning_to_the_spending_that_stays()
    {
        Assert.Equal("37 4 41", _shard.Next(Day).KindsOf(Hold("estimate", 90)));
        _shard.Have(new PostPending(Make.Id("estimate"), [new Amount(1)]));
        Assert.Equal("3", _shard.KindsOf(Pay("a", 78)));

        Assert.Equal("3 41", _shard.KindsOf(Pay("b", 1)));
        Assert.Equal("3", _shard.KindsOf(Pay("c", 1)));
    }

    [Fact]
    public void Several_limits_warn_again_after_one_debit()
    {
        _shard.Next(Day).Have(Set(Per(Daily, 100, warn: 80), Per(LimitPeriod.Month, 100, warn: 80)), Hold("r", 90), Make.VoidIt("r"));

        Assert.Equal("3 41 41", _shard.KindsOf(Pay("a", 80)));
    }

    [Fact]
    public void A_posting_in_columns_warns_and_keeps_its_own_position()
    {
        var batch = Columns(Pay("a", 1), Pay("b", 1));
        var first = _shard.Draft.FirstIndex;

        Assert.Equal([new Outcome.Applied(first), new Outcome.Applied(first + 2)], [_shard.Do(batch, 0), _shard.Do(batch, 1)]);
        Assert.IsType<LimitWarned>(_shard.Draft.Effects[1].Entry);
    }

    [Fact]
    public void Refusals_corrections_credits_and_changes_do_not_warn_but_a_debit_past_the_overdraft_does()
    {
        _shard.Exceeds(Pay("a", 22));
        _shard.Have(Pay("a", 22).AsCorrection(), Set(Per(Daily, 100, warn: 10)), TopUp("credit", 5), Pay("b", 1).AsCorrection());
        Assert.Empty(_shard.Draft.Effects.Select(effect => effect.Entry).OfType<LimitWarned>());

        Assert.Equal("3 41", _shard.KindsOf(Pay("c", 22) with { PastOverdraft = true }));
    }

    [Fact]
    public void A_reset_and_a_change_of_the_amount_the_share_or_the_extra_each_allow_another()
    {
        var number = 0;
        Assert.Equal("3 41", Spend(1));

        Assert.Equal("3", Spend(1, Set(Per(Daily, 100, warn: 80), Per(LimitPeriod.Month, 900))));
        Assert.Equal("3 41", Spend(1, Set(Per(Daily, 101, warn: 80))));
        Assert.Equal("3 41", Spend(1, Set(Per(Daily, 101, warn: 81))));
        Assert.Equal("3", Spend(1, ThisPeriod(5, Daily, Day, extra: 99)));
        Assert.Equal("3 41", Spend(78));
        Assert.Equal("3", Spend(1, ThisPeriod(6, Daily, Day, extra: 99) with { Overdraft = new(new Amount(1)) }));
        Assert.Equal("3 41", Spend(162, ThisPeriod(7, Daily, Day, reset: true)));

        string Spend(UInt128 amount, params Command[] before) => _shard.Have(before).KindsOf(Pay($"p{number++}", amount));
    }

    [Fact]
    public void Each_limit_of_each_payer_warns_before_the_freezings()
    {
        var limits = Set(Per(Daily, 100, warn: 80), Per(LimitPeriod.Week, 10, warn: 1));
        _shard.Have(TopUp("in-bob", 90, "bob"), limits with { Status = AccountStatus.Frozen }, limits with { Id = Make.Account("bob") });
        var both = Make.Post("both", Make.Move("ada", "sales", 1), Make.Move("bob", "sales", 1)) with { PastFreeze = true };

        Assert.Equal("38 39 39 3 41 41 41 38", _shard.KindsOf(both));
        Assert.Equal("38 3 38", _shard.KindsOf(Pay("again", 1) with { PastFreeze = true }));
    }

    [Fact]
    public void A_debit_waits_for_the_next_block_if_its_warning_does_not_fit()
    {
        for (var i = 1; i < Block.MaxEntries; i++)
        {
            _shard.Draft.PassTime();
        }

        Assert.False(_shard.Draft.TryExecute(Pay("a", 1), _shard.History, default, out _));
        Assert.False(_shard.Draft.TryExecute(Columns(Pay("a", 1)), 0, _shard.History, default, out _, out _));
        Assert.Equal("3 41", _shard.Next(5).KindsOf(Pay("a", 1)));
    }
}
