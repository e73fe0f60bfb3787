namespace Synod.Client;

/// <summary>
/// Reads that return null where the <c>Read...</c> of the same name throws "not found". Other errors are thrown as usual.
/// </summary>
public static class SynodFinders
{
    /// <summary>A ledger; null if there is none of that name.</summary>
    public static Task<LedgerDetails?> FindLedgerAsync(
        this ISynodClient client, LedgerName name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadLedgerAsync(name, cancellationToken), ProblemCodes.LedgerNotFound);
    }

    /// <summary>
    /// A ledger as the list has it; null if there is none that the caller may see. A key for only some accounts may read this too.
    /// </summary>
    public static async Task<LedgerSummary?> FindListedLedgerAsync(
        this ISynodClient client, LedgerName name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        try
        {
            // A name comes before all others that begin with it.
            await foreach (var first in client.FindLedgersAsync(new LedgerQuery { Prefix = name.Value }, pageSize: 1, cancellationToken))
            {
                return first.Name == name ? first : null;
            }

            return null;
        }
        catch (Exception e) when (e is NotSupportedException or SynodProblemException { Status: 400 })
        {
            // Versions before 1.5 have only the whole list.
            return (await client.ListLedgersAsync(cancellationToken)).FirstOrDefault(listed => listed.Name == name);
        }
    }

    /// <summary>An account, now or at a past point; null if the ledger has, or had, none of that name.</summary>
    public static Task<AccountDetails?> FindAccountAsync(
        this ISynodClient client, LedgerName ledger, AccountId id, ReadPoint? at = null, bool local = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadAccountAsync(ledger, id, at, local, cancellationToken), ProblemCodes.AccountNotFound);
    }

    /// <summary>A transaction; null if the ledger has none of that name.</summary>
    public static Task<TransactionDetails?> FindTransactionAsync(
        this ISynodClient client, LedgerName ledger, TransactionId id, bool local = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadTransactionAsync(ledger, id, local, cancellationToken), ProblemCodes.TransactionNotFound);
    }

    /// <summary>A transaction's receipt, not verified; null if the ledger has no such transaction.</summary>
    public static Task<byte[]?> FindReceiptAsync(
        this ISynodClient client, LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadReceiptAsync(ledger, id, of, cancellationToken), ProblemCodes.TransactionNotFound);
    }

    /// <summary>A chosen block's bytes; null if the shard has none at that height yet.</summary>
    public static Task<byte[]?> FindBlockAsync(
        this ISynodClient client, LedgerName ledger, int shard, ulong height, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadBlockAsync(ledger, shard, height, cancellationToken), ProblemCodes.BlockNotFound);
    }

    private static async Task<T?> OrNullAsync<T>(Task<T> read, string notFound)
        where T : class
    {
        try
        {
            return await read;
        }
        catch (SynodProblemException e) when (e.Problem.Code == notFound)
        {
            return null;
        }
    }
}
