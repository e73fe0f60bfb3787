namespace Synod.Engine.Ports;

/// <summary>
/// Raises the store format, the number that says which versions can open a store, while the store is in use. Each increase is logged with
/// the feature that needed it.
/// </summary>
public interface IFormatGate
{
    /// <summary>
    /// Raises the store format to the one that a feature needs, if every process can read that format and allows it. If the store already
    /// has the format, no other process is contacted: payments and background work must not fail because a node is down or because a
    /// standby server exists.
    /// </summary>
    /// <exception cref="UpgradeIncompleteException">A process may be too old for the format, or forbids it.</exception>
    /// <exception cref="UnavailableException">The store does not answer. The format may have been raised.</exception>
    ValueTask RequireOnceAsync(StoreFeature feature, CancellationToken cancellationToken);

    /// <summary>
    /// Checks whether the store format could be raised, and throws as <see cref="RequireOnceAsync"/> would. It does not change the format.
    /// </summary>
    ValueTask CheckAsync(int format, CancellationToken cancellationToken);

    /// <summary>
    /// Throws if this process's limit (<see cref="EngineOptions.MaxFormat"/>) forbids raising the store to the given format. It does not
    /// throw if the process has seen that the store already has that format. It sends no request.
    /// </summary>
    /// <exception cref="UpgradeIncompleteException">The limit forbids it.</exception>
    void CheckKnownLimit(int format);

    /// <summary>
    /// Raises the store format to the one that a feature needs, without checking that other processes can read it. Once that has
    /// succeeded, a repeat sends no request.
    /// </summary>
    /// <exception cref="StoreException">The format may or may not have been raised.</exception>
    ValueTask RaiseAsync(StoreFeature cause, CancellationToken cancellationToken);
}
