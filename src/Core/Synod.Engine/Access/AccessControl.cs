using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Access;

/// <summary>
/// This process's view of a service's API keys, which it also creates and revokes. The keys start in one JSON text, the <i>key
/// document</i>. When they outgrow it, or need rate limits or expiry, they move to the <see cref="KeyLog"/>, a chain on the acceptors, and
/// the document becomes a <i>marker</i> that points to the log. Each process reloads the keys periodically, to learn of changes that other
/// processes have made.
/// </summary>
/// <param name="entropy">Makes secrets; null for a service that keeps no keys.</param>
/// <param name="time">The source of the keys' creation times.</param>
/// <param name="isLocked">
/// True for a service that requires credentials even before it has a key, because it has a token provider or is about to get its first key.
/// </param>
[SuppressMessage("Reliability", "CA1001", Justification = "It lives as long as the process, and no wait handle of the semaphore is used.")]
public sealed partial class AccessControl(IEntropy? entropy, TimeProvider time, bool isLocked = false)
{
    /// <summary>
    /// The error for callers while the key log (the chain that stores the API keys) cannot be read. It names no file, since the caller may
    /// be anyone.
    /// </summary>
    public const string ClosedMessage = "This process cannot read the key log now; its own log says why. If the key log is lost for good, "
        + "'synod key create NAME --may administer --start-over', with --data or --store, replaces all keys with a new one.";

    private static readonly TimeSpan UntilOpen = TimeSpan.FromSeconds(1);

    // Held from a read of the store until its keys are in use. A slow read would otherwise bring back a key that was revoked meanwhile.
    private readonly SemaphoreSlim _storeLock = new(1);

    // By key hash, for each key that a waiting request has used: the source of the token that Watch returns.
    private readonly ConcurrentDictionary<string, CancellationTokenSource> _watched = [];

    // Guarded by _storeLock: the key document (the JSON text that has the keys, or points to their log) as last read, its parsed keys, and
    // whether the store is known to have neither a key document nor a key log.
    private string? _text;
    private AccessKeys? _documentKeys;
    private bool _isKeyless;

    // Guarded by _storeLock: whether this process has ever read a key document (the JSON text that has the keys, or points to their log).
    private bool _hasReadDocument;

    // Guarded by _storeLock: whether the lock has been recorded in the present store, and whether the key document has a key that the key
    // log has revoked. The latter is null until it is checked.
    private bool _isLockRecorded;
    private bool? _isOutdated;

    // Written under _storeLock. _readAt is when the last successful read began.
    private long _readAt;
    private volatile bool _usesLog;
    private volatile bool _isSound;
    private volatile bool _isCurrent;
    private volatile string? _ignoredKeysWarning;
    private volatile KeyLog? _log;
    private volatile IAccessStore? _store;
    private volatile AccessKeys? _keys = isLocked ? AccessKeys.None : null;

    private volatile string? _warning;

    /// <summary>The keys as last read; null while the service has never had one, and so requires none.</summary>
    public AccessKeys? Keys => _usesLog ? _keys ?? AccessKeys.None : _keys;

    /// <summary>The store of the keys; null for a service that cannot have keys, and until the store is opened.</summary>
    public IAccessStore? Store => _store;

    /// <summary>True until the store of the keys has been opened. Before that, it is not known whether callers need a key.</summary>
    public bool IsWaiting => entropy is not null && _store is null;

    /// <summary>
    /// True while this process must refuse all API keys: the log that stores them is damaged, or the keys could not be reloaded for over a
    /// minute.
    /// </summary>
    public bool IsClosed => (_usesLog && !_isSound) || AreKeysOld;

    /// <summary>
    /// True while <see cref="IsClosed"/> is caused by an outage and not by damage. Only an outage makes the process unready: damage affects
    /// every process, and must not take them all out of service.
    /// </summary>
    public bool IsStale => _isSound && AreKeysOld;

    /// <summary>
    /// The message for a caller whose API key cannot be checked now (see <see cref="IsClosed"/> and <see cref="IsBehind"/>).
    /// </summary>
    public string ClosedReason => _usesLog
        ? ClosedMessage
        : "This process has not been able to read its API keys for a minute; its own log says why. Try another process, or again later.";

