using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Access;

/// <content>Creating, revoking, erasing and importing API keys. Each change is attributed to <see cref="Authorship.Current"/>.</content>
public sealed partial class AccessControl
{
    // This many API keys of the largest size fit into one slot of the key log, the chain that records all changes of the keys.
    private const int MaxKeysPerSlot = 25;

    private enum ChangeOutcome
    {
        Unchanged,
        Changed,
        NeedsLog,
    }

    private IEntropy Entropy => entropy ?? throw NoKeyStore();

    /// <summary>
    /// False if the keys must stay in the key document. That holds for a command that opens the store beside the service, since the service
    /// may be an old version that does not know the key log.
    /// </summary>
    public bool MayMoveKeys { get; init; } = true;

    /// <summary>
    /// Creates an API key. If the new key has a rate limit, expires, or does not fit into the key document (one small JSON text), all keys
    /// first move to the key log (a chain on the acceptors).
    /// </summary>
    /// <param name="name">Its name.</param>
    /// <param name="may">Its permissions.</param>
    /// <param name="rate">Its <see cref="AccessKey.Rate"/>.</param>
    /// <param name="expiresAt">Its <see cref="AccessKey.ExpiresAt"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The key with its secret, which is not stored.</returns>
    /// <exception cref="KeyRefusedException">
    /// The name is taken, the key is too large or has already expired, or the keys cannot move to the key log.
    /// </exception>
    /// <exception cref="StoreException">The key may or may not have been created.</exception>
    public async Task<(AccessKey Key, string Secret)> CreateAsync(
        string name, IReadOnlyList<Permission> may, int? rate, Timestamp? expiresAt, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(rate ?? 1, nameof(rate));
        var (key, secret) = AccessKey.Create(name, may, Entropy, time);
        key = key with { Rate = rate, ExpiresAt = expiresAt };
        var record = KeyRecord.Of(key) with { By = Authorship.Current };
        RequireFits(record);
        RequireRoomFor(may);
        if (HasExpired(expiresAt))
        {
            throw new KeyRefusedException($"The key would have expired at {expiresAt}. Give a later time.");
        }

        if (expiresAt is not null && !MayMoveKeys && !await HasExpiringKeyAsync(cancellationToken))
        {
            throw new KeyRefusedException("Create the first key that expires through the running service, without --data or --store.");
        }

        while (await ChangeAsync(Create, cancellationToken) == ChangeOutcome.NeedsLog)
        {
            await MoveAsync(cancellationToken);
        }

        return (key with { CreatedBy = _usesLog ? record.By : null }, secret);

        KeyRecord[] Create(AccessKeys keys) =>
            keys.Named(name) is null ? [record] : throw new KeyRefusedException(
                $"A key named '{name}' already exists. Choose another name, or revoke that key first.");
    }

    /// <summary>
    /// Creates the first API key, which permits everything, if the service has never had a key. Several processes may call it at the same
    /// time.
    /// </summary>
    /// <param name="hash">The key's <see cref="AccessKey.Hash"/>. Only the key's owner has the secret.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The key may or may not have been stored.</exception>
    public async Task EnsureFirstAsync(string hash, CancellationToken cancellationToken)
    {
        var store = _store ?? throw NoKeyStore();
        while (await store.ReadAsync(cancellationToken) is var text && AccessKeys.AcceptsFirstKey(text)
            && (text is not null || !await HasLostDocumentAsync()))
        {
            var first = AccessKey.Create(AccessKey.FirstName, hash, [new Permission(Right.Administer, null, null)], Entropy, time);
            await store.ReplaceAsync(text, new AccessKeys([first], []).ToString(), cancellationToken);
        }

        await OpenAsync(store, cancellationToken);

        async Task<bool> HasLostDocumentAsync() => await store.IsLockedAsync(cancellationToken)
            || (_log is { } log && await UseStoreAsync(() => log.HasKeysAsync(cancellationToken)));
    }

    /// <summary>Revokes an API key. The key's name is kept, so that the author of its ledger entries can still be identified.</summary>
    /// <returns>False if no valid key has that name.</returns>
    /// <exception cref="StoreException">It may or may not have been revoked.</exception>
    public async Task<bool> RevokeAsync(string name, CancellationToken cancellationToken) => ChangeOutcome.Changed == await ChangeAsync(
        keys => keys.Named(name) is { } key ? [RecordNow(KeyStep.Revoked, key.Author, name)] : [], cancellationToken);

