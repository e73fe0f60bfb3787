using System.Net.Http.Json;
using Synod.Proofs;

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
    public async Task A_closed_month_is_verified_against_the_expected_ledger_account_and_period()
    {
        var file = await SaveJanuaryAsync();
        var verify = $"statement verify {file} --key {Key}";

        var run = await CliRun.Of($"{verify} --ledger bank --account customers:42 --month 2026-01 --postings {_directory["lines.csv"]}");

        Assert.Matches(@"(?s)begins\s+2026-01-01T\S+ with 0\.00 USD.*ends\s+2026-02-01T\S+ with 0\.70 USD.*t-jan", run.Out);
        Assert.EndsWith("Z,t-jan,0,70", (await File.ReadAllLinesAsync(_directory["lines.csv"]))[1], StringComparison.Ordinal);
        string[] others =
        [
            "--ledger shop --account customers:42 --month 2026-01", "--ledger bank --account cash --month 2026-01",
            "--ledger bank --account customers:42 --month 2025-12", "--ledger bank --account customers:42",
            "--ledger bank --account customers:42 --month 2026-01 --time-zone Europe/Prague",
        ];
        foreach (var other in others)
        {
            Assert.Equal(ExitCode.VerificationFailed, (await CliRun.Of($"{verify} {other} --postings {_directory["no.csv"]}")).Code);
        }

        Assert.False(File.Exists(_directory["no.csv"]));
        foreach (var partial in (string[])["--month 2026-01", "--ledger bank", "--account cash", others[0] + " --to 3"])
        {
            Assert.Equal(ExitCode.Usage, (await CliRun.Of($"{verify} {partial}")).Code);
        }
    }

    [Fact]
    public async Task Several_files_verify_only_in_their_order_even_after_a_mail_program_has_changed_their_line_ends()
    {
        var parts = ReceiptBundle.Parse(await File.ReadAllTextAsync(await SaveJanuaryAsync())).Parts;
        string[] files = [.. parts.Select((part, i) => _directory.Write($"{i}", "\uFEFF" + $"{part}\n".ReplaceLineEndings("\r\n")))];

        Assert.Equal(ExitCode.Ok, (await CliRun.Of(["statement", "verify", .. files, "--key", Key])).Code);
        foreach (var wrong in (string[][])[[files[0], files[2]], [files[0], files[1], files[1], files[2]], [.. Enumerable.Reverse(files)]])
        {
            Assert.Equal(ExitCode.VerificationFailed, (await CliRun.Of(["statement", "verify", .. wrong, "--key", Key])).Code);
        }
    }

    [Theory]
    [InlineData("--month 2026-01 --from 3", "only one of")]
    [InlineData("--month 2026-01 --to 3", "--to cannot be combined")]
    [InlineData("--effective-from 2026-01", "needs a period")]
    [InlineData("--month 2026-01", "close them first")]
    [InlineData("--to 3", "not a stated balance")]
    public async Task A_statement_that_cannot_be_made_says_why_and_leaves_no_file(string options, string reason)
    {
        var run = await _server.RunAsync($"statement get customers:42 {options} -o {_directory["none"]}");

        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_directory["none"]));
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

    private async Task<string> SaveJanuaryAsync()
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server.Url + "/v1/ledgers/bank/") };
        var transfers = new[] { new { debit = "cash", credit = "customers:42", amount = "70" } };
        (await http.PostAsJsonAsync("transactions", new { id = "t-jan", transfers, effectiveAt = "2026-01-15" })).EnsureSuccessStatusCode();
        (await http.PutAsJsonAsync("closed", new { before = "2026-02" })).EnsureSuccessStatusCode();
        var run = await _server.RunAsync("statement", "get", "customers:42", "--month", "2026-01", "-o", _directory["january"]);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
        return _directory["january"];
    }
}
