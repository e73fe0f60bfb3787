using System.Net;
using System.Text.Json;

namespace Synod.Server.Tests;

/// <content>Keys that would outlast their maker, and the last administrator.</content>
public sealed partial class AccessTests
{
    private const string ContractEnd = "2200-01-01T00:00:00.000000Z";

    [Fact]
    public async Task A_key_that_expires_adds_no_key_that_outlasts_it()
    {
        await CreateAdministratorAsync("contractor", ContractEnd);

        foreach (var expiry in (string[])["", """, "expiresAt": "2200-01-01T00:00:01Z" """])
        {
            var created = await AssertAsync(
                HttpStatusCode.Forbidden, "contractor", HttpMethod.Put, "/v1/keys/spare", $$"""{"may": ["read"]{{expiry}}}""");
            var imported = await AssertAsync(HttpStatusCode.Forbidden, "contractor", HttpMethod.Post, "/v1/key-log", ImportOf(expiry));
            Assert.All([created, imported], problem => Assert.Contains(
                $"would outlast your key 'contractor', which expires at {ContractEnd}", DetailOf(problem), StringComparison.Ordinal));
        }

        var inTime = $$""", "expiresAt": "{{ContractEnd}}" """;
        await AssertAsync(HttpStatusCode.Created, "contractor", HttpMethod.Put, "/v1/keys/spare", $$"""{"may": ["read"]{{inTime}}}""");
        var import = await AssertAsync(HttpStatusCode.OK, "contractor", HttpMethod.Post, "/v1/key-log", ImportOf(inTime));
        Assert.Equal(1, import.GetProperty("imported").GetInt32());

        static string ImportOf(string expiry) => $$"""
            {"changes": [{"change": "created", "author": "{{1:x32}}", "name": "old", "hash": "{{1:x64}}", "may": ["read"],
                          "at": "2026-01-31T12:00:00Z"{{expiry}}}]}
            """;
    }

    [Fact]
    public async Task The_last_administrators_key_is_revoked_only_after_it_has_a_successor_that_lasts_as_long()
    {
        await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/keys/tenant", """{"may": ["bank/administer"]}""");
        await CreateAdministratorAsync("contractor", ContractEnd);

        foreach (var caller in (string[])["admin", "contractor"])
        {
            var refusal = await AssertAsync(HttpStatusCode.Conflict, caller, HttpMethod.Delete, "/v1/keys/admin");
            Assert.Contains("'synod key revoke admin --data DIR'", DetailOf(refusal), StringComparison.Ordinal);
        }

        await AssertAsync(HttpStatusCode.OK, "contractor", HttpMethod.Delete, "/v1/keys/contractor");
        await CreateAdministratorAsync("successor", end: null);
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/keys/admin");
    }

    [Fact]
    public async Task An_administrators_token_revokes_the_last_key_and_creates_a_lasting_one()
    {
        _keys["token"] = _provider.Token("ops", "administer");

        await AssertAsync(HttpStatusCode.OK, "token", HttpMethod.Delete, "/v1/keys/admin");
        await AssertAsync(HttpStatusCode.Created, "token", HttpMethod.Put, "/v1/keys/next", """{"may": ["administer"]}""");
    }

    private static string? DetailOf(JsonElement problem) => problem.GetProperty("detail").GetString();

    private async Task CreateAdministratorAsync(string name, string? end)
    {
        var body = end is null ? """{"may": ["administer"]}""" : $$"""{"may": ["administer"], "expiresAt": "{{end}}"}""";
        var key = await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/keys/" + name, body);
        _keys[name] = key.GetProperty("secret").GetString()!;
    }
}
