using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>Runs the curl examples of docs/reference/api in bash, and compares the responses with those shown.</summary>
[Collection(nameof(ReferenceTests))]
[Trait("Tier", "Thorough")]
public sealed partial class ApiExampleTests
{
    private const string Key = "synod_the-first-key-of-the-examples";
    private const string Receiver = "http://127.0.0.1:8080";

    private static readonly string Folder = Checkout.PathOf("docs/reference/api");

    public static TheoryData<string> Pages => [.. new DirectoryInfo(Folder).GetFiles("*.md").Select(file => file.Name)];

    [TheoryIf(Has.Linux)]
    [MemberData(nameof(Pages))]
    public async Task The_examples_return_the_responses_shown(string page)
    {
        using var scratch = new Scratch();
        await using var server = await RunningServer.StartAsync(new ServerOptions(scratch.Data, "http://127.0.0.1:0")
        {
            AllowsPrivateWebhooks = true,
            FirstKey = page == "keys.md" ? Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Key))) : null,
        });
        if (page is not ("README.md" or "keys.md"))
        {
            await RunAsync("README.md", server);
        }

        await RunAsync(page, server);
    }

    [Theory]
    [InlineData("""{"a": "x…"}""", """{"a": "xyz", "b": 1}""", true)]
    [InlineData("""{"a": "x…"}""", """{"a": "yx"}""", false)]
    [InlineData("""{"a": "1"}""", """{"a": 1}""", false)]
    [InlineData("""{"a": null}""", "{}", false)]
    [InlineData("[1]", "[1, 2]", false)]
    public void A_response_shown_may_only_omit_fields_and_abbreviate_strings(string shown, string actual, bool matches) =>
        Assert.Equal(matches, Matches(JsonNode.Parse(shown), JsonNode.Parse(actual)));

    private static async Task RunAsync(string page, RunningServer server)
    {
        // A webhook of an example must not reach another program on this machine.
        var text = (await File.ReadAllTextAsync(Path.Combine(Folder, page))).ReplaceLineEndings("\n")
            .Replace(Receiver, server.Url, StringComparison.Ordinal);
        var examples = Example().Matches(text);
        Assert.NotEmpty(examples);
        Assert.Equal(text.AsSpan().Count("curl "), examples.Count);
        foreach (var example in examples.Select(match => match.Groups))
        {
            var script = "curl() { command curl -q --silent --show-error --include --noproxy '*' \"$@\"; }\n" + example["command"];
            var response = await Tool.RunAsync(new ProcessStartInfo("bash", ["-euc", script])
            {
                Environment = { ["SYNOD_SERVER"] = server.Url, ["SYNOD_API_KEY"] = Key },
                StandardOutputEncoding = Encoding.UTF8,
            });
            Assert.True(IsShown(example["response"].Value, response.ReplaceLineEndings("\n")), $"{page}: {example[0]}\n{response}");
        }
    }

    private static bool IsShown(string shown, string actual) =>
        shown.Split("\n\n", 2) is [var shownHead, var shownBody] && actual.Split("\n\n", 2) is [var head, var body]
        && shownHead.Split('\n').All(line => head.Split('\n').Any(header => Abbreviates(line, header)))
        && (shownBody.StartsWith('{') ? Matches(JsonNode.Parse(shownBody), JsonNode.Parse(body)) : Abbreviates(shownBody, body));

    private static bool Matches(JsonNode? shown, JsonNode? actual) => (shown, actual) switch
    {
        (JsonObject some, JsonObject all) => some.All(field => all.ContainsKey(field.Key) && Matches(field.Value, all[field.Key])),
        (JsonArray left, JsonArray right) => left.Count == right.Count && left.Zip(right).All(pair => Matches(pair.First, pair.Second)),
        (JsonValue left, JsonValue right) => left.GetValueKind() == right.GetValueKind() && Abbreviates($"{left}", $"{right}"),
        _ => shown is null && actual is null,
    };

    private static bool Abbreviates(string shown, string actual) =>
        Regex.IsMatch(actual, $"^{string.Join(".+", shown.Split('…').Select(Regex.Escape))}$", RegexOptions.Singleline);

    [GeneratedRegex(@"```sh\n(?<command>[^`]+)```\n\n```http\n(?<response>[^`]+)\n```")]
    private static partial Regex Example();
}
