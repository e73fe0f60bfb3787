using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Synod.Client;
using Synod.Gateway;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary><c>synod chart</c>: set, show, release.</summary>
internal static class ChartCommands
{
    public static Command Build(CommonOptions options)
    {
        var file = Parsed.Argument(
            "FILE", "A JSON file with the chart, such as the edited output of 'chart show --json'.", Parsed.FileName);
        return new("chart", "Manage the chart of accounts: the rules for opening accounts and for transfers between them.")
        {
            options.Online(new Command("set", "Set the chart of accounts.") { file, options.Ledger }).Does(options, async session =>
            {
                var chart = Read(session.Get(file));
                Show(session, await session.Client.SetChartAsync(session.Ledger, chart.Rules, chart.Revision, session.Cancel));
            }),
            options.Online(new Command("show", "Show the chart of accounts.") { options.Ledger })
                .Does(options, async session => Show(session, await session.Client.ReadChartAsync(session.Ledger, session.Cancel))),
            options.Online(new Command("release", "Allow edits of a chart that no application declares any longer.") { options.Ledger })
                .Does(options, ReleaseAsync),
        };
    }

    private static async Task ReleaseAsync(CommandSession session)
    {
        var chart = await session.Client.ReadChartAsync(session.Ledger, session.Cancel);
        Show(session, await session.Client.DeclareChartAsync(session.Ledger, chart.Rules, chart.Revision, null, session.Cancel));
    }

    private static ChartFile Read(string path)
    {
        var text = InputFile.ReadAllText(path);
        var mistakes = MistakesIn(text).ToArray();

        // The serializer would give a limit without an amount or a period a default, and accept a period that it does not know.
        if (mistakes.Any(mistake => mistake.Contains(".debitLimits", StringComparison.Ordinal)))
        {
            throw CliException.Usage(Describe(mistakes));
        }

        try
        {
            return JsonSerializer.Deserialize(text, ChartJson.Default.ChartFile) ?? throw new JsonException("It is null.");
        }
        catch (JsonException exception)
        {
            throw CliException.Usage(Describe(mistakes.DefaultIfEmpty($"{exception.Path}: Leave this field out.")), exception);
        }

        string Describe(IEnumerable<string> lines) => $"{path} is not a valid chart of accounts:\n  {string.Join("\n  ", lines)}";
    }

    // In the words of the API. Unlike a request, a file may have all fields of an answer.
    private static IEnumerable<string> MistakesIn(string text)
    {
        var errors = new InputErrors();
        StrictJson.Read(Encoding.UTF8.GetBytes(text), errors, ChartInput.Read);
        return errors.ToList().Where(error => error.Path is not ("$.complete" or "$.warnings" or "$.declaration"))
            .Select(error => $"{error.Path}: {error.Message}");
    }

    private static void Show(CommandSession session, ChartDetails chart)
    {
        session.Output.Result(chart, SynodJson.Default.ChartDetails, console =>
        {
            console.WriteFields(
                ("revision", $"{chart.Revision}"), ("complete", chart.Complete ? null : "no: set the same rules again"),
                ("declared", chart.Declaration is { } declaration ? Describe(declaration) : null),
                ("rules", chart.Rules.Count == 0 ? "none: everything is allowed" : null));
            if (chart.Rules.Count > 0)
            {
                string[] columns = ["accounts", "asset", "side", ">overdraft", "with", "debit limits"];
                var shown = chart.Rules.Any(rule => rule.DebitLimits is not null) ? Range.All : ..^1;
                console.WriteTable(columns[shown], chart.Rules.Select(rule => new[]
                {
                    rule.Accounts, rule.Asset?.Value ?? "any", rule.NormalSide is { } side ? Texts.Side(side) : "", $"{rule.Overdraft}",
                    string.Join(' ', rule.With ?? ["any"]), LimitsOf(rule),
                }[shown]));
            }
        });
        foreach (var warning in chart.Warnings ?? [])
        {
            session.Output.Note("Warning: " + warning);
        }
    }

    private static string Describe(ChartDeclaration declaration) =>
        $"version {declaration.Version}, edits {(declaration.AllowsEdits ? "allowed" : "refused")}";

    private static string LimitsOf(ChartRule rule) => rule is { Asset: { } asset, DebitLimits: { } limits }
        ? string.Join(' ', limits.Select(limit => TypedLimit.TextOf(limit, asset)))
        : "";
}

internal sealed record ChartFile(
    IReadOnlyList<ChartRule> Rules, int? Revision = null, bool? Complete = null, string[]? Warnings = null,
    JsonElement? Declaration = null);

// Strict, since a misspelt field would allow more than was meant.
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ChartFile))]
internal sealed partial class ChartJson : JsonSerializerContext;
