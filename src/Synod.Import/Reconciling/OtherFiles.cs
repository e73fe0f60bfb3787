using System.Collections;
using System.Collections.Concurrent;
using System.Numerics;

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

    private readonly ConcurrentDictionary<AccountId, string> _foreign = [];
    private readonly Dictionary<TransactionId, TransactionId> _misread = [];

    private static string Advice => Wording.Of(
        cli: "give this file its own account with --suggest and --account NAME, or import with --allow-similar",
        form: "give this file its own account, or confirm that it is the same bank account");

    /// <summary>Why the file does not belong to a line's account; null if nothing says so.</summary>
    public string? ProblemOf(MappedRow row) => _foreign.GetValueOrDefault(row.Account);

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

        await Parallel.ForEachAsync(outline.BankAccounts, BookedLines.Reads, (pair, _) => CheckNumberAsync(pair.Key, pair.Value));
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

    private static bool IsStandingImport(BookedTransaction known) =>
        known is { IsUndone: false, EffectiveAt: not null, Transfers: [_, ..] } && known.Metadata.Has(ImportedLine.FileKey);

    private void Compare(PairedLine[] lines, PairedLine[] booked)
    {
        foreach (var (line, known) in FilePairing.FindMisread(lines, booked))
        {
            _misread.TryAdd(line.Id, known.Id);
        }

        // A number that the file states has decided already.
        var byAccount = booked.ToLookup(known => known.Account);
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

    // The newest line decides, so that a bank's new number needs --allow-similar only once.
    private async ValueTask CheckNumberAsync(AccountId account, HashSet<string> numbers)
    {
        await foreach (var ids in source.ReadAsync(account, default, null).Where(line => ImportedLine.FitOf(line.Id, account) > 0)
            .Take(MaxLines).Select(line => line.Id).Chunk(MaxRecent))
        {
            var found = await source.FindAsync(ids);
            var own = ids.Where(found.ContainsKey).Select(id => found[id]).Where(IsStandingImport).Select(LineOf);
            if (own.FirstOrDefault(line => line.Account == account) is not { } newest)
            {
                continue;
            }

            if (newest.BankAccount is { } known && !numbers.Any(number => BankAccountNumbers.AreAlike(number, known)))
            {
                _foreign[account] = $"the file is of bank account {numbers.First()}, but '{account}' has the lines of {known}: {Advice}";
            }

            return;
        }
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
        private long _lines;

        public LineIds Ids => ids;

        public HashSet<AccountId> Accounts { get; } = [];

        public Dictionary<AccountId, HashSet<string>> BankAccounts { get; } = [];

        public DateOnly First { get; private set; } = DateOnly.MaxValue;

        public DateOnly Last { get; private set; } = DateOnly.MinValue;

        public void Add(PairedLine line, AccountId contra)
        {
            _lines++;
            _amounts[HashOf(line.Day, line.Transfers[0].Amount.Value)] = true;
            Accounts.Add(line.Account);
            Accounts.Add(contra);
            First = DateOnly.FromDayNumber(Math.Min(First.DayNumber, line.Day.DayNumber));
            Last = DateOnly.FromDayNumber(Math.Max(Last.DayNumber, line.Day.DayNumber));
            if (line.BankAccount is { } number)
            {
                BankAccounts.TryAdd(line.Account, []);
                BankAccounts[line.Account].Add(number);
            }
        }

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