    /// <summary>
    /// True if the last read of the key log (the chain that stores the API keys) failed, so that an unknown key may be a valid one.
    /// </summary>
    public bool IsBehind => _usesLog && !_isCurrent;

    /// <summary>The problem that <see cref="KeepRefreshingAsync"/> found in its last reload; null if it found none.</summary>
    public string? Warning => _warning;

    /// <summary>The rate limiter for the callers' transactions.</summary>
    public TransactionRates Rates { get; init; } = new(time);

    /// <inheritdoc cref="ReplicatedValue.ReadsOnly"/>
    internal bool ReadsOnly { get; init; }

    // A read from a majority of the acceptors may hang, so those keys age from the last successful read on. A file or a row answers or
    // fails, so its keys age only while reads fail, and survive a suspension of the process.
    private bool AreKeysAging => _usesLog || ((_store is DecidedKeys || !_isCurrent) && _keys is { Keys.Count: > 0 });

    private bool AreKeysOld => AreKeysAging && time.GetElapsedTime(Volatile.Read(ref _readAt)) > Timeouts.KeyLog;

    /// <summary>
    /// Loads the keys from a store, and uses that store from now on. If the keys are in the key log (a chain on the acceptors) and that
    /// cannot be read, the call still succeeds, but all keys are refused (<see cref="IsClosed"/>).
    /// </summary>
    /// <exception cref="StoreException">The key document cannot be read.</exception>
    public Task OpenAsync(IAccessStore store, CancellationToken cancellationToken) => WithLockAsync(
        async () =>
        {
            _log = store.Acceptors is StoreAcceptors votes && entropy is not null ? new KeyLog(votes, entropy, time, ReadsOnly) : null;
            _isKeyless = false;
            _isLockRecorded = false;
            _isOutdated = null;
            try
            {
                await UseStoreAsync(() => LoadAsync(store, cancellationToken));
            }
            catch (StoreException) when (_usesLog)
            {
                // The host must start anyway, so that it can vote and repair the key log. The next refresh reports the failure.
            }

            return _store = store;
        },
        cancellationToken);

    /// <summary>Reloads the keys, which other processes may have changed.</summary>
    /// <exception cref="StoreException">The store cannot be read now. The keys are unchanged.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken) => _store is null ? Task.CompletedTask : ReadAsync(cancellationToken);

    /// <summary>Reloads the keys at the interval that their store specifies, until it is stopped.</summary>
    /// <param name="clock">Times the pauses.</param>
    /// <param name="log">Gets a <see cref="Warning"/> when it begins, and when its consequence changes.</param>
    /// <param name="stop">Ends it, without an exception.</param>
    public async Task KeepRefreshingAsync(TimeProvider clock, ILogger log, CancellationToken stop)
    {
        ShardTracing.BeginBackground();
        using var gauge = new TroubleGauge(BackgroundWork.Keys, () => _warning);
        string? harm = null;
        while (!stop.IsCancellationRequested)
        {
            var before = harm;
            var usedLog = _usesLog;
            try
            {
                await SharedTimer.NextAsync(IsStale ? UntilOpen : _store?.Patience ?? UntilOpen, clock, stop);
                await RefreshAsync(stop);
                if (usedLog && !_usesLog && _keys is { Keys.Count: > 0 })
                {
                    LogKeyLogAbandoned(log);
                }

                _warning = harm = _ignoredKeysWarning ?? await LeavePrimaryAccountAsync(stop);
            }
            catch (OperationCanceledException)
            {
                // The service ends.
            }
            catch (StoreException e)
            {
                harm = IsClosed
                    ? "The API keys cannot be read, so this process accepts none."
                    : "The API keys cannot be reloaded. This process accepts those that it knows for up to a minute.";
                _warning = $"{harm} {e.Message}";
            }

            // Check the waiting requests even if the keys have not changed: a key may have expired, or the keys may have been unreadable
            // for too long.
            EndWatches();
            if (_warning is { } trouble && harm != before)
            {
                LogReloadFailed(log, trouble);
            }
        }
    }

