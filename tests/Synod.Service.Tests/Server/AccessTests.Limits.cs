using System.Net;

namespace Synod.Server.Tests;

// A key that may only pay from an account with a debit limit.
public sealed partial class AccessTests
{
    [Fact]
    public async Task A_key_that_may_only_debit_can_neither_pass_nor_lift_a_limit_and_is_not_told_it()
    {
        const string Bank = "/v1/ledgers/bank";
        const string Seller = Bank + "/accounts/sellers:1";
        const HttpStatusCode Refused = HttpStatusCode.UnprocessableEntity;
        await AssertAsync(HttpStatusCode.OK, "writer", HttpMethod.Patch, Seller,
            """{"overdraft": "unlimited", "debitLimits": [{"per": "month", "amount": "7531"}]}""");
        var large = Transfer("large", "sellers:1", "till").Replace("\"5\"", "\"7532\"", StringComparison.Ordinal);
        await AssertAsync(HttpStatusCode.Created, "blind", HttpMethod.Post, Bank + "/transactions", Transfer("small", "sellers:1", "till"));

        (string Path, string Body)[] payments =
        [
            ("/transactions", large), ("/transactions", $"[{large}]"), ("/transactions", With(""" "pending": {} """)),
            ("/transactions", With(""" "effectiveAt": "2020-01-01T00:00:00Z" """)),
            ("/batches", $$"""{"atomic": true, "items": [{"submit": {{large}}}]}"""),
            ("/batches", $$"""{"items": [{"submit": {{large}}}]}"""),
        ];
        foreach (var (path, body) in payments)
        {
            var answer = await AnswerAsync("blind", HttpMethod.Post, Bank + path, body);
            Assert.Matches("debit-limit-exceeded.*Only a caller that may read it is shown the limit", answer);
            Assert.DoesNotMatch(@"75\.\d\d |7531|month|resets|debitLimit", answer);
        }

        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Post, Bank + "/transactions", With(""" "pastOverdraft": true """));
        await AssertAsync(HttpStatusCode.Forbidden, "writer", HttpMethod.Post, Bank + "/transactions", With(""" "pastOverdraft": true """));
        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Post, Bank + "/transactions", With(""" "replaces": "small" """));
        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Patch, Seller, """{"debitLimits": []}""");
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Patch, Seller, """{"debitLimits": []}""");
        const string Opening = """{"id": "sellers:9", "asset": "USD/2", "debitLimits": [{"per": "day", "amount": "9999"}]}""";
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Post, Bank + "/accounts", Opening);
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Post, Bank + "/batches",
            $$"""{"items":[{"open":{{Opening}}}]}""");
        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Get, Seller);
        var told = await AssertAsync(Refused, "sellers", HttpMethod.Post, Bank + "/transactions", large);
        Assert.Contains("of its limit of 75.31", told.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal("7526", told.GetProperty("debitLimit").GetProperty("left").GetString());

        string With(string field) => $"{large[..^1]},{field}}}";
    }

    [Fact]
    public async Task A_restricted_key_can_neither_send_pastLimits_nor_reset_its_use_and_reads_only_its_own_warnings()
    {
        const string Bank = "/v1/ledgers/bank";
        const string Seller = Bank + "/accounts/sellers:1";
        const string Limit = """{"overdraft": "unlimited", "debitLimits": [{"per": "week", "amount": "10", "warnAtPercent": 50}]}""";
        await AssertAsync(HttpStatusCode.OK, "writer", HttpMethod.Patch, Bank + "/accounts/vault", Limit);
        var set = await AssertAsync(HttpStatusCode.OK, "writer", HttpMethod.Patch, Seller, Limit);
        await AssertAsync(HttpStatusCode.Created, "writer", HttpMethod.Post, Bank + "/transactions", Transfer("v", "vault", "sellers:1"));
        await AssertAsync(HttpStatusCode.Created, "sellers", HttpMethod.Post, Bank + "/transactions", Transfer("s", "sellers:1", "till"));
        var correction = Transfer("correction", "sellers:1", "till")[..^1] + """, "pastLimits": true}""";
        var end = set.GetProperty("debitLimits")[0].GetProperty("resetsAt");
        var reset = $$"""{"revision": 1, "thisPeriod": {"per": "week", "resetsAt": "{{end}}", "reset": true} }""";

        foreach (var key in new[] { "sellers", "blind" })
        {
            await RefuseAsync(key, HttpMethod.Post, "/transactions", correction);
            await RefuseAsync(key, HttpMethod.Post, "/transactions", $"[{correction}]");
            await RefuseAsync(key, HttpMethod.Post, "/batches", $$"""{"preview": true, "items": [{"submit": {{correction}}}]}""");
            await RefuseAsync(key, HttpMethod.Post, "/transactions/v/reverse", """{"id": "undo", "pastLimits": true}""");
            await RefuseAsync(key, HttpMethod.Patch, "/accounts/sellers:1", reset);
            await RefuseAsync(key, HttpMethod.Get, "/accounts?limitUsedPercent=0");
            await RefuseAsync(key, HttpMethod.Get, "/events?kind=limit-warning&prefix=vault");
        }

        await RefuseAsync("blind", HttpMethod.Get, "/accounts?limitUsedPercent=0&prefix=sellers:");
        foreach (var path in new[] { "/accounts?limitUsedPercent=0&prefix=sellers:", "/events?kind=limit-warning&prefix=sellers:" })
        {
            var own = await AnswerAsync("sellers", HttpMethod.Get, Bank + path, null);
            Assert.Matches("sellers:1.*warnAtPercent", own);
            Assert.DoesNotMatch("vault", own);
        }

        await AssertAsync(HttpStatusCode.Created, "writer", HttpMethod.Post, Bank + "/transactions", correction);

        Task RefuseAsync(string key, HttpMethod method, string path, string? body = null) =>
            AssertAsync(HttpStatusCode.Forbidden, key, method, Bank + path, body);
    }

    [Fact]
    public async Task A_key_for_a_prefix_can_open_accounts_with_fresh_limits()
    {
        const string Bank = "/v1/ledgers/bank";
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Put, Bank + "/chart", """
            {"rules": [{"accounts": "sellers:*", "asset": "USD/2", "overdraft": "unlimited",
                        "debitLimits": [{"per": "week", "amount": "5"}]},
                       {"accounts": "*"}]}
            """);

        foreach (var id in new[] { "sellers:2", "sellers:3" })
        {
            await AssertAsync(HttpStatusCode.Created, "sellers", HttpMethod.Post, Bank + "/transactions", Transfer(id, id, "till"));
        }
    }
}
