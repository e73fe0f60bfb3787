using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Server.Tests;

/// <summary>Who may do what, on every route that the OpenAPI document has.</summary>
public sealed class AccessTests : IAsyncLifetime
{
    private static readonly string[] OnlyForAdministrators =
        ["ListKeys", "GetKeyLog", "GetDeletion", "ListWebhooks", "GetWebhook", "ListFailedEvents", "GetBlockVotes"];
    private const string Redacted = "An account has insufficient funds. Only a caller that may read it is shown its balance.";
    private static readonly string[] OfSellers = ["bank/read:sellers:*", "bank/debit:sellers:*", "bank/credit:till"];

    private readonly string _root = Directory.CreateTempSubdirectory("synod-").FullName;
    private readonly AccessControl _machine = new(new CryptographicEntropy(), TimeProvider.System);
    private readonly Dictionary<string, string> _keys = [];
    private TokenProvider _provider = null!;
    private TokenProvider _stranger = null!;
    private SynodServer? _server;

    private string Data => Path.Combine(_root, "data");

    public async Task InitializeAsync()
    {
        await _machine.OpenAsync(new AccessFile(Data), default);
        await CreateAsync("admin", "administer");
        await CreateAsync("reader", "read");
        await CreateAsync("writer", "write");
        await CreateAsync("elsewhere", "other/write");
        await CreateAsync("sellers", OfSellers);
        await CreateAsync("blind", "bank/read:till", "bank/debit:sellers:*", "bank/credit:till");
        _provider = await TokenProvider.StartAsync();
        _stranger = await TokenProvider.StartAsync();
        _server = await SynodServer.StartAsync(
            new ServerOptions(Data, "http://127.0.0.1:0") { Issuer = _provider.Issuer, Audience = TokenProvider.Audience },
            TextWriter.Null, default);
        foreach (var ledger in new[] { "bank", "other" })
        {
            await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, $"/v1/ledgers/{ledger}");
        }

        await AssertAsync(HttpStatusCode.Created, "writer", HttpMethod.Post, "/v1/ledgers/bank/accounts", """
            [{"id":"till","asset":"USD/2","overdraft":"unlimited"},{"id":"sellers:1","asset":"USD/2"},{"id":"vault","asset":"USD/2"}]
            """);
        await AssertAsync(
            HttpStatusCode.Created, "writer", HttpMethod.Post, "/v1/ledgers/bank/transactions",
            Transfer("t-1", "till", "sellers:1"));

