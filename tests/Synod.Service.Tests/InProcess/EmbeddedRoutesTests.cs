using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Gateway;
using Synod.Ledger;
using Synod.Testing;

namespace Synod.Embedded.Tests;

/// <summary>The calls of an embedded client that take the gateway's routes lack the traits of HTTP.</summary>
public sealed class EmbeddedRoutesTests : IAsyncLifetime, IDisposable
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");

    private readonly SynodTestLedger _ledger = new();

    private ISynodClient Client => _ledger.Client;

    public Task InitializeAsync() => Client.CreateLedgerAsync(Shop);

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _ledger.Dispose();

    [Theory]
    [InlineData(".")]
    [InlineData("..")]
    [InlineData("a/entries")]
    public async Task Every_id_reaches_its_account(string id)
    {
        var account = new OpenAccount(AccountId.Parse(id), Asset.Parse("EUR/2")) { Metadata = Metadata.Of(("name", "Ada")) };
        await Client.OpenAccountAsync(Shop, account);

        var erasure = await Client.EraseMetadataAsync(Shop, new MetadataOwner(account.Id));

        Assert.Equal(1, erasure.Entries);
    }

    [Fact]
    public async Task A_read_of_no_accounts_is_refused_and_lists_none()
    {
        var refused = await Assert.ThrowsAsync<SynodProblemException>(() => Client.ReadAccountsAsync(Shop, []));

        Assert.Equal("query.id", Assert.Single(refused.Errors).Path);
    }

    [Fact]
    public async Task Two_ledger_services_share_no_heads()
    {
        await using var other = new SynodTestLedger();
        await Eventually.TrueAsync(async () => (await Client.ReadHeadsAsync()).Heads.Any(head => head.Ledger == Shop));

        Assert.DoesNotContain((await other.Client.ReadHeadsAsync()).Heads, head => head.Ledger == Shop);
    }

    [Fact]
    public async Task The_limits_of_the_HTTP_API_do_not_apply()
    {
        using var scratch = new Scratch();
        var options = new SynodLedgerOptions { Data = scratch.Data, Gateway = new() { MaxBodyBytes = 1, RequestsPerSecond = 1 } };
        await using var services = new ServiceCollection().AddSynodLedger(options).BuildServiceProvider();
        var client = services.GetRequiredService<ISynodClient>();
        await client.CreateLedgerAsync(Shop);

        await client.SetChartAsync(Shop, [new("*")]);

        Assert.Equal(1, (await client.ReadChartAsync(Shop)).Revision);
    }

    [Fact]
    public async Task No_call_is_counted_as_a_request()
    {
        // Other tests send requests meanwhile.
        var isOwn = new AsyncLocal<bool> { Value = true };
        var counted = new ConcurrentBag<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name is GatewayTelemetry.Name or "Microsoft.AspNetCore.Routing")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, _, _, _) =>
        {
            if (isOwn.Value)
            {
                counted.Add(instrument.Name);
            }
        });
        listener.Start();

        await Client.ReadLedgerAsync(Shop);
        await Assert.ThrowsAsync<SynodProblemException>(() => Client.ReadCheckpointAsync(Shop, shard: 1));

        Assert.Empty(counted);
    }

    [Fact]
    public async Task An_unsupported_call_says_why()
    {
        var status = await Assert.ThrowsAsync<NotSupportedException>(() => Client.ReadStatusAsync());
        var keys = await Assert.ThrowsAsync<NotSupportedException>(() => Client.ReadCallerAsync());
        var members = await Assert.ThrowsAsync<NotSupportedException>(() => Client.ReadMembersAsync(Shop));

        Assert.Equal("The status is available only over HTTP. Use WhyNotReadyAsync.", status.Message);
        Assert.Equal("API keys can be managed only over HTTP.", keys.Message);
        Assert.Equal("Only a server can be a member of a consortium.", members.Message);
    }
}
