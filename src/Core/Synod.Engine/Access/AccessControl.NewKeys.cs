using Synod.Engine.Ports;

namespace Synod.Engine.Access;

/// <content>
/// Reloads the keys when a caller sends an unknown one, which another process may just have created. All waiting callers share a reload.
/// </content>
public sealed partial class AccessControl
{
    /// <summary>The message for a caller whose unknown API key could not be looked up.</summary>
    public const string LookUpFailure = "This process does not know this API key, and cannot read the newest keys now. Try again.";

    private const int MaxWrongKeys = 1_000;

    /// <summary>The least time between the starts of two reloads for unknown keys.</summary>
    internal static readonly TimeSpan LookUpInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lookUpLock = new();

    // Guarded by _lookUpLock: the hashes of keys that a look-up did not find, so that a caller who repeats one causes no further read.
    private readonly HashSet<string> _wrongKeys = [];

    // Guarded by _lookUpLock: the last reload that was queued, and whether it has yet to begin.
    private Task<bool> _lookUp = Task.FromResult(true);
    private bool _isLookUpQueued;

    // Used by one reload at a time.
    private long? _lookUpBegan;

    /// <summary>True if this process does not know a key, and <see cref="LookUpAsync"/> may find it.</summary>
    public bool MayBeNew(string secret)
    {
        var hash = AccessKey.HashOf(secret);
        if (_store is null || IsClosed || WithHash(hash) is not null)
        {
            return false;
        }

        lock (_lookUpLock)
        {
            return !_wrongKeys.Contains(hash);
        }
    }

    /// <summary>Waits for a reload that begins after this call. A key that was created before the call is known afterwards.</summary>
    /// <returns>False if the key is still unknown, and the reload has failed or is overdue.</returns>
    public async Task<bool> LookUpAsync(string secret)
    {
        var reload = QueueReload();
        await reload.WaitAtMostAsync(Timeouts.KeyLookUp, time);
        var hash = AccessKey.HashOf(secret);
        if (WithHash(hash) is not null)
        {
            return true;
        }

        if (!reload.IsCompleted || !await reload)
        {
            return false;
        }

        RememberWrongKey(hash);
        return true;
    }

    private void RememberWrongKey(string hash)
    {
        lock (_lookUpLock)
        {
            if (_wrongKeys.Count == MaxWrongKeys)
            {
                _wrongKeys.Clear();
            }

            _wrongKeys.Add(hash);
        }
    }

    private Task<bool> QueueReload()
    {
        lock (_lookUpLock)
        {
            if (!_isLookUpQueued)
            {
                _isLookUpQueued = true;
                _lookUp = ReloadAfterAsync(_lookUp);
            }

            return _lookUp;
        }
    }

    private async Task<bool> ReloadAfterAsync(Task previous)
    {
        // Leaves the caller's lock.
        await Task.Yield();
        await previous.WaitAtMostAsync(Timeout.InfiniteTimeSpan, time);
        if (_lookUpBegan is { } began && LookUpInterval - time.GetElapsedTime(began) is { Ticks: > 0 } pause)
        {
            await Task.Delay(pause, time);
        }

        _lookUpBegan = time.GetTimestamp();
        lock (_lookUpLock)
        {
            _isLookUpQueued = false;
        }

        try
        {
            await ReadAsync(CancellationToken.None);
            return true;
        }
        catch (StoreException)
        {
            // The periodic reload reports the cause.
            return false;
        }
    }
}
