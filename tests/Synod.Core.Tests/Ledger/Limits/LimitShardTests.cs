using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.TestLedger;

namespace Synod.Ledger.Tests;

/// <summary>The account's own shard counts, as the home or as a participant. A may spend 100 a day.</summary>
public sealed class LimitShardTests : IDisposable
{
    private readonly TestLedger _ledger = WithFunds(1_000);

    public LimitShardTests()
    {
        _ledger[0].Have(Limit(100, account: A)).Calendar = LedgerCalendar.OfUtc;
        _ledger[1].Have(Make.Change(B, overdraft: "unlimited"));
        _ledger.Next();
    }

    private string Used => _ledger.Next()[0].Used(A);

    public void Dispose() => Assert.All(_ledger.Audits(), audit => audit.Finish());

    [Fact]
    public void The_home_counts_its_decision()
    {
        var more = Make.Post("more", Make.Move(A, B, 1));
        _ledger.Run(Make.Post("pay", Make.Move(A, B, 100)));

        Assert.False(_ledger[0].Exceeds(new DecideTransaction(more, _ledger.PrepareAll(more))).MayPass);
    }

    [Fact]
    public void A_leg_counts_while_it_is_held_and_an_abort_gives_it_back()
    {
        _ledger.Prepare(FromAfar("t", 70), 0);
        _ledger[0].Have(Make.Post("near", Make.Move(A, World, 10)));

        Assert.Equal(Make.Account(A), _ledger[0].Exceeds(Make.Post("may-pass", Make.Move(A, World, 90))).Held);
        Assert.False(_ledger[0].Exceeds(Leg(FromAfar("never", 91), 0)).MayPass);
        _ledger.Do(1, new AbortTransaction(Make.Id("t"), 1));
        _ledger.Next().SettleAll();
        Assert.Equal("10", Used);

        _ledger.Run(FromAfar("t", 70), attempt: 2);
        _ledger.Next().SettleAll();
        Assert.Equal("80", Used);
    }

    [Fact]
    public void A_smaller_commit_gives_back_the_rest_and_a_commit_after_midnight_counts_nothing()
    {
        _ledger.Run(FromAfar("r", 70) with { Pending = new PendingTerms(null) });
        _ledger.Run(FromAfar("s", 30) with { Pending = new PendingTerms(null) });
        _ledger.Next().Do(1, Make.PostIt("r", 1, 25));
        _ledger.Next().SettleAll();
        Assert.Equal("55", Used);

        _ledger.Next(Day)[0].Have(Make.Post("today", Make.Move(A, World, 100)));
        _ledger.Do(1, Make.PostIt("s", 1, 20));
        _ledger.Next().SettleAll();
        Assert.Equal("100", Used);
    }

    [Fact]
    public void A_leg_past_the_overdraft_passes_and_counts()
    {
        _ledger.Prepare(Leg(FromAfar("t", 150), 0) with { PastOverdraft = true }, 0);

        Assert.Equal("150", Used);
    }

    /// <summary>A payment of A that the shard of B decides.</summary>
    private static SubmitTransaction FromAfar(string id, UInt128 amount) => Make.Post(id, Make.Move(B, World, 1), Make.Move(A, B, amount));
}
