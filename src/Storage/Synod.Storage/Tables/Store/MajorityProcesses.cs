using System.Diagnostics;
using System.Globalization;

namespace Synod.Storage.Tables;

/// <summary>
/// Tracks the server processes of a store without a primary account. The acceptors allocate each process's number by Paxos, and heartbeats
/// are written to every table service.
/// </summary>
/// <param name="last">The replicated counter that holds the last process number allocated.</param>
internal sealed class MajorityProcesses(StoreAcceptors sets, StoreAccounts accounts, ReplicatedValue last) : ProcessRows
{
    private long _refreshedAt = Stopwatch.GetTimestamp();

    protected override async Task<long> TakeNumberAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var read = await last.ReadAsync(cancellationToken);
                var next = long.Parse(read.Text ?? "0", CultureInfo.InvariantCulture) + 1;
                if (await last.TryReplaceAsync(read, next.ToString(CultureInfo.InvariantCulture), cancellationToken))
                {
                    await PutAsync(Row(next, hasEnded: false), cancellationToken);
                    return next;
                }
            }
        }
        catch (NoQuorumException error)
        {
            throw new StoreException(error.Message, error);
        }
    }

    /// <summary>
    /// During a <see cref="StoreUpgrade"/>, sets the counter of process numbers to the highest number in the former primary account.
    /// Otherwise new servers would reuse numbers, and the old rows there would be mistaken for theirs.
    /// </summary>
    public static async Task ContinueAsync(IStoreTable home, ReplicatedValue last, CancellationToken cancellationToken)
    {
        if (await ReadAsync(home, cancellationToken) is [.., var newest] && await last.ReadAsync(cancellationToken) is { Text: null } read)
        {
            await last.TryReplaceAsync(read, NumberOf(newest).ToString(CultureInfo.InvariantCulture), cancellationToken);
        }
    }

    protected override async Task<IReadOnlyList<T>> AskAsync<T>(
        Func<IStoreTable, CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            // Refresh the plan (the store's list of acceptors) here. A server that closes the store to become a standby keeps using this
            // object, and then nothing else keeps this object's plan up to date.
            if (Stopwatch.GetElapsedTime(Volatile.Read(ref _refreshedAt)) > sets.PollInterval)
            {
                await sets.RefreshAsync(cancellationToken);
                Volatile.Write(ref _refreshedAt, Stopwatch.GetTimestamp());
            }
        }
        catch (NoQuorumException error)
        {
            throw new StoreException(error.Message, error);
        }

        return await accounts.AskAsync((tables, token) => ask(tables.Store, token), cancellationToken);
    }
}
