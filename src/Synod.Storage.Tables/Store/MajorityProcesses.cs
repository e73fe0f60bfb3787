using System.Diagnostics;
using System.Globalization;

namespace Synod.Storage.Tables;

/// <summary>The servers of a store without a home. The acceptors decide the numbers, and every account gets the heartbeats.</summary>
/// <param name="last">The last number that was issued.</param>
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

    /// <summary>Continues the numbers of a former home, whose rows would otherwise pass for those of new servers.</summary>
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
            // A server keeps this object when it closes the store to stand by. Nothing else reads this plan then.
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
