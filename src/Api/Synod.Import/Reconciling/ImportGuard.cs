using System.Collections;
using System.Collections.Concurrent;
using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Keeps an import from booking a line twice: one that another file brought (<see cref="Overlap"/>, <see cref="OtherFiles"/>), one that an
/// application has booked (docs/guides/reconcile.md, "Duplicate detection during import"), or a transfer that its other account's
/// statement brought. It holds lines in memory only if the ledger has such postings to compare them with.
/// </summary>
internal sealed class ImportGuard(
    ImportMap map, MappedFile file, ILedgerLines source, ImportLedger ledger, ScratchFiles scratch, bool allowsSimilar)
{
    private const int MaxOlderPostings = 50_000;
    private const int AmountHashes = 1 << 20;

    private readonly ContraLines _contra = new(map, source, ledger.Calendar);
    private readonly Overlap _overlap = new(map, file, source, scratch, allowsSimilar);
    private readonly HashSet<AccountId> _opened = [];
    private readonly Dictionary<TransactionId, (Verdict Verdict, TransactionId Posting)> _verdicts = [];
    private readonly Dictionary<AccountId, string> _uncompared = [];
    private EarlierReading? _earlier;
    private OtherFiles? _others;
    private bool _isJudged = !BankStatement.IsMadeBy(map);

    private enum Verdict
    {
        New,
        Saved,
        Matching,
        Transfer,
        Near,
    }

    private static string Advice => Wording.Of(
        cli: "match it with `synod reconcile`, or import it with `synod reconcile --book` or --allow-similar",
        form: $"reconcile the file, or {Overlap.Overrule}");

    /// <summary>True if the transaction with a line's id is that line. A statement does not say which category its line has.</summary>
    public bool IsLine(BookedTransaction known, MappedRow row) =>
        ledger.IsLine(known, row.Transaction!, BankStatement.IsMadeBy(map) ? row.Account : null);

    /// <summary>
    /// False if the statement shows that a line of the last batch stands under an id. Outside a closed period, an undo has its line's date.
    /// </summary>
    public bool MayBeUndone(MappedRow row, TransactionId id) =>
        _overlap.PostingOf(row) is not { } posting || posting.Id != id || posting.EffectiveAt < ledger.ClosedBefore;

    /// <inheritdoc cref="BookedLines.Opened"/>
    public void Opened(AccountId account)
    {
        _opened.Add(account);
        _overlap.Opened(account);
    }

    /// <inheritdoc cref="IImportTarget.LeaveOutAsync"/>
    public Task LeaveOutAsync(IReadOnlyList<MappedRow> rows, ImportTally tally) => _overlap.LeaveOutAsync(rows, tally);

    /// <inheritdoc cref="Overlap.SiftAsync"/>
    public async Task<IReadOnlyList<MappedRow>> SiftAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        rows = await WithoutOtherAccountsAsync(rows, tally);
        if (!_isJudged && rows.Any(row => !_opened.Contains(row.Account)))
        {
            _isJudged = true;
            await JudgeAsync();
        }

        var bySaved = rows.ToLookup(row => _verdicts.GetValueOrDefault(row.Transaction!.Id).Verdict == Verdict.Saved);
        bySaved[true].ToList().ForEach(_ => tally.Done(isNew: false));
        rows = await _overlap.SiftAsync([.. bySaved[false]], tally);
        if (allowsSimilar || !BankStatement.IsMadeBy(map))
        {
            return rows;
        }

        var admitted = new List<MappedRow>(rows.Count);
        foreach (var row in rows)
        {
            var (verdict, posting) = _verdicts.GetValueOrDefault(row.Transaction!.Id);
            var doubt = verdict switch
            {
                Verdict.Matching => $"{posting} matches this line: {Advice}",
                Verdict.Transfer => $"{posting}, from the other account's statement, may be this transfer: {Advice}",
                Verdict.Near => $"{posting} has no line yet, and may belong to this one: {Advice}",
                _ => await DoubtOfOtherAccountsAsync(row),
            };
            if (doubt is null)
            {
                admitted.Add(row);
            }
            else
            {
                tally.Refuse(row, Overlap.Similar, doubt);
            }
        }

        return admitted;
    }

    private async Task<IReadOnlyList<MappedRow>> WithoutOtherAccountsAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        if (_others is null && !allowsSimilar && BankStatement.IsMadeBy(map)
            && rows.Any(row => !_opened.Contains(row.Account) || !_opened.Contains(row.Contra)))
        {
            _others = new(map, file, source, scratch);
            await _others.ReadAsync();
        }

        var own = new List<MappedRow>(rows.Count);
        foreach (var row in rows)
        {
            if (_others?.ProblemOf(row) is { } problem)
            {
                tally.Refuse(row, OtherFiles.OtherAccount, problem);
            }
            else
            {
                own.Add(row);
            }
        }

        return own;
    }

    private async ValueTask<string?> DoubtOfOtherAccountsAsync(MappedRow row)
    {
        var isNew = _overlap.PostingOf(row) is null;
        if (isNew && await (_earlier ??= new(file, source, _overlap)).ClaimAsync(row) is { } earlier)
        {
            return $"this file was already imported as {earlier} with another mapping: "
                + $"{Wording.Of(cli: "run `synod import undo`", form: "undo that import")} first, or {Overlap.Overrule}";
        }

        if (isNew && _others?.MisreadingOf(row) is { } misread)
        {
            return $"another file brought this line as {misread}, with another account, sign or amount: "
                + $"read this file in the same way, undo that import, or {Overlap.Overrule}";
        }

        if (isNew && _uncompared.TryGetValue(row.Account, out var history))
        {
            return $"{history}, and one of them may be this line: {Advice}";
        }

        return await _contra.ClaimAsync(row, isNew) is { } half && isNew
            ? $"{half} may be the other half of this transfer: check its accounts, and if it is not, {Overlap.Overrule}"
            : null;
    }

    private async Task JudgeAsync()
    {
        var ids = new LineIds(scratch);
        var accounts = new Dictionary<AccountId, (Asset Asset, DateOnly First, DateOnly Last)>();
        var amounts = new BitArray(AmountHashes);
        await foreach (var row in Overlap.ReadAgainAsync(map, file, ids).Where(row => !_opened.Contains(row.Account)))
        {
            amounts[HashOf(row.Change)] = true;
            var day = file.Calendar.DayOf(row.Transaction!.EffectiveAt!.Value);
            var (asset, first, last) = accounts.GetValueOrDefault(row.Account, (row.Asset, day, day));
            accounts[row.Account] = (asset, day < first ? day : first, day > last ? day : last);
        }

        var shared = new ConcurrentDictionary<AccountId, AccountPostings>();
        await Parallel.ForEachAsync(accounts, BookedLines.Reads, async (account, _) =>
        {
            var books = new AccountPostings(source, ledger, map, account.Key, account.Value.Asset);
            var (_, first, last) = account.Value;
            if (_contra.MayBeInFile(account.Key) || await books.HasOthersAsync(first, last, IsOfFile, a => amounts[HashOf(a)]))
            {
                shared[account.Key] = books;
            }
        });
        if (shared.IsEmpty)
        {
            return;
        }

        var rows = Overlap.ReadAgainAsync(map, file, new LineIds(scratch)).Where(row => shared.ContainsKey(row.Account));
        await foreach (var account in rows.GroupBy(row => row.Account, new LineReader(map, file).LineOf))
        {
            var books = shared[account.Key];
            var lines = account.DistinctBy(line => line.Id).ToArray();
            await books.ReadAsync(lines, accounts[account.Key].First, accounts[account.Key].Last, null, int.MaxValue, MaxOlderPostings);
            Judge(lines, books);
            if (books.Warning is { } history)
            {
                _uncompared[account.Key] = history;
            }
        }

        static int HashOf(BigInteger amount) => amount.GetHashCode() & (AmountHashes - 1);

        bool IsOfFile(TransactionId id)
        {
            lock (ids)
            {
                return ids.Has(id);
            }
        }
    }

    private void Judge(BankLine[] lines, AccountPostings books)
    {
        // The imports of this account's other files are left to the overlap.
        var own = lines.Select(line => books.Find(books.CurrentId(line.Id))).OfType<Posting>();
        var others = books.All.Where(posting => posting.ImportedDay is null || posting.IsTransfer || posting.Mark is not null).ToArray();
        var saved = SavedMatches.Find(lines, [.. others.Union(own)], books);
        var openLines = lines.Where(line => books.Find(books.CurrentId(line.Id)) is null).Except(saved.SelectMany(m => m.Lines)).ToArray();
        var open = others.Except(saved.SelectMany(match => match.Postings)).ToArray();
        var found = Matcher.Match(openLines, open, books.All, Matcher.DefaultDays);
        var isReconciled = saved.Exists(match => match is { Rule: MatchRule.Marked, Postings: [{ IsTransfer: false }, ..] });
        foreach (var match in saved.Where(match => match.Rule == MatchRule.Marked).Concat(found))
        {
            var verdict = match.State == MatchState.Saved ? Verdict.Saved
                : match.Postings[0].IsTransfer ? Verdict.Transfer
                : Verdict.Matching;
            foreach (var line in match.Lines.Where(line => line.Number > 0))
            {
                _verdicts[line.Id] = (verdict, match.Postings[0].Id);
            }
        }

        var settled = found.Where(match => match.State == MatchState.New || match.Rule == MatchRule.Transfer).SelectMany(m => m.Postings);
        open = [.. open.Except(settled)];
        open = [.. open.Except(Posting.CancelledAmong(open))];
        var unmatched = new DayIndex<int>(open.Where(p => isReconciled && !p.IsTransfer), posting => [posting.Amount.Sign]);

        // Postings from before the account's first statement have presumably reached the bank, as have the transfers before this one.
        var first = lines.Min(line => line.Day);
        var since = books.All.Where(p => !p.IsTransfer).Select(p => p.ImportedDay ?? first)
            .Concat(saved.SelectMany(match => match.Lines).Select(line => line.Day)).Append(first).Min();
        var waiting = open.Except(found.SelectMany(match => match.Postings)).Where(p => p.Day >= (p.IsTransfer ? first : since))
            .GroupBy(p => p.Amount).ToDictionary(same => same.Key, same => same.MinBy(p => p.Day)!);
        foreach (var line in openLines)
        {
            if (waiting.GetValueOrDefault(line.Amount) is { } equal && equal.Day <= line.Day)
            {
                _verdicts.TryAdd(line.Id, (Verdict.Near, equal.Id));
            }
            else if (unmatched.Near(line.Amount.Sign, line.Day, AccountPostings.DaysAfter) is [Posting near, ..])
            {
                _verdicts.TryAdd(line.Id, (Verdict.Near, near.Id));
            }
        }
    }
}
