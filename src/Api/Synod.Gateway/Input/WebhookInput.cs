using System.Numerics;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads the JSON bodies of requests about webhooks (docs/guides/webhooks.md).</summary>
internal static class WebhookInput
{
    private const string After = "'after' must be the cursor of an event of this ledger, or 'start'";
    private static readonly string Kinds =
        $"The kinds must be an array of {string.Join(", ", WireNames.EventNames.Select(known => known.Name))}";
    private static readonly FieldType<string?> Url = FieldTypes.Text(text => text.Length > 0, "The URL must be a string");
    private static readonly FieldType<string?> Prefix = FieldTypes.Text(
        text => text.Length == 0 || AccountId.TryParse(text, out _), "A prefix must be the beginning of an account id", Patterns.Prefix);

    private static readonly FieldType<IReadOnlyList<ulong>?> Cursor = new(JsonKind.String, After, (ref json, ref fields, at, body) =>
        fields.Read<IReadOnlyList<ulong>>(ref json, at, (text, out positions) => TryParse(text, body.Cursors!, out positions), After));

    public static readonly FieldTable<Draft> Creation = new FieldTable<Draft>("A webhook to create.")
        .Required("url", Url, (hook, url) => hook with { Url = url }, "Where events are posted; https.")
        .Optional("prefix", Prefix, (hook, prefix) => hook with { Prefix = prefix },
            "Only events about an account whose id begins with this.")
        .Optional("kinds", FieldTypes.ArrayOf(FieldTypes.AnyText, ReadKind, Kinds), (hook, kinds) => hook with { Kinds = kinds },
            "Only events of these kinds; all but `metadata-changed` and `limit-warning` if there are none.")
        .Optional("receipts", FieldTypes.Flag, (hook, flag) => hook with { Receipts = flag },
            "True if the events of transactions carry their receipts.")
        .Optional("balances", FieldTypes.Flag, (hook, flag) => hook with { Balances = flag },
            "True if events have the balances of their shard's accounts. Other shards then report theirs as synod.committed.")
        .Optional("crosses", FieldTypes.Parsed<BigInteger>(FieldRules.TryParseCrosses, FieldRules.Crosses, Patterns.Signed),
            (hook, limit) => hook with { Crosses = limit },
            "Only events in which the balance of an account with the prefix crosses this threshold, in minor units. Implies balances.");

    public static readonly FieldTable<Draft> Change = new FieldTable<Draft>("A change of a webhook.")
        .Required("url", Url, (hook, url) => hook with { Url = url }, "Where events are posted from now on; https.");

    public static readonly FieldTable<IReadOnlyList<ulong>?> Replay =
        new FieldTable<IReadOnlyList<ulong>?>("The point from which a webhook resends its events.")
            .Optional("after", Cursor, (_, positions) => positions,
                "The cursor of an event, to continue after it, or start. Without it, where the webhook stopped.");

    /// <summary>Reads a webhook.</summary>
    public static Webhook Read(ref Utf8JsonReader json, InputErrors errors, string name, bool allowsPrivate)
    {
        var hook = ReadDraft(ref json, errors, Creation, allowsPrivate);
        var kinds = hook.Kinds is null or [] ? EventKinds.All : hook.Kinds.Aggregate((all, kind) => all | kind);
        var filter = new EventFilter(hook.Prefix ?? "", kinds).WithBalances(hook.Balances, hook.Crosses);
        return new Webhook(name, hook.Url ?? "", filter, hook.Receipts);
    }

    /// <summary>Reads a webhook's new address.</summary>
    public static string ReadChange(ref Utf8JsonReader json, InputErrors errors, bool allowsPrivate) =>
        ReadDraft(ref json, errors, Change, allowsPrivate).Url ?? "";

    /// <summary>Reads the position in each shard from which events are sent again; null to continue where the webhook stopped.</summary>
    public static IReadOnlyList<ulong>? ReadReplay(ref Utf8JsonReader json, InputErrors errors, ListCursor cursors) =>
        Replay.Read(ref json, errors, defaults: null, new(Cursors: cursors));

    /// <summary>Reads the cursor of an event, or <c>start</c>; false if the text is neither.</summary>
    private static bool TryParse(string? text, ListCursor cursors, out IReadOnlyList<ulong> positions)
    {
        positions = [];
        if (text == "start")
        {
            return true;
        }

        var read = cursors.ReadPositions(text ?? "");
        positions = read ?? [];
        return read is not null;
    }

    private static Draft ReadDraft(ref Utf8JsonReader json, InputErrors errors, FieldTable<Draft> table, bool allowsPrivate)
    {
        var hook = default(Draft);
        if (table.TryRead(ref json, errors, ref hook, out var fields)
            && hook.Url is not null && WebhookTargets.ProblemOf(hook.Url, allowsPrivate) is { } problem)
        {
            fields.Refuse("url", problem);
        }

        return hook;
    }

    private static EventKinds ReadKind(ref Utf8JsonReader json, InputErrors errors)
    {
        var kind = WireNames.EventKindOf(StrictJson.TextOrNull(ref json));
        if (kind == EventKinds.None)
        {
            errors.Add(Kinds + ".");
            json.Skip();
        }

        return kind;
    }

    public readonly record struct Draft(
        string? Url, string? Prefix, List<EventKinds>? Kinds, bool Receipts, bool Balances, BigInteger? Crosses);
}
