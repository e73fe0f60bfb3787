using System.Globalization;

namespace Synod.Proofs;

/// <summary>The syntax that notes, checkpoints and receipts share.</summary>
internal static class NoteSyntax
{
    public const string KeyNameRule = "not empty, well-formed, without spaces, control characters and '+'";

    /// <summary>Whether a text can be a key's name (C2SP signed-note).</summary>
    public static bool IsKeyName(ReadOnlySpan<char> text)
    {
        foreach (var c in text)
        {
            if (char.IsWhiteSpace(c) || c is '+' or < ' ')
            {
                return false;
            }
        }

        return text.Length > 0 && FirstLoneSurrogate(text) < 0;
    }

    /// <summary>
    /// Finds the first character that a note may not contain: a control character other than the newline, or a lone surrogate.
    /// </summary>
    public static TextFault? FindBadCharacter(ReadOnlySpan<char> text)
    {
        var control = -1;
        for (var i = 0; i < text.Length && control < 0; i++)
        {
            control = text[i] is < ' ' and not '\n' ? i : -1;
        }

        var surrogate = FirstLoneSurrogate(text);
        if (control < 0 && surrogate < 0)
        {
            return null;
        }

        if (control < 0 || (surrogate >= 0 && surrogate < control))
        {
            return new TextFault(LineOf(text, surrogate), "the text is not well-formed Unicode.");
        }

        return new TextFault(LineOf(text, control), text[control] == '\r'
            ? "there is a carriage return: a line ends in a newline alone."
            : $"the control character U+{(int)text[control]:X4} may not stand here.");
    }

    /// <summary>The line of the character at a position, from 1.</summary>
    public static int LineOf(ReadOnlySpan<char> text, int position) => 1 + text[..position].Count('\n');

    /// <summary>A number in decimal digits, as it is written: without sign, spaces and leading zeros.</summary>
    public static bool TryReadNumber(ReadOnlySpan<char> text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number)
        && text.SequenceEqual(number.ToString(CultureInfo.InvariantCulture));

    private static int FirstLoneSurrogate(ReadOnlySpan<char> text)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (!char.IsSurrogate(text[i]))
            {
                continue;
            }

            if (i + 1 == text.Length || !char.IsSurrogatePair(text[i], text[i + 1]))
            {
                return i;
            }

            i++;
        }

        return -1;
    }
}

/// <summary>A fault in a text's format. Readers return it, so that each caller can throw its own exception.</summary>
/// <param name="Line">The line, from 1.</param>
/// <param name="Message">The error message.</param>
/// <param name="Part">The part of a <see cref="ReceiptBundle"/> that the line is in, from 1; null for a text without parts.</param>
internal sealed record TextFault(int Line, string Message, int? Part = null)
{
    /// <summary>The same fault in a text that has <paramref name="lines"/> lines before this one.</summary>
    public TextFault After(int lines) => this with { Line = Line + lines };

    public FormatException ToFormatException() => new(ProofException.PlaceOf(Part, Line) + Message);

    public ProofException ToProofException() => new(ProofFault.Malformed, Part, Line, Message);
}

/// <summary>
/// Base64 (RFC 4648 §4) with one text for each byte string. The platform's decoder ignores white space and spare bits, so that a
/// changed text could decode to the same bytes.
/// </summary>
internal static class StrictBase64
{
    /// <summary>Decodes; null unless encoding the result gives <paramref name="text"/> again.</summary>
    public static byte[]? Decode(ReadOnlySpan<char> text)
    {
        var buffer = new byte[(text.Length / 4 * 3) + 3];
        if (!Convert.TryFromBase64Chars(text, buffer, out var written))
        {
            return null;
        }

        var bytes = buffer.AsSpan(0, written);
        return text.SequenceEqual(Convert.ToBase64String(bytes)) ? bytes.ToArray() : null;
    }

    /// <summary>Decodes a digest. Unlike <see cref="Hash256.TryParse"/> it refuses hex.</summary>
    public static bool TryDecode(string? text, out Hash256 hash)
    {
        hash = default;
        return text?.Length == Base64HashLength && Hash256.TryParse(text, out hash);
    }

    // 32 bytes are eleven groups, each of four characters.
    private const int Base64HashLength = 44;
}
