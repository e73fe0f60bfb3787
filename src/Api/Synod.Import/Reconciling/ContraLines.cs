using System.Numerics;

namespace Synod.Import;

/// <summary>
/// Finds the transfers that an import would book twice although the line's own account has no posting for them yet. Either the statement
/// of the contra account booked its half to a third account, such as income, or this file has both halves.
/// </summary>
internal sealed class ContraLines(ImportMap map, ILedgerLines source, LedgerCalendar calendar)
{
    private const int DaysPerRead = 64;

    private readonly HashSet<AccountId> _categories =
        [.. ((map.Transfers as StatementTransfers)?.Categories ?? []).Select(AccountId.Parse)];

    private readonly HashSet<(AccountId, int)> _read = [];
    private readonly HashSet<TransactionId> _paired = [];

    // The postings of the categories' accounts: from their own statements, and from this file's lines of other accounts.
    private readonly Dictionary<(AccountId Account, bool IsOwn, BigInteger Debit, int Day), Queue<TransactionId>> _halves = [];

    /// <summary>Takes the file's next line, and claims its other half; null for none. Only a new line makes it read the ledger.</summary>
    public async ValueTask<TransactionId?> ClaimAsync(MappedRow row, bool isNew)
    {
        var isSent = _categories.Contains(row.Contra);
        var isOwn = _categories.Contains(row.Account);
        if (!isSent && !isOwn)
        {
            return null;
        }

        var line = row.Transaction!;
        var day = calendar.DayOf(row.Transaction!.EffectiveAt!.Value).DayNumber;
        if (isSent && isNew)
        {
            await ReadAsync(row, (day - TransferRule.MaxDays) / DaysPerRead);
            await ReadAsync(row, (day + TransferRule.MaxDays) / DaysPerRead);
        }

        var sent = line.Transfers.DebitOf(row.Contra);
        var own = line.Transfers.DebitOf(row.Account);
        foreach (var near in _halves.Count == 0 ? [] : TransferRule.Delays.Select(delay => day - (delay * row.Change.Sign)))
        {
            if ((Claim((row.Contra, true, sent, near)) ?? Claim((row.Account, false, own, near))) is { } half)
            {
                return half;
            }
        }

        if (MayBeInFile(row.Contra))
        {
            Add((row.Contra, false, sent, day), line.Id);
        }

        if (isOwn)
        {
            Add((row.Account, true, own, day), line.Id);
        }

        return null;
    }

    /// <summary>True for the account of a category that may have lines of its own in the file.</summary>
    public bool MayBeInFile(AccountId account) => _categories.Contains(account)
        && map.Transfers is StatementTransfers { Account: { Literal: null } template }
        && account.Value.StartsWith(template.Beginning, StringComparison.Ordinal);

    private async Task ReadAsync(MappedRow row, int period)
    {
        var contra = row.Contra;
        if (!_read.Add((contra, period)))
        {
            return;
        }

        var from = DateOnly.FromDayNumber(period * DaysPerRead);
        Timestamp? before = from.Year <= LedgerDays.LastYear ? calendar.BeginOf(from.AddDays(DaysPerRead)) : null;
        var lines = await source.ReadAsync(contra, calendar.BeginOf(from), before)
            .Where(line => ImportedLine.FitOf(line.Id, contra) > ImportedLine.FitOf(line.Id, row.Account)).ToArrayAsync();
        var found = await source.FindAsync(lines.Select(line => line.Id));
        foreach (var line in lines)
        {
            if (found.GetValueOrDefault(line.Id) is { IsUndone: false } known && known.Metadata.Has(ImportedLine.FileKey)
                && known.Transfers.DebitOf(row.Account).IsZero)
            {
                Add((contra, true, line.Debit, calendar.DayOf(line.EffectiveAt).DayNumber), line.Id);
            }
        }
    }

    private void Add((AccountId, bool, BigInteger, int) key, TransactionId id)
    {
        _halves.TryAdd(key, []);
        _halves[key].Enqueue(id);
    }

    private TransactionId? Claim((AccountId, bool, BigInteger, int) key)
    {
        while (_halves.TryGetValue(key, out var ids) && ids.TryDequeue(out var id))
        {
            if (_paired.Add(id))
            {
                return id;
            }
        }

        return null;
    }
}
