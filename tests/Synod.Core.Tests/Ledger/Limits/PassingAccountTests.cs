namespace Synod.Ledger.Tests;

/// <summary>Ada pays through a team's account, which has a daily cap of 50, no money and no overdraft.</summary>
public class PassingAccountTests
{
    private static readonly AccountId Team = Make.Account("team");

    [Fact]
    public void Reservations_and_payments_pass_through_it_up_to_its_cap()
    {
        var shard = Open().Have(Chat("a", 20, 20), Chat("b", 20, 20), Chat("paid", 5, 5) with { Pending = null });
        Assert.Equal(StoreFormats.WithPassingAccounts, shard.Draft.Feature?.Format);
        shard.Exceeds(Chat("c", 20, 20));

        shard.Have(Post("a", 3, 3), new VoidPending(Make.Id("b")));

        Assert.Equal("8", shard.Used("team"));
    }

    [Fact]
    public void It_needs_funds_without_a_limit_or_if_less_comes_in()
    {
        var shard = Open();
        AssertLacksFunds(shard, Chat("uneven", 19, 20));

        AssertLacksFunds(shard.Have(Limits.Limit(null, account: "team")), Chat("unlimited", 20, 20));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_grant_does_not_make_up_for_what_is_taken_out(bool isScheduled)
    {
        var spendsAndGets = Make.Post("t", Make.Move("team", "usage", 10), Make.Move("promo", "team", 10)) with
        {
            Expiries = [new(1, Make.At(100))],
            Pending = isScheduled ? new(null) { PostAt = Make.At(50) } : null,
        };

        AssertLacksFunds(Open(), spendsAndGets);
    }

    [Fact]
    public void A_restored_grant_does_not_make_up_for_what_is_taken_out()
    {
        var shard = Open().Have(
            Wallets.Give("plan", 10, until: 100, to: "team"), Chat("a", 10, 10) with { Pending = null }, Wallets.Pay("b", 10, "team"));

        AssertLacksFunds(shard.Next(4), Make.Reverse("undo", "a"));
    }

    [Fact]
    public void Nothing_takes_more_out_than_it_has_brought_in()
    {
        var shard = Open().Have(Chat("a", 20, 20));

        AssertLacksFunds(shard, Post("a", 3, 4));
        AssertLacksFunds(shard, Capture("part", "a", 0, 1));
        AssertLacksFunds(shard, Chat("bill", 3, 4).Instead("a") with { Pending = null });
        AssertLacksFunds(shard, Chat("lower", 4, 3).Instead("a"));
        shard.Have(Chat("lower", 4, 4).Instead("a"));
        AssertLacksFunds(shard, Post("lower", 3, 4));
    }

    [Fact]
    public void A_capture_may_take_what_an_earlier_one_has_brought()
    {
        var shard = Open().Have(Chat("a", 20, 20), Chat("b", 20, 20), Capture("in-1", "a", 5, 0), Capture("out-1", "a", 0, 3));

        AssertLacksFunds(shard, Post("b", 0, 2));
        AssertLacksFunds(shard, Post("a", 0, 3));
        shard.Have(Post("a", 0, 2)).Next(4);
    }

    [Fact]
    public void A_store_that_must_stay_readable_for_older_programs_refuses_it()
    {
        var shard = Open();
        shard.Draft.MaxFormat = StoreFormats.OldestWritten;

        AssertLacksFunds(shard, Chat("a", 20, 20));
    }

    [Fact]
    public void The_auditor_refuses_a_post_that_takes_more_out_than_it_brings_in()
    {
        var shard = Open().Have(Chat("a", 20, 20));
        shard.Commit();

        Assert.Null(shard.AuditFaultOf([Posted(3, 3)]));
        Assert.Contains("takes more from 'team'", shard.AuditFaultOf([Posted(3, 4)]), StringComparison.Ordinal);

        static PendingPosted Posted(ulong into, ulong outOf) => new(Make.At(3), Make.Id("a"), new(Chat("a", into, outOf).Transfers));
    }

    [Fact]
    public void The_auditor_lets_only_even_reservations_pass_and_only_through_a_limit()
    {
        // The payment begins the day, which the forged entries need.
        var shard = Open().Have(Chat("paid", 1, 1) with { Pending = null });
        shard.Commit();

        Assert.Null(shard.AuditFaultOf([Reserved(20, 20)]));
        Assert.Contains("'team' passes its overdraft", shard.AuditFaultOf([Reserved(19, 20)]), StringComparison.Ordinal);

        shard.Next(4).Have(Limits.Limit(null, account: "team")).Commit();
        Assert.Contains("'team' passes its overdraft", shard.AuditFaultOf([Reserved(20, 20)]), StringComparison.Ordinal);

        static TransactionReserved Reserved(ulong into, ulong outOf) =>
            new(Make.At(4), Make.Id("a"), new TransferList(Chat("a", into, outOf).Transfers), default, null, null);
    }

    private static TestShard Open()
    {
        var shard = Limits.OpenLimited();
        var asset = shard.Draft.AccountOf(Make.Account("ada")).Account.Asset;
        return shard.Have(new OpenAccount(Team, asset), new OpenAccount(Make.Account("usage"), asset), Limits.Limit(50, account: "team"));
    }

    private static SubmitTransaction Chat(string id, ulong into, ulong outOf) => new(
        Make.Id(id), new Transfer(Make.Account("ada"), Team, new Amount(into)), new Transfer(Team, Make.Account("usage"), new(outOf)))
    {
        Pending = new PendingTerms(null),
    };

    private static PostPending Post(string id, ulong into, ulong outOf) => new(Make.Id(id), [new(into), new(outOf)]);

    private static CapturePending Capture(string id, string of, ulong into, ulong outOf) =>
        new(Make.Id(id), Make.Id(of), [new(into), new(outOf)]);

    private static void AssertLacksFunds(TestShard shard, Command command) =>
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<Outcome.Refused>(shard.Do(command)).Why.Code);
}
