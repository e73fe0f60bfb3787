using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Ada has 100 of her own, and an allowance of 30 from second 10 to second 20. Every chain is audited.</summary>
public sealed class ScheduledGrantTests : IDisposable
{
    private readonly TestShard _shard = Open().Have(TopUp("in", 100), Ahead("A", 30)).Next(3);

    public void Dispose() => _shard.Audit();

    [Fact]
    public void It_is_given_at_its_time_and_lapses_at_its_expiry()
    {
        Assert.Equal("", Did(Pay("early", 5)));
        Assert.IsType<Outcome.Repeated>(_shard.Do(Ahead("A", 30)));
        Assert.Equal(RefusalCode.TransactionConflict, _shard.Refusal(Ahead("A", 30, until: 21)));

        Assert.Equal("Given A 30", Changes(_shard.Next(10)));
        Assert.Equal("Drawn A 12", Did(Pay("job", 12)));
        Assert.Equal("Lapsed A 18 at 20", _shard.Next(25).Lapses());
    }

    [Fact]
    public void It_can_be_cancelled_replaced_or_posted_early_with_less()
    {
        _shard.Have(Ahead("B", 40), Ahead("C", 50), Make.VoidIt("A"), Ahead("D", 60) with { Replaces = Make.Id("B") });

        Assert.Equal("Given C 7", Did(new PostPending(Make.Id("C"), [new Amount(7)])));
        Assert.Equal("Given D 60", Changes(_shard.Next(10)));
        Assert.Contains("gave no grant", _shard.Against(End("A")), StringComparison.Ordinal);
    }

    [Fact]
    public void During_a_backlog_it_precedes_a_payment_a_posting_in_columns_and_a_post()
    {
        _shard.Have(Hold("estimate", 5), TopUp("in-bob", 9, "bob"), Ahead("B", 9, to: "bob")).Next(10, expire: false);

        Assert.Equal("Given A 30, Drawn A 5", Did(Make.PostIt("estimate")));
        Assert.IsType<Outcome.Applied>(_shard.Do(Columns(Pay("job", 4, from: "bob")), 0));
        Assert.EndsWith("Given B 9, Drawn B 4", Changes(_shard), StringComparison.Ordinal);
    }

    [Fact]
    public void It_precedes_an_earlier_scheduled_payment_of_its_holder()
    {
        _shard.Have(Pay("rent", 8) with { Pending = At(9) });

        Assert.Equal("Given A 30, Drawn A 8", Changes(_shard.Next(10)));
    }

    [Fact]
    public void One_that_has_expired_before_it_is_posted_lapses_at_once() =>
        Assert.Equal("Given A 30, Lapsed A 30", Changes(_shard.Next(25)));

    [Fact]
    public void During_a_backlog_the_older_grants_of_its_holder_lapse_before_it()
    {
        _shard.Have(Give("old", 8, until: 5), Hold("job", 5)).Next(25, expire: false);

        Assert.Equal("Lapsed old 3, Given A 30, Lapsed A 30", Did(Pay("late", 1)));
    }

