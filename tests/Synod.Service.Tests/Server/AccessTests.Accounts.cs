using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;

namespace Synod.Server.Tests;

// Keys for some accounts: what they may move, and what stays hidden from them.
public sealed partial class AccessTests
{
    private const string Redacted = "An account has insufficient funds. Only a caller that may read it is shown its balance.";

    [Fact]
    public async Task The_items_of_a_batch_need_the_rights_of_their_routes_and_tell_no_more()
    {
        const string Pay = """{"submit": {"id": "b", "transfers": [{"debit": "sellers:1", "credit": "till", "amount": "1"}]""";
        const string Undo = """{"reverse": {"id": "r", "transaction": "t-1" """;

        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay, "preview");
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay.Replace("till", "vault", StringComparison.Ordinal));
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay + """, "bounds": [{"account": "till", "atMost": "5"}]""");
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay + "}}, " + Undo);
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay + """, "replaces": "t-1" """);
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay + """, "pastFreeze": true""");
        await BatchAsync(HttpStatusCode.Forbidden, "writer", Undo + """, "pastOverdraft": true""");
        await AssertAsync(HttpStatusCode.Forbidden, "writer", HttpMethod.Put, "/v1/ledgers/bank/chart", """{"rules": []}""");
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, "/v1/ledgers/bank/accounts/till/proof/2026-01");
        var refused = await BatchAsync(
            HttpStatusCode.UnprocessableEntity, "blind", Pay.Replace("\"1\"", "\"999999\"", StringComparison.Ordinal));
        Assert.Equal(Redacted, refused.GetProperty("detail").GetString());
        await BatchAsync(HttpStatusCode.OK, "sellers", Pay);

        Task<JsonElement> BatchAsync(HttpStatusCode status, string key, string items, string mode = "atomic") =>
            AssertAsync(status, key, HttpMethod.Post, "/v1/ledgers/bank/batches", $"{{\"{mode}\": true, \"items\": [{items}" + "}}]}");
    }

    [Theory]
    [InlineData("settle", """ "price": "9" """, "workIsDone")]
    [InlineData("correct", """ "transfers": [{"debit": "sellers:1", "credit": "till", "amount": "1"}] """, "pastOverdraft")]
    public async Task A_price_needs_the_right_to_write_and_a_debt_needs_its_own(string route, string fields, string flag)
    {
        var path = "/v1/ledgers/bank/transactions/t-1/" + route;

        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Post, path, "{" + fields + "}");
        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Post, path, "{" + fields + "}");
        var refused = await AssertAsync(HttpStatusCode.Forbidden, "writer", HttpMethod.Post, path, $"{{{fields}, \"{flag}\": true}}");
        Assert.Contains("past-overdraft", refused.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_grant_settles_a_debt_only_for_a_key_that_may_write()
    {
        const string Grant = """
            {"id": "g", "settlesDebt": true,
             "transfers": [{"debit": "sellers:1", "credit": "till", "amount": "1", "expiresAt": "2099-01-01T00:00:00Z"}]}
            """;

        var refused = await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Post, "/v1/ledgers/bank/transactions", Grant);

        Assert.Contains("bank/write", refused.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_null_in_a_batch_needs_no_wider_key_and_reveals_no_balance()
    {
        const string Batch = """
            {"items": [
              {"submit": {"id": "a", "transfers": [{"debit": "sellers:1", "credit": "till", "amount": "1"}], "pending": {"timeout": null}}},
              {"submit": {"id": "b", "transfers": [{"debit": "sellers:1", "credit": "till", "amount": "999999"}]}}]}
            """;

        var answer = await AssertAsync(HttpStatusCode.OK, "blind", HttpMethod.Post, "/v1/ledgers/bank/batches", Batch);

        var problems = answer.GetProperty("results").EnumerateArray().Select(result => result.GetProperty("problem")).ToArray();
        Assert.Equal("urn:synod:problem:ambiguous-request", problems[0].GetProperty("type").GetString());
        Assert.Equal(Redacted, problems[1].GetProperty("detail").GetString());
    }

    [Fact]
    public async Task A_refusal_says_nothing_of_the_terms_of_accounts_that_the_caller_may_not_look_at()
    {
        const string Accounts = "/v1/ledgers/bank/accounts";
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Patch, Accounts + "/till", """{"overdraft":"7531"}""");
        await CreateAsync("cashier", "bank/debit:till", "bank/credit:sellers:*");
        var large = Transfer("l-1", "till", "sellers:1").Replace("\"5\"", "\"99999\"", StringComparison.Ordinal);
        HttpStatusCode seen;
        do
        {
            seen = await StatusAsync(_keys["cashier"], HttpMethod.Post, "/v1/ledgers/bank/transactions", large);
        }
        while (seen == HttpStatusCode.Unauthorized);

        var refused = await AnswerAsync("cashier", HttpMethod.Post, "/v1/ledgers/bank/transactions", large);
        Assert.Contains("insufficient-funds", refused, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"75\.?31", refused);
        Assert.Contains(
            "75.31", await AnswerAsync("writer", HttpMethod.Post, "/v1/ledgers/bank/transactions", large), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repeated_payment_shows_its_marks_only_to_readers_of_the_ledger()
    {
        const string Route = "/v1/ledgers/bank/transactions";
        var payment = Transfer("m-1", "sellers:1", "till");
        await AssertAsync(HttpStatusCode.Created, "sellers", HttpMethod.Post, Route, payment);
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Patch, Route + "/m-1", """{"metadata":{"review":"suspect"}}""");

        var repeat = await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Post, Route, payment);

        Assert.Equal(("null", "null"), (repeat.GetProperty("metadata").GetRawText(), repeat.GetProperty("metadataSalt").GetRawText()));
        Assert.Contains("suspect", await AnswerAsync("writer", HttpMethod.Post, Route, payment), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_for_some_accounts_sees_only_its_own_among_the_dropped_accounts()
    {
        const string Bank = "/v1/ledgers/bank/";
        const string Order = """{"id":"o","pending":{},"transfers":[{"debit":"sellers:1","credit":"till","amount":"5"}]}""";
        await AssertAsync(HttpStatusCode.Created, "writer", HttpMethod.Post, Bank + "accounts", """
            [{"id":"other","asset":"USD/2","overdraft":"unlimited"}]
            """);
        await AssertAsync(HttpStatusCode.Created, "sellers", HttpMethod.Post, Bank + "transactions", Order);
        await AssertAsync(
            HttpStatusCode.Created, "writer", HttpMethod.Post, Bank + "transactions",
            """{"id":"b","replaces":"o","transfers":[{"debit":"other","credit":"vault","amount":"5"}]}""");

        foreach (var (key, dropped) in new[] { ("sellers", """["sellers:1"]"""), ("writer", """["sellers:1","till"]""") })
        {
            string[] responses =
            [
                await AnswerAsync(key, HttpMethod.Get, Bank + "events?prefix=sellers:"),
                await AnswerAsync(key, HttpMethod.Get, Bank + "accounts/sellers:1/entries"),
            ];
            Assert.All(responses, response => Assert.Contains("\"droppedAccounts\":" + dropped, response, StringComparison.Ordinal));
        }

        var retry = await AssertAsync(HttpStatusCode.UnprocessableEntity, "sellers", HttpMethod.Post, Bank + "transactions", Order);
        Assert.DoesNotContain("droppedAccounts", retry.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_for_some_accounts_gives_no_grant_that_it_could_not_take_back_and_sees_no_grant_changes()
    {
        const string Bank = "/v1/ledgers/bank/";
        await AssertAsync(HttpStatusCode.Created, "writer", HttpMethod.Post, Bank + "transactions", Grant("till", "sellers:1"));

        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Post, Bank + "transactions", Grant("sellers:1", "till"));
        await AssertAsync(
            HttpStatusCode.Forbidden, "sellers", HttpMethod.Post, Bank + "batches",
            $$"""{"items":[{"submit":{{Grant("sellers:1", "till")}}}]}""");
        var paid = await AssertAsync(
            HttpStatusCode.Created, "sellers", HttpMethod.Post, Bank + "transactions", Transfer("s-1", "sellers:1", "till"));
        var events = await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Bank + "events?prefix=sellers:");
        var whole = await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, Bank + "transactions/s-1");

        Assert.DoesNotContain("grantChanges", paid.GetRawText() + events.GetRawText(), StringComparison.Ordinal);
        Assert.Single(whole.GetProperty("grantChanges").EnumerateArray());

        var own = await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Bank + "grants?prefix=sellers:");
        Assert.Empty(own.GetProperty("grants").EnumerateArray());
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Bank + "grants");
        await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, Bank + "grants");
        const string End = """{"expiresAt":"now","account":"sellers:1"}""";
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Patch, Bank + "grants/g-till", End);
        await AssertAsync(HttpStatusCode.Forbidden, "reader", HttpMethod.Patch, Bank + "grants/g-till", End);
        await AssertAsync(HttpStatusCode.OK, "writer", HttpMethod.Patch, Bank + "grants/g-till", End);

        static string Grant(string debit, string credit) =>
            $$"""{"id":"g-{{debit}}","transfers":[{"debit":"{{debit}}","credit":"{{credit}}","amount":"1","expiresAt":"2099"}]}""";
    }

    [Fact]
    public async Task A_key_for_some_accounts_shows_and_moves_no_other()
    {
        const string Bank = "/v1/ledgers/bank/";
        await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Bank + "accounts?prefix=sellers:");
        await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Bank + "balances?prefix=sellers:1");
        await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Bank + "balances?prefix=sellers:&period=2026&group=account");
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Bank + "balances?under=sellers:&period=2026");
        foreach (var list in new[] { Bank + "accounts?match=", Bank + "balances?match=" })
        {
            await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, list + "sellers:*:promo");
            await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, list + "*:promo&prefix=sellers:");
            await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, list + "*:promo");
        }

        var statement = await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Bank + "accounts/sellers:1/entries");
        Assert.Empty(statement.GetProperty("entries")[0].GetProperty("otherSide").EnumerateArray());
        string[] paths = ["accounts", "accounts?prefix=", "accounts?id=sellers:1&id=till", "balances", "accounts/till", "transactions/t-1"];
        foreach (var path in paths)
        {
            var refused = await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Bank + path);
            Assert.Contains("lacks the permission bank/read", refused.GetProperty("detail").GetString(), StringComparison.Ordinal);
        }

        var paid = await PayAsync(HttpStatusCode.Created, Transfer("s-1", "sellers:1", "till"));
        Assert.False(paid.TryGetProperty("assets", out _));
        Assert.False(paid.TryGetProperty("balances", out var hidden) && hidden.ValueKind != JsonValueKind.Null);
        await PayAsync(HttpStatusCode.Forbidden, Transfer("s-2", "till", "sellers:1"));
        await PayAsync(HttpStatusCode.Forbidden, Transfer("s-3", "sellers:1", "vault"));
        await PayAsync(
            HttpStatusCode.Forbidden,
            """{"id":"s-4","transfers":[{"debit":"sellers:1","credit":"till","amount":{"share":"1","of":"vault"}}]}""");

        Task<JsonElement> PayAsync(HttpStatusCode status, string transaction) =>
            AssertAsync(status, "sellers", HttpMethod.Post, Bank + "transactions", transaction);
    }

    [Theory]
    [InlineData("sellers", "Account 'sellers:1' has 0.05 USD available, and this transaction needs 9.00 USD.")]
    [InlineData("blind", Redacted)]
    public async Task A_refusal_shows_a_balance_only_to_a_key_that_may_read_the_account(string key, string detail)
    {
        const string Payment = """{"id":"big","transfers":[{"debit":"sellers:1","credit":"till","amount":"900"}]}""";
        const string Bank = "/v1/ledgers/bank/";
        var one = await AssertAsync(HttpStatusCode.UnprocessableEntity, key, HttpMethod.Post, Bank + "transactions", Payment);
        var many = await AssertAsync(HttpStatusCode.MultiStatus, key, HttpMethod.Post, Bank + "transactions", $"[{Payment}]");
        var atomic = await AssertAsync(
            HttpStatusCode.UnprocessableEntity, key, HttpMethod.Post, Bank + "batches",
            $$"""{"atomic":true,"items":[{"submit":{{Payment}} }]}""");

        Assert.All(
            [one, many.GetProperty("results")[0].GetProperty("problem"), atomic],
            problem => Assert.Equal(detail, problem.GetProperty("detail").GetString()));
    }

    [Fact]
    public async Task A_key_for_some_accounts_gets_their_proofs_and_events_without_the_other_side()
    {
        const string Bank = "/v1/ledgers/bank/";
        await AssertAsync(HttpStatusCode.Created, "writer", HttpMethod.Post, Bank + "transactions", """
            {"id":"split","metadata":{"payer":"till"},
             "transfers":[{"debit":"till","credit":"vault","amount":"70"},{"debit":"till","credit":"sellers:1","amount":"9"}]}
            """);

        using var keys = await SendAsync(_keys["sellers"], HttpMethod.Get, Bank + "key", null);
        using var proof = await SendAsync(_keys["sellers"], HttpMethod.Get, Bank + "accounts/sellers:1/proof", null);
        var key = Proofs.VerifierKey.Parse((await keys.Content.ReadAsStringAsync()).Trim());
        var proved = Ledger.LedgerStatement.Verify(await proof.Content.ReadAsByteArrayAsync(), [key]);
        Assert.Equal("14", proved.End.Entry.Totals.CreditsPosted.ToString());

        var events = await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Bank + "events?prefix=sellers:");
        Assert.Equal(
            """[{"account":"sellers:1","side":"credit","amount":"9","asset":"USD/2"}]""",
            events.GetProperty("events")[2].GetProperty("data").GetProperty("transaction").GetProperty("sides").GetRawText());
        Assert.DoesNotMatch("till|vault", events.GetRawText());

        using var http = new HttpClient { BaseAddress = new Uri(_server!.Addresses.Single()) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", _keys["sellers"]);
        http.DefaultRequestHeaders.Add("Accept", "text/event-stream");
        using var stream = new StreamReader(await http.GetStreamAsync(Bank + "events?prefix=sellers:&kind=posted"));
        Assert.Matches("^id: .*\"transfers\":\\[\\].*\"sides\"", await stream.ReadLineAsync() + await stream.ReadLineAsync());

        using var alerts = new StreamReader(await http.GetStreamAsync(Bank + "events?prefix=sellers:&crosses=1"));
        var alert = await alerts.ReadLineAsync() + await alerts.ReadLineAsync();
        Assert.Contains("\"balances\":[{\"account\":\"sellers:1\"", alert, StringComparison.Ordinal);
        Assert.DoesNotMatch("till|vault", alert);

        string[] closed =
        [
            "accounts/till/proof", "accounts/sellers:1/statement", "transactions/split/receipt", "events?prefix=s",
            "events?prefix=sellers:&kind=metadata-changed", "accounts/till/receipt", "events?crosses=1", "accounts?text=till",
            "accounts/sellers:1/statement/files", "accounts/sellers:1/statement/files?period=2026-01",
        ];
        foreach (var path in closed)
        {
            await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Bank + path);
        }
    }

    [Fact]
    public async Task A_search_finds_only_accounts_that_the_key_may_read()
    {
        const string Accounts = "/v1/ledgers/bank/accounts";
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Accounts + "?search=SELLERS:");
        var found = await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, Accounts + "?prefix=sellers:&search=L");
        Assert.Equal("sellers:1", Assert.Single(found.GetProperty("accounts").EnumerateArray()).GetProperty("id").GetString());
        await AssertAsync(HttpStatusCode.BadRequest, "reader", HttpMethod.Get, Accounts + "?search=a%20b");
        await AssertAsync(HttpStatusCode.BadRequest, "reader", HttpMethod.Get, Accounts + "?search=a&id=till");
    }
}
