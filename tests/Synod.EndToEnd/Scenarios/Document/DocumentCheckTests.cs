using System.Text;

namespace Synod.Scenarios;

/// <summary>The check of the scenarios' traffic finds each kind of contradiction.</summary>
public sealed class DocumentCheckTests
{
    private const string Ledger = """{"name": "bank", "shards": 1, "createdAt": "2026-01-31T12:00:00.000000Z", "timeZone": "UTC"}""";

    [Theory]
    [InlineData("\"bank\"", "null", "answer /name")]
    [InlineData("T12:00:00.000000Z", "", "answer /createdAt")]
    [InlineData("\"shards\": 1,", "", "shards")]
    [InlineData("{", "{\"colour\": 1,", "answer /colour")]
    public void A_wrong_answer_is_found(string part, string replacement, string error) =>
        Assert.Contains(error, Errors("PUT", "bank", null, 200, Ledger.Replace(part, replacement)), StringComparison.Ordinal);

    [Theory]
    [InlineData("POST", "bank", null, 200, "undeclared route")]
    [InlineData("PUT", "bank", null, 202, "undeclared status")]
    [InlineData("PUT", "bank", null, 409, "undeclared answer application/json")]
    [InlineData("PUT", "Bank", null, 200, "path ledger")]
    [InlineData("PUT", "bank?colour=1", null, 200, "query colour")]
    [InlineData("GET", "bank/events?wait=61", null, 200, "query wait")]
    [InlineData("GET", "bank/accounts?metadata=1", null, 200, "query metadata")]
    [InlineData("PUT", "bank/closed", null, 200, "no body")]
    [InlineData("PUT", "bank", """{"shards": 0}""", 200, "request /shards")]
    [InlineData("POST", "bank/accounts", """[{"id": "a", "asset": "USD/2"}, {"id": "b", "asset": 2}]""", 201, "request /asset")]
    public void A_wrong_request_or_status_is_found(string method, string path, string? body, int status, string error) =>
        Assert.Contains(error, Errors(method, path, body, status, Ledger), StringComparison.Ordinal);

    [Fact]
    public void A_header_is_declared_for_its_status()
    {
        Assert.Empty(Errors("PUT", "bank", null, 201, Ledger, "Location"));
        Assert.Equal("undeclared header Location", Errors("PUT", "bank", null, 200, Ledger, "Location"));
    }

    [Fact]
    public void Every_request_has_an_example_and_all_examples_fit()
    {
        var requests = ApiDocument.Operations.Select(one => one.Json.Find("requestBody", "content", "application/json", "schema", "$ref"));

        Assert.All(requests.Where(name => name is not null), name => Assert.NotEmpty(ApiDocument.Resolve($"{name}").Items("examples")));
        Assert.All(ApiDocument.Root.Fields("components", "schemas"), schema => Assert.Empty(
            schema.Value.Items("examples").SelectMany(example => ApiDocument.Errors(schema.Value, example))));
    }

    private static string Errors(string method, string path, string? body, int status, string answer, string header = "Date")
    {
        var headers = new Dictionary<string, string> { ["Content-Type"] = "application/json", [header] = "" };
        var request = new Request(method, "/v1/ledgers/" + path, body);
        return string.Join('\n', DocumentCheck.Errors(new Answer(request, status, headers, Encoding.UTF8.GetBytes(answer))));
    }
}
