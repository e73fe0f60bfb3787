using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Pairs lines with the transfers that other accounts' statements brought. Equal transfers are interchangeable, so this rule does not drop
/// rivals: a line that it left out would be booked twice.
/// </summary>
internal static class TransferRule
{
    /// <summary>The most days from a transfer's departure to its arrival.</summary>
    public const int MaxDays = 10;

    /// <summary>These days, the likeliest first. A card is often credited before the bank account is debited.</summary>
    public static readonly int[] Delays = [0, 1, 2, 3, 4, 5, -1, -2, -3, -4, -5, 6, 7, 8, 9, MaxDays];

    /// <summary>The matches. Lines whose contra account is the transfer's other side come first, and may differ by a fee.</summary>
    public static List<Pairing> Match(List<BankLine> lines, List<Posting> postings)
    {
        var transfers = postings.FindAll(posting => posting.IsTransfer);
        var matches = new List<Pairing>();
        var taken = new HashSet<Item>();
        if (transfers.Count > 0)
        {
            Take((item, contra) => (item.Amount, contra), (_, _) => true);
            Take((item, _) => (item.Amount, null), (_, _) => true);
            Take((item, contra) => (item.Amount.Sign, contra), Matcher.IsLessFee);
        }

        return matches;

        void Take(Func<Item, AccountId?, (BigInteger, AccountId?)> keyOf, Func<BigInteger, BigInteger, bool> fits)
        {
            var alike = transfers.Where(posting => !taken.Contains(posting)).ToLookup(posting => keyOf(posting, posting.OtherSide[0]));
            var groups = lines.Where(line => !taken.Contains(line)).OrderBy(line => line.Day).GroupBy(line => keyOf(line, line.Contra));
            foreach (var group in groups.Where(group => alike.Contains(group.Key)))
            {
                // Taking the nearest can strand the first transfer of a series and its last line. Taking them in order cannot.
                var nearest = Pair(Delays.SelectMany(delay => group.Select(line => (line, DayOf(line, delay)))), alike[group.Key], fits);
                var days = group.SelectMany(line => Delays.Select(delay => DayOf(line, delay)).Order(), (line, day) => (line, day));
                matches.AddRange(Pair(days, alike[group.Key], fits) is var inOrder && inOrder.Count > nearest.Count ? inOrder : nearest);
            }

            taken.UnionWith(matches.SelectMany(match => match.Items));
        }
    }

    private static int DayOf(BankLine line, int delay) => line.Day.DayNumber - (delay * line.Amount.Sign);

    private static List<Pairing> Pair(
        IEnumerable<(BankLine Line, int Day)> attempts, IEnumerable<Posting> postings, Func<BigInteger, BigInteger, bool> fits)
    {
        var byDay = postings.GroupBy(posting => posting.ImportedDay!.Value.DayNumber).ToDictionary(day => day.Key, day => day.ToList());
        var pairs = new Dictionary<BankLine, Pairing>();
        foreach (var (line, day) in attempts.Where(attempt => !pairs.ContainsKey(attempt.Line)))
        {
            if (byDay.TryGetValue(day, out var left) && left.FindLastIndex(posting => fits(line.Amount, posting.Amount)) is >= 0 and var at)
            {
                var isSure = day == line.Day.DayNumber && left[at].Amount == line.Amount;
                pairs[line] = new Pairing(MatchRule.Transfer, isSure ? MatchState.New : MatchState.Proposed, [line], [left[at]]);
                left.RemoveAt(at);
            }
        }

        return [.. pairs.Values];
    }
}