    /// <summary>
    /// Revokes an API key like <see cref="RevokeAsync"/>, for a caller who may have no other way in than the keys. It keeps the
    /// administrator's key that lasts longest, since no key can create one that outlasts it.
    /// </summary>
    /// <exception cref="KeyRefusedException">No other key that may administer lasts as long as this one.</exception>
    /// <exception cref="StoreException">It may or may not have been revoked.</exception>
    public async Task<bool> RevokeUnlessLastAdministratorAsync(string name, CancellationToken cancellationToken)
    {
        return await ChangeAsync(Revoke, cancellationToken) == ChangeOutcome.Changed;

        KeyRecord[] Revoke(AccessKeys keys)
        {
            if (keys.Named(name) is not { } key)
            {
                return [];
            }

            RequireSuccessor(key, keys);
            return [RecordNow(KeyStep.Revoked, key.Author, name)];
        }
    }

    /// <summary>
    /// Prepares the erasure of a revoked key's name: call it before <see cref="ForgetAsync"/>. If a revoked key has this name, it moves all
    /// keys from the key document (one JSON text) to the key log (a chain of all changes). The document would keep no record of the erased
    /// key, so importing an older backup would make that key valid again.
    /// </summary>
    /// <returns>False if the erasure will leave no record, because the store can never have a key log, as in a read replica.</returns>
    /// <exception cref="KeyRefusedException">The keys cannot move now, so the erasure must wait.</exception>
    /// <exception cref="StoreException">The keys may or may not have moved.</exception>
    public async Task<bool> MoveBeforeForgettingAsync(string name, CancellationToken cancellationToken)
    {
        if (!(await ReadAsync(cancellationToken)).RevokedAs(name).Any())
        {
            return true;
        }

        if (_log is null)
        {
            return false;
        }

        await MoveAsync(cancellationToken);
        return true;
    }

    /// <summary>Permanently erases the name of revoked keys, so that the author of their entries can no longer be identified.</summary>
    /// <returns>False if no revoked key has that name.</returns>
    /// <exception cref="StoreException">It may or may not have been erased.</exception>
    public async Task<bool> ForgetAsync(string name, CancellationToken cancellationToken) =>
        (await EraseNameAsync(name, cancellationToken)).WasThere;

    /// <summary>
    /// Erases a name like <see cref="ForgetAsync"/>, and also returns the acceptors that did not respond and may still store it. Repeat the
    /// call when they are back.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been erased.</exception>
    public async Task<(bool WasThere, IReadOnlyList<int> MissingAcceptors)> EraseNameAsync(string name, CancellationToken cancellationToken)
    {
        var wasThere = false;
        while (await ChangeAsync(Forget, cancellationToken) == ChangeOutcome.Changed)
        {
            wasThere = true;
        }

        // Erase the stored copies even if no key has the name any more, so that repeating the call completes an interrupted erasure.
        var missing = new SortedSet<int>();
        await EraseAsync(name, missing, cancellationToken);
        return (wasThere, [.. missing]);

        KeyRecord[] Forget(AccessKeys keys) =>
            [.. keys.RevokedAs(name).Take(MaxKeysPerSlot).Select(author => RecordNow(KeyStep.Forgotten, author, null))];
    }

    /// <summary>
    /// Moves the API keys from the key document (one small JSON text) to the key log (a chain on the acceptors), unless they are already
    /// there.
    /// </summary>
    /// <exception cref="KeyRefusedException">The store cannot have a key log, or its acceptors are changing.</exception>
    /// <exception cref="StoreException">The keys may or may not have moved.</exception>
    public async Task MoveAsync(CancellationToken cancellationToken)
    {
        if (!MayMoveKeys)
        {
            throw NeedsLog();
        }

        var log = _log ?? throw new KeyRefusedException(
            "A read replica or a custom store has no key log, so it holds only about 100 keys, without rates or expiry.");
        var keys = await ReadAsync(cancellationToken);
        if (!_usesLog && await UseStoreAsync(() => log.AreAcceptorsChangingAsync(cancellationToken)))
        {
            throw KeyLog.RefuseMove();
        }

        while (!_usesLog)
        {
            keys = await WithLockAsync(
                async () =>
                {
                    // Create the key document (the JSON text that will point to the key log) if there is none, as in a service that has
                    // used only tokens. A key log without that document counts as damage, and would make the service refuse all keys.
                    if (_text is not null || await _store!.ReplaceAsync(null, keys.ToString(), cancellationToken))
                    {
                        await log.TryMoveAsync(_store!, cancellationToken);
                    }

                    return await LoadAsync(_store!, cancellationToken);
                },
                cancellationToken);
        }
    }

