namespace Synod.Cli.Tests;

public sealed class StatementCommandTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    private string Key => _directory["bank.vkey"];

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory["data"]);
        await _server.OpenBankAsync();
        using var http = new HttpClient();
        _directory.Write("bank.vkey", await http.GetStringAsync(_server.Url + "/v1/ledgers/bank/key"));
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_statement_is_verified_without_a_service_and_the_next_begins_where_it_ended()
    {
        var (january, february) = (_directory["january"], _directory["february"]);
        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("statement", "get", "customers:42", "-o", january)).Code);
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 200 --minor-units --id t-2");
        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("statement", "get", "customers:42", "--after", january, "-o", february)).Code);

        var first = await CliRun.Of(["statement", "verify", january, "--key", Key]);
        var next = await CliRun.Of(["statement", "verify", february, "--key", Key, "--json"]);

        Assert.Equal(ExitCode.Ok, first.Code);
        Assert.Contains("with 25.00 USD", first.Out, StringComparison.Ordinal);
        Assert.Contains("t-1", first.Out, StringComparison.Ordinal);
        Assert.Equal("2500", next.Json.GetProperty("begin").GetProperty("balance").GetString());
        Assert.Equal("2300", next.Json.GetProperty("end").GetProperty("balance").GetString());
        Assert.Equal("200", Assert.Single(next.Json.GetProperty("postings").EnumerateArray()).GetProperty("debits").GetString());
    }

    [Fact]
    public async Task A_statement_begins_with_a_balance_of_the_list()
    {
        await _server.RunAsync("statement get customers:42");
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 200 --minor-units --id t-2");
        var stated = Assert.Single((await _server.RunAsync("statement list customers:42 --json")).Json.EnumerateArray());

        await _server.RunAsync("statement", "get", "customers:42", "--from", $"{stated.GetProperty("index")}", "-o", _directory["next"]);
        var next = await CliRun.Of(["statement", "verify", _directory["next"], "--key", Key, "--json"]);

        Assert.Equal("2500", next.Json.GetProperty("begin").GetProperty("balance").GetString());
        Assert.Matches(@"(?s)23\.00 USD.*25\.00 USD", (await _server.RunAsync("statement list customers:42")).Out);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("statement get customers:42 --from x")).Code);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("statement get customers:42 --from 3 --balance-only")).Code);
    }

    [Fact]
    public async Task A_statement_does_not_replace_the_one_before_it()
    {
        var january = _directory["january"];
        await _server.RunAsync("statement", "get", "customers:42", "-o", january);
        var before = await File.ReadAllTextAsync(january);

        var run = await _server.RunAsync("statement", "get", "customers:42", "--after", january, "-o", january);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Equal(before, await File.ReadAllTextAsync(january));
    }

    [Fact]
    public async Task An_omitted_posting_gives_exit_code_3_and_is_named_by_its_amount()
    {
        const string Begin = "c2sp.org/tlog-proof@v1\n";
        var whole = (await _server.RunAsync("statement get customers:42")).Out;
        var parts = whole.Split(Begin, StringSplitOptions.RemoveEmptyEntries).Select(part => Begin + part).ToArray();
        Assert.Equal(3, parts.Length);

        var run = await CliRun.Of(["statement", "verify", _directory.Write("cut", parts[0] + parts[2]), "--key", Key]);

        Assert.Equal(ExitCode.VerificationFailed, run.Code);
        Assert.Contains("credits of 2500 are missing", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_balance_alone_is_a_receipt()
    {
        var file = _directory["balance"];
        await _server.RunAsync("statement", "get", "customers:42", "--balance-only", "-o", file);

        var run = await CliRun.Of(["receipt", "verify", file, "--key", Key]);

        Assert.Contains("account customers:42 had 25.00 USD", run.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("statement", "get", "cash", "--after", Key)).Code);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("statement", "get", "cash", "--after", file, "--balance-only")).Code);
    }
}
