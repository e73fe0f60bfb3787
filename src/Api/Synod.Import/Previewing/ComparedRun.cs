namespace Synod.Import;

/// <summary>A dry run of only those lines that <c>synod import</c> would add to a ledger.</summary>
internal sealed class ComparedRun(DryRun run, ImportGuard guard, ILedgerLines source, ImportLedger ledger) : IImportTarget
{
    private readonly Dictionary<AccountId, bool> _isLimited = [];

    /// <summary>Compares the balances that the import would leave with those that the file states.</summary>
    public Task CompareBalancesAsync(FileTotals totals, EndBalances ends) =>
        totals.CompareAsync(ends.Conclude(), source, ledger, run.BalanceOf);

    public Task CreateAsync() => run.CreateAsync();

    public Task OpenAsync(IReadOnlyList<OpenAccount> accounts, ImportTally tally) => run.OpenAsync(accounts, tally);

    public Task LeaveOutAsync(IReadOnlyList<MappedRow> rows, ImportTally tally) => guard.LeaveOutAsync(rows, tally);

    public async Task SubmitAsync(IReadOnlyList<MappedRow> rows, ImportTally tally)
    {
        rows = await guard.SiftAsync(rows, tally);
        var found = await source.FindImportsAsync([.. rows.Select(row => row.Transaction!.Id)]);
        foreach (var row in rows)
        {
            var line = row.Transaction!;
            var id = ImportedLine.CurrentId(line.Id, each => found.GetValueOrDefault(each) is { IsUndone: true });
            if (found.TryGetValue(id, out var known) && guard.IsLine(known, row))
            {
                tally.Done(isNew: false);
            }
            else if (known is not null)
            {
                tally.Refuse(row, "transaction-conflict", $"{id} is already in the ledger with different transfers, reference or date");
            }
            else if (ledger.ClosedProblem(line.EffectiveAt) is { } why)
            {
                tally.Refuse(row, ImportLedger.PeriodClosed, why);
            }
            else if (line.EffectiveAt > ledger.Now)
            {
                tally.Refuse(row, "effective-in-future", "its date is in the future: import the file again later");
            }
            else
            {
                var planned = line with { Id = id, PastLimits = await MeetsLimitAsync(line) };
                await run.SubmitAsync([row with { Transaction = ledger.Dated(planned) }], tally);
            }
        }
    }

    // Only such lines get pastLimits, since a consortium ledger and an older store format refuse that field.
    private async ValueTask<bool> MeetsLimitAsync(SubmitTransaction line)
    {
        foreach (var account in line.Transfers.Select(transfer => transfer.Debit).Where(account => !_isLimited.ContainsKey(account)))
        {
            _isLimited[account] = await source.IsLimitedAsync(account);
        }

        return line.Transfers.Any(transfer => _isLimited[transfer.Debit]);
    }
}