    [Fact]
    public void Its_transfers_take_only_permanent_money()
    {
        _shard.Next(10);
        var plan = Make.Post("plan", Make.Move("ada", "sales", 101), Make.Move("promo", "ada", 50)) with
        {
            Pending = At(12),
            Expiries = [new(1, Make.At(30))],
        };

        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(plan));
        _shard.Have(TopUp("more", 1), plan);
        Assert.Equal("Given plan 50", Changes(_shard.Next(12)));
    }

    [Fact]
    public void Once_given_it_can_be_extended_and_reversed()
    {
        Assert.Contains("no grant yet", _shard.Against(Expire("A", 40)), StringComparison.Ordinal);

        _shard.Next(10).Have(Expire("A", 40)).Next(25);

        Assert.Equal("Drawn A 30", Did(Refund("back", "A")));
    }

    [Fact]
    public void During_a_backlog_a_change_gives_it_first()
    {
        _shard.Next(10, expire: false);

        Assert.Equal("Given A 30, Lapsed A 30", Did(End("A")));
    }

    [Fact]
    public void Requests_that_could_not_be_posted_rightly_are_refused()
    {
        _shard.Have(Hold("estimate", 5));

        Assert.Contains("after postAt", _shard.Against(Ahead("B", 1, until: 10)), StringComparison.Ordinal);
        Assert.Contains("in parts", _shard.Against(new CapturePending(Make.Id("c"), Make.Id("A"), [new(1)])), StringComparison.Ordinal);
        Assert.Contains("only another", _shard.Against(Ahead("B", 1) with { Replaces = Make.Id("estimate") }), StringComparison.Ordinal);
        Assert.Matches("normal side", _shard.Against(Give("B", 1, 20, "promo", "bank") with { Pending = At(10) }));
        _shard.MaxFormat = 12;
        Assert.Equal(new Outcome.Refused(StoreFeature.BeyondMaxFormat), _shard.Do(Ahead("B", 1)));
    }

    [Fact]
    public void No_debit_may_take_the_room_that_its_lapse_needs()
    {
        var all = Pay("all", UInt128.MaxValue - 29) with { PastOverdraft = true };

        Assert.Equal(RefusalCode.Overflow, _shard.Refusal(all));
        _shard.Have(Make.VoidIt("A"), all);
        Assert.Equal(RefusalCode.Overflow, _shard.Refusal(Ahead("B", 30)));
    }

    [Fact]
    public void No_refund_may_take_the_room_that_its_lapse_needs()
    {
        var fill = Make.Post("fill", Make.Move("bob", "promo", UInt128.MaxValue - 39)) with { PastOverdraft = true };
        _shard.Have(Give("spent", 10, until: 100), Pay("order", 10), fill);

        Assert.Equal(RefusalCode.Overflow, _shard.Refusal(Refund("back", "order")));
        Assert.Equal("Returned spent 9", Did(Refund("back", "order", 9)));
    }

    [Fact]
    public void It_counts_towards_the_grants_of_its_holder()
    {
        Assert.Equal(RefusalCode.LimitReached, _shard.Refusal(Several(Grant.MaxGrantsPerAccount)));
        _shard.Have(Several(Grant.MaxGrantsPerAccount - 1));
        Assert.Equal(RefusalCode.LimitReached, _shard.Refusal(Give("now", 1, until: 100)));

        static SubmitTransaction Several(int count) => Make.Post("many", [.. Enumerable.Repeat(Make.Move("promo", "ada", 1), count)]) with
        {
            Pending = At(10),
            Expiries = [.. Enumerable.Range(0, count).Select(i => new TransferExpiry(i, Make.At(100 + i)))],
        };
    }

    [Fact]
    public void A_state_gives_it_after_a_restart_from_its_snapshot()
    {
        var restored = SnapshotCodec.Decode(SnapshotCodec.Encode(_shard.State));

        restored.Commit(restored.Replay(BlockCodec.Decode(_shard.Next(10).Next(11).Blocks[^1])));

        Assert.Equal(SnapshotCodec.Encode(_shard.State), SnapshotCodec.Encode(restored));
    }

    [Fact]
    public void A_posting_that_gives_permanent_money_is_refused_and_the_auditor_reports_a_debit_before_it()
    {
        var now = Make.At(10);
        var permanent = new PendingPosted(now, Make.Id("A"), new([Make.Move("promo", "ada", 30)]))
        {
            Additions = new() { EffectiveAt = now },
        };
        var payment = new TransactionPosted(now, Make.Id("t"), new([Make.Move("ada", "sales", 1)]), default, null, null);

        Assert.Matches("grant changes", _shard.ReplayFaultOf([permanent]));
        Assert.Matches("grant changes", _shard.AuditFaultOf([permanent]));
        Assert.Matches("before its due grant", _shard.AuditFaultOf([payment]));
    }

    private static PendingTerms At(long start) => new() { PostAt = Make.At(start) };

    private static SubmitTransaction Ahead(string id, UInt128 amount, long until = 20, string to = "ada") =>
        Give(id, amount, until, to) with { Pending = At(10) };

    private static string Changes(TestShard shard, int first = 0) => string.Join(", ", shard.Draft.Effects.Skip(first)
        .SelectMany(effect => effect.Entry.Additions?.GrantChanges ?? Enumerable.Empty<GrantChange>())
        .Select(change => $"{change.Kind} {change.Transaction} {change.Amount}"));

    private string Did(Command command)
    {
        var first = _shard.Draft.EntryCount;
        return Changes(_shard.Have(command), first);
    }
}
