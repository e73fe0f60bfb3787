using static Synod.Import.MapChanges;

namespace Synod.Import;

/// <summary>The doubts about the lines of a statement: which of them happened, in which order, and on whose account.</summary>
internal sealed class LineDoubts(StatementColumns columns, string account)
{
    private const int MaxAskedWords = 8;
    private const int MaxBalances = 4;

    // The values that mean "yes" in a column with a name such as "Pending" or "Declined".
    private static readonly Phrases Yes = new("true, yes, y, x, 1, ja, oui, sí, si, да, 是");

    private static readonly Phrases Wallet = new("guthaben, pay pal guthaben, 零钱");

    private StudiedTable Table => columns.Table;

    /// <summary>The doubts.</summary>
    /// <param name="source">The columns of the amount.</param>
    public IEnumerable<Doubt> All(AmountSource source) =>
    [
        .. columns.Statuses.SelectMany(column => OfStatus(column, source)),
        .. columns.All.Except(columns.Statuses).SelectMany(OfOtherColumn), .. OfAccounts(),
        .. columns.Named(ColumnRole.Funding).Take(1).SelectMany(OfFunding), .. OfOpening(source), .. OfBalance(source), .. OfOrder(),
    ];

    // Other columns than the status may mark lines that did not happen. "Memo" among values such as "Credit" surely does. "Draft" among
    // payment types may just mean a cheque.
    private static IEnumerable<Doubt> OfOtherColumn(ColumnStudy column)
    {
        if (column is not { IsDate: false, Words: { } words } || column.Says.Is(ColumnRole.Text) || column.Says.Is(ColumnRole.Category)
            || column.Says.Words is ["memo"] || column.Says.IsOtherStatus)
        {
            return [];
        }

        var isFlag = column.Says.Words.Count <= 2 && StatusWords.Of(column.Name) == LineStatus.NotBooked;
        var marks = words.Where(word => isFlag ? Yes.Has(Phrases.WordsOf(word)) : StatusWords.IsNotBooked(word)).ToArray();
        var (received, spent) = DirectionWords.Of(words);
        var isSure = isFlag || (!column.Says.Is(ColumnRole.Direction) && !words.Except([.. marks, .. received, .. spent]).Any());
        return marks.Take(MaxAskedWords).Select(word => new Doubt(
            isSure ? Asking.Never : Asking.UnlessProved,
            $"Are lines with '{word}' in '{column.Name}' booked?",
            [new(AnswerOption.NotBooked, word, Ignore(Condition(column.Name, [word]))), new(AnswerOption.Booked, word, same => same)],
            Ignore(Word(MapVersion2.Open))));
    }

    // A wallet also lists payments from a card, which leave its balance alone. As a status, the column refuses next month's new card.
    private static IEnumerable<Doubt> OfFunding(ColumnStudy column)
    {
        var words = column.Words?.Where(word => !WrittenNumber.IsEmpty(word)).ToArray() ?? [];
        var own = words.Where(word => SummaryWords.MentionsBalance(word) || Wallet.Has(Phrases.WordsOf(word))).ToArray();

        // A shop's "Payment method" is its customers' and has many cards, so the name alone counts only if it speaks of funding.
        if (words.Length == 0 || (own.Length == 0 && !column.Says.Words.Contains("funding")))
        {
            return [];
        }

        return words.Except(own).Take(MaxAskedWords).Select(word => new Doubt(
            Asking.UnlessProved,
            $"Do lines with '{word}' in '{column.Name}' change this account's balance?",
            [new(AnswerOption.NotBooked, word, Status(column, [], [word])), new(AnswerOption.Booked, word, Status(column, [word], []))],
            Status(column, [MapVersion2.Open], []))).Append(Doubt.Silent([Status(column, own, [])]));
    }

    private static MapChange Status(ColumnStudy column, string[] booked, string[] notBooked) => document => document with
    {
        Status =
        [
            .. (document.Status ?? []).Append(new(column.Name)).DistinctBy(status => status.Column)
                .Select(status => status.Column != column.Name ? status : status with
                {
                    Booked = booked.Length == 0 ? status.Booked : [.. status.Booked ?? [], .. booked],
                    NotBooked = notBooked.Length == 0 ? status.NotBooked : [.. status.NotBooked ?? [], .. notBooked],
                }),
        ],
    };

    // Only the first MaxAskedWords unknown words become questions. Lines with any further unknown word are refused.
    private IEnumerable<Doubt> OfStatus(ColumnStudy column, AmountSource source)
    {
        var words = column.Words ?? [];
        var asked = 0;

        // A name such as "Payout status" may be about something else. Only a line that it calls booked shows that it is about the lines.
        var isOfLines = column.Says.IsWholly(ColumnRole.Status) || words.Any(word => StatusWords.Of(word) == LineStatus.Booked);
        foreach (var word in words.Where(word => StatusWords.Of(word) != LineStatus.Unknown || ++asked <= MaxAskedWords))
        {
            var status = StatusWords.Of(word);
            var booked = new Choice(AnswerOption.Booked, word, status == LineStatus.Booked ? same => same : Status(column, [word], []));
            var notBooked = new Choice(
                AnswerOption.NotBooked, word, status == LineStatus.NotBooked ? same => same : Status(column, [], [word]));
            var question = $"Are lines with '{word}' in '{column.Name}' booked?";
            var open = Status(column, [MapVersion2.Open], []);

            // An unknown word that all lines have needs no question. A reversed line is booked if the balances include it.
            yield return status switch
            {
                LineStatus.Unknown when words.Count > 1 || !Table.IsFull(column) =>
                    new(Asking.UnlessProved, question, [booked, notBooked], open),
                LineStatus.Reversed when MayBeRefunds(column, word, source) =>
                    new(Asking.UnlessProved, question, [booked, notBooked], open),
                LineStatus.Reversed =>
                    new Doubt(Asking.Never, question, [new(null, "", same => same), booked, notBooked], open) { Tried = 2 },
                LineStatus.NotBooked when !isOfLines => new(Asking.UnlessProved, question, [notBooked, booked], open),
                LineStatus.NotBooked => new Doubt(Asking.Never, question, [notBooked, booked], open) { Tried = 1 },
                _ => new Doubt(Asking.Never, question, [booked, notBooked], open) { Tried = 1 },
            };
        }
    }

