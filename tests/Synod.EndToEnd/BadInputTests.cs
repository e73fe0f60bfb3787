using System.Net;
using System.Text;
using System.Text.Json;

namespace Synod.EndToEnd;

/// <summary>Bad requests by the thousand against the real thing: never a 500, and not a bit of the state changes.</summary>
[Trait("Tier", "Thorough")]
[Trait("Lane", "Deadlines")]
public class BadInputTests(BadInputTests.Bank bank) : IClassFixture<BadInputTests.Bank>
{
    private const int Seed = 20_261_122;
    private const int Requests = 3_000;

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Nothing_malformed_gets_a_500_or_changes_the_state()
    {
        var before = await bank.Http.GetStringAsync("/v1/ledgers/bank");
        var bad = new BadRequests(new Random(Seed));
        for (var i = 0; i < Requests; i++)
        {
            var request = bad.Next();
            using var message = request.ToMessage(bank.Http.BaseAddress!);
            using var response = await bank.Http.SendAsync(message);
            Assert.True((int)response.StatusCode is >= 400 and < 500, $"Seed {Seed}, request {i}: {request}");
        }

        Assert.Equal(before, await bank.Http.GetStringAsync("/v1/ledgers/bank"));
    }

    [Theory]
    [InlineData("t", "world", "b", "1", HttpStatusCode.UnprocessableEntity, "account-not-found")]
    [InlineData("t", "world", "euro", "1", HttpStatusCode.UnprocessableEntity, "asset-mismatch")]
    [InlineData("t", "a", "world", "1", HttpStatusCode.UnprocessableEntity, "insufficient-funds")]
    [InlineData("t", "world", "a", "340282366920938463463374607431768211455", HttpStatusCode.UnprocessableEntity, "overflow")]
    [InlineData("first", "world", "a", "2", HttpStatusCode.Conflict, "transaction-conflict")]
    [InlineData("t", "world", "a", "340282366920938463463374607431768211456", HttpStatusCode.BadRequest, "malformed-request")]
    [InlineData("t", "world", "a", "-1", HttpStatusCode.BadRequest, "malformed-request")]
    [InlineData("t", "world", "a", "0", HttpStatusCode.BadRequest, "malformed-request")]
    [InlineData("t", "world", "a", "1.5", HttpStatusCode.BadRequest, "malformed-request")]
    public async Task A_refused_transaction_names_its_problem_and_changes_nothing(
        string id, string debit, string credit, string amount, HttpStatusCode status, string type)
    {
        var before = await bank.Http.GetStringAsync("/v1/ledgers/bank");

        var refused = await PostAsync(bank.Http, "transactions", Transfer(id, debit, credit, amount));

        Assert.Equal(status, refused.StatusCode);
        var problem = JsonDocument.Parse(await refused.Content.ReadAsStringAsync()).RootElement;
        Assert.Equal("urn:synod:problem:" + type, problem.GetProperty("type").GetString());
        Assert.Equal(before, await bank.Http.GetStringAsync("/v1/ledgers/bank"));
    }

    private static string Transfer(string id, string debit, string credit, string amount) =>
        JsonSerializer.Serialize(new { id, transfers = new[] { new { debit, credit, amount } } });

    private static Task<HttpResponseMessage> PostAsync(HttpClient http, string resource, string json) =>
        http.PostAsync("/v1/ledgers/bank/" + resource, new StringContent(json, Encoding.UTF8, "application/json"));

    /// <summary>One server for all of them: none of them changes anything.</summary>
    public sealed class Bank : IAsyncLifetime, IDisposable
    {
        private readonly Scratch _scratch = new();
        private ServerProcess? _server;

        public HttpClient Http { get; } = new();

        public async Task InitializeAsync()
        {
            _server = await ServerProcess.StartAsync(_scratch.Data);
            Http.BaseAddress = new Uri(_server.Url);
            await Http.PutAsync("/v1/ledgers/bank", null);
            await PostAsync(Http, "accounts", """
                [{"id":"world","asset":"USD/2","overdraft":"unlimited"},{"id":"a","asset":"USD/2","overdraft":"0"},
                 {"id":"euro","asset":"EUR/2"}]
                """);
            await PostAsync(Http, "transactions", Transfer("first", "world", "a", "1"));
            await PostAsync(Http, "transactions", Transfer("back", "a", "world", "1"));
        }

        public async Task DisposeAsync() => await _server!.DisposeAsync();

        public void Dispose()
        {
            Http.Dispose();
            _scratch.Dispose();
        }
    }
}
