using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Ada may spend 100 a day, with warnings at 50, 80 and 100, and is at revision 2. Every chain is audited.</summary>
public sealed class LimitWarningTests : IDisposable
{
    private const long Hour = 3_600;

    private static readonly DebitLimit Budget = Per(LimitPeriod.Day, 100) with { WarnAtPercents = [100, 50, 80] };

    private readonly TestShard _shard = OpenLimited().Have(Set(Budget)).Next(4);

    private int _payments;

    public void Dispose() => _shard.Audit();

    [Fact]
    public void Each_threshold_warns_once_in_a_period_and_a_jump_warns_of_the_highest()
    {
        Assert.Equal(["", "50", "", "80", "", "100"], new uint[] { 49, 1, 29, 1, 19, 1 }.Select(amount => Spend(amount)));

        _shard.Next(Day);
        Assert.Equal(["80", "", "100"], new uint[] { 90, 9, 1 }.Select(amount => Spend(amount)));
    }

    [Fact]
    public void An_estimate_counts_only_as_far_as_it_is_captured_posted_or_replaced_by_a_payment()
    {
        Assert.Equal("", WarningsOf(Hold("r", 100)));
        Assert.Equal("", WarningsOf(Capture("first", "r", 49)));
        _shard.Next(5);
        Assert.Equal("50", WarningsOf(Capture("second", "r", 1)));
        Assert.Equal("", WarningsOf(new PostPending(Make.Id("r"), [new Amount(29)])));
        Assert.Equal("", WarningsOf(Hold("s", 20)));
        Assert.Equal("80", WarningsOf(Pay("price", 1).Instead("s")));
        Assert.Equal("", WarningsOf(Hold("t", 20)));
        Assert.Equal("100", WarningsOf(Make.PostIt("t")));
    }

    [Fact]
    public void Yesterdays_estimate_and_a_correction_do_not_count()
    {
        _shard.Have(Hold("r", 90)).Next(Day);

        Assert.Equal("", Spend(1));
        Assert.Equal("", WarningsOf(Make.PostIt("r")));
        Assert.Equal("", WarningsOf(Pay("correction", 90).AsCorrection()));
    }

    [Fact]
    public void A_scheduled_payment_warns_when_the_ledger_posts_it()
    {
        Assert.Equal("", WarningsOf(Pay("rent", 60) with { Pending = new(null) { PostAt = Make.At(9) } }));

        Assert.Equal("50", WarningsFrom(_shard.Next(9), first: 0));
    }

    [Fact]
    public void The_largest_scheduled_payment_fits_a_block_and_the_warnings_that_it_leaves_out_come_later()
    {
        // With a draw and three warnings for each payer, the posting would need more than a megabyte.
        string[] payers = [.. Enumerable.Range(0, Transfer.MaxPerTransaction).Select(i => $"{i}".PadLeft(AccountId.MaxLength, 'p'))];
        var giver = new string('g', AccountId.MaxLength);
        var payee = new string('s', AccountId.MaxLength);
        DebitLimit[] limits = [.. LimitPeriods.InOrder.Select(period => Per(period, 100, warn: 50))];
        _shard.Have(Make.Open(giver, "unlimited"), Make.Open(payee));
        _shard.Have([.. payers.Select(payer => Make.Open(payer) with { DebitLimits = limits })]).Next(5);
        var plan = Make.Post(new string('t', AccountId.MaxLength), [.. payers.Select(payer => Make.Move(giver, payer, 100))]);
        _shard.Have(plan with { Expiries = [.. payers.Select((_, i) => new TransferExpiry(i, Make.At(Day)))] }).Next(6);
        var rent = Make.Post("rent", [.. payers.Select(payer => Make.Move(payer, payee, 60))]);
        _shard.Have(rent with { Pending = new(null) { PostAt = Make.At(9) } }, Hold("later", 1, timeout: 4));

        Entry[] entries = [.. _shard.Next(10).Draft.Effects.Select(effect => effect.Entry)];

        Assert.Equal(["rent", "later"], entries.OfType<ResolutionEntry>().Select(end => end.Id.Value));
        Assert.Equal(1_000, entries.OfType<LimitWarned>().Count());
        Assert.Equal("", WarningsOf(Pay("first", 1, from: payers[0])));
        Assert.Equal("50 50 50", WarningsOf(Pay("last", 1, from: payers[^1])));
    }

