using System.Text;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>The header of an OFX file: lines such as <c>CHARSET:1252</c> in version 1, and an XML declaration in version 2.</summary>
internal static partial class OfxHeader
{
    /// <summary>The encoding that it declares; null for none that is known, as with <c>CHARSET:NONE</c>.</summary>
    /// <param name="head">The beginning of the file.</param>
    public static Encoding? EncodingOf(string head) => Declaration().Match(head).Groups["name"].Value switch
    {
        "" => null,
        ['8', '8', '5', '9', ..] and var part => TextEncodings.Of("iso-" + part),
        var page when page.All(char.IsAsciiDigit) => TextEncodings.Of("windows-" + page) ?? TextEncodings.Of("cp" + page),
        var name => TextEncodings.Of(name),
    };

    // In version 1, CHARSET counts only beside ENCODING:USASCII.
    [GeneratedRegex(
        """\A(\s*<\?xml[^>]*encoding\s*=\s*["']|[^<]*ENCODING:\s*USASCII\s*CHARSET: *)(?<name>[\w-]+)""", RegexOptions.IgnoreCase)]
    private static partial Regex Declaration();
}
