namespace Synod.Client;

/// <summary>
/// The client of a Synod ledger service. The same interface works over HTTP (<see cref="SynodClient"/>), over Orleans grains, and with a
/// ledger that is embedded in the process. Many threads may share one client. <see cref="SynodLedgerClients.ForLedger"/> returns the
/// everyday calls for one ledger.
/// </summary>
/// <remarks>
/// <para>
/// <b>Retries.</b> The client retries transient failures with the same ids, within the bounds of its <see cref="RetryPolicy"/>. You can
/// also repeat a call yourself if its method is safe to retry: the service recognizes a write that it has applied already.
/// </para>
/// <para>
/// <b>Errors.</b> A call that still fails throws a <see cref="SynodException"/>. A <see cref="SynodProblemException"/> is a refusal by the
/// service: compare its <see cref="Problem.Code"/> with <see cref="ProblemCodes"/>. After a <see cref="SynodUnavailableException"/>,
/// nothing has happened. After a <see cref="SynodOutcomeUnknownException"/> or a cancellation, a write may have taken effect.
/// </para>
/// <para>
/// Each method names its most important codes, and docs/reference/api lists all. Most calls can also get
/// <see cref="ProblemCodes.MalformedRequest"/>, <see cref="ProblemCodes.Unauthorized"/>, <see cref="ProblemCodes.Forbidden"/>,
/// <see cref="ProblemCodes.LedgerNotFound"/> and, once the retries are used up, a code such as <see cref="ProblemCodes.Overloaded"/> or
/// <see cref="ProblemCodes.NoQuorum"/>.
/// </para>
/// <para>
/// <b>Lists.</b> A method that returns an <see cref="ApiList{T}"/> or an <see cref="IAsyncEnumerable{T}"/> fetches one page at a time while
/// you enumerate the result. Expect its exceptions there.
/// </para>
/// <para>
/// <b>Amounts</b> are in minor units, such as cents. <see cref="Asset"/> converts them to and from decimals.
/// </para>
/// <para>
/// <b>Examples</b> are from samples/tour. In them, <c>client</c> is this interface, <c>shop</c> a <see cref="LedgerName"/>, <c>euro</c> an
/// <see cref="Asset"/>, and <c>bank</c>, <c>ada</c> and <c>sales</c> are <see cref="AccountId"/> values.
/// </para>
/// </remarks>
public partial interface ISynodClient
{
    /// <summary>Creates a ledger whose time zone is UTC. It is safe to retry.</summary>
    /// <param name="name">The ledger's name.</param>
    /// <param name="shards">The number of shards, 1 to 256. It cannot be changed later.</param>
    /// <returns>The ledger. If it is not <see cref="Written{T}.IsNew"/>, it existed before, and may have another tenant's books.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.LedgerConflict"/>: the name belongs to a ledger with other settings, or to a deleted one.
    /// <see cref="ProblemCodes.LedgerSealed"/>: it belongs to a ledger that is sealed for deletion.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The ledger may have been created. Call again.</exception>
    /// <example>
    /// <code>
    /// var shop = LedgerName.Parse("shop");
    /// await client.CreateLedgerAsync(shop);
    /// </code>
    /// </example>
    Task<Written<LedgerSummary>> CreateLedgerAsync(LedgerName name, int shards = 1, CancellationToken cancellationToken = default);

