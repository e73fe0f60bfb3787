using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// Finds a file that was imported after the one that is undone, into the same account. A line that both files have was booked by the first
/// alone, and the ledger does not record which lines these are.
/// </summary>
internal sealed class LaterImports(SynodClient client, LedgerName ledger)
{
    // With more accounts, one pass over the ledger takes fewer requests than one for each account.
    private const int FewAccounts = 20;

    private readonly HashSet<AccountId> _accounts = [];
    private readonly HashSet<string?> _files = [];
    private Timestamp? _since;

    /// <summary>Notes a transaction that is to be undone.</summary>
    public void Add(TransactionDetails line)
    {
        _accounts.UnionWith(AccountsOf(line));
        _files.Add(ImportedLine.FileOf(line.Metadata));
        if (_since is null || line.Timestamp < _since)
        {
            _since = line.Timestamp;
        }
    }

    /// <summary>A transaction of such a file that is not reversed; null for none.</summary>
    public async Task<TransactionDetails?> FindAsync(CancellationToken cancel)
    {
        var queries = _accounts.Count > FewAccounts ? [new()] : _accounts.Select(account => new TransactionQuery { Account = account });
        foreach (var query in queries)
        {
            var later = client.ListTransactionsAsync(ledger, query, cancellationToken: cancel).TakeWhile(known => known.Timestamp > _since);
            if (await later.FirstOrDefaultAsync(IsOfOtherFile, cancel) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    // The bank's account, if the id names it. Otherwise it may be either side.
    private static AccountId[] AccountsOf(TransactionDetails line)
    {
        var first = line.Transfers[0];
        var own = ImportedLine.AccountOf(line.Id, first);
        return own == default ? [first.Debit, first.Credit] : [own];
    }

    private bool IsOfOtherFile(TransactionDetails known) => known.ReversedBy is null
        && ImportedLine.FileOf(known.Metadata) is { } file && !_files.Contains(file)
        && _accounts.Overlaps(AccountsOf(known));
}
