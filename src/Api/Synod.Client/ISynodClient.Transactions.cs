using System.Text.Json.Nodes;

namespace Synod.Client;

/// <content>Transactions.</content>
public partial interface ISynodClient
{
    /// <summary>
    /// Submits a transaction, whose transfers all succeed or all fail. With <see cref="SubmitTransaction.Pending"/> it reserves the
    /// amounts, and otherwise it posts them.
    /// </summary>
    /// <remarks>
    /// It is safe to retry: the transaction's id is its idempotency key, and a ledger applies each id at most once. Derive the id from the
    /// business event, such as an order. A refusal moves no money, and does not use up the id.
    /// </remarks>
    /// <returns>The transaction in its current state. A retry returns it too.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.InsufficientFunds"/> or <see cref="ProblemCodes.DebitLimitExceeded"/>: an account may not pay this
    /// much. For a limit, see <see cref="Problem.DebitLimit"/>.</para>
    /// <para><see cref="ProblemCodes.AccountNotFound"/>, <see cref="ProblemCodes.AccountFrozen"/> or
    /// <see cref="ProblemCodes.AccountClosed"/>: an account cannot take part.</para>
    /// <para><see cref="ProblemCodes.TransactionConflict"/>: the id exists with other content.</para>
    /// <para><see cref="ProblemCodes.AlreadyExpired"/>, <see cref="ProblemCodes.AlreadyVoided"/> or
    /// <see cref="ProblemCodes.AlreadyReplaced"/>: this is the retry of a pending transaction whose money was released since.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// The transaction may have been accepted. Call again with the same id and content, and never with a new id.
    /// </exception>
    /// <example>
    /// <code>
    /// var topUp = new Transfer(Debit: bank, Credit: ada, euro.ToAmount(100.00m));
    /// await client.SubmitAsync(shop, new SubmitTransaction(TransactionId.Parse("top-up-1"), topUp));
    /// </code>
    /// <code>
    /// try
    /// {
    ///     var purchase = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(500.00m));
    ///     await client.SubmitAsync(shop, new SubmitTransaction(TransactionId.Parse("order-1"), purchase));
    /// }
    /// catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.InsufficientFunds)
    /// {
    ///     Console.WriteLine("Ada cannot afford order-1.");
    /// }
    /// </code>
    /// </example>
    Task<Written<TransactionDetails>> SubmitAsync(
        LedgerName ledger, SubmitTransaction transaction, CancellationToken cancellationToken = default);

