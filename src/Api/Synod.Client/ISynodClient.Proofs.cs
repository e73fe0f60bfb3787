using Synod.Proofs;

namespace Synod.Client;

/// <content>Receipts, keys, checkpoints and blocks: the means to verify a ledger without trusting the service.</content>
public partial interface ISynodClient
{
    /// <summary>Reads a transaction's receipt without verifying it. <see cref="VerifiedReceiptAsync"/> also verifies it.</summary>
    /// <param name="of">Which of the transaction's entries the receipt proves.</param>
    /// <returns>The bytes of the receipt's file, which anyone with the ledger's keys can verify offline.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    Task<byte[]> ReadReceiptAsync(
        LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads a transaction's receipt, and verifies that a trusted key has signed it and that it is for this transaction and ledger. It must
    /// also satisfy <see cref="SynodClientOptions.Witnesses"/>, if those are set.
    /// </summary>
    /// <param name="of">Which of the transaction's entries the receipt proves.</param>
    /// <param name="trusted">The keys to trust; null for <see cref="SynodClientOptions.TrustedKeys"/>.</param>
    /// <returns>The proven entries, and the receipt's file to keep.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.TransactionNotFound"/>: there is no such transaction.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    /// <exception cref="ProofException">The receipt is invalid, or no trusted key has signed it.</exception>
    /// <exception cref="WrongReceiptException">The receipt is valid, but for something else.</exception>
    /// <exception cref="InvalidOperationException">There is no key to trust.</exception>
    /// <example>
    /// <code>
    /// // In production, pin the keys: keys that come from the service prove nothing about it.
    /// var keys = await client.ReadKeysAsync(shop);
    /// var receipt = await client.VerifiedReceiptAsync(shop, TransactionId.Parse("top-up-1"), trusted: keys);
    /// Console.WriteLine($"The receipt proves a {receipt.Entry.GetType().Name} entry.");
    /// </code>
    /// </example>
    Task<TransactionReceipt> VerifiedReceiptAsync(
        LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest, IReadOnlyList<VerifierKey>? trusted = null,
        CancellationToken cancellationToken = default);

    /// <summary>Reads a proof of an account's current balance, without verifying it.</summary>
    /// <remarks>
    /// The ledger writes an entry that states the balance, unless an entry of the same day has this balance and the current signing key.
    /// </remarks>
    /// <returns>
    /// The bytes of the proof's file. <see cref="LedgerStatement.Verify(ReadOnlySpan{byte}, IReadOnlyList{VerifierKey})"/> verifies them.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    Task<byte[]> ReadBalanceProofAsync(LedgerName ledger, AccountId id, CancellationToken cancellationToken = default);

