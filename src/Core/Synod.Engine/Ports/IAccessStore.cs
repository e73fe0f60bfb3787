namespace Synod.Engine.Ports;

/// <summary>
/// Stores the key document: the text that lists a service's API keys. It is kept next to the votes, and several processes may read and
/// replace it.
/// </summary>
public interface IAccessStore
{
    /// <summary>
    /// The longest time until this process notices that another process has changed the key document, which lists the API keys.
    /// </summary>
    TimeSpan Patience { get; }

    /// <summary>
    /// The acceptors that store the key log, which is the chain of changes to the API keys; null if this store keeps its API keys only in
    /// the key document.
    /// </summary>
    IStoreAcceptors? Acceptors => null;

    /// <summary>Reads the key document, which lists the API keys; null if none was ever written.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<string?> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Replaces the document that lists the API keys with <paramref name="text"/>, but only if it still equals <paramref name="read"/>.
    /// </summary>
    /// <returns>True if it was replaced.</returns>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken);

    /// <summary>
    /// True if the store has ever had API keys, as recorded by <see cref="LockAsync"/>. If the document that lists the keys is then
    /// missing, it was lost: its absence must not be taken to mean that there are no keys.
    /// </summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<bool> IsLockedAsync(CancellationToken cancellationToken) => new(false);

    /// <summary>
    /// Records that the store has had API keys. This record is separate from the document that lists the keys, so that the loss of that
    /// document can be detected. A store that replicates the document does nothing, and so does a repeated call.
    /// </summary>
    /// <exception cref="StoreException">It may or may not be recorded.</exception>
    ValueTask LockAsync(CancellationToken cancellationToken) => default;

    /// <summary>
    /// Erases the earlier versions of the document that lists the API keys. A store that keeps no earlier versions does nothing.
    /// </summary>
    /// <exception cref="StoreException">Some earlier versions may remain.</exception>
    ValueTask EraseEarlierAsync(CancellationToken cancellationToken) => default;
}
