using System.Net;

namespace Synod.Cli.Tests;

/// <summary>A freeze names the payments that it does not stop.</summary>
public sealed class FreezeTests : IAsyncLifetime, IDisposable
{
    private const string Freeze = "account change seller --status frozen";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private readonly Scratch _scratch = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(_scratch.Data);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Only_scheduled_payments_that_lower_the_balance_are_listed_with_their_rest(int shards)
    {
        await OpenAsync(shards);
        Assert.Empty((await RunAsync(Freeze)).Error);
        await RunAsync("account change seller --status open");
        await SubmitAsync(
            Scheduled("late", "2099-02-01", Move("seller", "bank", 400_00)),
            Scheduled("soon", "2099-01-01", Move("buyer", "fees", 1), Move("seller", "fees", 7_00)),
            Scheduled("sale", "2099-01-01", Move("buyer", "seller", 50_00), Move("seller", "fees", 2_00)),
            new { id = "order", pending = new { }, transfers = new[] { Move("seller", "fees", 3_00) } });
        await RunAsync("transaction post late --id part --amount 100.00");

        var frozen = await RunAsync(Freeze + " --json");

        Assert.Equal("frozen", frozen.Json.GetProperty("status").GetString());
        Assert.Equal(
            """
            The scheduled payments of 'seller' wait until its freeze ends. Open: 2, of 307.00 EUR.
              2099-01-01T00:00:00.000000Z  soon  7.00 EUR
              2099-02-01T00:00:00.000000Z  late  300.00 EUR
            To cancel one, run 'synod transaction void ID'.

            """.ReplaceLineEndings("\n"),
            frozen.Error);

        // An account with the normal side debit pays by credits.
        Assert.Contains("late  300.00 EUR", (await RunAsync("account change bank --status frozen")).Error, Ordinal);
    }

    [Fact]
    public async Task All_pages_are_counted_and_the_list_says_that_it_is_cut()
    {
        await OpenAsync(1);
        await SubmitAsync(Scheduled("oldest", "2098-01-01", Move("seller", "bank", 1)));
        await SubmitAsync([.. Enumerable.Range(0, 1_000).Select(i => Scheduled($"p-{i}", "2099-01-01", Move("seller", "bank", 1)))]);

        Assert.Matches("(?s)Open: 1,001, of 10.01 EUR.\n[^\n]*oldest.*The list is cut after the next 100", (await RunAsync(Freeze)).Error);
    }

    [Fact]
    public async Task A_freeze_succeeds_with_a_notice_if_the_list_is_refused()
    {
        await OpenAsync(1);
        await SubmitAsync(Scheduled("payout", "2099-01-01", Move("seller", "bank", 1)));

        var run = await CliRun.Of([.. CliRun.Split(Freeze), "--server", _server.Url, "--ledger", "bank"], () => new WithoutLists());

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.Contains("not all could be listed. This key may not list transactions.", run.Error, Ordinal);
    }

    private static object Move(string debit, string credit, int amount) => new { debit, credit, amount = $"{amount}" };

    private static object Scheduled(string id, string postAt, params object[] transfers) => new { id, pending = new { postAt }, transfers };

    private Task<CliRun> RunAsync(string line) => Following.RunAsync(_server.Url, line);

    private Task SubmitAsync(params object[] transactions) =>
        Following.SendAsync(HttpMethod.Post, _server.Url + "/v1/ledgers/bank/transactions", transactions);

    private async Task OpenAsync(int shards)
    {
        await RunAsync($"ledger create bank --shards {shards}");
        foreach (var account in new[] { "seller", "buyer", "fees", "bank --normal-side debit" })
        {
            await RunAsync($"account open {account} --asset EUR/2 --overdraft unlimited");
        }
    }

    private sealed class WithoutLists() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath.EndsWith("/transactions", Ordinal)
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden))
                : base.SendAsync(request, cancellationToken);
    }
}