    /// <summary>Creates a ledger with a time zone or other options, which cannot be changed later. It is safe to retry.</summary>
    /// <returns>The ledger. If it is not <see cref="Written{T}.IsNew"/>, it existed before, and may have another tenant's books.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.LedgerConflict"/>: the name belongs to a ledger with other settings, or to a deleted one.
    /// <see cref="ProblemCodes.LedgerSealed"/>: it belongs to a ledger that is sealed for deletion.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The ledger may have been created. Call again.</exception>
    Task<Written<LedgerSummary>> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken = default);

    /// <summary>Lists the ledgers that the caller may see.</summary>
    /// <param name="query">The filter; null for all ledgers that are not deleted.</param>
    /// <param name="pageSize">The number of ledgers in each request, 1 to <see cref="SynodClient.MaxPage"/>.</param>
    /// <returns>The ledgers, sorted by name.</returns>
    ApiList<LedgerSummary> FindLedgersAsync(
        LedgerQuery? query = null, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default);

    /// <summary>Reads a ledger's settings, and the newest block of each shard.</summary>
    /// <returns>The ledger.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.LedgerNotFound"/>: there is no such ledger. <see cref="SynodFinders.FindLedgerAsync"/> returns null instead.
    /// </exception>
    Task<LedgerDetails> ReadLedgerAsync(LedgerName name, CancellationToken cancellationToken = default);

    /// <summary>
    /// Advances the time of all ledgers to their nodes' clocks, however far ahead these are. A ledger that refuses writes with
    /// <see cref="ProblemCodes.Clock"/> then accepts them again.
    /// </summary>
    /// <remarks>Check the clocks first, because a ledger's time never goes back.</remarks>
    /// <returns>How far the ledgers' time advanced, in whole seconds.</returns>
    /// <exception cref="SynodOutcomeUnknownException">The time may have advanced. Call again.</exception>
    Task<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Permanently raises the store's format to that of the service's version. Older versions can then no longer open the store. It is safe
    /// to retry.
    /// </summary>
    /// <remarks>The service's status advises this call when a ledger's index has grown large.</remarks>
    /// <returns>The store's format.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.UpgradeIncomplete"/>: a process may not read the format, or forbids it with <c>--max-format</c>.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The format may have been raised. Call again.</exception>
    Task<int> RaiseFormatAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Permanently closes a ledger's books for the time before a date. The ledger then refuses postings with an earlier effective date. It
    /// is safe to retry, also after a later period was closed.
    /// </summary>
    /// <param name="before">The first instant that stays open, unless the books are closed further already.</param>
    /// <returns>The ledger, with the latest date that was closed in <see cref="LedgerDetails.ClosedBefore"/>.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.EffectiveInFuture"/>: the date is in the future.</exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// Some or all shards may have closed their books. Call again to complete the closing.
    /// </exception>
    Task<LedgerDetails> CloseBooksAsync(LedgerName name, Timestamp before, CancellationToken cancellationToken = default);

    /// <summary>
    /// Replaces the chart of accounts: the rules that say which accounts may exist, and which may exchange money. It is safe to retry.
    /// </summary>
    /// <param name="rules">The first rule that fits an account applies. Without rules, everything is allowed.</param>
    /// <param name="revision">
    /// The revision that you have read, so that the call cannot overwrite another caller's change; null to replace any.
    /// </param>
    /// <returns>The chart, with its new revision and a warning for each rule that no account can reach.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.ChartChanged"/>: the chart is not at the given revision.</para>
    /// <para><see cref="ProblemCodes.LedgerConflict"/>: an application declares the chart, and allows no edits.</para>
    /// <para><see cref="ProblemCodes.LimitReached"/>: the chart is too large.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// Some or all shards may have the new chart. Call again with the same rules to complete the change.
    /// </exception>
    Task<ChartDetails> SetChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int? revision = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Replaces the chart of accounts together with the record of its declaration, whatever the present record allows.
    /// <c>DeclareSynodLedger</c> calls this, so you need it only to release a chart. It is safe to retry.
    /// </summary>
    /// <param name="rules">The rules, which may be the present ones.</param>
    /// <param name="revision">The revision that you have read.</param>
    /// <param name="declaration">The record; null to release a chart that no application declares any longer.</param>
    /// <returns>The chart, with its new revision.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.ChartChanged"/>: the chart is not at that revision.</exception>
    /// <exception cref="SynodOutcomeUnknownException">Some or all shards may have the new chart. Call again.</exception>
    Task<ChartDetails> DeclareChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, ChartDeclaration? declaration,
        CancellationToken cancellationToken = default);

    /// <summary>Reads the chart of accounts.</summary>
    /// <returns>The chart. That of a new ledger has no rules, and the revision 0.</returns>
    Task<ChartDetails> ReadChartAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <summary>Permanently erases all versions of the metadata of an account or a transaction. It is safe to retry.</summary>
    /// <remarks>A year-end entry keeps the pair <c>year-end=true</c>, so that reports stay the same.</remarks>
    /// <param name="owner">The account or the transaction.</param>
    /// <returns>
    /// The extent of the erasure. If it has <see cref="ErasureDetails.MissingAcceptors"/>, call again when they are back.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.AccountNotFound"/> or <see cref="ProblemCodes.TransactionNotFound"/>: the owner does not exist.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The erasure may be incomplete. Call again.</exception>
    Task<ErasureDetails> EraseMetadataAsync(LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken = default);

    /// <summary>Checks whether the service is ready for requests. The check is not retried, and reports a failure in its result.</summary>
    /// <returns>Null if the service is ready; otherwise the reason why it is not.</returns>
    Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads the status of the service. The call is not retried, and works even while the service is not ready.</summary>
    /// <returns>The service's processes, storage, shards and health warnings.</returns>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<ServiceDetails> ReadStatusAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads the heights of the shards of all ledgers, so that a reader of many ledgers can find those with new blocks.</summary>
    /// <param name="since">Only shards whose newest block is later than this; null for all.</param>
    /// <returns>
    /// The heights as of <see cref="HeadList.Now"/>, which can be a second ago, or minutes if the service lets ledgers sleep. A shard
    /// without a leader can be missing.
    /// </returns>
    Task<HeadList> ReadHeadsAsync(Timestamp? since = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the heights of the shards that were awake after a time. Unlike <see cref="ReadHeadsAsync"/>, this also finds blocks whose
    /// commit a failure has delayed.
    /// </summary>
    /// <param name="since">
    /// A minute before the <see cref="HeadList.Now"/> of the last list that was <see cref="HeadList.Complete"/>.
    /// </param>
    /// <returns>The heights. Unless the list is <see cref="HeadList.Complete"/>, it may lack such shards.</returns>
    Task<HeadList> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken = default);
}
