using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Corrections with pastLimits. Ada has 10,000, and may spend 100 a day and 250 a month. Every chain is audited.</summary>
public sealed class PastLimitsTests : IDisposable
{
    private readonly TestShard _shard = OpenLimited();

    public void Dispose() => _shard.Audit();

    [Fact]
    public void A_reversed_mistake_leaves_the_customers_limit_unused()
    {
        _shard.Have(TopUp("mistake", 5_000)).Exceeds(Refund("undo", "mistake"));

        Assert.Equal("40 3", _shard.KindsOf(Refund("undo", "mistake") with { PastLimits = true }));

        Assert.Equal("3 3", _shard.Have(Pay("coffee", 3)).Used());
    }

    [Fact]
    public void Funds_are_still_checked_and_with_pastOverdraft_nothing_counts()
    {
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("a", 10_001).AsCorrection()));
        Assert.True(_shard.Draft.IsEmpty);

        Assert.Equal("0 0", _shard.Have(Pay("a", 10_001).AsCorrection() with { PastOverdraft = true }).Used());
    }

    [Fact]
    public void The_flag_holds_for_one_transaction()
    {
        _shard.Have(Pay("a", 10), Pay("b", 500).AsCorrection());
        Assert.IsType<Outcome.Applied>(_shard.Do(Columns(Pay("c", 20)), 0));

        Assert.Equal("30 30", _shard.Used());
    }

    [Fact]
    public void A_correction_that_would_not_count_writes_no_note()
    {
        _shard.Have(Hold("r", 50)).Next(4);

        Assert.Equal("3", _shard.KindsOf(TopUp("credit", 500).AsCorrection()));
        Assert.Equal("35 4", _shard.KindsOf(Hold("s", 20).Instead("r").AsCorrection()));
        Assert.Equal("20 20", _shard.Used());
    }

    [Fact]
    public void A_reservation_never_counts_so_its_release_gives_nothing_back()
    {
        _shard.Have(Pay("a", 90), Hold("r", 500).AsCorrection(), Hold("s", 500).AsCorrection(), Hold("t", 5, timeout: 1).AsCorrection());

        Assert.Equal("90 90", _shard.Have(Make.VoidIt("r"), Make.PostIt("s", 100)).Next(10).Used());
    }

    [Fact]
    public void The_increase_of_a_successor_does_not_count_and_its_decrease_is_given_back()
    {
        _shard.Have(Hold("r", 80));

        Assert.Equal("40 35 4", _shard.KindsOf(Hold("s", 300).Instead("r").AsCorrection()));
        Assert.Equal("80 80", _shard.Used());
        Assert.Equal("50 50", _shard.Have(Hold("t", 270).Instead("s").AsCorrection()).Used());
        Assert.Equal("0 0", _shard.Have(Make.VoidIt("t")).Used());
    }

    [Fact]
    public void The_void_of_a_larger_successor_does_not_give_back_captured_money()
    {
        _shard.Have(Hold("r", 80), new CapturePending(Make.Id("part"), Make.Id("r"), [Make.Units(30)]));

        _shard.Have(Hold("s", 70).Instead("r").AsCorrection() with { IfRemaining = [new(50)] }, Make.VoidIt("s"));

        Assert.Equal("30 30", _shard.Used());
    }

    [Fact]
    public void A_retry_does_not_compare_the_flag()
    {
        _shard.Have(Pay("counted", 10), Pay("passed", 20).AsCorrection()).Next(4);

        Assert.IsType<Outcome.Repeated>(_shard.Do(Pay("counted", 10).AsCorrection()));
        Assert.IsType<Outcome.Repeated>(_shard.Do(Pay("passed", 20)));
        Assert.Equal("10 10", _shard.Used());
    }

    [Fact]
    public void A_backdated_debit_counts_today_and_its_refund_gives_nothing_back()
    {
        _shard.Next(2 * Day).Have(Pay("old", 60) with { EffectiveAt = Make.At(5) }, Refund("back", "old") with { PastLimits = true });

        Assert.Equal("60 60", _shard.Used());
    }

    [Fact]
    public void A_correction_needs_no_calendar_and_passes_a_freeze_if_asked()
    {
        _shard.Have(Make.Change("ada", status: AccountStatus.Frozen)).Calendar = null;
        _shard.Next(Day);

        Assert.Equal(RefusalCode.AccountFrozen, _shard.Refusal(Pay("a", 500).AsCorrection()));
        Assert.Equal("36 40 3 36", _shard.KindsOf(Pay("a", 500).AsCorrection() with { PastFreeze = true }));
    }

    [Fact]
    public void The_binary_format_refuses_the_flag() => Assert.Contains(
        "no pastLimits", Assert.Throws<ArgumentException>(() => BulkTransactions.Encode([Pay("a", 1).AsCorrection()])).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_sealed_shard_takes_no_correction_and_no_change_of_a_period()
    {
        _shard.Have(new ChangeShardState(LedgerState.Sealed, 1));

        Assert.Equal(RefusalCode.LedgerSealed, _shard.Refusal(Pay("a", 1).AsCorrection()));
        Assert.Equal(RefusalCode.LedgerSealed, _shard.Refusal(ThisPeriod(1, LimitPeriod.Day, Day, reset: true)));
        Assert.Equal(RefusalCode.LedgerSealed, _shard.Refusal(Set(Per(LimitPeriod.Week, 1))));
        Assert.Equal(RefusalCode.LedgerSealed, _shard.Refusal(new SetChart(Chart.Create(1, [new("a") { Asset = Make.Usd }])!)));
    }
}
