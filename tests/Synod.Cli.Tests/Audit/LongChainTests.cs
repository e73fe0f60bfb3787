using System.Net;
using static Synod.Cli.Tests.Following;

namespace Synod.Cli.Tests;

/// <summary>Commands on a chain that is longer than their pages and groups.</summary>
[Trait("Tier", "Long")]
public sealed class LongChainTests
{
    [Fact]
    public async Task It_is_exported_alike_with_and_without_pages_and_restored_whole()
    {
        using var scratch = new Scratch();
        await using var server = await RunningServer.StartAsync(scratch.Data);
        await OpenBankAsync(server.Url, 1, scratch["trust"]);
        await PayAsync(server.Url, "p", 1600);

        foreach (var hasPages in (bool[])[true, false])
        {
            var (service, file) = (new Service(hasPages), scratch[$"{hasPages}.export"]);
            var run = await CliRun.Of(["export", "--server", server.Url, "--ledger", "bank", "-o", file, "--json"], () => service);
            Assert.Equal((hasPages ? 2 : 1, 1602), (service.Pages, run.Json.GetProperty("blocks").GetInt32()));
            await CliRun.AssertAuditAsync(file);
        }

        await CliRun.AssertAuditAsync(scratch.Data);
        await ForkAsync(scratch.Data, scratch["restored"]);
        await AssertSameBlocksAsync(scratch.Data, scratch["restored"]);
    }

    private sealed class Service(bool hasPages) : DelegatingHandler(new SocketsHttpHandler())
    {
        public int Pages { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var isPage = request.RequestUri!.AbsolutePath.EndsWith("/blocks", StringComparison.Ordinal);
            Pages += isPage ? 1 : 0;
            return isPage && !hasPages
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound))
                : base.SendAsync(request, cancellationToken);
        }
    }
}
