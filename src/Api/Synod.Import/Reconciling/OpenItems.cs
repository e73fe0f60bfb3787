using System.Numerics;

namespace Synod.Import;

/// <summary>
/// The unmatched postings that are not yet at the bank (docs/guides/reconcile.md, "Open items"). Those from before the account's first
/// statement are presumed to be in its opening balance, unless the bank's balance lacks exactly the last of them.
/// </summary>
/// <param name="Since">The day from which postings count.</param>
/// <param name="Postings">The postings that count.</param>
/// <param name="Inferred">Those of them that count only because of the balance.</param>
internal sealed record OpenItems(DateOnly Since, Posting[] Postings, Posting[] Inferred)
{
    /// <summary>The postings from a day that the user chose.</summary>
    public static OpenItems From(DateOnly since, Posting[] unmatched) => new(since, Array.FindAll(unmatched, p => p.Day >= since), []);

    /// <summary>Finds the day.</summary>
    /// <param name="matches">All matches of the account.</param>
    /// <param name="unmatched">Its unmatched postings up to the closing date.</param>
    /// <param name="missing">The sum that the bank's balance lacks; null if that balance is unknown.</param>
    public static OpenItems Find(BankStatement statement, IEnumerable<Pairing> matches, Posting[] unmatched, BigInteger? missing)
    {
        // An import does not record that it met a transfer again. So transfers have a day of their own, that of the first matched one.
        var own = Starts(matches, isTransfer: false);
        var transfers = Starts(matches.Where(match => match.Postings[0].IsTransfer), isTransfer: true);
        var (since, transfersSince) = own.Join(transfers, a => missing - a.Sum, b => b.Sum, (a, b) => (a.Day, b.Day))
            .FirstOrDefault((own[0].Day, transfers[0].Day));
        var counted = Array.FindAll(unmatched, p => p.Day >= (p.IsTransfer ? transfersSince : since));
        return new(since, counted, Array.FindAll(counted, p => p.Day < (p.IsTransfer ? transfers : own)[0].Day));

        // The possible days, the likeliest first, each with the sum of the postings from that day.
        List<(DateOnly Day, BigInteger Sum)> Starts(IEnumerable<Pairing> known, bool isTransfer)
        {
            var postings = Array.FindAll(unmatched, p => p.IsTransfer == isTransfer);
            var first = known.SelectMany(match => match.Lines).Select(line => line.Day).Append(statement.First).Min();
            DateOnly[] days = [statement.Begin < first ? statement.Begin : first, first];
            var starts = days.Select(day => (Day: day, Sum: Item.Sum(postings.Where(p => p.Day >= day)))).ToList();
            foreach (var day in postings.Where(p => p.Day < first).GroupBy(p => p.Day).OrderByDescending(day => day.Key))
            {
                starts.Add((day.Key, starts[^1].Sum + Item.Sum(day)));
            }

            return starts;
        }
    }
}
