using System.Numerics;

namespace Synod.Import;

/// <summary>A filled worksheet as of its closing date. Later items are left out, and the rest of their match counts as open.</summary>
internal sealed class ClosingReport
{
    private readonly Worksheet _sheet;
    private readonly BankStatement _statement;
    private readonly AccountPostings _books;
    private readonly DateOnly _date;
    private readonly DateOnly _linesEnd;
    private readonly int _days;
    private readonly OpenItems _open;
    private readonly BigInteger _balance;
    private readonly BigInteger _notInBooks;
    private readonly BigInteger _notAtBank;
    private readonly BigInteger? _bank;

    /// <summary>Compares the bank's balance with the ledger's, which does not have the worksheet's bookings yet.</summary>
    public ClosingReport(
        Worksheet sheet, BankStatement statement, AccountPostings books, Choices choices, BigInteger ledger, BigInteger? bank)
    {
        _sheet = sheet;
        _statement = statement;
        _books = books;
        _date = statement.ClosingDate;
        _days = choices.Days;
        _bank = bank;
        _linesEnd = statement.End;
        var unsettled = sheet.Matches.Where(match => match.State == MatchState.Proposed || !match.Items.All(IsDue)).ToArray();
        _balance = ledger + SumOf(sheet.Bookings.Select(booking => booking.Change));
        _notInBooks = SumOf(sheet.OpenLines.Concat(unsettled.SelectMany(match => match.Lines)));
        var underWay = SumOf(unsettled.SelectMany(match => match.Postings).Concat(books.UndoneAfter(_date)));
        var unmatched = sheet.OpenPostings.Where(CanBeOpen).ToArray();
        _open = choices.DayOf(ReconcileOption.Since) is { } since
            ? OpenItems.From(since, unmatched)
            : OpenItems.Find(statement, sheet.Matches, unmatched, _balance + _notInBooks - underWay - bank);
        _notAtBank = -underWay - Item.Sum(_open.Postings);
    }

    public IEnumerable<ReconciledLine> OpenLines => _sheet.OpenLines.Where<BankLine>(IsDue).Select(ReconciledLine.Of);

    /// <summary>A warning if postings count as open only because of the balance; else null.</summary>
    public string? Warning => _open.Inferred.MinBy(posting => posting.Day) is { } oldest
        ? $"older postings, from {oldest.Id} of {oldest.Day:O} on, count as open because the bank's balance lacks exactly their sum"
        : null;

    public IEnumerable<ReconciledMatch> Matches() => _sheet.Matches
        .Where(match => match.Lines.Any(line => line.Number > 0)
            || (match.Rule == MatchRule.Cleared && (match.State == MatchState.New || match.Postings[0].Day >= _books.RecentFrom)))
        .Where(match => match.State == MatchState.New || match.Items.Any(IsDue))
        .OrderBy(match => match.Lines.FirstOrDefault()?.Number ?? 0).ToArray().Select(ReconciledMatch.Of);

    public IEnumerable<ReconciledPosting> OpenPostings()
    {
        var counted = _open.Postings.ToHashSet();
        var cancelled = Posting.CancelledAmong(_open.Postings);
        var postings = _sheet.OpenPostings.Where(posting => !cancelled.Contains(posting)).ToArray();
        var imported = _sheet.Matches.Where(match => match.Rule is MatchRule.Imported or MatchRule.Booked).Select(match => match.Lines[0]);
        var twins = Matcher.Match(imported.Where(line => line.Number > 0), postings, _books.All, _days)
            .SelectMany(match => match.Postings, (match, posting) => (posting, match.Lines[0])).ToDictionary();
        return postings.Where(p => counted.Contains(p) || twins.ContainsKey(p)).Reverse().OrderBy(p => p.Day)
            .Select(posting => ReconciledPosting.Of(posting, twins.GetValueOrDefault(posting)));
    }

    /// <summary>Explains the bank's balance by the ledger's.</summary>
    public ReconciledStatement Explain()
    {
        var known = new ReconciledStatement(
            _books.Account.Value, _books.Asset.Value, _date, _open.Since, Reconciliation.Minor(_balance), Reconciliation.Minor(_notAtBank),
            Reconciliation.Minor(_notInBooks), []);
        return _bank - _balance - _notAtBank - _notInBooks is not { } rest ? known : known with
        {
            Bank = Reconciliation.Minor(_bank!.Value),
            Unexplained = Reconciliation.Minor(rest),
            Causes = rest.IsZero ? [] : [.. CausesOf(rest)],
        };
    }

    private bool IsDue(Item item) => item.PostedOn <= _date;

    // The file cannot show that the bank lacks a later posting.
    private bool CanBeOpen(Posting posting) => IsDue(posting) && posting.PostedOn <= _linesEnd;

    private BigInteger SumOf(IEnumerable<Item> items) => Item.Sum(items.Where(IsDue));

    private IEnumerable<string> CausesOf(BigInteger rest)
    {
        if (rest == 2 * _bank)
        {
            var opposite = _books.Asset.ToMajor(-rest / 2);
            yield return "The balance fits with the opposite sign, as for a debt: "
                + Wording.Of(cli: $"use --closing-balance {opposite}.", form: $"enter {opposite} as the 'Closing balance'.");
        }

        if (_date > _linesEnd)
        {
            yield return $"The file's lines end on {_linesEnd:O}: reconcile up to that day, and the later days with their own file.";
        }
        else if (Array.Find(_open.Postings, posting => posting.Amount == rest) is { } open)
        {
            yield return $"The open posting {open.Id} has this amount. If it needs no line, as an opening balance, "
                + Wording.Of(cli: $"use --clear {open.Id}.", form: "select it under 'Open', and press 'Clear'.");
        }
        else if (_sheet.OpenPostings.Except(_open.Postings).FirstOrDefault(p => IsDue(p) && p.Amount == -rest) is { } old)
        {
            yield return $"The older posting {old.Id} has this amount. If it is not yet at the bank, "
                + Wording.Of(cli: $"count it with --since {old.Day:O}.", form: $"set 'Open postings since' to {old.Day:O}.");
        }

        yield return $"The statement for the days before {_statement.First:O} may not be reconciled yet.";
        yield return "A line of an earlier file, or the opening balance, may not be in the books.";
        yield return $"A posting before {_open.Since:O} may not have reached the bank: "
            + Wording.Of(cli: "use --since to count older postings.", form: "set 'Open postings since' to an earlier day to count it.");
    }
}
