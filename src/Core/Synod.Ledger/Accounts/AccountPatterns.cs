using System.Text;

namespace Synod.Ledger;

/// <summary>
/// Finds the first of some patterns that an account's id fits. A <c>*</c> is one part between colons; as the last part it is one or more.
/// </summary>
/// <remarks>A trie of the parts, since every posting asks it twice.</remarks>
internal sealed class AccountPatterns
{
    private const string Any = "*";
    private const int None = int.MaxValue;

    // The literal parts that may come next, sorted, and the wildcard.
    private readonly (byte[] Part, AccountPatterns Next)[] _literals;
    private readonly AccountPatterns? _wildcard;

    // The first pattern that ends here, and the first that has only its last wildcard left.
    private readonly int _ending;
    private readonly int _openEnded;

    private AccountPatterns(IReadOnlyList<(int Number, string[] Parts)> patterns)
    {
        var next = patterns.Where(p => p.Parts is not ([] or [Any])).ToLookup(p => p.Parts[0], p => (p.Number, p.Parts[1..]));
        _literals =
        [
            .. next.Where(group => group.Key != Any).OrderBy(group => group.Key, StringComparer.Ordinal)
                .Select(group => (Encoding.ASCII.GetBytes(group.Key), new AccountPatterns([.. group]))),
        ];
        _wildcard = next.Contains(Any) ? new AccountPatterns([.. next[Any]]) : null;
        _ending = patterns.Where(p => p.Parts is []).Select(p => p.Number).FirstOrDefault(None);
        _openEnded = patterns.Where(p => p.Parts is [Any]).Select(p => p.Number).FirstOrDefault(None);
    }

    public static AccountPatterns Of(IEnumerable<string> patterns) =>
        new([.. patterns.Select((pattern, number) => (number, pattern.Split(':')))]);

    public static bool IsValid(string? pattern) =>
        pattern is not null && IdSyntax.IsValid(string.Join(':', pattern.Split(':').Select(part => part == Any ? "x" : part)));

    /// <summary>True if a wildcard of a pattern stands for an empty part of an id that fits it.</summary>
    public static bool HasEmptyWildcard(string pattern, AccountId id)
    {
        var parts = pattern.Split(':');
        return id.Value.Split(':').Where((part, i) => part.Length == 0 && parts[Math.Min(i, parts.Length - 1)] == Any).Any();
    }

    /// <summary>The number of the first pattern that fits; -1 for none.</summary>
    public int Find(AccountId id) => First(id.AsSpan()) is not None and var number ? number : -1;

    public bool FitAny(ReadOnlySpan<byte> id) => First(id) != None;

    /// <summary>The number of the first pattern that fits all ids of one of the patterns, which may be that one itself.</summary>
    /// <remarks>Read as an id, the pattern stands for all of its ids: only a wildcard fits its wildcards.</remarks>
    public int FindCover(string pattern) => First(Encoding.ASCII.GetBytes(pattern));

    private int First(ReadOnlySpan<byte> id)
    {
        var colon = id.IndexOf((byte)':');
        var literal = Literal(colon < 0 ? id : id[..colon]);
        return Math.Min(_openEnded, colon < 0
            ? literal?._ending ?? None
            : Math.Min(literal?.First(id[(colon + 1)..]) ?? None, _wildcard?.First(id[(colon + 1)..]) ?? None));
    }

    private AccountPatterns? Literal(ReadOnlySpan<byte> part)
    {
        var low = 0;
        var high = _literals.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            var order = part.SequenceCompareTo(_literals[middle].Part);
            if (order == 0)
            {
                return _literals[middle].Next;
            }

            if (order < 0)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return null;
    }
}
