namespace Synod.Cli.Tests;

/// <summary>Money is booked once, two payments stay two, and an open item stays open.</summary>
[Trait("Tier", "Thorough")]
public sealed partial class BookkeepingTests(Bookkeeper books) : IClassFixture<Bookkeeper>, IAsyncLifetime
{
    private const string Header = "Date,Text,Amount\n";

    public Task InitializeAsync() => books.BeginAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [Theory]
    [InlineData("07,own,-50", "10,own,50", 1)]
    [InlineData("07,own,-50", "10,payout,50", 1)]
    [InlineData("07,payout,-50", "10,own,50", 1)]
    [InlineData("07,own,-50", "05,own,50", 1)]
    [InlineData("07,own,-50", "10,own,48", 1)]
    [InlineData("03,own,-50 10,own,-50 17,own,-50", "09,own,50 16,own,50 23,own,50", 3)]
    [InlineData("07,own,-50", "08,gift,50 10,own,50", 1, "(line 3)")]
    [InlineData("07,own,-50", "10,own,50 10,own,50", 1)]
    [InlineData("07,own,-50", "10,own,-50 11,gift,48 28,own,50", 0)]
    [InlineData("07,rent,-50", "10,gift,50", 0)]
    public async Task A_transfer_keeps_out_one_line_of_the_other_statement(string sent, string received, int refused, string which = "")
    {
        await books.SuggestAsync("bank", March(sent), "--positive in --category own=savings");
        await books.SuggestAsync("savings", March(received), "--positive in --category own=bank");
        await books.RunAsync("import", "bank", March(sent), 0);

        await books.RunAsync("import", "savings", March(received), null, $"0 already there, {refused} refused", which);
        await books.RunAsync("import", "savings", March(received), null, "0 new", $"{refused} refused");
    }

    [Fact]
    public async Task A_transfer_that_was_booked_twice_is_flagged_and_taken_back()
    {
        var (sent, received) = (March("07,own,-50"), March("10,own,50"));
        await books.SuggestAsync("bank", sent, "--category own=bank:B");
        await books.SuggestAsync("bank:B", received, "--positive in --category own=bank");
        await books.RunAsync("import", "bank", sent, 0);
        await books.RunAsync("import", "bank:B", received, 5, "may be this transfer");
        await books.RunAsync("import --allow-similar", "bank:B", received, 0, "1 new");

        await books.RunAsync("reconcile", "bank:B", received, 5, "perhaps booked twice: line 2");
        await books.RunAsync("reconcile --unmatch 2 --save", "bank:B", received, 5);
        await books.RunAsync("reconcile --accept transfer --closing-balance 50", "bank:B", received, 0, "0 open postings");
    }

    [Fact]
    public async Task A_file_with_both_halves_of_a_transfer_books_it_once()
    {
        const string file = "Date,Text,Amount,Own account\n2025-03-07,to B,-50,A\n2025-03-10,from A,50,B\n2025-03-11,gift,50,B\n";
        await books.SuggestAsync("bank", file, "--positive in --category to=bank:B --category from=bank:A");

        await books.RunAsync("import", "bank", file, 5, "2 new", "(line 3)", "other half");
        await books.RunAsync("import", "bank", file, 5, "0 new");
        await books.RunAsync("reconcile --account bank:B --accept transfer --closing-balance 100 --save", "bank", file, 0);
        await books.RunAsync("import", "bank", file, 0, "0 new, 3 already there");
    }

    [Theory]
    [InlineData("--fee included --accounts none")]
    [InlineData("--fee extra --accounts Account")]
    public async Task A_file_goes_in_by_a_corrected_mapping_only_after_an_undo(string answers)
    {
        const string file = "Date,Amount,Fee,Account\n2025-03-07,50.00,1.00,A\n2025-03-10,60.00,2.00,B\n";
        await books.SuggestAsync("bank", file, "--positive in --fee extra --accounts none");
        await books.RunAsync("import", "bank", file, 0);
        await books.SuggestAsync("bank", file, "--positive in " + answers);

        await books.RunAsync("import", "bank", file, 5, "0 new", "with another mapping");
        await books.RunAsync("import undo", "bank", file, 0, "2 undone");
        await books.RunAsync("import", "bank", file, 0, "2 new");
        Assert.Equal(110, await books.BalanceAsync("income"));
    }

    [Fact]
    public async Task A_cheque_from_before_the_first_line_stays_open_for_a_year_and_is_booked_once()
    {
        const string cashed = Header + "2026-03-20,Cheque 5512,-30\n";
        var first = BankFormats.Of("csv", "B-51");
        await books.PayAsync("opening", 100, "2025-02-01");
        await books.PayAsync("5512", -30, "2025-03-04");
        await books.PayAsync("B-51", 7, "2025-03-18");
        await books.SuggestAsync("bank", first);

        await books.RunAsync("reconcile --save", "bank", first, 0, "1 open posting");
        await books.RunAsync("reconcile --closing-date 2025-12-31 --closing-balance 107", "bank", Header, 0, "from 5512", "1 open posting");
        await books.RunAsync("import", "bank", cashed, 5, "5512 matches this line");
        await books.RunAsync("reconcile --accept late --closing-balance 77 --save", "bank", cashed, 0, "0 open postings");
        await books.RunAsync("import", "bank", cashed, 0, "0 new, 1 already there");
        await books.RunAsync("reconcile --closing-balance -77", "bank", cashed, 5, "use --closing-balance 77.00");
    }

