using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>A reservation holds an amount, and draws when it is posted. Every chain is replayed, and audited at the end.</summary>
public sealed class EstimateTests : IDisposable
{
    private readonly TestShard _shard = Open().Have(TopUp("pack", 50));

    public void Dispose() => _shard.Audit();

    [Fact]
    public void Two_chats_that_overlap_are_paid_by_the_allowance_and_leave_the_pack_whole()
    {
        _shard.Have(Give("plan", 10, until: 100));
        Assert.Equal(("", ""), (_shard.ChangesOf(Hold("a", 10)), _shard.ChangesOf(Hold("b", 10))));
        Assert.Equal("plan 0/10, = 60", _shard.Wallet());

        Assert.Equal("Drawn plan 3", _shard.ChangesOf(Make.PostIt("b", 3)));
        Assert.Equal("Drawn plan 3", _shard.ChangesOf(Make.PostIt("a", 3)));
        Assert.Equal("Lapsed plan 4 at 100", _shard.Next(100).Lapses());
        Assert.Equal("= 50", _shard.Wallet());
    }

    [Fact]
    public void A_payment_draws_from_a_grant_that_an_estimate_counts_on_if_permanent_money_can_cover_that()
    {
        _shard.Have(Give("plan", 10, until: 100), Hold("job", 55));

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("too-much", 6)));
        Assert.Equal("Drawn plan 5", _shard.ChangesOf(Pay("coffee", 5)));
        Assert.Equal("Drawn plan 5", _shard.ChangesOf(Make.PostIt("job")));
        Assert.Equal("= 0", _shard.Wallet());
    }

    [Fact]
    public void A_post_draws_from_the_first_grant_of_a_shard_although_it_came_after_the_reservation()
    {
        _shard.Have(Hold("job", 10)).Next(3).Have(Give("plan", 10, until: 100));

        Assert.Equal("Drawn plan 3", _shard.ChangesOf(Make.PostIt("job", 3)));
    }

    [Fact]
    public void An_expired_grant_keeps_what_the_open_estimates_need_and_its_surplus_lapses_as_they_end()
    {
        _shard.Have(Give("plan", 30, until: 100), Hold("a", 10), Hold("b", 10));

        Assert.Equal("Lapsed plan 10 at 100", _shard.Next(100).Lapses());
        Assert.Equal("plan 0/20, = 70", _shard.Wallet());
        Assert.Equal("", _shard.ChangesOf(Pay("coffee", 1)));
        Assert.Equal("Drawn plan 3", _shard.Next(110).ChangesOf(Make.PostIt("a", 3)));
        Assert.Equal("Lapsed plan 7 at 110", _shard.Lapses());
        Assert.Equal("Lapsed plan 10 at 120", _shard.Next(120).Have(Make.VoidIt("b")).Lapses());
        Assert.Equal("= 49", _shard.Wallet());
    }

    [Fact]
    public void A_grant_keeps_only_what_older_ones_do_not_keep_for_the_same_estimates()
    {
        _shard.Have(Give("A", 6, until: 100), Give("B", 30, until: 200), Hold("early", 10)).Next(100).Have(Hold("late", 5));

        Assert.Equal("Lapsed B 21 at 200", _shard.Next(200).Lapses());
        Assert.Equal("A 0/6, B 0/9, = 65", _shard.Wallet());
        Assert.Equal("Drawn B 5", _shard.ChangesOf(Make.PostIt("late")));
        Assert.Equal("Drawn A 6, Drawn B 4", _shard.ChangesOf(Make.PostIt("early")));
    }

    [Fact]
    public void A_refund_to_an_expired_grant_is_kept_for_no_estimate_even_if_it_is_backdated()
    {
        _shard.Have(Give("plan", 10, until: 100), Pay("order", 10)).Next(200).Have(Give("next", 1, until: 300), Hold("job", 10));

        Assert.Equal("Lapsed plan 10 at 100", _shard.Have(Refund("back", "order") with { EffectiveAt = Make.At(50) }).Lapses());
        Assert.Equal("Drawn next 1", _shard.ChangesOf(Make.PostIt("job")));
    }

    [Fact]
    public void A_successor_takes_over_the_kept_grants_of_its_reservation()
    {
        _shard.Have(Give("plan", 10, until: 100), Hold("a", 10), Hold("b", 10)).Next(100);

        Assert.Equal("Drawn plan 3", _shard.ChangesOf(Pay("a-price", 3) with { Replaces = Make.Id("a") }));
        Assert.Equal("Lapsed plan 3 at 110", _shard.Next(110).Have(Hold("b-less", 4) with { Replaces = Make.Id("b") }).Lapses());
        Assert.Equal("Drawn plan 4", _shard.ChangesOf(Make.PostIt("b-less")));
        Assert.Equal("= 50", _shard.Wallet());
    }

    [Theory]
    [InlineData(false, "= -19")]
    [InlineData(true, "= -20")]
    public void A_successor_that_only_credits_a_holder_in_debt_may_free_its_kept_grant(bool isPending, string wallet)
    {
        _shard.Have(Give("plan", 10, until: 100), Hold("early", 10)).Next(100);
        _shard.Have(Hold("late", 5), Pay("debt", 70) with { PastOverdraft = true });

        _shard.Next(110).Have(TopUp("goodwill", 1) with { Replaces = Make.Id("early"), Pending = isPending ? new(null) : null });

        Assert.Equal("Lapsed plan 10 at 110", _shard.Lapses());
        Assert.Equal(wallet, _shard.Wallet());
    }

    [Fact]
    public void A_reversal_that_would_leave_an_estimate_uncovered_needs_past_overdraft()
    {
        _shard.Have(Give("plan", 10, until: 100), Hold("job", 55));

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Refund("cash", "pack", 6)));
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Refund("revoke", "plan", 6)));
        _shard.Have(Refund("revoke", "plan", 5), ChargeBack("rest", "plan"), Make.PostIt("job"));
        Assert.Equal("= -5", _shard.Wallet());
    }

    [Fact]
    public void An_account_in_debt_reserves_as_much_as_its_grants_cover()
    {
        _shard.Have(Pay("debt", 70) with { PastOverdraft = true }, Give("plan", 10, until: 100), Hold("job", 8));

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Hold("more", 3)));
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("more", 3)));
        Assert.Equal("Drawn plan 2", _shard.ChangesOf(Pay("more", 2)));
        Assert.Equal("Drawn plan 8", _shard.ChangesOf(Make.PostIt("job")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pending_refund_holds_permanent_money_and_no_grant_is_kept_for_it(bool precedesEstimates)
    {
        Command[] commands = [Give("plan", 10, until: 100), Hold("job", 4), Refund("cash", "pack") with { Pending = new(null) }];
        _shard.Have(precedesEstimates ? [commands[2], .. commands[..2]] : commands);

        Assert.Equal("plan 6/4, = 60", _shard.Wallet());
        Assert.Equal("Lapsed plan 6 at 100", _shard.Next(100).Lapses());
        Assert.Equal("", _shard.ChangesOf(Make.PostIt("cash")));
        Assert.Equal("Drawn plan 4", _shard.ChangesOf(Make.PostIt("job")));
    }

    [Fact]
    public void A_scheduled_payment_in_a_sealed_shard_draws_from_the_grant_that_has_expired_meanwhile()
    {
        _shard.Have(Give("plan", 10, until: 100), Hold("rent", 55) with { Pending = new PendingTerms { PostAt = Make.At(150) } });
        _shard.Have(new ChangeShardState(LedgerState.Sealed, 1));

        Assert.Equal("= 5", _shard.Next(200).Wallet());
    }

    [Fact]
    public void A_snapshot_has_the_kept_amounts_and_the_estimates_that_they_are_kept_for()
    {
        _shard.Have(Give("plan", 10, until: 100), Hold("early", 10)).Next(100).Have(Hold("late", 10)).Commit();
        var restored = SnapshotCodec.Decode(SnapshotCodec.Encode(_shard.State));

        Assert.Equal("", _shard.ChangesOf(Make.PostIt("late")));
        Assert.Equal("Drawn plan 3", _shard.ChangesOf(Make.PostIt("early", 3)));
        _shard.Commit();
        restored.Commit(restored.Replay(BlockCodec.Decode(_shard.Blocks[^1])));
        Assert.Equal(SnapshotCodec.Encode(_shard.State), SnapshotCodec.Encode(restored));
    }

    [Fact]
    public void Only_an_account_with_both_grants_and_reservations_needs_format_13()
    {
        _shard.Have(Hold("job", 10), Give("other", 10, until: 100, to: "bob"));
        Assert.Null(_shard.Draft.Feature);

        Assert.Equal(StoreFeature.Estimates, _shard.Have(Give("plan", 10, until: 100)).Draft.Feature);
    }

    [Theory]
    [InlineData("post", "Drawn A 8", "B 4/6, = 60")]
    [InlineData("void", "", "B 4/6, = 60")]
    [InlineData("replace", "Drawn A 10, Drawn B 2", "B 2/6, = 58")]
    public void A_reservation_of_format_12_keeps_its_draws_after_the_upgrade(string end, string draws, string wallet)
    {
        _shard.MaxFormat = 12;
        _shard.Next(3).Have(Give("A", 10, until: 100), Give("B", 10, until: 300));
        Assert.Equal("Drawn A 10, Drawn B 5", _shard.ChangesOf(Hold("old", 15)));
        Assert.Null(_shard.Draft.Feature);

        _shard.MaxFormat = StoreFormats.Newest;
        Assert.Equal("", _shard.Next(150).ChangesOf(Hold("new", 6)));
        Assert.Equal("A 0/10, B 0/10, = 70", _shard.Wallet());
        if (end == "replace")
        {
            _shard.Have(Hold("next", 12) with { Replaces = Make.Id("old") });
        }

        Command command = end switch { "post" => Make.PostIt("old", 8), "void" => Make.VoidIt("old"), _ => Make.PostIt("next") };
        Assert.Equal(draws, _shard.ChangesOf(command));
        Assert.Equal(wallet, _shard.Wallet());
        Assert.Equal("Drawn B 6", _shard.ChangesOf(Make.PostIt("new")));
    }

    [Fact]
    public void The_successor_of_a_reservation_of_format_12_is_no_estimate_even_if_it_draws_nothing()
    {
        _shard.MaxFormat = 12;
        _shard.Next(3).Have(Give("A", 10, until: 100), TopUp("bobs-pack", 50, to: "bob"), Hold("old", 5));
        _shard.MaxFormat = StoreFormats.Newest;
        var ofBob = Make.Reserve("next", null, Make.Move("bob", "sales", 5)) with { Replaces = Make.Id("old") };
        _shard.Next(4).Have(Hold("new", 1), ofBob);

        _shard.Next(5).Have(Give("B", 10, until: 100, to: "bob"));

        Assert.Equal("", _shard.ChangesOf(Make.PostIt("next")));
    }
}
