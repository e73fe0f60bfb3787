using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Synod.Client;
using Synod.Hosting;

namespace Synod.Cli;

/// <summary><c>synod batch</c>: several requests in one, from a file.</summary>
internal static class BatchCommand
{
    public static Command Build(CommonOptions options)
    {
        var file = Parsed.Argument("FILE", "A JSON file with the batch: {\"items\": [{\"submit\": {…}}, …]}.", Parsed.FileName);
        var atomic = new Option<bool>("--atomic") { Description = "Apply all items or none." };
        var preview = PreviewOption();
        var pastLimits = new Option<bool>("--past-limits")
        {
            Description = "Let every 'submit' and 'reverse' item pass debit limits without counting, as for a correction.",
        };
        var command = new Command("batch", "Send several account and transaction operations in one request.")
        {
            file, options.Ledger, atomic, preview, pastLimits,
        };
        return options.Online(command).Does(options, async session =>
        {
            var request = Read(session.Get(file));
            foreach (var given in new[] { atomic, preview }.Where(session.Get))
            {
                request[given.Name.TrimStart('-')] = true;
            }

            if (session.Get(pastLimits))
            {
                PassLimits(request);
            }

            var results = await session.Client.SubmitBatchJsonAsync(session.Ledger, request, session.Cancel).IncludingFailures();
            return await ShowAsync(session, results);
        });
    }

    /// <summary><c>--preview</c></summary>
    public static Option<bool> PreviewOption() => new("--preview") { Description = "Show the result without changing the ledger." };

    /// <summary>Prints the results, and returns the exit code of the worst.</summary>
    public static async Task<ExitCode> ShowAsync(CommandSession session, IReadOnlyList<ItemResult> results)
    {
        var report = new BatchReport(results.Count(result => !result.IsDone), results);
        var calendar = results.Any(result => result.GrantChanges is not null) ? await session.ShownCalendarAsync() : LedgerCalendar.OfUtc;
        session.Output.Result(
            report, CliJson.Default.BatchReport, console => console.WriteFields([.. results.SelectMany(one => FieldsOf(one, calendar))]));
        return results.Select(result => result.IsDone ? ExitCode.Ok : CommandRunner.CodeOf(result.Status)).Append(ExitCode.Ok).Max();
    }

    private static JsonObject Read(string path)
    {
        try
        {
            // Written once, since a string with half of a surrogate pair fails only then.
            return JsonNode.Parse(InputFile.ReadAllText(path), documentOptions: new() { AllowDuplicateProperties = false })
                is JsonObject request && request.ToJsonString() is not null ? request : throw new JsonException("Expected a JSON object.");
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            throw CliException.Usage($"{path} is not a valid batch: {exception.Message}", exception);
        }
    }

    // Malformed items are left as they are, for the service to name.
    private static void PassLimits(JsonObject request)
    {
        var items = request["items"] as JsonArray ?? [];
        foreach (var item in items.OfType<JsonObject>())
        {
            if ((item["submit"] ?? item["reverse"]) is JsonObject transaction)
            {
                transaction["pastLimits"] = true;
            }
        }
    }

    private static IEnumerable<(string, string?)> FieldsOf(ItemResult result, LedgerCalendar calendar) =>
    [
        (result.Id ?? "", result switch
        {
            { Problem: { } problem } => $"{problem.Code}: {problem.Detail}",
            { Height: null } => "would be accepted",
            _ => $"{(result.Status == 201 ? "done" : "repeated")}: shard {result.Shard}, block {result.Height}, index {result.Index}",
        }),
        .. (result.Transfers ?? []).Select(transfer => ("  transfer", (string?)Texts.Of(transfer, AssetOf(result, transfer)))),
        .. (result.GrantChanges ?? []).Select(change => ("  grant", (string?)Texts.Of(
            change, AssetOf(result, result.Transfers?.ElementAtOrDefault(change.Transfer)), calendar))),
        .. (result.Balances ?? []).Select(one => ("  balance", (string?)
            $"{one.Account} {Texts.Money(one.Balance, one.Asset)}, available {Texts.Money(one.Available, one.Asset)}")),
        .. (result.Lapses ?? []).Select(one => ("  lapses", (string?)
            $"{Texts.Of(new Transfer(one.Account, one.Giver, one.Amount), one.Asset)}, since the grant {one.Transaction} has expired")),
    ];

    private static Asset? AssetOf(ItemResult result, Transfer? transfer) =>
        result.Balances?.FirstOrDefault(one => one.Account == transfer?.Debit || one.Account == transfer?.Credit)?.Asset;
}

/// <summary>The results of a batch, as the API has them.</summary>
internal sealed record BatchReport(int Failed, IReadOnlyList<ItemResult> Results);
