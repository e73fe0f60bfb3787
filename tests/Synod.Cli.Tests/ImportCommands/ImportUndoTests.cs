namespace Synod.Cli.Tests;

/// <summary>A wrong import is undone, and the file goes in again.</summary>
[Trait("Tier", "Thorough")]
public sealed class ImportUndoTests : IAsyncLifetime, IDisposable
{
    private const string Rows = "Date,Text,Amount (EUR)\n2026-02-03,Wages,50.00\n2026-02-04,Tea,-2.80\n2026-02-04,Tea,-2.80\n";

    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    private string Statement => _directory["statement.csv"];

    private string Map => _directory["map.json"];

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory["data"]);
        await _server.RunAsync("ledger create bank");
        _directory.Write("statement.csv", Rows);
        await _server.RunAsync("import", Statement, "--suggest", Map, "--yes");

        // The account may not be overdrawn, so the order of the undoing matters.
        var map = await File.ReadAllTextAsync(Map);
        const string own = "\"match\": \"bank\", \"normalSide\": \"debit\"";
        await File.WriteAllTextAsync(Map, map.Replace(own + ", \"overdraft\": \"unlimited\"", own, StringComparison.Ordinal));
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_file_can_be_imported_again_after_each_undo()
    {
        for (var round = 0; round < 3; round++)
        {
            Assert.StartsWith("3 new, 0 already there, 0 refused\n", (await ImportAsync()).Out, StringComparison.Ordinal);
            Assert.StartsWith("0 new, 3 already there, 0 refused\n", (await ImportAsync()).Out, StringComparison.Ordinal);
            Assert.Equal("4440", await BalanceAsync("bank"));

            Assert.StartsWith("3 undone, 0 undone before, 0 never imported, 0 refused", (await UndoAsync()).Out, StringComparison.Ordinal);
            Assert.StartsWith("0 undone, 3 undone before, 0 never imported, 0 refused", (await UndoAsync()).Out, StringComparison.Ordinal);
            Assert.Equal("0", await BalanceAsync("bank"));
        }
    }

    [Theory]
    [InlineData("""{"accounts": "bank"}""")]
    [InlineData("""{"accounts": "*", "asset": "EUR/2"}""")]
    [InlineData("""{"accounts": "*"}""")]
    public async Task An_import_is_undone_and_goes_in_again_under_any_chart(string rule)
    {
        await ImportAsync();
        _directory.Write("chart", $$"""{"rules": [{{rule}}]}""");
        await _server.RunAsync("chart", "set", _directory["chart"]);

        Assert.StartsWith("3 undone", (await UndoAsync()).Out, StringComparison.Ordinal);
        Assert.StartsWith("3 new", (await ImportAsync()).Out, StringComparison.Ordinal);
        Assert.Equal("4440", await BalanceAsync("bank"));
    }

    [Fact]
    public async Task Lines_and_their_undoing_count_from_their_own_dates_on()
    {
        await ImportAsync();
        Assert.Equal(["0", "5000", "4440"], await BalancesBeforeAsync("2026-02-03", "2026-02-04", "2026-02-05"));

        await UndoAsync();
        Assert.Equal(["0", "0", "0"], await BalancesBeforeAsync("2026-02-03", "2026-02-04", "2026-02-05"));
    }

    [Fact]
    public async Task The_next_import_may_be_by_a_better_mapping()
    {
        await ImportAsync();
        await UndoAsync();
        await ChangeMapAsync("expenses", "tea");

        var run = await ImportAsync();

        Assert.StartsWith("3 new, 0 already there, 0 refused\n", run.Out, StringComparison.Ordinal);
        Assert.Equal(("560", "0", "4440"), (await BalanceAsync("tea"), await BalanceAsync("expenses"), await BalanceAsync("bank")));
    }

    [Fact]
    public async Task A_reversal_that_a_person_made_is_no_undo()
    {
        await ImportAsync();
        var statement = (await _server.RunAsync("account entries expenses --json")).Json;
        var tea = statement.GetProperty("entries")[0].GetProperty("transaction").GetString()!;
        Assert.Equal(ExitCode.Ok, (await _server.RunAsync($"transaction reverse {tea} --id mine")).Code);

        var again = await ImportAsync();
        var undo = await UndoAsync();

        Assert.StartsWith("0 new, 3 already there, 0 refused\n", again.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.LinesRefused, undo.Code);
        Assert.StartsWith(
            "2 undone, 0 undone before, 0 never imported, 1 refused\n  line 4: already-reversed", undo.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_changed_mapping_still_finds_what_the_file_brought()
    {
        await ImportAsync();
        await ChangeMapAsync("bank:{#}", "other:{#}");

        Assert.StartsWith("3 undone, 0 undone before, 0 never imported, 0 refused", (await UndoAsync()).Out, StringComparison.Ordinal);
        Assert.Equal("0", await BalanceAsync("income"));
    }

    [Fact]
    public async Task Lines_that_are_equal_by_the_mapping_are_undone_each_by_itself()
    {
        _directory.Write("statement.csv", "Date,Text,Amount (EUR)\n2026-02-03,Wages,50.00\n2026-02-04,Tea,-2.80\n2026-02-04,Bus,-2.80\n");
        await ChangeMapAsync("texts", "reference\": \"{Text}\", \"same\": [\"Date\"], \"texts");
        Assert.StartsWith("3 new, 0 already there, 0 refused\n", (await ImportAsync()).Out, StringComparison.Ordinal);

        Assert.StartsWith("3 undone, 0 undone before, 0 never imported, 0 refused", (await UndoAsync()).Out, StringComparison.Ordinal);
    }

    private async Task ChangeMapAsync(string old, string changed) => await File.WriteAllTextAsync(
        Map, (await File.ReadAllTextAsync(Map)).Replace($"\"{old}\"", $"\"{changed}\"", StringComparison.Ordinal));

    private Task<CliRun> ImportAsync() => _server.RunAsync("import", Statement, "--map", Map);

    private Task<CliRun> UndoAsync() => _server.RunAsync("import", "undo", "--map", Map, Statement);

    private async Task<IReadOnlyList<string?>> BalancesBeforeAsync(params string[] days)
    {
        var balances = new List<string?>();
        foreach (var day in days)
        {
            var sums = (await _server.RunAsync($"balances bank --effective-before {day} --json")).Json;
            balances.Add(sums[0].GetProperty("balance").GetString()!.TrimStart('-'));
        }

        return balances;
    }

    private async Task<string?> BalanceAsync(string account) =>
        (await _server.RunAsync($"account show {account} --json")).Json.GetProperty("balance").GetString();
}
