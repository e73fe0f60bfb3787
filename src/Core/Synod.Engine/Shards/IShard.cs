using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// The operations of one shard, whether it runs in this process (<see cref="Shard"/>) or on another silo. A ledger's service uses its
/// shards only through this interface, so the same router works in a single process and in a cluster.
/// </summary>
/// <remarks>
/// Every method throws <see cref="UnavailableException"/> while the shard does not answer. A read from the shard's stores may
/// also throw <see cref="StoreException"/> or <see cref="NoQuorumException"/>.
/// </remarks>
public interface IShard
{
    /// <summary>The shard's ledger and number.</summary>
    ShardKey Key { get; }

    /// <summary>
    /// Executes commands in their order, in one block or several. Every command gets a result. It throws only for commands that cannot be
    /// executed at all, or on cancellation, which stops the wait but not the commands.
    /// </summary>
    /// <exception cref="ArgumentException">A command is malformed, or is not for this shard; nothing happened.</exception>
    ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        SubmitAsync(commands, default, cancellationToken);

    /// <summary>
    /// Executes commands in their order, under the conditions in <paramref name="validity"/>. The commands fail and have no effect if their
    /// deadline has passed, or if the claim on their transaction ids has ended. Such a claim reserves an id, to keep it unique across
    /// shards.
    /// </summary>
    /// <exception cref="ArgumentException">A command is malformed, or is not for this shard; nothing happened.</exception>
    ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken);

    /// <summary>
    /// Confirms that the shard's state is current, so that any later read sees all writes that completed before this call.
    /// </summary>
    /// <exception cref="UnavailableException">Leadership cannot be confirmed now.</exception>
    ValueTask ConfirmAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Ensures that every block made from now on, by this or any future leader, has a timestamp after <paramref name="time"/>.
    /// </summary>
    /// <exception cref="NotYetException">The time is in the future.</exception>
    ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken);

    /// <summary>Advances the shard's ledger time to the system clock of its host, however far ahead that clock is.</summary>
    /// <returns>How far the time was advanced.</returns>
    ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Runs a query against the shard. The query is a serializable record, so it can be sent to another silo. It comes either from a
    /// client, or from the router, which reads what it needs before it runs a batch of cross-shard transactions.
    /// </summary>
    ValueTask<T> AskAsync<T>(ShardQuery<T> question, CancellationToken cancellationToken);

    /// <summary>Returns the shard's head, which describes its newest block.</summary>
    ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken);

    /// <summary>Returns all ledgers, including deleted ones, ordered by name. Only the shard of the ledger directory lists any.</summary>
    ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken);

    /// <summary>Finds a ledger by name, if this is the shard of the ledger directory. Returns null if no ledger has that name.</summary>
    async ValueTask<LedgerInfo?> FindListedAsync(LedgerName name, CancellationToken cancellationToken) =>
        (await AskAsync(ListLedgers.Named(name), cancellationToken)).SingleOrDefault();

    /// <summary>Returns the transaction with this id, or null if it has no entry in this shard.</summary>
    ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the shard's configuration entries, ordered by name, without the notes of freezes (see <see cref="FindSetting"/>). Leadership
    /// is not confirmed, so they may be stale.
    /// </summary>
    ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns those of <paramref name="ids"/> that have an entry in this shard. The answer covers at least the blocks up to
    /// <paramref name="height"/>.
    /// </summary>
    ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the asset of each account. For an account that this process does not know, it returns the asset that the chart of accounts
    /// prescribes, which may still change, or null if the chart has none.
    /// </summary>
    ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken);

    /// <summary>Confirms leadership, and then reads several accounts, all as of the same block.</summary>
    ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken);

    /// <summary>
    /// Returns this shard's prepared leg of a cross-shard transaction: its part, set aside until the transaction is decided. Returns null
    /// if it has none.
    /// </summary>
    ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken);

    /// <summary>
    /// Returns this shard's decisions on cross-shard transactions that it coordinates, and for which the shard
    /// <paramref name="participant"/> has set its part aside (a prepared leg). The answer includes every decision made before this call.
    /// </summary>
    ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken);

    /// <summary>
    /// Returns, for each cross-shard transaction, the number of the latest attempt that this shard has aborted as its coordinator shard, or
    /// 0 if there is none. Leadership is not confirmed, so the numbers may be stale.
    /// </summary>
    ValueTask<IReadOnlyList<int>> LastAbortsAsync(IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken);

    /// <summary>
    /// Permanently erases the metadata of an account, or of a transaction that this shard has decided. Returns null if the shard has no
    /// such account or transaction.
    /// </summary>
    ValueTask<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken);
}
