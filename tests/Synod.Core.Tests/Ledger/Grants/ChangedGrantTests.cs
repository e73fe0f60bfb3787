using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Changes of an expiry, charges and debts. Every chain is replayed, and audited at the end.</summary>
public sealed class ChangedGrantTests : IDisposable
{
    private readonly TestShard _shard = Open();

    public void Dispose() => _shard.Audit();

    [Fact]
    public void A_plan_that_is_ended_and_a_pack_that_is_extended_charged_back_and_restored()
    {
        const long January = 100, March = 300, June = 600;
        Assert.Equal("K 200/0, P 100/0, = 270", _shard.Have(Owe(30), Give("P", 100, March), Give("K", 200, January)).Wallet());
        Assert.Equal("P 100/0, K 200/0, = 270", _shard.Next(50).Have(Expire("K", June)).Next(January).Wallet());
        Assert.Equal("P 0/100, K 20/180, = 270", _shard.Have(Hold("job", 280)).Wallet());
        Assert.Equal("P 0/100, K 20/180, = 270", _shard.Next(110).Have(End("P")).Wallet());

        Assert.Equal("Drawn P 60", _shard.Next(120).ChangesOf(Make.PostIt("job", 60)));
        Assert.Equal("Lapsed P 40 at 120", _shard.Lapses());
        Assert.Equal("K 150/0, = 120", _shard.Have(Pay("order", 50)).Wallet());
        Assert.Equal("Drawn K 200", _shard.ChangesOf(ChargeBack("dispute", "K")));
        Assert.Equal("= -80", _shard.Wallet());

        Assert.Equal("Returned K 50", _shard.ChangesOf(Refund("back", "order")));
        Assert.Equal("= -30", _shard.Wallet());
        Assert.Equal("Returned P 60", _shard.Next(130).ChangesOf(Refund("sorry", "job")));
        Assert.Equal("Lapsed P 60 at 130", _shard.Lapses());
        Assert.Equal("Returned K 200", _shard.ChangesOf(Refund("won", "dispute")));
        Assert.Equal("K 200/0, = 170", _shard.Wallet());
    }

