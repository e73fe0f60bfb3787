namespace Synod.Cli.Tests;

/// <summary>An import books no line twice, takes none for another account's, and is checked only at the bank's balance.</summary>
public sealed class ImportGuardTests(Bookkeeper books) : IClassFixture<Bookkeeper>
{
    private const string Checked = "checked against the file's balances";
    private const string Header = "Date,Text,Amount\n";
    private const string Running = "Date,Text,Amount,Balance\n";
    private const string Fee = "2025-11-28,Account fee,-9.00\n";
    private const string Shared = "2025-11-05,Coffee,-3.50\n2025-11-10,Paper,-120.00\n";
    private const string SharedRunning = "2025-11-05,Coffee,-3.50,196.50\n2025-11-10,Paper,-120.00,76.50\n";
    private const string January = "2025-01-02,Tea,-4.00,96.00\n2025-01-30,Hat,-40.00,56.00\n2025-01-31,Bus,-2.00,54.00\n";
    private const string LatePurchasesFirst = "2025-01-27,Hotel,-30.00,24.00\n2025-01-29,Pen,-1.00,23.00\n2025-02-27,Jam,-3.00,20.00\n";
    private const string Early = Header + "2025-11-01,Rent,-800.00\n" + Shared;
    private const string Late = Header + Shared + "2025-11-18,Power,-210.00\n";

    [Fact]
    public async Task A_line_with_the_amount_of_an_applications_posting_is_refused()
    {
        const string File = Header + "2025-11-14,Incoming transfer,49.00\n" + Fee;
        await books.BeginAsync();
        await books.PayAsync("top-up", 49, "2025-11-13");
        await books.SuggestAsync("bank", File);

        await books.RunAsync("import", "bank", File, 5, "1 new", "line 2: similar-transaction: top-up", "--allow-similar");

        Assert.Equal(40, await books.BalanceAsync("bank"));
    }

    [Fact]
    public async Task A_statement_of_another_bank_account_is_refused_until_it_has_its_own_account()
    {
        var savings = Swift("10020030/7654321", 500, "Interest");
        await books.BeginAsync();
        await books.SuggestAsync("bank", savings);
        await books.SuggestAsync("savings", savings);
        await books.RunAsync("import", "bank", Swift("10020030/1234567", 1000, "Invoice"), 0, Checked);

        await books.RunAsync("import", "bank", savings, 5, "0 new, 0 already there, 2 refused", "other-account", "7654321", "--account");
        await books.RunAsync("import", "savings", savings, 0, "2 new", Checked);
        await books.RunAsync("import", "bank", Swift("DE89100200300001234567", 1000, "Invoice"), 0, "2 already there");

        Assert.Equal((991m, 491m), (await books.BalanceAsync("bank"), await books.BalanceAsync("savings")));
    }

    [Fact]
    public async Task A_table_that_shares_only_a_fee_with_another_is_not_taken_for_the_same_account()
    {
        const string Savings = Header + "2025-11-14,Interest,500.00\n" + Fee;
        await books.BeginAsync();
        await books.SuggestAsync("bank", Savings);
        await books.SuggestAsync("savings", Savings);
        await books.RunAsync("import", "bank", Header + "2025-11-14,Invoice,1000.00\n" + Fee, 0);

        await books.RunAsync("import", "bank", Savings, 5, "0 new, 0 already there, 2 refused", "other-account");
        await books.RunAsync("import", "savings", Savings, 0, "2 new");

        Assert.Equal((991m, 491m), (await books.BalanceAsync("bank"), await books.BalanceAsync("savings")));
    }

    [Fact]
    public async Task A_second_table_that_shares_no_line_needs_its_account_named()
    {
        const string Savings = Header + "2025-11-05,From current,3.50\n2025-11-14,Interest,500.00\n";
        await books.BeginAsync();
        await books.SuggestPlainlyAsync(Early, "--yes");
        await books.RunAsync("import", "bank", Early, 0, "3 new");
        await books.SuggestPlainlyAsync(Savings, "--yes --positive in");

        await books.RunAsync("import", "bank", Savings, 5, "0 new, 0 already there, 2 refused", "other-account", "--account bank");
        await books.SuggestAsync("bank", Savings);
        await books.RunAsync("import", "bank", Savings, 0, "2 new");
    }

