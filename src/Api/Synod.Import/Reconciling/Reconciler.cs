namespace Synod.Import;

/// <summary>Compares a bank's file with the books (docs/guides/reconcile.md). It writes nothing.</summary>
/// <param name="source">Reads the ledger.</param>
/// <param name="ledger">The ledger's dates.</param>
/// <param name="choices">The options.</param>
/// <param name="most">The most lines, and the most postings, to hold.</param>
internal sealed class Reconciler(ILedgerLines source, ImportLedger ledger, Choices choices, int most)
{
    // The key in an account's metadata under which each save leaves its digest.
    private const string SaveKey = "reconciled:save";
    private const int SaveDigestLength = 16;

    /// <summary>The result, and its writes as commands.</summary>
    /// <exception cref="FormatException">The file does not fit the mapping.</exception>
    /// <exception cref="ChoiceException">A choice cannot be carried out.</exception>
    /// <exception cref="TooManyItemsException">There are too many lines or postings.</exception>
    public async Task<(Reconciliation Result, IEnumerable<Command> Writes)> RunAsync(
        ImportMap map, string mapText, StatementFile content, ScratchFiles scratch)
    {
        if (!BankStatement.IsMadeBy(map))
        {
            throw new FormatException(
                "reconciling needs a bank statement with a version 2 mapping that has 'effectiveAt' and no 'journal'");
        }

        await using var file = await MappedFile.OpenAsync(map, content, scratch);
        file.EnsureAccounted(allowsGaps: true);
        file.Calendar = ledger.Calendar;
        var tally = new ImportTally();
        var statements = await BankStatement.ReadAsync(map, file, scratch, tally, choices, most);
        if (statements.Length == 0)
        {
            var why = tally.Shown is [var refused, ..] ? $". Line {refused.Line}: {refused.Detail}"
                : Wording.Of(cli: ": name the account with --account", form: ": name its account under 'Account, categories and mapping'");
            throw new FormatException("it has no line to reconcile" + why);
        }

        var chosen = choices.AccountOf(ReconcileOption.Account);
        if (Array.FindAll(statements, each => each.Account == (chosen ?? each.Account)) is not [var statement])
        {
            var names = string.Join(", ", statements.Take(ImportTally.MaxShown).Select(each => each.Account));
            var question = new OpenQuestion(
                $"Choose the account to reconcile{Wording.Of(cli: " with --account", form: "")}. The file has {names}.",
                [.. statements.Select(each => new OpenReading(ReconcileOption.Account.Name, each.Account.Value, null))]);
            return (Reconciliation.Asking(mapText, [question]), []);
        }

        var books = new AccountPostings(source, ledger, map, statement.Account, statement.Asset);
        var date = statement.ClosingDate;
        var account = await ReadAccountAsync(books);
        var bank = choices.Of(ReconcileOption.ClosingBalance) is not { } typed
            ? statement.BalanceOn(date)
            : TypedFigure.Read(ReconcileOption.ClosingBalance, typed, books.Asset);
        var balance = books.Sign * await source.ReadDebitAsync(books.Account, ledger.Calendar.BeginOf(date.AddDays(1)));
        await books.ReadAsync(
            statement.Lines, statement.First, new[] { statement.Last, date }.Max(), choices.DayOf(ReconcileOption.Since), most, most / 2);

        var sheet = new Worksheet(statement, books, ledger, choices);
        sheet.Fill();
        var bookings = sheet.Bookings.ConvertAll(booking => booking.Command);
        await CheckFeeAccountsAsync(sheet.FeeAccounts, map, books.Asset);
        var writes = (await AccountsToOpenAsync(bookings, map, books.Asset)).Concat(bookings).Concat(sheet.MarkChanges());
        writes = Guarded(writes, books.Account, account);
        var report = new ClosingReport(sheet, statement, books, choices, balance, bank);
        var explained = report.Explain();
        var otherNumber = choices.Of(ReconcileOption.AllowSimilar) == "true"
            ? null
            : await new OtherFiles(map, file, source, scratch).FindOtherNumberAsync(statement.Account, statement.BankAccounts);
        if (bookings.Exists(booking => booking is SubmitTransaction))
        {
            var isProved = tally.Refused == 0 && IsProved(statement, file.Coverage, explained);
            EnsureMayBook(statement, otherNumber, isTrusted: isProved || map.IsConfirmed != false);
        }

        string?[] warnings =
        [
            file.Warning, otherNumber, SideWarningOf(account, books),
            tally.Refused > 0 ? $"lines that cannot be read: {tally.Refused.Grouped()}" : null,
            choices.Of(ReconcileOption.ClosingBalance) is null ? statement.Warning : null, books.Warning, report.Warning,
        ];
        var result = new Reconciliation(
            mapText, [], tally.Shown, report.Matches(), report.OpenLines, report.OpenPostings(),
            writes.Select(write => PlannedWrite.Of(ledger.Name, write)), explained, Warnings.Join(warnings));
        return (result, writes);
    }

