using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>The rules for fields, in words for people, and the readers that several kinds of object share.</summary>
internal static class FieldRules
{
    private const string IdSyntax = "a string of 1 to 128 of A-Z a-z 0-9 : _ - . /";

    public const string Author = "An author is the name of a key, 1 to 63 of a-z 0-9 -, or an id of 32 hex digits in lower case";
    public const string Period = "A period is a day, month, quarter or year like 2026-11-30, 2026-11, 2026-Q4 or 2026, from 1970 on";
    public const string Under = "These are up to 100 beginnings of account ids, each 1 to 128 of A-Z a-z 0-9 : _ - . /";
    public const string Search = "A search is a part of an account id, up to 128 of A-Z a-z 0-9 : _ - . /";
    public const string TransactionIds = "A list has 1 to 100 ids of transactions";
    public const string Text = "A search has at most 256 characters";
    public const string Crosses = "A limit is minor units as a string of an optional minus and up to 40 digits without leading zeros";
    public const string AccountId = "An account id is " + IdSyntax;
    public const string TransactionId = "A transaction id is " + IdSyntax;
    public const string LedgerName = "A ledger's name is 1 to 63 of a-z 0-9 - and begins with a letter or a digit";
    public const string Asset =
        "An asset is a string CODE/scale, for example \"USD/2\": 1 to 12 of A-Z 0-9 that begin with a letter, and 0 to 38";
    public const string NormalSide = "The normal side is the string \"credit\" or \"debit\"";
    public const string Status = "A status is the string \"open\", \"frozen\" or \"closed\"";
    public const string Revision = "A revision is a whole number from 0 on";
    public const string Overdraft =
        "An overdraft is \"unlimited\" or a string of digits, minor units from 0 to 2^128 - 1 without leading zeros";
    public const string Amount =
        "An amount is a string of digits, minor units up to 2^128 - 1 without sign, point or leading zeros";
    public const string NoAmount = "The amount of a transfer is at least 1. Leave out a transfer of 0, such as a fee that rounds to 0";
    public const string Share = "A share is a string like \"4\" or \"1/3\", of numbers from 1 to 2^64 - 1";
    public const string Reference = "A reference is a string of at most 256 bytes of UTF-8 without control characters";
    public const string Metadata = "Metadata is an object whose values are strings";
    public const string Shards = "Shards is a whole number from 1 to 256";
    public const string Together = "Together is the number 1, or left out";
    public const string Transfers = "Transfers is an array of 1 to 1,000 transfers";
    public const string EffectiveAt = "A date is a string like \"2026-01-31T12:00:00Z\" (RFC 3339) or \"2026-01-31\", from 1970 on";
    public const string TimeZone = "A time zone is a string like \"Europe/Prague\", of the IANA database";
    public const string Amounts = "Amounts is an array of 1 to 1,000 amounts, one for each transfer";

    public const string Bounds = "Bounds is an array of 1 to 16 bounds";

    public const string Month = "A month is written like 2026-01, from 1970 on";

    public static readonly string Timeout = $"A timeout is a whole number of seconds from 1 to {PendingTerms.MaxTimeoutSeconds}";

    public static bool TryParseSide(string? text, out NormalSide side)
    {
        side = text == "debit" ? Ledger.NormalSide.Debit : Ledger.NormalSide.Credit;
        return text is "debit" or "credit";
    }

    public static bool TryParseStatus(string? text, out AccountStatus status)
    {
        status = text switch
        {
            "frozen" => AccountStatus.Frozen,
            "closed" => AccountStatus.Closed,
            _ => AccountStatus.Open,
        };
        return text is "open" or "frozen" or "closed";
    }

    /// <summary>Reads a time of RFC 3339. One before 1970 becomes the beginning of that year.</summary>
    public static bool TryParseTime(string? text, out Timestamp time)
    {
        var isTime = Rfc3339.TryParse(text, out var read);
        time = Timestamp.From(read);
        return isTime;
    }

    /// <summary>Reads a date, which is a time from 1970 on.</summary>
    public static bool TryParseDate(string? text, out Timestamp date)
    {
        var isDate = Rfc3339.TryParse(text, out var read) && read >= DateTimeOffset.UnixEpoch;
        date = Timestamp.From(read);
        return isDate;
    }

