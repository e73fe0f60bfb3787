using System.Net;
using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

/// <summary>A shop books its bank account itself, and checks it against the bank's files.</summary>
[Trait("Tier", "Thorough")]
public sealed class ReconcileTests : IAsyncLifetime, IDisposable
{
    private const string Header = "Date,Text,Amount,Balance\n";
    private const string Early = "2025-11-03,Order ORD-1,50.00,1050.00\n";
    private const string Late =
        "2025-11-20,Payout PO-77,-300.00,750.00\n2025-11-21,Card ORD-2,98.00,848.00\n2025-11-30,Dues,-9.90,838.10\n";

    private const string Settle = "--accept fee --fee-account costs --book 5 --save";
    private const string Map = """
        {
          "version": 2, "assets": ["EUR/2"], "dates": { "Date": { "format": "yyyy-MM-dd" } },
          "transaction": {
            "id": "bank:{#}", "texts": ["Text"], "account": "bank", "amount": { "column": "Amount" }, "effectiveAt": "Date",
            "balance": "Balance", "metadata": { "Text": "{Text}" }
          },
          "accounts": [{ "match": "*", "normalSide": "debit", "overdraft": "unlimited" }],
          "rules": [{ "from": "costs", "to": "costs" }]
        }
        """;

    private readonly Scratch _directory = new();
    private RunningServer _server = null!;
    private string _file = Header + Early + Late;
    private string _map = Map;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory["data"]);
        await RunAsync("ledger create bank --shards 3 --time-zone Asia/Tokyo");
        await RunAsync("account open bank --asset EUR/2 --normal-side debit --overdraft unlimited");
        await RunAsync("account open shop --asset EUR/2 --overdraft unlimited");
        await PayAsync("opening", 1000, "10-01");
        await PayAsync("a", 50, "11-03", "--reference ORD-1");
        await PayAsync("b", -100, "11-18", "--metadata payout=PO-77");
        await PayAsync("c", -200, "11-19", "--metadata payout=PO-77");
        await PayAsync("d", 100, "11-20", "--reference ORD-2");
        await PayAsync("e", -20, "11-29", "--reference ORD-3");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Repeats_overlapping_files_and_an_import_change_nothing()
    {
        await ExpectAsync(
            "reconcile", 5, "2 matched, 1 proposed, 1 open line, 1 open posting (nothing was saved) books on 2025-11-30 830.00 "
            + "not yet at the bank -80.00 not yet in the books +88.10 unexplained 0.00 bank on 2025-11-30 838.10");
        await ExpectAsync($"reconcile {Settle}", 0, "(8 changes saved) books on 2025-11-30 818.10");

        // A participant posts its leg after the answer. Sums wait for that.
        await RunAsync("balances");
        var books = await RunAsync("ledger show bank --json");

        await ExpectAsync($"reconcile {Settle}", 0, "4 matched, 0 proposed, 0 open lines, 1 open posting (nothing was saved)");
        await ExpectAsync("import", 0, "0 new, 4 already there");
        _file = Header + Late.Replace("Payout", "Transfer", StringComparison.Ordinal);
        await ExpectAsync("reconcile --save", 0, "3 matched");
        await ExpectAsync("import", 0, "0 new, 3 already there");

        Assert.Equal(books, await RunAsync("ledger show bank --json"));
        Assert.Contains("reconciled:bank=2025-11-20 -300.00 bank:", await RunAsync("transaction show b"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_difference_goes_to_the_account_of_its_line()
    {
        const string both = "reconcile --accept fee --match 5=e --save";
        await ExpectAsync($"{both} --fee-account card --fee-account wire", 2, "several accounts: card, wire");
        await ExpectAsync($"{both} --fee-account 9=card", 2, "no line 9");
        await ExpectAsync($"{both} --fee-account four=card", 2, "LINES=ID");

        await ExpectAsync($"{both} --fee-account 4=card --fee-account wire", 0);

        Assert.Equal("200", await BalanceAsync("card"));
        Assert.Equal("-1010", await BalanceAsync("wire"));

        async Task<string?> BalanceAsync(string id)
        {
            // A participant posts its leg after the answer. Sums wait for that.
            await RunAsync("balances");
            return (await _server.RunAsync($"account show {id} --json")).Json.GetProperty("balance").GetString();
        }
    }

    [Fact]
    public async Task A_fee_account_must_exist_or_be_opened_and_hold_the_files_currency()
    {
        _map = Map.Replace("\"match\": \"*\"", "\"match\": \"costs\"", StringComparison.Ordinal)
            .Replace("\"accounts\": [", """
                "accounts": [{ "match": "bank", "normalSide": "debit" },
                """, StringComparison.Ordinal);
        await RunAsync("account open dollars --asset USD/2");
        await ExpectAsync("reconcile --accept fee --fee-account dollars", 2, "'dollars' holds USD/2");
        await ExpectAsync("reconcile --accept fee --fee-account fees", 2, "'fees' does not exist");

        _directory.Write("chart", """{"rules": [{"accounts": "fees", "asset": "EUR/2", "normalSide": "debit"}, {"accounts": "*"}]}""");
        await RunAsync("chart set " + _directory["chart"]);

        await ExpectAsync("reconcile --accept fee --fee-account fees --save", 5, "3 matched, 0 proposed");
    }

    [Fact]
    public async Task A_line_that_another_run_has_matched_is_not_booked()
    {
        await ExpectAsync("reconcile --book 4", 5, "nothing was saved");
        await ExpectAsync("reconcile --accept fee --fee-account costs --save", 5);

        await ExpectAsync("reconcile --book 4 --save", 2, "Line 4 is matched with");
    }

    [Theory]
    [InlineData("--book 4", "--accept fee --fee-account costs", "828.00")]
    [InlineData("--accept fee --fee-account costs", "--book 4", "928.00")]
    public async Task Of_two_saves_that_rest_on_one_state_the_second_is_refused(string late, string early, string balance)
    {
        await ExpectAsync("reconcile --save", 5);
        string[] line = [.. late.Split(' '), "--save", "--map", _directory["map"], "--ledger", "bank", "--server", _server.Url];

        var run = await CliRun.Of(
            ["reconcile", _directory["file"], .. line], () => new BeforeFirstWrite(() => ExpectAsync($"reconcile {early} --save", 5)));

        Assert.Equal(ExitCode.Refused, run.Code);
        Assert.Contains("Nothing was saved, because someone has just reconciled", run.Error, StringComparison.Ordinal);
        await ExpectAsync("reconcile", 5, $"books on 2025-11-30 {balance}");
    }

    [Fact]
    public async Task A_save_keeps_the_metadata_of_the_account()
    {
        await RunAsync("account change bank --metadata name=Giro");

        await ExpectAsync($"reconcile {Settle}", 0);

        Assert.Contains("Giro", await RunAsync("account show bank"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_match_across_the_closing_date_counts_as_open()
    {
        await ExpectAsync($"reconcile {Settle}", 0);
        _file = Header + "2025-12-01,ORD-3,-20.00,818.10\n";
        await ExpectAsync("reconcile --save", 0, "1 matched", "not yet at the bank 0.00");
        _file = Header + Early + Late;

        await ExpectAsync("reconcile", 0, "not yet at the bank +20.00");
        await ExpectAsync("reconcile --closing-date 2025-11-18", 0, "not yet at the bank +100.00", "bank on 2025-11-18 1050.00");
        await ExpectAsync("reconcile --since 2025-10-01", 5, "unexplained +1000.00", "--clear opening");
        await ExpectAsync("reconcile --since 2025-10-01 --clear opening --save", 0, "1 change saved");
        await ExpectAsync("reconcile --since 2025-10-01 --unmatch =opening", 5, "unexplained +1000.00");
    }

    [Fact]
    public async Task A_later_posting_with_the_reference_of_a_saved_match_is_only_proposed()
    {
        await ExpectAsync($"reconcile {Settle}", 0);
        await PayAsync("again", 50, "12-06", "--reference ORD-1");
        _file = Header + "2025-12-03,Order ORD-1,50.00,888.10\n";

        await ExpectAsync("reconcile --save --closing-date 2025-12-31", 5, "0 matched, 1 proposed", "nothing was saved");
        await ExpectAsync("reconcile --save --closing-date 2025-12-31 --accept equal", 0, "1 matched, 0 proposed");
    }

    [Fact]
    public async Task An_interrupted_save_is_completed_or_removed()
    {
        await ExpectAsync($"reconcile {Settle}", 0);
        await RunAsync("transaction mark b --remove reconciled:bank");
        await RunAsync("transaction mark d --remove reconciled:bank");

        await ExpectAsync("reconcile --save", 5, "3 matched, 1 proposed", "2 changes saved", "unexplained 0.00");
        await ExpectAsync($"reconcile {Settle}", 0, "(2 changes saved) books on 2025-11-30 818.10");
    }

    [Fact]
    public async Task A_match_with_a_posting_beyond_the_days_read_stays()
    {
        await PayAsync("old", -2, "01-10");
        await ExpectAsync("reconcile --since 2025-01-01 --clear opening --match 4=d,old --book 5 --save", 0);

        await ExpectAsync("reconcile --save", 0, "4 matched", "nothing was saved");
    }

    [Fact]
    public async Task Fees_and_booked_lines_are_undone_and_booked_again_also_after_the_closing()
    {
        await ExpectAsync($"reconcile {Settle}", 0);
        await ExpectAsync("reconcile --unmatch 4,5 --save", 5, "2 open lines", "books on 2025-11-30 830.00", "unexplained 0.00");
        await ExpectAsync($"reconcile {Settle}", 0, "books on 2025-11-30 818.10");
        await RunAsync("ledger close bank --before 2025-12-01");

        await ExpectAsync("reconcile --unmatch 5", 2, "--effective DATE");
        await ExpectAsync("reconcile --unmatch 4,5 --effective 2026-02-01 --save", 5, "unexplained 0.00");
        await ExpectAsync($"reconcile {Settle} --effective 2026-02-01", 0);
        await ExpectAsync("reconcile --save", 0, "4 matched", "nothing was saved");
        Assert.Contains("818.10", await RunAsync("account show bank"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_chart_does_not_keep_booked_lines_from_being_undone()
    {
        await ExpectAsync($"reconcile {Settle}", 0);
        _directory.Write("chart", """{"rules": [{"accounts": "bank"}]}""");
        await RunAsync("chart set " + _directory["chart"]);

        await ExpectAsync("reconcile --unmatch 4,5 --save", 5, "2 open lines", "books on 2025-11-30 830.00");
    }

    [Fact]
    public async Task The_import_refuses_proposals_and_after_a_saved_match_also_lines_near_open_postings()
    {
        await ExpectAsync("import", 5, "1 new, 0 already there, 3 refused", "d matches this line");
        await ExpectAsync("reconcile --unmatch 5 --save", 5);

        await ExpectAsync("import", 5, "0 new, 2 already there, 2 refused", "d matches this line", "e has no line yet", "reconcile --book");
        await ExpectAsync("import --allow-similar", 0, "2 new, 2 already there");
    }

    [Fact]
    public async Task A_marked_line_stands_for_one_line()
    {
        await ExpectAsync("reconcile --save", 5);
        _file = Header + "2025-11-03,One,50.00,\n2025-11-03,Other,50.00,\n";

        await ExpectAsync("reconcile", 5, "1 matched, 0 proposed, 1 open line", "unexplained unknown", "--closing-balance");
    }

    [Fact]
    public async Task Bad_choices_and_mappings_are_named_and_nothing_is_saved()
    {
        (string Options, string Reason)[] faults =
        [
            ("--accept fee", "differ by -2.00"), ("--accept all", "The rules are equal"), ("--accept 5", "no proposal"),
            ("--book 2", "matched with a"), ("--match 5", "4,6="), ("--match 5=nothing", "no posting 'nothing'"), ("--days 31", "0 to 30"),
            ("--match 2=a --clear a", "matched already"), ("--closing-balance 1,5,0", "a number such as"),
            ("--since 3.11.", "Use a day such as"),
            ("--account cash", "The file has bank"), ("--book 9", "no line 9"),
        ];
        foreach (var (options, reason) in faults)
        {
            await ExpectAsync($"reconcile --save {options}", 2, reason);
        }

        _map = Map.Replace("EUR", "USD", StringComparison.Ordinal);
        await ExpectAsync("reconcile", 2, "holds EUR/2");
        _file = Header;
        await ExpectAsync("reconcile", 2, "no line");
        Assert.DoesNotContain("reconciled", await RunAsync("transaction list --json"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_local_console_answers_both_previews_and_passes_pages_on()
    {
        using var relay = new ConsoleRelay(new Uri(_server.Url), TimeProvider.System);
        await using var app = relay.Build(0, null);
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single() + "/v1/ledgers/bank/") };
        http.DefaultRequestHeaders.Add("Synod-Server", _server.Url);
        await ExpectAsync($"reconcile {Settle}", 0);
        await ExpectAsync("reconcile --unmatch 5 --save", 5);

        var terminal = await ExpectAsync("reconcile --book 5 --json", 0);
        Assert.Equal(terminal.Out.Trim(), await PreviewAsync("reconciliations", "book", "5"));
        var advice = await PreviewAsync("reconciliations", "since", "2025-10-01");
        Assert.Contains("Open postings since", advice, StringComparison.Ordinal);
        Assert.DoesNotMatch("--clear|--since", advice);
        await ExpectAsync("reconcile --since 2025-10-01", 5, "--clear opening");
        await ExpectAsync("reconcile --clear e --save", 5);
        Assert.Matches("""
            "alreadyThere":3,.*"transactions":\[{"line":5,"id":"bank:\w+/2"
            """, await PreviewAsync("imports", "compare", "true"));
        await RunAsync("ledger close bank --before 2025-12-01");
        Assert.Contains("period-closed", await PreviewAsync("imports", "compare", "true"), StringComparison.Ordinal);

        http.DefaultRequestHeaders.Add("Accept", "text/csv");
        using var page = await http.GetAsync("transactions?limit=1");
        Assert.Equal((HttpStatusCode.OK, "text/plain"), (page.StatusCode, page.Content.Headers.ContentType?.MediaType));
        Assert.StartsWith("<?limit=1&cursor=", page.Headers.GetValues("Link").Single(), StringComparison.Ordinal);

        async Task<string> PreviewAsync(string kind, string part, string value)
        {
            using var form = new MultipartFormDataContent
            {
                { new StringContent(_file), "file" }, { new StringContent(_map), "mapping" }, { new StringContent(value), part },
            };
            using var answer = await http.PostAsync($"{kind}/preview", form);
            return await answer.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task A_sum_counts_money_that_passes_through_an_account_once()
    {
        await RunAsync("account open tax --asset EUR/2");
        await File.WriteAllTextAsync(_directory["batch"], """
            {"items": [{"submit": {"id": "split", "transfers": [{"debit": "bank", "credit": "shop", "amount": "1500"},
              {"debit": "bank", "credit": "tax", "amount": "19"}, {"debit": "shop", "credit": "tax", "amount": "200"}]}}]}
            """);
        await _server.RunAsync("batch", _directory["batch"]);

        Assert.Contains("split", await RunAsync("transaction list --asset EUR/2 --sum 15.19"), StringComparison.Ordinal);
        Assert.DoesNotContain("split", await RunAsync("transaction list --asset EUR/2 --sum 17.19"), StringComparison.Ordinal);
    }

    private Task<string> PayAsync(string id, int euros, string day, string more = "") => RunAsync(
        $"transfer {(euros > 0 ? "--debit bank --credit" : "--credit bank --debit")} shop --amount {Math.Abs(euros)}.00 --id {id} "
        + $"--effective 2025-{day} {more}".Trim());

    private async Task<string> RunAsync(string line)
    {
        var run = await _server.RunAsync(line);
        Assert.True(run.Code == ExitCode.Ok, $"{line}: {run}");
        return run.Out;
    }

    private async Task<CliRun> ExpectAsync(string line, int code, params string[] parts)
    {
        await File.WriteAllTextAsync(_directory["file"], _file);
        await File.WriteAllTextAsync(_directory["map"], _map);
        var run = await _server.RunAsync([.. CliRun.Split(line), "--map", _directory["map"], _directory["file"]]);
        var text = Regex.Replace(run.Out + run.Error, @"\s+", " ");
        Assert.True((int)run.Code == code && parts.All(part => text.Contains(part, StringComparison.Ordinal)), $"{line}: {run}");
        return run;
    }

    /// <summary>Lets a colleague act after a command has read all that it needs.</summary>
    private sealed class BeforeFirstWrite(Func<Task> colleague) : DelegatingHandler(new SocketsHttpHandler())
    {
        private readonly Lazy<Task> _acted = new(colleague);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method != HttpMethod.Get)
            {
                await _acted.Value;
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
