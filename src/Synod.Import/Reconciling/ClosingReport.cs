using System.Numerics;

namespace Synod.Import;

/// <summary>A filled worksheet as of its closing date. Later items are left out, and the rest of their match counts as open.</summary>
internal sealed class ClosingReport(Worksheet sheet, BankStatement statement, AccountPostings books, DateOnly date, Choices choices)
{
    private readonly DateOnly _since = choices.DayOf(ReconcileOption.Since)
        ?? sheet.Matches.SelectMany(match => match.Lines).Select(line => line.Day).Append(statement.First).Min();

    public IEnumerable<ReconciledLine> OpenLines => sheet.OpenLines.Where(line => line.Day <= date).Select(ReconciledLine.Of);

    public IEnumerable<ReconciledMatch> Matches() => sheet.Matches
        .Where(match => match.Rule == MatchRule.Cleared || match.Lines.Any(line => line.Number > 0))
        .Where(match => match.State == MatchState.New || match.Items.Any(item => item.Day <= date))
        .OrderBy(match => match.Lines.FirstOrDefault()?.Number ?? 0).ToArray().Select(ReconciledMatch.Of);

    public IEnumerable<ReconciledPosting> OpenPostings()
    {
        var imported = sheet.Matches.Where(match => match.Rule is MatchRule.Imported or MatchRule.Booked).Select(match => match.Lines[0]);
        var twins = Matcher.Match(imported.Where(line => line.Number > 0), sheet.OpenPostings, books.All, choices.Days)
            .SelectMany(match => match.Postings, (match, posting) => (posting, match.Lines[0])).ToDictionary();
        return sheet.OpenPostings.Where(p => (p.Day >= _since && p.Day <= date) || twins.ContainsKey(p)).Reverse().OrderBy(p => p.Day)
            .Select(posting => ReconciledPosting.Of(posting, twins.GetValueOrDefault(posting)));
    }

    /// <summary>Explains the bank's balance by the ledger's, which does not have the worksheet's bookings yet.</summary>
    public ReconciledStatement Explain(BigInteger ledger, BigInteger? bank)
    {
        var unsettled = sheet.Matches.Where(m => m.State == MatchState.Proposed || m.Items.Any(item => item.Day > date)).ToArray();
        var balance = ledger + SumOf(sheet.Bookings.Select(booking => booking.Change));
        var notInBooks = SumOf(sheet.OpenLines.Concat(unsettled.SelectMany(match => match.Lines)));
        var notAtBank = -SumOf(
            sheet.OpenPostings.Where(p => p.Day >= _since).Concat(unsettled.SelectMany(m => m.Postings)).Concat(books.UndoneAfter(date)));
        var known = new ReconciledStatement(
            books.Account.Value, books.Asset.Value, date, _since, Reconciliation.Minor(balance), Reconciliation.Minor(notAtBank),
            Reconciliation.Minor(notInBooks), []);
        return bank - balance - notAtBank - notInBooks is not { } rest ? known : known with
        {
            Bank = Reconciliation.Minor(bank!.Value),
            Unexplained = Reconciliation.Minor(rest),
            Causes = rest.IsZero ? [] : [.. CausesOf(rest)],
        };
    }

    private BigInteger SumOf(IEnumerable<Item> items) => Item.Sum(items.Where(item => item.Day <= date));

    private IEnumerable<string> CausesOf(BigInteger rest)
    {
        if (sheet.OpenPostings.FirstOrDefault(p => p.Day <= date && p.Amount == (p.Day < _since ? -rest : rest)) is { } equal)
        {
            yield return equal.Day < _since
                ? $"The older posting {equal.Id} has this amount. If it is not yet at the bank, count it with --since {equal.Day:O}."
                : $"The open posting {equal.Id} has this amount. If it needs no line, as an opening balance, use --clear {equal.Id}.";
        }

        yield return $"A file of the days before {statement.First:O} may not be reconciled yet.";
        yield return "A line of an earlier file, or the opening balance, may not be in the books.";
        yield return $"A posting before {_since:O} may not be at the bank: --since counts older ones.";
    }
}
