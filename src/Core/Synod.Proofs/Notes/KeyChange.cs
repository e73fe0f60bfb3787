using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Synod.Proofs;

/// <summary>
/// A log's statement that another key signs it from now on (docs/reference/formats.md, "Change of key"). It is the text of a
/// <see cref="SignedNote"/> signed by the previous key, so that trust in that key extends to the next.
/// </summary>
/// <param name="Origin">The log, and the name of both keys.</param>
/// <param name="TreeSize">The size of the largest tree that the previous key signs.</param>
/// <param name="Next">The key that signs all larger trees.</param>
/// <exception cref="ArgumentException">The origin cannot be a key's name, or the next key has another name.</exception>
public sealed record KeyChange(string Origin, ulong TreeSize, VerifierKey Next)
{
    private const string SizePrefix = "next key after ";
    private const int Lines = 3;

    /// <summary>The key that signs all larger trees.</summary>
    public VerifierKey Next { get; } = Next?.Name == Origin
        ? Next
        : throw new ArgumentException($"The next key of '{Origin}' has its name.", nameof(Next));

    /// <summary>Reads a change's text; false if <paramref name="text"/> is not one in canonical form.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out KeyChange? change)
    {
        change = null;
        var lines = (text ?? "").Split('\n');
        if (lines.Length != Lines + 1 || lines[Lines].Length != 0
            || !lines[1].StartsWith(SizePrefix, StringComparison.Ordinal)
            || !NoteSyntax.TryReadNumber(lines[1].AsSpan(SizePrefix.Length), out var size)
            || !VerifierKey.TryParse(lines[2], out var next) || next.Name != lines[0])
        {
            return false;
        }

        change = new KeyChange(lines[0], size, next);
        return true;
    }

    /// <summary>The text to sign: three lines, each with its newline. The second line keeps it from being read as a checkpoint.</summary>
    public string ToText() => string.Create(CultureInfo.InvariantCulture, $"{Origin}\n{SizePrefix}{TreeSize}\n{Next}\n");
}
