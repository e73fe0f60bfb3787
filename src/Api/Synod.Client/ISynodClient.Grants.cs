namespace Synod.Client;

/// <content>Credits that expire.</content>
public partial interface ISynodClient
{
    /// <summary>Ends, shortens or extends the unexpired grants that a transaction gave. A grant is a credit that expires.</summary>
    /// <remarks>
    /// An expired grant never changes, so ending a grant is final, and safe to retry. Of other changes the last one wins, so the client
    /// does not resend one that may have been applied.
    /// </remarks>
    /// <returns>The position of the new entry. All its fields are null if nothing changed, as in a retry.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AgainstGrant"/>: the change selects no grant, has a past expiry, or extends grants that have all
    /// expired.</para>
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The expiry may have been changed. Read it before you call again.</exception>
    Task<GrantExpiryDetails> ChangeGrantAsync(LedgerName ledger, ChangeGrant change, CancellationToken cancellationToken = default);

    /// <summary>Lists the grants that have an amount left. A grant is a credit that expires.</summary>
    /// <param name="query">The filter; null for all grants.</param>
    /// <param name="pageSize">The number of grants in each request, 1 to <see cref="SynodClient.MaxPage"/>.</param>
    /// <returns>
    /// The grants, sorted by expiry and then by account. Each page shows the present, so a grant that changes meanwhile can be missing or
    /// repeated.
    /// </returns>
    ApiList<GrantSummary> ListGrantsAsync(
        LedgerName ledger, GrantQuery? query = null, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default);
}