    [Fact]
    public void A_sealed_shard_posts_a_scheduled_payment_without_a_warning()
    {
        _shard.Have(Pay("rent", 60) with { Pending = new(null) { PostAt = Make.At(9) } }, new ChangeShardState(LedgerState.Sealed, 1));

        Assert.IsType<PendingPosted>(Assert.Single(_shard.Next(9).Draft.Effects).Entry);
    }

    [Fact]
    public void A_refusal_warns_again_only_after_an_hour_or_a_further_threshold()
    {
        Assert.Equal(["refused", ""], [Refuse(), Refuse()]);
        _shard.Next(3 + Hour);
        Assert.Equal("", Refuse());
        _shard.Next(4 + Hour);
        Assert.Equal(["refused", "", "", "50", "refused", ""], [Refuse(), Spend(49), Refuse(), Spend(1), Refuse(), Refuse()]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_refusal_that_is_reported_after_its_period_does_not_warn(bool hasNextBegun)
    {
        var yesterdays = _shard.Exceeds(Hold("large", 500));
        _shard.Next(Day);
        if (hasNextBegun)
        {
            Spend(1);
        }

        var first = _shard.Draft.EntryCount;
        _shard.Draft.WarnOf(yesterdays);

        Assert.Equal(["", "refused"], [WarningsFrom(_shard, first), Refuse()]);
    }

    [Fact]
    public void A_refusal_begins_a_week_and_a_limit_without_thresholds_stays_quiet()
    {
        _shard.Have(Set(Per(LimitPeriod.Week, 100)));
        Assert.Equal("", Refuse());

        _shard.Have(Set(Per(LimitPeriod.Week, 100, warn: 100)));
        Assert.Equal(["refused", ""], [Refuse(), Refuse()]);
        Assert.Equal("3", _shard.KindsOf(Pay("a", 1)));
    }

    [Fact]
    public void A_reset_an_extra_and_a_change_arm_all_warnings_again()
    {
        Assert.Equal(["50", "refused"], [Spend(60), Refuse()]);

        _shard.Have(Set(Budget, Per(LimitPeriod.Month, 900)));
        Assert.Equal(["", ""], [Refuse(), Spend(1)]);
        Assert.All<Command>(
            [
                Set(Budget with { Amount = new(101) }), Set(Budget.WithThresholds([50, 90]) with { Amount = new(101) }),
                ThisPeriod(5, LimitPeriod.Day, Day, extra: 1),
            ],
            change =>
            {
                _shard.Have(change);
                Assert.Equal(["refused", "50", "refused"], [Refuse(), Spend(1), Refuse()]);
            });
        _shard.Have(ThisPeriod(6, LimitPeriod.Day, Day, reset: true));
        Assert.Equal(["refused", "50"], [Refuse(), Spend(51)]);
    }

    [Fact]
    public void A_state_goes_on_from_its_snapshot_with_its_warnings_and_captures()
    {
        _shard.Have(Hold("r", 90), Capture("first", "r", 60));
        Refuse();
        var restored = SnapshotCodec.Decode(SnapshotCodec.Encode(_shard.Next(5).State));

        Assert.Equal(["", "", "80"], [Refuse(), WarningsOf(Capture("second", "r", 19)), Spend(1)]);
        restored.Commit(restored.Replay(BlockCodec.Decode(_shard.Next(6).Blocks[^1])));

        Assert.Equal(SnapshotCodec.Encode(_shard.State), SnapshotCodec.Encode(restored));
    }

    [Fact]
    public void Replay_and_the_auditor_refuse_a_warning_without_its_cause()
    {
        Spend(50);
        _shard.Next(5);
        var now = Make.At(9);
        var terms = Budget.WithThresholds([50, 80, 100]);
        var limit = AccountDebitLimit.Of(Make.Account("ada"), Make.Usd, terms, Make.At(Day), default, new(50));
        var refused = new LimitWarned(now, limit with { HasRefused = true });
        var reached = new LimitWarned(now, limit with { Used = new(80), ReachedPercent = 80 });
        var transfers = new TransferList([Make.Move("ada", "sales", 30)]);
        var posted = new TransactionPosted(now, Make.Id("t"), transfers, default, null, null);
        var reserved = new TransactionReserved(now, Make.Id("t"), transfers, default, null, null);

        Assert.All<Entry[]>(
            [[refused], [posted, reached], [reserved]],
            entries => Assert.Equal((null, null), (_shard.ReplayFaultOf(entries), _shard.AuditFaultOf(entries))));
        Assert.All<Entry[]>(
            [
                [refused, refused], [reserved, reached], [posted, reached, reached],
                [refused with { Limit = refused.Limit with { Used = new(9) } }],
                [posted, reached with { Limit = reached.Limit with { ReachedPercent = 100 } }],
            ],
            entries => Assert.All([_shard.ReplayFaultOf(entries), _shard.AuditFaultOf(entries)], Assert.NotNull));
        Assert.Matches("warning .* is missing", _shard.AuditFaultOf([posted]));
    }

    [Fact]
    public void Kinds_42_and_43_and_a_chart_have_the_documented_bytes()
    {
        const string One = "0000000000000001";
        const string Terms = "00" + "0164" + "01" + "03325064";
        const string Warning = "012b" + One + "0161" + "055553442f32" + Terms + "0000000000000002" + "00" + "0106";
        var terms = DebitLimit.InOrder([Budget])!;
        var limit = AccountDebitLimit.Of(Make.Account("a"), Make.Usd, terms[0], new(2), default, new(6));
        Dictionary<Entry, string> examples = new()
        {
            [new AccountChanged(new(1), limit.Account, 2, 3, Overdraft.None, AccountStatus.Open, null) { DebitLimits = terms }] =
                "012a" + One + "0161" + "00000002" + "0000000000000003" + "0000" + "00" + "00" + "01" + Terms,
            [new LimitWarned(new(1), limit with { ReachedPercent = 80 })] = Warning + "50",
            [new LimitWarned(new(1), limit with { HasRefused = true })] = Warning + "00",
        };

        foreach (var (entry, hex) in examples)
        {
            Assert.Equal(hex, Convert.ToHexStringLower(EntryCodec.Encode(entry)));
            Assert.Equal(entry, EntryCodec.Decode(Convert.FromHexString(hex)));
        }

        Assert.All(
            [Warning + "51", Warning.Replace("325064", "503264", StringComparison.Ordinal) + "00"],
            hex => Assert.Throws<FormatException>(() => EntryCodec.Decode(Convert.FromHexString(hex))));
        Assert.True(Chart.TryParse("1\n* USD/2 credit 0 day=100,warn=50+80+100\n", out var chart));
        Assert.Equal(terms, chart.Rules[0].DebitLimits);
        Assert.False(Chart.TryParse("1\n* USD/2 credit 0 day=100,warn=80+50\n", out _));
    }

    [Fact]
    public void Malformed_thresholds_are_named() => Assert.All(
        [
            Budget with { WarnAtPercent = 5 }, Budget with { WarnAtPercents = [5, 5] }, Budget with { WarnAtPercents = [0] },
            Budget with { WarnAtPercents = [5, 101] }, Budget with { WarnAtPercents = [.. Enumerable.Range(1, 11)] },
        ],
        limit => Assert.Contains("warnAtPercents", CommandSyntax.Problem(Set(limit)), StringComparison.Ordinal));

    private static CapturePending Capture(string id, string reservation, uint amount) =>
        new(Make.Id(id), Make.Id(reservation), [new Amount(amount)]);

    private static string WarningsFrom(TestShard shard, int first) => string.Join(' ', shard.Draft.Effects.Skip(first)
        .Select(effect => effect.Entry).OfType<LimitWarned>()
        .Select(warned => warned.Limit.HasRefused ? "refused" : $"{warned.Limit.ReachedPercent}"));

    private string WarningsOf(Command command)
    {
        var first = _shard.Draft.EntryCount;
        return WarningsFrom(_shard.Have(command), first);
    }

    // The payment comes in columns, as most do.
    private string Spend(uint amount)
    {
        var first = _shard.Draft.EntryCount;
        Assert.IsType<Outcome.Applied>(_shard.Do(Columns(Pay($"p{_payments++}", amount)), 0));
        return WarningsFrom(_shard, first);
    }

    private string Refuse()
    {
        var first = _shard.Draft.EntryCount;
        _shard.Draft.WarnOf(_shard.Exceeds(Hold("large", 500)));
        return WarningsFrom(_shard, first);
    }
}
