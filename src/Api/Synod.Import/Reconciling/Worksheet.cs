using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Applies the rules and a person's choices to a statement and its account's postings, and plans the writes. A choice that the ledger has
/// already is not an error, so the same choices complete an interrupted save.
/// </summary>
internal sealed class Worksheet(BankStatement statement, AccountPostings books, ImportLedger ledger, Choices choices)
{
    private readonly Dictionary<long, BankLine> _lines = statement.Lines.ToDictionary(line => line.Number);
    private readonly Dictionary<Item, Pairing> _matchOf = [];
    private readonly HashSet<Item> _keptOpen = [];
    private readonly ILookup<long, AccountId> _feeAccountsOf = choices.FeeAccounts;

    /// <summary>The reversals, fees and booked lines to send, in order, each with its change of the account.</summary>
    public List<(Command Command, Item Change)> Bookings { get; } = [];

    /// <summary>The accounts to which the bookings post differences.</summary>
    public HashSet<AccountId> FeeAccounts { get; } = [];

    /// <summary>All matches, also those of other files' lines.</summary>
    public IEnumerable<Pairing> Matches => _matchOf.Where(pair => pair.Key == pair.Value.Postings[0]).Select(pair => pair.Value);

    public IEnumerable<BankLine> OpenLines => statement.Lines.Where(line => !_matchOf.ContainsKey(line));

    public IEnumerable<Posting> OpenPostings => books.All.Where(posting => !_matchOf.ContainsKey(posting) && !posting.Amount.IsZero);

    /// <exception cref="ChoiceException">A choice cannot be carried out.</exception>
    public void Fill()
    {
        if (_feeAccountsOf.FirstOrDefault(fee => fee.Key != Choices.OtherLines && !_lines.ContainsKey(fee.Key)) is { Key: var unknown })
        {
            throw new ChoiceException(ReconcileOption.FeeAccount, $"The file has no line {unknown} of {books.Account}.");
        }

        // An import of the file's days that the file lacks came from a journal, or from another account's statement.
        var first = statement.First;
        var last = statement.Last;
        SavedMatches.Find(statement.Lines, books.All, books)
            .FindAll(m => !(m is { Rule: MatchRule.Imported, Lines: [{ Number: 0, PostedOn: var day }] } && day > first && day <= last))
            .ForEach(Add);
        choices.ListOf(ReconcileOption.Unmatch)
            .Select(text => FindLine(text) ?? (Item)PostingOf(ReconcileOption.Unmatch, text.TrimStart('='))).ToList().ForEach(Unmatch);
        foreach (var id in choices.ListOf(ReconcileOption.Clear))
        {
            Choose(ReconcileOption.Clear, new(MatchRule.Cleared, MatchState.New, [], [PostingOf(ReconcileOption.Clear, id)]));
        }

        foreach (var (lines, ids) in choices.Matches)
        {
            Choose(ReconcileOption.Match, new(
                MatchRule.Hand, MatchState.New, [.. lines.Select(line => LineOf(ReconcileOption.Match, line)).Distinct()],
                [.. ids.Distinct().Select(id => PostingOf(ReconcileOption.Match, id))]));
        }

        ApplyRules();
    }

    /// <summary>The marks to set, and those to remove.</summary>
    public IEnumerable<ChangeMetadata> MarkChanges() =>
        from posting in books.All
        let match = _matchOf.GetValueOrDefault(posting)
        where match is not ({ State: MatchState.Saved } or { Rule: MatchRule.Booked })
        let mark = match?.State == MatchState.New ? Marks.Write(match, books.Asset) : null
        where mark != posting.Mark
        select new ChangeMetadata(posting.Id, Metadata.None.With(books.MarkKey, mark))
        {
            Remove = new(mark is null ? [books.MarkKey] : []),
            Revision = posting.Revision,
        };

