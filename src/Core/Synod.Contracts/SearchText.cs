using System.Buffers;
using System.Text;

namespace Synod.Runtime;

/// <summary>
/// A text to search for, ignoring case and accents (docs/reference/api/README.md, "Text search"). Folded texts are never stored, so the
/// folding may change in any release.
/// </summary>
internal readonly record struct SearchText
{
    private const int MaxOnStack = 1024;

    public SearchText(string text) => Folded = Fold(text);

    /// <summary>The text as <see cref="Fold"/> returns it.</summary>
    public string Folded { get; }

    /// <summary>Returns a text in capitals, without accents and invisible characters.</summary>
    public static string Fold(string text)
    {
        if (Ascii.IsValid(text))
        {
            return text.ToUpperInvariant();
        }

        var folded = new StringBuilder(text.Length);
        Span<char> units = stackalloc char[2];
        foreach (var character in text.EnumerateRunes())
        {
            folded.Append(FoldingTable.Find(character) is { } other ? other.AsSpan() : units[..character.EncodeToUtf16(units)]);
        }

        return folded.ToString();
    }

    /// <summary>True if <paramref name="text"/> contains this text.</summary>
    public bool IsIn(string text)
    {
        // A scan calls this for every value. Short ASCII, the usual case, is folded on the stack.
        Span<char> upper = stackalloc char[Math.Min(text.Length, MaxOnStack)];
        return Ascii.ToUpper(text, upper, out _) == OperationStatus.Done
            ? upper.IndexOf(Folded.AsSpan()) >= 0
            : Fold(text).Contains(Folded, StringComparison.Ordinal);
    }
}
