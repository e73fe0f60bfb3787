namespace Synod.Client;

/// <content>Access keys.</content>
public partial interface ISynodClient
{
    /// <summary>Reads how the service identifies this client, by its API key or token.</summary>
    /// <returns>The caller's kind, name and permissions.</returns>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<CallerDetails> ReadCallerAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads which OpenID Connect provider issues tokens for the service. The call needs no API key.</summary>
    /// <returns>The provider; null if the service accepts no tokens.</returns>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<ProviderDetails?> ReadProviderAsync(CancellationToken cancellationToken = default);

    /// <summary>Lists the API keys of the service.</summary>
    /// <param name="ledger">Only keys with a permission that names this ledger; null for all.</param>
    /// <param name="search">Only keys whose names contain this, in upper or lower case; null for all.</param>
    /// <returns>The keys, sorted by name, without their secrets.</returns>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    IAsyncEnumerable<KeyDetails> FindKeysAsync(
        LedgerName? ledger = null, string? search = null, CancellationToken cancellationToken = default);

    /// <summary>Lists who created and revoked API keys, and when.</summary>
    /// <param name="name">Only the changes of keys with this name; null for all.</param>
    /// <returns>The changes, oldest first.</returns>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    IAsyncEnumerable<KeyLogChange> ReadKeyLogAsync(string? name = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Permanently moves the API keys to the key log, which records who changes them. Versions without a key log can then no longer open
    /// the store. It is safe to retry.
    /// </summary>
    /// <returns>A task that completes when the keys are in the key log.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.UpgradeIncomplete"/>: a process may be too old for the key log.</para>
    /// <para><see cref="ProblemCodes.KeyConflict"/>: the keys cannot be moved.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The keys may have been moved. Call again.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task UpgradeKeysAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Adds the API keys of another store with their history, and moves the keys to the key log as <see cref="UpgradeKeysAsync"/> does. It
    /// is safe to retry.
    /// </summary>
    /// <remarks>A key that either store has revoked is revoked afterwards.</remarks>
    /// <param name="changes">
    /// All changes of each key in their order, at most 1,000. A creation needs its <see cref="KeyLogChange.Hash"/>.
    /// </param>
    /// <returns>How many keys were added, and which were skipped or revoked.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.UpgradeIncomplete"/>: a process may be too old for these keys.</para>
    /// <para><see cref="ProblemCodes.KeyConflict"/>: the keys cannot be moved or added.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The keys may have been imported. Call again.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<KeyImportDetails> ImportKeysAsync(IReadOnlyList<KeyLogChange> changes, CancellationToken cancellationToken = default);

    /// <summary>Creates an API key. The call is not idempotent, and only its response has the key's secret.</summary>
    /// <remarks>If the secret is lost, revoke the key and create another.</remarks>
    /// <returns>The key, with its <see cref="KeyDetails.Secret"/>.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.KeyConflict"/>: a key of this name exists, or a limit on keys is reached. A retry gets this code too,
    /// including the client's own after a lost response.</para>
    /// <para><see cref="ProblemCodes.Forbidden"/>: the key would outlast the client's own.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The key may have been created. Revoke it, and create another.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<KeyDetails> CreateKeyAsync(NewKey key, CancellationToken cancellationToken = default);

    /// <summary>Revokes an API key.</summary>
    /// <param name="name">The key's name.</param>
    /// <returns>The first 200 of the remaining keys.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.KeyNotFound"/>: there is no such key. A retry gets this code too, including the client's own after a
    /// lost response.</para>
    /// <para><see cref="ProblemCodes.KeyConflict"/>: no other key that may administer lasts as long as this one.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The key may have been revoked. Call again.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<IReadOnlyList<KeyDetails>> RevokeKeyAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Reads whose API key, token or login submitted a transaction.</summary>
    /// <returns>The author's id in the chain and, for an API key, its name.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<AuthorDetails> ReadAuthorAsync(LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default);

    /// <summary>Permanently erases the name of a revoked API key. The entries that were submitted with the key do not change.</summary>
    /// <param name="name">The key's name.</param>
    /// <returns>The numbers of the acceptors that did not respond, and may still have the name. Call again when they are back.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.KeyConflict"/>: the key is not revoked.</para>
    /// <para><see cref="ProblemCodes.KeyNotFound"/>: there was no such key, or its name is erased already. A retry gets this code too, and
    /// <see cref="Problem.MissingAcceptors"/> then names the acceptors that may still have the name.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The name may have been erased. Call again.</exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<IReadOnlyList<int>> EraseAuthorNameAsync(string name, CancellationToken cancellationToken = default);
}
