using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Embedded.Tests;

/// <summary>Requests around the steps that cannot be undone: a grant's end, an erasure and a purge.</summary>
public sealed class FinalStepTests : IDisposable
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly AccountId Ada = AccountId.Parse("ada");
    private static readonly AccountId Sales = AccountId.Parse("sales");
    private static readonly SubmitTransaction Order = new(TransactionId.Parse("order"), new Transfer(Ada, Sales, new Amount(40)));

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_response_to_a_refund_into_an_ended_grant_has_the_balance_after_the_lapse(bool isOverHttp)
    {
        await using var app = await StartAsync();
        var client = isOverHttp ? app.OverHttp : app.Ledger;
        var plan = new SubmitTransaction(TransactionId.Parse("plan"), new Transfer(AccountId.Parse("promo"), Ada, new Amount(40)))
        {
            Expiries = [new(0, Timestamp.Max)],
        };
        await client.SubmitBatchAsync(Shop, [plan, Order]);
        await client.ChangeGrantAsync(Shop, ChangeGrant.End(plan.Id));

        var refund = await client.ReverseAsync(Shop, new ReverseTransaction(TransactionId.Parse("refund"), Order.Id));

        Assert.Equal(0, refund.Value.Balances!.Single(shown => shown.Account == Ada).Balance);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_reads_the_revision_that_new_metadata_needs_after_an_erasure(bool isOverHttp)
    {
        await using var app = await StartAsync();
        var client = isOverHttp ? app.OverHttp : app.Ledger;
        var (old, fresh) = (Metadata.Of(("name", "Ada")), Metadata.Of(("state", "erased")));
        await client.SubmitAsync(Shop, Order with { Metadata = old });
        await client.ChangeAccountAsync(Shop, new ChangeAccount(Ada, null) { Metadata = old });
        await client.EraseMetadataAsync(Shop, new MetadataOwner(Ada));
        await client.EraseMetadataAsync(Shop, new MetadataOwner(Order.Id));

        var account = await client.ChangeAccountAsync(Shop, new ChangeAccount(Ada, null) { Metadata = fresh });
        var order = await client.ChangeMetadataAsync(Shop, new ChangeMetadata(Order.Id, fresh));

        Assert.Equal((fresh, fresh), (account.Metadata, order.Metadata));
    }

    [Fact]
    public async Task Only_a_forced_purge_drops_a_scheduled_payment()
    {
        await using var app = await StartAsync();
        var client = app.Ledger;
        var tomorrow = Timestamp.From(TimeProvider.System.GetUtcNow().AddDays(1));
        await client.SubmitAsync(Shop, Order with { Pending = new PendingTerms { PostAt = tomorrow } });
        await client.DeleteLedgerAsync(Shop);

        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => client.PurgeLedgerAsync(Shop));

        Assert.Equal(ProblemCodes.LedgerConflict, refused.Problem.Code);
        Assert.Contains("force=true", refused.Detail, StringComparison.Ordinal);
        Assert.InRange((await client.PurgeLedgerAsync(Shop, force: true)).State, LedgerState.Deleted, LedgerState.Purged);
    }

    private async Task<TestApplication> StartAsync()
    {
        var options = new SynodLedgerOptions { Data = _scratch.Data, DeletionGrace = TimeSpan.Zero };
        var app = await TestApplication.StartAsync(services => services.AddSynodLedger(options));
        await app.Ledger.CreateLedgerAsync(Shop);
        await app.Ledger.SetChartAsync(Shop, [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }], 0);
        return app;
    }
}
