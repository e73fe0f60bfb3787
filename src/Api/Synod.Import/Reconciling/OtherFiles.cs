using System.Collections;
using System.Collections.Concurrent;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Synod.Import;

/// <summary>
/// Compares a statement with the other files that the ledger has imported (docs/guides/import.md, "One ledger account for each bank
/// account"). It finds a file of another bank account, and lines that another download brought by another mapping.
/// </summary>
internal sealed class OtherFiles(ImportMap map, MappedFile file, ILedgerLines source, ScratchFiles scratch)
{
    /// <summary>The problem of a line whose ledger account has the statements of another bank account.</summary>
    public const string OtherAccount = "other-account";

    // A longer file is not held in memory merely because it shares ids with another. It also limits the postings read of an account.
    private const int MaxLines = 50_000;
    private const int MaxRecent = 100;
    private const int Hashes = 1 << 20;

    // Banks cut their statements by the day of posting. So the days of purchases in two successive statements may overlap by this many.
    private const int PostingDelayDays = 7;

    private readonly ConcurrentDictionary<AccountId, string> _foreign = [];
    private readonly Dictionary<TransactionId, TransactionId> _misread = [];

    // The accounts that have other files, although nobody chose them for this one. Shared lines show that the file belongs there.
    private readonly ConcurrentDictionary<AccountId, string> _unconfirmed = [];

    private static string Advice => Wording.Of(
        cli: "give this file its own account with --suggest and --account NAME, or import with --allow-similar",
        form: "give this file its own account, or confirm that it is the same bank account");

    /// <summary>Why the file does not belong to a line's account; null if nothing says so.</summary>
    public string? ProblemOf(MappedRow row) => _foreign.GetValueOrDefault(row.Account) ?? _unconfirmed.GetValueOrDefault(row.Account);

    /// <summary>The transaction under which another file booked a line differently; null for none.</summary>
    public TransactionId? MisreadingOf(MappedRow row) => _misread.TryGetValue(row.Transaction!.Id, out var id) ? id : null;

    /// <summary>Reads the file once more, and the ledger's postings on its days.</summary>
    public async Task ReadAsync()
    {
        var outline = new Outline(new LineIds(scratch));
        await foreach (var row in Overlap.ReadAgainAsync(map, file, outline.Ids))
        {
            outline.Add(LineOf(row), row.Contra);
        }

        var isAssumed = map.AccountAssumedFor == file.Id
            && !await source.FindMarkedAsync(ImportedLine.FileKey, file.Id).AnyAsync(IsStandingImport);
        await Parallel.ForEachAsync(
            outline.BankAccounts, BookedLines.Reads, (pair, _) => CheckAccountAsync(pair.Key, pair.Value, isAssumed));
        await Parallel.ForEachAsync(outline.Spans.Keys, BookedLines.Reads, (account, _) => CheckInnerDaysAsync(account, outline));
        var files = new ConcurrentDictionary<string, bool>();
        await Parallel.ForEachAsync(outline.Accounts, BookedLines.Reads, (account, _) => FindFilesAsync(account, outline, files));
        if (files.IsEmpty)
        {
            return;
        }

        var lines = await Overlap.ReadAgainAsync(map, file, new LineIds(scratch)).Select(LineOf).ToArrayAsync();
        foreach (var other in files.Keys.Order(StringComparer.Ordinal))
        {
            var standing = source.FindMarkedAsync(ImportedLine.FileKey, other).Where(IsStandingImport);
            Compare(lines, await standing.Select(LineOf).ToArrayAsync());
        }
    }

    /// <summary>A clause if an account's last imported line is of a bank account with none of some numbers; else null.</summary>
    public async Task<string?> FindOtherNumberAsync(AccountId account, IReadOnlyCollection<string> numbers) =>
        numbers.Count > 0 && await FindNewestAsync(account) is { } newest ? DescribeOtherNumber(newest, numbers) : null;

    private static string? DescribeOtherNumber(PairedLine newest, IReadOnlyCollection<string> numbers) =>
        newest.BankAccount is { } known && !numbers.Any(number => BankAccountNumbers.AreAlike(number, known))
            ? $"the file is of bank account {numbers.First()}, but '{newest.Account}' has the lines of {known}"
            : null;

    // A person who has changed the account in the mapping has chosen it.
    private static bool IsDefault(AccountId account) => account.Value.Split(':')[0] == AnswerOption.DefaultAccount;

    private static bool IsStandingImport(BookedTransaction known) =>
        known is { IsUndone: false, EffectiveAt: not null, Transfers: [_, ..] } && known.Metadata.Has(ImportedLine.FileKey);