    [Theory]
    [InlineData("2025-11-28,Interest,500.00\n", 5, "0 new, 0 already there, 2 refused")]
    [InlineData(Shared + "2025-11-28,Interest,500.00\n", 0, "1 new, 3 already there")]
    public async Task Only_mostly_equal_lines_show_that_a_table_is_of_the_same_account(string lines, int code, string outcome)
    {
        var second = Header + lines + Fee;
        var first = Early + Fee;
        await books.BeginAsync();
        await books.SuggestPlainlyAsync(first, "--yes");
        await books.RunAsync("import", "bank", first, 0, "4 new");
        await books.SuggestPlainlyAsync(second, "--yes --positive in");

        await books.RunAsync("import", "bank", second, code, outcome);
    }

    [Fact]
    public async Task Later_overlapping_and_repeated_tables_need_no_account()
    {
        await books.BeginAsync();
        await books.SuggestPlainlyAsync(Early, "--yes");
        await books.RunAsync("import", "bank", Early, 0, "3 new");

        await books.RunAsync("import", "bank", Header + Fee, 0, "1 new");
        await books.RunAsync("import", "bank", Early, 0, "3 already there");
        await books.SuggestPlainlyAsync(Late, "--yes");
        await books.RunAsync("import", "bank", Late, 0, "1 new, 2 already there");
    }

    [Fact]
    public async Task A_reconciliation_books_no_line_of_another_bank_account()
    {
        var savings = Swift("10020030/7654321", 500, "Interest");
        await books.BeginAsync();
        await books.SuggestAsync("bank", savings);
        await books.RunAsync("import", "bank", Swift("10020030/1234567", 1000, "Invoice"), 0);

        await books.RunAsync("reconcile", "bank", savings, 5, "Warning: the file is of bank account 10020030/7654321");
        await books.RunAsync("reconcile --book 1 --save", "bank", savings, 2, "has the lines of 10020030/1234567", "--allow-similar");
        Assert.Equal(991, await books.BalanceAsync("bank"));

        await books.RunAsync("reconcile --book 1 --save --allow-similar", "bank", savings, null);
        Assert.Equal(1491, await books.BalanceAsync("bank"));
    }

    [Fact]
    public async Task A_cards_debt_is_compared_with_the_ledger_as_a_negative_balance()
    {
        const string Card = Running + "2025-11-01,Tea,4.00,104.00\n2025-11-02,Hat,40.00,144.00\n";
        await books.BeginAsync();
        await books.SuggestPlainlyAsync(Card, "--positive out");

        await books.RunAsync("import", "bank", Card, 0, "the ledger has -44.00 EUR and the bank -144.00 EUR");
        await books.PayAsync("opening", -100, "2025-10-31");
        await books.RunAsync("import", "bank", Card, 0, Checked);
    }

    [Theory]
    [InlineData("giro", "--positive in")]
    [InlineData("bank", "--positive out")]
    public async Task A_new_download_under_a_corrected_mapping_does_not_book_the_shared_lines_again(string account, string answers)
    {
        await books.BeginAsync();
        await books.SuggestAsync(account, Early, answers);
        await books.RunAsync("import", account, Early, 0, "3 new");
        await books.SuggestAsync("bank", Late);

        await books.RunAsync("import", "bank", Late, 5, "1 new, 0 already there, 2 refused", "another file brought this line");
        await books.RunAsync("import undo --yes", account, Early, 0, "3 undone");
        await books.RunAsync("import", "bank", Late, 0, "2 new, 1 already there");

        Assert.Equal(-333.50m, await books.BalanceAsync("bank"));
    }

    [Theory]
    [InlineData("import")]
    [InlineData("reconcile --book 2,3,4 --save")]
    public async Task A_line_that_was_booked_with_another_category_is_already_there(string booking)
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", Early, "--positive in --category paper=costs:office");
        await books.RunAsync(booking, "bank", Early, null);
        await books.SuggestAsync("bank", Late);

        await books.RunAsync("import", "bank", Late, 0, "1 new, 2 already there, 0 refused");

