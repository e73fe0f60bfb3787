using System.Globalization;
using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

/// <summary>Every command that speaks to a service, against a real one.</summary>
public sealed partial class CommandTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _directory = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_directory["data"]);
        await _server.OpenBankAsync();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("ledger list", "ledger-list.json")]
    [InlineData("ledger show bank", "ledger-show.json")]
    [InlineData("account show customers:42", "account-show.json")]
    [InlineData("account list customers:", "account-list.json")]
    [InlineData("account list --match *:42", "account-list.json")]
    [InlineData("balances --group 1", "balances.json")]
    [InlineData("account entries customers:42", "account-entries.json")]
    [InlineData("transaction show t-1", "transaction-show.json")]
    [InlineData("transaction list", "transaction-list.json")]
    [InlineData("transfer --debit customers:42 --credit cash --amount 2501 --minor-units --id t-2", "refused.json")]
    [InlineData("account show nobody", "not-found.json")]
    public async Task JSON_output_matches_the_golden_files(string line, string golden)
    {
        var run = await _server.RunAsync(line + " --json");

        Golden.Matches(golden, WithoutWhatDiffers(run.Out));
    }

    [Fact]
    public async Task Ledgers_are_listed_by_prefix_text_and_limit()
    {
        await _server.RunAsync("ledger create shop-2");
        await _server.RunAsync("ledger create shop-1");

        Assert.Equal("shop-1 shop-2", await NamesAsync("--prefix shop"));
        Assert.Equal("shop-2", await NamesAsync("--search P-2"));
        Assert.Equal("bank shop-1", await NamesAsync("--limit 2"));

        async Task<string> NamesAsync(string options) => string.Join(
            ' ', (await _server.RunAsync("ledger list " + options)).Out.Split().Where(word => word is "bank" or "shop-1" or "shop-2"));
    }

    [Fact]
    public async Task A_grant_is_shown_in_its_transactions_and_its_account()
    {
        const string Give = "transfer --debit cash --credit customers:42 --amount 5.00 --id gift --expires-at 2099-02-01";

        Assert.Equal(ExitCode.Usage, (await _server.RunAsync(Give + " --pending never")).Code);
        Assert.Matches("gift, original expiry 2099-02-01.*: 5.00 USD given", (await _server.RunAsync(Give)).Out);
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 2.00 --id job --pending never");
        Assert.Matches("gift, .*: 3.00 USD left, 2.00 USD reserved", (await _server.RunAsync("account show customers:42")).Out);
        Assert.Matches("grant, posted .*: 1.00 USD drawn", (await _server.RunAsync("transaction post job --amounts 1.00")).Out);
    }

    [Fact]
    public async Task A_grant_is_extended_listed_and_ended()
    {
        await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 5.00 --id gift --expires-at 2099-02-01");
        await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 2.00 --id plan --expires-at 2099-03-01");

        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("grant change gift")).Code);
        Assert.Contains("Use 'now'", (await _server.RunAsync("grant change gift --expires-at soon")).Error, StringComparison.Ordinal);
        Assert.Matches("expiry +2099-06-01", (await _server.RunAsync("grant change gift --expires-at 2099-06-01")).Out);
        Assert.Matches("(?s)plan.*1 more.*7.00 USD left", (await _server.RunAsync("grant list --limit 1")).Out);
        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("grant change plan --expires-at now --account customers:42")).Code);
        Assert.Contains("unchanged", (await _server.RunAsync("grant change plan --expires-at now")).Out, StringComparison.Ordinal);

        var left = Assert.Single((await _server.RunAsync("grant list --json")).Json.EnumerateArray());
        var lapse = (await _server.RunAsync("transaction list --limit 1 --json")).Json[0].GetProperty("id").GetString();
        Assert.Equal("gift", left.GetProperty("transaction").GetString());
        Assert.Contains("lapse of the grant plan", (await _server.RunAsync($"transaction author {lapse}")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Balances_are_summed_by_a_pattern()
    {
        var sums = await _server.RunAsync("balances --match *:42 --json");
        var malformed = await _server.RunAsync("balances --match cust*");

        Assert.Equal("2500", Assert.Single(sums.Json.EnumerateArray()).GetProperty("balance").GetString());
        Assert.Equal(ExitCode.Usage, malformed.Code);
        Assert.Contains("*:promo", malformed.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_list_is_printed_for_a_spreadsheet()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 5 --minor-units --id t-2 --reference =1+1");

        var all = await _server.RunAsync("transaction list --account customers:42 --csv");
        var newest = await _server.RunAsync("account entries customers:42 --csv --limit 1");
        var sums = await _server.RunAsync("balances --csv");

        var lines = all.Out.Split("\r\n");
        Assert.StartsWith("timestamp,id,status,debit,credit,asset,amount,reference,metadata", lines[0], StringComparison.Ordinal);
        Assert.Contains(",t-2,posted,customers:42,cash,USD/2,0.05,\"'=1+1\",", lines[1], StringComparison.Ordinal);
        Assert.Contains(",t-1,posted,cash,customers:42,USD/2,25.00,2026/0001,", lines[2], StringComparison.Ordinal);
        Assert.Equal(["", "3"], [lines[3], $"{newest.Out.Split("\r\n").Length}"]);
        Assert.EndsWith(",0.00\r\n", sums.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("balances --csv --json")).Code);
    }

    [Fact]
    public async Task Watch_prints_the_events()
    {
        var run = await _server.RunUntilAsync("t-1", "watch --after start --kind posted account-opened");

        Assert.Equal(ExitCode.Interrupted, run.Code);
        var lines = run.Out.Split('\n');
        Assert.EndsWith("  account-opened   cash  USD/2", lines[0], StringComparison.Ordinal);
        Assert.EndsWith(
            "  posted           t-1  debit cash, credit customers:42, 25.00 USD  2026/0001", lines[2], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--balances")]
    [InlineData("--crosses -1.00")]
    public async Task Watching_shows_balances(string option)
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 30.00 --id t-2 --past-overdraft");

        var run = await _server.RunUntilAsync("available -5.00", $"watch customers: {option} --after start");

        Assert.Contains("  customers:42  25.00 -> -5.00 USD, available -5.00", run.Out, StringComparison.Ordinal);
        Assert.Equal(option == "--balances", run.Out.Contains("t-1", StringComparison.Ordinal));
    }

    // Nothing happens in the ledger afterwards, and so nothing is sent.
    [Fact]
    public async Task A_webhook_takes_balances_and_a_limit()
    {
        const string Create = "webhook create --url https://shop.example/hook";

        Assert.True((await _server.RunAsync(Create + " all --balances --json")).Json.GetProperty("balances").GetBoolean());
        Assert.Matches("crosses +200", (await _server.RunAsync(Create + " low --crosses 2.00")).Out);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync(Create + " bad --crosses 200")).Code);
    }

    [Theory]
    [InlineData("--text lovelace")]
    [InlineData("--metadata name=Lovelace")]
    public async Task An_account_is_found_by_its_metadata(string filter)
    {
        await _server.RunAsync("account open customers:7 --asset USD/2 --metadata name=Lovelace");

        var run = await _server.RunAsync("account list " + filter);

        Assert.Matches("customers:7 .*name=Lovelace", run.Out);
        Assert.DoesNotContain("customers:42", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_account_shows_what_is_available()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 10.00 --id t-2 --pending never");

        Assert.Matches("available +15.00 USD", (await _server.RunAsync("account show customers:42")).Out);
    }

    [Fact]
    public async Task A_report_names_the_year_end_entries_that_it_leaves_out()
    {
        await _server.RunAsync("account open kept --asset USD/2");
        await _server.RunAsync("transfer --debit customers:42 --credit kept --amount 25.00 --id end --metadata year-end=true");

        Assert.Matches("(?s)total income +25.00.*year-end entries +end", (await _server.RunAsync("report --income customers:")).Out);
    }

    [Theory]
    [InlineData("--reference 2026/0001", true)]
    [InlineData("--reversed", false)]
    [InlineData("--reversed false", true)]
    [InlineData("--account cash --status posted --asset USD/2 --min-amount 25.00 --max-amount 25USD", true)]
    [InlineData("--min-amount 2501 --minor-units", false)]
    [InlineData("--effective-from 2026-01 --order effective", true)]
    [InlineData("--effective-before 2026-01", false)]
    [InlineData("--metadata order=7", false)]
    public async Task Transactions_are_found_by_what_they_are(string options, bool finds)
    {
        var run = await _server.RunAsync("transaction list " + options);
        Assert.True(run.Code == ExitCode.Ok, run.Error);
        Assert.Equal(finds, run.Out.Contains("25.00 USD", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_reversed_transaction_stays_in_the_list()
    {
        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("transaction reverse t-1 --id back")).Code);

        Assert.Contains("t-1", (await _server.RunAsync("transaction list --reference 2026/0001")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_amount_in_major_units_needs_to_know_of_what()
    {
        var run = await _server.RunAsync("transaction list --min-amount 25.00");
        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("--asset", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_same_again_changes_nothing_and_says_so()
    {
        var again = await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 25.00 --id t-1 --reference 2026/0001");
        var other = await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 2501 --minor-units --id t-1");

        Assert.Equal(ExitCode.Ok, again.Code);
        Assert.Contains("(already exists)", again.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Refused, other.Code);
        Assert.Contains("transaction-conflict", other.Error, StringComparison.Ordinal);
        Assert.Equal("2500", await BalanceAsync("customers:42"));
        Assert.Equal(ExitCode.Refused, (await _server.RunAsync("ledger create bank --shards 2")).Code);
        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("ledger create bank")).Code);
    }

    [Fact]
    public async Task A_part_is_refunded_whether_the_money_is_there_or_not()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 2400 --minor-units --id spent");

        var refused = await _server.RunAsync("transaction reverse t-1 --id r-1 --amounts 5.00");
        var refunded = await _server.RunAsync("transaction reverse t-1 --id r-1 --amounts 5.00 --past-overdraft");
        var original = await _server.RunAsync("transaction show t-1");

        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.True(refunded.Code == ExitCode.Ok, refunded.Error);
        Assert.Contains("overdrafts   limits ignored\n", refunded.Out, StringComparison.Ordinal);
        Assert.Contains("refunded by  r-1\n", original.Out, StringComparison.Ordinal);
        Assert.Equal("-400", await BalanceAsync("customers:42"));
    }

    [Fact]
    public async Task An_amount_may_be_a_share_of_what_is_there()
    {
        var share = await _server.RunAsync(
            "transfer --debit cash --credit customers:42 --share 4 --of customers:42 --at-most 500.00 --id t-2");
        var none = await _server.RunAsync("transfer --debit cash --credit customers:42 --id t-3");
        var both = await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 1 --minor-units --share 1 --id t-3");

        Assert.True(share.Code == ExitCode.Ok, share.Error);
        Assert.Equal("12500", await BalanceAsync("customers:42"));
        Assert.Equal((ExitCode.Usage, ExitCode.Usage), (none.Code, both.Code));
    }

    [Fact]
    public async Task A_part_of_a_reservation_is_a_transaction_of_its_own()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 1000 --minor-units --id p-1 --pending never");

        var part = await _server.RunAsync("transaction post p-1 --id s-1 --amounts 4.00");

        Assert.True(part.Code == ExitCode.Ok, part.Error);
        Assert.Contains("part of      p-1\n", part.Out, StringComparison.Ordinal);
        Assert.Equal("pending", (await _server.RunAsync("transaction show p-1 --json")).Json.GetProperty("status").GetString());
        Assert.Equal("2100", await BalanceAsync("customers:42"));
    }

    [Fact]
    public async Task A_list_has_the_posted_amount_of_a_reservation_and_its_reference_for_a_capture()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 10.00 --id p-1 --pending never --reference ORD-9");
        await _server.RunAsync("transaction post p-1 --id s-1 --amounts 4.00");
        await _server.RunAsync("transaction post p-1 --amounts 3.25");

        var list = await _server.RunAsync("transaction list --asset USD/2 --max-amount 4.00");

        Assert.Matches(@"s-1 .* 4\.00 USD +ORD-9 *\n.* p-1 .* 3\.25 USD +ORD-9", list.Out);
    }

    [Fact]
    public async Task A_settlement_has_its_own_reference_and_metadata()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 10.00 --id p-1 --pending never --reference ORD-9");

        var settled = await _server.RunAsync("transaction settle p-1 --price 4.00 --reference INV-7 --metadata pages=8 --json");

        Assert.True(settled.Code == ExitCode.Ok, settled.Error);
        Assert.Equal("INV-7", settled.Json.GetProperty("reference").GetString());
        Assert.Equal("8", settled.Json.GetProperty("metadata").GetProperty("pages").GetString());
        Assert.Equal("2100", await BalanceAsync("customers:42"));
    }

    [Fact]
    public async Task A_previewed_refund_names_the_credit_that_lapses()
    {
        var file = _directory.Write("refund.json", """{"items": [{"reverse": {"transaction": "job", "id": "back"}}]}""");
        await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 3.00 --id plan --expires-at 2099-02-01");
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 5.00 --id job");
        await _server.RunAsync("grant change plan --expires-at now");

        var preview = await _server.RunAsync("batch", file, "--preview");

        Assert.Matches(@"lapses .*3\.00 USD.*, since the grant plan has expired", preview.Out);
    }

    [Fact]
    public async Task An_account_is_changed()
    {
        var changed = await _server.RunAsync("account change customers:42 --overdraft 50.00 --status frozen --revision 0");
        var late = await _server.RunAsync("account change customers:42 --status open --revision 0");
        var without = await _server.RunAsync("account change customers:42 --no-metadata --json");

        Assert.True(changed.Code == ExitCode.Ok, changed.Error);
        Assert.Contains("overdraft    50.00 USD\nstatus       frozen\nrevision     1\n", changed.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Refused, late.Code);
        Assert.Contains("account-changed", late.Error, StringComparison.Ordinal);
        Assert.Equal((2, "frozen"), (without.Json.GetProperty("revision").GetInt32(), without.Json.GetProperty("status").GetString()));
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("account change customers:42")).Code);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("account change customers:42 --status gone")).Code);
    }

    [Fact]
    public async Task Books_that_are_closed_take_nothing_more()
    {
        var closed = await _server.RunAsync("ledger close bank --before 2026-01-01T00:00:00Z");
        var late = await _server.RunAsync(
            "transfer --debit cash --credit customers:42 --amount 1 --minor-units --id late --effective 2025-12-31T00:00:00Z");

        Assert.True(closed.Code == ExitCode.Ok, closed.Error);
        Assert.Contains("closed before  2026-01-01T00:00:00.000000Z", closed.Out, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Refused, late.Code);
        Assert.Contains("period-closed", late.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("ledger close bank")).Code);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("ledger close bank --before yesterday")).Code);
    }

    [Fact]
    public async Task A_reservation_is_posted_in_part()
    {
        var reserved = await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 10.00 --id p-1 --pending 3600");
        Assert.Equal(ExitCode.Ok, reserved.Code);
        Assert.Equal("2500", await BalanceAsync("customers:42"));

        var posted = await _server.RunAsync("transaction post p-1 --amounts 400 --minor-units");

        Assert.Equal(ExitCode.Ok, posted.Code);
        Assert.Contains("posted", posted.Out, StringComparison.Ordinal);
        Assert.Equal("2100", await BalanceAsync("customers:42"));
        Assert.Equal(ExitCode.Refused, (await _server.RunAsync("transaction void p-1")).Code);
    }

    [Fact]
    public async Task A_reservation_is_posted_in_full_if_nothing_else_is_said()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 1000 --minor-units --id p-1 --pending never");

        var posted = await _server.RunAsync("transaction post p-1");

        Assert.True(posted.Code == ExitCode.Ok, posted.Error);
        Assert.Equal("1500", await BalanceAsync("customers:42"));
    }

    [Theory]
    [InlineData("1234 --minor-units")]
    [InlineData("12.34")]
    [InlineData("12.34USD")]
    [InlineData("12.34 USD")]
    public async Task An_amount_is_typed_in_minor_or_in_major_units(string amount)
    {
        var transfer = await _server.RunAsync($"transfer --debit cash --credit customers:42 --amount {amount} --id p-1 --pending never");
        var posted = await _server.RunAsync($"transaction post p-1 --amounts {amount}");

        Assert.True(transfer.Code == ExitCode.Ok, transfer.Error);
        Assert.Contains("transfer     debit cash, credit customers:42, 12.34 USD\n", transfer.Out, StringComparison.Ordinal);
        Assert.True(posted.Code == ExitCode.Ok, posted.Error);
        Assert.Contains("posted       debit cash, credit customers:42, 12.34 USD\n", posted.Out, StringComparison.Ordinal);
        Assert.Equal("3734", await BalanceAsync("customers:42"));
    }

    [Theory]
    [InlineData("12.345", "has 3 decimal places, but USD/2 allows only 2")]
    [InlineData("12 EUR", "another currency than the account, which holds USD/2")]
    [InlineData("12.00 12.00", "takes only 1 amount")]
    public async Task An_amount_that_the_account_does_not_count_is_refused(string amount, string says)
    {
        var run = await _server.RunAsync($"transfer --debit cash --credit customers:42 --amount {amount} --id t-2");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
        Assert.Equal("2500", await BalanceAsync("customers:42"));
    }

    [Fact]
    public async Task Amounts_in_major_units_are_as_many_as_the_transfers()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 1000 --minor-units --id p-1 --pending never");

        var run = await _server.RunAsync("transaction post p-1 --amounts 1.00 2.00");

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains("has 1 transfer, but --amounts has 2", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_overdraft_is_typed_as_any_amount()
    {
        var run = await _server.RunAsync("account open customers:43 --asset USD/2 --overdraft 100.00 --json");

        Assert.Equal("10000", run.Json.GetProperty("overdraft").GetString());
    }

    [Fact]
    public async Task A_reservation_is_voided_and_a_payment_reversed()
    {
        await _server.RunAsync("transfer --debit customers:42 --credit cash --amount 1000 --minor-units --id p-1 --pending never");

        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("transaction void p-1")).Code);
        Assert.Equal(ExitCode.Ok, (await _server.RunAsync("transaction reverse t-1 --id t-2")).Code);

        Assert.Equal("0", await BalanceAsync("customers:42"));
        var reversed = await _server.RunAsync("transaction show t-1 --json");
        Assert.Equal("t-2", reversed.Json.GetProperty("reversedBy").GetString());
    }

    [Fact]
    public async Task Transfers_posts_and_reversals_can_be_backdated()
    {
        var transfer = await _server.RunAsync(
            "transfer --debit cash --credit customers:42 --amount 100 --minor-units --id t-2 --effective 2025-12-31T23:00:00+01:00");
        await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 1 --minor-units --id p-1 --pending never");
        var posted = await _server.RunAsync("transaction post p-1 --effective 2025-12-31 --json");
        var reversed = await _server.RunAsync("transaction reverse t-2 --id t-3 --effective 2025-12-31 --json");

        Assert.Contains("effective    2025-12-31T22:00:00.000000Z\n", transfer.Out, StringComparison.Ordinal);
        Assert.Equal("2025-12-31T00:00:00.000000Z", posted.Json.GetProperty("effectiveAt").GetString());
        Assert.Equal("2025-12-31T00:00:00.000000Z", reversed.Json.GetProperty("effectiveAt").GetString());
    }

    [Theory]
    [InlineData("--effective 2200-01-01", ExitCode.Refused, "effective-in-future")]
    [InlineData("--effective yesterday", ExitCode.Usage, "Use a date such as")]
    [InlineData("--effective 1969-12-31", ExitCode.Usage, "from 1970 on")]
    [InlineData("--effective 2025-12-31 --pending 60", ExitCode.Usage, "A reservation has no date")]
    public async Task A_date_that_cannot_be_is_refused(string options, ExitCode code, string says)
    {
        var run = await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 100 --minor-units --id t-2 " + options);

        Assert.Equal(code, run.Code);
        Assert.Contains(says, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Accounts_are_shown_as_they_were_at_a_date()
    {
        await _server.RunAsync("transfer --debit cash --credit customers:42 --amount 1.00 --id t-2 --effective 2025-12-31T00:00:00Z");

        var now = await _server.RunAsync("account show cash customers:42 --json");
        var then = await _server.RunAsync("account show cash customers:42 --effective-before 2026-01-01T00:00:00Z");
        var entries = await _server.RunAsync("account entries customers:42 --order effective");

        Assert.Equal(2, now.Json.GetProperty("accounts").GetArrayLength());
        Assert.Matches(" customers:42 +0.00 USD +1.00 USD +1.00 USD", then.Out);
        Assert.Matches("effective before +2026-01-01T00:00:00.000000Z\n", then.Out);
        Assert.True(
            entries.Out.IndexOf("t-1", StringComparison.Ordinal) < entries.Out.IndexOf("t-2", StringComparison.Ordinal), entries.Out);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("account show cash customers:42 --at 1")).Code);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("account show cash --known 0.1")).Code);
    }

    [Fact]
    public async Task Days_and_months_are_those_of_the_ledger()
    {
        var created = await _server.RunAsync("ledger create prague --time-zone Europe/Prague");
        foreach (var account in new[] { "cash --overdraft unlimited", "customers:42" })
        {
            await _server.RunAsync($"account open {account} --asset USD/2 --ledger prague");
        }

        var transfer = await _server.RunAsync(
            "transfer --ledger prague --debit cash --credit customers:42 --amount 1.00 --id t-1 --effective 2026-01-31 --json");
        var then = await _server.RunAsync("account show cash --ledger prague --effective-before 2026-02 --json");
        var closed = await _server.RunAsync("ledger close prague --before 2026-02 --json");

        Assert.Contains("time zone  Europe/Prague\n", created.Out, StringComparison.Ordinal);
        Assert.Equal("2026-01-30T23:00:00.000000Z", transfer.Json.GetProperty("effectiveAt").GetString());
        Assert.Equal("2026-01-31T23:00:00.000000Z", then.Json.GetProperty("effectiveBefore").GetString());
        Assert.Equal("2026-01-31T23:00:00.000000Z", closed.Json.GetProperty("closedBefore").GetString());
        await _server.RunAsync(
            "transfer --ledger prague --debit cash --credit customers:42 --amount 0.01 --id t-noon --effective 2026-02-02T12:00:00Z");
        foreach (var (line, shown) in new[]
        {
            ("transaction list --order effective", " 2026-02-02T12:00:00.000000Z "),
            ("statement show cash --month 2026-02", " 2026-02-02T12:00:00.000000Z "),
            ("transaction show t-1", "effective    2026-01-31T00:00:00.000000+01:00\n"),
            ("transaction list --order effective", " 2026-01-31T00:00:00.000000+01:00 "),
            ("account entries cash --order effective", " 2026-01-31T00:00:00.000000+01:00 "),
            ("statement show cash --month 2026-01", " 2026-01-31T00:00:00.000000+01:00 "),
            ("account show cash customers:42 --effective-before 2026/2/1", "effective before  2026-02-01T00:00:00.000000+01:00\n"),
        })
        {
            Assert.Contains(shown, (await _server.RunAsync(line + " --ledger prague")).Out, StringComparison.Ordinal);
        }

        Assert.Contains(
            "closed before  2026-02-01T00:00:00.000000+01:00\n", (await _server.RunAsync("ledger show prague")).Out,
            StringComparison.Ordinal);
        var late = await _server.RunAsync(
            "transfer --ledger prague --debit cash --credit customers:42 --amount 100 --minor-units --id t-2 --effective 2026-01-31");
        Assert.Contains("the books are closed before 2026-02-01T00:00:00.000000+01:00", late.Error, StringComparison.Ordinal);
        var future = await _server.RunAsync("account show cash --ledger prague --at 2200-01-01");
        Assert.Contains("The time 2200-01-01T00:00:00.000000+01:00 is in the future", future.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Refused, (await _server.RunAsync("ledger create prague")).Code);
        Assert.Equal(ExitCode.Usage, (await _server.RunAsync("ledger create mars --time-zone Mars/Utopia")).Code);
    }

    [Fact]
    public async Task An_account_is_shown_as_of_a_height()
    {
        var head = await _server.RunAsync("ledger show bank --json");
        var height = head.Json.GetProperty("heads")[0].GetProperty("height").GetUInt64();

        var at = (height - 1).ToString(CultureInfo.InvariantCulture);
        var before = await _server.RunAsync("account show customers:42 --json --at " + at);

        Assert.Equal("0", before.Json.GetProperty("balance").GetString());
    }

    [Fact]
    public async Task A_person_sees_money_with_its_point()
    {
        var run = await _server.RunAsync("account show customers:42");
        var entries = await _server.RunAsync("account entries customers:42");

        Assert.Contains("25.00 USD", run.Out, StringComparison.Ordinal);
        Assert.Contains("name=Ada", run.Out, StringComparison.Ordinal);
        Assert.Contains("2026/0001", entries.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("2500", Time().Replace(entries.Out, "TIME"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_statement_longer_than_a_page_is_read_to_the_limit()
    {
        for (var i = 0; i < 5; i++)
        {
            await _server.RunAsync($"transfer --debit cash --credit customers:42 --amount 1 --minor-units --id more-{i}");
        }

        var run = await _server.RunAsync("account entries customers:42 --limit 4 --json");

        Assert.Equal(4, run.Json.GetProperty("entries").GetArrayLength());
        Assert.NotNull(run.Json.GetProperty("next").GetString());
    }

    [Fact]
    public async Task A_load_is_measured_in_a_ledger_of_its_own()
    {
        var run = await CliRun.Of($"bench --server {_server.Url} --accounts 10 --transactions 100 --batch 7 --connections 3 --json");

        Assert.Equal(ExitCode.Ok, run.Code);
        Assert.Equal(100, run.Json.GetProperty("transactions").GetInt32());
        Assert.Equal(15, run.Json.GetProperty("requests").GetInt32());
        Assert.StartsWith("bench-", run.Json.GetProperty("ledger").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_percentile_is_the_nearest_rank()
    {
        double[] sorted = [.. Enumerable.Range(1, 100).Select(n => (double)n)];

        Assert.Equal([50, 99, 100, 100], new[] { 0.5, 0.99, 0.999, 1 }.Select(share => LoadGenerator.At(sorted, share)));
        Assert.Equal(0, LoadGenerator.At([], 0.5));
    }

    private async Task<string?> BalanceAsync(string account) =>
        (await _server.RunAsync($"account show {account} --json")).Json.GetProperty("balance").GetString();

    // Times, hashes and salts are new at every run.
    private static string WithoutWhatDiffers(string json) =>
        Salt().Replace(Hash().Replace(Time().Replace(json, "TIME"), "HASH"), "\"metadataSalt\":\"SALT\"");

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z")]
    private static partial Regex Time();

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Hash();

    [GeneratedRegex("\"metadataSalt\":\"[^\"]+\"")]
    private static partial Regex Salt();
}