    /// <summary>
    /// Writes an entry that states an account's balance at the end of a closed month, and reads its receipt. It is safe to retry: an
    /// existing entry under the current signing key is reused.
    /// </summary>
    /// <param name="month">Any day of the month. The month ends in the ledger's time zone.</param>
    /// <returns>
    /// The bytes of the receipt's file, not verified. <see cref="LedgerReceipt"/> reads its entry as a <see cref="ClosedBalanceStated"/>.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.BooksOpen"/>: the books are not closed for the whole month.</para>
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The entry may have been written. Call again.</exception>
    Task<byte[]> ProveClosedBalanceAsync(LedgerName ledger, AccountId id, DateOnly month, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads a balance proof with history, without verifying it. It proves an account's balance and all postings that led to it, and a
    /// verifier detects any omission. It is one file of at most 16 MiB: <see cref="ReadRecordedStatementFilesAsync"/> has no limit.
    /// </summary>
    /// <param name="from">
    /// The index of the entry to continue from: the last one of an earlier proof, or one from <see cref="ListStatedBalancesAsync"/>. 0
    /// begins with the account's opening.
    /// </param>
    /// <returns>
    /// The bytes of the proof's file. <see cref="LedgerStatement.Verify(ReadOnlySpan{byte}, IReadOnlyList{VerifierKey})"/> verifies them.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    Task<byte[]> ReadStatementProofAsync(
        LedgerName ledger, AccountId id, ulong from = 0, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads an account's statement of a closed month, and verifies that a trusted key has signed it, that it is for this ledger, account
    /// and month, and that no posting is missing. It must also satisfy <see cref="SynodClientOptions.Witnesses"/>, if those are set.
    /// </summary>
    /// <remarks>
    /// The month's bounds follow from the time zone that the service names, which no signature covers. To pin the zone too, or to get the
    /// postings, pass the files of <see cref="ReadStatementFilesAsync"/> to a <see cref="StatementVerifier"/>.
    /// </remarks>
    /// <param name="month">Any day of the month.</param>
    /// <param name="copy">
    /// Gets the statement's file, which anybody with the ledger's keys can verify offline; null for none. If the call throws, discard it.
    /// </param>
    /// <param name="trusted">The keys to trust; null for <see cref="SynodClientOptions.TrustedKeys"/>.</param>
    /// <returns>The proven opening balance, turnover and closing balance.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.BooksOpen"/>: the books are not closed for the whole month.</para>
    /// <para><see cref="ProblemCodes.NotFound"/>: a balance at the month's ends is not recorded yet, and the caller may only read.</para>
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    /// <exception cref="ProofException">The statement is invalid, incomplete or another one, or no trusted key has signed it.</exception>
    /// <exception cref="InvalidOperationException">There is no key to trust.</exception>
    Task<VerifiedStatement> ReadVerifiedStatementAsync(
        LedgerName ledger, AccountId id, DateOnly month, Stream? copy = null, IReadOnlyList<VerifierKey>? trusted = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the files that prove all postings of an account in a closed period, whatever their number, without verifying them. A caller
    /// with write permission has the balances at the period's two ends recorded, if they never were.
    /// </summary>
    /// <param name="period">The effective dates, such as a month from <see cref="SynodPeriods.ReadMonthAsync"/>. It needs an end.</param>
    /// <returns>The bytes of each file, in order. A <see cref="StatementVerifier"/> verifies them. They may be saved as one file.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.BooksOpen"/>: the books are not closed for the whole period.</para>
    /// <para><see cref="ProblemCodes.NotFound"/>: a balance is not recorded yet, and the caller may only read.</para>
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    IAsyncEnumerable<byte[]> ReadStatementFilesAsync(
        LedgerName ledger, AccountId id, LedgerPeriod period, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the files that prove all postings of an account that were recorded between two entries, whatever their number, without
    /// verifying them.
    /// </summary>
    /// <param name="from">The index of a balance from <see cref="ListStatedBalancesAsync"/>, or 0 for the account's opening.</param>
    /// <param name="to">The index of a later such balance; null for the current balance, which the ledger records for this.</param>
    /// <returns>The bytes of each file, in order. A <see cref="StatementVerifier"/> verifies them. They may be saved as one file.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.MalformedRequest"/>: an index is not that of a stated balance of the account.</para>
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</para>
    /// <para><see cref="ProblemCodes.NotWitnessed"/>: the client asks for witnessed proofs, and too few witnesses cosigned in time.</para>
    /// </exception>
    IAsyncEnumerable<byte[]> ReadRecordedStatementFilesAsync(
        LedgerName ledger, AccountId id, ulong from = 0, ulong? to = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the entries that state an account's balance for a proof. <see cref="ReadStatementProofAsync"/> can begin at any of them.
    /// </summary>
    /// <param name="pageSize">The number of entries in each request, 1 to <see cref="SynodClient.MaxPage"/>.</param>
    /// <returns>The stated balances, newest first.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    IAsyncEnumerable<StatedBalanceDetails> ListStatedBalancesAsync(
        LedgerName ledger, AccountId id, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default);

    /// <summary>Reads the current public keys that verify the ledger's receipts.</summary>
    /// <remarks>Keys that come from the service prove nothing about it. Store them once, and compare later results with them.</remarks>
    /// <returns>One key for each shard, in the order of the shards.</returns>
    Task<IReadOnlyList<VerifierKey>> ReadKeysAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads the changes of the ledger's verifier keys. Each is a note in which the previous key has signed for the next one.
    /// </summary>
    /// <returns>
    /// The notes as text, for <see cref="TrustedKeys.Follow"/> or for the end of a file of trusted keys. The text is empty if no key has
    /// changed.
    /// </returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.LedgerNotFound"/>: there is no such ledger.</exception>
    Task<string> ReadKeyChangesAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <summary>Reads the keys that verify every receipt of the ledger, old or new: its first keys, and their signed changes.</summary>
    /// <remarks>Keys that come from the service prove nothing about it. Store the file once, and compare later results with it.</remarks>
    /// <returns>A file of trusted keys as text, which <see cref="TrustedKeys.Parse"/> reads.</returns>
    Task<string> ReadKeyHistoryAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <summary>Reads the keys by which witnesses know the ledger's shards.</summary>
    /// <returns>The <c>log</c> lines of a <see cref="WitnessPolicy"/>, as text.</returns>
    Task<string> ReadLogKeysAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads a shard's newest signed checkpoint, without verifying it. A checkpoint has the size and root hash of the shard's Merkle tree.
    /// </summary>
    /// <param name="shard">The shard's number, from 0.</param>
    /// <returns>The checkpoint as a C2SP signed note.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.ShardNotFound"/>: there is no such shard.</exception>
    Task<string> ReadCheckpointAsync(LedgerName ledger, int shard, CancellationToken cancellationToken = default);

    /// <summary>Reads a shard's newest signed checkpoint, with the proof that its Merkle tree extends an earlier one.</summary>
    /// <param name="shard">The shard's number, from 0.</param>
    /// <param name="oldSize">The number of entries in the earlier tree.</param>
    /// <returns>The checkpoint and the proof, not verified. <see cref="CheckpointProof.Verify"/> verifies them.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.MalformedRequest"/>: the shard has no tree of that size.</para>
    /// <para><see cref="ProblemCodes.ShardNotFound"/>: there is no such shard.</para>
    /// </exception>
    /// <exception cref="ProofException">The response is not in the format of such a proof.</exception>
    Task<CheckpointProof> ReadCheckpointProofAsync(
        LedgerName ledger, int shard, ulong oldSize, CancellationToken cancellationToken = default);

    /// <summary>Reads a committed block of a shard's chain.</summary>
    /// <param name="shard">The shard's number, from 0.</param>
    /// <param name="height">The block's position in the chain.</param>
    /// <returns>The block's bytes, as docs/reference/formats.md specifies them.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.BlockNotFound"/>: the shard has no such block yet. <see cref="SynodFinders.FindBlockAsync"/> returns null
    /// instead.
    /// </exception>
    Task<byte[]> ReadBlockAsync(LedgerName ledger, int shard, ulong height, CancellationToken cancellationToken = default);
}
