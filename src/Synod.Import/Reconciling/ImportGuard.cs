using System.Collections.Concurrent;

namespace Synod.Import;

/// <summary>
/// Keeps an import from booking a line twice: one that another file brought (<see cref="Overlap"/>), or one that an application has booked
/// (docs/guides/reconcile.md, "Duplicate detection during import"). Lines are held in memory only for accounts with postings that no import
/// brought.
/// </summary>
internal sealed class ImportGuard(
    ImportMap map, MappedFile file, ILedgerLines source, ImportLedger ledger, ScratchFiles scratch, bool allowsSimilar)
{
    private const string Advice = "match it with `synod reconcile`, or import it with `synod reconcile --book` or --allow-similar";

    private readonly Overlap _overlap = new(map, file, source, scratch, allowsSimilar);
    private readonly HashSet<AccountId> _opened = [];
    private readonly Dictionary<TransactionId, (Verdict Verdict, TransactionId Posting)> _verdicts = [];
    private bool _isJudged = !BankStatement.IsMadeBy(map);

    private enum Verdict
    {
        New,
        Saved,
        Proposed,
        Matching,
        Near,
    }

    /// <summary>How many lines were let in although a rule proposes a posting for them.</summary>
    public long Proposed { get; private set; }

    public string? Warning => Proposed == 0 ? null
        : $"{Proposed:N0} of the new lines may be in the books already: `synod reconcile` shows the postings that they resemble";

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
        if (!_isJudged && rows.Any(row => !_opened.Contains(row.Account)))
        {
            _isJudged = true;
            await JudgeAsync();
        }

        var bySaved = rows.ToLookup(row => _verdicts.GetValueOrDefault(row.Transaction!.Id).Verdict == Verdict.Saved);
        bySaved[true].ToList().ForEach(_ => tally.Done(isNew: false));
        return [.. (await _overlap.SiftAsync([.. bySaved[false]], tally)).Where(row => allowsSimilar || Admit(row, tally))];
    }

    private bool Admit(MappedRow row, ImportTally tally)
    {
        var (verdict, posting) = _verdicts.GetValueOrDefault(row.Transaction!.Id);
        if (verdict is Verdict.Matching or Verdict.Near)
        {
            var finding = verdict == Verdict.Matching ? "matches this line" : "has no line yet, and may belong to this one";
            tally.Refuse(row, Overlap.Similar, $"{posting} {finding}: {Advice}");
            return false;
        }

        Proposed += verdict == Verdict.Proposed ? 1 : 0;
        return true;
    }

    private async Task JudgeAsync()
    {
        var (ids, accounts) = (new LineIds(scratch), new Dictionary<AccountId, (Asset Asset, DateOnly First, DateOnly Last)>());
        await foreach (var row in Overlap.ReadAgainAsync(map, file, ids).Where(row => !_opened.Contains(row.Account)))
        {
            var day = file.Calendar.DayOf(row.Transaction!.EffectiveAt!.Value);
            var (asset, first, last) = accounts.GetValueOrDefault(row.Account, (row.Asset, day, day));
            accounts[row.Account] = (asset, day < first ? day : first, day > last ? day : last);
        }

        var shared = new ConcurrentDictionary<AccountId, AccountPostings>();
        await Parallel.ForEachAsync(accounts, BookedLines.Reads, async (account, _) =>
        {
            var books = new AccountPostings(source, ledger, map, account.Key, account.Value.Asset);
            if (await books.HasOthersAsync(account.Value.First, account.Value.Last, IsOfFile))
            {
                shared[account.Key] = books;
            }
        });
        if (shared.IsEmpty)
        {
            return;
        }

        var rows = Overlap.ReadAgainAsync(map, file, new LineIds(scratch)).Where(row => shared.ContainsKey(row.Account));
        await foreach (var account in rows.GroupBy(row => row.Account, row => BankLine.Of(row, file.Calendar)))
        {
            var (books, lines) = (shared[account.Key], account.DistinctBy(line => line.Id).ToArray());
            await books.ReadAsync(lines, accounts[account.Key].First, accounts[account.Key].Last, null, int.MaxValue);
            Judge(lines, books);
        }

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
        // The imports of other files are left to the overlap.
        var own = lines.Select(line => books.Find(books.CurrentId(line.Id))).OfType<Posting>();
        var others = books.All.Where(posting => posting.ImportedDay is null || posting.Mark is not null).ToArray();
        var saved = SavedMatches.Find(lines, [.. others.Union(own)], books);
        var openLines = lines.Where(line => books.Find(books.CurrentId(line.Id)) is null).Except(saved.SelectMany(m => m.Lines)).ToArray();
        var open = others.Except(saved.SelectMany(match => match.Postings)).ToArray();
        var found = Matcher.Match(openLines, open, books.All, Matcher.DefaultDays);
        var isReconciled = saved.Exists(match => match.Rule == MatchRule.Marked);
        foreach (var match in saved.Where(match => match.Rule == MatchRule.Marked).Concat(found))
        {
            var verdict = match.State == MatchState.Saved ? Verdict.Saved
                : match.State == MatchState.New || isReconciled ? Verdict.Matching
                : Verdict.Proposed;
            foreach (var line in match.Lines.Where(line => line.Number > 0))
            {
                _verdicts[line.Id] = (verdict, match.Postings[0].Id);
            }
        }

        var sure = found.Where(match => match.State == MatchState.New).SelectMany(match => match.Postings);
        var unmatched = new DayIndex<int>(isReconciled ? open.Except(sure) : [], posting => [posting.Amount.Sign]);
        foreach (var line in openLines)
        {
            if (unmatched.Near(line.Amount.Sign, line.Day, AccountPostings.DaysAfter) is [Posting near, ..])
            {
                _verdicts.TryAdd(line.Id, (Verdict.Near, near.Id));
            }
        }
    }
}