    /// <summary>Submits many transactions in one request. Each is accepted or refused by itself. It is safe to retry.</summary>
    /// <remarks>
    /// The client retries the items that fail transiently. An item that still fails has the status 429 or 503 if it had no effect, and 504
    /// if its outcome is unknown. Submit those again with the same ids.
    /// </remarks>
    /// <param name="transactions">At most <see cref="SynodClient.MaxBatch"/> transactions.</param>
    /// <returns>One result for each transaction, in order.</returns>
    /// <exception cref="SynodItemsFailedException">Some items have failed, and the others have taken effect.</exception>
    /// <exception cref="ArgumentOutOfRangeException">There are too many transactions.</exception>
    /// <exception cref="SynodProblemException">
    /// The request is refused as a whole, for example with <see cref="ProblemCodes.LedgerNotFound"/>.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// Any of the transactions may have been accepted. Call again with the same ids.
    /// </exception>
    /// <example>
    /// <code>
    /// SubmitTransaction[] fees =
    /// [
    ///     new(TransactionId.Parse("fee-1"), new Transfer(Debit: ada, Credit: sales, euro.ToAmount(1.00m))),
    ///     new(TransactionId.Parse("fee-2"), new Transfer(Debit: ada, Credit: sales, euro.ToAmount(900.00m))),
    /// ];
    /// foreach (var result in await client.SubmitManyAsync(shop, fees).IncludingFailures())
    /// {
    ///     Console.WriteLine($"{result.Id}: {result.Problem?.Code ?? "done"}");
    /// }
    /// </code>
    /// </example>
    Task<IReadOnlyList<ItemResult>> SubmitManyAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default);

    /// <summary>
    /// Submits many transactions as <see cref="SubmitManyAsync"/> does, but in a binary format. It costs client and service a fraction of
    /// JSON's CPU time, and is meant for large volumes. It is safe to retry.
    /// </summary>
    /// <remarks>An embedded ledger needs no format, and treats this call as <see cref="SubmitManyAsync"/>.</remarks>
    /// <param name="transactions">At most <see cref="SynodClient.MaxBatch"/> transactions.</param>
    /// <returns>One result for each transaction, in order. Problems in the binary format have no title.</returns>
    /// <exception cref="SynodItemsFailedException">Some items have failed, and the others have taken effect.</exception>
    /// <exception cref="ArgumentException">
    /// There are too many transactions. Or, unless the ledger is embedded, one is malformed or has an option that the format lacks, such as
    /// a formula, a total or bounds. Nothing was sent.
    /// </exception>
    /// <exception cref="SynodProblemException">
    /// The request is refused as a whole, for example with <see cref="ProblemCodes.LedgerNotFound"/>.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// Any of the transactions may have been accepted. Call again with the same ids.
    /// </exception>
    Task<IReadOnlyList<ItemResult>> SubmitBulkAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default);

    /// <summary>Opens accounts and submits, posts, captures, voids and reverses transactions in one request. It is safe to retry.</summary>
    /// <remarks>
    /// By default the items are independent, as in <see cref="SubmitManyAsync"/>. An atomic batch or a preview runs its items in order, has
    /// at most 1,000 of them, and must stay on one shard. Only a preview of a single item that is not atomic may cross shards.
    /// </remarks>
    /// <param name="commands">At most <see cref="SynodClient.MaxBatch"/> items.</param>
    /// <param name="atomic">
    /// True if all items take effect, or none. Items that already exist count as done, but a new transaction is refused beside a void,
    /// post, capture or reversal that was done earlier, and beside a pending transaction whose money was released.
    /// </param>
    /// <param name="preview">True to get the outcome without changing anything.</param>
    /// <returns>One result for each item, in order.</returns>
    /// <exception cref="SynodItemsFailedException">
    /// Some independent items have failed, or would fail in a preview. Or an atomic batch was done earlier, and the money of one of its
    /// pending transactions was released since.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">There are more than <see cref="SynodClient.MaxBatch"/> items.</exception>
    /// <exception cref="SynodProblemException">
    /// <para>An item of an atomic batch is refused, and <see cref="Problem.Item"/> has its position.</para>
    /// <para><see cref="ProblemCodes.BatchApart"/>: an atomic batch or a preview spans several shards.</para>
    /// <para><see cref="ProblemCodes.MalformedRequest"/>: an item is malformed, which fails any batch.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// The batch, or some of its independent items, may have taken effect. Call again with the same ids.
    /// </exception>
    /// <example>
    /// <code>
    /// Command[] correction =
    /// [
    ///     new ReverseTransaction(TransactionId.Parse("fee-1-undone"), reverses: TransactionId.Parse("fee-1")),
    ///     new SubmitTransaction(TransactionId.Parse("fee-1-corrected"), new Transfer(Debit: ada, Credit: sales, euro.ToAmount(2.00m))),
    /// ];
    /// await client.SubmitBatchAsync(shop, correction, atomic: true);
    /// </code>
    /// </example>
    Task<IReadOnlyList<ItemResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic = false, bool preview = false,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Submits a batch that is already in the JSON of the HTTP API. Unlike <see cref="SubmitBatchAsync"/>, it retries only the whole
    /// request, and no single items. It is safe to retry.
    /// </summary>
    /// <param name="request">The body of <c>POST /v1/ledgers/{ledger}/batches</c>.</param>
    /// <returns>One result for each item, in order.</returns>
    /// <exception cref="SynodItemsFailedException">
    /// Some independent items have failed, or would fail in a preview. Or an atomic batch was done earlier, and the money of one of its
    /// pending transactions was released since.
    /// </exception>
    /// <exception cref="SynodProblemException">
    /// <para>An item of an atomic batch is refused, and <see cref="Problem.Item"/> has its position.</para>
    /// <para><see cref="ProblemCodes.MalformedRequest"/>: the JSON is not a valid batch.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// The batch, or some of its independent items, may have taken effect. Call again with the same ids.
    /// </exception>
    /// <exception cref="NotSupportedException">An embedded ledger does not support this method.</exception>
    Task<IReadOnlyList<ItemResult>> SubmitBatchJsonAsync(
        LedgerName ledger, JsonObject request, CancellationToken cancellationToken = default);

    /// <summary>Reads a transaction with its current status.</summary>
    /// <remarks>
    /// Do not use it to settle an unknown outcome: a write that is not found may still be in flight. Retry the write instead.
    /// </remarks>
    /// <param name="local">
    /// True to read the process's own state, without confirmation by a majority of acceptors. The result may be stale.
    /// </param>
    /// <returns>The transaction.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction. <see cref="SynodFinders.FindTransactionAsync"/>
    /// returns null instead.
    /// </exception>
    Task<TransactionDetails> ReadTransactionAsync(
        LedgerName ledger, TransactionId id, bool local = false, CancellationToken cancellationToken = default);

    /// <summary>Lists the transactions that match a query.</summary>
    /// <param name="query">The filter; null for all transactions.</param>
    /// <param name="pageSize">The number of transactions in each request, 1 to <see cref="SynodClient.MaxPage"/>.</param>
    /// <returns>
    /// The transactions, the most recently recorded first. With <see cref="TransactionQuery.IsByDate"/> or a filter on dates, only posted
    /// ones, the newest effective date first.
    /// </returns>
    /// <example>
    /// <code>
    /// await foreach (var transaction in client.ListTransactionsAsync(shop, new TransactionQuery { Account = bank }))
    /// {
    ///     Console.WriteLine($"{transaction.Id} is {transaction.Status}.");
    /// }
    /// </code>
    /// </example>
    ApiList<TransactionDetails> ListTransactionsAsync(
        LedgerName ledger, TransactionQuery? query = null, int pageSize = SynodClient.MaxPage,
        CancellationToken cancellationToken = default);

    /// <summary>Posts a pending transaction, in full or in part, and releases the rest. It is safe to retry.</summary>
    /// <param name="id">The pending transaction.</param>
    /// <param name="amounts">One amount for each transfer; null for all that remains.</param>
    /// <returns>The transaction. <c>Resolution.Transfers</c> has the posted amounts.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AlreadyVoided"/>, <see cref="ProblemCodes.AlreadyExpired"/> or
    /// <see cref="ProblemCodes.AlreadyReplaced"/>: it has ended in another way.</para>
    /// <para><see cref="ProblemCodes.AlreadyPosted"/>: it was posted with other values, by captures or by its schedule.</para>
    /// <para><see cref="ProblemCodes.AmountExceedsPending"/>: the amounts do not fit what remains.</para>
    /// <para><see cref="ProblemCodes.NotPending"/>: it was never pending.</para>
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">It may have been posted. Call again with the same amounts.</exception>
    /// <example>
    /// <code>
    /// var order = TransactionId.Parse("order-2");
    /// var estimate = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(30.00m));
    /// await client.SubmitAsync(shop, new SubmitTransaction(order, estimate) { Pending = new PendingTerms(TimeoutSeconds: 3_600) });
    /// await client.PostAsync(shop, order, amounts: [euro.ToAmount(25.00m)]);
    /// </code>
    /// </example>
    Task<Written<TransactionDetails>> PostAsync(
        LedgerName ledger, TransactionId id, IReadOnlyList<Amount>? amounts = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Posts a pending transaction, in full or in part, and releases the rest. This overload can also set an effective date or a total. It
    /// is safe to retry.
    /// </summary>
    /// <returns>The transaction. <c>Resolution.Transfers</c> has the posted amounts.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AlreadyVoided"/>, <see cref="ProblemCodes.AlreadyExpired"/> or
    /// <see cref="ProblemCodes.AlreadyReplaced"/>: it has ended in another way.</para>
    /// <para><see cref="ProblemCodes.AlreadyPosted"/>: it was posted with other values, by captures or by its schedule.</para>
    /// <para><see cref="ProblemCodes.AmountExceedsPending"/>: the amounts do not fit what remains.</para>
    /// <para><see cref="ProblemCodes.NotPending"/>: it was never pending.</para>
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">It may have been posted. Call again with the same values.</exception>
    Task<Written<TransactionDetails>> PostAsync(LedgerName ledger, PostPending post, CancellationToken cancellationToken = default);

    /// <summary>
    /// Posts a part of a pending transaction as a separate transaction, which has its own id, receipt and refunds. The rest stays reserved.
    /// It is safe to retry.
    /// </summary>
    /// <remarks>The capture that takes all that remains ends the pending transaction.</remarks>
    /// <returns>The new transaction. Its <see cref="TransactionDetails.PartOf"/> names the pending one.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AmountExceedsPending"/>: the amounts do not fit what remains, or it is a pending refund.</para>
    /// <para><see cref="ProblemCodes.AlreadyPosted"/>, <see cref="ProblemCodes.AlreadyVoided"/>, <see cref="ProblemCodes.AlreadyExpired"/>
    /// or <see cref="ProblemCodes.AlreadyReplaced"/>: the pending transaction has ended.</para>
    /// <para><see cref="ProblemCodes.TransactionConflict"/>: the new id exists with other content.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The part may have been posted. Call again with the same id and content.</exception>
    /// <example>
    /// <code>
    /// var parcel = TransactionId.Parse("order-3-parcel-1");
    /// await client.CaptureAsync(shop, new CapturePending(parcel, TransactionId.Parse("order-3"), [euro.ToAmount(15.00m)]));
    /// </code>
    /// </example>
    Task<Written<TransactionDetails>> CaptureAsync(
        LedgerName ledger, CapturePending capture, CancellationToken cancellationToken = default);

    /// <summary>
    /// Voids a pending transaction, which releases all that it still reserves. Earlier captures stay posted. It is safe to retry.
    /// </summary>
    /// <param name="id">The pending transaction.</param>
    /// <returns>The voided transaction.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AlreadyPosted"/>, <see cref="ProblemCodes.AlreadyExpired"/> or
    /// <see cref="ProblemCodes.AlreadyReplaced"/>: it has ended in another way.</para>
    /// <para><see cref="ProblemCodes.NotPending"/>: it was never pending.</para>
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">It may have been voided. Call again.</exception>
    /// <example>
    /// <code>
    /// var voided = await client.VoidAsync(shop, TransactionId.Parse("order-3"));
    /// Console.WriteLine($"order-3 is {voided.Value.Status}.");
    /// </code>
    /// </example>
    Task<Written<TransactionDetails>> VoidAsync(LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default);

    /// <summary>
    /// Refunds a posted transaction, in full or in part, by a new transaction with the debits and credits exchanged. It is safe to retry.
    /// </summary>
    /// <remarks>With <see cref="ReverseTransaction.Pending"/>, the refund is a pending transaction, which you post or void later.</remarks>
    /// <returns>The new transaction. Its <see cref="TransactionDetails.Reverses"/> names the original.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.NotPosted"/> or <see cref="ProblemCodes.AlreadyReversed"/>: there is nothing to refund.</para>
    /// <para><see cref="ProblemCodes.AmountExceedsOriginal"/>: the amounts do not fit what is left to refund.</para>
    /// <para><see cref="ProblemCodes.InsufficientFunds"/>: an account has spent the money.</para>
    /// <para><see cref="ProblemCodes.TransactionConflict"/>: the new id exists with other content.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The refund may have been made. Call again with the same id and content.</exception>
    /// <example>
    /// <code>
    /// var refund = new ReverseTransaction(TransactionId.Parse("order-2-refund-1"), reverses: TransactionId.Parse("order-2"))
    /// {
    ///     Amounts = [euro.ToAmount(5.00m)],
    /// };
    /// await client.ReverseAsync(shop, refund);
    /// </code>
    /// </example>
    Task<Written<TransactionDetails>> ReverseAsync(
        LedgerName ledger, ReverseTransaction reversal, CancellationToken cancellationToken = default);

    /// <summary>
    /// Sets and removes pairs of a transaction's metadata, even in closed books. Other pairs stay, and so do the earlier versions.
    /// </summary>
    /// <remarks>
    /// Without a <see cref="ChangeMetadata.Revision"/>, the client reads the newest one and sends that, so its retries undo no later
    /// change. The client of an embedded ledger instead reports an unknown outcome, and does not retry. Set the revision if the change
    /// depends on what you have read, or if your own code repeats the call.
    /// </remarks>
    /// <returns>The transaction, with its new metadata and revision.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.MetadataChanged"/>: the metadata is not at the given revision.</para>
    /// <para><see cref="ProblemCodes.LimitReached"/>: it would be too large, or was changed too often.</para>
    /// <para><see cref="ProblemCodes.PeriodClosed"/>: it would gain or lose <c>year-end=true</c> in closed books.</para>
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The metadata may have been changed. Call again with the same change.</exception>
    Task<TransactionDetails> ChangeMetadataAsync(LedgerName ledger, ChangeMetadata change, CancellationToken cancellationToken = default);

    /// <summary>Reads all versions of a transaction's metadata.</summary>
    /// <returns>The versions, oldest first, each with its time and author.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</exception>
    Task<MetadataHistory> ReadMetadataHistoryAsync(LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default);
}
