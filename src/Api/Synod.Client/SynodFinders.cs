namespace Synod.Client;

/// <summary>
/// Extension methods of <see cref="ISynodClient"/> that return null for a missing object, where the matching <c>Read</c> method throws.
/// Other errors are thrown as usual.
/// </summary>
public static class SynodFinders
{
    /// <summary>Reads a ledger, or returns null if it does not exist.</summary>
    public static Task<LedgerDetails?> FindLedgerAsync(
        this ISynodClient client, LedgerName name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadLedgerAsync(name, cancellationToken), ProblemCodes.LedgerNotFound);
    }

    /// <summary>
    /// Reads a ledger's settings from the list of ledgers, or returns null if the caller sees no such ledger. Unlike
    /// <see cref="FindLedgerAsync"/>, it also works with an API key for only some accounts.
    /// </summary>
    public static async Task<LedgerSummary?> FindListedLedgerAsync(
        this ISynodClient client, LedgerName name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        // A name comes before all others that begin with it.
        await foreach (var first in client.FindLedgersAsync(new LedgerQuery { Prefix = name.Value }, pageSize: 1, cancellationToken))
        {
            return first.Name == name ? first : null;
        }

        return null;
    }

    /// <summary>Reads an account, now or at a past point, or returns null if it does not exist at that point.</summary>
    public static Task<AccountDetails?> FindAccountAsync(
        this ISynodClient client, LedgerName ledger, AccountId id, ReadPoint? at = null, bool local = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadAccountAsync(ledger, id, at, local, cancellationToken), ProblemCodes.AccountNotFound);
    }

    /// <summary>Reads a transaction, or returns null if it does not exist.</summary>
    public static Task<TransactionDetails?> FindTransactionAsync(
        this ISynodClient client, LedgerName ledger, TransactionId id, bool local = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadTransactionAsync(ledger, id, local, cancellationToken), ProblemCodes.TransactionNotFound);
    }

    /// <summary>Reads a transaction's receipt without verifying it, or returns null if the transaction does not exist.</summary>
    public static Task<byte[]?> FindReceiptAsync(
        this ISynodClient client, LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return OrNullAsync(client.ReadReceiptAsync(ledger, id, of, cancellationToken), ProblemCodes.TransactionNotFound);
    }

    /// <summary>Reads a committed block's bytes, or returns null if the shard has no block at that height yet.</summary>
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
