using System.Buffers;
using System.Text;
using Synod.Proofs;

namespace Synod.Import;

/// <summary>Makes ids of any text that a bank writes. Equal texts have equal ids, and different texts different ones.</summary>
internal static class IdText
{
    private const int MaxLength = 128;
    private const int DigestLength = 32;
    private const string HexDigits = "0123456789ABCDEF";

    private static readonly SearchValues<char> OfHex = SearchValues.Create(HexDigits);

    /// <summary>
    /// Writes every character that an id cannot have as the bytes of its UTF-8, each as <c>_</c> and two digits: <c>a b</c> is
    /// <c>a_20b</c>. A <c>_</c> followed by two such digits is escaped too, so that no two texts become one.
    /// </summary>
    public static string Encode(string value)
    {
        var isPlain = true;
        for (var i = 0; i < value.Length && isPlain; i++)
        {
            isPlain = IsAllowed(value, i);
        }

        if (isPlain)
        {
            return value;
        }

        var text = new StringBuilder(value.Length * 2);
        Span<byte> utf8 = stackalloc byte[4];
        for (var i = 0; i < value.Length; i++)
        {
            if (IsAllowed(value, i))
            {
                text.Append(value[i]);
                continue;
            }

            Rune.DecodeFromUtf16(value.AsSpan(i), out var rune, out var length);
            foreach (var b in utf8[..rune.EncodeToUtf8(utf8)])
            {
                text.Append('_').Append(HexDigits[b >> 4]).Append(HexDigits[b & 15]);
            }

            i += length - 1;
        }

        return text.ToString();
    }

    /// <summary>Shortens an id to the length that a ledger accepts, by replacing its end with a digest of the whole.</summary>
    public static string Shorten(string id, int most = MaxLength) => id.Length <= most
        ? id
        : id[..(most - DigestLength - 1)] + "-" + Digest(id)[..DigestLength];

    /// <summary>The name of an account in another program's books as a part of an id, with room for a currency after it.</summary>
    public static string OfAccount(string name) => Shorten(Encode(name), MaxLength - 16);

    /// <summary>Derives an id from a transaction's id, for a follow-up such as its reversal.</summary>
    public static TransactionId Derive(TransactionId id, string ending) => TransactionId.Parse(Shorten(id.Value + ending));

    /// <summary>The SHA-256 of a text, in hexadecimal digits.</summary>
    public static string Digest(string text) => Hash256.Of(Encoding.UTF8.GetBytes(text)).ToString();

    private static bool IsAllowed(string text, int i) => text[i] == '_'
        ? !(i + 2 < text.Length && !text.AsSpan(i + 1, 2).ContainsAnyExcept(OfHex))
        : char.IsAsciiLetterOrDigit(text[i]) || text[i] is ':' or '-' or '.' or '/';
}
