using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Embedded.Tests;

/// <summary>The retry of a pending transaction whose money was released, in process and over HTTP.</summary>
public sealed class ReleasedTests
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly Transfer Price = new(AccountId.Parse("ada"), AccountId.Parse("sales"), new Amount(5));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_retry_whose_money_is_reserved_or_posted_succeeds(bool isOverHttp)
    {
        using var directory = new Scratch();
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var app = await TestApplication.StartAsync(
            services => services.AddSynodLedger(directory.Data).AddSingleton<TimeProvider>(time));
        var client = isOverHttp ? app.OverHttp : app.Ledger;
        await client.CreateLedgerAsync(Shop);
        await client.SetChartAsync(Shop, [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }], 0);
        var (open, posted, voided, replaced) = (Reserve("open"), Reserve("posted"), Reserve("voided"), Reserve("replaced"));
        var expired = Reserve("expired") with { Pending = new PendingTerms(60) };
        var refund = new ReverseTransaction(TransactionId.Parse("refund"), posted.Id) { Pending = new PendingTerms(60) };
        await client.SubmitManyAsync(Shop, [posted, voided, replaced, expired]);
        await client.SubmitBatchAsync(Shop, [new PostPending(posted.Id, null), new VoidPending(voided.Id)]);
        await client.SubmitAsync(Shop, open with { Replaces = replaced.Id });
        await client.ReverseAsync(Shop, refund);
        time.Advance(TimeSpan.FromMinutes(2));
        await client.ReadTransactionAsync(Shop, expired.Id);

        Assert.False((await client.SubmitAsync(Shop, open with { Replaces = replaced.Id })).IsNew);
        Assert.False((await client.SubmitAsync(Shop, posted)).IsNew);
        Assert.Equal(ProblemCodes.AlreadyVoided, (await RefusalOf(client.SubmitAsync(Shop, voided))).Code);
        Assert.Equal(ProblemCodes.AlreadyExpired, (await RefusalOf(client.SubmitAsync(Shop, expired))).Code);
        Assert.Equal(ProblemCodes.AlreadyExpired, (await RefusalOf(client.ReverseAsync(Shop, refund))).Code);
        Assert.Equal(open.Id, (await RefusalOf(client.SubmitAsync(Shop, replaced))).ReplacedBy);

        SubmitTransaction[] retries = [open with { Replaces = replaced.Id }, posted, voided, expired, Reserve("new")];
        string?[] codes = [null, null, ProblemCodes.AlreadyVoided, ProblemCodes.AlreadyExpired, null];
        Assert.Equal(ProblemCodes.AlreadyVoided, (await RefusalOf(client.SubmitBatchAsync(Shop, retries, atomic: true))).Code);
        Assert.Null(await client.FindTransactionAsync(Shop, retries[^1].Id));
        Assert.Equal(codes, await CodesOf(client.SubmitManyAsync(Shop, retries)));
        Assert.Equal(codes, await CodesOf(client.SubmitBatchAsync(Shop, retries, atomic: true)));
        Assert.Equal(codes[1..], await CodesOf(client.SubmitBulkAsync(Shop, retries[1..])));
        var mixed = await client.SubmitBatchAsync(Shop, [refund, replaced]).IncludingFailures();
        Assert.Equal((ProblemCodes.AlreadyExpired, open.Id), (mixed[0].Problem?.Code, mixed[1].Problem?.ReplacedBy));

        // A batch that releases its own pending transactions can be retried.
        Assert.All(await CodesOf(client.SubmitBatchAsync(Shop, [voided, new VoidPending(voided.Id), replaced, retries[0]])), Assert.Null);
    }

    private static async Task<IEnumerable<string?>> CodesOf(Task<IReadOnlyList<ItemResult>> batch) =>
        (await batch.IncludingFailures()).Select(item => item.Problem?.Code);

    private static SubmitTransaction Reserve(string id) => new(TransactionId.Parse(id), Price) { Pending = new PendingTerms(null) };

    private static async Task<Problem> RefusalOf(Task write) => (await Assert.ThrowsAsync<SynodProblemException>(() => write)).Problem;
}