    /// <summary>
    /// Imports the API keys of another store, with their history. A valid key is skipped if its name or hash is already in use here. A key
    /// that either store has revoked ends up revoked, and so does any key with the same secret. A name that the other store has erased is
    /// erased here too.
    /// </summary>
    /// <param name="records">All records of each key.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="KeyRefusedException">A key is too large, or the keys cannot move to the key log.</exception>
    /// <exception cref="StoreException">Some may have been added.</exception>
    public async Task<KeyImport> MergeAsync(IReadOnlyList<KeyRecord> records, CancellationToken cancellationToken)
    {
        records.ToList().ForEach(RequireFits);
        await MoveAsync(cancellationToken);
        var added = new HashSet<AuthorId>();
        var revoked = new List<string>();
        var now = Timestamp.From(time.GetUtcNow());
        var others = records.Select(record => record with { ImportedBy = Authorship.Current, ImportedAt = now })
            .GroupBy(record => record.Author).ToLookup(other => other.Last().Step == KeyStep.Created);
        var validThere = others[true].Select(other => other.Last().Hash!).ToHashSet();

        // Import revoked keys first, since a revocation may free a name. All records of one key go into the same slot of the key log, so
        // that an interruption cannot leave a revoked key valid.
        foreach (var some in others[false].Concat(others[true]).Chunk(MaxKeysPerSlot))
        {
            var before = AccessKeys.None;
            var changes = Array.Empty<KeyRecord>();
            var outcome = await ChangeAsync(keys => changes = [.. (before = keys).ChangesFor(some, validThere, Revoke)], cancellationToken);
            added.UnionWith(outcome == ChangeOutcome.NeedsLog ? throw NeedsLog() : changes.Select(one => one.Author).Where(IsNew));
            revoked.AddRange(changes.Where(one => one.Step == KeyStep.Revoked && (before.IsValid(one.Author) || one.ImportedAt is null))
                .Select(one => one.Name!));

            bool IsNew(AuthorId author) => !before.Knows(author);
        }

        // This includes names that an earlier import has already marked as erased, so that repeating an interrupted import completes the
        // erasure.
        var forgotten = records.Where(one => one.Step == KeyStep.Forgotten).Select(one => one.Author).ToHashSet();
        var missing = new SortedSet<int>();
        foreach (var name in Keys!.FormerNamesOf(forgotten))
        {
            await EraseAsync(name, missing, cancellationToken);
        }

        return new KeyImport(added, revoked) { MissingAcceptors = [.. missing] };

        KeyRecord Revoke(AuthorId author, string name) => RecordNow(KeyStep.Revoked, author, name);
    }

    /// <summary>
    /// Starts over with a single new API key, by writing a key document (the JSON text that a process reads first) with only that key. The
    /// keys in the key log (the chain of all earlier changes) are then no longer accepted. It writes only if the document is missing or,
    /// with <paramref name="replacesMarker"/>, merely points to the key log or is older than it.
    /// </summary>
    /// <returns>The new key and its secret; null if the document was not written.</returns>
    internal async Task<(AccessKey Key, string Secret)?> TryStartOverAsync(
        IAccessStore store, string name, IReadOnlyList<Permission> may, bool replacesMarker, CancellationToken cancellationToken)
    {
        var made = AccessKey.Create(name, may, Entropy, time);
        var text = await store.ReadAsync(cancellationToken);
        var own = new AccessKeys([made.Key], []).ToString();
        var mayReplace = text is null
            || (replacesMarker && (AccessKeys.IsMarker(text) || await IsOutdatedAsync(store, text, cancellationToken)));
        if (!mayReplace || own.Length > AccessKeys.MostText || !await store.ReplaceAsync(text, own, cancellationToken))
        {
            return null;
        }

        await TryLockAsync(store, cancellationToken);
        return made;
    }

