using System.Numerics;

namespace Synod.Import;

/// <summary>The parts of a line by which it is paired with the transactions of another file.</summary>
/// <param name="Id">Its transaction's id.</param>
/// <param name="Account">The account whose statement it is.</param>
/// <param name="Day">Its day.</param>
/// <param name="Transfers">Its transfers.</param>
/// <param name="Texts">Its texts.</param>
internal sealed record PairedLine(TransactionId Id, AccountId Account, DateOnly Day, IReadOnlyList<Transfer> Transfers, string[] Texts)
{
    /// <summary>The bank's number of its account; null if the file does not state it.</summary>
    public string? BankAccount { get; init; }
}

/// <summary>
/// Compares the lines of two files on the days that both cover. Two downloads of one bank account have the same lines on these days, and
/// statements of two accounts share a few at most, such as a monthly fee.
/// </summary>
internal static class FilePairing
{
    /// <summary>An amount without its sign and its last zeros, which a mapping's direction and unit decide.</summary>
    public static BigInteger DigitsOf(BigInteger amount)
    {
        while (!amount.IsZero && (amount % 10).IsZero)
        {
            amount /= 10;
        }

        return BigInteger.Abs(amount);
    }

    /// <summary>If the files are mostly the same, the lines that the earlier one booked with another account, sign, unit or fee.</summary>
    public static List<(PairedLine Line, PairedLine Booked)> FindMisread(IReadOnlyList<PairedLine> lines, IReadOnlyList<PairedLine> booked)
    {
        var (own, other) = OnSharedDays(lines, booked);
        var count = Math.Max(own.Count, other.Count);
        var equal = TakePairs(own, other, HaveOneEffect);
        var misread = TakePairs(own, other, (line, known) => HaveAlikeTexts(line, known) && !AreOfTwoBankAccounts(line, known));
        return (equal.Count + misread.Count) * 2 > count ? misread : [];
    }

    /// <summary>If two files of one ledger account mostly differ, a booked line that a new one would be taken for; else null.</summary>
    public static PairedLine? FindCoincidence(IReadOnlyList<PairedLine> lines, IReadOnlyList<PairedLine> booked)
    {
        var (own, other) = OnSharedDays(lines, booked);
        var equal = TakePairs(own, other, HaveOneEffect);
        return equal.Count <= Math.Min(own.Count, other.Count) ? equal.Find(pair => HaveAlikeTexts(pair.Line, pair.Booked)).Booked : null;
    }

    /// <summary>True if the files have mostly the same lines on the days that both cover.</summary>
    public static bool AreMostlySame(IReadOnlyList<PairedLine> lines, IReadOnlyList<PairedLine> booked)
    {
        var (own, other) = OnSharedDays(lines, booked);
        return TakePairs(own, other, HaveOneEffect).Count > Math.Max(own.Count, other.Count);
    }

    private static (List<PairedLine> Own, List<PairedLine> Other) OnSharedDays(
        IReadOnlyList<PairedLine> own, IReadOnlyList<PairedLine> other)
    {
        return (Within(own, other), Within(other, own));

        static List<PairedLine> Within(IReadOnlyList<PairedLine> lines, IReadOnlyList<PairedLine> span)
        {
            var first = span.Min(line => (DateOnly?)line.Day);
            var last = span.Max(line => (DateOnly?)line.Day);
            return [.. lines.Where(line => line.Day >= first && line.Day <= last)];
        }
    }

    // Removes the pairs from both lists.
    private static List<(PairedLine Line, PairedLine Booked)> TakePairs(
        List<PairedLine> own, List<PairedLine> other, Func<PairedLine, PairedLine, bool> fits)
    {
        var alike = other.GroupBy(KeyOf).ToDictionary(same => same.Key, same => new LinkedList<PairedLine>(same));
        var pairs = new List<(PairedLine Line, PairedLine Booked)>();
        foreach (var line in own)
        {
            if (alike.TryGetValue(KeyOf(line), out var same)
                && same.Take(Overlap.MaxCompared).FirstOrDefault(known => fits(line, known)) is { } booked)
            {
                same.Remove(booked);
                pairs.Add((line, booked));
            }
        }

        own.RemoveAll(pairs.Select(pair => pair.Line).ToHashSet().Contains);
        other.RemoveAll(pairs.Select(pair => pair.Booked).ToHashSet().Contains);
        return pairs;
    }

    private static (DateOnly, BigInteger) KeyOf(PairedLine line) => (line.Day, DigitsOf(line.Transfers[0].Amount.Value));

    private static bool HaveOneEffect(PairedLine line, PairedLine known) =>
        line.Transfers.DebitOf(line.Account) == known.Transfers.DebitOf(line.Account);

    private static bool HaveAlikeTexts(PairedLine line, PairedLine known) =>
        line.Texts.Length == 0 || line.Texts.Any(text => known.Texts.Any(value => LineTexts.AreAlike(text, value)));

    private static bool AreOfTwoBankAccounts(PairedLine line, PairedLine known) =>
        line.BankAccount is { } one && known.BankAccount is { } other && !BankAccountNumbers.AreAlike(one, other);
}
