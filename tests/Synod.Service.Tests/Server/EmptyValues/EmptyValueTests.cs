using System.Text.Json.Nodes;

namespace Synod.Server.Tests;

/// <summary>Sends null, {}, [], "" and 0 in place of every field of every write of the OpenAPI document.</summary>
public sealed class EmptyValueTests
{
    private const string AsOmitted = "the effect of the request without the field";

    // An amount is a string, so "0" is its zero.
    private static readonly string[] Values = ["null", "{}", "[]", "\"\"", "0", "\"0\""];

    // The empty values that the docs give a meaning: the end of the field's path, the value, and a part of its effect. The first match
    // counts. Null is listed only for a response's model that a request reuses: elsewhere the document says where it means "omitted".
    private static readonly (string Field, string Value, string Effect)[] Meanings =
    [
        ("ChangeAccount.metadata", "{}", "\"metadata\":{},\"metadataSalt\":null"),
        (".metadata", "{}", AsOmitted),
        (".reference", "\"\"", AsOmitted),
        (".pending", "{}", "\"status\":\"pending\""),
        (".revision", "0", AsOmitted),
        ("SetChart.rules", "[]", "\"rules\":[]"),
        (".declare.version", "0", "\"version\":0"),
        (".declare.replaces", "[]", AsOmitted),
        (".declare.replaces", "null", AsOmitted),
        (".declare.allowsEdits", "null", AsOmitted),
        (".debitLimits", "[]", AsOmitted),
        (".removeLimits", "[]", AsOmitted),
        (".capsIncoming", "null", AsOmitted),
        (".warnAtPercents", "[]", AsOmitted),
        (".prefix", "\"\"", AsOmitted),
        (".kinds", "[]", AsOmitted),
        ("ImportKeys.changes", "[]", ""),
        (".overdraft", "\"0\"", "\"overdraft\":\"0\""),
        (".debitLimits[0].amount", "\"0\"", "\"amount\":\"0\""),
        ("SettleTransaction.price", "\"0\"", "\"status\":\"voided\""),
        ("SettleTransaction.amounts[0]", "\"0\"", "\"status\":\"voided\""),
        (".extra", "\"0\"", "\"extra\":\"0\""),
        (".atLeast", "\"0\"", "\"atLeast\":\"0\""),
        (".crosses", "\"0\"", "\"crosses\":\"0\""),
    ];

    public static TheoryData<string> Operations => [.. DocumentedWrites.ById.Keys];

    [Theory]
    [MemberData(nameof(Operations))]
    public void The_samples_have_every_field(string operation)
    {
        var bodies = WriteSamples.All.Where(sample => sample.Operation == operation).Select(Parse).ToArray();

        Assert.All(DocumentedWrites.ById[operation].Fields.Keys, field => Assert.Contains(bodies, body => Find(body, field) is not null));
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task An_empty_value_is_refused_or_has_its_documented_effect_and_never_moves_more()
    {
        using var scratch = new Scratch();
        await using var provider = await TokenProvider.StartAsync();
        var options = new ServerOptions(scratch.Data, "http://127.0.0.1:0")
        {
            Issuer = provider.Issuer,
            Audience = TokenProvider.Audience,
            PermissionsClaim = "scope",
            AllowsPrivateWebhooks = true,
        };
        await using var server = await SynodServer.StartAsync(options, TextWriter.Null, default);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        http.DefaultRequestHeaders.Authorization = new("Bearer", provider.Token("admin", "administer"));
        var ledger = new SampleLedger(http);
        var faults = new List<string>();

        foreach (var sample in WriteSamples.All)
        {
            faults.AddRange(await FindFaultsAsync(ledger, sample).ToListAsync());
        }

        Assert.True(faults is [], string.Join('\n', faults));
        await server.StopAsync();
    }

    private static async IAsyncEnumerable<string> FindFaultsAsync(SampleLedger ledger, WriteSample sample)
    {
        var original = await ledger.SendAsync(sample, sample.Body);
        if (original.Status >= 300 && !sample.NeedsMembers)
        {
            yield return $"The sample {sample.Body} fails: {original.Effect}";
            yield break;
        }

        var fields = DocumentedWrites.ById[sample.Operation].Fields.Where(field => Find(Parse(sample), field.Key) is not null);
        foreach (var (field, value, allowsNull) in fields.SelectMany(_ => Values, (field, value) => (field.Key, value, field.Value)))
        {
            // In a field of text, "0" is an ordinary value.
            if (value == "\"0\"" && !Find(Parse(sample), field)!.ToString().All(char.IsAsciiDigit))
            {
                continue;
            }

            var outcome = await ledger.SendAsync(sample, With(sample, field, value));
            var meaning = value == "null" && allowsNull ? AsOmitted : MeaningOf(sample.Operation + field, value);
            var fits = await FitsAsync(outcome, meaning, () => ledger.SendAsync(sample, With(sample, field, null)));
            if (!fits || outcome.Moved > original.Moved)
            {
                yield return $"{sample.Operation}{field} = {value} moved {outcome.Moved} for {original.Moved}: {outcome}";
            }
        }
    }

    private static async Task<bool> FitsAsync(WriteOutcome outcome, string? meaning, Func<Task<WriteOutcome>> omit)
    {
        if (outcome.IsRefused || outcome.Status >= 500 || meaning is null)
        {
            return outcome.IsRefused;
        }

        return meaning == AsOmitted ? outcome == await omit() : outcome.Effect.Contains(meaning, StringComparison.Ordinal);
    }

    private static string? MeaningOf(string field, string value) =>
        Meanings.FirstOrDefault(known => known.Value == value && field.EndsWith(known.Field, StringComparison.Ordinal)).Effect;

    private static JsonNode Parse(WriteSample sample) => JsonNode.Parse(sample.Body.Replace('\'', '"'))!;

    private static JsonNode? Find(JsonNode body, string field) =>
        field.Replace("[0]", ".0", StringComparison.Ordinal).Split('.')[1..].Aggregate((JsonNode?)body, (node, step) => node switch
        {
            JsonArray items => items.FirstOrDefault(),
            JsonObject members => members[step],
            _ => null,
        });

    /// <summary>The sample's body with another value in a field; without the field if the value is null.</summary>
    private static string With(WriteSample sample, string field, string? value)
    {
        var body = Parse(sample);
        var old = Find(body, field)!;
        if (value is null)
        {
            old.Parent!.AsObject().Remove(old.GetPropertyName());
        }
        else if (old.Parent is JsonArray items)
        {
            items[0] = JsonNode.Parse(value);
        }
        else
        {
            old.Parent![old.GetPropertyName()] = JsonNode.Parse(value);
        }

        return body.ToJsonString();
    }
}