        // On a busy machine the first fetch of the provider's keys may time out. Tokens are refused until the next.
        var token = _provider.Token("reader", "read");
        await Eventually.TrueAsync(async () => await StatusAsync(token, HttpMethod.Get, "/v1/caller") != HttpStatusCode.ServiceUnavailable);
    }

    public async Task DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.StopAsync();
            await _server.DisposeAsync();
        }

        await _provider.DisposeAsync();
        await _stranger.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public async Task A_rate_that_lets_nobody_in_is_refused_in_words(int rate)
    {
        var options = new ServerOptions(Path.Combine(_root, "new"), "http://127.0.0.1:0") { RateLimit = rate };
        var refused = await Assert.ThrowsAsync<ServerStartException>(() => SynodServer.StartAsync(options, TextWriter.Null, default));
        Assert.Equal("--rate-limit must be at least 1.", refused.Message);
        Assert.False(Directory.Exists(options.Data));
    }

    [Fact]
    public async Task The_items_of_a_batch_need_the_rights_of_their_routes_and_tell_no_more()
    {
        const string Pay = """{"submit": {"id": "b", "transfers": [{"debit": "sellers:1", "credit": "till", "amount": "1"}]""";
        const string Undo = """{"reverse": {"id": "r", "transaction": "t-1" """;

        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay, "preview");
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay.Replace("till", "vault", StringComparison.Ordinal));
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay + """, "bounds": [{"account": "till", "atMost": "5"}]""");
        await BatchAsync(HttpStatusCode.Forbidden, "sellers", Pay + "}}, " + Undo);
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

    [Fact]
    public async Task Every_route_asks_for_a_key_or_a_token_and_permits_what_it_permits()
    {
        string?[] unknown =
        [
            null, "", "synod_" + new string('a', 43), _stranger.Token("admin", "administer"),
            _provider.Token(claims => (claims["exp"], claims["scope"]) = (TokenProvider.Seconds(hours: -1), "administer")),
        ];
        string[] readers = [_keys["reader"], _provider.Token("reader", "read")];
        string[] elsewhere = [_keys["elsewhere"], _provider.Token("elsewhere", "other/write")];
        string[] sellers = [_keys["sellers"], _provider.Token("sellers", OfSellers)];
        var operations = await OperationsAsync();
        Assert.InRange(operations.Count, 30, 100);
        foreach (var (id, method, path, hasBody) in operations)
        {
            var isOpen = IsOpen(path);
            var body = hasBody ? "{}" : null;
            var isRead = (method == HttpMethod.Get && !OnlyForAdministrators.Contains(id)) || id == "CreateLedger";
            await AssertAnswersAsync(unknown, isOpen, HttpStatusCode.Unauthorized);
            await AssertAnswersAsync([_provider.Token("nobody", "openid")], isOpen, HttpStatusCode.Forbidden);
            await AssertAnswersAsync(readers, isOpen || isRead, HttpStatusCode.Forbidden);

            // Keys for another ledger, then keys for only some accounts of this one.
            var isPublic = isOpen || id is "ListLedgers" or "GetCaller";
            await AssertAnswersAsync(elsewhere, isPublic, HttpStatusCode.Forbidden);
            var isOfSellers = isPublic || id == "CreateLedger"
                || id is "GetAccount" or "GetStatement" or "GetStatedBalances" or "GetBalanceHistory"
                    or "SubmitTransactions" or "GetBalanceProof" or "GetVerifierKeys" or "GetKeyChanges" or "GetKeyHistory"
                    or "GetCheckpoint" or "GetAccountReceipt" or "SubmitBatch" or "GetClosedBalanceProof" or "GetLogKeys";
            await AssertAnswersAsync(sellers, isOfSellers, HttpStatusCode.Forbidden);

            async Task AssertAnswersAsync(IEnumerable<string?> callers, bool may, HttpStatusCode otherwise)
            {
                foreach (var caller in callers)
                {
                    Assert.Equal((id, caller, may), (id, caller, await StatusAsync(caller, method, path, body) != otherwise));
                }
            }
        }

        foreach (var path in new[] { "/metrics", "/openapi/v1.json", "/nothing" })
        {
            foreach (var caller in unknown)
            {
                Assert.Equal((path, HttpStatusCode.Unauthorized), (path, await StatusAsync(caller, HttpMethod.Get, path)));
            }
        }

        var ledgers = await AssertAsync(HttpStatusCode.OK, "elsewhere", HttpMethod.Get, "/v1/ledgers");
        Assert.Equal("other", Assert.Single(ledgers.GetProperty("ledgers").EnumerateArray()).GetProperty("name").GetString());
    }

    [Fact]
    public async Task A_refusal_says_that_a_permission_is_for_one_ledger_only()
    {
        var made = await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/keys/boss", """{"may":["bank/administer"]}""");
        _keys["boss"] = made.GetProperty("secret").GetString()!;

        var refused = await AssertAsync(HttpStatusCode.Forbidden, "boss", HttpMethod.Put, "/v1/keys/more", """{"may":["bank/read"]}""");

        Assert.Equal(
            "The key 'boss' lacks the permission administer for all ledgers: bank/administer is for one ledger.",
            refused.GetProperty("detail").GetString());
    }

    [Fact]
    public async Task Pages_of_ledgers_name_none_that_the_caller_may_not_read()
    {
        await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/ledgers/zoo");

        Assert.Equal("bank, next bank", await PageAsync("reader", "limit=1"));
        Assert.Equal("other zoo", await PageAsync("reader", "limit=2&cursor=bank"));
        Assert.Equal("other", await PageAsync("elsewhere", "limit=1"));
        Assert.Equal("", await PageAsync("elsewhere", "prefix=bank"));

        async Task<string> PageAsync(string caller, string query)
        {
            var page = await AssertAsync(HttpStatusCode.OK, caller, HttpMethod.Get, "/v1/ledgers?" + query);
            return string.Join(' ', page.GetProperty("ledgers").EnumerateArray().Select(one => one.GetProperty("name")))
                + (page.TryGetProperty("next", out var next) ? $", next {next}" : "");
        }
    }

    [Fact]
    public async Task To_create_a_ledger_that_is_there_needs_only_the_right_to_read_it()
    {
        await AssertAsync(HttpStatusCode.OK, "elsewhere", HttpMethod.Put, "/v1/ledgers/other");
        await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Put, "/v1/ledgers/bank", """{"shards":1}""");
        await AssertAsync(HttpStatusCode.Conflict, "reader", HttpMethod.Put, "/v1/ledgers/bank", """{"shards":2}""");
        await AssertAsync(HttpStatusCode.Forbidden, "elsewhere", HttpMethod.Put, "/v1/ledgers/bank");
        await AssertAsync(HttpStatusCode.BadRequest, "elsewhere", HttpMethod.Put, "/v1/ledgers/No%20Name");

        var refused = await AssertAsync(HttpStatusCode.Forbidden, "writer", HttpMethod.Put, "/v1/ledgers/new");
        Assert.Equal("The key 'writer' lacks the permission new/administer.", refused.GetProperty("detail").GetString());
        await AssertAsync(HttpStatusCode.NotFound, "admin", HttpMethod.Get, "/v1/ledgers/new");
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task No_answer_tells_of_ledgers_and_accounts_that_the_caller_may_not_read()
    {
        await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/ledgers/telltale");
        await AssertAsync(
            HttpStatusCode.Created, "admin", HttpMethod.Post, "/v1/ledgers/bank/accounts",
            """{"id":"telltale","asset":"USD/2","overdraft":"unlimited","metadata":{"name":"telltale"}}""");
        await AssertAsync(
            HttpStatusCode.Created, "admin", HttpMethod.Post, "/v1/ledgers/bank/transactions", Transfer("pay-1", "telltale", "sellers:1"));
        (string Key, string Ledger, string Hidden, string Nothing)[] callers =
        [
            ("elsewhere", "other", "/v1/ledgers/telltale", "/v1/ledgers/nowhere"),
            ("sellers", "bank", "/v1/ledgers/telltale", "/v1/ledgers/nowhere"),
            ("sellers", "bank", "/accounts/telltale", "/accounts/nowhere"),
        ];
        var operations = await OperationsAsync();
        foreach (var (key, ledger, hidden, nothing) in callers)
        {
            foreach (var (id, method, path, hasBody) in operations)
            {
                var (own, body) = (path.Replace("/ledgers/bank", "/ledgers/" + ledger, StringComparison.Ordinal), hasBody ? "{}" : null);
                Assert.DoesNotContain("telltale", await AnswerAsync(key, method, own, body), StringComparison.Ordinal);
                var asked = hidden.StartsWith("/v1", StringComparison.Ordinal)
                    ? path.Replace("/v1/ledgers/bank", hidden, StringComparison.Ordinal)
                    : path.Replace("/accounts/sellers:1", hidden, StringComparison.Ordinal);
                var expected = await AnswerAsync(key, method, asked.Replace(hidden, nothing, StringComparison.Ordinal), body);
                var answer = await AnswerAsync(key, method, asked, body);
                Assert.Equal((id, expected), (id, answer.Replace("telltale", "nowhere", StringComparison.Ordinal)));
            }
        }

        string[] others =
        [
            "/", "/metrics", "/openapi/v1.json", "/nothing", "/v1/ledgers/bank/accounts?prefix=sellers:&limit=1",
            "/v1/ledgers/bank/accounts?id=sellers:1", "/v1/ledgers/bank/balances?prefix=sellers:&group=2",
            "/v1/ledgers/bank/events?prefix=sellers:",
        ];
        foreach (var path in others)
        {
            Assert.DoesNotContain("telltale", await AnswerAsync("sellers", HttpMethod.Get, path), StringComparison.Ordinal);
        }

        Assert.Contains("telltale", await AnswerAsync("reader", HttpMethod.Get, "/metrics"), StringComparison.Ordinal);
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
    public async Task A_caller_learns_its_permissions_and_anyone_where_to_sign_in()
    {
        _keys["ann"] = _provider.Token("ann", "bank/write");
        Assert.Equal(
            """{"kind":"key","name":"sellers","may":["bank/read:sellers:*","bank/debit:sellers:*","bank/credit:till"]}""",
            (await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, "/v1/caller")).GetRawText());
        Assert.Equal(
            """{"kind":"token","name":"ann","may":["bank/write"]}""",
            (await AssertAsync(HttpStatusCode.OK, "ann", HttpMethod.Get, "/v1/caller")).GetRawText());

        using var answer = await SendAsync(null, HttpMethod.Get, "/.well-known/oauth-protected-resource", null);
        Assert.Equal(
            $$"""
            {"resource":"{{_server!.Addresses.Single()}}","authorization_servers":["{{_provider.Issuer}}"],
            "bearer_methods_supported":["header"],"audience":"{{TokenProvider.Audience}}"}
            """.ReplaceLineEndings(""),
            await answer.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("console", null, "--console-client-id needs --issuer.")]
    [InlineData(null, "openid", "--console-scope needs --console-client-id.")]
    public async Task Options_of_the_console_without_their_provider_are_refused_in_words(string? id, string? scope, string why)
    {
        var options = new ServerOptions(Path.Combine(_root, "new"), "http://127.0.0.1:0") { ConsoleClientId = id, ConsoleScope = scope };
        var refused = await Assert.ThrowsAsync<ServerStartException>(() => SynodServer.StartAsync(options, TextWriter.Null, default));
        Assert.Equal(why, refused.Message);
    }

    [Fact]
    public async Task The_document_says_how_callers_say_who_they_are()
    {
        var document = await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, "/openapi/v1.json");
        var schemes = document.GetProperty("components").GetProperty("securitySchemes").EnumerateObject().Select(scheme => scheme.Name);
        Assert.Equal(["key", "token"], schemes);
        Assert.Equal("""[{},{"key":[]},{"token":[]}]""", JsonSerializer.Serialize(document.GetProperty("security")));
        foreach (var path in document.GetProperty("paths").EnumerateObject())
        {
            var isOpen = IsOpen(path.Name);
            Assert.All(path.Value.EnumerateObject(), operation => Assert.Equal(isOpen, operation.Value.TryGetProperty("security", out _)));
        }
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
            HttpStatusCode.Forbidden, """{"id":"s-4","transfers":[{"debit":"sellers:1","credit":"till","amount":{"of":"vault"}}]}""");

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
        ];
        foreach (var path in closed)
        {
            await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Bank + path);
        }
    }

    [Fact]
    public async Task To_go_past_an_overdraft_is_a_permission_of_its_own()
    {
        var debt = Transfer("d-1", "sellers:1", "vault").Replace("{\"id\"", "{\"pastOverdraft\":true,\"id\"", StringComparison.Ordinal);
        await AssertAsync(HttpStatusCode.Forbidden, "writer", HttpMethod.Post, "/v1/ledgers/bank/transactions", debt);
        await AssertAsync(
            HttpStatusCode.Forbidden, "writer", HttpMethod.Post, "/v1/ledgers/bank/transactions/t-1/reverse",
            """{"id":"r-1","pastOverdraft":true}""");
        await CreateAsync("debts", "write", "past-overdraft");
        Assert.Equal(HttpStatusCode.Created, await OnceSeenAsync(
            "debts", HttpStatusCode.Unauthorized, HttpMethod.Post, "/v1/ledgers/bank/transactions", debt));
    }

    [Fact]
    public async Task Transactions_are_found_by_the_name_or_the_id_of_their_author()
    {
        const string Transactions = "/v1/ledgers/bank/transactions";
        var ids = new List<string>();
        foreach (var transaction in new[] { "s-1", "s-2" })
        {
            var made = await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/keys/shop", """{"may":["bank/write"]}""");
            _keys["shop"] = made.GetProperty("secret").GetString()!;
            ids.Add(made.GetProperty("author").GetString()!);
            await AssertAsync(HttpStatusCode.Created, "shop", HttpMethod.Post, Transactions, Transfer(transaction, "till", "vault"));
            await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/keys/shop");
        }

        Assert.Equal("t-1", await FoundAsync("writer"));
        Assert.Equal("s-2 s-1", await FoundAsync("shop"));
        Assert.Equal("s-1", await FoundAsync(ids[0]));
        Assert.Equal("", await FoundAsync("writer&account=vault"));
        Assert.Equal("", await FoundAsync("nobody"));
        await AssertAsync(HttpStatusCode.BadRequest, "reader", HttpMethod.Get, Transactions + "?author=Shop");
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Transactions + "?author=writer");

        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/authors/shop");
        Assert.Equal(("", "s-2"), (await FoundAsync("shop"), await FoundAsync(ids[1])));

        async Task<string> FoundAsync(string author) => string.Join(
            ' ',
            (await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, $"{Transactions}?author={author}"))
                .GetProperty("transactions").EnumerateArray().Select(transaction => transaction.GetProperty("id").GetString()));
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

    [Fact]
    public async Task A_key_is_shown_once_and_revoked_at_once_and_the_service_stays_locked_without_any()
    {
        var made = await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/keys/shop", """{"may":["bank/write"]}""");
        _keys["shop"] = made.GetProperty("secret").GetString()!;
        await AssertAsync(HttpStatusCode.OK, "shop", HttpMethod.Get, "/v1/ledgers/bank");
        await AssertAsync(HttpStatusCode.Conflict, "admin", HttpMethod.Put, "/v1/keys/shop", """{"may":["read"]}""");
        await AssertAsync(HttpStatusCode.BadRequest, "admin", HttpMethod.Put, "/v1/keys/Shop", """{"may":["rule","bank/write:a"]}""");
        await AssertAsync(HttpStatusCode.BadRequest, "admin", HttpMethod.Put, "/v1/keys/half", """{"may":["\ud800"]}""");
        var listed = await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Get, "/v1/keys");
        Assert.DoesNotContain("secret", listed.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain(_keys["shop"], await File.ReadAllTextAsync(Path.Combine(Data, "access.json")), StringComparison.Ordinal);
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/keys/shop");
        await AssertAsync(HttpStatusCode.Unauthorized, "shop", HttpMethod.Get, "/v1/ledgers/bank");
        await AssertAsync(HttpStatusCode.NotFound, "admin", HttpMethod.Delete, "/v1/keys/shop");

        foreach (var key in _machine.Keys!.Keys)
        {
            Assert.True(await _machine.RevokeAsync(key.Name, default));
        }

        await _machine.EnsureFirstAsync(AccessKey.HashOf("another"), default);
        Assert.Empty(_machine.Keys.Keys);
        Assert.Equal(HttpStatusCode.Unauthorized, await OnceSeenAsync("admin", HttpStatusCode.OK, HttpMethod.Get, "/v1/ledgers"));
    }

    [Fact]
    public async Task Entries_name_their_authors_and_the_names_can_be_erased()
    {
        const string Bank = "/v1/ledgers/bank/";
        var writer = _machine.Keys!.Keys.Single(key => key.Name == "writer").Author.ToString();
        Assert.Equal((writer, "writer"), await AuthorOfAsync("t-1"));

        // A token's subject has no name here, but has the same author id each time.
        _keys["ann"] = _provider.Token("ann", "bank/write");
        _keys["bob"] = _provider.Token("bob", "bank/write");
        foreach (var (key, id) in new[] { ("ann", "a-1"), ("bob", "b-1"), ("ann", "a-2") })
        {
            await AssertAsync(HttpStatusCode.Created, key, HttpMethod.Post, Bank + "transactions", Transfer(id, "till", "sellers:1"));
        }

        var (ann, name) = await AuthorOfAsync("a-1");
        Assert.NotNull(ann);
        Assert.Null(name);
        Assert.Equal((ann, null), await AuthorOfAsync("a-2"));
        Assert.NotEqual(ann, (await AuthorOfAsync("b-1")).Author);

        await AssertAsync(HttpStatusCode.Conflict, "admin", HttpMethod.Delete, "/v1/authors/writer");
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/keys/writer");
        Assert.Equal((writer, "writer"), await AuthorOfAsync("t-1"));
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/authors/writer");
        Assert.Equal((writer, null), await AuthorOfAsync("t-1"));
        Assert.DoesNotContain("writer", await File.ReadAllTextAsync(Path.Combine(Data, "access.json")), StringComparison.Ordinal);
        await AssertAsync(HttpStatusCode.NotFound, "admin", HttpMethod.Delete, "/v1/authors/writer");

        async Task<(string? Author, string? Name)> AuthorOfAsync(string id)
        {
            var author = await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, Bank + $"transactions/{id}/author");
            return (author.GetProperty("author").GetString(), author.GetProperty("name").GetString());
        }
    }

    [Fact]
    public async Task Only_writers_mark_a_transaction_and_each_version_names_its_author()
    {
        const string Marked = "/v1/ledgers/bank/transactions/t-1";
        const string Mark = """{"metadata": {"reconciled": "yes"}}""";
        foreach (var key in new[] { "reader", "sellers" })
        {
            await AssertAsync(HttpStatusCode.Forbidden, key, HttpMethod.Patch, Marked, Mark);
        }

        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Patch, Marked, Mark);
        await AssertAsync(HttpStatusCode.OK, "writer", HttpMethod.Patch, Marked, """{"metadata": {"reconciled": null}}""");

        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Marked + "/metadata");
        var versions = (await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, Marked + "/metadata")).GetProperty("versions");
        Assert.Equal(
            ["writer", "admin", "writer"], versions.EnumerateArray().Select(v => v.GetProperty("by").GetProperty("name").GetString()));
    }

    [Fact]
    public async Task The_first_key_cannot_be_made_over_the_network_and_an_open_service_warns()
    {
        var output = new StringWriter();
        await using var server = await SynodServer.StartAsync(
            new ServerOptions(Path.Combine(_root, "open"), "http://127.0.0.1:0") { RateLimit = 3 }, output, default);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        using var may = new StringContent("""{"may":["administer"]}""", Encoding.UTF8, "application/json");
        Assert.Equal(HttpStatusCode.Forbidden, (await http.PutAsync("/v1/keys/mine", may)).StatusCode);
        Assert.DoesNotContain("Warning", output.ToString(), StringComparison.Ordinal);

        // The fourth request of a second is too much.
        var answers = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => http.GetAsync("/v1/ledgers")));
        Assert.Contains(HttpStatusCode.TooManyRequests, answers.Select(answer => answer.StatusCode));
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health/ready")).StatusCode);
        await server.StopAsync();
    }

    [Fact]
    public async Task With_a_key_a_request_may_come_from_anywhere_and_by_any_name()
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server!.Addresses.Single()) };
        using var request = new HttpRequestMessage(HttpMethod.Put, "/v1/ledgers/bank");
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", _keys["admin"]);
        request.Headers.Host = "ledger.example.com";
        request.Headers.Add("Sec-Fetch-Site", "cross-site");
        Assert.Equal(HttpStatusCode.OK, (await http.SendAsync(request)).StatusCode);
    }

    private static bool IsOpen(string path) =>
        path.StartsWith("/health", StringComparison.Ordinal) || path.StartsWith("/.well-known/", StringComparison.Ordinal);

    private static string Transfer(string id, string debit, string credit) =>
        $$"""{"id":"{{id}}","transfers":[{"debit":"{{debit}}","credit":"{{credit}}","amount":"5"}]}""";

    private async Task CreateAsync(string name, params string[] may)
    {
        var permissions = may.Select(text => Permission.TryParse(text, out var permission, out var problem)
            ? permission
            : throw new FormatException(problem));
        _keys[name] = (await _machine.CreateAsync(name, [.. permissions], default))!.Value.Secret;
    }

    private async Task<IReadOnlyList<(string Id, HttpMethod Method, string Path, bool HasBody)>> OperationsAsync()
    {
        var document = await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, "/openapi/v1.json");
        return [.. document.GetProperty("paths").EnumerateObject().SelectMany(path => path.Value.EnumerateObject(), (path, operation) => (
            operation.Value.GetProperty("operationId").GetString()!, HttpMethod.Parse(operation.Name), Fill(path.Name),
            operation.Value.TryGetProperty("requestBody", out _)))];
    }

    private static string Fill(string path) => path
        .Replace("{ledger}", "bank", StringComparison.Ordinal)
        .Replace("accounts/{id}", "accounts/sellers:1", StringComparison.Ordinal)
        .Replace("{id}", "t-1", StringComparison.Ordinal)
        .Replace("{shard}", "0", StringComparison.Ordinal)
        .Replace("{height}", "1", StringComparison.Ordinal)
        .Replace("{name}", "reader", StringComparison.Ordinal);

    private async Task<JsonElement> AssertAsync(HttpStatusCode status, string key, HttpMethod method, string path, string? body = null)
    {
        using var answer = await SendAsync(_keys[key], method, path, body);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.StatusCode == status, $"{method} {path} as {key}: {answer.StatusCode} {text}");
        return JsonDocument.Parse(text).RootElement;
    }

    /// <summary>All that an answer says: its status, its headers and its body.</summary>
    private async Task<string> AnswerAsync(string key, HttpMethod method, string path, string? body = null)
    {
        using var answer = await SendAsync(_keys[key], method, path, body);
        answer.Headers.Date = null;
        return $"{answer.StatusCode}\n{answer.Headers}{answer.Content.Headers}\n{await answer.Content.ReadAsStringAsync()}";
    }

    private async Task<HttpStatusCode> StatusAsync(string? key, HttpMethod method, string path, string? body = null)
    {
        using var answer = await SendAsync(key, method, path, body);
        return answer.StatusCode;
    }

    /// <summary>The first answer after the server has seen what was changed on the machine.</summary>
    private async Task<HttpStatusCode> OnceSeenAsync(string key, HttpStatusCode before, HttpMethod method, string path, string? body = null)
    {
        HttpStatusCode status;
        do
        {
            status = await StatusAsync(_keys[key], method, path, body);
        }
        while (status == before);
        return status;
    }

    private async Task<HttpResponseMessage> SendAsync(string? key, HttpMethod method, string path, string? body)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_server!.Addresses.Single()) };
        using var request = new HttpRequestMessage(method, path);
        request.Headers.Authorization = key is null ? null : new AuthenticationHeaderValue("Bearer", key);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        return await http.SendAsync(request);
    }
}