    /// <summary>Reads metadata; empty, with an error, if it is invalid.</summary>
    public static Metadata ReadMetadata(ref Utf8JsonReader json, InputErrors errors) => ReadMetadata(ref json, errors, removed: null);

    /// <summary>Reads a change of metadata: the pairs to set.</summary>
    /// <param name="json">The reader.</param>
    /// <param name="errors">Receives the errors.</param>
    /// <param name="removed">Receives the keys whose value is null; null to refuse such keys.</param>
    public static Metadata ReadMetadata(ref Utf8JsonReader json, InputErrors errors, List<string>? removed)
    {
        if (json.TokenType != JsonTokenType.StartObject)
        {
            errors.Add($"{Metadata}, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return Ledger.Metadata.None;
        }

        var before = errors.Count;
        var pairs = new List<KeyValuePair<string, string>>();
        var count = 0;
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            // Counted while reading, so that a body with too many pairs is neither kept nor sorted.
            if (++count > Ledger.Metadata.MaxPairs)
            {
                json.Skip();
            }
            else if (ReadPair(ref json, errors, removed) is { } pair)
            {
                pairs.Add(pair);
            }
        }

        if (count > Ledger.Metadata.MaxPairs)
        {
            errors.Add($"Metadata has at most {Ledger.Metadata.MaxPairs} pairs.");
        }

        if (errors.Count > before)
        {
            return Ledger.Metadata.None;
        }

        if (Ledger.Metadata.TryCreate(pairs, out var metadata, out var problem))
        {
            return metadata;
        }

        errors.Add(problem);
        return Ledger.Metadata.None;
    }

    private static KeyValuePair<string, string>? ReadPair(ref Utf8JsonReader json, InputErrors errors, List<string>? removed)
    {
        if (!StrictJson.TryGetText(ref json, errors, "A key", out var key))
        {
            json.Skip();
            return null;
        }

        var name = Encoding.UTF8.GetString(key);
        using var place = errors.At(name);
        json.Read();
        if (json.TokenType == JsonTokenType.Null && removed is not null)
        {
            removed.Add(name);
            return null;
        }

        if (json.TokenType != JsonTokenType.String)
        {
            errors.Add($"A value of the metadata is a string, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return null;
        }

        return StrictJson.TryGetText(ref json, errors, "This string", out var value) ? new(name, Encoding.UTF8.GetString(value)) : null;
    }

    /// <summary>Reads a limit for balances: see <see cref="Crosses"/>.</summary>
    public static bool TryParseCrosses(string? text, out BigInteger limit)
    {
        limit = default;
        return text.AsSpan().TrimStart('-').Length <= 40
            && BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out limit)
            && limit.ToString(CultureInfo.InvariantCulture) == text;
    }
}

/// <summary>
/// Reads the dates in a request: moments, and days and months of the ledger. Most requests have no day or month. So the ledger's
/// calendar is fetched only when one occurs, and the request is then read again.
/// </summary>
internal sealed class LedgerDates
{
    private LedgerCalendar? _calendar;
    private bool _isWanted;

    /// <summary>True if a day or a month was read, and its calendar is not known yet.</summary>
    public bool IsWanting => _isWanted && _calendar is null;

    /// <summary>Sets the calendar for the days and months read from now on.</summary>
    public void Know(LedgerCalendar calendar) => _calendar = calendar;

    /// <summary>Reads a date.</summary>
    public bool TryParse(string? text, out Timestamp time)
    {
        if (FieldRules.TryParseDate(text, out time))
        {
            return true;
        }

        var isDay = (_calendar ?? LedgerCalendar.OfUtc).TryParse(text, out time);
        _isWanted |= isDay;
        return isDay;
    }

    /// <summary>Parses a day, a month, a quarter or a year as a range of dates.</summary>
    public bool TryParsePeriod(string? text, out DateRange period)
    {
        var isPeriod = (_calendar ?? LedgerCalendar.OfUtc).TryParsePeriod(text, out var begin, out var end);
        _isWanted |= isPeriod;
        period = new DateRange(begin, end);
        return isPeriod;
    }
}
