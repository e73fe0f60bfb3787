using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>The places where a file's lines do not add up to its balances. Only the first few are kept.</summary>
internal sealed class Gaps
{
    private const int MaxShown = 5;

    private readonly List<string> _shown = [];

    public long Count { get; private set; }

    /// <summary>A sentence for each of the first places, and one for the rest.</summary>
    public IEnumerable<string> Warnings =>
        Count > MaxShown ? _shown.Append($"the balances do not fit in {Count.Grouped()} places altogether") : _shown;

    public void Add(string warning)
    {
        if (++Count <= MaxShown)
        {
            _shown.Add(warning);
        }
    }

    /// <summary>Adds a place where an amount of either sign is missing.</summary>
    public void Add(BigInteger missing, Asset asset, string place) => Add($"{Text(BigInteger.Abs(missing), asset)} is missing {place}");

    /// <summary>Adds lines whose sum is not the difference between their opening and closing balances.</summary>
    public void AddSum(string place, BigInteger lines, BigInteger balances, Asset asset) =>
        Add(balances - lines, asset, $"{place}: the lines come to {Signed(lines, asset)}, the balances to {Signed(balances, asset)}");

    /// <summary>An amount for a warning: <c>25,000.00</c>.</summary>
    public static string Text(BigInteger amount, Asset asset)
    {
        var parts = asset.ToMajor(BigInteger.Abs(amount)).Split('.');
        parts[0] = BigInteger.Parse(parts[0], CultureInfo.InvariantCulture).ToString("N0", CultureInfo.InvariantCulture);
        return (amount.Sign < 0 ? "-" : "") + string.Join('.', parts);
    }

    private static string Signed(BigInteger amount, Asset asset) => (amount.Sign > 0 ? "+" : "") + Text(amount, asset);
}
