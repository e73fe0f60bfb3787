using System.Globalization;
using System.Text.RegularExpressions;
using Synod.Proofs;

namespace Synod.Gateway;

/// <summary>The part of a path after <c>tile/</c>, as C2SP tlog-tiles writes it: <c>0/x001/x234/067.p/8</c>. Each tile has one.</summary>
/// <param name="Level">The tile's level; null for a bundle of entries.</param>
/// <param name="Number">Its number within the level.</param>
/// <param name="Width">How many hashes or entries it has.</param>
internal readonly partial record struct TilePath(int? Level, ulong Number, int Width)
{
    public const string Rule =
        "A tile is a level from 0 to 63 or 'entries', then its number as in 067 or x001/x234/067, then .p/1 to .p/255 if it is partial";

    // Six groups of digits are more than the tiles of the largest tree, and fit 64 bits.
    public const string Pattern = @"^(entries|[1-5]?[0-9]|6[0-3])/(?!x000)((?:x[0-9]{3}/){0,5}[0-9]{3})(?:\.p/([1-9][0-9]{0,2}))?$";

    /// <summary>Reads a path; null if it names no tile.</summary>
    public static TilePath? Parse(string? text)
    {
        // The pattern's end also matches before a final line feed.
        if (Shape().Match(text ?? "") is not { Success: true, Groups: var parts } match || match.Length < text!.Length)
        {
            return null;
        }

        var width = parts[3].Success ? Whole(parts[3].Value) : default(ulong?);
        return width >= TileId.Width ? null : new TilePath(
            parts[1].Value == "entries" ? null : (int)Whole(parts[1].Value), Whole(string.Concat(parts[2].Value.Where(char.IsAsciiDigit))),
            (int?)width ?? TileId.Width);
    }

    private static ulong Whole(string digits) => ulong.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture);

    [GeneratedRegex(Pattern)]
    private static partial Regex Shape();
}
