using System.Net;
using System.Text;
using System.Web;
using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>An old statement of a card that may spend 100.00 a day: three purchases of 40.00, and a repayment of 110.00.</summary>
public sealed class ImportLimitTests : IAsyncLifetime, IDisposable
{
    private const string Lines = "Date,Amount\n2025-11-13,-40.00\n2025-11-14,-40.00\n2025-11-15,-40.00\n2025-11-25,110.00\n";
    private const string Map = """
        { "version": 2, "assets": ["EUR/2"], "dates": { "Date": { "format": "yyyy-MM-dd" } },
          "transaction": { "id": "{Date}", "account": "card", "amount": { "column": "Amount" }, "effectiveAt": "Date" },
          "accounts": [{ "match": "*", "overdraft": "unlimited" }], "rules": [{ "from": "bank", "to": "shops" }] }
        """;

    private const StringComparison Ordinal = StringComparison.Ordinal;

    private readonly Scratch _scratch = new();
    private RunningServer? _server;

    private string Files => $"{_scratch["card.csv"]} --map {_scratch["map.json"]}";

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_scratch["card.csv"], Lines);
        await File.WriteAllTextAsync(_scratch["map.json"], Map);
    }

    public async Task DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }
    }

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task An_import_and_its_undo_pass_the_limit_and_use_none_of_it(int shards)
    {
        await StartAsync(shards);
        await LimitCardAsync();

        var imported = await RunAsync($"import {Files} --batch 2");
        Assert.Equal("balance -1000, used 0", await CardAsync());
        var undone = await RunAsync($"import undo {Files}");

        Assert.Equal("balance 0, used 0", await CardAsync());
        Assert.Equal("", imported.Error + undone.Error);
    }

    [Fact]
    public async Task An_import_passes_the_limit_that_the_chart_gives_to_an_account_that_it_opens()
    {
        await StartAsync();
        await File.WriteAllTextAsync(_scratch["chart.json"], """
            {"rules": [{"accounts": "card", "asset": "EUR/2", "debitLimits": [{"per": "day", "amount": "10000"}]}, {"accounts": "*"}]}
            """);
        await RunAsync($"chart set {_scratch["chart.json"]}");

        await RunAsync($"import {Files}");

        Assert.Equal("balance -1000, used 0", await CardAsync());
    }

    [Fact]
    public async Task An_import_that_counts_says_how_to_book_the_refused_lines()
    {
        await StartAsync();
        await LimitCardAsync();

        var counted = await RunAsync($"import {Files} --count-limits", ExitCode.LinesRefused);
        Assert.Contains("Leave out --count-limits", counted.Error, Ordinal);
        Assert.Equal("balance 3000, used 8000", await CardAsync());

        Assert.StartsWith("1 new, 3 already there", (await RunAsync($"import {Files}")).Out, Ordinal);
        Assert.Equal("balance -1000, used 8000", await CardAsync());
    }

    [Fact]
    public async Task A_reconciliation_books_and_undoes_lines_past_the_limit()
    {
        await StartAsync();
        await LimitCardAsync();

        await RunAsync($"reconcile {Files} --book 2 --book 3 --book 4 --book 5 --closing-balance -10 --save");
        Assert.Equal("balance -1000, used 0", await CardAsync());
        await RunAsync($"reconcile {Files} --unmatch 5 --save", ExitCode.LinesRefused);

        Assert.Equal("balance -12000, used 0", await CardAsync());
    }

    [Fact]
    public async Task A_key_that_may_not_pass_the_limit_uses_it_only_if_asked_to()
    {
        await StartAsync();
        await LimitCardAsync();
        await RunAsync("account open shops --asset EUR/2");
        await _server!.DisposeAsync();
        var created = await CliRun.Of($"key create clerk --may read --may debit:* --may credit:* --data {_scratch.Data} --json");
        _server = await RunningServer.StartAsync(_scratch.Data);
        var key = $"--api-key {created.Json.GetProperty("secret")}";
        var book = $"reconcile {Files} --book 2 --save {key}";

        Assert.Contains("--count-limits", (await RunAsync(book, ExitCode.Refused)).Error, Ordinal);
        Assert.Equal("balance 0, used 0", await CardAsync(key));

        await RunAsync($"{book} --count-limits", ExitCode.LinesRefused);
        Assert.Equal("balance -4000, used 4000", await CardAsync(key));
    }

    [Fact]
    public async Task An_import_does_not_wait_until_the_accounts_of_two_shards_stand_still()
    {
        var layout = Enumerable.Range(2, 14).Select(count => new ShardLayout(count))
            .First(one => one.ShardOf(AccountId.Parse("card")) != one.ShardOf(AccountId.Parse("bank")));
        await StartAsync(layout.Shards);

        var run = await CliRun.Of(CliRun.Split($"import {Files} --ledger bank --server {_server!.Url}"), () => new BusyService(layout));

        Assert.True(run.Code == ExitCode.Ok, run.ToString());
    }

    private async Task StartAsync(int shards = 1)
    {
        _server = await RunningServer.StartAsync(_scratch.Data);
        await RunAsync($"ledger create bank --shards {shards} --time-zone {Daytime.Zone}");
    }

    private async Task LimitCardAsync()
    {
        await RunAsync("account open card --asset EUR/2 --overdraft unlimited");
        await RunAsync("account change card --set-limit day=100.00");
    }

    private async Task<CliRun> RunAsync(string line, ExitCode code = ExitCode.Ok)
    {
        var run = await _server!.RunAsync(line);
        Assert.True(run.Code == code, $"{line}\n{run}");
        return run;
    }

    private async Task<string> CardAsync(string options = "")
    {
        var card = (await RunAsync($"account show card --json {options}".TrimEnd())).Json;
        return $"balance {card.GetProperty("balance")}, used {card.GetProperty("debitLimits")[0].GetProperty("used")}";
    }

    /// <summary>Fails each read of accounts on several shards, as a ledger does while one of them is busy.</summary>
    private sealed class BusyService(ShardLayout layout) : DelegatingHandler(new SocketsHttpHandler())
    {
        private const string Problem = """{"type": "urn:synod:problem:overloaded", "status": 503, "title": "The accounts change."}""";

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var ids = HttpUtility.ParseQueryString(request.RequestUri!.Query).GetValues("id") ?? [];
            var isOfAccounts = request.RequestUri.AbsolutePath.EndsWith("/accounts", Ordinal);
            if (!isOfAccounts || ids.Select(id => layout.ShardOf(AccountId.Parse(id))).Distinct().Count() <= 1)
            {
                return base.SendAsync(request, cancellationToken);
            }

            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable)
            {
                Content = new StringContent(Problem, Encoding.UTF8, "application/problem+json"),
            });
        }
    }
}
