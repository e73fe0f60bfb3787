using FsCheck.Fluent;

namespace Synod.Ledger.Tests;

/// <summary>Reservations that are due but have no expiry entry yet. If there are many, each block expires a portion.</summary>
public class ExpiryTests
{
    private readonly TestShard _shard = new TestShard().Have(Make.Open("world", "unlimited"), Make.Open("a"), Make.Open("b"));

    [Fact]
    public void A_portion_expires_before_the_commands_and_the_rest_in_later_blocks()
    {
        Reserve("a", 10);
        _shard.Commit();
        var portions = new List<int>();
        for (var second = 20; _shard.State.NextExpiry is not null; second++)
        {
            _shard.Next(second, expire: false);
            portions.Add(_shard.Draft.ExpireDue(4));
            _shard.Have(Make.Post($"after{second}", Make.Move("world", "b", 1))).Commit();
        }

        Assert.Equal([4, 4, 2], portions);
        Assert.Equal(default, _shard.Totals("a").DebitsPending);
    }

    [Theory]
    [InlineData(false, 1, 1)]
    [InlineData(false, 2, 3)]
    [InlineData(false, 10, 10)]
    [InlineData(true, 4, 7)]
    public void A_command_has_no_more_expire_than_it_needs_and_as_much_again(bool isInColumns, ulong amount, int expired)
    {
        Reserve("a", 10);
        _shard.Next(20, expire: false);
        Assert.IsType<Outcome.Applied>(Do(Make.Post("t", Make.Move("a", "world", amount)), isInColumns));
        Assert.Equal(expired + 1, _shard.Draft.EntryCount);
        _shard.Commit();
    }

    [Fact]
    public void A_hold_has_expire_what_is_in_its_way_too()
    {
        Reserve("a", 3);
        _shard.Next(20, expire: false).Have(Make.Reserve("t", 5, Make.Move("a", "world", 3)));
        Assert.Equal(Make.Units(3), _shard.Totals("a").DebitsPending);
        _shard.Commit();
    }

    [Fact]
    public void Due_reservations_do_not_expire_for_a_command_that_they_cannot_fund()
    {
        // Both reservations are due, but expiring them cannot cover 6: "in" credits the account, and "out" frees too little.
        _shard.Have(
            Make.Post("fund", Make.Move("world", "a", 5)),
            Make.Reserve("in", 1, Make.Move("world", "a", 100)),
            Make.Reserve("out", 1, Make.Move("a", "world", 2)));
        _shard.Next(20, expire: false);
        Assert.Equal(RefusalCode.InsufficientFunds, _shard.Refusal(Make.Post("t", Make.Move("a", "world", 6))));
        Assert.True(_shard.Draft.IsEmpty);
        _shard.Have(Make.Post("t", Make.Move("a", "world", 4)));
        Assert.Equal("out", Assert.IsType<PendingExpired>(_shard.Draft.Effects[0].Entry).Id.Value);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_scheduled_payment_in_a_backlog_is_posted_for_a_payee_who_needs_it(bool isInColumns)
    {
        _shard.Have(Schedule("salary", "a", 10), Schedule("bonus", "a", 10), Schedule("later", "a", 30)).Next(20, expire: false);

        Assert.IsType<Outcome.Applied>(Do(Make.Post("rent", Make.Move("a", "b", 10)), isInColumns));
        Assert.Equal("salary", Assert.IsType<PendingPosted>(_shard.Draft.Effects[0].Entry).Id.Value);
        Assert.Equal(2, _shard.Draft.EntryCount);

        var tooMuch = Assert.IsType<Outcome.Refused>(Do(Make.Post("car", Make.Move("a", "b", 11)), isInColumns));
        Assert.Equal(RefusalCode.InsufficientFunds, tooMuch.Why.Code);
        _shard.Commit();
    }

    [Fact]
    public void A_scheduled_payment_in_a_backlog_is_posted_for_its_refund()
    {
        _shard.Have(Schedule("salary", "a", 10), Schedule("later", "a", 30)).Next(20, expire: false);

        Assert.Equal(RefusalCode.NotPosted, _shard.Refusal(Make.Reverse("early", "later")));
        _shard.Have(Make.Reverse("refund", "salary")).Commit();
        Assert.Equal(Make.Units(10), _shard.Totals("a").DebitsPosted);
    }

    [Fact]
    public void A_command_that_needs_more_than_a_portion_waits_for_the_next_blocks_and_nobody_else_does()
    {
        Reserve("a", 10);
        var blocks = 0;
        var isDone = false;
        while (!isDone)
        {
            _shard.Next(20, expire: false);
            _shard.Draft.ExpireDue(2);
            isDone = _shard.Draft.TryExecute(Make.Post("all", Make.Move("a", "world", 10)), _shard.History, default, out var outcome);
            Assert.Equal(isDone, outcome is Outcome.Applied);
            _shard.Have(Make.Post($"other{++blocks}", Make.Move("world", "b", 1)));
        }

        Assert.Equal(3, blocks);
        _shard.Commit();
    }

    [Fact]
    public void Every_command_comes_to_the_same_whether_all_that_is_due_expires_first_or_only_what_is_in_its_way()
    {
        var expired = 0;
        Prop.ForAll(Steps.Arbitrary, steps => expired += Live(steps)).AssertHolds(cases: 200);
        Assert.NotEqual(0, expired);
    }

    /// <returns>How many reservations were expired early because they blocked a command.</returns>
    private static int Live(Step[] steps)
    {
        var (all, some) = (new TestShard().Next(2), new TestShard().Next(2));
        var expired = 0;
        foreach (var step in steps)
        {
            if (step is Step.Do(var command))
            {
                Assert.Equal(Name(all.Do(command)), Name(some.Do(command)));
            }
            else if (step is Step.Commit(var seconds))
            {
                expired += some.Draft.Effects.Count(effect => effect.Entry is PendingExpired);
                var next = (all.Draft.Timestamp.Microseconds / 1_000_000) + seconds + 1;
                all.Next(next);
                some.Next(next, expire: false);
            }
        }

        some.Draft.ExpireDue();
        all.Commit();
        some.Commit();
        Assert.Equal(all.State.Accounts.Select(a => (a.Id, a.Totals)), some.State.Accounts.Select(a => (a.Id, a.Totals)));
        Assert.Equal(all.State.NextExpiry, some.State.NextExpiry);
        return expired;
    }

    private static SubmitTransaction Schedule(string id, string payee, long second) =>
        Make.Post(id, Make.Move("world", payee, 10)) with { Pending = new PendingTerms { PostAt = Make.At(second) } };

    private static string Name(Outcome outcome) => outcome is Outcome.Refused refused ? refused.Why.Detail : outcome.GetType().Name;

    /// <summary>Funds an account with <c>count</c> units, and reserves each unit separately for ten seconds.</summary>
    private void Reserve(string account, int count)
    {
        _shard.Have(Make.Post("fund", Make.Move("world", account, (UInt128)count)));
        for (var i = 0; i < count; i++)
        {
            _shard.Have(Make.Reserve($"r{i}", 10, Make.Move(account, "world", 1)));
        }
    }

    private Outcome Do(SubmitTransaction command, bool isInColumns) =>
        isInColumns ? _shard.Do(BulkTransactions.ToBatch([command]), 0) : _shard.Do(command);
}
