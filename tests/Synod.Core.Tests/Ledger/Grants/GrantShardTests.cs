using static Synod.Ledger.Tests.TestLedger;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Only a transaction's home gives and draws.</summary>
public sealed class GrantShardTests : IDisposable
{
    private readonly TestLedger _ledger = WithFunds(10);

    public GrantShardTests()
    {
        _ledger[0].Have(Give("A", 30, until: 100, to: A, from: World));
        _ledger.Next();
    }

    public void Dispose() => Assert.All(_ledger.Audits(), audit => audit.Finish());

    [Fact]
    public void The_home_draws_for_a_payment_to_another_shard()
    {
        _ledger.Run(Make.Post("pay", Make.Move(A, B, 35)));
        _ledger.Next().SettleAll();

        Assert.Equal("Drawn A 30", Describe(_ledger[0].Find(Make.Id("pay"))!.Creation));
        Assert.Equal(("= 5", "= 35"), (_ledger[0].Wallet(A), _ledger[1].Wallet(B)));
    }

    [Fact]
    public void A_participant_takes_only_permanent_money_for_a_reversal_and_lapses_first()
    {
        var eleven = Make.Post("t", Make.Move(B, C, 1), Make.Move(A, B, 11));

        Assert.Equal(RefusalCode.InsufficientFunds, _ledger[0].Refusal(LegOfReversal(eleven)));
        _ledger[0].Next(100, expire: false);
        _ledger.Prepare(eleven with { Transfers = [eleven.Transfers[0], Make.Move(A, B, 10)] }, 0);
        Assert.Equal("Lapsed A 30 at 100", _ledger[0].Lapses());
    }

    [Fact]
    public void A_bound_on_another_shard_moves_the_home_so_the_payment_is_refused()
    {
        var pay = Make.Post("pay", Make.Move(A, B, 10)) with { Bounds = [new Bound(Make.Account(B), AtMost: Make.Units(100))] };
        var home = Legs.HomeOf(pay.Transfers, pay.Formulas, pay.Bounds, new ShardLayout(Count));
        Assert.Equal(1, home);

        Assert.Equal(RefusalCode.AgainstGrant, _ledger[0].Refusal(Leg(pay, 0) with { Home = home }));

        // Stored blocks have such legs, and must still be replayed and audited. A leg's entry does not show whether it is a reversal's.
        var vote = _ledger.Prepare(LegOfReversal(pay) with { Home = home }, 0);
        _ledger.Do(home, new DecideTransaction(pay, Agree(pay.Transfers, 1, vote)));
        _ledger.Next().SettleAll();

        Assert.Equal(("A 30/0, = 30", "= 10"), (_ledger[0].Wallet(A), _ledger[1].Wallet(B)));
    }

    [Fact]
    public void A_held_leg_keeps_its_permanent_money_from_the_homes_payments()
    {
        _ledger.Prepare(LegOfReversal(Make.Post("t", Make.Move(B, C, 1), Make.Move(A, B, 10))), 0);

        Assert.Equal(RefusalCode.InsufficientFunds, _ledger[0].Refusal(Refund("cash", "funds", 1)));
        Assert.Equal("Drawn A 30", _ledger[0].ChangesOf(Make.Post("pay", Make.Move(A, World, 30))));
    }

    [Fact]
    public void A_leg_that_lowers_a_debt_may_pass_on_the_rest_and_the_audit_agrees()
    {
        _ledger[0].Have(Make.Post("debt", Make.Move(A, World, 45)) with { PastOverdraft = true }, Give("B", 7, 100, to: A, from: World));

        Assert.Equal(RefusalCode.InsufficientFunds, _ledger[0].Refusal(PassOn("t", 20)));
        _ledger.Prepare(PassOn("t", 15), 0);
        Assert.Null(_ledger[0].Draft.Feature);
        _ledger.Prepare(PassOn("u", 16), 0);
        Assert.Equal(StoreFeature.LoweredDebt, _ledger[0].Draft.Feature);
        Assert.Equal("B 7/0, = 2", _ledger[0].Wallet(A));

        static PrepareTransaction PassOn(string id, UInt128 amount) =>
            LegOfReversal(Make.Post(id, Make.Move(B, A, 20), Make.Move(A, B, amount)));
    }

    [Fact]
    public void Both_accounts_of_a_grant_are_on_the_home()
    {
        var away = Give("away", 5, until: 100, to: B, from: World);
        var fromAway = Make.Post("from", Make.Move(World, B, 5), Make.Move(B, A, 5)) with { Expiries = [new(1, Make.At(100))] };
        var funded = Make.Post("funded", Make.Move(World, A, 5), Make.Move(World, B, 5)) with { Expiries = [new(0, Make.At(100))] };

        Assert.All([away, fromAway], grant => Assert.Equal(
            RefusalCode.AgainstGrant, _ledger[0].Refusal(new DecideTransaction(grant, _ledger.PrepareAll(grant)))));
        Assert.Equal("Given funded 5", _ledger[0].ChangesOf(new DecideTransaction(funded, _ledger.PrepareAll(funded))));
    }

    private static PrepareTransaction LegOfReversal(SubmitTransaction transfers) => Leg(transfers, 0) with { IsReversal = true };
}
