namespace Synod.Engine.Ports;

/// <summary>The processes that serve one store, numbered in the order in which they were started.</summary>
public interface IStoreProcesses : IAsyncDisposable
{
    /// <summary>
    /// Registers this process with a number higher than all others, and signals from then on that it is alive. Later calls change nothing.
    /// </summary>
    /// <returns>The number.</returns>
    /// <exception cref="StoreException">The store cannot be written now.</exception>
    ValueTask<long> EnterAsync(CancellationToken cancellationToken);

    /// <summary>The other processes: all that are alive, and the newest one even if it has ended.</summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<IReadOnlyList<StoreProcess>> OthersAsync(CancellationToken cancellationToken);
}

/// <summary>A process that serves a store, or did.</summary>
/// <param name="IsAlive">False if it has ended. A paused process counts as alive, if the store can tell.</param>
public readonly record struct StoreProcess(long Number, bool IsAlive);
