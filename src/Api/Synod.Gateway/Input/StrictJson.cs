using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Synod.Gateway;

/// <summary>Reads the value at the reader's position, and leaves the reader on the value's last token.</summary>
internal delegate T JsonValueReader<out T>(ref Utf8JsonReader json, InputErrors errors);

/// <summary>Reads bytes as one JSON value (RFC 8259): UTF-8, no comments, no trailing commas, nothing after it.</summary>
internal static class StrictJson
{
    // The API's objects are at most five levels deep. Deeper nesting could exhaust the stack.
    private static readonly JsonReaderOptions Options = new()
    {
        AllowTrailingCommas = false,
        CommentHandling = JsonCommentHandling.Disallow,
        MaxDepth = 16,
    };

    /// <summary>Reads a value. If the bytes are not JSON, that error replaces all errors found before it.</summary>
    /// <param name="errors">Receives the errors.</param>
    /// <param name="read">Reads the value.</param>
    /// <returns>The value; the default if the bytes are not JSON.</returns>
    public static T? Read<T>(ReadOnlySpan<byte> bytes, InputErrors errors, JsonValueReader<T> read)
    {
        // The reader validates only the strings that are read, so all bytes are validated here first.
        if (!Utf8.IsValid(bytes))
        {
            errors.Add("Invalid JSON: the text is not well-formed UTF-8.");
            return default;
        }

        var before = errors.Count;
        try
        {
            var json = new Utf8JsonReader(bytes, Options);
            json.Read();
            var value = read(ref json, errors);
            json.Read();
            return value;
        }
        catch (JsonException e)
        {
            errors.Forget(before);
            errors.Add($"Invalid JSON at line {e.LineNumber + 1}, byte {e.BytePositionInLine + 1}: {Reason(e)}");
            return default;
        }
    }

    /// <summary>The kind of a value, with its article.</summary>
    public static string KindOf(in Utf8JsonReader json) => json.TokenType switch
    {
        JsonTokenType.StartObject => "an object",
        JsonTokenType.StartArray => "an array",
        JsonTokenType.String => "a string",
        JsonTokenType.Number => "a number",
        JsonTokenType.Null => "null",
        _ => "a boolean",
    };

    /// <summary>The text of a string or of a field's name; false, with an error, for half of a surrogate pair.</summary>
    public static bool TryGetText(scoped ref Utf8JsonReader json, InputErrors errors, string half, out ReadOnlySpan<byte> utf8)
    {
        utf8 = json.ValueSpan;
        if (!json.ValueIsEscaped)
        {
            return true;
        }

        try
        {
            utf8 = Encoding.UTF8.GetBytes(json.GetString()!);
            return true;
        }
        catch (InvalidOperationException)
        {
            errors.Add(half + " has half of a surrogate pair.");
            return false;
        }
    }

    /// <summary>The text of a string. Null for any other value, and for a string with half of a surrogate pair.</summary>
    public static string? TextOrNull(ref Utf8JsonReader json)
    {
        try
        {
            return json.TokenType == JsonTokenType.String ? json.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    // The parser's own words, without the position that it appends and without control characters that it may quote.
    private static string Reason(JsonException e)
    {
        var end = e.Message.IndexOf(" LineNumber:", StringComparison.Ordinal);
        var reason = new StringBuilder(end < 0 ? e.Message : e.Message[..end]);
        for (var i = 0; i < reason.Length; i++)
        {
            if (char.IsControl(reason[i]) || char.IsSurrogate(reason[i]))
            {
                reason[i] = '?';
            }
        }

        return reason.ToString();
    }
}
