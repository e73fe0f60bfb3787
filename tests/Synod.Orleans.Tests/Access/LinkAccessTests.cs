using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Shards;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>A link carries all that the leader knows of a payment, so each gateway must remove what its caller may not read.</summary>
[Trait("Tier", "Thorough")]
public class LinkAccessTests
{
    private const string Json = "application/json";

    [Fact]
    public async Task A_key_that_may_only_debit_and_credit_sees_the_same_through_another_silo_as_at_the_leader()
    {
        await using var cluster = new InProcessTestClusterBuilder(2).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);
        var payer = await cluster.CreateSynodKeyAsync("payer", "bank/debit:*", "bank/credit:*");
        var owner = await cluster.CreateSynodKeyAsync("owner", "administer");
        var seen = new List<string[]>();

        // One of the two silos leads the shard.
        foreach (var (number, silo) in cluster.Silos.Index())
        {
            var paid = await PayAsync(silo, payer, $"paid-{number}", "world", "till", "5");
            var repeated = await PayAsync(silo, payer, $"paid-{number}", "world", "till", "5");
            var refused = await PayAsync(silo, payer, "refused", "till", "world", "99999");
            var read = await PayAsync(silo, owner, $"read-{number}", "world", "till", "5");

            Assert.Equal((201, 200), (paid.Status, repeated.Status));
            Assert.Contains("insufficient-funds", Encoding.UTF8.GetString(refused.Body), StringComparison.Ordinal);
            Assert.Superset(new HashSet<string> { "balances", "assets" }, FieldsOf(read).ToHashSet());
            Assert.DoesNotContain(FieldsOf(paid).Concat(FieldsOf(repeated)), field => field is "balances" or "assets");
            seen.Add([.. FieldsOf(paid), .. FieldsOf(repeated), .. FieldsOf(read), Encoding.UTF8.GetString(refused.Body)]);
        }

        Assert.Equal(seen[0], seen[1]);
    }

    // A one-way message gets no refusal, so ways-in.txt cannot list this method.
    [Fact]
    public async Task A_client_app_cannot_post_frames_even_with_a_key()
    {
        var message = new LinkMessage(1, []).Encode();
        var admitted = 0;
        var builder = new InProcessTestClusterBuilder(1).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => silo.AddIncomingGrainCallFilter(call =>
        {
            Interlocked.Add(ref admitted, call.MethodName == nameof(ILinkGrain.PostAsync) ? 1 : 0);
            return call.Invoke();
        }));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var key = LinkKey.Of(cluster.Silos[0].SiloAddress, cluster.Silos[0].SiloAddress);
        var ofApp = cluster.CreateGrainFactory(await cluster.CreateSynodKeyAsync("owner", "administer")).GetGrain<ILinkGrain>(key);
        var ofSilo = cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<ILinkGrain>(key);
        await ofSilo.DeliverAsync(message);

        // A grain starts the calls of one sender in their order.
        await ofApp.PostAsync(message);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ofApp.DeliverAsync(message));
        Assert.Equal(0, admitted);

        await ofSilo.PostAsync(message);
        await Eventually.TrueAsync(() => Volatile.Read(ref admitted) == 1);
    }

    private static string[] FieldsOf(ApiReply reply)
    {
        using var body = JsonDocument.Parse(reply.Body);
        return [.. body.RootElement.EnumerateObject().Select(field => field.Name)];
    }

    // The grain of the API runs on its caller's silo.
    private static Task<ApiReply> PayAsync(InProcessSiloHandle silo, string key, string id, string debit, string credit, string amount)
    {
        var body = $$"""{"id":"{{id}}","transfers":[{"debit":"{{debit}}","credit":"{{credit}}","amount":"{{amount}}"}]}""";
        var call = new ApiCall("POST", "/v1/ledgers/bank/transactions", $"Bearer {key}", Json, Json, Encoding.UTF8.GetBytes(body));
        return silo.ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<IApiGrain>(0).SendAsync(call, default);
    }
}
