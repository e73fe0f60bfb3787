using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Access;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Gateway.Tests;

public sealed class AccessRefreshTests
{
    [Fact]
    public async Task Keys_are_reloaded_although_the_applications_clock_stands_still()
    {
        using var scratch = new Scratch();
        var own = await OpenAsync(scratch);
        var other = await OpenAsync(scratch);
        await using var host = await GatewayHost.StartAsync(
            time: new FakeTimeProvider(), configure: builder => builder.Services.AddSynodAccess(own));

        await other.CreateAsync("reader", [new Permission(Right.Read, null, null)], rate: null, expiresAt: null, default);

        await Eventually.TrueAsync(() => own.Keys is not null);
    }

    private static async Task<AccessControl> OpenAsync(Scratch scratch)
    {
        var access = new AccessControl(new CryptographicEntropy(), TimeProvider.System);
        await access.OpenAsync(new AccessFile(scratch.Root), default);
        return access;
    }
}
