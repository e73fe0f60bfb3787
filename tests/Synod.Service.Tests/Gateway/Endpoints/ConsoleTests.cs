using System.IO.Compression;
using System.Net;

namespace Synod.Gateway.Tests;

/// <summary>How the console's files are served. Its behaviour in a browser is tested in clients/console/tests.</summary>
public sealed class ConsoleTests
{
    private static readonly string[] Paths = ["/status", "/ledgers/bank/accounts/a%2Fb.js", "/console/pages/verify.js", "/verify/proof.js"];

    [Fact]
    public async Task Files_are_packed_and_sent_once_and_tests_are_not_among_them()
    {
        await using var host = await GatewayHost.StartAsync();
        var plain = await host.Client.GetAsync("/console/app.js");
        host.Client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip, br");
        var packed = await host.Client.GetAsync("/console/app.js");
        using var unpacked = new StreamReader(new BrotliStream(await packed.Content.ReadAsStreamAsync(), CompressionMode.Decompress));
        Assert.Equal(await plain.TextAsync(), await unpacked.ReadToEndAsync());
        Assert.NotEqual(plain.Headers.ETag, packed.Headers.ETag);

        foreach (var path in Paths)
        {
            Assert.Equal((path, HttpStatusCode.OK), (path, (await host.Client.GetAsync(path)).StatusCode));
        }

        foreach (var path in (string[])["/console/nothing.js", "/console/types.d.ts", "/verify/verify.test.js", "/console/tests/world.js"])
        {
            await (await host.Client.GetAsync(path)).ProblemAsync(404, "not-found");
        }

        host.Client.DefaultRequestHeaders.IfNoneMatch.Add(packed.Headers.ETag!);
        Assert.Equal(HttpStatusCode.NotModified, (await host.Client.GetAsync("/console/app.js")).StatusCode);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task A_guest_and_a_service_without_the_console_serve_none_of_it(bool hasConsole, bool isGuest)
    {
        await using var host = await GatewayHost.StartAsync(new GatewayOptions { HasConsole = hasConsole, IsGuest = isGuest });
        Assert.DoesNotContain("script", await (await host.Client.GetAsync("/")).TextAsync(), StringComparison.Ordinal);
        foreach (var path in Paths)
        {
            Assert.Equal((path, HttpStatusCode.NotFound), (path, (await host.Client.GetAsync(path)).StatusCode));
        }
    }
}
