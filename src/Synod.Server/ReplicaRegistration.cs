using System.Diagnostics.CodeAnalysis;

namespace Synod.Server;

/// <summary>
/// Records in a read replica's directory whether a source polls the replica, and so would stop after its promotion
/// (docs/operate/timelines.md, "Fencing"). The promotion reads the record, since the source is gone by then.
/// </summary>
/// <param name="own">The address at which the replica listens; null if that is not an http address.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
internal sealed class ReplicaRegistration(ReplicaDirectory directory, string? own)
{
    private readonly SemaphoreSlim _changing = new(1);

    // Guarded by _changing. Once false it stays so, or a key that may follow only some ledgers would rewrite the record at each request.
    private bool? _isPolled;

    /// <summary>Takes note that a source has registered the replica.</summary>
    /// <param name="source">The source's address.</param>
    /// <param name="polled">The address that the source polls.</param>
    /// <exception cref="StoreException">The directory cannot be written. The next call tries again.</exception>
    public Task NoteRegisteredAsync(Uri source, Uri polled)
    {
        // A source on another machine cannot reach a loopback address. Behind its own proxy, it takes the proxy's for the replica's.
        var isLocal = polled.IsLoopback || own is null || new Uri(own).IsLoopback;
        return KeepAsync(isPolled: source.IsLoopback || !isLocal);
    }

    /// <summary>Takes note that a source has declined to register the replica.</summary>
    /// <exception cref="StoreException">The directory cannot be written. The next call tries again.</exception>
    public Task NoteDeclinedAsync() => KeepAsync(isPolled: false);

    private async Task KeepAsync(bool isPolled)
    {
        await _changing.WaitAsync();
        try
        {
            if (_isPolled != false && _isPolled != isPolled)
            {
                await directory.KeepPolledAsync(isPolled);
                _isPolled = isPolled;
            }
        }
        finally
        {
            _changing.Release();
        }
    }
}
