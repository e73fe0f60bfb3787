namespace Synod.Cli.Tests;

/// <summary><c>synod import</c> with the bank's own figure, on a real ledger.</summary>
public sealed class ControlTotalTests(Bookkeeper books) : IClassFixture<Bookkeeper>
{
    private const string Header = "Date,Text,Amount\n";
    private const string Early = Header + "2025-03-01,Tea,-4.00\n2025-03-03,Bus,-2.00\n";
    private const string March = Early + "2025-03-20,Rent,-700.00\n";

    [Fact]
    public async Task A_figure_that_differs_sends_nothing()
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", March);

        await books.RunAsync("import --dry-run", "bank", March, 0, "not checked", "--net-change AMOUNT");
        await books.RunAsync("import --batch 1 --net-change -705", "bank", March, 2, "The difference is 1.00 EUR");
        await books.RunAsync("import --batch 1 --closing-balance 294", "bank", March, 2, "1,000.00 EUR", "opening balance");
        Assert.Equal(0, await books.BalanceAsync("bank"));

        await books.RunAsync("import --net-change -706,00", "bank", March, 0, "3 new", "checked against your net change");
        await books.RunAsync("import --net-change -706,00", "bank", March, 0, "3 already there");
        await books.RunAsync("import --net-change 0 --closing-balance -706", "bank", Header, 0, "against your closing balance");
    }

    [Theory]
    [InlineData("import --net-change -706", March)]
    [InlineData("import --closing-balance -706", March)]
    [InlineData("import", Header + "2025-03-01,Opening balance,800.00\n2025-03-20,Rent,-700.00\n2025-03-31,Closing balance,100.00\n")]
    public async Task A_file_is_not_called_checked_if_a_limit_refuses_one_of_its_lines(string command, string file)
    {
        await books.BeginAsync();
        await books.RunAsync("account open expenses --asset EUR/2 --normal-side debit --overdraft unlimited");
        await books.RunAsync("account change expenses --debit-limit month=100.00 --caps-incoming");
        await books.SuggestAsync("bank", file);
        await books.RunAsync($"{command} --dry-run", "bank", file, 0, command == "import" ? "sums agree" : "checked against");

        var run = await books.RunAsync(
            $"{command} --count-limits", "bank", file, 5, "not checked: 1 of the file's lines did not enter the ledger");

        Assert.DoesNotContain("checked against", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_closing_balance_of_zero_checks_nothing_but_money_in_and_out_do()
    {
        const string File = March + "2025-03-21,Refund,6.00\n";
        await books.BeginAsync();
        await books.PayAsync("opening", 700, "2025-02-28");
        await books.SuggestAsync("bank", File);

        await books.RunAsync("import --money-in 6 --money-out 700", "bank", File, 2, "--money-out", "The difference is 6.00 EUR");
        await books.RunAsync("import --closing-balance 0", "bank", File, 0, "4 new", "not checked", "a figure of zero");
        await books.RunAsync("import --money-in 6 --money-out 706", "bank", File, 0, "checked against your money in and out");
    }

    [Fact]
    public async Task A_closing_balance_counts_each_line_once_and_no_later_posting()
    {
        await books.BeginAsync();
        await books.PayAsync("opening", 1000, "2025-03-01");
        await books.PayAsync("later", 55, "2025-03-21");
        await books.SuggestAsync("bank", Early, "--closing-balance 994");

        await books.RunAsync("import --closing-balance 994", "bank", Early, 0, "2 new");
        await books.RunAsync("import --closing-balance 294", "bank", March, 0, "1 new", "checked against your closing balance");
        await books.RunAsync("import --closing-balance 294", "bank", March, 0, "0 new");

        Assert.Equal(349, await books.BalanceAsync("bank"));
    }

    [Fact]
    public async Task The_remedy_for_a_repeated_id_books_the_refused_line()
    {
        var file = Import.Tests.Ofx.Of("b -100.00|b -3.00");
        await books.BeginAsync();
        await books.SuggestAsync("bank", Import.Tests.Ofx.Of("a -1.00"), "--net-change -1");

        await books.RunAsync("import --net-change -103", "bank", file, 2, "Line 2 has that amount, and is refused for a repeated id");
        await books.RunAsync("import", "bank", file, 5, "run --suggest on this file");
        await books.SuggestAsync("bank", file, "--net-change -103");
        await books.RunAsync("import --closing-balance -103", "bank", file, null, "1 new");

        Assert.Equal(-103, await books.BalanceAsync("bank"));
    }
}
