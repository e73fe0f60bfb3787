using System.Numerics;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>Reads the JSON bodies of requests about webhooks (docs/guides/webhooks.md).</summary>
internal static class WebhookInput
{
    private const string After = "After is the cursor of an event of this ledger, or start";
    private const string Address = "An address is a string";
    private const int Url = 0;
    private static readonly FieldNames ChangeNames = new("url");
    private static readonly FieldNames WebhookNames = new("url", "prefix", "kinds", "receipts", "balances", "crosses");
    private static readonly FieldNames ReplayNames = new("after");
    private static readonly string Kinds = $"Kinds is an array of {string.Join(", ", WireNames.EventNames.Select(known => known.Name))}";

    /// <summary>Reads a webhook.</summary>
    public static Webhook Read(ref Utf8JsonReader json, InputErrors errors, string name, bool allowsPrivate)
    {
        const int Prefix = 1;
        const int KindsField = 2;
        const int Receipts = 3;
        const int Balances = 4;
        var fields = new JsonFields(WebhookNames, errors);
        var (url, prefix, kinds, receipts, balances, crosses) = ("", "", EventKinds.None, false, false, (BigInteger?)null);
        if (!fields.Enter(ref json))
        {
            return new Webhook(name, url, new EventFilter(prefix, kinds), receipts);
        }

        while (fields.TryNext(ref json, out var field))
        {
            switch (field)
            {
                case Url:
                    url = fields.Read<string>(ref json, field, TryParseText, Address) ?? "";
                    break;
                case Prefix:
                    prefix = fields.Read<string>(ref json, field, TryParsePrefix, "A prefix is the beginning of an account id") ?? "";
                    break;
                case KindsField:
                    kinds = ReadKinds(ref json, ref fields, field, errors);
                    break;
                case Receipts:
                    receipts = fields.Flag(ref json, field);
                    break;
                case Balances:
                    balances = fields.Flag(ref json, field);
                    break;
                default:
                    crosses = fields.Read<BigInteger>(ref json, field, FieldRules.TryParseCrosses, FieldRules.Crosses);
                    break;
            }
        }

        CheckUrl(ref fields, url, allowsPrivate);
        var filter = new EventFilter(prefix, kinds == EventKinds.None ? EventKinds.All : kinds);
        return new Webhook(name, url, filter.WithBalances(balances, crosses), receipts);
    }

    /// <summary>Reads a webhook's new address.</summary>
    public static string ReadChange(ref Utf8JsonReader json, InputErrors errors, bool allowsPrivate)
    {
        var fields = new JsonFields(ChangeNames, errors);
        var url = "";
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                url = fields.Read<string>(ref json, field, TryParseText, Address) ?? "";
            }

            CheckUrl(ref fields, url, allowsPrivate);
        }

        return url;
    }

    /// <summary>Reads the position in each shard from which events are sent again; null to continue where the webhook stopped.</summary>
    public static IReadOnlyList<ulong>? ReadReplay(ref Utf8JsonReader json, InputErrors errors, ListCursor cursors)
    {
        var fields = new JsonFields(ReplayNames, errors);
        IReadOnlyList<ulong>? from = null;
        if (fields.Enter(ref json))
        {
            while (fields.TryNext(ref json, out var field))
            {
                from = fields.Read<IReadOnlyList<ulong>>(
                    ref json, field, (string? text, out IReadOnlyList<ulong> value) => TryParse(text, cursors, out value), After);
            }
        }

        return from;
    }

    /// <summary>Reads the cursor of an event, or <c>start</c>; false if the text is neither.</summary>
    public static bool TryParse(string? text, ListCursor cursors, out IReadOnlyList<ulong> positions)
    {
        positions = [];
        if (text == "start")
        {
            return true;
        }

        var isCursor = cursors.TryRead(text ?? "", out var place);
        positions = isCursor ? ListCursor.PositionsOf(place) : positions;
        return isCursor;
    }

    private static void CheckUrl(ref JsonFields fields, string url, bool allowsPrivate)
    {
        fields.Require(Url, Address);
        if (fields.IsGood(Url) && WebhookTargets.ProblemOf(url, allowsPrivate) is { } problem)
        {
            fields.Refuse(Url, problem);
        }
    }

    private static bool TryParseText(string? text, out string value) => (value = text ?? "").Length > 0;

    private static bool TryParsePrefix(string? text, out string value) =>
        (value = text ?? "").Length == 0 || AccountId.TryParse(text, out _);

    private static EventKinds ReadKinds(ref Utf8JsonReader json, ref JsonFields fields, int field, InputErrors errors)
    {
        using var place = fields.At(field);
        if (json.TokenType != JsonTokenType.StartArray)
        {
            errors.Add($"{Kinds}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return EventKinds.None;
        }

        var kinds = EventKinds.None;
        for (var i = 0; json.Read() && json.TokenType != JsonTokenType.EndArray; i++)
        {
            using var item = errors.At(i);
            var kind = json.TokenType == JsonTokenType.String ? WireNames.EventKindOf(json.GetString()) : EventKinds.None;
            if (kind == EventKinds.None)
            {
                errors.Add(Kinds + ".");
                json.Skip();
            }

            kinds |= kind;
        }

        return kinds;
    }
}
