namespace Synod.Client;

/// <content>Settlements and corrections.</content>
public partial interface ISynodClient
{
    /// <summary>
    /// Ends a pending transaction at its real price. A lower price is posted, zero voids, and a higher one is charged whole or not at
    /// all. After the timeout, the price is still charged, once. It is safe to retry.
    /// </summary>
    /// <returns>
    /// The transaction that has ended the order: the pending one, or a new one that has charged more, later, or with a reference or
    /// metadata of its own.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.InsufficientFunds"/>, <see cref="ProblemCodes.DebitLimitExceeded"/> or
    /// <see cref="ProblemCodes.AccountFrozen"/>: the payer cannot pay that much. Nothing has changed. See
    /// <see cref="SettlePending.WorkIsDone"/>.</para>
    /// <para><see cref="ProblemCodes.TransactionConflict"/>: it was settled at another price, or with another reference.</para>
    /// <para><see cref="ProblemCodes.AlreadyVoided"/>: it was voided, so it is never charged.</para>
    /// <para><see cref="ProblemCodes.AlreadyExpired"/>: it has expired, and nothing is left to charge at this price.</para>
    /// <para><see cref="ProblemCodes.AmountExceedsPending"/>: its captures have charged more than the price.</para>
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">It may have been settled. Call again with the same price.</exception>
    /// <example>
    /// <code>
    /// var job = TransactionId.Parse("job-1");
    /// var quote = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(2.00m));
    /// await client.SubmitAsync(shop, new SubmitTransaction(job, quote) { Pending = new PendingTerms(TimeoutSeconds: 600) });
    /// await client.SettleAsync(shop, new SettlePending(job, Price: euro.ToAmount(2.40m)));
    /// </code>
    /// </example>
    Task<Written<TransactionDetails>> SettleAsync(
        LedgerName ledger, SettlePending settlement, CancellationToken cancellationToken = default);

    /// <summary>
    /// Changes what a finished order has charged, by moving only the difference. With a <see cref="CorrectTransaction.Revision"/>,
    /// it is safe to retry. Without one, the client does not retry it, since that could undo a later correction.
    /// </summary>
    /// <param name="preview">True to get the outcome without changing anything.</param>
    /// <returns>
    /// A result for each new transaction. If the order has those amounts already: one for each correction after the given revision.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.InsufficientFunds"/>: an account cannot pay the difference.</para>
    /// <para><see cref="ProblemCodes.NotPosted"/>: the order is pending, has expired unsettled, or has charged nothing.</para>
    /// <para><see cref="ProblemCodes.AmountExceedsOriginal"/>: more was refunded than it would charge.</para>
    /// <para><see cref="ProblemCodes.TransactionConflict"/>: the order is not at the given revision.</para>
    /// <para><see cref="ProblemCodes.BatchApart"/>: it needs several transactions, and spans shards.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">It may have been corrected. Call again with the same transfers.</exception>
    Task<IReadOnlyList<ItemResult>> CorrectAsync(
        LedgerName ledger, CorrectTransaction correction, bool preview = false, CancellationToken cancellationToken = default);
}
