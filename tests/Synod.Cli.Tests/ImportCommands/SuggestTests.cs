using System.Text.Json;

namespace Synod.Cli.Tests;

/// <summary><c>synod import --suggest</c>: a bank's file as it was downloaded, and no mapping.</summary>
public sealed class SuggestTests : IDisposable
{
    private readonly Scratch _directory = new();

    public static TheoryData<string> Kinds => [.. Statements.All.Keys];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_suggested_mapping_imports_the_file_as_it_is(string kind)
    {
        var sample = Statements.All[kind];
        var (file, map) = (_directory["statement"], _directory["map.json"]);
        await File.WriteAllBytesAsync(file, sample.Content);

        var answers = sample.Answers.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var suggested = await RunAsync(["import", file, "--suggest", map, .. answers]);
        var run = await RunAsync(["import", file, "--map", map, "--dry-run", "--json"]);

        Assert.True(suggested.Code == ExitCode.Ok, suggested.Error);
        Assert.Equal(sample.Refusal.Length == 0 ? ExitCode.Ok : ExitCode.LinesRefused, run.Code);
        Assert.Equal(sample.Transactions, run.Json.GetProperty("new").GetInt32());
        Assert.Equal(sample.Balances, string.Join(", ", BalancesOf(run.Json).Where(b => b.StartsWith("bank", StringComparison.Ordinal))));
        Assert.All(
            run.Json.GetProperty("refusedLines").EnumerateArray(),
            line => Assert.Contains(sample.Refusal, line.GetProperty("detail").GetString(), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("XCG", "XCG/2")]
    [InlineData("BGN", "BGN/2")]
    [InlineData("HRK", "HRK/2")]
    [InlineData("KWD", "KWD/3")]
    [InlineData("CLF", "CLF/4")]
    [InlineData("ITL", "ITL/0")]
    [InlineData("xcg", "XCG/2")]
    public async Task Currencies_of_today_and_of_old_files_are_known(string code, string asset)
    {
        var file = _directory.Write("statement.csv", $"Date,Amount,Currency\n2026-02-03,-1,{code}\n2026-02-04,3,{code}\n");

        var run = await RunAsync("import", file, "--suggest", _directory["map.json"], "--json");

        Assert.Equal([asset], BalancesOf(run.Json.GetProperty("dryRun")).Select(balance => balance.Split(' ')[2]).Distinct());
    }

    [Theory]
    [InlineData("Date,Amount\n2026-02-03,-1.00\n", "--dates dmy", "--asset")]
    [InlineData("Date,Amount\n04/02/2026,-1.00\n", "--asset EUR/2", "--dates")]
    [InlineData("Date,Amount\n2026-02-03,1.00\n", "--asset EUR/2", "positive")]
    public async Task Facts_that_the_file_lacks_become_open_questions(string text, string answers, string question)
    {
        var (file, map) = (_directory.Write("statement.csv", text), _directory["map.json"]);

        var suggested = await RunAsync(["import", file, "--suggest", map, .. answers.Split(' ')]);
        var run = await RunAsync("import", file, "--map", map, "--dry-run");

        Assert.Equal(ExitCode.Ok, suggested.Code);
        Assert.Contains("open: ", suggested.Out, StringComparison.Ordinal);
        Assert.Contains(question, suggested.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("open question", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("%PDF-1.7\n", "a PDF")]
    [InlineData("<!DOCTYPE html><table>", "a web page")]
    [InlineData("\u0089PNG", "a picture")]
    [InlineData("{\"a\": 1}", "a JSON file")]
    [InlineData("!Type:Bank\nD1/2/26\n", "a QIF file")]
    [InlineData("", "no line of it has a date and an amount")]
    [InlineData("Date,Amount\n", "no line of it has a date and an amount")]
    [InlineData("dear bank,\nplease send me my statement\n", "no line of it has a date and an amount")]
    public async Task A_file_that_is_not_a_table_is_refused_and_its_kind_is_named(string content, string name)
    {
        await File.WriteAllBytesAsync(_directory["statement"], System.Text.Encoding.Latin1.GetBytes(content));

        var run = await RunAsync("import", _directory["statement"], "--suggest", _directory["map.json"]);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(name, run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_directory["map.json"]));
    }

    [FactIf(Has.Unix)]
    public async Task A_pipe_is_enough()
    {
        using var pipe = new PipedText("Date,Amount (EUR)\n2026-02-03,-1.00\n2026-02-04,2.50\n");

        var run = await RunAsync("import", pipe.Name, "--suggest", _directory["map.json"], "--json");

        Assert.Equal("bank 150 EUR/2", BalancesOf(run.Json.GetProperty("dryRun")).First());
    }

    [Fact]
    public async Task A_gap_far_down_is_a_question_and_then_a_warning()
    {
        var (file, map) = (_directory["long.csv"], _directory["map.json"]);
        var lines = Enumerable.Range(1, 1_100).Where(n => n != 1_050).Select(n => $"2026-02-03,Rent,-1.00,-{n}.00");
        await File.WriteAllLinesAsync(file, lines.Prepend("Date,Text,Amount,Balance"));

        var asked = await RunAsync("import", file, "--suggest", map, "--asset", "EUR");
        CliRun[] runs =
        [
            await RunAsync("import", file, "--suggest", map, "--asset", "EUR", "--category", "rent=costs:rent", "--gaps", "allow"),
            await RunAsync("import", file, "--map", map, "--dry-run", "--json"),
        ];

        Assert.Contains("open: 1.00 is missing before line 1,051", asked.Out, StringComparison.Ordinal);
        Assert.All(runs, run => Assert.Equal(ExitCode.Ok, run.Code));
        Assert.All(runs, run => Assert.Contains("Warning: 1.00 is missing before line 1,051", run.Error, StringComparison.Ordinal));
        Assert.Equal(["bank -109900 EUR/2", "costs:rent 109900 EUR/2"], BalancesOf(runs[1].Json));
    }

    private static IEnumerable<string> BalancesOf(JsonElement report) => report.GetProperty("balances").EnumerateArray()
        .Select(b => $"{b.GetProperty("account").GetString()} {b.GetProperty("balance").GetString()} {b.GetProperty("asset").GetString()}");

    private static Task<CliRun> RunAsync(params string[] args) => CliRun.Of(args, CliRun.NoNetwork);
}
