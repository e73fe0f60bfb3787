namespace Synod.Import;

/// <summary>Finds the signs that a mapping misreads a file's fees, currencies, statuses or accounts.</summary>
internal sealed class MapFaults(ImportMap map, StatementTransfers transfers, IReadOnlyList<string> header) : ILineAudit
{
    private readonly IReadOnlyDictionary<string, int> _positions = TableColumns.Find(header, map.Columns, out _);
    private readonly int? _accountsAt = FindUnreadAccounts(map, transfers, header);

    // The first account of each currency. Accounts of different currencies stay apart anyway.
    private readonly Dictionary<string, string> _accounts = [];

    /// <summary>The finding that the lines of several accounts go to one; null if they do not.</summary>
    public Finding? MergedAccounts { get; private set; }

    /// <summary>The names of columns raise a doubt only if nobody has seen what the mapping books.</summary>
    public IEnumerable<Finding> Findings => map.IsConfirmed is null ? FindByNames() : [];

    public void Take(MappedRow row)
    {
        if (MergedAccounts is not null || _accountsAt is not { } at || row.Transaction is null
            || row.Line.Fields.ElementAtOrDefault(at) is not [_, ..] account)
        {
            return;
        }

        var currency = map.Currency is { } column ? new LineValues(_positions, row.Line.Fields)[column] : "";
        if (!_accounts.TryAdd(currency, account) && _accounts[currency] != account)
        {
            MergedAccounts = new Finding(
                $"the lines of '{_accounts[currency]}' and '{account}' in '{header[at]}' go to one account",
                $"put {{{header[at]}}} into the mapping's 'account', or if they are one account, add the column to 'unrelated'",
                "Are they one account?",
                (AnswerOption.Unrelated, header[at]));
        }
    }

    private static int? FindUnreadAccounts(ImportMap map, StatementTransfers transfers, IReadOnlyList<string> header)
    {
        var at = map.File.Format is not ("csv" or "xlsx") ? 0 : header.Select(name => new ColumnName(name)).ToList()
            .FindIndex(name => name.IsWholly(ColumnRole.OwnAccount) || name.MayBeOwnAccount);
        var explained = map.Ignored.SelectMany(all => all.Select(condition => condition.Column)).Concat(map.Unrelated ?? []);
        return at >= 0 && transfers.Account.Columns.All(column => column == map.Currency)
            && !TableColumns.Find(header, explained, out _).Values.Contains(at) ? at : null;
    }

    private static Finding Suspect(string fact, string column) => new(
        fact, "correct that, or if it is right, add \"confirmed\": true to the mapping", "Is that right?",
        (AnswerOption.Unrelated, column));

    private static bool IsCurrencyOfFee(string column) =>
        new ColumnName(column) is var name && name.Is(ColumnRole.Fee) && name.Is(ColumnRole.Currency);

    private IEnumerable<Finding> FindByNames()
    {
        var added = transfers.Fees.Where(fee => fee.Columns.Count > 1).SelectMany(fee => fee.Columns);
        if (added.Where(column => new ColumnName(column).IsTotal).ToArray() is [var total])
        {
            yield return Suspect($"the mapping adds '{total}' to other fees, and counts them twice if it is their total", total);
        }

        if (map.Currency is { } currency && new ColumnName(currency).IsOfCharge
            && !transfers.AmountColumns.Any(column => new ColumnName(column).IsOfCharge))
        {
            yield return Suspect($"the mapping takes '{currency}' for the currency of the amounts", currency);
        }
        else if (transfers.Fees.Any(fee => fee.Currencies.Count == 0 && new ColumnName(fee.Columns[0]).Is(ColumnRole.Fee))
            && header.FirstOrDefault(IsCurrencyOfFee) is { } unread && !transfers.Columns.Contains(unread))
        {
            yield return Suspect($"the mapping does not read '{unread}', so it takes every fee to be in its line's currency", unread);
        }

        foreach (var column in map.Status.Select(status => status.Column).Where(column => new ColumnName(column).IsOtherStatus))
        {
            yield return Suspect($"the mapping leaves out lines by '{column}', which may be the status of something else", column);
        }
    }
}
