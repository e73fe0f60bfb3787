using System.Text;

namespace Synod.Import;

/// <summary>The encodings of text files. Each throws on bytes that are invalid in it.</summary>
internal static class TextEncodings
{
    /// <summary>The encoding of a file for which none is named or declared.</summary>
    public static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    // The mark of UTF-32 begins with that of UTF-16.
    private static readonly string[] WithMarks = ["utf-8", "utf-32", "utf-16", "utf-16BE"];

    // XmlReader and the reader of old workbooks look up code pages too.
    static TextEncodings() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <summary>The encoding of a name such as <c>utf-8</c>, <c>windows-1250</c> or <c>iso-8859-15</c>; null for none.</summary>
    public static Encoding? Of(string name)
    {
        try
        {
            return Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>The encoding that a byte-order mark declares; null if there is no mark.</summary>
    public static Encoding? OfMark(byte[] head) => WithMarks.Select(Of).FirstOrDefault(marked => head.StartsWith(marked!.Preamble));

    /// <summary>The same encoding, but it decodes invalid bytes as this character.</summary>
    public static Encoding Replacing(this Encoding encoding, char replacement) =>
        Encoding.GetEncoding(encoding.CodePage, EncoderFallback.ExceptionFallback, new DecoderReplacementFallback($"{replacement}"));
}

/// <summary>A file is not in the encoding in which it is read.</summary>
/// <param name="fact">The evidence, as a clause.</param>
/// <param name="likely">The name of an encoding to try.</param>
internal sealed class EncodingException(string fact, string likely) : FormatException(Wording.Of(
    cli: $"{fact}. Name the file's encoding, as in --encoding {likely}",
    form: $"{char.ToUpperInvariant(fact[0])}{fact[1..]}. Name the file's encoding, such as {likely}."));
