using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// Finds the accounts that got another file after the one that is undone. A line that both files have was booked by the first alone, and
/// the ledger does not record which lines these are.
/// </summary>
internal sealed class LaterImports(SynodClient client, LedgerName ledger)
{
    private const int MaxAccounts = 20;
    private const int MaxPostings = 10_000;

    private readonly Dictionary<AccountId, Timestamp> _since = [];

    /// <summary>Notes a transaction that was undone.</summary>
    public void Add(TransactionDetails undone)
    {
        if (undone.Transfers is [var first, ..] && ImportedLine.AccountOf(undone.Id, first) is var account && account != default)
        {
            _since.TryAdd(account, undone.Timestamp);
        }
    }

    /// <summary>A warning that names such accounts; null for none.</summary>
    public async Task<string?> FindWarningAsync(string fileId, CancellationToken cancel)
    {
        var accounts = new List<string>();
        foreach (var (account, since) in _since.OrderBy(pair => pair.Key.Value, StringComparer.Ordinal).Take(MaxAccounts))
        {
            var later = client.ListTransactionsAsync(ledger, new TransactionQuery { Account = account }, cancellationToken: cancel)
                .Take(MaxPostings).TakeWhile(known => known.Timestamp > since).Where(known => known.ReversedBy is null);
            if (await later.AnyAsync(known => (ImportedLine.FileOf(known.Metadata) ?? fileId) != fileId, cancel))
            {
                accounts.Add($"'{account}'");
            }
        }

        return accounts.Count == 0 ? null
            : $"later files were imported into {string.Join(", ", accounts)}. "
                + "Lines that they share with this file are reversed too: import those files again to bring them back";
    }
}
