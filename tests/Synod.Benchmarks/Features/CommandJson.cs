using System.Text.Json.Nodes;
using Synod.Ledger;

namespace Synod.Benchmarks.Features;

/// <summary>The JSON of commands, with the properties that the rows use.</summary>
internal static class CommandJson
{
    public static JsonObject Batch(IEnumerable<Command> commands, bool atomic, bool preview) => new()
    {
        ["items"] = new JsonArray([.. commands.Select(Item)]),
        ["atomic"] = atomic,
        ["preview"] = preview,
    };

    public static JsonObject Of(OpenAccount open) => new()
    {
        ["id"] = $"{open.Id}",
        ["asset"] = $"{open.Asset}",
        ["overdraft"] = "unlimited",
        ["metadata"] = Of(open.Metadata),
    };

    public static JsonObject Of(SubmitTransaction submit)
    {
        var json = new JsonObject { ["id"] = $"{submit.Id}", ["transfers"] = new JsonArray([.. submit.Transfers.Select(Of)]) };
        if (submit.Pending is { } pending)
        {
            json["pending"] = pending.PostAt is { } postAt
                ? new JsonObject { ["postAt"] = $"{postAt}" }
                : new JsonObject { ["timeout"] = pending.TimeoutSeconds };
        }

        foreach (var (transfer, expiry) in submit.Expiries ?? [])
        {
            json["transfers"]![transfer]!["expiresAt"] = $"{expiry}";
        }

        if (submit.EffectiveAt is { } effectiveAt)
        {
            json["effectiveAt"] = $"{effectiveAt}";
        }

        if (!submit.Metadata.IsEmpty)
        {
            json["metadata"] = Of(submit.Metadata);
            json["reference"] = submit.Reference.Value;
        }

        return json;
    }

    private static JsonObject Of(Transfer transfer) =>
        new() { ["debit"] = $"{transfer.Debit}", ["credit"] = $"{transfer.Credit}", ["amount"] = $"{transfer.Amount}" };

    private static JsonObject Of(Metadata metadata) =>
        new(metadata.Pairs.Select(pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)));

    private static JsonObject Item(Command command) => command switch
    {
        OpenAccount open => new() { ["open"] = Of(open) },
        SubmitTransaction submit => new() { ["submit"] = Of(submit) },
        PostPending post => new() { ["post"] = new JsonObject { ["transaction"] = $"{post.Id}" } },
        VoidPending release => new() { ["void"] = new JsonObject { ["transaction"] = $"{release.Id}" } },
        CapturePending capture => new()
        {
            ["post"] = new JsonObject
            {
                ["transaction"] = $"{capture.Reservation}",
                ["id"] = $"{capture.Id}",
                ["amounts"] = new JsonArray($"{capture.Amounts![0]}"),
            },
        },
        ReverseTransaction reverse => new()
        {
            ["reverse"] = new JsonObject { ["transaction"] = $"{reverse.Reverses}", ["id"] = $"{reverse.Id}" },
        },
        _ => throw new ArgumentException($"No row sends {command.GetType().Name} in a batch.", nameof(command)),
    };
}
