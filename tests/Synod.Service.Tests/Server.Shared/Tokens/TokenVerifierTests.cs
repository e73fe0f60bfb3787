using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Gateway;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Server.Shared.Tests;

/// <summary>Which tokens count, and what is said of the others.</summary>
public sealed class TokenVerifierTests : IAsyncLifetime
{
    private TokenProvider _provider = null!;

    public async Task InitializeAsync() => _provider = await TokenProvider.StartAsync();

    public async Task DisposeAsync() => await _provider.DisposeAsync();

    [Fact]
    public async Task A_caller_is_accepted_until_five_minutes_after_the_expiry_of_its_token()
    {
        using var verifier = await StartAsync(_provider.Issuer);
        var expiry = TokenProvider.Seconds(hours: 1);
        var token = _provider.Token(claims => (claims["scope"], claims["exp"]) = ("read", expiry));

        var (caller, _) = await verifier.VerifyAsync(token, default);

        Assert.Equal(DateTimeOffset.FromUnixTimeSeconds(expiry).AddMinutes(5), caller!.AcceptedUntil);
    }

    [Fact]
    public async Task A_token_permits_what_its_claim_names()
    {
        using var verifier = await StartAsync(_provider.Issuer);
        var (caller, problem) = await verifier.VerifyAsync(_provider.Token("alice", "openid", "bank/write", "read:sellers:*"), default);
        Assert.Null(problem);
        AssertPermits(caller);

        // Some providers have lists, or another claim.
        using var other = await StartAsync(_provider.Issuer, "roles");
        (caller, _) = await other.VerifyAsync(_provider.Token(claims =>
        {
            claims.Remove("sub");
            (claims["client_id"], claims["roles"]) = ("shop", new JsonArray("bank/write", "read:sellers:*"));
        }), default);
        AssertPermits(caller);

        static void AssertPermits(Caller? caller)
        {
            Assert.True(caller!.May(Right.Write, LedgerName.Parse("bank")));
            Assert.False(caller.May(Right.Write, LedgerName.Parse("other")));
            caller.RequireFor(["sellers:1"], Right.Read, LedgerName.Parse("other"));
            Assert.Throws<ProblemException>(() => caller.RequireFor(["till"], Right.Read, LedgerName.Parse("other")));
        }
    }

    [Theory]
    [InlineData("realm_access.roles", """{"realm_access":{"roles":["offline_access","bank/write"]}}""", "bank/write")]
    [InlineData("a.b", """{"a":{"b":["administer"]},"a.b":"read"}""", "read")]
    [InlineData("a.b", """{"a":{"b":["administer"]},"a.b":[]}""", null)]
    [InlineData("https://example.com/may", """{"https://example.com/may":["read"]}""", "read")]
    [InlineData("resource_access.my.app.roles", """{"resource_access":{"my.app":{"roles":[7,null,"read"]}}}""", "read")]
    [InlineData("a.b", """{"a":["read"]}""", null)]
    [InlineData("a.b", """{"a":{"b":{"c":"x read y"}}}""", null)]
    [InlineData("a.", """{"a":{"b":"read"}}""", null)]
    public async Task Dots_lead_into_nested_claims_unless_a_claim_has_that_name(string claim, string claims, string? permitted)
    {
        using var verifier = await StartAsync(_provider.Issuer, claim);
        var token = _provider.Token(
            all => JsonNode.Parse(claims)!.AsObject().ToList().ForEach(one => all[one.Key] = one.Value!.DeepClone()));

        var (caller, problem) = await verifier.VerifyAsync(token, default);

        Assert.Equal(permitted, caller?.Permissions.Single().ToString());
        Assert.Equal(permitted is null ? ProblemType.Forbidden : null, problem?.Type);
    }

