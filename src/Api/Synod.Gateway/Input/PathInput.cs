using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Synod.Gateway;

/// <summary>Reads the names in a path. In them a <c>/</c> is written <c>%2F</c>, and it is decoded once.</summary>
/// <remarks>
/// The server decodes a path except for <c>%2F</c>, so that a slash in a name is not a separator. A <c>%2F</c> in a route's value may thus
/// have been sent as <c>%2F</c> or as <c>%252F</c>, and only the first is a slash. No name has a percent sign, so a path whose raw target
/// contains <c>%25</c> names nothing.
/// </remarks>
internal sealed class PathInput(HttpContext httpContext, InputErrors errors)
{
    /// <summary>The ledger that was read.</summary>
    public LedgerName Named { get; private set; }

    public LedgerName Ledger(string text) =>
        Named = LedgerName.TryParse(text, out var name) ? name : Wrong<LedgerName>("ledger", text, FieldRules.LedgerName);

    public AccountId Account(string text) =>
        AccountId.TryParse(Decode(text), out var id) ? id : Wrong<AccountId>("id", text, FieldRules.AccountId);

    public TransactionId Transaction(string text) =>
        TransactionId.TryParse(Decode(text), out var id) ? id : Wrong<TransactionId>("id", text, FieldRules.TransactionId);

    public string Webhook(string text)
    {
        if (!Runtime.Webhook.IsName(text))
        {
            errors.AddAt("path.id", Runtime.Webhook.NameRule);
        }

        return text;
    }

    public string Key(string text)
    {
        if (!AccessKey.IsName(text))
        {
            errors.AddAt("path.name", AccessKey.NameRule);
        }

        return text;
    }

    public int Shard(string text) => TryParseWhole(text, out var number) && number < ShardKey.MaxShards
        ? (int)number
        : Wrong<int>("shard", text, "A shard number must be 0 to 255");

    public ulong Height(string text) => TryParseWhole(text, out var height) && height > 0
        ? height
        : Wrong<ulong>("height", text, "A height must be a whole number, 1 or more");

    public DateOnly Month(string text) =>
        DateOnly.TryParseExact(text, "yyyy-MM", CultureInfo.InvariantCulture, DateTimeStyles.None, out var month)
            ? month
            : Wrong<DateOnly>("month", text, FieldRules.Month);

    public TilePath Tile(string? text) => TilePath.Parse(Decode(text ?? "")) ?? Wrong<TilePath>("tile", text, TilePath.Rule);

    /// <summary>The timeline that the path names; the first if it names none.</summary>
    public Proofs.Timeline Timeline(string? text) => Proofs.Timeline.FromId(text) is var timeline && timeline.Id == text
        ? timeline
        : Wrong<Proofs.Timeline>("timeline", text, "A timeline must be 8 lower-case hex digits, and not all 0");

    /// <summary>Reads digits without leading zeros: every number has one name.</summary>
    public static bool TryParseWhole(string? text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number)
        && (text![0] != '0' || text.Length == 1);

    private string? Decode(string text)
    {
        var target = httpContext.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        var query = target.IndexOf('?', StringComparison.Ordinal);
        var path = query < 0 ? target.AsSpan() : target.AsSpan(0, query);
        return path.Contains("%25", StringComparison.Ordinal)
            ? null
            : text.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
    }

    private T Wrong<T>(string name, string? text, string rule)
        where T : struct
    {
        errors.AddAt("path." + name, FieldRules.Broken(rule, text));
        return default;
    }
}
