using System.Numerics;

namespace Synod.Import;

/// <summary>Finds the matches that a ledger has (docs/guides/reconcile.md, "How matches are stored").</summary>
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

        var imported = postings.Where(p => p.Mark is null && (p.ImportedDay is not null || byId.ContainsKey(p.Id)))
            .Select(p => new Pairing(MatchRule.Imported, MatchState.Saved, [new(p.Id, p.ImportedDay ?? p.Day, p.Amount)], [p]));
        var marked = postings.Where(p => p.Mark is not null).GroupBy(p => p.Mark!).SelectMany(same =>
            Marks.Read(same.Key, books.Asset) is [_, ..] named
                ? [new Pairing(MatchRule.Marked, MatchState.Saved, named, [.. same])]
                : same.Select(p => new Pairing(MatchRule.Cleared, MatchState.Saved, [], [p])));
        var matches = imported.Concat(marked).ToList();

        // Some banks use an id again in a later file.
        Replace(matches, mark => byId.GetValueOrDefault(mark.Id) is { } line && (line.Day == mark.Day || line.Amount == mark.Amount)
            ? line
            : null);

        var alike = new Dictionary<(DateOnly, BigInteger), Queue<BankLine>>();
        foreach (var mark in matches.SelectMany(match => match.Lines).Where(line => line.Number == 0))
        {
            alike.TryAdd((mark.Day, mark.Amount), []);
        }

        foreach (var line in lines.Where(line => alike.ContainsKey((line.Day, line.Amount))).Except(matches.SelectMany(m => m.Lines)))
        {
            alike[(line.Day, line.Amount)].Enqueue(line);
        }

        Replace(matches, mark => alike[(mark.Day, mark.Amount)].TryDequeue(out var line) ? line : null);
        var claimed = new HashSet<BankLine>();
        return matches.FindAll(match => match.Lines.All(line => line.Number == 0)
            || (match.Difference.IsZero && !match.Lines.Any(claimed.Contains) && match.Lines.All(claimed.Add)));
    }

    private static void Replace(List<Pairing> matches, Func<BankLine, BankLine?> find)
    {
        foreach (var lines in matches.Select(match => match.Lines))
        {
            for (var i = 0; i < lines.Length; i++)
            {
                lines[i] = lines[i].Number == 0 ? find(lines[i]) ?? lines[i] : lines[i];
            }
        }
    }
}
