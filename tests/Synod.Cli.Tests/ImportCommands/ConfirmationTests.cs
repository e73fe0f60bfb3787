namespace Synod.Cli.Tests;

/// <summary>A new mapping books nothing until figures prove it or a person confirms it.</summary>
public sealed class ConfirmationTests(Bookkeeper books) : IClassFixture<Bookkeeper>, IDisposable
{
    private const string Plain = "Date,Type,Text,Amount\n2025-03-02,Card,Tea,-4.00\n2025-03-03,Card,Bus,-2.00\n2025-03-04,Wage,Pay,70.00\n";
    private const string Proved =
        "Date,Text,Amount,Balance\n2025-03-02,Tea,-4.00,-4.00\n2025-03-03,Tea,-2.00,-6.00\n2025-03-04,Pay,70.00,64.00\n";

    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(Plain, "--yes", "")]
    [InlineData(Plain, "--net-change 64.00", "")]
    [InlineData(Plain, "--closing-balance 64.00", "")]
    [InlineData(Plain, "", "--yes")]
    [InlineData(Plain, "", "--closing-balance 64.00")]
    [InlineData(Proved, "", "")]
    public async Task A_yes_a_figure_or_the_balances_let_the_file_in(string text, string withSuggest, string withMap)
    {
        await books.BeginAsync();
        var file = _directory.Write("file", text);

        await books.RunAsync($"import {file} --suggest {_directory["map"]} --asset EUR {withSuggest}".TrimEnd());
        await books.RunAsync($"import {file} --map {_directory["map"]} {withMap}".TrimEnd());

        Assert.Equal(64m, await books.BalanceAsync("bank"));
    }

    [Fact]
    public async Task Without_any_of_them_it_shows_what_it_would_book_and_sends_nothing()
    {
        await books.BeginAsync();
        var file = _directory.Write("file", Plain);
        string[] summary =
        [
            "Card: 2 lines, 6.00 EUR out of bank, such as line 2: 4.00 EUR Tea", "Wage: 1 line, 70.00 EUR into bank",
            "net change of bank: 64.00 EUR", "--closing-balance", "--yes",
        ];

        await books.RunAsync($"import {file} --suggest {_directory["map"]} --asset EUR", 0, summary);
        await books.RunAsync($"import {file} --map {_directory["map"]}", 2, summary);

        Assert.Equal(0m, await books.BalanceAsync("bank"));
    }

    [Theory]
    [InlineData(Plain, "", 0)]
    [InlineData(Plain, "--closing-balance 60.00", 0)]
    [InlineData(Plain, "--closing-balance 0 --closing-date 2025-03-01", 0)]
    [InlineData(Plain, "--closing-balance 64.00", -4)]
    [InlineData(Plain, "--yes", -4)]
    [InlineData(Proved, "", -4)]
    public async Task A_reconciliation_books_by_a_new_mapping_only_with_a_proof_or_a_yes(string text, string options, int balance)
    {
        await books.BeginAsync();
        await books.SuggestPlainlyAsync(text);

        await books.RunAsync($"reconcile --book 2 --save {options}".TrimEnd(), "bank", text, balance == 0 ? 2 : 5);

        Assert.Equal(balance, await books.BalanceAsync("bank"));
    }

    [Theory]
    [InlineData("--positive out", false)]
    [InlineData("--positive in", true)]
    [InlineData("--positive out --net-change -64.00", true)]
    public async Task A_closing_balance_proves_no_mapping_whose_lines_the_ledger_refuses(string options, bool isConfirmed)
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", Plain);
        await books.RunAsync("import", "bank", Plain, 0, "3 new");
        var suggest = $"import {_directory.Write("file", Plain)} --suggest {_directory["map"]} --asset EUR --closing-balance 64.00";

        await books.RunAsync($"{suggest} {options}", 0, isConfirmed ? "Import with" : "figure with --net-change AMOUNT, or say --yes");

        Assert.Equal(isConfirmed, Synod.Import.ImportMap.Parse(await File.ReadAllTextAsync(_directory["map"])).IsConfirmed);
    }

    [Fact]
    public async Task A_new_kind_in_the_last_line_stops_the_import_before_its_first_batch()
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", Plain);

        await books.RunAsync("import --batch 1", "bank", Plain + "2025-03-05,Notice,Limit,500.00\n", 2, "line 5 has 'Notice' in 'Type'");

        Assert.Equal(0m, await books.BalanceAsync("bank"));
    }
}