    private void Compare(PairedLine[] lines, PairedLine[] booked)
    {
        foreach (var (line, known) in FilePairing.FindMisread(lines, booked))
        {
            _misread.TryAdd(line.Id, known.Id);
            _unconfirmed.TryRemove(line.Account, out _);
        }

        var byAccount = booked.ToLookup(known => known.Account);
        foreach (var account in _unconfirmed.Keys)
        {
            if (FilePairing.AreMostlySame(Array.FindAll(lines, line => line.Account == account), [.. byAccount[account]]))
            {
                _unconfirmed.TryRemove(account, out _);
            }
        }

        // A number that the file states has decided already.
        foreach (var own in lines.Where(line => line.BankAccount is null).GroupBy(line => line.Account))
        {
            if (FilePairing.FindCoincidence([.. own], [.. byAccount[own.Key]]) is { } known)
            {
                _foreign.TryAdd(
                    own.Key,
                    $"the file that brought {known.Id} to '{own.Key}' has mostly other lines on the same days, "
                    + $"so this one may be of another bank account: {Advice}");
            }
        }
    }

    private async ValueTask CheckAccountAsync(AccountId account, HashSet<string> numbers, bool isAssumed)
    {
        isAssumed &= IsDefault(account);
        if ((numbers.Count == 0 && !isAssumed) || await FindNewestAsync(account) is not { } newest)
        {
            return;
        }

        if (numbers.Count > 0 && newest.BankAccount is not null)
        {
            if (DescribeOtherNumber(newest, numbers) is { } fact)
            {
                _foreign[account] = $"{fact}: {Advice}";
            }
        }
        else if (isAssumed)
        {
            _unconfirmed[account] = $"'{account}' has other files, and nothing shows that this one is of the same bank account: "
                + Wording.Of(
                    cli: $"run --suggest again with --account {AnswerOption.DefaultAccount} if it is, and else with another name",
                    form: Advice);
        }
    }

    // A table whose balances confirm every line has all of its bank account's lines on the days well inside its span.
    private async ValueTask CheckInnerDaysAsync(AccountId account, Outline outline)
    {
        // Such a file has the days of purchases, and one that was posted very late may lie anywhere in the statement before.
        if (map.FindPostingDay() is not null || !outline.IsInOrderOfDays(account))
        {
            return;
        }

        var (first, last, lines) = outline.Spans[account];
        if (outline.BankAccounts[account].Count > 0 || file.Coverage.DoubtOf(account, lines) is not null
            || last.DayNumber - first.DayNumber < (2 * PostingDelayDays) + 2 || last.Year > LedgerDays.LastYear)
        {
            return;
        }

        first = first.AddDays(PostingDelayDays);
        last = last.AddDays(-PostingDelayDays);
        var ids = await source.ReadAsync(account, file.Calendar.BeginOf(first.AddDays(1)), file.Calendar.BeginOf(last)).Take(MaxLines)
            .Where(line => ImportedLine.FitOf(line.Id, account) > 0).Take(MaxRecent).Select(line => line.Id).ToArrayAsync();
        var found = await source.FindAsync(ids);
        var imports = ids.Where(found.ContainsKey).Select(id => found[id]).Where(IsStandingImport).ToArray();
        var booked = imports.Select(LineOf).Where(known => known.Account == account && known.Day > first && known.Day < last).ToArray();
        if (Array.FindAll(booked, outline.Lacks) is [var example, _, ..] lacking && lacking.Length * 2 > booked.Length
            && !Array.Exists(imports, known => ImportedLine.FileOf(known.Metadata) == file.Id))
        {
            _foreign[account] = $"'{account}' has imports such as {example.Id} on this file's days, and the file's balances leave no room "
                + $"for them, so it may be of another bank account: {Advice}";
        }
    }

    // The newest line decides, so that a bank's new number needs --allow-similar only once.
    private async Task<PairedLine?> FindNewestAsync(AccountId account)
    {
        await foreach (var ids in source.ReadAsync(account, default, null).Where(line => ImportedLine.FitOf(line.Id, account) > 0)
            .Take(MaxLines).Select(line => line.Id).Chunk(MaxRecent))
        {
            var found = await source.FindAsync(ids);
            var own = ids.Where(found.ContainsKey).Select(id => found[id]).Where(IsStandingImport).Select(LineOf);
            if (own.FirstOrDefault(line => line.Account == account) is { } newest)
            {
                return newest;
            }
        }

        return null;
    }