    [Fact]
    public void A_debt_withholds_nothing_from_a_grant_and_permanent_money_stays_within_the_overdraft()
    {
        _shard.Have(Owe(30), Give("A", 50, until: 100));

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("more", 51)));
        Assert.IsType<Outcome.Applied>(_shard.Do(Columns(Pay("some", 40)), 0));
        Assert.Equal("A 0/10, = -20", _shard.Have(Hold("rest", 10)).Wallet());
        Assert.Equal("= -30", _shard.Have(Make.PostIt("rest")).Wallet());
    }

    [Fact]
    public void An_end_lapses_in_its_block_ignores_freezes_and_is_final()
    {
        _shard.Have(Give("A", 30, until: 100), Pay("order", 10), Make.Change("ada", status: AccountStatus.Frozen)).Next(50);

        Assert.Equal("Lapsed A 20 at 50", _shard.Have(End("A")).Lapses());
        _shard.Next(60);
        Assert.Null(_shard.State.NextExpiry);
        Assert.All([End("A"), Expire("A", 55)], retry => Assert.IsType<Outcome.Repeated>(_shard.Do(retry)));
        Assert.Contains("Give a new grant", _shard.Against(Expire("A", 100)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_change_wins_and_sets_the_next_expiry()
    {
        _shard.Have(Give("A", 30, until: 100), Expire("A", 300)).Next(3);
        Assert.Equal((Make.At(300), Make.At(100)), (_shard.State.NextExpiry, GrantOfAda().OriginalExpiresAt));
        Assert.IsType<Outcome.Repeated>(_shard.Do(Expire("A", 300)));

        _shard.Have(Expire("A", 100)).Next(4);
        Assert.Equal((Make.At(100), null), (_shard.State.NextExpiry, GrantOfAda().OriginalExpiresAt));
        Assert.Equal("Lapsed A 30 at 40", _shard.Have(Expire("A", 40)).Next(45).Lapses());

        Grant GrantOfAda() => Assert.Single(_shard.State.GrantsOf(Make.Account("ada")));
    }

    [Fact]
    public void A_change_selects_the_unexpired_grants_of_a_transaction_or_those_of_one_account()
    {
        var three = Make.Post("t", Make.Move("promo", "ada", 1), Make.Move("promo", "ada", 2), Make.Move("promo", "bob", 3));
        _shard.Have(three with { Expiries = [new(0, Make.At(10)), new(1, Make.At(100)), new(2, Make.At(100))] }).Next(20, expire: false);

        _shard.Have(Expire("t", 200), Expire("t", 300) with { Account = Make.Account("bob") });

        Assert.Equal("Lapsed t 1 at 10", _shard.Lapses());
        Assert.Equal("", _shard.Next(199).Lapses());
        Assert.Equal("Lapsed t 2 at 200, Lapsed t 3 at 300", _shard.Next(300).Lapses());
    }

    [Fact]
    public void Grants_that_get_the_same_expiry_stay_apart()
    {
        var two = Make.Post("t", Make.Move("promo", "ada", 1), Make.Move("promo", "ada", 2));
        _shard.Have(two with { Expiries = [new(0, Make.At(200)), new(1, Make.At(100))] }, Expire("t", 200));

        Assert.Equal("Drawn t 2, Drawn t 1", _shard.ChangesOf(Pay("order", 3)));
        Assert.Equal("t 2/0, t 1/0, = 3", _shard.Next(150).Have(Refund("back", "order")).Wallet());
    }

    [Theory]
    [InlineData(300, 200, "")]
    [InlineData(300, 400, "Lapsed A 30 at 400")]
    [InlineData(50, 60, "Lapsed A 30 at 60")]
    [InlineData(50, 200, "Lapsed A 30 at 200")]
    public void A_refund_follows_the_new_expiry_of_a_spent_grant(long expiry, long refunded, string lapses)
    {
        _shard.Have(Give("A", 30, until: 100), Pay("order", 30)).Next(3).Have(Expire("A", expiry));

        Assert.Equal(lapses, _shard.Next(refunded).Have(Refund("back", "order")).Lapses());
    }

    [Fact]
    public void A_change_that_cannot_be_made_names_the_alternative()
    {
        _shard.Have(Give("A", 30, until: 100), TopUp("plain", 1));

        Assert.Equal(RefusalCode.TransactionNotFound, _shard.Refusal(End("none")));
        Assert.EndsWith("gave no grant.", _shard.Against(End("plain")), StringComparison.Ordinal);
        Assert.EndsWith("to 'bob'.", _shard.Against(End("A") with { Account = Make.Account("bob") }), StringComparison.Ordinal);
        Assert.Contains("use \"now\"", _shard.Against(Expire("A", 1)), StringComparison.Ordinal);
        Assert.All(
            [End("A") with { ExpiresAt = Make.At(9) }, End("A") with { Id = default }, End("A") with { Account = default(AccountId) },
                Expire("A", -1)],
            change => Assert.NotNull(CommandSyntax.Problem(change)));
        Assert.Equal(RefusalCode.LedgerSealed, _shard.Have(new ChangeShardState(LedgerState.Sealed, 1)).Refusal(End("A")));
    }

    [Fact]
    public void A_charge_takes_no_other_grant_and_is_repaid_first_and_once_even_after_the_expiry()
    {
        _shard.Have(Give("A", 30, until: 100), Give("B", 20, until: 900), Pay("order", 25));

        Assert.Contains("Add pastOverdraft", _shard.Against(Refund("dispute", "A", 20)), StringComparison.Ordinal);
        Assert.Equal("B 20/0, = 5", _shard.Have(ChargeBack("dispute", "A", 20)).Wallet());
        Assert.Equal("B 20/0, = 15", _shard.Next(200).Have(Refund("r1", "order", 10)).Next(201).Wallet());
        Assert.Equal("Lapsed A 10 at 201", _shard.Have(Refund("r2", "order")).Lapses());
        Assert.Equal("B 20/0, = 20", _shard.Wallet());
    }

    [Fact]
    public void In_format_12_a_void_repays_the_charge_of_a_reserved_grant()
    {
        _shard.MaxFormat = 12;
        _shard.Have(Give("A", 30, until: 100), Hold("job", 30), ChargeBack("dispute", "A", 20));

        Assert.Equal("A 0/30, = 10", _shard.Wallet());
        Assert.Equal("A 10/0, = 10", _shard.Have(Make.VoidIt("job")).Wallet());
    }

    [Fact]
    public void A_reversal_without_amounts_leaves_out_an_expired_grant_and_its_retry_is_recognized()
    {
        _shard.Have(TopUp("top-up", 10), SaleWithPoints(), Give("A", 5, until: 100)).Next(100);

        Assert.Contains("Pass 0", _shard.Against(ChargeBack("r", "sale", 10, 1)), StringComparison.Ordinal);
        Assert.Equal("= 10", _shard.Have(Refund("r", "sale")).Wallet());
        Assert.IsType<Outcome.Repeated>(_shard.Do(Refund("r", "sale")));
        Assert.All(["sale", "A"], id => Assert.Contains("Nothing is left", _shard.Against(ChargeBack("x", id)), StringComparison.Ordinal));
    }

    [Fact]
    public void A_transaction_gives_with_one_transfer_and_draws_with_another()
    {
        Assert.Equal("Drawn A 10, Given sale 1", _shard.Have(Give("A", 50, until: 100)).ChangesOf(SaleWithPoints()));

        Assert.IsType<Outcome.Repeated>(_shard.Do(SaleWithPoints()));
        Assert.Equal(RefusalCode.TransactionConflict, _shard.Refusal(SaleWithPoints() with { Expiries = null }));
        Assert.Equal("Returned A 10, Drawn sale 1", _shard.ChangesOf(Refund("back", "sale")));
    }

    private static SubmitTransaction Owe(UInt128 amount) => Pay("debt", amount) with { PastOverdraft = true };

    private static SubmitTransaction SaleWithPoints() =>
        Make.Post("sale", Make.Move("ada", "sales", 10), Make.Move("promo", "ada", 1)) with { Expiries = [new(1, Make.At(100))] };
}
