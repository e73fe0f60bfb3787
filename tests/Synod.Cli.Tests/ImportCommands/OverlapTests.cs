using System.Globalization;
using System.Text;

namespace Synod.Cli.Tests;

/// <summary>Downloads that overlap, each imported by the mapping that is suggested for it.</summary>
[Trait("Tier", "Thorough")]
public sealed class OverlapTests : IAsyncLifetime, IDisposable
{
    private const string Header = "Date,Payee,Amount\n";
    private const string Rent = "2026-03-02,Rent,-500.00\n";
    private const string Tea = "2026-03-03,Tea room,-4.00\n";
    private const string Wages = "2026-04-01,Wages,900.00\n";
    private const string WithIds = "Date,Transaction ID,Payee,Amount\n";
    private const string WithStatus = "Date,Payee,Amount,Status\n";

    // The mapping that the last release suggested.
    private const string ReleasedMap = """
        {
          "version": 2, "assets": ["EUR/2"], "dates": { "Date": { "format": "yyyy-MM-dd" } },
          "transaction": {
            "id": "bank:{#}", "same": ["Date", "Payee"], "account": "bank", "amount": { "column": "Amount", "decimal": "." },
            "effectiveAt": "Date", "metadata": { "Payee": "{Payee}" }
          },
          "accounts": [
            { "match": "income", "normalSide": "credit", "overdraft": "unlimited" },
            { "match": "*", "normalSide": "debit", "overdraft": "unlimited" }
          ],
          "rules": [{ "from": "income", "to": "expenses" }]
        }
        """;

