using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Ada may spend 100 a day and 250 a month. Every chain is replayed without a calendar, and audited.</summary>
public sealed class LimitRuleTests : IDisposable
{
    private readonly TestShard _shard = OpenLimited();

    private IEnumerable<Entry> Entries => _shard.Draft.Effects.Select(effect => effect.Entry);

    public void Dispose() => _shard.Audit();

    [Fact]
    public void A_day_ends_at_midnight_and_a_month_on_the_first()
    {
        _shard.Have(Pay("a", 60), Pay("b", 40)).Next(Day - 1).Exceeds(Pay("c", 1));
        Assert.Equal("0 100", _shard.Next(Day).Used());
        Assert.Equal("100 200", _shard.Have(Pay("c", 100)).Used());
        Assert.Equal("50 250", _shard.Next(2 * Day).Have(Pay("d", 50)).Used());
        _shard.Next(February - 1).Exceeds(Pay("e", 1));
        Assert.Equal("100 100", _shard.Next(February).Have(Pay("e", 100)).Used());
    }

    [Fact]
    public void Only_the_first_counted_debit_of_a_day_begins_it_and_no_author_is_named_for_that()
    {
        _shard.Draft.ActFor(new AuthorId(7));
        _shard.Have(TopUp("credit", 1), Pay("free", 1, "bank"), Pay("a", 1), Pay("b", 1)).Draft.NameAuthors();

        Assert.Equal(new DayBegun(Make.At(3), Make.At(Day), Make.At(February)), Assert.Single(Entries.OfType<DayBegun>()));
        AuthorRun[] runs = [new(2, new AuthorId(7)), new(1, AuthorId.None), new(2, new AuthorId(7))];
        Assert.Equal(runs, Assert.IsType<AuthorsNamed>(Entries.Last()).Runs);
    }

    [Fact]
    public void A_retry_after_midnight_repeats_a_success_and_tries_a_refusal_again()
    {
        _shard.Have(Pay("a", 100)).Exceeds(Pay("b", 30));

        Assert.IsType<Outcome.Repeated>(_shard.Next(Day).Do(Pay("a", 100)));
        Assert.Empty(Entries);
        Assert.Equal("30 130", _shard.Have(Pay("b", 30)).Used());
    }

    [Fact]
    public void All_debits_of_a_transaction_count_whatever_it_credits_and_whenever_it_is_effective()
    {
        var through = Make.Post("t", Make.Move("ada", "sales", 50), Make.Move("bank", "ada", 500), Make.Move("ada", "bob", 50));

        _shard.Next(Day).Have(through with { EffectiveAt = Make.At(5) }).Exceeds(Pay("more", 1) with { EffectiveAt = Make.At(5) });
    }

