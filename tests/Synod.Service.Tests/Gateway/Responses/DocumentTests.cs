using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/errors.md, the OpenAPI document and the code say the same.</summary>
public sealed partial class DocumentTests : IAsyncLifetime
{
    private readonly string _errors = File.ReadAllText(Checkout.PathOf("docs/reference/api/errors.md"));
    private JsonElement _document;

    public async Task InitializeAsync()
    {
        await using var host = await GatewayHost.StartAsync();
        _document = await (await host.Client.GetAsync("/openapi/v1.json")).JsonAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public void It_is_openapi_3_1_whose_references_lead_somewhere()
    {
        Assert.StartsWith("3.1.", _document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        foreach (Match match in ReferencePattern().Matches(_document.GetRawText()))
        {
            var target = match.Groups[1].Value.Split('/').Aggregate(_document, (node, name) => node.GetProperty(name));
            Assert.Equal(JsonValueKind.Object, target.ValueKind);
        }
    }

    [Fact]
    public void Every_operation_is_described()
    {
        var ids = new HashSet<string>();
        foreach (var (_, path, operation) in Operations())
        {
            Assert.True(ids.Add(operation.GetProperty("operationId").GetString()!));
            Assert.NotEmpty(operation.GetProperty("summary").GetString()!);
            Assert.NotEmpty(operation.GetProperty("tags").EnumerateArray());
            var names = operation.TryGetProperty("parameters", out var parameters)
                ? parameters.EnumerateArray().Where(p => p.GetProperty("in").GetString() == "path")
                    .Select(p => "{" + p.GetProperty("name").GetString() + "}")
                : [];
            Assert.Equal(PlaceholderPattern().Matches(path).Select(m => m.Value), names);
            foreach (var response in operation.GetProperty("responses").EnumerateObject())
            {
                var hasBody = response.Value.TryGetProperty("content", out var content);
                Assert.Equal(response.Name != "304", hasBody);
                Assert.Equal(int.Parse(response.Name, null) >= 400, hasBody && content.TryGetProperty("application/problem+json", out _));
            }
        }
    }

    [Fact]
    public void Every_problem_of_the_page_is_in_the_code_and_no_other()
    {
        var page = ProblemRowPattern().Matches(_errors)
            .SelectMany(row => WordPattern().Matches(row.Groups[2].Value)
                .Select(word => (int.Parse(row.Groups[1].Value, null), word.Groups[1].Value)))
            .ToList();
        Assert.Equal(page.Order(), ProblemType.All.Select(type => (type.Status, type.Name)).Order());
        Assert.Equal(page.Count, page.Distinct().Count());

        var urns = _document.GetProperty("components").GetProperty("schemas").GetProperty("Problem")
            .GetProperty("properties").GetProperty("type").GetProperty("enum").EnumerateArray().Select(e => e.GetString());
        Assert.Equal(ProblemType.All.Select(type => type.Urn).Distinct().Order(StringComparer.Ordinal), urns.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_problem_has_a_constant_in_the_client_and_no_other()
    {
        var expected = ProblemType.All.Select(type => (PascalCase(type.Name), type.Name)).Distinct();
        var constants = typeof(Client.ProblemCodes).GetFields().Select(field => (field.Name, (string)field.GetRawConstantValue()!));

        Assert.Equal(expected.Order(), constants.Order());

        static string PascalCase(string code) => string.Concat(code.Split('-').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
    }

    [Fact]
    public void Every_problem_is_some_operations()
    {
        // These two come from routing, before there is an operation.
        var expected = ProblemType.All.Except([ProblemType.NotFound, ProblemType.MethodNotAllowed]);
        var described = Operations()
            .SelectMany(o => o.Operation.GetProperty("responses").EnumerateObject())
            .Where(response => int.Parse(response.Name, null) >= 400)
            .SelectMany(response => response.Value.GetProperty("description").GetString()!.Split(", ")
                .Select(name => (int.Parse(response.Name, null), name)))
            .ToHashSet();
        Assert.All(expected, type => Assert.Contains((type.Status, type.Name), described));
    }

    [Theory]
    [InlineData("Account", "id", true, "string " + Patterns.Id)]
    [InlineData("Account", "metadata", true, "null object")]
    [InlineData("Account", "status", true, "string open frozen closed")]
    [InlineData("Balance", "opening", false, "null string signed-amount " + Patterns.Sum)]
    [InlineData("Block", "timestamp", true, "string date-time")]
    [InlineData("Caller", "kind", true, "string key token anyone user")]
    [InlineData("Erasure", "followers", false, "null array")]
    [InlineData("Event", "subject", true, "string " + Patterns.Id)]
    [InlineData("Resolution", "kind", true, "string posted voided expired")]
    [InlineData("Resolution", "transfers", true, "array")]
    [InlineData("Statement", "debits", false, "null string amount " + Patterns.Amount)]
    [InlineData("Status", "mending", false, "array")]
    [InlineData("Transaction", "effectiveAt", true, "null string date-time")]
    [InlineData("Transaction", "height", true, "integer int64")]
    [InlineData("TransactionRequest", "effectiveAt", false, "null string ledger-time")]
    [InlineData("Transfer", "amount", true, "string amount " + Patterns.Amount)]
    public void A_member_has_the_type_that_is_written(string name, string member, bool isRequired, string words)
    {
        var schema = _document.GetProperty("components").GetProperty("schemas").GetProperty(name);
        var property = schema.GetProperty("properties").GetProperty(member);

        Assert.Equal(words.Split(' '), WordsOf("type").Concat(WordsOf("format")).Concat(WordsOf("pattern")).Concat(WordsOf("enum")));
        Assert.Equal(isRequired, schema.GetProperty("required").EnumerateArray().Any(required => required.ValueEquals(member)));

        IEnumerable<string> WordsOf(string keyword) => !property.TryGetProperty(keyword, out var value) ? []
            : value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().Select(word => word.ToString())
            : [value.ToString()];
    }

    [Fact]
    public void The_comments_of_the_client_describe_the_answers_and_name_no_dotnet_type()
    {
        var account = _document.GetProperty("components").GetProperty("schemas").GetProperty("Account").GetProperty("properties");

        Assert.All(account.EnumerateObject(), member => Assert.EndsWith(
            ".", member.Value.GetProperty("description").GetString(), StringComparison.Ordinal));
        Assert.DoesNotContain("cref=", _document.GetRawText(), StringComparison.Ordinal);
    }

    private IEnumerable<(string Method, string Path, JsonElement Operation)> Operations() =>
        from path in _document.GetProperty("paths").EnumerateObject()
        from operation in path.Value.EnumerateObject()
        select (operation.Name.ToUpperInvariant(), path.Name, operation.Value);

    [GeneratedRegex("\"\\$ref\": ?\"#/([^\"]+)\"")]
    private static partial Regex ReferencePattern();

    [GeneratedRegex(@"\{[a-z]+\}")]
    private static partial Regex PlaceholderPattern();

    [GeneratedRegex(@"^\| ([45][0-9][0-9]) \| ((?:`[a-z-]+` ?)+)\|", RegexOptions.Multiline)]
    private static partial Regex ProblemRowPattern();

    [GeneratedRegex("`([a-z-]+)`")]
    private static partial Regex WordPattern();
}