    /// <summary>True if the API key with this hash is accepted now.</summary>
    public bool Admits(string hash) => !IsClosed && WithHash(hash) is { } key && FindExpiry(key) is null;

    /// <summary>The message for the caller of an expired key; null if the key has not expired by this process's clock.</summary>
    public string? FindExpiry(AccessKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return HasExpired(key.ExpiresAt) ? $"The key '{key.Name}' expired at {key.ExpiresAt}. Ask an administrator for a new one." : null;
    }

    /// <summary>
    /// Returns a token that is cancelled when the API key is no longer accepted, for example after its revocation or expiry.
    /// </summary>
    public CancellationToken Watch(AccessKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var token = _watched.GetOrAdd(key.Hash, _ => new CancellationTokenSource()).Token;
        return Admits(key.Hash) ? token : new CancellationToken(canceled: true);
    }

    /// <summary>Reads a store's keys as a starting process would, but without a write.</summary>
    /// <exception cref="StoreException">They cannot be read.</exception>
    internal static async Task<AccessKeys> ReadOnceAsync(
        IAccessStore store, IEntropy entropy, TimeProvider time, CancellationToken cancellationToken)
    {
        var access = new AccessControl(entropy, time) { ReadsOnly = true };
        await access.OpenAsync(store, cancellationToken);
        return await access.ReadAsync(cancellationToken);
    }

    /// <summary>Reloads the keys, and returns them.</summary>
    internal Task<AccessKeys> ReadAsync(CancellationToken cancellationToken) =>
        WithLockAsync(() => LoadAsync(_store ?? throw NoKeyStore(), cancellationToken), cancellationToken);

    private static InvalidOperationException NoKeyStore() => new("This service does not store API keys.");

    private static async Task<T> UseStoreAsync<T>(Func<Task<T>> use)
    {
        try
        {
            return await use();
        }
        catch (FormatException e)
        {
            throw new CorruptRecordException(e.Message, e);
        }
        catch (NoQuorumException e)
        {
            throw new StoreException(e.Message, e);
        }
        catch (ObjectDisposedException e)
        {
            throw new StoreException("This process has closed the store, to stand by or to stop.", e);
        }
    }

    private async Task<T> WithLockAsync<T>(Func<Task<T>> use, CancellationToken cancellationToken)
    {
        await _storeLock.WaitAsync(cancellationToken);
        try
        {
            return await UseStoreAsync(use);
        }
        finally
        {
            _storeLock.Release();
        }
    }

    private async Task<AccessKeys> LoadAsync(IAccessStore store, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        try
        {
            var text = await ReadTextAsync(store, cancellationToken);
            if (text != _text)
            {
                _documentKeys = text is null ? null : AccessKeys.Parse(text);

                // An ordinary change of the document needs no new look at the key log.
                if (_usesLog)
                {
                    _isOutdated = null;
                }
            }

            _text = text;
            var keys = await FindKeysAsync(store, cancellationToken);
            Use(keys);
            Volatile.Write(ref _readAt, began);
            var usesLog = _documentKeys?.MovedTo is not null;
            _isSound = true;
            _isCurrent = true;
            _usesLog = usesLog;
            _ignoredKeysWarning = _usesLog && _documentKeys!.Keys.Count > 0
                ? "An older version of Synod has written keys beside the key log. They are ignored: create them again with this version."
                : null;
            if (text is not null && !_isLockRecorded)
            {
                _hasReadDocument = true;
                _isLockRecorded = true;
                await TryLockAsync(store, cancellationToken);
            }

            return keys ?? AccessKeys.None;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            _isSound = _isSound && e is not FormatException;
            _isCurrent = false;
            throw;
        }
    }