    private void ApplyRules()
    {
        var accepted = choices.ListOf(ReconcileOption.Accept).ToLookup(text => Choices.NumberOf(text) is null);
        var rules = accepted[true].Select(RuleOf).ToHashSet();
        var lines = accepted[false].Select(number => LineOf(ReconcileOption.Accept, number)).ToHashSet();
        var toBook = choices.ListOf(ReconcileOption.Book).Select(number => LineOf(ReconcileOption.Book, number)).ToHashSet();
        while (true)
        {
            var found = Matcher.Match(OpenLines, OpenPostings, books.All, choices.Days)
                .FindAll(match => !match.Items.Any(_keptOpen.Contains));
            var chosen = found.FindAll(match => match.State == MatchState.Proposed
                && (lines.Overlaps(match.Lines) || (rules.Contains(match.Rule) && !toBook.Overlaps(match.Lines))));
            if (chosen.Count + toBook.Count == 0)
            {
                found.ForEach(Add);
                break;
            }

            found.FindAll(match => match.State == MatchState.New).ForEach(Add);
            chosen.ForEach(match => Choose(ReconcileOption.Accept, match with { State = MatchState.New }));
            statement.Lines.FindAll(toBook.Contains).ForEach(Book);

            // The items that are left may match now. The person has not seen these proposals, so a rule's name does not accept them.
            rules.Clear();
            toBook.Clear();
        }

        if (lines.FirstOrDefault(line => !_matchOf.ContainsKey(line)) is { } open)
        {
            throw new ChoiceException(ReconcileOption.Accept, $"Line {open.Number} has no proposal.");
        }
    }

    private void Add(Pairing match)
    {
        foreach (var item in match.Items)
        {
            _matchOf.Add(item, match);
        }
    }

    private void Choose(AnswerOption option, Pairing match)
    {
        if (match.Items.FirstOrDefault(_matchOf.ContainsKey) is not { } taken)
        {
            Add(match.Difference.IsZero ? match : match with { Postings = [.. match.Postings, FeeFor(option, match)] });
        }
        else if (!_matchOf[taken].Lines.ToHashSet().SetEquals(match.Lines) || match.Postings.Except(_matchOf[taken].Postings).Any())
        {
            throw Taken(option, taken);
        }
    }

    private Posting FeeFor(AnswerOption option, Pairing match)
    {
        var line = match.Lines.MinBy(line => line.Number)!;
        var difference = match.Difference;
        var id = books.CurrentId(line.FeeId);
        var size = BigInteger.Abs(difference);
        if (books.Find(id) is { } booked)
        {
            return booked.Amount == difference && !_matchOf.ContainsKey(booked) && !match.Postings.Contains(booked)
                ? booked
                : throw new ChoiceException(option, $"Line {line.Number} already has another fee, {id}: unmatch the line first.");
        }

        if (FeeAccountOf(match) is not { } fees || fees == books.Account || size > UInt128.MaxValue)
        {
            throw new ChoiceException(
                option,
                $"The sums of line {line.Number} differ by {books.Asset.ToMajor(difference)}: the bank has "
                + $"{books.Asset.ToMajor(Item.Sum(match.Lines))}, and the books have {books.Asset.ToMajor(Item.Sum(match.Postings))}. "
                + "To book the difference, name an account for it "
                + Wording.Of(cli: "with --fee-account.", form: "under 'Book differences to'."));
        }

        FeeAccounts.Add(fees);
        var (debit, credit) = difference.Sign == books.Sign ? (books.Account, fees) : (fees, books.Account);
        return Submit(option, new SubmitTransaction(id, [new(debit, credit, new Amount((UInt128)size))], null, Metadata.None, default)
        {
            EffectiveAt = ledger.Calendar.BeginOf(line.Day),
        });
    }

    private AccountId? FeeAccountOf(Pairing match)
    {
        var own = match.Lines.SelectMany(line => _feeAccountsOf[line.Number]).ToArray();
        return (own.Length > 0 ? own : _feeAccountsOf[Choices.OtherLines]).Distinct().ToArray() switch
        {
            [] => null,
            [var account] => account,
            var several => throw new ChoiceException(
                ReconcileOption.FeeAccount,
                $"The difference of line {match.Lines[0].Number} has several accounts: {string.Join(", ", several)}. Give only one."),
        };
    }

