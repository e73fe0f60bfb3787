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
            Assert.DoesNotMatch(@"75\.\d\d |month|resets", answer);
        }

        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Post, Bank + "/transactions", With(""" "pastOverdraft": true """));
        await AssertAsync(HttpStatusCode.Forbidden, "writer", HttpMethod.Post, Bank + "/transactions", With(""" "pastOverdraft": true """));
        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Post, Bank + "/transactions", With(""" "replaces": "small" """));
        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Patch, Seller, """{"debitLimits": []}""");
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Patch, Seller, """{"debitLimits": []}""");
        await AssertAsync(HttpStatusCode.Forbidden, "blind", HttpMethod.Get, Seller);
        var told = await AssertAsync(Refused, "sellers", HttpMethod.Post, Bank + "/transactions", large);
        Assert.Contains("of its limit of 75.31", told.GetProperty("detail").GetString(), StringComparison.Ordinal);

        string With(string field) => $"{large[..^1]},{field}}}";
    }
}
