using System.Net;

namespace Synod.Gateway.Tests;

/// <summary>An application guards the routes that it knows, so it must not get more powerful ones unasked.</summary>
public sealed class GuestRoutesTests
{
    [Fact]
    public async Task A_guest_maps_no_deletion_no_heads_and_no_keys()
    {
        await using var host = await GatewayHost.StartAsync(new GatewayOptions { IsGuest = true });
        (await host.Client.PutAsync("/v1/ledgers/tenant", null)).EnsureSuccessStatusCode();

        foreach (var path in (string[])["/v1/ledgers/tenant/deletion", "/v1/ledgers/tenant/purge", "/v1/heads", "/v1/keys", "/v1/key-log"])
        {
            Assert.Equal((path, HttpStatusCode.NotFound), (path, (await host.Client.GetAsync(path)).StatusCode));
        }
    }
}
