using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Synod.Engine.Access;
using Synod.Hosting;
using Synod.Runtime;
using Synod.Storage.Sqlite;

namespace Synod.Server.Tests;

/// <summary>Who may do what, on every route that the OpenAPI document has.</summary>
public sealed partial class AccessTests : IAsyncLifetime
{
    private static readonly string[] OnlyForAdministrators =
        ["ListKeys", "GetKeyLog", "GetDeletion", "ListWebhooks", "GetWebhook", "ListFailedEvents", "GetBlockVotes"];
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
            new ServerOptions(Data, "http://127.0.0.1:0")
            {
                Issuer = _provider.Issuer,
                Audience = TokenProvider.Audience,
                PermissionsClaim = "scope",
            },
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
    public async Task A_caller_learns_its_permissions_and_anyone_where_to_sign_in()
    {
        _keys["ann"] = _provider.Token("ann", "bank/write");
        var may = """["bank/read:sellers:*","bank/debit:sellers:*","bank/credit:till"]""";
        Assert.Equal(
            $$"""{"kind":"key","name":"sellers","may":{{may}},"author":"{{_machine.Keys!.Named("sellers")!.Author}}"}""",
            (await AssertAsync(HttpStatusCode.OK, "sellers", HttpMethod.Get, "/v1/caller")).GetRawText());
        Assert.Matches(
            """^{"kind":"token","name":"ann","may":\["bank/write"],"author":"[0-9a-f]{32}"}$""",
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
