namespace Synod.Client;

/// <content>The deletion of ledgers (docs/operate/tenants.md).</content>
public partial interface ISynodClient
{
    /// <summary>
    /// Seals a ledger for deletion. It then refuses new writes with <see cref="ProblemCodes.LedgerSealed"/>, and can be purged after the
    /// service's grace period. It is safe to retry.
    /// </summary>
    /// <returns>The state of the deletion, with the end of the grace period in <see cref="DeletionDetails.PurgeAfter"/>.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.LedgerConflict"/>: it is a consortium ledger, or the ledger <c>synod</c>.</para>
    /// <para><see cref="ProblemCodes.UpgradeIncomplete"/>: the store's format cannot be raised for deletions yet.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The ledger may have been sealed. Call again.</exception>
    Task<DeletionDetails> DeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken = default);

    /// <summary>Reopens a ledger that is sealed for deletion. It is safe to retry.</summary>
    /// <returns>The state of the deletion, which is now <see cref="LedgerState.Open"/>.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.LedgerDeleted"/>: its purge has begun.</exception>
    /// <exception cref="SynodOutcomeUnknownException">The ledger may have been reopened. Call again.</exception>
    Task<DeletionDetails> UndeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken = default);

    /// <summary>Permanently destroys a sealed ledger. Its blocks are destroyed in the background. It is safe to retry.</summary>
    /// <returns>
    /// The state of the deletion. The data is gone once <see cref="ReadDeletionAsync"/> reports <see cref="LedgerState.Purged"/>.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.GracePeriod"/>: the grace period has not ended.</para>
    /// <para><see cref="ProblemCodes.LedgerConflict"/>: the ledger is not sealed, or has open scheduled transactions.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The purge may have begun. Call again.</exception>
    Task<DeletionDetails> PurgeLedgerAsync(LedgerName name, CancellationToken cancellationToken = default);

    /// <summary>Permanently destroys a sealed ledger, if need be with its open scheduled transactions. It is safe to retry.</summary>
    /// <param name="name">The ledger.</param>
    /// <param name="force">True to drop the scheduled transactions that are still open. They never post.</param>
    /// <param name="cancellationToken">Stops the wait. The purge may have begun.</param>
    /// <returns>
    /// The state of the deletion. The data is gone once <see cref="ReadDeletionAsync"/> reports <see cref="LedgerState.Purged"/>.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.GracePeriod"/>: the grace period has not ended.</para>
    /// <para><see cref="ProblemCodes.LedgerConflict"/>: the ledger is not sealed, or has open scheduled transactions and
    /// <paramref name="force"/> is false.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The purge may have begun. Call again.</exception>
    Task<DeletionDetails> PurgeLedgerAsync(LedgerName name, bool force, CancellationToken cancellationToken = default);

    /// <summary>Reads the progress of a ledger's deletion.</summary>
    /// <returns>The state of the deletion; <see cref="LedgerState.Open"/> if the ledger was never sealed, or was reopened.</returns>
    Task<DeletionDetails> ReadDeletionAsync(LedgerName name, CancellationToken cancellationToken = default);
}
