using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>The rules for drawing, lapsing and returning. Every chain is replayed, and audited at the end.</summary>
public sealed class GrantRuleTests : IDisposable
{
    private readonly TestShard _shard = Open();

    public void Dispose() => _shard.Audit();

    [Fact]
    public void A_job_that_spans_an_expiry_and_its_refund_leave_no_expired_credit()
    {
        Assert.Equal("Given B 50", _shard.ChangesOf(Give("B", 50, until: 300)));
        Assert.Equal("A 30/0, B 50/0, = 180", _shard.Have(Give("A", 30, until: 100), TopUp("top-up", 100)).Wallet());
        Assert.Equal("", _shard.ChangesOf(Hold("job", 60)));
        Assert.Equal("", _shard.Next(100).Lapses());
        Assert.Equal("A 0/30, B 20/30, = 180", _shard.Wallet());

        Assert.Equal("Drawn A 20", _shard.Next(110).ChangesOf(Make.PostIt("job", 20)));
        Assert.Equal("Lapsed A 10 at 110", _shard.Lapses());
        Assert.Equal("B 50/0, = 150", _shard.Wallet());

        Assert.Equal("Returned A 20", _shard.Next(120).ChangesOf(Refund("sorry", "job")));
        Assert.Equal("Lapsed A 20 at 120", _shard.Lapses());
        Assert.Equal("B 50/0, = 150", _shard.Wallet());
    }

    [Fact]
    public void Debits_draw_by_expiry_then_id_then_giver_and_the_receiver_gets_permanent_money()
    {
        var two = Make.Post("b", Make.Move("promo", "ada", 1), Make.Move("bank", "ada", 2), Make.Move("promo", "ada", 3));
        _shard.Have(Give("a", 5, until: 200), Give("c", 5, until: 100), TopUp("top-up", 10));
        _shard.Have(two with { Expiries = [new(0, Make.At(100)), new(1, Make.At(100)), new(2, Make.At(100))] });

        Assert.Equal(
            "Drawn b 2, Drawn b 1, Drawn b 3, Drawn c 5, Drawn a 5",
            _shard.ChangesOf(Make.Post("pay", Make.Move("ada", "bob", 3), Make.Move("ada", "bob", 17))));
        Assert.Equal(("= 6", "= 20"), (_shard.Next(500).Wallet(), _shard.Wallet("bob")));
    }

    [Fact]
    public void Transactions_in_columns_give_and_draw_too()
    {
        _shard.Have(TopUp("top-up", 100)).Commit();
        var batch = Columns(
            Give("A", 30, until: 100), Pay("one", 10), Make.Post("two", Make.Move("bank", "bob", 1), Make.Move("ada", "bob", 5)));

        Assert.All([0, 1, 2], number => Assert.IsType<Outcome.Applied>(_shard.Do(batch, number)));
        Assert.Equal("A 15/0, = 115", _shard.Wallet());
    }

    [Fact]
    public void A_block_that_touches_grants_has_no_draft_on_top_and_such_a_draft_draws_nothing()
    {
        _shard.Have(Give("A", 30, until: 100));
        Assert.Null(_shard.State.DraftAfter(_shard.Draft, default, Make.Proposer));
        _shard.Next(3).Have(TopUp("top-up", 1));
        var next = _shard.State.DraftAfter(_shard.Draft, default, Make.Proposer)!;

        Assert.False(next.TryExecute(Columns(Pay("pay", 1)), 0, History.Empty, default, out _, out _));
        Assert.True(next.TryExecute(Columns(TopUp("more", 1)), 0, History.Empty, default, out _, out _));
    }