    private async ValueTask FindFilesAsync(AccountId account, Outline outline, ConcurrentDictionary<string, bool> files)
    {
        var calendar = file.Calendar;
        Timestamp? before = outline.Last.Year <= LedgerDays.LastYear ? calendar.BeginOf(outline.Last.AddDays(1)) : null;
        var alike = await source.ReadAsync(account, calendar.BeginOf(outline.First), before).Take(MaxLines)
            .Where(line => line.IsDated && outline.Resembles(line.Id, calendar.DayOf(line.EffectiveAt), line.Debit))
            .Select(line => line.Id).ToArrayAsync();
        foreach (var known in (await source.FindAsync(alike)).Values.Where(IsStandingImport))
        {
            if (ImportedLine.FileOf(known.Metadata) is { } other && other != file.Id)
            {
                files[other] = true;
            }
        }
    }

    private PairedLine LineOf(MappedRow row)
    {
        var line = row.Transaction!;
        return new(line.Id, row.Account, file.Calendar.DayOf(line.EffectiveAt!.Value), line.Transfers, row.Texts)
        {
            BankAccount = BankAccountNumbers.Of(map, line.Metadata),
        };
    }

    private PairedLine LineOf(BookedTransaction known)
    {
        var day = LedgerDays.FromIso(known.Metadata.ValueOf(ImportedLine.DayKey)) ?? file.Calendar.DayOf(known.EffectiveAt!.Value);
        return new(known.Id, ImportedLine.AccountOf(known.Id, known.Transfers[0]), day, known.Transfers, [.. Marks.TextsOf(known.Metadata)])
        {
            BankAccount = BankAccountNumbers.Of(map, known.Metadata),
        };
    }

    /// <summary>A file's accounts, days and amounts, in memory that does not grow with its lines.</summary>
    private sealed class Outline(LineIds ids)
    {
        private readonly BitArray _amounts = new(Hashes);
        private readonly Dictionary<AccountId, (DateOnly Previous, bool Rises, bool Falls)> _orders = [];
        private long _lines;

        public LineIds Ids => ids;

        public HashSet<AccountId> Accounts { get; } = [];

        /// <summary>For each account that has lines, the numbers that the file states of it.</summary>
        public Dictionary<AccountId, HashSet<string>> BankAccounts { get; } = [];

        /// <summary>For each account that has lines, their first and last day, and their number.</summary>
        public Dictionary<AccountId, (DateOnly First, DateOnly Last, long Lines)> Spans { get; } = [];

        public DateOnly First { get; private set; } = DateOnly.MaxValue;

        public DateOnly Last { get; private set; } = DateOnly.MinValue;

        public void Add(PairedLine line, AccountId contra)
        {
            _lines++;
            _amounts[HashOf(line.Day, line.Transfers[0].Amount.Value)] = true;
            _amounts[HashOf(line.Day, line.Transfers.DebitOf(line.Account))] = true;
            var (first, last, lines) = Spans.GetValueOrDefault(line.Account, (line.Day, line.Day, 0));
            Spans[line.Account] = (line.Day < first ? line.Day : first, line.Day > last ? line.Day : last, lines + 1);
            var (previous, rises, falls) = _orders.GetValueOrDefault(line.Account, (line.Day, false, false));
            _orders[line.Account] = (line.Day, rises || line.Day > previous, falls || line.Day < previous);
            Accounts.Add(line.Account);
            Accounts.Add(contra);
            First = DateOnly.FromDayNumber(Math.Min(First.DayNumber, line.Day.DayNumber));
            Last = DateOnly.FromDayNumber(Math.Max(Last.DayNumber, line.Day.DayNumber));
            ref var numbers = ref CollectionsMarshal.GetValueRefOrAddDefault(BankAccounts, line.Account, out _);
            numbers ??= [];
            if (line.BankAccount is { } number)
            {
                numbers.Add(number);
            }
        }

        /// <summary>True if the days of an account's lines only rise, or only fall.</summary>
        public bool IsInOrderOfDays(AccountId account) => _orders[account] is not (_, true, true);

        /// <summary>True if no line has a transaction's day and amount, with or without its fees.</summary>
        public bool Lacks(PairedLine known) => !_amounts[HashOf(known.Day, known.Transfers[0].Amount.Value)]
            && !_amounts[HashOf(known.Day, known.Transfers.DebitOf(known.Account))];

        public bool Resembles(TransactionId id, DateOnly day, BigInteger amount)
        {
            lock (_amounts)
            {
                return _amounts[HashOf(day, amount)] && (_lines <= MaxLines || !ids.Has(id));
            }
        }

        private static int HashOf(DateOnly day, BigInteger amount) => HashCode.Combine(day, FilePairing.DigitsOf(amount)) & (Hashes - 1);
    }
}
