namespace Synod.Runtime;

/// <summary>Reads of a store's home for callers that can go on with what they read last.</summary>
/// <remarks>Repair, erasure and purge cannot: with an old plan they would miss an acceptor.</remarks>
internal static class StoreHome
{
    /// <summary>Runs a read. If the store <see cref="IStoreAcceptors.OutlivesHome"/>, one that fails or is slow is given up.</summary>
    /// <returns>False if it was given up.</returns>
    public static async ValueTask<bool> TryReadAsync(
        IStoreAcceptors store, Func<CancellationToken, ValueTask> read, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!store.OutlivesHome)
        {
            await read(cancellationToken);
            return true;
        }

        using var limit = new CancellationTokenSource(Timeouts.SpareAccount, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await read(linked.Token);
            return true;
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
