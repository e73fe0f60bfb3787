using System.Globalization;
using System.Text;

namespace Synod.Runtime;

/// <summary>
/// The characters that <see cref="SearchText"/> replaces. .NET cannot supply them: with invariant globalization it does not normalize, and
/// otherwise its data is the host's, so two silos could disagree.
/// </summary>
internal static partial class FoldingTable
{
    // An entry has code points in hex: "DF:53+53" replaces ß by SS, and "301:" drops the acute accent.
    private static readonly Dictionary<Rune, string> Replacements = Entries
        .Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
        .Select(entry => entry.Split(':'))
        .ToDictionary(
            sides => RuneOf(sides[0]), sides => string.Concat(sides[1].Split('+', StringSplitOptions.RemoveEmptyEntries).Select(RuneOf)));

    /// <summary>Returns a character's replacement, which may be empty; null if the character stays.</summary>
    public static string? Find(Rune character) => Replacements.GetValueOrDefault(character);

    private static Rune RuneOf(string hex) => new(int.Parse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
}