    /// <summary>
    /// Moves the keys to the key log if the ledgers can work without the primary account. Revocations then work without it too.
    /// </summary>
    /// <returns>A warning if the move has failed; otherwise null.</returns>
    private async Task<string?> LeavePrimaryAccountAsync(CancellationToken cancellationToken)
    {
        if (_usesLog || _keys is not { Keys.Count: > 0 } || _store?.Acceptors is not { OutlivesHome: true })
        {
            return null;
        }

        try
        {
            await MoveAsync(cancellationToken);
            return null;
        }
        catch (KeyRefusedException)
        {
            // The acceptors are changing. The next reload tries again.
            return null;
        }
        catch (StoreException e)
        {
            return $"The API keys cannot move to the key log, so none can be revoked while the primary account is down. {e.Message}";
        }
    }

    private static KeyRefusedException NeedsLog() => new(
        "A key with a rate, or more than about 100 keys, need the key log. Run 'synod key upgrade' against the running service.");

    private static void RequireFits(KeyRecord record)
    {
        if (new KeyBatch([record]).ToString().Length > AccessKeys.MostText)
        {
            throw new KeyRefusedException($"The key '{record.Name}' has too many permissions: the limit is 30,000 characters of JSON.");
        }
    }

    // Erases a key's name from both places that store keys: old versions of the JSON key document, and the log of key changes. It reads the
    // whole log, so it runs without _storeLock: revocations must not wait for it.
    private async Task EraseAsync(string name, ISet<int> missing, CancellationToken cancellationToken)
    {
        await ((_store as DecidedKeys)?.EraseEarlierAsync(missing, cancellationToken) ?? _store!.EraseEarlierAsync(cancellationToken));
        await UseStoreAsync(async () =>
        {
            if (_log is { } log)
            {
                await log.EraseAsync(name, () => ReadAsync(cancellationToken), missing, cancellationToken);
            }

            return true;
        });
    }

    private void RequireSuccessor(AccessKey key, AccessKeys keys)
    {
        if (!Administers(key) || keys.Keys.Any(other => other.Name != key.Name && Administers(other) && other.LastsUntil(key.ExpiresAt)))
        {
            return;
        }

        var lasting = key.ExpiresAt is { } end ? $"until {end}" : "without expiry";
        throw new KeyRefusedException(
            $"'{key.Name}' is the last key that may administer {lasting}, so its revocation would lock you out. Create another such key "
            + $"first, or revoke it on the service's host: run 'synod key revoke {key.Name} {StoreOption}'.");

        bool Administers(AccessKey one) => !HasExpired(one.ExpiresAt) && one.May.Any(may => may.Covers(Right.Administer, null));
    }

    // A service that has stored such a key is known to read it.
    private async Task<bool> HasExpiringKeyAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(cancellationToken)).History(0).Any(record => record.ExpiresAt is not null);

    private KeyRecord RecordNow(KeyStep step, AuthorId author, string? name) =>
        new(step, author, name) { At = Timestamp.From(time.GetUtcNow()), By = Authorship.Current };

    private Task<ChangeOutcome> ChangeAsync(Func<AccessKeys, KeyRecord[]> decide, CancellationToken cancellationToken) => WithLockAsync(
        async () =>
        {
            var store = _store ?? throw NoKeyStore();
            while (await LoadAsync(store, cancellationToken) is var keys && decide(keys) is { Length: > 0 } records)
            {
                var text = _usesLog ? null : keys.With(records).ToString();
                if (text is not null
                    && records.Any(one => one.Rate > 0 || one.ExpiresAt is not null
                        || (one.Step == KeyStep.Created && text.Length > AccessKeys.MostText)))
                {
                    return ChangeOutcome.NeedsLog;
                }

                var changed = text is null ? await _log!.TryAppendAsync(records, cancellationToken)
                    : await store.ReplaceAsync(_text, text, cancellationToken) ? AccessKeys.Parse(text)
                    : null;
                if (changed is not null)
                {
                    Use(changed);
                    return ChangeOutcome.Changed;
                }
            }

            return ChangeOutcome.Unchanged;
        },
        cancellationToken);
}