    private readonly Scratch _directory = new();
    private RunningServer _server = null!;
    private string _ledger = "bank";

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(_directory["data"]);

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(Header + Tea, Header + Tea + Tea, "1 new, 1 already there, 0 refused", -800)]
    [InlineData(Header + Tea, "Date,Payee,Category,Amount\n2026-03-03,Tea room,Fun,-4.00\n", "0 new, 1 already there, 0 refused", -400)]
    [InlineData(Header + Tea, "Datum;Text;Betrag\n03.03.2026 09:15;TEA ROOM 17 BERLIN;-4\n", "0 new, 1 already there, 0 refused", -400)]
    [InlineData(Header + Rent + Tea, Header + Rent + "2026-03-03,Ana's,-4.00\n", "0 new, 2 already there, 0 refused", -50400)]
    [InlineData(Header + Tea, Header + "2026-03-03,Bakery,-4.00\n" + Tea, "1 new, 1 already there, 0 refused", -800)]
    [InlineData(Header + Tea, Header + "2026-03-03,Bakery,-4.00\n", "0 new, 0 already there, 1 refused", -400)]
    [InlineData(
        Header + "2026-03-03 09:00,Tea,-4.00\n", Header + "2026-03-03 15:00,Tea,-4.00\n", "1 new, 0 already there, 0 refused", -800)]
    [InlineData(WithIds + "2026-03-03,a,Tea,-4.00\n", WithIds + "2026-03-03,b,Tea,-4.00\n", "1 new, 0 already there, 0 refused", -800)]
    [InlineData(WithIds + "2026-03-03,a,Tea room,-4.00\n", Header + Tea + Tea, "1 new, 0 already there, 1 refused", -800)]
    [InlineData(WithStatus + "2026-03-03,Tea,-4.00,OK\n", WithStatus + "2026-03-03,Tea,-4.00,Reversed\n",
        "0 new, 0 already there, 1 refused", -400)]
    public async Task A_line_of_two_downloads_is_one_transaction(string first, string second, string tally, int balance)
    {
        await ImportAsync(first);

        Assert.StartsWith(tally, await ImportAsync(second), StringComparison.Ordinal);
        Assert.StartsWith("0 new", await ImportAsync(second), StringComparison.Ordinal);
        Assert.Equal(balance, await BalanceAsync());
    }

    [Theory]
    [InlineData("a -70.00|b -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE")]
    [InlineData("a -70.00|b -70.00 <CORRECTFITID>a<CORRECTACTION>DELETE")]
    [InlineData("b -7.00 <CORRECTFITID>a<CORRECTACTION>REPLACE")]
    public async Task The_correction_of_a_line_that_an_earlier_file_brought_is_refused(string lines)
    {
        await ImportAsync(Ofx.Of("a -70.00"));

        Assert.StartsWith("0 new, 0 already there, 1 refused", await ImportAsync(Ofx.Of(lines)), StringComparison.Ordinal);
        Assert.Equal(-7000, await BalanceAsync());
    }

    [Fact]
    public async Task A_line_that_the_last_release_brought_stays_one_and_is_undone_by_its_mapping()
    {
        await _server.RunAsync("ledger create bank");
        await _server.RunAsync("account open bank --asset EUR/2 --normal-side debit --overdraft unlimited");
        await _server.RunAsync("account open expenses --asset EUR/2 --normal-side debit --overdraft unlimited");
        await _server.RunAsync(
            "transfer --debit expenses --credit bank --amount 50000 --minor-units --effective 2026-03-02 --metadata Payee=Rent "
            + "--id bank:cdb584acaa4d06fd");
        var (file, map) = (_directory.Write("old.csv", Header + Rent), _directory.Write("old.json", ReleasedMap));

        Assert.StartsWith("0 new, 1 already there", (await _server.RunAsync("import", file, "--map", map)).Out, StringComparison.Ordinal);
        Assert.Contains(
            "line 2: similar-transaction: bank:cdb584acaa4d06fd", await ImportAsync(Header + Rent + Tea), StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("import", "undo", "--map", map, file)).Code);
        Assert.StartsWith("1 undone", (await _server.RunAsync($"import undo --yes --map {map} {file}")).Out, StringComparison.Ordinal);
        Assert.StartsWith("1 new, 1 already there, 0 refused", await ImportAsync(Header + Rent + Tea), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_option_lets_a_similar_line_in()
    {
        await ImportAsync(WithIds + "2026-03-03,a,Tea room,-4.00\n");

        Assert.StartsWith(
            "1 new, 0 already there, 0 refused", await ImportAsync(Header + Tea, "--allow-similar"), StringComparison.Ordinal);
        Assert.StartsWith("0 new, 1 already there, 0 refused", await ImportAsync(Header + Tea), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_undo_leaves_the_lines_of_an_earlier_file()
    {
        await ImportAsync(Header + Rent);
        await ImportAsync(Header + Rent + Tea);

        Assert.StartsWith(
            "1 undone, 0 undone before, 0 never imported, 0 refused, 1 kept because other files", await UndoAsync(),
            StringComparison.Ordinal);
        Assert.Equal(-50000, await BalanceAsync());
    }

    [Fact]
    public async Task A_journal_is_undone_without_its_mapping()
    {
        await ImportAsync("Date,Journal,Account,Debit,Credit\n2026-03-02,1,bank,9.00,\n2026-03-02,1,Sales,,9.00\n");

        Assert.StartsWith("1 undone", (await _server.RunAsync("import", "undo", _directory["download"])).Out, StringComparison.Ordinal);
        Assert.Equal(0, await BalanceAsync());
    }

    [Fact]
    public async Task Lines_of_a_closed_month_are_undone_and_corrected_on_a_later_day()
    {
        const string corrected = Header + Rent + "2026-03-03,Tea room,-5.00\n" + Wages;
        await ImportAsync(Header + Rent + Tea + Wages);
        await _server.RunAsync("ledger close bank --before 2026-04");

        Assert.Contains("--effective DATE", await UndoAsync(), StringComparison.Ordinal);
        Assert.Contains("is in the closed period", await UndoAsync("--effective", "2026-03-31"), StringComparison.Ordinal);
        Assert.StartsWith("2 undone, 1 undone before", await UndoAsync("--effective", "2026-04-10"), StringComparison.Ordinal);
        Assert.StartsWith("3 new", await ImportAsync(corrected, "--effective", "2026-04-10"), StringComparison.Ordinal);
        Assert.StartsWith("0 new, 3 already there, 0 refused", await ImportAsync(corrected), StringComparison.Ordinal);
        Assert.Equal(39500, await BalanceAsync());
        var before = (await _server.RunAsync("balances bank --effective-before 2026-04-10 --json")).Json[0];
        Assert.Equal("39600", before.GetProperty("balance").GetString()!.TrimStart('-'));
    }

    [Fact]
    public async Task Overlapping_downloads_in_any_layouts_and_any_order_come_to_the_balance_of_the_bank()
    {
        for (var seed = 1; seed <= Effort.Of(3, 25); seed++)
        {
            var random = new Random(seed);
            var lines = Enumerable.Range(1, 10).SelectMany(day => Enumerable.Range(0, random.Next(1, 5)).Select(
                _ => new Line(day, random.GetItems([-350, -350, -1200, 1200, 90_000], 1)[0], random.GetItems(["Tea", "Shop"], 1)[0])))
                    .ToArray();
            var (cut, later) = (random.Next(1, 6), random.Next(6, 10));
            (int From, int To)[] spans =
                [(1, cut + random.Next(3)), (cut, later), (later - random.Next(-1, 3), 10), (random.Next(1, 6), 7)];
            random.Shuffle(spans);
            var log = new StringBuilder($"seed {seed}\n");
            _ledger = $"bank-{seed}";
            foreach (var (from, to) in spans)
            {
                var download = Download(lines, from, to, random);
                log.Append(download).Append(await ImportAsync(download, "--batch", $"{random.Next(1, 30)}"));
            }

            Assert.True(lines.Sum(line => line.Minor) == await BalanceAsync(), log.ToString());
        }
    }

    // A range of a statement's days, with random columns, names, order and formats.
    private static string Download(Line[] all, int from, int to, Random random)
    {
        T Any<T>(params T[] items) => items[random.Next(items.Length)];
        var (format, mark, tail) = (Any("yyyy-MM-dd", "dd.MM.yyyy", "d MMM yyyy", "yyyy-MM-dd 12:30"), Any(".", ","), Any("", " BERLIN"));
        string Money(int minor) =>
            (minor / 100m).ToString("0.00", CultureInfo.InvariantCulture).Replace(".", mark, StringComparison.Ordinal);
        var lines = all.Index().Where(line => line.Item.Day >= from && line.Item.Day <= to).ToArray();
        lines = random.Next(2) == 0 ? lines : [.. lines.Reverse()];
        (string Name, Func<Line, int, int, string> Cell)[] amount = random.Next(3) switch
        {
            0 => [("Amount", (line, _, _) => Money(line.Minor))],
            1 => [("Soll", (l, _, _) => l.Minor < 0 ? Money(-l.Minor) : "-"), ("Haben", (l, _, _) => l.Minor > 0 ? Money(l.Minor) : "-")],
            _ => [("Suma", (line, _, _) => Money(Math.Abs(line.Minor))), ("D/K", (line, _, _) => line.Minor < 0 ? "D" : "K")],
        };
        (string Name, Func<Line, int, int, string> Cell)[] extras =
        [
            (Any("Payee", "Text"), (line, _, _) => line.Text + tail), ("No.", (_, _, row) => $"{row + 1}"),
            ("Category", (_, _, _) => Any("Food", "Fun")), ("Balance", (_, at, _) => Money(all[..(at + 1)].Sum(line => line.Minor))),
            ("Reference", (line, _, _) => line.Text.ToUpperInvariant()), ("Transaction ID", (_, at, _) => $"t{at}"),
        ];
        (string Name, Func<Line, int, int, string> Cell)[] columns =
        [
            (Any("Date", "Datum"), (line, _, _) => new DateTime(2026, 3, line.Day).ToString(format, CultureInfo.InvariantCulture)),
            .. amount, .. extras.Where(_ => random.Next(2) == 0),
        ];
        random.Shuffle(columns);
        var rows = lines.Select((line, row) => string.Join(';', columns.Select(column => column.Cell(line.Item, line.Index, row))));
        return string.Join('\n', rows.Prepend(string.Join(';', columns.Select(column => column.Name)))) + "\n";
    }

    private async Task<string> ImportAsync(string text, params string[] options)
    {
        var (file, map) = (_directory.Write("download", text), _directory["map.json"]);
        string[] sign = text.Contains("Amount", StringComparison.Ordinal) ? ["--positive", "in"] : [];
        var suggested = await _server.RunAsync(
            ["import", file, "--suggest", map, "--yes", "--asset", "EUR/2", "--account", "bank", "--dates", "dmy", .. sign]);
        var run = await _server.RunAsync(["import", file, "--map", map, "--create-ledger", "--ledger", _ledger, .. options]);
        Assert.True(run.Code is ExitCode.Ok or ExitCode.LinesRefused, text + suggested.Out + suggested.Error + run.Error);
        return run.Out;
    }

    private async Task<string> UndoAsync(params string[] options)
    {
        var run = await _server.RunAsync(["import", "undo", "--map", _directory["map.json"], _directory["download"], .. options]);
        return run.Out + run.Error;
    }

    private async Task<int> BalanceAsync() => int.Parse(
        (await _server.RunAsync($"account show bank --ledger {_ledger} --json")).Json.GetProperty("balance").GetString()!,
        CultureInfo.InvariantCulture);

    private sealed record Line(int Day, int Minor, string Text);
}
