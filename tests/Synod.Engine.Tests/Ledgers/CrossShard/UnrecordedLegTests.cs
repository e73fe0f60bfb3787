using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>
/// A seller's shard cannot record what other shards have decided (docs/internals/cross-shard.md, "Reads of a shard that cannot write").
/// </summary>
public class UnrecordedLegTests
{
    private static readonly AccountId Seller = On(1, 1);
    private static readonly PendingTerms Pending = new(null);

    private static StoreException Full => new("the disk is full");

    [Theory]
    [InlineData("account")]
    [InlineData("accounts")]
    [InlineData("list")]
    public async Task A_strong_read_counts_every_kind_of_decision(string request)
    {
        await using var bank = await StartWithDecisionsAsync();
        var before = await ReadAsync(bank, request);

        bank.Shards[1].Before = _ => Task.CompletedTask;

        Assert.Equal(new Totals(new(7), new(1 + 20 + 300 + 4_000), Amount.Zero, new(6_000 + 500_000)), before);
        Assert.Equal(before, await ReadAsync(bank, request));
    }

    [Fact]
    public async Task Sums_count_the_decided_legs()
    {
        await using var bank = await StartWithDecisionsAsync();
        var query = new SumAccounts(new SumFilter("", 1));
        var before = await bank.Ledger.RunAsync(query, default);

        bank.Shards[1].Before = _ => Task.CompletedTask;

        Assert.Equal(4_321 - 7, before.Single(sum => sum.Group == Seller.Value).Balance);
        Assert.Equal(before, await bank.Ledger.RunAsync(query, default));
    }

    [Fact]
    public async Task A_read_counts_more_legs_than_it_lists()
    {
        const int Orders = LegReconciler.FewLegs + 50;
        await using var bank = await StartAsync(Simulated.Time);
        SubmitTransaction[] orders = [.. Enumerable.Range(0, Orders).Select(n => Pay($"t{n}", Pending, (On(0, 0), Seller, 1)))];
        await SubmitAsync(bank, orders);
        LoseCommits(bank);

        await SubmitAsync(bank, [.. orders.Skip(1).Select(order => new PostPending(order.Id, null))]);

        Assert.Equal(new Totals(Amount.Zero, new(Orders - 1), Amount.Zero, new(1)), await ReadAsync(bank, "account"));
    }

    [Fact]
    public async Task A_read_never_shows_a_posting_without_one_that_was_acknowledged_before_it()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await SubmitAsync(bank, Pay("a", Pending, (On(0, 0), Seller, 1)), Pay("b", Pending, (On(2, 0), Seller, 20)));
        await SubmitAsync(bank, Pay("c", Pending, (On(0, 0), Seller, 300)), Pay("d", Pending, (On(2, 0), Seller, 4_000)));
        LoseCommits(bank);
        await SubmitAsync(bank, new PostPending(Id("a"), null), new PostPending(Id("b"), null));
        var homes = bank.Shards.Where(shard => shard != bank.Shards[1]).ToArray();

        // Once the read asks without recording, both are posted between the responses of the two coordinator shards.
        var asked = 0;
        bank.Shards[1].BeforeOperation = query => Task.FromResult(asked = query is ListAccountLegs && asked == 0 ? 1 : asked);
        Array.ForEach(homes, home => home.BeforeDecisions = async () =>
        {
            if (asked > 0 && ++asked == 3)
            {
                await bank.Shards[0].SubmitAsync([new PostPending(Id("c"), null)], default, default);
                await bank.Shards[2].SubmitAsync([new PostPending(Id("d"), null)], default, default);
            }
        });

        Assert.Equal(new Amount(4_321), (await ReadAsync(bank, "account")).CreditsPosted);
    }

    [Theory]
    [InlineData("post", 10, 0)]
    [InlineData("capture", 4, 6)]
    [InlineData("void", 0, 0)]
    [InlineData("payment", 1, 10)]
    [InlineData("abort", 0, 10)]
    public async Task A_decision_counts_although_the_index_of_its_shard_cannot_be_written(string kind, ulong posted, ulong pending)
    {
        await using var bank = await StartAsync(Simulated.Time);
        await SubmitAsync(bank, Pay("order", Pending, (On(0, 0), Seller, 10)));
        await ReadAsync(bank, "account");
        LoseCommits(bank);
        bank.Shards[0].Before = _ => Task.FromResult(bank.Index.BeforeAppend = () => throw Full);

        await bank.SubmitAsync(kind switch
        {
            "post" => new PostPending(Id("order"), null),
            "capture" => new CapturePending(Id("part"), Id("order"), [new Amount(4)]),
            "void" => new VoidPending(Id("order")),
            "payment" => Pay("t", null, (On(0, 0), Seller, 1)),
            _ => Pay("t", null, (On(0, 1), Seller, 1)),
        });

        var view = (await bank.Ledger.RunAsync(new FindAccount(Seller), default))!;
        Assert.Equal(new Totals(Amount.Zero, new(posted), Amount.Zero, new(pending)), view.Account.Totals);
        Assert.Equal(default, view.SumHeld());
    }

    private static TransactionId Id(string text) => TransactionId.Parse(text);

    private static async Task<ShardedBank> StartWithDecisionsAsync()
    {
        var bank = await StartAsync(Simulated.Time);
        await SubmitAsync(
            bank,
            Pay("refunded", null, (On(2, 0), Seller, 20)),
            Pay("posted", Pending, (On(0, 0), Seller, 900)),
            Pay("captured", Pending, (On(2, 0), Seller, 10_000)),
            Pay("voided", Pending, (On(0, 0), Seller, 70_000)),
            Pay("open", Pending, (On(0, 0), Seller, 500_000)));
        await ReadAsync(bank, "account");
        LoseCommits(bank);
        await SubmitAsync(
            bank,
            Pay("paid", null, (On(0, 0), Seller, 1)),
            new ReverseTransaction(Id("refund"), Id("refunded")) { Amounts = [new Amount(7)] },
            new PostPending(Id("posted"), [new Amount(300)]),
            new CapturePending(Id("first"), Id("captured"), [new Amount(1_000)]),
            new CapturePending(Id("second"), Id("captured"), [new Amount(3_000)]),
            new VoidPending(Id("voided")));
        return bank;
    }

    private static void LoseCommits(ShardedBank bank) => bank.Shards[1].Before =
        step => step is CommitHold or ReleaseHold ? throw new OutcomeUnknownException(Full.Message) : Task.CompletedTask;

    private static async Task SubmitAsync(ShardedBank bank, params Command[] commands)
    {
        Assert.All(await bank.Ledger.SubmitAsync(commands, default), result => Assert.Equal("new", Say(result)));
        await bank.Ledger.Across.Background.WhenIdleAsync();
    }

    private static async Task<Totals> ReadAsync(ShardedBank bank, string request) => request switch
    {
        "account" => (await bank.Ledger.RunAsync(new FindAccount(Seller), default))!.Account.Totals,
        "accounts" => (await bank.Ledger.RunAsync(new ReadAccounts([Seller, On(0, 0)]), default))[0]!.Account.Totals,
        _ => (await bank.Ledger.RunAsync(new ListAccounts(new AccountFilter("", null), null, 100), default))
            .Accounts.Single(listed => listed.Account.Id == Seller).Account.Totals,
    };
}