    // The bank's balance is a control total, if all lines count towards it. A sum of zero fits any unit and sign.
    private static bool IsProved(BankStatement statement, Coverage coverage, ReconciledStatement explained) =>
        coverage.DoubtOf(statement.Account, statement.Lines.Count) is null
        || (explained.Unexplained == "0" && statement.Last <= explained.Date && !Item.Sum(statement.Lines).IsZero);

    private void EnsureMayBook(BankStatement statement, string? otherNumber, bool isTrusted)
    {
        var option = statement.Transactions.Count > 0 ? ReconcileOption.Book : ReconcileOption.FeeAccount;
        if (otherNumber is not null)
        {
            throw new ChoiceException(option, $"Nothing is booked, because {otherNumber}. If the bank has changed the number, "
                + Wording.Of(cli: "add --allow-similar.", form: "tick 'The bank has changed the account number'."));
        }

        if (!isTrusted && choices.Of(ReconcileOption.Yes) != "true")
        {
            throw new ChoiceException(option, "Nothing proves this new mapping. " + Wording.Of(
                cli: "Give a --closing-balance that leaves nothing unexplained, or check the lines' amounts and signs, and add --yes.",
                form: "Give a closing balance that leaves nothing unexplained, or check the lines' amounts and signs, and confirm them."));
        }
    }

    // A save begins with a change of the account, at the revision from before its postings were read. So the ledger refuses the second of
    // two saves that rest on one state. The digest keeps it from taking that one for a retry of the first.
    private IEnumerable<Command> Guarded(IEnumerable<Command> writes, AccountId id, BookedAccount account)
    {
        if (!writes.Any())
        {
            return writes;
        }

        var digest = writes.Select(write => PlannedWrite.Of(ledger.Name, write).ToJson())
            .Aggregate($"{account.Revision}", (earlier, request) => IdText.Digest(earlier + request));
        var metadata = account.Metadata.With(SaveKey, digest[..SaveDigestLength]);
        return writes.Prepend(new ChangeAccount(id, account.Revision) { Metadata = metadata });
    }

    private static string? SideWarningOf(BookedAccount account, AccountPostings books) =>
        (account.Side == NormalSide.Debit) == (books.Sign > 0)
            ? null
            : $"'{books.Account}' has another normal side than in the mapping, so its amounts are shown with the opposite sign";

    private async Task<BookedAccount> ReadAccountAsync(AccountPostings books) => await source.FindAccountAsync(books.Account) switch
    {
        null => throw new ChoiceException(ReconcileOption.Account, $"The mapping's account '{books.Account}' is not in the ledger."),
        var (asset, _) when asset != books.Asset =>
            throw new ChoiceException(ReconcileOption.Account, $"'{books.Account}' holds {asset}, but the file is in {books.Asset}."),
        var account => account,
    };

    private async Task CheckFeeAccountsAsync(IEnumerable<AccountId> accounts, ImportMap map, Asset asset)
    {
        foreach (var id in accounts)
        {
            var held = (await source.FindAccountAsync(id))?.Asset
                ?? (map.Accounts.Of(id) is null ? await source.FindChartAssetAsync(id) : asset);
            if (held != asset)
            {
                throw new ChoiceException(ReconcileOption.FeeAccount, held is null
                    ? $"The account '{id}' does not exist. Open it first, or choose another account for the difference."
                    : $"'{id}' holds {held}, but the file is in {asset}. Choose another account for the difference.");
            }
        }
    }

    // An account that the mapping has no terms for is left to the ledger's chart.
    private async Task<List<Command>> AccountsToOpenAsync(List<Command> bookings, ImportMap map, Asset asset)
    {
        List<Command> missing = [];
        var transfers = bookings.OfType<SubmitTransaction>().SelectMany(booking => booking.Transfers);
        foreach (var id in transfers.SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }).Distinct())
        {
            if (map.Accounts.Of(id) is { } terms && await source.FindAccountAsync(id) is null)
            {
                missing.Add(new OpenAccount(id, asset, terms.NormalSide, terms.Overdraft, Metadata.None));
            }
        }

        return missing;
    }
}

/// <summary>Warnings travel as one text, with one on each line.</summary>
internal static class Warnings
{
    public static string? Join(params string?[] warnings) => string.Join('\n', warnings.OfType<string>()) is [_, ..] all ? all : null;
}