    [Fact]
    public async Task A_token_that_does_not_count_hears_why()
    {
        await using var stranger = await TokenProvider.StartAsync();
        using var verifier = await StartAsync(_provider.Issuer);
        var good = _provider.Token("alice", "read").Split('.');
        (string Token, string Why)[] refused =
        [
            (_provider.Token(claims => claims["exp"] = TokenProvider.Seconds(hours: -1)), "has expired at 2"),
            (_provider.Token(claims => claims["nbf"] = TokenProvider.Seconds(hours: 1)), "is not valid before 2"),
            (_provider.Token(claims => claims["aud"] = "shop"), "is for another audience, 'shop'"),
            (_provider.Token(claims => claims.Remove("exp")), "has no expiry time"),
            (_provider.Token(claims => claims.Remove("sub")), "has no subject"),
            (stranger.Token("alice", "administer"), $"is from another issuer, '{stranger.Issuer}'"),
            (stranger.Token(claims => claims["iss"] = _provider.Issuer), "is not signed by its issuer"),
            ($"{good[0]}.{_provider.Token("alice", "administer").Split('.')[1]}.{good[2]}", "is not signed by its issuer"),
            ($"eyJhbGciOiJub25lIn0.{good[1]}.", "is not signed by its issuer"),
            ("a.b.c", "nor a well-formed token"),
            ("one.", "nor a well-formed token"),
        ];
        foreach (var (token, why) in refused)
        {
            var (caller, problem) = await verifier.VerifyAsync(token, default);
            Assert.Null(caller);
            Assert.Equal(ProblemType.Unauthorized, problem!.Type);
            Assert.Contains(why, problem.Detail, StringComparison.Ordinal);
        }

        var (_, forbidden) = await verifier.VerifyAsync(_provider.Token("alice", "openid", "rule"), default);
        Assert.Equal(ProblemType.Forbidden, forbidden!.Type);
        Assert.Equal("The token of 'alice' has no permission for this service in its claim 'scope'.", forbidden.Detail);
    }

    [Fact]
    public async Task Tokens_wait_for_a_provider_that_does_not_answer_and_count_when_it_does()
    {
        _provider.IsAway = true;
        var time = new FakeTimeProvider();
        using var verifier = await StartAsync(_provider.Issuer, time: time);
        var (caller, problem) = await verifier.VerifyAsync(_provider.Token("alice", "read"), default);
        Assert.Equal(ProblemType.Starting, problem!.Type);
        Assert.Contains(_provider.Issuer, problem.Detail, StringComparison.Ordinal);
        Assert.Contains(_provider.Issuer, verifier.Warning, StringComparison.Ordinal);

        _provider.IsAway = false;
        while (caller is null)
        {
            time.Advance(TimeSpan.FromSeconds(10));
            (caller, _) = await verifier.VerifyAsync(_provider.Token("alice", "read"), default);
        }
    }

    [Fact]
    public async Task A_new_key_of_the_provider_is_learned_from_its_tokens()
    {
        using var verifier = await StartAsync(_provider.Issuer);
        Assert.NotNull((await verifier.VerifyAsync(_provider.Token("alice", "read"), default)).Caller);
        _provider.ChangeKey();
        Caller? caller;
        do
        {
            (caller, _) = await verifier.VerifyAsync(_provider.Token("alice", "read"), default);
        }
        while (caller is null);
    }

    [Theory]
    [InlineData(null, "ledger", null, "need --issuer")]
    [InlineData(null, null, "roles", "need --issuer")]
    [InlineData("https://id.example.com", null, null, "--issuer needs --audience")]
    [InlineData("http://id.example.com", "ledger", null, "must be an HTTPS URL")]
    [InlineData("id.example.com", "ledger", null, "must be an HTTPS URL")]
    public void Options_that_contradict_each_other_are_refused_in_words(string? issuer, string? audience, string? claim, string why) =>
        Assert.Contains(
            why, Assert.Throws<FormatException>(() => ProviderOptions.Read(issuer, audience, claim)).Message, StringComparison.Ordinal);

    private static async Task<TokenVerifier> StartAsync(string issuer, string claim = "scope", TimeProvider? time = null)
    {
        var verifier = new TokenVerifier(
            ProviderOptions.Read(issuer, TokenProvider.Audience, claim)!, time ?? TimeProvider.System, NullLogger<TokenVerifier>.Instance);
        await verifier.StartAsync(default);
        if (time is null)
        {
            // Any token waits for the first fetch of the keys. On a busy machine that may time out, and is repeated later.
            await verifier.VerifyAsync("a.b.c", default);
            await Eventually.TrueAsync(() => verifier.Warning is null);
        }

        return verifier;
    }
}