    private void Book(BankLine line)
    {
        var id = books.CurrentId(line.Id);
        if (!_matchOf.TryGetValue(line, out var match))
        {
            var transaction = statement.Transactions[line.Number] with { Id = id };
            Add(books.Find(id) is null
                ? new(MatchRule.Booked, MatchState.New, [line], [Submit(ReconcileOption.Book, transaction)])
                : throw new ChoiceException(ReconcileOption.Book, $"Line {line.Number} has the id of another posting, {id}."));
        }
        else if (match.Rule != MatchRule.Imported)
        {
            throw Taken(ReconcileOption.Book, line);
        }
    }

    private Posting Submit(AnswerOption option, SubmitTransaction transaction)
    {
        RequireOpenPeriod(option, transaction.EffectiveAt);
        var dated = ledger.Dated(transaction);
        var posting = books.Plan(dated);
        Bookings.Add((dated, posting));
        return posting;
    }

    private void Unmatch(Item item)
    {
        var match = _matchOf.GetValueOrDefault(item);
        var items = match?.Items.ToList() ?? [item];
        items.ForEach(each => _matchOf.Remove(each));
        _keptOpen.Add(item);
        if (match is { Rule: MatchRule.Imported, Lines: [{ Number: > 0 } line], Postings: [var import] })
        {
            Undo(import.Id == books.CurrentId(line.Id) && import.ImportedDay is not null
                ? import
                : throw new ChoiceException(ReconcileOption.Unmatch,
                    $"{import.Id} was not imported from this file: " + Wording.Of(
                        cli: "run 'synod import undo' on the file that it came from.", form: "press 'Undo this import' on its page.")));
        }

        // A fee has the id that its line had in the mark, and no mark yet after an interruption.
        var marked = match?.Postings[0].Mark is { } mark ? Marks.Read(mark, books.Asset)! : [];
        items.OfType<BankLine>().Concat(marked).Select(each => books.Find(books.CurrentId(each.FeeId))).OfType<Posting>()
            .Where(fee => !_matchOf.ContainsKey(fee)).Distinct().ToList().ForEach(Undo);
    }

    private void Undo(Posting posting)
    {
        RequireOpenPeriod(ReconcileOption.Unmatch, posting.EffectiveAt);
        var date = ledger.DateFor(posting.EffectiveAt)!.Value;
        var reversal = new ReverseTransaction(ImportedLine.UndoOf(posting.Id), posting.Id) { EffectiveAt = date };
        var day = ledger.Calendar.DayOf(date);
        books.PlanUndo(posting, day);
        Bookings.Add((reversal, new Item(day, -posting.Amount)));
    }

    private void RequireOpenPeriod(AnswerOption option, Timestamp? date)
    {
        if (ledger.ClosedProblem(date) is { } why)
        {
            throw new ChoiceException(option, why);
        }
    }

    private ChoiceException Taken(AnswerOption option, Item item) => new(option, item is BankLine line
        ? $"Line {line.Number} is matched with {_matchOf[line].Postings[0].Id}: unmatch it first."
        : $"{((Posting)item).Id} is matched already: unmatch it first.");

    private static MatchRule RuleOf(string name) =>
        name.All(char.IsLetter) && Enum.TryParse<MatchRule>(name, true, out var rule) && rule is >= MatchRule.Equal and <= MatchRule.Day
            ? rule
            : throw new ChoiceException(
                ReconcileOption.Accept,
                    $"'{name}' is neither a line number nor a rule. The rules are equal, late, transfer, fee, amount and day.");

    private BankLine? FindLine(string number) => _lines.GetValueOrDefault(Choices.NumberOf(number) ?? 0);

    private BankLine LineOf(AnswerOption option, string number) =>
        FindLine(number) ?? throw new ChoiceException(option, $"The file has no line {number} of {books.Account}.");

    private Posting PostingOf(AnswerOption option, string text) => (TransactionId.TryParse(text, out var id) ? books.Find(id) : null)
        ?? throw new ChoiceException(
            option,
            $"{books.Account} has no {(option == ReconcileOption.Unmatch ? "line or " : "")}posting '{text}' around the file's days. "
            + Wording.Of(cli: "--since reads older postings.", form: "Set 'Open postings since' to an earlier day to read older ones."));
}
