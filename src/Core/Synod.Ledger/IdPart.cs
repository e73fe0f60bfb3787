using System.Text;

namespace Synod.Ledger;

/// <summary>Turns any text, such as a model's name or an email address, into one part of an account's or a transaction's id.</summary>
/// <remarks>Applications store the results in their ledgers, so no later version changes them.</remarks>
public static class IdPart
{
    /// <summary>The most characters of a part. Two such parts leave 16 characters for the rest of an id.</summary>
    public const int MaxLength = 56;

    // In an escaped text, a hex digit follows each underscore. So a shortened part never equals a whole one.
    private const string BeforeHash = "__";

    // 160 bits of SHA-256.
    private const int HashDigits = 40;

    /// <summary>
    /// Returns a part without a colon or a slash, which differs for different texts: <c>llama3:8b</c> becomes <c>llama3_3A8b</c>. Separate
    /// it from other parts by colons.
    /// </summary>
    /// <remarks>
    /// <para>
    /// ASCII letters, digits, hyphens and dots stay, except a leading dot. Each other byte of UTF-8 becomes an underscore and two hex
    /// digits. A result longer than <see cref="MaxLength"/> is cut, and ends with a hash of the text.
    /// </para>
    /// <para>Letter case counts. An id is never erased, so prefer your own number for a person to an email address.</para>
    /// </remarks>
    /// <exception cref="ArgumentException">The text is null or empty, or has half of a surrogate pair.</exception>
    public static string Of(string text)
    {
        ArgumentException.ThrowIfNullOrEmpty(text);
        if (!WellFormedText.IsValid(text))
        {
            throw new ArgumentException("The text has half of a surrogate pair. Do not cut it within a character.", nameof(text));
        }

        var utf8 = Encoding.UTF8.GetBytes(text);
        var escaped = Escape(utf8);
        if (escaped.Length <= MaxLength)
        {
            return escaped;
        }

        var end = BeforeHash + Hash256.Of(utf8).ToString()[..HashDigits];
        return escaped[..(MaxLength - end.Length)] + end;
    }

    private static string Escape(byte[] utf8)
    {
        var escaped = new StringBuilder();
        for (var i = 0; i < utf8.Length; i++)
        {
            // URLs cannot have the ids "." and "..".
            var character = (char)utf8[i];
            if (char.IsAsciiLetterOrDigit(character) || character == '-' || (character == '.' && i > 0))
            {
                escaped.Append(character);
            }
            else
            {
                escaped.Append('_').Append(Convert.ToHexString(utf8, i, 1));
            }
        }

        return escaped.ToString();
    }
}
