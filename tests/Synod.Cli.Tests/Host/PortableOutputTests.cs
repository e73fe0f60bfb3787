using System.Globalization;
using System.Text;

namespace Synod.Cli.Tests;

/// <summary>The output does not depend on the console's code page or the user's culture.</summary>
public sealed class PortableOutputTests : IAsyncLifetime, IDisposable
{
    private const string Reference = "Dvořák-東京-€5";

    private readonly Scratch _scratch = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_scratch.Data);
        await _server.OpenBankAsync();
        await _server.RunAsync($"transfer --debit cash --credit customers:42 --amount 5 --minor-units --id t-2 --reference {Reference}");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _scratch.Dispose();

    // On Linux this locale does what the code page 437 does on Windows.
    [Fact]
    [Trait("Tier", "Long")]
    public async Task Redirected_output_is_UTF_8_in_any_locale()
    {
        var start = ServerProcess.Program("synod.dll", ["transaction", "list", "--json", "--ledger", "bank", "--server", _server.Url]);
        start.Environment["LC_ALL"] = "en_US.ISO-8859-1";
        start.StandardOutputEncoding = Encoding.UTF8;

        Assert.Contains(Reference, await Tool.RunAsync(start), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("journal")]
    [InlineData("balances")]
    [InlineData("transaction list --limit 1")]
    public async Task A_CSV_file_has_the_printed_rows_in_UTF_8(string list)
    {
        var printed = await _server.RunAsync(list + " --csv");
        var saved = await _server.RunAsync($"{list} -o {_scratch["rows.csv"]}");

        Assert.Equal(new CliRun(ExitCode.Ok, "", printed.Error), saved);
        Assert.Equal(Encoding.UTF8.GetBytes(printed.Out), await File.ReadAllBytesAsync(_scratch["rows.csv"]));
    }

    [Theory]
    [InlineData("journal")]
    [InlineData("balances")]
    [InlineData("transaction list --limit 1")]
    [InlineData("account list")]
    [InlineData("account entries customers:42")]
    [InlineData("account history customers:42")]
    [InlineData("statement show customers:42 --period 2020")]
    [InlineData("grant list")]
    public async Task A_CSV_begins_with_a_byte_order_mark_on_request(string list)
    {
        var plain = await _server.RunAsync(list + " --csv");
        var marked = await _server.RunAsync(list + " --bom");
        await _server.RunAsync($"{list} --bom -o {_scratch["rows.csv"]}");

        Assert.Equal(new CliRun(ExitCode.Ok, '\uFEFF' + plain.Out, plain.Error), marked);
        Assert.Equal([0xEF, 0xBB, 0xBF, .. Encoding.UTF8.GetBytes(plain.Out)], await File.ReadAllBytesAsync(_scratch["rows.csv"]));
    }

    [Theory]
    [InlineData("--ledger missing", ExitCode.Refused)]
    [InlineData("--json", ExitCode.Usage)]
    public async Task A_list_that_fails_leaves_the_older_CSV_file(string option, ExitCode code)
    {
        var file = _scratch.Write("rows.csv", "older");

        Assert.Equal(code, (await _server.RunAsync($"journal -o {file} {option}")).Code);
        Assert.Equal("older", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_command_formats_numbers_invariantly_and_leaves_its_callers_culture()
    {
        var german = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        german.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = german;
        var rows = _scratch.Write("rows.csv", "Date,Text,Amount\n2026-01-30,coffee,-3.50\n2026-01-31,salary,100.00\n");
        await _server.RunAsync($"import {rows} --suggest {_scratch["map.json"]} --asset EUR/2 --yes");

        var run = await _server.RunAsync($"import {rows} --map {_scratch["map.json"]}");

        Assert.Contains("accounts opened, 0.0 s", run.ToString(), StringComparison.Ordinal);
        Assert.Same(german, CultureInfo.CurrentCulture);
    }
}