    [Fact]
    public async Task An_old_cheque_without_a_number_is_listed_without_a_balance_and_keeps_its_line_out()
    {
        const string cashed = Header + "2026-03-20,Cheque,-30\n2026-03-21,Tea,-4\n";
        await books.PayAsync("B-51", 7, "2025-03-18");
        await books.PayAsync("cheque", -30, "2025-03-19");
        await books.SuggestAsync("bank", cashed);
        await books.RunAsync("reconcile --save", "bank", March("18,B-51,7"), 5);

        await books.RunAsync("reconcile", "bank", cashed, 5, "cheque 2025-03-19");
        await books.RunAsync("import", "bank", cashed, 5, "1 new", "cheque has no line yet");
    }

    [Fact]
    public async Task A_posting_and_its_whole_reversal_cancel_unless_the_bank_has_one_of_them()
    {
        await books.SuggestAsync("bank", March("18,B-51,-30"));
        await books.PayAsync("wrong", -30, "2025-03-18", "B-51");
        await books.RunAsync("transaction reverse wrong --id back --effective 2025-03-20");

        await ReconcileAsync("", 31, 0, "0 open postings");
        await ReconcileAsync("", 19, 0, "wrong 2025-03-18", "1 open posting");
        await ReconcileAsync("18,B-51,-30", 31, -30, "back 2025-03-20", "1 open posting");
        await ReconcileAsync("18,sent,-30 21,returned,30", 31, 0, "2 matched");
        await books.PayAsync("right", -30, "2025-03-20", "B-51");
        await ReconcileAsync("18,B-51,-30", 31, -30, "1 matched", "0 open postings");
        await books.RunAsync("transaction reverse right --id part --amounts 10.00 --effective 2025-03-21");
        await ReconcileAsync("", 31, 0, "2 open postings");

        Task ReconcileAsync(string lines, int day, int balance, params string[] prints) => books.RunAsync(
            $"reconcile --since 2025-03-01 --accept amount --closing-date 2025-03-{day} --closing-balance {balance}",
            "bank", March(lines), 0, prints);
    }

    [Theory]
    [InlineData("ofx", "<DTASOF>20250331", "<DTASOF>20250508", "books on 2025-03-31")]
    [InlineData("ofx", "<DTASOF>20250331|<DTEND>20250331", "<DTASOF>20250508", "books on 2025-03-18")]
    [InlineData("csv", "2025-03-31,", "2025-05-08,", "books on 2025-03-18")]
    public async Task A_statement_with_the_balance_of_its_download_ends_with_its_lines(string format, string old, string later, string end)
    {
        var (file, texts) = (BankFormats.Of(format, format == "ofx" ? "<NAME>B-51" : "B-51").Replace("107", "148"), old.Split('|'));
        file = texts.Skip(1).Aggregate(file.Replace(texts[0], later), (text, gone) => text.Replace(gone, ""));

        // The table has an opening balance too, and 41.00 is missing between the two. That is a gap, which only a person can allow.
        await PayAroundMarchAsync(file, answers: format == "csv" ? "--positive in --gaps allow" : "--positive in");

        await books.RunAsync("reconcile", "bank", file, null, end, "0 open postings", "its balance is of 2025-05-08");
        await books.RunAsync("reconcile --closing-balance 107", "bank", file, 0, end, "0 open postings");
        await books.RunAsync("reconcile --closing-date 2025-05-08", "bank", file, 0, "148.00", "0 open postings");
    }

    [Theory]
    [InlineData("ofx", "<NAME>B-51")]
    [InlineData("mt940", "B-51")]
    [InlineData("camt", "<AddtlNtryInf>B-51</AddtlNtryInf>")]
    [InlineData("csv", "B-51")]
    public async Task A_posting_after_the_end_of_a_statement_is_never_open(string format, string fields)
    {
        var file = BankFormats.Of(format, fields);
        await PayAroundMarchAsync(file);
        await books.PayAsync("cheque", -5, "2025-03-25");

        await books.RunAsync("reconcile", "bank", file, 0, "1 open posting", "cheque 2025-03-25");
        await books.RunAsync("reconcile --closing-date 2025-04-30 --closing-balance 148", "bank", file, 0, "1 open posting");
        await books.RunAsync(
            "reconcile --closing-date 2025-04-30 --closing-balance 143", "bank", file, 5, "1 open posting", "lines end on 2025-03-31");
    }

    [Fact]
    public async Task A_balance_column_shows_that_a_closing_row_is_of_a_later_day()
    {
        const string file = "Date,Text,Amount,Balance\n2025-03-02,opening,100.00,100.00\n2025-03-18,B-51,7.00,107.00\n"
            + "2025-04-20,Closing balance,,148.00\n";
        await PayAroundMarchAsync(file, opened: "2025-03-02");
        await books.SuggestAsync("bank", file, "--positive in --booked opening");

        await books.RunAsync("reconcile --accept amount", "bank", file, 0, "bank on 2025-03-18 107.00", "0 open postings");
    }

    [Fact]
    public async Task Every_form_of_a_list_shows_when_a_transaction_is_posted()
    {
        await books.RunAsync("transfer --debit bank --credit shop --amount 1 --minor-units --id later --post-at 2099-01-02");

        await books.RunAsync("transaction list --status pending", 0, "posts at", "2099-01-02");
        await books.RunAsync("transaction list --status pending --csv", 0, ",postAt", ",2099-01-02T");
        await books.RunAsync("transaction list --status pending --json", 0, "\"postAt\":\"2099-01-02T");
    }

    private static string March(string lines) =>
        Header + string.Concat(lines.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(line => $"2025-03-{line}\n"));

    private async Task PayAroundMarchAsync(string file, string opened = "2025-02-01", string answers = "--positive in")
    {
        await books.PayAsync("opening", 100, opened);
        await books.PayAsync("B-51", 7, "2025-03-18");
        await books.PayAsync("april", 41, "2025-04-16");
        await books.SuggestAsync("bank", file, answers);
    }
}
