using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Ada has scheduled her rent of 30 for second 10, and is frozen at second 3. Every chain is replayed and audited.</summary>
public sealed class FreezeTests : IDisposable
{
    private static readonly ChangeAccount Freeze = Make.Change("ada", status: AccountStatus.Frozen);
    private static readonly ChangeAccount Unfreeze = Make.Change("ada", status: AccountStatus.Open);

    private readonly TestShard _shard = Open().Have(TopUp("in", 100), Scheduled(Pay("rent", 30))).Next(3).Have(Freeze);

    private Amount Paid => _shard.Totals("ada").DebitsPosted;

    public void Dispose() => _shard.Audit();

    [Fact]
    public void A_scheduled_payment_waits_without_a_timer_and_posts_for_its_date_when_the_freeze_ends()
    {
        _shard.Next(20).Next(21);
        Assert.Equal(Amount.Zero, Paid);
        Assert.Null(_shard.State.NextExpiry);
        Assert.Null(SnapshotCodec.Decode(SnapshotCodec.Encode(_shard.State)).NextExpiry);

        _shard.Have(Unfreeze).Next(22);

        var posted = Assert.IsType<PendingPosted>(Assert.Single(_shard.Draft.Effects).Entry);
        Assert.Equal((Make.At(10), Make.Units(30)), (posted.EffectiveAt, Paid));
    }

    [Fact]
    public void No_other_command_posts_it_on_the_way()
    {
        _shard.Next(20, expire: false).Have(Pay("seized", 70) with { PastFreeze = true });

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Pay("more", 1) with { PastFreeze = true }));
        _shard.Have(TopUp("bounded", 1) with { Bounds = [new(Make.Account("ada"), Make.Units(0), null)] }).Next(21);
        Assert.Equal(Make.Units(70), Paid);
    }

    [Theory]
    [InlineData("void", 0u)]
    [InlineData("post", 20u)]
    [InlineData("capture", 5u)]
    public void A_client_may_end_it_after_its_date(string how, uint paid)
    {
        Command end = how switch
        {
            "void" => Make.VoidIt("rent"),
            "post" => Make.PostIt("rent", paid),
            _ => new CapturePending(Make.Id("part"), Make.Id("rent"), [Make.Units(paid)]),
        };

        _shard.Next(20).Next(21).Have(end).Next(22);

        Assert.Equal(Make.Units(paid), Paid);
    }

    [Fact]
    public void It_cannot_be_replaced_after_its_date_or_voided_after_the_freeze()
    {
        Assert.Equal(RefusalCode.NotReplaceable, _shard.Next(20).Refusal(Pay("less", 1).Instead("rent") with { PastFreeze = true }));
        Assert.Equal(RefusalCode.AlreadyPosted, _shard.Have(Unfreeze).Refusal(Make.VoidIt("rent")));
    }

    [Fact]
    public void Income_still_posts_and_timeouts_still_release()
    {
        var sale = Make.Post("sale", Make.Move("bank", "ada", 50), Make.Move("ada", "sales", 2));

        _shard.Have(Unfreeze, Scheduled(sale), Hold("card", 10, timeout: 5), Freeze).Next(20);

        Assert.Equal((Make.Units(2), Make.Units(30)), (Paid, _shard.Totals("ada").DebitsPending));
    }

    [Fact]
    public void A_debit_normal_account_pays_by_its_credits()
    {
        _shard.Have(
            new OpenAccount(Make.Account("till"), Make.Usd) { NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            Scheduled(Make.Post("out", Make.Move("bank", "till", 7))), Scheduled(Make.Post("takings", Make.Move("till", "bank", 9))),
            Make.Change("till", status: AccountStatus.Frozen));

        var totals = _shard.Next(20).Totals("till");

        Assert.Equal((Make.Units(9), Amount.Zero), (totals.DebitsPosted, totals.CreditsPosted));
    }

    [Fact]
    public void The_posting_that_an_older_leader_made_despite_the_freeze_is_replayed()
    {
        _shard.Next(20);
        Assert.True(_shard.State.TryGetPending(Make.Id("rent"), out var rent));

        Assert.Null(_shard.Draft.Overlay.Stage(_shard.Draft.Overlay.ReservationRules.EndOfDue(rent)));
        Assert.Null(_shard.Draft.Overlay.StagedFeature);
    }

    private static SubmitTransaction Scheduled(SubmitTransaction payment) =>
        payment with { Pending = new PendingTerms { PostAt = Make.At(10) } };
}
