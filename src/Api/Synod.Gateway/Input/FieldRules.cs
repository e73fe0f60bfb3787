using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;

namespace Synod.Gateway;

/// <summary>The rules for fields, in words for people, and the readers that several kinds of object share.</summary>
internal static class FieldRules
{
    private const int MaxAuthorLength = 1024;
    private const string IdSyntax = "a string of 1 to 128 characters (A-Z a-z 0-9 : _ - . /)";

    public const string Author = "An author must be the name of an API key, a user's id or an author id, of 1 to 1,024 characters";
    public const string AuthorOnReplica =
        "A read replica lacks the signing key from which a user's author id is derived, and has no API key of this name. "
        + "Give the author id, or ask the service that it follows";
    public const string Period =
        "A period must be a day, month, quarter or year from 1970 on, such as 2026-11-30, 2026-11, 2026-Q4 or 2026";
    public const string Under = "Give up to 100 prefixes of account ids, each of 1 to 128 characters (A-Z a-z 0-9 : _ - . /)";
    public const string Search = "A search must be a part of an account id, up to 128 characters (A-Z a-z 0-9 : _ - . /)";
    public const string TransactionIds = "Give between 1 and 100 transaction ids";
    public const string Text = "A search must have at most 256 characters";
    public const string Crosses =
        "A threshold must be a string of minor units, such as \"-500\", with at most 40 digits and no leading zeros";
    public const string AccountId = "An account id must be " + IdSyntax;
    public const string TransactionId = "A transaction id must be " + IdSyntax;
    public const string LedgerName = "A ledger name must have 1 to 63 characters (a-z 0-9 -), and begin with a letter or a digit";
    public const string Asset =
        "An asset must be a string with a code and its number of decimal places, such as \"USD/2\"";
    public const string NormalSide = "The normal side must be the string \"credit\" or \"debit\"";
    public const string DebitLimits = "The limits must be an array like [{\"per\": \"day\", \"amount\": \"10000\"}]";
    public const string Periods = "The periods must be an array like [\"month\"]";
    public const string Per = "The period of a limit must be the string \"day\", \"week\" or \"month\"";
    public const string StartDay = "A start day must be a whole number: 1 (Monday) to 7 for a week, and 1 to 31 for a month";
    public const string WarnAtPercent = "The share to warn at must be a whole number from 1 to 100";
    public const string WarnAtPercents = "The shares to warn at must be an array like [50, 80, 100]";
    public const string LimitUsedPercent = "The used share of a limit must be a whole number from 0 to 100";
    public const string ResetsAt = "The end of the period must be the string resetsAt of the limit, as you have read it";
    public const string Status = "A status must be the string \"open\", \"frozen\" or \"closed\"";
    public const string Revision = "A revision must be a whole number, 0 or more";
    public const string Overdraft =
        "An overdraft must be \"unlimited\" or a string of minor units (\"2500\" for 25.00, no leading zeros, below 2^128)";
    public const string Amount =
        "An amount must be a string of minor units (\"2500\" for 25.00, no sign or leading zeros, below 2^128)";
    public const string NoAmount = "The amount of a transfer must be at least 1. Leave out a transfer of 0, such as a fee that rounds to 0";
    public const string Share = "A share must be a string like \"4\" or \"1/3\", with numbers from 1 to 2^64 - 1";
    public const string Reference = "A reference must be a string of at most 256 bytes of UTF-8 without control characters";
    public const string Metadata = "Metadata must be an object whose values are strings";
    public const string Shards = "The number of shards must be a whole number from 1 to 256";
    public const string Together = "'together' must be the number 1";
    public const string Transfers = "The transfers must be an array of 1 to 1,000 objects";
    public const string EffectiveAt = "A date must be a string like \"2026-01-31T12:00:00Z\" (RFC 3339) or \"2026-01-31\", from 1970 on";
    public const string TimeZone = "A time zone must be a string like \"Europe/Prague\", of the IANA database";
    public const string Amounts = "The amounts must be an array of 1 to 1,000 strings, one for each transfer";

    public const string Pending = "'pending' must be an object, such as {} or {\"timeout\": 600}";

    public const string Bounds = "The bounds must be an array of 1 to 16 objects";

    public const string Month = "A month must be written like 2026-01, from 1970 on";

    public static readonly string Timeout = $"A timeout must be a whole number of seconds from 1 to {PendingTerms.MaxTimeoutSeconds}";

    /// <summary>True for a text that keeps the rule <see cref="Author"/>.</summary>
    public static bool IsAuthor(string text) => text.Length <= MaxAuthorLength && !string.IsNullOrWhiteSpace(text);

    /// <summary>The message for a text that breaks a rule.</summary>
    public static string Broken(string rule, string? text) =>
        (rule == Asset ? Ledger.Asset.ProblemOf(text) : null) ?? InvalidText.Message(text, rule + ".");

    /// <inheritdoc cref="Broken(string, string)"/>
    public static string Broken(string rule, ReadOnlySpan<byte> utf8) => Broken(rule, Encoding.UTF8.GetString(utf8));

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
        var pairs = new MetadataBuilder(stackalloc byte[MetadataBuilder.UsualBytes]);
        var count = 0;
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            // Counted while reading, so that a body with too many pairs is neither kept nor sorted.
            if (++count > Ledger.Metadata.MaxPairs)
            {
                json.Skip();
            }
            else if (TryReadPair(ref json, errors, removed, out var key, out var value))
            {
                pairs.Add(key, value);
            }
        }

        if (count > Ledger.Metadata.MaxPairs)
        {
            errors.Add($"Metadata can have at most {Ledger.Metadata.MaxPairs} pairs.");
        }

        if (errors.Count > before)
        {
            return Ledger.Metadata.None;
        }

        if (pairs.TryBuild(out var metadata, out var problem))
        {
            return metadata;
        }

        errors.Add(problem);
        return Ledger.Metadata.None;
    }

    private static bool TryReadPair(
        scoped ref Utf8JsonReader json, InputErrors errors, List<string>? removed, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (!StrictJson.TryGetText(ref json, errors, "A key", out key))
        {
            json.Skip();
            return false;
        }

        json.Read();
        if (json.TokenType == JsonTokenType.String && !json.ValueIsEscaped)
        {
            value = json.ValueSpan;
            return true;
        }

        var name = Encoding.UTF8.GetString(key);
        using var place = errors.At(name);
        if (json.TokenType == JsonTokenType.Null && removed is not null)
        {
            removed.Add(name);
            return false;
        }

        if (json.TokenType != JsonTokenType.String)
        {
            errors.Add($"A metadata value must be a string, not {StrictJson.KindOf(in json)}.");
            json.Skip();
            return false;
        }

        return StrictJson.TryGetText(ref json, errors, "This string", out value);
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
    public bool NeedsCalendar => _isWanted && _calendar is null;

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
