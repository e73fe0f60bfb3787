using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>
/// Reads from a store's primary storage account (its "home") for callers that can continue with their cached value while that account is
/// down.
/// </summary>
/// <remarks>Repair, erasure and purge must not use this: with an outdated list of acceptors they could miss an acceptor.</remarks>
internal static class StoreHome
{
    /// <summary>
    /// Runs a read. If the store can work without its primary account (<see cref="IStoreAcceptors.OutlivesHome"/>), a read that fails or is
    /// slow is abandoned instead of throwing.
    /// </summary>
    /// <returns>False if the read was abandoned.</returns>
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