    // Reads the key document: a JSON text that either has the keys, or is a marker that points to the key log. If the storage account is
    // unreachable and the last read found a marker, that marker is reused, because only --start-over replaces one. A document with keys is
    // never reused, since it may have changed.
    private async ValueTask<string?> ReadTextAsync(IAccessStore store, CancellationToken cancellationToken)
    {
        if (!_isSound || _documentKeys?.MovedTo is null || store.Acceptors is not { } acceptors)
        {
            return await store.ReadAsync(cancellationToken);
        }

        var text = _text;
        await StoreHome.TryReadAsync(acceptors, async token => text = await store.ReadAsync(token), time, cancellationToken);
        return text;
    }

    // Sets _usesLog before it reads the key log, so that after a failed read the service still requires keys.
    private async Task<AccessKeys?> FindKeysAsync(IAccessStore store, CancellationToken cancellationToken)
    {
        _isKeyless &= _documentKeys is null;
        if (_documentKeys?.MovedTo is { } first)
        {
            _usesLog = true;
            return await (_log ?? throw new FormatException("The keys have moved to a key log that this store does not have."))
                .ReadAsync(first, cancellationToken);
        }

        if (_text is not null && (_isOutdated ??= await IsOutdatedAsync(store, _text, cancellationToken)))
        {
            _usesLog = true;
            throw new FormatException(
                "An old copy of the key document was put back: it has a key that the key log has revoked. Put the newest one back, or run "
                + "'synod key create NAME --may administer --start-over', with --data or --store.");
        }

        if (_documentKeys is null && !_isKeyless)
        {
            _isSound = _isSound && _keys is not null;
            _usesLog = true;
            if (_log is not null && await _log.HasKeysAsync(cancellationToken))
            {
                throw new FormatException("The store has a key log, and the marker that names its first slot is missing.");
            }

            if (!_hasReadDocument && await store.IsLockedAsync(cancellationToken))
            {
                throw new FormatException(
                    "The store has had API keys, and their document is missing: access.json, or the row access/keys of SynodStore.");
            }

            _isKeyless = true;
        }

        // Once a service has had keys, it keeps requiring them, even if the key document disappears from the store.
        return _documentKeys ?? _keys;
    }

    // A document that a majority decides cannot be put back. The document is read again at the end, since the keys may have moved to the
    // log, and been revoked there, after the first read.
    private async Task<bool> IsOutdatedAsync(IAccessStore store, string text, CancellationToken cancellationToken) =>
        store is not DecidedKeys && store.Acceptors is StoreAcceptors votes && entropy is not null
        && await new KeyLog(votes, entropy, time, readsOnly: true).HasRevokedAnyAsync(AccessKeys.Parse(text), cancellationToken)
        && await store.ReadAsync(cancellationToken) == text;

    private async Task TryLockAsync(IAccessStore store, CancellationToken cancellationToken)
    {
        try
        {
            if (!ReadsOnly)
            {
                await store.LockAsync(cancellationToken);
            }
        }
        catch (StoreException)
        {
            // A full disk must not keep the keys from being used. The next process that starts tries again.
        }
    }

    private bool HasExpired(Timestamp? end) => end is { } at && Timestamp.From(time.GetUtcNow()) >= at;

    private void Use(AccessKeys? keys)
    {
        if (keys != _keys)
        {
            _keys = keys;
            CountKeys();
            EndWatches();
            _firstKey.Cancel();
        }
    }

    private void EndWatches()
    {
        foreach (var hash in _watched.Keys.Where(hash => !Admits(hash)))
        {
            if (_watched.TryRemove(hash, out var watch))
            {
                watch.Cancel();
            }
        }
    }

    /// <seealso href="docs/operate/runbooks.md#revoked-keys-may-work-again"/>
    [LoggerMessage(
        EventId = 2802, Level = LogLevel.Warning,
        Message = "The key document no longer points to the key log. Only its own keys are accepted.")]
    private static partial void LogKeyLogAbandoned(ILogger log);

    /// <summary>The API keys cannot be reloaded.</summary>
    /// <seealso href="docs/operate/access.md#if-the-key-log-cannot-be-read"/>
    [LoggerMessage(EventId = 2803, Level = LogLevel.Warning, Message = "{Trouble}")]
    private static partial void LogReloadFailed(ILogger log, string trouble);
}
