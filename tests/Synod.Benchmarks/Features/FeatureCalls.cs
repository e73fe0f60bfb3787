using System.Net;
using System.Text.Json.Nodes;
using Synod.Client;
using Synod.Runtime;

namespace Synod.Benchmarks.Features;

/// <summary>Makes the calls of rows, and checks their outcomes, so that no failure is timed as a success.</summary>
internal static class FeatureCalls
{
    private const int CliRefused = 1;

    /// <summary>Builds a call's request, and returns the function that makes the call.</summary>
    public static Func<Task> Prepare(Feature feature, Way way, Turn turn)
    {
        var request = way == Way.Http ? feature.Http!(turn) : null;
        return async () =>
        {
            var refusal = way switch
            {
                Way.Http => await SendAsync(turn.Service.Http, request!),
                Way.Client => await FindRefusalAsync(feature.Client!(turn)),
                Way.Grain => await FindRefusalAsync(feature.Grain!(turn)),
                _ => await TryRunAsync(turn, feature.Cli!(turn), feature.CliLines),
            };
            if (feature.IsRefused != refusal is not null)
            {
                throw new BenchmarkException(refusal ?? "The call succeeded, and should be refused.");
            }

            await (feature.Until?.Invoke(turn) ?? Task.CompletedTask);
        };
    }

    /// <summary>Runs a command that must succeed.</summary>
    public static async Task RunAsync(this Turn turn, string arguments)
    {
        if (await TryRunAsync(turn, arguments, lines: null) is { } refusal)
        {
            throw new BenchmarkException(refusal);
        }
    }

    // Returns the refusal; null for a success.
    private static async Task<string?> SendAsync(HttpClient http, ApiCall call)
    {
        var (path, items) = (call.Path, 0);
        while (true)
        {
            using var request = new HttpRequestMessage(call.Method, path) { Content = call.Body };
            using var response = await http.SendAsync(request);
            var body = await response.Content.ReadAsStringAsync();
            if (response.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.NotFound or HttpStatusCode.Conflict
                or HttpStatusCode.Gone)
            {
                return $"{(int)response.StatusCode} {body}";
            }

            if (!response.IsSuccessStatusCode)
            {
                throw new BenchmarkException($"{(int)response.StatusCode} {body}");
            }

            if (!call.IsList)
            {
                var problem = body.IndexOf("\"problem\":{", StringComparison.Ordinal);
                return problem < 0 ? null : body[problem..];
            }

            var page = JsonNode.Parse(body)!.AsObject();
            items += page.Select(property => property.Value).OfType<JsonArray>().First().Count;
            if (items >= Turn.Page || (string?)page["next"] is not { } cursor)
            {
                return items > 0 ? null : "The list is empty.";
            }

            path = $"{call.Path}&cursor={Uri.EscapeDataString(cursor)}";
        }
    }

    // The rows return tasks of many types, so the result is read by reflection.
    private static async Task<string?> FindRefusalAsync(Task call)
    {
        await call;
        return call.GetType().GetProperty(nameof(Task<>.Result)) is { } result ? RefusalIn(result.GetValue(call)) : null;
    }

    private static string? RefusalIn(object? result) => result switch
    {
        null => "Nothing was found.",
        CommandResult.Refused or ItemResult { IsDone: false } => result.ToString(),
        CommandResult.Failed failed => throw new BenchmarkException(failed.Why.Message),
        IEnumerable<object?> items => items.Select(RefusalIn).FirstOrDefault(refusal => refusal is not null),
        _ => null,
    };

    private static async Task<string?> TryRunAsync(Turn turn, string arguments, int? lines)
    {
        var start = ServerProcess.Through([], turn.Service.Cli, arguments.Split(' '));
        start.WorkingDirectory = turn.Service.Files;
        start.Environment["SYNOD_SERVER"] = turn.Service.Url;
        start.Environment["SYNOD_LEDGER"] = $"{turn.Ledger}";
        start.Environment["SYNOD_API_KEY"] = turn.Service.Key;

        // Compiling is part of what a command costs its user.
        start.Environment.Remove(FeaturesCommand.TieredCompilation);
        var hasPrinted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var printed = 0;
        await using var command = ServerProcess.Start(start, _ =>
        {
            if (Interlocked.Increment(ref printed) == lines)
            {
                hasPrinted.SetResult();
            }
        });
        var ended = command.EndAsync();
        if (await Task.WhenAny(ended, hasPrinted.Task) != ended)
        {
            await command.KillAsync();
            return null;
        }

        return await ended switch
        {
            0 => null,
            CliRefused => command.LastLines,
            _ => throw new BenchmarkException(command.LastLines),
        };
    }
}
