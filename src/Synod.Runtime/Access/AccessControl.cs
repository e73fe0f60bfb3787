using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>This process's view of a service's access keys. It also creates and revokes keys.</summary>
/// <param name="entropy">Makes secrets; null for a service that keeps no keys.</param>
/// <param name="time">The source of the keys' creation times.</param>
/// <param name="isLocked">
/// True for a service that requires credentials even before it has a key, since it has a provider of tokens or gets a first key.
/// </param>
[SuppressMessage("Reliability", "CA1001", Justification = "It lives as long as the process, and no wait handle of the semaphore is used.")]
public sealed class AccessControl(IEntropy? entropy, TimeProvider time, bool isLocked = false)
{
    private static readonly TimeSpan UntilOpen = TimeSpan.FromSeconds(1);

    // Held from a read of the store until its keys are in use. A slow read would otherwise bring back a key that was revoked meanwhile.
    private readonly SemaphoreSlim _turn = new(1);

    private volatile IAccessStore? _store;
    private volatile AccessKeys? _keys = isLocked ? new AccessKeys([], []) : null;
    private volatile string? _trouble;
    private byte[]? _secret;

    /// <summary>The keys; null while the service has never had one, and so requires none.</summary>
    public AccessKeys? Keys => _keys;

    /// <summary>The store of the keys; null for a service that cannot have keys, and until the store is opened.</summary>
    public IAccessStore? Store => _store;

    /// <summary>True until it is known whether there are keys.</summary>
    public bool IsWaiting => entropy is not null && _store is null;

    /// <summary>Why <see cref="KeepRefreshingAsync"/> could not read the keys the last time; null if it could.</summary>
    public string? Trouble => _trouble;

    /// <summary>The callers' rates.</summary>
    public TransactionRates Rates { get; init; } = new(time);

    /// <summary>Begins to use a store.</summary>
    /// <exception cref="StoreException">It cannot be read.</exception>
    public async Task OpenAsync(IAccessStore store, CancellationToken cancellationToken)
    {
        await ReadAsync(store, cancellationToken);
        _store = store;
    }

    /// <summary>Reloads the keys, which other processes may have changed.</summary>
    /// <exception cref="StoreException">The store cannot be read now. The keys are unchanged.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken) =>
        _store is { } store ? ReadAsync(store, cancellationToken) : Task.CompletedTask;

    /// <summary>Refreshes the keys as often as their store asks for, until it is stopped.</summary>
    /// <param name="clock">Times the pauses.</param>
    /// <param name="log">Gets a warning for each read that fails.</param>
    /// <param name="stop">Ends it, without an exception.</param>
    public async Task KeepRefreshingAsync(TimeProvider clock, ILogger log, CancellationToken stop)
    {
        using var gauge = new TroubleGauge(BackgroundWork.Keys, () => _trouble);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(_store?.Patience ?? UntilOpen, clock, stop);
                await RefreshAsync(stop);
                _trouble = null;
            }
            catch (OperationCanceledException)
            {
                // The service ends.
            }
            catch (StoreException e)
            {
                _trouble = $"The keys of callers cannot be read again, so one that was revoked elsewhere still counts here. {e.Message}";
                log.LogWarning("The keys stay as they are, since they cannot be read again: {Reason}", e.Message);
            }
        }
    }

    /// <summary>Makes a key.</summary>
    /// <returns>The key with its secret, which is not stored; null if the name is taken, or if there are too many keys.</returns>
    /// <exception cref="StoreException">It may or may not have been made.</exception>
    public async Task<(AccessKey Key, string Secret)?> CreateAsync(
        string name, IReadOnlyList<Permission> may, CancellationToken cancellationToken)
    {
        var created = AccessKey.Create(name, may, entropy ?? throw HasNone(), time);
        var isNew = await ChangeAsync(keys => keys.With(created.Key), cancellationToken);
        return isNew ? created : null;
    }

    /// <summary>
    /// Gives a service that has never had a key its first one, which permits everything. Several processes may do so at the same time.
    /// </summary>
    /// <param name="hash">The key's <see cref="AccessKey.Hash"/>. Only the key's owner has the secret.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The key may or may not have been stored.</exception>
    public async Task EnsureFirstAsync(string hash, CancellationToken cancellationToken)
    {
        var store = _store ?? throw HasNone();
        while (await ReadAsync(store, cancellationToken) is null)
        {
            var first = AccessKey.Create(
                AccessKey.FirstName, hash, [new Permission(Right.Administer, null, null)], entropy ?? throw HasNone(), time);
            await store.ReplaceAsync(null, new AccessKeys([first], []).ToString(), cancellationToken);
        }
    }

    /// <summary>Revokes a key. Its name is kept, to identify the author of its entries.</summary>
    /// <returns>False if there is none of that name.</returns>
    /// <exception cref="StoreException">It may or may not have been revoked.</exception>
    public Task<bool> RevokeAsync(string name, CancellationToken cancellationToken) =>
        ChangeAsync(keys => keys.Without(name), cancellationToken);

    /// <summary>Permanently erases the name of revoked keys, so that the author of their entries can no longer be identified.</summary>
    /// <returns>False if no revoked key has that name.</returns>
    /// <exception cref="StoreException">It may or may not have been erased.</exception>
    public async Task<bool> ForgetAsync(string name, CancellationToken cancellationToken)
    {
        var wasThere = await ChangeAsync(keys => keys.WithoutRevoked(name), cancellationToken);

        // Runs even if the name is gone already, so that a repeat completes an interrupted call.
        await _store!.EraseEarlierAsync(cancellationToken);
        return wasThere;
    }

    /// <summary>Sets the signing key from which the author ids of tokens are derived: see <see cref="AuthorOf"/>.</summary>
    public void KnowAuthorsBy(ICheckpointSigner signer)
    {
        ArgumentNullException.ThrowIfNull(signer);
        _secret = signer.SecretFor("authors");
    }

    /// <summary>
    /// The author id of a token's subject. It is derived from the subject, which is not stored, and a secret of the service. Without the
    /// secret, neither id nor subject can be computed from the other.
    /// </summary>
    public AuthorId AuthorOf(string subject) => _secret is null
        ? AuthorId.None
        : AuthorId.Of(HMACSHA256.HashData(_secret, Encoding.UTF8.GetBytes(subject)));

    private async Task<bool> ChangeAsync(Func<AccessKeys, AccessKeys?> change, CancellationToken cancellationToken)
    {
        var store = _store ?? throw HasNone();
        await _turn.WaitAsync(cancellationToken);
        try
        {
            while (true)
            {
                var text = Adopt(await store.ReadAsync(cancellationToken));
                if (change(_keys ?? new AccessKeys([], [])) is not { } keys || keys.ToString() is { Length: > AccessKeys.MostText })
                {
                    return false;
                }

                if (await store.ReplaceAsync(text, keys.ToString(), cancellationToken))
                {
                    _keys = keys;
                    return true;
                }
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    private static InvalidOperationException HasNone() => new("This service keeps no keys.");

    private async Task<string?> ReadAsync(IAccessStore store, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return Adopt(await store.ReadAsync(cancellationToken));
        }
        finally
        {
            _turn.Release();
        }
    }

    private string? Adopt(string? text)
    {
        try
        {
            // Once a service has had keys, it stays locked, even if their text disappears from the store.
            _keys = text is null ? _keys : AccessKeys.Parse(text);
            return text;
        }
        catch (FormatException e)
        {
            throw new CorruptRecordException(e.Message, e);
        }
    }
}
