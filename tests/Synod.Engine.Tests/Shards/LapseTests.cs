using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The leader's loop with grants that are due.</summary>
public class LapseTests
{
    private static readonly ReverseTransaction Reversal = new(TransactionId.Parse("undo"), TransactionId.Parse("job"));
    private static readonly SubmitTransaction Replacement = Pay("right", "a", "b", 1);

    [Fact]
    public async Task A_backlog_of_lapses_leaves_room_for_payments_and_no_expired_credit_is_spent()
    {
        const int Count = 90;
        await using var machine = new Machine { Options = new ShardOptions { ExpiriesPerBlock = 2 } };
        var server = await machine.StartWithBankAsync();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1));
        Command[] grants = [.. Enumerable.Range(0, Count).Select(i => Give($"g{i}", "a", expiry)), Give("last", "d", expiry)];
        Assert.All(await server.SubmitAsync(Bank, grants, default), result => Assert.IsType<CommandResult.Done>(result));
        machine.Time.Advance(TimeSpan.FromMinutes(2));

        var results = await server.SubmitAsync(Bank, [Pay("late", "d", "c", 1), Pay("other", "world", "b", 1)], default);
        await Simulated.RunUntilIdleAsync();

        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<CommandResult.Refused>(results[0]).Why.Code);
        var blocks = new List<Block>();
        for (var height = 1UL; await server.RunAsync(Bank, new FindBlock(0, height), default) is { } block; height++)
        {
            blocks.Add(BlockCodec.Decode(block));
        }

        Assert.Equal(Count + 1, blocks.Sum(block => block.Entries.Count(entry => entry.IsLapse)));
        Assert.InRange(Assert.IsType<CommandResult.Done>(results[1]).Place.Height, 1UL, (ulong)blocks.Count - 1);
        var lapse = (TransactionEntry)blocks[^1].Entries[0];
        Assert.Equal(lapse, (await server.RunAsync(Bank, new FindTransaction(lapse.Id), default))?.Creation);
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(40, true)]
    public async Task A_backlog_is_a_trouble_only_if_it_lasts_and_until_it_is_gone(int seconds, bool isTrouble)
    {
        await using var machine = new Machine { Options = Patient with { ExpiriesPerBlock = 1 } };
        var server = await machine.StartWithBankAsync();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1));
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, seconds).Select(i => Give($"g{i}", "a", expiry))], default);
        var seen = new HashSet<BackgroundWork>();
        machine.Stores[0].AfterWrite = (_, _) =>
        {
            machine.Time.Advance(TimeSpan.FromSeconds(1));
            seen.UnionWith(server.Troubles.Select(trouble => trouble.Work));
        };

        machine.Time.Advance(TimeSpan.FromMinutes(5));
        await Simulated.RunUntilIdleAsync();

        Assert.Equal((isTrouble, "0"), (seen.Contains(BackgroundWork.Expiry), await server.BalanceAsync("a")));
        Assert.Empty(server.Troubles);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_lapses_of_a_refused_batch_or_of_a_preview_are_posted_once(bool isPreview)
    {
        const int Count = 30;
        await using var machine = new Machine { Options = new ShardOptions { ExpiriesPerBlock = 2 } };
        var server = await machine.StartWithBankAsync();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1));
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, Count).Select(i => Give($"g{i}", "a", expiry))], default);
        machine.Time.Advance(TimeSpan.FromMinutes(2));

        Command[] batch = [Give("new", "a", Timestamp.Max), Pay("spend", "a", "c", 2)];
        var results = await server.SubmitBatchAsync(Bank, batch, atomic: true, isPreview, default);
        await Simulated.RunUntilIdleAsync();

        var why = Assert.IsType<CommandResult.Refused>(results[0]).Why;
        Assert.Equal((RefusalCode.InsufficientFunds, 1), (why.Code, why.Item));
        var view = (await server.RunAsync(Bank, new FindAccount(AccountId.Parse("a")), default))!;
        Assert.Equal((new Amount(Count), new Amount(Count)), (view.Account.Totals.CreditsPosted, view.Account.Totals.DebitsPosted));
        Assert.Empty(view.Grants);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_batch_cannot_reverse_and_replace_a_payment_from_an_expired_grant(bool paysFirst, bool isPreview)
    {
        await using var machine = new Machine();
        var server = await StartWithPaidJobAsync(machine, minutesLater: 2);
        Command[] batch = paysFirst ? [Replacement, Reversal] : [Reversal, Replacement];

        var results = await server.SubmitBatchAsync(Bank, batch, atomic: true, isPreview, default);
        await Simulated.RunUntilIdleAsync();

        var why = Assert.IsType<CommandResult.Refused>(results[0]).Why;
        Assert.Equal((RefusalCode.AgainstGrant, 1), (why.Code, why.Item));
        Assert.Equal(("100", "1"), (await server.BalanceAsync("a"), await server.BalanceAsync("c")));
    }

    [Theory]
    [InlineData("unexpired", "100")]
    [InlineData("new grant", "100")]
    [InlineData("other payer", "100")]
    [InlineData("retry", "99")]
    public async Task A_batch_that_charges_no_lapsed_refund_again_is_accepted(string kind, string balance)
    {
        await using var machine = new Machine();
        var server = await StartWithPaidJobAsync(machine, minutesLater: kind == "unexpired" ? 0 : 2);
        Command[] batch = kind switch
        {
            "new grant" => [Reversal, Give("goodwill", "a", Timestamp.Max), Replacement],
            "other payer" => [Reversal, Pay("right", "world", "b", 1)],
            _ => [Reversal, Replacement],
        };
        if (kind == "retry")
        {
            await server.SubmitAsync(Bank, batch, default);
        }

        var results = await server.SubmitBatchAsync(Bank, batch, atomic: true, preview: false, default);
        await Simulated.RunUntilIdleAsync();

        Assert.All(results, result => Assert.IsType<CommandResult.Done>(result));
        Assert.Equal(balance, await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_scheduled_grant_does_not_let_a_batch_charge_a_lapsed_refund_again()
    {
        await using var machine = new Machine();
        var server = await StartWithPaidJobAsync(machine, minutesLater: 2);
        Command[] batch = [Reversal, GiveInAMinute(machine, Timestamp.Max), Replacement];

        var results = await server.SubmitBatchAsync(Bank, batch, atomic: true, preview: false, default);
        await Simulated.RunUntilIdleAsync();

        var why = Assert.IsType<CommandResult.Refused>(results[0]).Why;
        Assert.Equal((RefusalCode.AgainstGrant, 2), (why.Code, why.Item));
        Assert.Equal("100", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task A_refund_to_an_expired_grant_is_in_no_balance_of_its_preview_or_of_the_events()
    {
        await using var machine = new Machine();
        var server = await StartWithPaidJobAsync(machine, minutesLater: 2);

        var previews = await server.SubmitBatchAsync(Bank, [Reversal], atomic: false, preview: true, default);
        await server.SubmitOneAsync(Reversal);

        var preview = Assert.IsType<CommandResult.Previewed>(Assert.Single(previews));
        Assert.Equal(100, preview.Accounts.Single(listed => listed.Account.Id.Value == "a").Available);
        Assert.Equal(new Amount(1), Assert.Single(preview.Lapses!).Grant.Left);
        Assert.Equal(["101 100 100", "100 100 100", "100 100 100"], (await ReadBalancesAsync(server, crosses: null))[^3..]);
        Assert.Equal(["100 101 101", "101 100 100"], await ReadBalancesAsync(server, crosses: 101));
    }

    [Theory]
    [InlineData("void", "102 102 100", "102 100 100")]
    [InlineData("timeout", "102 102 100", "102 100 100")]
    [InlineData("replacement", "102 102 101", "102 101 100", "101 100 100")]
    public async Task A_release_to_an_expired_grant_leaves_the_balance_with_its_lapse(string end, params string[] expected)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1));
        var plan = Pay("plan", "world", "a", 2) with { Expiries = [new(0, expiry)] };
        var job = Pay("job", "a", "c", 2, new PendingTerms(end == "timeout" ? 90 : null));
        await server.SubmitAsync(Bank, [Pay("top-up", "world", "a", 100), plan, job], default);
        machine.Time.Advance(TimeSpan.FromMinutes(2));

        if (end != "timeout")
        {
            await server.SubmitOneAsync(end == "void" ? new VoidPending(job.Id) : Pay("bill", "a", "c", 1) with { Replaces = job.Id });
        }

        await Simulated.RunUntilIdleAsync();

        Assert.Equal(expected, (await ReadBalancesAsync(server, crosses: null))[^expected.Length..]);
        Assert.Equal(["100 102 102", expected[^1]], await ReadBalancesAsync(server, crosses: 101, EventKinds.Posted));
    }

    [Fact]
    public async Task A_scheduled_grant_that_has_expired_before_it_is_given_is_available_in_no_event()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(2));
        await server.SubmitAsync(Bank, [Pay("top-up", "world", "a", 100), GiveInAMinute(machine, expiry)], default);

        machine.Time.Advance(TimeSpan.FromMinutes(3));
        await Simulated.RunUntilIdleAsync();

        Assert.Equal(["100 101 100", "101 100 100"], (await ReadBalancesAsync(server, crosses: null))[^2..]);
    }

    // The balance before each event of the account, the one after it, and the available amount.
    private static async Task<string[]> ReadBalancesAsync(LocalLedgers server, int? crosses, EventKinds kinds = EventKinds.All)
    {
        var filter = new EventFilter("a", kinds).WithBalances(balances: true, crosses);
        var page = await server.RunAsync(Bank, new ReadEvents(filter, [], 100), default);
        var changes = page.Events.SelectMany(happened => happened.Balances!).Where(change => change.Account.Value == "a");
        return [.. changes.Select(change => $"{change.Before} {change.Balance} {change.Available}")];
    }

    // The account has 100 of its own, and a grant of one minute has paid for its job.
    private static async Task<LocalLedgers> StartWithPaidJobAsync(Machine machine, int minutesLater)
    {
        var server = await machine.StartWithBankAsync();
        var expiry = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1));
        await server.SubmitAsync(Bank, [Pay("top-up", "world", "a", 100), Give("plan", "a", expiry), Pay("job", "a", "c", 1)], default);
        machine.Time.Advance(TimeSpan.FromMinutes(minutesLater));
        return server;
    }

    private static SubmitTransaction GiveInAMinute(Machine machine, Timestamp expiry) =>
        Give("ahead", "a", expiry) with { Pending = new PendingTerms { PostAt = Timestamp.From(machine.Time.GetUtcNow().AddMinutes(1)) } };

    private static SubmitTransaction Give(string id, string to, Timestamp expiry) =>
        Pay(id, "world", to, 1) with { Expiries = [new(0, expiry)] };
}