    [Fact]
    public void A_grant_never_pays_for_the_refund_of_a_top_up()
    {
        _shard.Have(TopUp("top-up", 100), Pay("all", 100), Give("A", 50, until: 100));

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Refund("cash", "top-up", 1)));
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Refund("cash", "top-up", 1) with { Pending = new(null) }));
        Assert.Equal("", _shard.ChangesOf(Refund("cash", "top-up", 20) with { PastOverdraft = true }));
        Assert.Equal("A 50/0, = 30", _shard.Wallet());
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("beyond-the-grant", 51)));
    }

    [Fact]
    public void A_grant_pays_off_no_debt()
    {
        _shard.Have(Make.Open("max", "40"), Pay("on-credit", 40, "max"), Give("M", 100, until: 100, to: "max"));
        _shard.Have(Make.Change("max", overdraft: "0"));

        Assert.Equal("Lapsed M 100 at 100", _shard.Next(150).Lapses());
        Assert.Equal("= -40", _shard.Wallet("max"));
        Assert.Equal("= 0", _shard.Have(Refund("goodwill", "on-credit")).Wallet("max"));
    }

    [Fact]
    public void During_a_backlog_nothing_is_drawn_from_the_expiry_on_whatever_the_date()
    {
        _shard.Have(Give("A", 30, until: 100), Hold("job", 10, timeout: 118), Give("B", 5, until: 300)).Next(130, expire: false);

        var backdated = Columns(Pay("late", 6) with { EffectiveAt = Make.At(50) });
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<Outcome.Refused>(_shard.Do(backdated, 0)).Why.Code);
        Assert.Equal("Lapsed A 20 at 100, Lapsed A 10 at 130", _shard.Lapses());
        Assert.Equal("Drawn B 5", _shard.ChangesOf(Pay("late", 5)));
    }

    [Fact]
    public void A_backlog_lapses_in_portions_and_a_command_does_not_wait_for_it()
    {
        _shard.Have([.. Enumerable.Range(0, 5).Select(i => Give($"g{i}", 1, until: 100 + i))]);
        _shard.Have(Give("late", 1, until: 150, to: "bob"), TopUp("top-up", 1, "bob")).Next(200, expire: false);

        Assert.Equal(2, _shard.Draft.ExpireDue(2));
        Assert.Equal("", _shard.ChangesOf(Pay("pay", 1, "bob")));
        Assert.Equal("Lapsed g0 1 at 100, Lapsed g1 1 at 101, Lapsed late 1 at 150", _shard.Lapses());
        _shard.Commit();
        Assert.Equal((Make.At(102), Make.At(104)), (_shard.State.NextExpiry, _shard.State.NextExpiryAfter(Make.At(103))));
    }

    [Theory]
    [InlineData("void", false)]
    [InlineData("void", true)]
    [InlineData("timeout", false)]
    [InlineData("timeout", true)]
    [InlineData("timeout in a backlog", false)]
    [InlineData("timeout in a backlog", true)]
    public void A_release_to_an_expired_grant_lapses_in_the_next_entry(string end, bool isInColumns)
    {
        _shard.Have(Give("A", 5, until: 10), Hold("job", 5, timeout: end == "void" ? null : 20)).Next(60, expire: end == "timeout");
        if (end == "void")
        {
            _shard.Have(Make.VoidIt("job"));
        }

        var topUp = TopUp("top-up", 7);
        Assert.IsType<Outcome.Applied>(isInColumns ? _shard.Do(Columns(topUp), 0) : _shard.Do(topUp));

        var effects = _shard.Draft.Effects.SkipWhile(effect => effect.Entry is GrantKept).ToArray();
        Assert.Equal(["", "Lapsed A 5", ""], effects.Select(effect => Describe(effect.Entry)));
        Assert.Equal(7, effects[^1].Accounts.Single(one => one.Id == Make.Account("ada")).Totals.Balance(NormalSide.Credit));
    }

    [Fact]
    public void A_block_of_version_2_that_leaves_a_release_to_the_next_block_is_replayed_and_audited()
    {
        _shard.MaxFormat = 12;
        _shard.Have(Give("A", 30, until: 100), Hold("job", 30)).Next(110).HaveWithoutLapse(Make.VoidIt("job"));

        Assert.Equal("A 30/0, = 30", _shard.Wallet());
        Assert.Equal("Lapsed A 30 at 110", _shard.Next(111).Lapses());
    }

    [Fact]
    public void A_top_up_in_columns_follows_the_lapses_of_its_account_during_a_backlog()
    {
        _shard.Have(Give("A", 30, until: 100)).Next(200, expire: false);

        Assert.IsType<Outcome.Applied>(_shard.Do(Columns(TopUp("top-up", 7)), 0));

        Assert.Equal(["Lapsed A 30", ""], _shard.Draft.Effects.Select(effect => Describe(effect.Entry)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_return_waits_for_a_block_that_has_room_for_its_lapse(bool isRefund)
    {
        _shard.Have(Give("A", 30, until: 100), Hold("job", 10), Pay("order", 20)).Next(200);
        Command command = isRefund ? Refund("back", "order") : Make.VoidIt("job");
        var draft = _shard.Draft;
        while (draft.EntryCount < Block.MaxEntries - 1)
        {
            draft.PassTime();
        }

        Assert.False(draft.TryExecute(command, _shard.History, default, out _));

        Assert.Equal($"Lapsed A {(isRefund ? 20 : 10)} at 201", _shard.Next(201).Have(command).Lapses());
    }

    [Fact]
    public void A_lapse_ignores_freezes_and_the_chart_and_is_dated_in_the_open_books()
    {
        var chart = Chart.Create(1, [new ChartRule("*") { With = ["nobody"] }])!;
        _shard.Have(Give("A", 30, until: 100), new SetChart(chart));
        _shard.Have(Make.Change("ada", status: AccountStatus.Frozen), Make.Change("promo", status: AccountStatus.Frozen));
        _shard.Next(200, expire: false).Have(new CloseBooks(Make.At(150), IsSettled: false));

        Assert.Equal("Lapsed A 30 at 150", _shard.Next(201).Lapses());
        var lapse = Assert.IsType<TransactionPosted>(Assert.Single(_shard.Draft.Effects).Entry);
        Assert.Matches("^lapse:[0-9a-f]{32}$", lapse.Id.Value);
        Assert.Equal(("lapse of A", Make.Move("ada", "promo", 30)), (lapse.Reference.Value, Assert.Single(lapse.Transfers)));
    }

    [Fact]
    public void A_lapse_overdraws_a_debit_normal_giver_whose_balance_was_moved_away()
    {
        _shard.Have(Give("A", 30, until: 100), TopUp("closing", 30, to: "promo"));
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(TopUp("beyond", 1, to: "promo")));

        Assert.Equal("Lapsed A 30 at 100", _shard.Next(100).Lapses());
        var giver = _shard.Totals("promo");
        Assert.Equal((Make.Units(30), Make.Units(60)), (giver.DebitsPosted, giver.CreditsPosted));
    }

    [Fact]
    public void A_total_takes_only_the_available_amount_of_an_account_in_debt()
    {
        _shard.Have(Pay("debt", 3) with { PastOverdraft = true }, Give("A", 5, until: 100), TopUp("top-up", 50, "bob"));
        var total = Make.Post("job", Make.Move("ada", "sales", 0), Make.Move("bob", "sales", 0)) with { Total = Make.Units(8) };

        Assert.Equal("Drawn A 2", _shard.ChangesOf(total));
        Assert.Equal(("A 3/0, = 0", "= 44"), (_shard.Wallet(), _shard.Wallet("bob")));
    }

    [Fact]
    public void A_lapse_has_no_author_even_if_a_command_triggers_it()
    {
        var author = new AuthorId(7);
        _shard.Have(Give("A", 30, until: 100)).Next(100, expire: false).Draft.ActFor(author);
        var draft = _shard.Have(TopUp("before", 1, "bob"), TopUp("after", 1)).Draft;
        draft.NameAuthors();
        _shard.Commit();

        Assert.Equal([author, AuthorId.None, author], draft.Effects.SkipLast(1).Select(effect => draft.Block.AuthorOf(effect.Index)));
    }

    [Fact]
    public void A_sealed_shard_posts_no_lapse_until_the_seal_is_undone()
    {
        _shard.Have(Give("A", 30, until: 100), Hold("job", 10, timeout: 108), new ChangeShardState(LedgerState.Sealed, 1));

        Assert.Equal("A 30/0, = 30", _shard.Next(120).Wallet());
        Assert.Null(_shard.State.NextExpiry);
        Assert.Equal(RefusalCode.LedgerSealed, _shard.Refusal(Pay("pay", 1)));
        Assert.Equal("Lapsed A 30 at 100", _shard.Have(new ChangeShardState(LedgerState.Open, 2)).Next(200).Lapses());
    }

    [Fact]
    public void Captures_use_the_draws_in_order_and_a_void_returns_the_rest()
    {
        _shard.Have(Give("A", 30, until: 100), Give("B", 20, until: 300), TopUp("top-up", 10), Hold("job", 60)).Next(150);

        Assert.Equal("Drawn A 25", _shard.ChangesOf(new CapturePending(Make.Id("first"), Make.Id("job"), [Make.Units(25)])));
        Assert.Equal("Drawn A 5, Drawn B 10", _shard.ChangesOf(new CapturePending(Make.Id("next"), Make.Id("job"), [Make.Units(15)])));
        Assert.Equal("", _shard.ChangesOf(Make.VoidIt("job")));
        Assert.Equal("B 10/0, = 20", _shard.Wallet());
        Assert.Equal("Returned B 7", _shard.ChangesOf(Refund("back", "next", 7)));
    }

    [Fact]
    public void The_last_capture_has_the_draws_and_its_resolution_has_none()
    {
        _shard.Have(Give("A", 30, until: 100), Hold("job", 20));

        Assert.Equal("Drawn A 20", _shard.ChangesOf(new CapturePending(Make.Id("all"), Make.Id("job"), null)));
        Assert.Equal("A 10/0, = 10", _shard.Wallet());
        Assert.Equal("", Describe(_shard.Find(Make.Id("job"))!.Resolution!));
    }

    [Fact]
    public void A_scheduled_posting_draws_the_amount_that_an_expired_grant_has_kept()
    {
        _shard.Have(Give("A", 30, until: 100), Hold("rent", 20) with { Pending = new PendingTerms { PostAt = Make.At(150) } }).Next(200);

        Assert.Equal(["", "Lapsed A 10", "Drawn A 20"], _shard.Draft.Effects.Select(effect => Describe(effect.Entry)));
        Assert.Equal("= 0", _shard.Wallet());
    }

    [Fact]
    public void A_refund_undoes_permanent_money_first_and_then_the_last_draw()
    {
        _shard.Have(Give("A", 30, until: 100), Give("B", 20, until: 300), TopUp("top-up", 10), TopUp("other", 1, "bob"));
        _shard.Have(Make.Post("order", Make.Move("bob", "sales", 1), Make.Move("ada", "sales", 60)));

        Assert.Equal("", _shard.ChangesOf(Refund("r1", "order", 0, 4)));
        Assert.Equal("Returned B 9", _shard.ChangesOf(Refund("r2", "order", 0, 15)));
        Assert.Equal("", _shard.ChangesOf(Refund("other-transfer", "order", 1, 0) with { Pending = new(null) }));
        Assert.Equal("Returned A 30, Returned B 11", _shard.Next(3).ChangesOf(Refund("r3", "order")));
        Assert.Equal("A 30/0, B 20/0, = 60", _shard.Wallet());
    }

    [Fact]
    public void A_backdated_refund_lapses_at_the_expiry()
    {
        _shard.Have(Give("A", 30, until: 100), Pay("order", 30)).Next(200).Have(Refund("r", "order") with { EffectiveAt = Make.At(50) });

        Assert.Equal("Lapsed A 30 at 100", _shard.Lapses());
    }

    [Fact]
    public void A_reversal_of_a_grant_takes_only_from_that_grant()
    {
        _shard.Have(Give("A", 30, until: 100), Give("B", 20, until: 300), TopUp("top-up", 100), Pay("order", 35));

        Assert.Equal(RefusalCode.AgainstGrant, _shard.Refusal(Refund("revoke", "B", 16)));
        Assert.Equal("Drawn B 15", _shard.ChangesOf(Refund("revoke", "B", 15)));
        Assert.Equal("A 30/0, B 5/0, = 135", _shard.Have(Refund("back", "order")).Wallet());
        Assert.Equal(RefusalCode.AgainstGrant, _shard.Next(100, expire: false).Refusal(Refund("too-late", "A")));
    }

    [Fact]
    public void A_total_and_a_sweep_draw_and_count_no_expired_grant()
    {
        _shard.Have(Give("A", 30, until: 100), Give("B", 20, until: 300), TopUp("top-up", 50, "bob")).Next(100, expire: false);
        var total = Make.Post("job", Make.Move("ada", "sales", 0), Make.Move("bob", "sales", 0)) with { Total = Make.Units(45) };

        Assert.Equal("Drawn B 20", _shard.ChangesOf(total));
        Assert.Equal("= 25", _shard.Wallet("bob"));
        _shard.Have(Give("C", 7, until: 300), Give("D", 9, until: 200)).Next(200, expire: false);
        Assert.Equal("Drawn C 7", _shard.ChangesOf(Pay("sweep", 0) with { Formulas = new([new(0, 1, 1, Make.Account("ada"), null)]) }));
    }
}
