using System.Globalization;
using System.Numerics;

namespace Synod.Import;

/// <summary>A match as a pair in the metadata of its postings: <c>reconciled:bank=2026-11-27 -300.00 bank:4eace5e4</c>.</summary>
internal static class Marks
{
    private const string Prefix = "reconciled:";

    public static string KeyOf(AccountId account) => IdText.Shorten(Prefix + account.Value, Metadata.MaxKeyBytes);

    /// <summary>The values of some metadata, without marks and without the pairs that an import adds.</summary>
    public static IEnumerable<string> TextsOf(Metadata metadata) => metadata.Pairs
        .Where(pair => !ImportedLine.DescribesFile(pair.Key) && pair.Key != ImportedLine.DayKey)
        .Where(pair => !pair.Key.StartsWith(Prefix, StringComparison.Ordinal))
        .Select(pair => pair.Value);

    public static string Write(Pairing match, Asset asset) => match.Lines.Length == 0
        ? match.Postings[0].Day.ToIso()
        : string.Join(',', match.Lines.OrderBy(line => line.Number).Select(l => $"{l.PostedOn:O} {asset.ToMajor(l.Amount)} {l.Id}"));

    /// <summary>The lines of a mark, none for a cleared posting; null if the text is not a mark.</summary>
    public static BankLine[]? Read(string mark, Asset asset)
    {
        var lines = new List<BankLine>(1);
        foreach (var line in LedgerDays.FromIso(mark) is null ? mark.Split(',', StringSplitOptions.TrimEntries) : [])
        {
            if (line.Split(' ') is not [var date, var major, var name] || LedgerDays.FromIso(date) is not { } day
                || AmountOf(major, asset) is not { } amount || !TransactionId.TryParse(name, out var id))
            {
                return null;
            }

            lines.Add(new BankLine(id, day, amount));
        }

        return [.. lines];
    }

    /// <summary>The minor units of an amount such as <c>-300.00</c>; null for other texts, and for too many decimals.</summary>
    private static BigInteger? AmountOf(string major, Asset asset)
    {
        var (whole, decimals) = major.Split('.') is [var left, var right] ? (left, right) : (major, "");
        return decimals.Length <= asset.Scale && whole is [.., >= '0' and <= '9'] && BigInteger.TryParse(
            whole + decimals.PadRight(asset.Scale, '0'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var minor)
            ? minor
            : null;
    }
}