    [Fact]
    public void Funds_are_checked_first_and_past_overdraft_passes_and_counts()
    {
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("a", 10_001)));
        Assert.Equal("300 300", _shard.Have(Pay("a", 300) with { PastOverdraft = true }).Used());
        Assert.Contains("has 0.00 USD left", _shard.Exceeds(Pay("b", 1)).Explanation, StringComparison.Ordinal);
    }

    [Fact]
    public void A_transaction_that_a_later_rule_refuses_counts_nothing()
    {
        Assert.Equal(RefusalCode.OutOfBounds, _shard.Refusal(Pay("a", 60) with { Bounds = [new(Make.Account("sales"), AtMost: new(1))] }));
        _shard.Draft.PassTime();
        _shard.Have(Limit(0, account: "bank")).Exceeds(Make.Post("b", Make.Move("ada", "sales", 60), Make.Move("bank", "sales", 1)));

        Assert.Equal("0 0", _shard.Used());
    }

    [Fact]
    public void A_reservation_counts_once_and_gives_back_what_is_not_posted()
    {
        Assert.Equal("100 100", _shard.Have(Hold("r", 70), Hold("s", 30), Capture("part", "r", 20)).Used());
        Assert.Equal("60 60", _shard.Have(Make.PostIt("r", 10)).Used());
        Assert.Equal("30 30", _shard.Have(Make.VoidIt("s")).Used());
        Assert.Equal("40 40", _shard.Have(Hold("t", 10), Capture("all", "t", 10)).Used());
        Assert.Equal(0, _shard.State.LimitBook.Size.Pending);
    }

    [Fact]
    public void Yesterdays_reservations_are_posted_freely_and_make_room_only_in_the_month()
    {
        _shard.Have(Hold("r", 60), Hold("s", 40)).Next(Day).Have(Pay("a", 100), Make.PostIt("r"), Make.VoidIt("s"));

        Assert.Equal("100 160", _shard.Used());
        _shard.Exceeds(Pay("b", 1));
    }

    [Fact]
    public void A_due_reservation_expires_before_a_refusal_also_of_a_posting_in_columns()
    {
        _shard.Have(Hold("r", 50, timeout: 10), Hold("s", 50, timeout: 10)).Next(20, expire: false).Have(Pay("a", 50));

        Assert.IsType<Outcome.Applied>(_shard.Do(Columns(Pay("b", 50)), 0));
        Assert.Equal("100 100", _shard.Used());
    }

    [Fact]
    public void A_scheduled_payment_counts_on_the_day_of_its_submission()
    {
        _shard.Have(Hold("r", 100) with { Pending = new PendingTerms { PostAt = Make.At(Day + 5) } }).Exceeds(Pay("a", 1));

        _shard.Next(Day + 5);
        Assert.IsType<PendingPosted>(Assert.Single(Entries));
        Assert.Equal("0 100", _shard.Used());
    }

    [Fact]
    public void A_successor_counts_its_difference_and_inherits_the_rest()
    {
        _shard.Have(Hold("r", 80)).Exceeds(Hold("s", 101).Instead("r"));
        Assert.Equal("100 100", _shard.Have(Hold("s", 100).Instead("r")).Used());
        Assert.Equal("30 30", _shard.Have(Hold("t", 30).Instead("s")).Used());
        Assert.Equal("0 0", _shard.Have(Pay("u", 30, from: "bank").Instead("t")).Used());
    }

    [Fact]
    public void A_successor_with_a_condition_counts_only_its_rise_above_what_a_capture_left()
    {
        var raise = Hold("raised", 70).Instead("order");
        _shard.Have(Hold("order", 60), Capture("part", "order", 20)).Next(Day);

        Assert.Equal(RefusalCode.RemainingChanged, _shard.Refusal(raise with { IfRemaining = [new(60)] }));
        _shard.Exceeds(Hold("large", 141).Instead("order") with { IfRemaining = [new(40)] });
        Assert.Equal("30 90", _shard.Have(raise with { IfRemaining = [new(40)] }).Used());
        Assert.Equal("0 20", _shard.Have(Make.VoidIt("raised")).Used());
    }

    [Fact]
    public void The_successor_of_yesterdays_reservation_gives_back_only_todays_rise()
    {
        _shard.Have(Hold("r", 100)).Next(Day).Have(Hold("same", 100).Instead("r"));
        Assert.Empty(Entries.OfType<DayBegun>());

        Assert.Equal("70 170", _shard.Have(Pay("a", 50), Hold("s", 120).Instead("same")).Used());
        Assert.Equal("65 165", _shard.Have(Hold("t", 115).Instead("s")).Used());
        Assert.Equal("50 50", _shard.Have(Make.VoidIt("t")).Used());
    }

    [Fact]
    public void A_lowered_limit_keeps_its_use_and_lets_a_reservation_shrink_and_be_posted()
    {
        _shard.Have(Hold("r", 80), Limit(10, 250)).Exceeds(Hold("s", 81).Instead("r"));

        Assert.Equal("70 70", _shard.Have(Hold("s", 70).Instead("r"), Make.PostIt("s")).Used());
        Assert.Equal("100 100", _shard.Have(Limit(100, 250), Pay("a", 30)).Used());
    }

    [Fact]
    public void A_limit_that_is_set_again_starts_at_0_and_gets_nothing_back_from_earlier_reservations()
    {
        Assert.Equal("0 80", _shard.Have(Hold("r", 50), Hold("s", 30), Limit(null, 250), Limit(100, 250)).Used());
        Assert.Equal("100 130", _shard.Have(Pay("a", 100), Make.VoidIt("r")).Used());
        Assert.Equal("", _shard.Have(Limit(null), Pay("b", 500)).Used());
        Assert.Equal("100 100", _shard.Have(Limit(100, 250), Pay("c", 100), Make.VoidIt("s")).Used());
    }

    [Fact]
    public void Other_changes_and_a_payment_past_a_freeze_keep_the_limits()
    {
        _shard.Have(Make.Change("ada", overdraft: "5"), Make.Change("ada", status: AccountStatus.Frozen));

        _shard.Have(Pay("a", 100) with { PastFreeze = true }).Exceeds(Pay("b", 1) with { PastFreeze = true });
        Assert.Equal([2, 2, 2, 2], Entries.OfType<AccountChanged>().Select(change => change.DebitLimits?.Count));
    }

    [Fact]
    public void A_change_is_repeated_or_refused_by_its_revision_like_any_other()
    {
        Assert.IsType<Outcome.Repeated>(_shard.Do(Limit(100, 250) with { Revision = 0 }));
        Assert.IsType<Outcome.Repeated>(_shard.Do(Limit(null, account: "bob")));
        Assert.Equal(RefusalCode.AccountChanged, _shard.Refusal(Limit(100) with { Revision = 0 }));
        DebitLimit[][] malformed = [[new(LimitPeriod.Day, new(1)), new(LimitPeriod.Day, new(1))], [new((LimitPeriod)3, new(1))]];
        Assert.All(malformed, limits => Assert.Equal(DebitLimit.Rule, CommandSyntax.Problem(Limit(1) with { DebitLimits = limits })));
        Assert.Equal(
            "Give at most one debit limit per week.", DebitLimit.ProblemOf([new(LimitPeriod.Week, new(1)), new(LimitPeriod.Week, new(2))]));
    }

    [Fact]
    public void A_refund_gives_nothing_back_and_a_reversal_counts()
    {
        _shard.Have(Pay("a", 100), Refund("back", "a")).Exceeds(Refund("chargeback", "in", 1));

        Assert.Equal("140 140", _shard.Have(ChargeBack("chargeback", "in", 40)).Used());
    }

    [Fact]
    public void Gifts_and_draws_count_and_lapses_do_not()
    {
        var limit = Set(Per(LimitPeriod.Day, 500) with { CapsIncoming = true }) with { Id = Make.Account("promo") };

        _shard.Have(limit, Give("A", 500, until: 100), Pay("a", 100)).Exceeds(Give("B", 1, until: 100));

        Assert.Equal("Lapsed A 400 at 100", _shard.Next(100).Lapses());
        Assert.Equal(("100 100", "500"), (_shard.Used(), _shard.Used("promo")));
    }

    [Fact]
    public void A_total_takes_from_a_source_whatever_its_limit_and_may_take_nothing_from_an_exhausted_one()
    {
        _shard.Have(TopUp("for-bob", 200, "bob"), Pay("a", 100)).Exceeds(Total("ada", "bob"));

        Assert.Equal("100 100", _shard.Have(Total("bob", "ada")).Used());

        static SubmitTransaction Total(string first, string second) =>
            Make.Post("t", Make.Move(first, "sales", 0), Make.Move(second, "sales", 0)) with { Total = Make.Units(150) };
    }

    [Fact]
    public void A_refusal_names_the_limit_that_refuses_for_longest()
    {
        _shard.Have(Pay("a", 80));
        Assert.StartsWith(
            "Account 'ada' has 0.20 USD left of its limit of 1.00 USD a day, and this transaction needs 0.30 USD. "
            + "Wait until it resets at 1970-01-02T00:00:00.000000Z, or raise the limit.",
            _shard.Exceeds(Pay("b", 30)).Explanation, StringComparison.Ordinal);

        _shard.Have(Limit(100, 105));
        Assert.Matches("0.25 USD left .* a month.* resets at 1970-02-01", _shard.Exceeds(Pay("b", 30)).Explanation);
        Assert.Matches("1.00 USD a day.* waiting does not help", _shard.Exceeds(Pay("b", 101)).Explanation);
        Assert.Equal("The account 'ada' would pass its debit limit for the month.", _shard.Exceeds(Pay("b", 30)).Detail);
    }

    [Fact]
    public void Postings_in_columns_count_and_only_their_blocks_are_not_overlapped()
    {
        var batch = Columns(Pay("a", 60), Pay("b", 41), Pay("c", 40));
        Assert.Equal([true, false, true], Enumerable.Range(0, 3).Select(number => _shard.Do(batch, number) is Outcome.Applied));
        Assert.Null(_shard.State.DraftAfter(_shard.Draft, Make.At(4), Make.Proposer));
        Assert.Equal("100 100", _shard.Used());

        _shard.Do(Columns(TopUp("credit", 1)), 0);
        var next = _shard.State.DraftAfter(_shard.Draft, Make.At(Day), Make.Proposer)!;
        Assert.False(next.TryExecute(Columns(Pay("d", 1)), 0, History.Empty, default, out _, out _));
    }

    [Fact]
    public void A_leader_without_the_calendar_goes_on_until_midnight()
    {
        _shard.Have(Hold("r", 10)).Calendar = null;

        Assert.Equal(RefusalCode.DayNotBegun, _shard.Next(Day - 1).Have(Pay("a", 1)).Next(Day).Refusal(Pay("b", 1)));
        _shard.Have(Make.VoidIt("r"), TopUp("credit", 1)).Commit();
        Assert.Null(_shard.State.LimitsOf(Make.Account("ada"))!.At(Make.At(Day), calendar: null));
    }

    [Fact]
    public void A_leader_with_another_calendar_keeps_the_end_of_the_running_month()
    {
        Assert.True(LedgerCalendar.TryFind("America/New_York", out var later));
        _shard.Have(Pay("a", 1)).Calendar = later;

        _shard.Next(February - 60).Have(Pay("b", 1));

        Assert.Equal(new DayBegun(Make.At(February - 60), Make.At(February), Make.At(February)), Entries.First());
    }

    [Fact]
    public void A_sealed_shard_takes_no_limit_and_begins_no_day()
    {
        _shard.Have(new ChangeShardState(LedgerState.Sealed, 1));

        Assert.All(new Command[] { Limit(5), Pay("a", 1) }, command => Assert.Equal(RefusalCode.LedgerSealed, _shard.Refusal(command)));
        Assert.Equal(RefusalCode.LedgerSealed, _shard.Draft.Overlay.Stage(new DayBegun(Make.At(3), Make.At(Day), Make.At(Day)))?.Code);
    }

    [Fact]
    public void Limits_and_their_reservations_take_memory_and_only_new_ones_need_room()
    {
        var before = _shard.State.Size;
        _shard.Have(Hold("free", 1) with { Transfers = [Make.Move("bank", "sales", 1)] }, Make.Change("bob", overdraft: "1")).Next(4);
        var without = _shard.State.Size;
        _shard.Have(Hold("held", 1), Limit(5, account: "bob")).Next(5);
        var limits = _shard.State.LimitBook.Size;
        Assert.True(limits is { Accounts: > 0, Pending: > 0 });
        Assert.Equal(limits.Accounts / 3, _shard.State.Size.Accounts - without.Accounts);
        Assert.Equal(limits.Pending, _shard.State.Size.Pending - without.Pending - StateSize.BytesOf(Reserved("held")) - WideTotals());

        _shard.Draft.StateLimit = new NoRoom();
        Assert.Equal(RefusalCode.ShardFull, _shard.Refusal(Limit(5, 5, "bob")));
        _shard.Have(Limit(0, 0), Make.VoidIt("held"), Limit(null, account: "bob"), Pay("forced", 1) with { PastOverdraft = true }).Next(6);
        Assert.Equal(limits with { Accounts = limits.Accounts * 2 / 3, Pending = 0 }, _shard.State.LimitBook.Size);

        Reservation Reserved(string id) =>
            _shard.State.TryGetPending(Make.Id(id), out var open) ? open : throw new KeyNotFoundException(id);

        // The first reservation gave two accounts pending totals, and the second one more.
        long WideTotals() => (without.Pending - before.Pending - StateSize.BytesOf(Reserved("free"))) / 2;
    }

    private static CapturePending Capture(string id, string reservation, UInt128 amount) =>
        new(Make.Id(id), Make.Id(reservation), [new(amount)]);

    private sealed class NoRoom : IStateLimit
    {
        public long FindRoom() => 0;

        public Refusal Refuse() => new(RefusalCode.ShardFull, "No room.");
    }
}