        Assert.Equal((-1133.50m, 120m), (await books.BalanceAsync("bank"), await books.BalanceAsync("costs:office")));
    }

    [Theory]
    [InlineData("-40.00")]
    [InlineData("4.00")]
    public async Task A_line_whose_id_is_there_with_another_amount_is_refused(string amount)
    {
        const string Start = "Date,Transaction ID,Text,Amount\n2025-11-01,TX100001,Rent,-800.00\n2025-11-02,TX100002,Tea,";
        await books.BeginAsync();
        await books.SuggestAsync("bank", Start + "-4.00\n");
        await books.RunAsync("import", "bank", Start + "-4.00\n", 0, "2 new");

        await books.RunAsync(
            "import --allow-similar", "bank", $"{Start}{amount}\n", 5, "0 new, 1 already there, 1 refused", "transaction-conflict");
    }

    [Fact]
    public async Task An_undo_takes_no_lines_from_a_later_file_without_a_yes()
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", Early);
        await books.RunAsync("import", "bank", Early, 0);
        await books.RunAsync("import", "bank", Late, 0, "1 new, 2 already there");

        await books.RunAsync("import undo", "bank", Early, 2, "Nothing was undone", "--yes");
        Assert.Equal(-1133.50m, await books.BalanceAsync("bank"));

        await books.RunAsync("import undo --yes", "bank", Early, 0, "3 undone");
        await books.RunAsync("import", "bank", Late, 0, "2 new, 1 already there");
        await books.RunAsync("import undo", "bank", Early, 0, "0 undone", "2 kept");
        Assert.Equal(-333.50m, await books.BalanceAsync("bank"));
    }

    [Fact]
    public async Task An_undo_counts_one_reversal_for_two_lines_with_one_id()
    {
        const string First = "Date,Transaction ID,Text,Amount\n2025-11-01,TX100001,Rent,-800.00\n2025-11-02,TX100002,Tea,-4.00\n";
        const string File = First + "2025-11-03,TX100002,Hat,-40.00\n";
        await books.BeginAsync();
        await books.SuggestAsync("bank", First);
        await books.RunAsync("import", "bank", File, 5, "2 new, 0 already there, 1 refused");

        await books.RunAsync("import undo", "bank", File, 0, "2 undone");
    }

    [Fact]
    public async Task Payments_undone_files_and_files_of_other_accounts_do_not_stop_an_undo()
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", Early);
        await books.SuggestAsync("savings", Header + Fee);
        await books.RunAsync("import", "bank", Early, 0);
        await books.RunAsync("import", "bank", Late, 0);
        await books.RunAsync("import", "savings", Header + Fee, 0);
        await books.PayAsync("sale", 7, "2025-11-22");

        await books.RunAsync("import undo", "bank", Late, 0, "1 undone");
        await books.RunAsync("import undo", "bank", Early, 0, "3 undone");
    }

    [Theory]
    [InlineData("2025-10-28,Tea,-4.00,46.00\n2025-11-18,Hat,-40.00,6.00\n", 5, "0 new, 0 already there, 2 refused")]
    [InlineData("2025-11-10,Tea,-4.00,72.50\n2025-11-30,Hat,-40.00,32.50\n", 0, "2 new")]
    [InlineData("2025-10-28,Tea,-4.00,200.00\n" + SharedRunning + "2025-11-18,Hat,-40.00,36.50\n", 0, "2 new, 2 already there")]
    public async Task A_table_whose_balances_leave_no_room_for_earlier_imports_is_of_another_account(string lines, int code, string outcome)
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", Running + SharedRunning);
        await books.RunAsync("import", "bank", Running + SharedRunning, 0, "2 new");

        await books.RunAsync("import", "bank", Running + lines, code, outcome);
    }

    [Theory]
    [InlineData(January, "2025-02-01,Pen,-1.00,53.00\n2025-01-12,Hotel,-30.00,23.00\n2025-02-27,Jam,-3.00,20.00\n")]
    [InlineData(January, LatePurchasesFirst)]
    [InlineData(LatePurchasesFirst, January)]
    public async Task A_purchase_that_was_posted_late_does_not_make_a_statement_another_accounts(string first, string second)
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", Running + January);
        await books.RunAsync("import", "bank", Running + first, 0, "3 new");

        await books.RunAsync("import", "bank", Running + second, 0, "3 new");
    }

    [Theory]
    [InlineData(Running + "2025-11-01,Tea,4.00,104.00\n2025-11-02,Hat,40.00,144.00\n2025-11-03,Thanks,-30.00,114.00\n")]
    [InlineData("Date,Text,Type,Amount,Balance\n2025-11-01,Tea,Zqa,4.00,104.00\n2025-11-02,Hat,Zqa,40.00,144.00\n"
        + "2025-11-03,Thanks,Zqb,30.00,114.00\n")]
    public async Task Balances_do_not_prove_that_the_purchases_on_a_card_are_income(string card)
    {
        await books.BeginAsync();
        var asked = await books.SuggestPlainlyAsync(card, "--yes");
        Assert.Contains("with --balances debt, line 2 takes 4.00 EUR out of bank", asked.Out, StringComparison.Ordinal);
        await books.RunAsync("import", "bank", card, 2);

        await books.SuggestPlainlyAsync(card, "--balances debt");
        await books.RunAsync("import", "bank", card, 0, "3 new");

        Assert.Equal(-14, await books.BalanceAsync("bank"));
    }

    [Theory]
    [InlineData(Running + "2025-11-01,Sale,4.00,104.00 CR\n2025-11-02,Sale,40.00,144.00 CR\n", "")]
    [InlineData(Running + "2025-11-01,Sale,4.00,104.00\n2025-11-02,Sale,40.00,144.00\n", "--positive in")]
    [InlineData(Running + "2025-11-01,Sale,4.00,104.00\n2025-11-02,Sale,40.00,144.00\n", "--balances funds")]
    [InlineData("Date,Text,Credit,Debit,Balance\n2025-11-01,Sale,4.00,,104.00\n2025-11-02,Sale,40.00,,144.00\n", "")]
    public async Task A_rising_balance_raises_no_question_if_something_gives_the_direction(string file, string answers)
    {
        await books.BeginAsync();
        await books.SuggestPlainlyAsync(file, answers);

        await books.RunAsync("import", "bank", file, 0, "2 new");

        Assert.Equal(44, await books.BalanceAsync("bank"));
    }

    [Theory]
    [InlineData("import")]
    [InlineData("import --net-change -25")]
    public async Task A_file_after_a_gap_is_not_checked_until_the_gap_is_filled(string command)
    {
        const string First = Running + "2025-11-01,Rent,-800.00,200.00\n2025-11-02,Tea,-4.00,196.00\n";
        const string Third = Running + "2025-11-20,Bus,-5.00,161.00\n2025-11-21,Book,-20.00,141.00\n";
        await books.BeginAsync();
        await books.PayAsync("opening", 1000, "2025-10-31");
        await books.PayAsync("later", 7, "2025-11-22");
        await books.SuggestAsync("bank", First);
        await books.RunAsync("import", "bank", First, 0, Checked);

        var run = await books.RunAsync(
            command, "bank", Third, 0, "but on 2025-11-21 the ledger has 171.00 EUR and the bank 141.00 EUR. The difference is 30.00 EUR");

        Assert.DoesNotContain("checked", run.Out, StringComparison.Ordinal);
        await books.RunAsync("import", "bank", Running + "2025-11-10,Paper,-30.00,166.00\n", 0);
        await books.RunAsync(command, "bank", Third, 0, "checked against");
    }

    [Theory]
    [InlineData(Header + "2025-11-01,Opening balance,800.00\n2025-11-20,Rent,-700.00\n2025-11-30,Closing balance,100.00\n")]
    [InlineData(":20:1\n:25:1\n:60F:C251101EUR800,00\n:61:2511201120D700,00NTRFNONREF\n:86:Rent\n:62F:C251130EUR100,00\n-\n")]
    public async Task A_closing_balance_is_compared_with_the_ledger(string file)
    {
        await books.BeginAsync();
        await books.SuggestAsync("bank", file);

        await books.RunAsync("import", "bank", file, 0, "the file's own sums agree, but", "The difference is 800.00 EUR");
        await books.PayAsync("opening", 800, "2025-10-31");
        await books.RunAsync("import", "bank", file, 0, Checked);
    }

    [Theory]
    [InlineData("10020030/1234567", "DE89 1002 0030 0001 2345 67", true)]
    [InlineData("XXXX4567", "0001234567", true)]
    [InlineData("Main", "MAIN", true)]
    [InlineData("Main", "Savings", false)]
    [InlineData("1234567/01", "1234567/02", false)]
    [InlineData("1234567/00", "1234567/01", false)]
    [InlineData("1234567/01", "1234567/10", false)]
    [InlineData("1234567/00", "1234567-00 EUR", true)]
    [InlineData("000417164300", "NL91ABNA0417164300", true)]
    [InlineData("DE89100200300001234567", "DE12100200300007654321", false)]
    public void The_number_of_a_bank_account_is_recognized_in_another_format(string one, string other, bool areAlike) =>
        Assert.Equal(areAlike, Synod.Import.BankAccountNumbers.AreAlike(one, other));

    private static string Swift(string number, int euros, string text) =>
        $":20:1\n:25:{number}\n:28C:11/1\n:60F:C251101EUR0,00\n:61:2511141114C{euros},00NTRFNONREF\n:86:{text}\n"
        + $":61:2511281128D9,00NCHGNONREF\n:86:Account fee\n:62F:C251130EUR{euros - 9},00\n-\n";
}
