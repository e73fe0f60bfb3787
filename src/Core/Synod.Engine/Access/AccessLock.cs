using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Access;

/// <summary>
/// Passes the requirement of an API key on to a store that has no keys yet: a restored store, or a read replica. The lock is a key document
/// without keys, so every kind of store can hold it, and every version obeys it.
/// </summary>
internal static class AccessLock
{
    /// <summary>True if a store requires a key from its callers. It writes nothing.</summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    public static async Task<bool> IsSetAsync(IAccessStore store, IEntropy entropy, TimeProvider time, CancellationToken cancellationToken)
    {
        if (await store.ReadAsync(cancellationToken) is not null || await store.IsLockedAsync(cancellationToken))
        {
            return true;
        }

        try
        {
            return store.Acceptors is StoreAcceptors votes
                && await new KeyLog(votes, entropy, time, readsOnly: true).HasKeysAsync(cancellationToken);
        }
        catch (NoQuorumException)
        {
            // The log would matter only if both the document and the record of the lock were lost as well.
            return false;
        }
    }

    /// <summary>Locks a store, unless it is locked already.</summary>
    /// <param name="store">The store.</param>
    /// <param name="document">A key document without keys.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The store may or may not be locked.</exception>
    public static async Task SetAsync(IAccessStore store, string document, CancellationToken cancellationToken)
    {
        if (!await store.IsLockedAsync(cancellationToken))
        {
            await store.ReplaceAsync(null, document, cancellationToken);
            await store.LockAsync(cancellationToken);
        }
    }

    /// <summary>The vote that locks a store on nodes. Each node writes it to its own acceptor, before that takes part.</summary>
    /// <param name="document">A key document without keys, the same on all nodes.</param>
    public static NewSlot ToSlot(string document)
    {
        var ballot = new Ballot(0, new ProposerId(1));
        var vote = new Vote(ballot, ReplicatedValue.ValueOf(document, set: 0));
        return new NewSlot(ReplicatedValue.Keys, new Slot(1), new SlotState(ballot, vote));
    }
}