    // A line that is called refunded may be the refund itself, and not a payment that was taken back: a negative one among sales, or a
    // positive one among purchases.
    private bool MayBeRefunds(ColumnStudy column, string word, AmountSource source)
    {
        var amounts = Table.Sample.ToLookup(row => column.In(row).Equals(word, StringComparison.OrdinalIgnoreCase), source.Column.NumberIn);
        var positiveLead = amounts[false].Sum(amount => Math.Sign(amount));
        if (positiveLead >= 0)
        {
            return positiveLead > 0 && amounts[true].Any(amount => amount < 0);
        }

        // A cancelled deposit is no refund, and a refund beside its purchase is booked anyway.
        var purchases = amounts[true].Where(amount => amount < 0).ToHashSet();
        return DirectionWords.FindAtEnd(word) is { } last && DirectionWords.IsRefund(last)
            && amounts[true].Any(amount => amount > 0 && !purchases.Contains(-amount));
    }

    private IEnumerable<Doubt> OfAccounts()
    {
        bool HasSeveral(ColumnStudy c) => c.Words?.Count is null or > 1 && Table.IsFull(c) && !c.HasDecimals;
        var sure = columns.IsOfStatementFormat
            ? columns.All.Take(1).FirstOrDefault(HasSeveral)
            : columns.Sections ?? columns.All.FirstOrDefault(c => c.Says.IsWholly(ColumnRole.OwnAccount) && HasSeveral(c));
        var of = sure ?? columns.Named(ColumnRole.Account).FirstOrDefault(c => c.Says.IsWholly(ColumnRole.Account) && HasSeveral(c));
        var isNamed = of is not null;
        of ??= columns.All.Any(c => c.Says.IsWholly(ColumnRole.OwnAccount)) ? null : columns.All.FirstOrDefault(
            c => (c.Says.MayBeOwnAccount || (c.Says.Words is ["product"] && columns.Balance is not null)) && HasSeveral(c));
        if (of is null)
        {
            yield break;
        }

        // Budget programs name the counterparty under payee and category. Headings are not proof, since they may be months.
        var isSure = (sure is not null && sure != columns.Sections)
            || (columns.Named(ColumnRole.Category).Any() && columns.Named(ColumnRole.Text).Any() && sure is null && isNamed);
        var part = $":{{{of.Name}}}";
        MapChange each = document => document with
        {
            File = document.File! with { Repeat = of == columns.Sections ? [of.Name] : null },
            Transaction = document.Transaction with
            {
                Id = document.Transaction.Id.Insert(account.Length, part),
                Account = document.Transaction.Account.Insert(account.Length, part),
            },
            Accounts = [document.Accounts[0] with { Match = account + ":*" }, .. document.Accounts.Skip(1)],
        };
        yield return new Doubt(
            isSure ? Asking.Never : Asking.UnlessProved,
            $"Does '{of.Name}' say which of your accounts a line belongs to?",
            [new(AnswerOption.Accounts, of.Name, each), new(AnswerOption.Accounts, "none", same => same with { Unrelated = [of.Name] })],
            Transaction(t => t with { Account = MapVersion2.Open }))
        {
            Tried = isSure ? 1 : 2,
        };
    }

    // An opening balance is left out if the file has a closing balance too. Otherwise its amount may be the account's first deposit.
    private IEnumerable<Doubt> OfOpening(AmountSource source)
    {
        var leaveOut = Ignore(Word("balances"));
        if (!Table.Summaries.TryGetValue(Summary.Opening, out var row) || Table.Summaries.Count > 1 || !Table.Sample.Contains(row)
            || source.Columns.All(column => column.NumberIn(row) == 0) || columns.Date.In(row).Length == 0)
        {
            yield return Doubt.Silent([leaveOut]);
            yield break;
        }

        var text = row.Fields.First(cell => SummaryWords.Of([cell]) == Summary.Opening);
        yield return new Doubt(
            Asking.Always,
            $"Should '{text}' be booked, or does it only carry over the account's balance?",
            [new(AnswerOption.Booked, text, same => same), new(AnswerOption.NotBooked, text, leaveOut)],
            Ignore(Word(MapVersion2.Open)));
    }

    // A column without a known name is the balance if it follows from the amounts.
    private IEnumerable<Doubt> OfBalance(AmountSource source) => columns.Balance is not null ? [] :
    [
        Doubt.Silent(columns.All
            .Where(c => c.IsNumber && !c.IsRowNumber && Table.IsFull(c) && !source.Columns.Contains(c))
            .Where(c => (!c.Says.IsKnown || c.Says.Is(ColumnRole.Amount)) && !source.IsReplacedBy(c, Table.Sample))
            .TakeLast(MaxBalances).Select(c => (string?)c.Name).Prepend(null)
            .Select(name => Transaction(t => t with { Balance = name }))),
    ];

    private IEnumerable<Doubt> OfOrder() => columns.Dates.IsNewestFirst is not null ? [] :
    [
        Doubt.Silent([same => same, document => document with { File = document.File! with { Order = FileFormatDocument.NewestFirst } }]),
    ];
}
