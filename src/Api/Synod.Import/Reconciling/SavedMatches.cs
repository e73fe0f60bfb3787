using System.Numerics;

namespace Synod.Import;

/// <summary>Finds the matches that a ledger has (docs/reference/matching.md, "How matches are stored").</summary>
internal static class SavedMatches
{
    /// <summary>
    /// The matches of some postings, with the file's lines in the place of the marked ones that it has. A match is left out if the file
    /// has one of its lines, and its sums disagree or another match has that line.
    /// </summary>
    public static List<Pairing> Find(IReadOnlyList<BankLine> lines, IReadOnlyCollection<Posting> postings, AccountPostings books)
    {
        var byId = new Dictionary<TransactionId, BankLine>(lines.Count);
        foreach (var line in lines)
        {
            byId[line.Id] = byId[books.CurrentId(line.Id)] = line;
        }

        var imported = postings.Where(p => p.Mark is null && (p is { ImportedDay: not null, IsTransfer: false } || byId.ContainsKey(p.Id)))
            .Select(p => new Pairing(MatchRule.Imported, MatchState.Saved, [LineOf(p)], [p]));
        var marked = postings.Where(p => p.Mark is not null).GroupBy(p => p.Mark!).SelectMany(same =>
            Marks.Read(same.Key, books.Asset) is [_, ..] named
                ? [new Pairing(MatchRule.Marked, MatchState.Saved, named, [.. same])]
                : same.Select(p => new Pairing(MatchRule.Cleared, MatchState.Saved, [], [p])));
        var matches = imported.Concat(marked).ToList();

        Replace(matches, mark => byId.GetValueOrDefault(mark.Id) is { } line && IsSame(line, mark) ? line : null);
        ReplaceAlike(matches, lines, line => line.PostedOn);

        // A mark from a layout with one date may have the day of the purchase. One before this file's days is another purchase.
        if (lines.Where(line => line.PostedOn != line.Day).ToArray() is [_, ..] postedLater)
        {
            var first = lines.Min(line => line.PostedOn);
            ReplaceAlike(matches.FindAll(match => match.Lines.All(mark => mark.PostedOn >= first)), postedLater, line => line.Day);
        }

        var claimed = new HashSet<BankLine>();
        return matches.FindAll(match => match.Lines.All(line => line.Number == 0)
            || (match.Difference.IsZero && !match.Lines.Any(claimed.Contains) && match.Lines.All(claimed.Add)));
    }

    private static BankLine LineOf(Posting import) => new(import.Id, import.ImportedDay ?? import.Day, import.Amount)
    {
        PostedOn = import.ImportedPostingDay ?? import.ImportedDay ?? import.Day,
    };

    // Some banks use an id again in a later file.
    private static bool IsSame(BankLine line, BankLine mark) => mark.Day == line.Day || mark.Day == line.PostedOn
        || (line.Amount == mark.Amount && Math.Abs(line.Day.DayNumber - mark.Day.DayNumber) <= AccountPostings.DaysBefore);

    private static void ReplaceAlike(List<Pairing> matches, IReadOnlyList<BankLine> lines, Func<BankLine, DateOnly> dayOf)
    {
        var alike = new Dictionary<(DateOnly, BigInteger), Queue<BankLine>>();
        foreach (var mark in matches.SelectMany(match => match.Lines).Where(line => line.Number == 0))
        {
            alike.TryAdd((mark.PostedOn, mark.Amount), []);
        }

        foreach (var line in lines.Where(line => alike.ContainsKey((dayOf(line), line.Amount))).Except(matches.SelectMany(m => m.Lines)))
        {
            alike[(dayOf(line), line.Amount)].Enqueue(line);
        }

        Replace(matches, mark => alike[(mark.PostedOn, mark.Amount)].TryDequeue(out var line) ? line : null);
    }

    private static void Replace(List<Pairing> matches, Func<BankLine, BankLine?> find)
    {
        foreach (var lines in matches.Select(match => match.Lines))
        {
            for (var i = 0; i < lines.Length; i++)
            {
                if (lines[i].Number == 0)
                {
                    lines[i] = find(lines[i]) ?? lines[i];
                }
            }
        }
    }
}
