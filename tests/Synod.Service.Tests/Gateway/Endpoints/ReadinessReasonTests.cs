using System.Net.Http.Headers;
using Synod.Engine.Access;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Gateway.Tests;

/// <summary>Any caller may ask whether a service is ready. The reason why it is not may reveal its ledgers and files.</summary>
public class ReadinessReasonTests
{
    private const string Reason = "The shard vault/0 is damaged.";

    [Fact]
    public async Task Only_a_key_that_may_read_all_ledgers_learns_why_a_service_with_keys_is_not_ready()
    {
        using var scratch = new Scratch();
        var access = new AccessControl(new CryptographicEntropy(), TimeProvider.System);
        await access.OpenAsync(new AccessFile(scratch.Root), default);
        await using var host = await GatewayHost.StartAsync(configure: builder => builder.Services.AddSynodAccess(access));
        host.Ledgers.Unavailable = new UnavailableException(UnavailableReason.Stopped, Reason);
        Assert.Equal(Reason, await DetailAsync(host, null));

        var (all, one) = (await CreateAsync(access, "all", null), await CreateAsync(access, "one", LedgerName.Parse("bank")));

        Assert.Equal(Reason, await DetailAsync(host, all));
        Assert.DoesNotContain("vault", await DetailAsync(host, one) + await DetailAsync(host, null), StringComparison.Ordinal);
    }

    private static async Task<string> CreateAsync(AccessControl access, string name, LedgerName? ledger) =>
        (await access.CreateAsync(name, [new Permission(Right.Read, ledger, null)], default))!.Value.Secret;

    private static async Task<string> DetailAsync(GatewayHost host, string? key)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/health/ready");
        request.Headers.Authorization = key is null ? null : new AuthenticationHeaderValue("Bearer", key);
        return (await (await host.Client.SendAsync(request)).ProblemAsync(503, "stopped")).GetProperty("detail").GetString()!;
    }
}
