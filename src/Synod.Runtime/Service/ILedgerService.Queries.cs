namespace Synod.Runtime;

/// <content>
/// The queries that version 1.1 offered as methods, kept for programs that call them. Newer queries exist only as records for
/// <c>AskAsync</c>.
/// </content>
public partial interface ILedgerService
{
    /// <summary>Runs the query <see cref="FindAccount"/>.</summary>
    ValueTask<AccountView?> FindAccountAsync(
        LedgerName ledger, AccountId id, AsOf? asOf, ReadConsistency consistency, CancellationToken cancellationToken) =>
        AskAsync(ledger, new FindAccount(id, asOf, consistency), cancellationToken);

    /// <summary>Runs the query <see cref="ReadAccounts"/>.</summary>
    ValueTask<IReadOnlyList<AccountView?>> ReadAccountsAsync(
        LedgerName ledger, IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ReadAccounts(accounts), cancellationToken);

    /// <summary>Runs the query <see cref="ReadPast"/>.</summary>
    ValueTask<PastAccounts> ReadPastAsync(
        LedgerName ledger, IReadOnlyList<AccountId> accounts, Past past, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ReadPast(accounts, past), cancellationToken);

    /// <summary>Runs the query <see cref="ListAccounts"/>.</summary>
    ValueTask<AccountList> ListAccountsAsync(
        LedgerName ledger, AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ListAccounts(filter, after, limit), cancellationToken);

    /// <summary>Runs the query <see cref="SumAccounts"/>.</summary>
    ValueTask<IReadOnlyList<AccountSum>> SumAccountsAsync(LedgerName ledger, SumFilter filter, CancellationToken cancellationToken) =>
        AskAsync(ledger, new SumAccounts(filter), cancellationToken);

    /// <summary>Runs the query <see cref="ReadStatement"/>, with the newest entries first.</summary>
    ValueTask<StatementPage?> ReadStatementAsync(
        LedgerName ledger, AccountId id, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ReadStatement(id, before, limit, Consistency: consistency), cancellationToken);

    /// <summary>Runs the query <see cref="ReadStatement"/> for the entries in a range of dates.</summary>
    ValueTask<StatementPage?> ReadDatedStatementAsync(
        LedgerName ledger, AccountId id, DateRange dates, ulong? before, int limit, ReadConsistency consistency,
        CancellationToken cancellationToken) =>
        AskAsync(ledger, new ReadStatement(id, before, limit, Dates: dates, Consistency: consistency), cancellationToken);

    /// <summary>Runs the query <see cref="ReadStatement"/>, with the oldest entries first.</summary>
    ValueTask<StatementPage?> ReadStatementFromAsync(
        LedgerName ledger, AccountId id, ulong from, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ReadStatement(id, from, limit, IsOldestFirst: true, Consistency: consistency), cancellationToken);

    /// <summary>Runs the query <see cref="FindTransaction"/>.</summary>
    ValueTask<TransactionView?> FindTransactionAsync(
        LedgerName ledger, TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        AskAsync(ledger, new FindTransaction(id, consistency), cancellationToken);

    /// <summary>Runs the query <see cref="ListTransactions"/>.</summary>
    ValueTask<TransactionList> ListTransactionsAsync(
        LedgerName ledger, TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ListTransactions(filter, after, limit), cancellationToken);

    /// <summary>Runs the query <see cref="ReadEvents"/>.</summary>
    ValueTask<EventPage> ReadEventsAsync(
        LedgerName ledger, EventFilter filter, IReadOnlyList<ulong>? from, int limit, TimeSpan wait, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ReadEvents(filter, from, limit, wait), cancellationToken);

    /// <summary>Runs the query <see cref="FindReceipt"/>.</summary>
    ValueTask<string?> FindReceiptAsync(LedgerName ledger, TransactionId id, ReceiptOf of, CancellationToken cancellationToken) =>
        AskAsync(ledger, new FindReceipt(id, of), cancellationToken);

    /// <summary>Runs the query <see cref="ProveBalance"/>.</summary>
    ValueTask<BalanceProof?> ProveBalanceAsync(LedgerName ledger, AccountId id, ulong? from, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ProveBalance(id, from), cancellationToken);

    /// <summary>Runs the query <see cref="ListVerifierKeys"/>.</summary>
    ValueTask<IReadOnlyList<string>> VerifierKeysAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ListVerifierKeys(), cancellationToken);

    /// <summary>Runs the query <see cref="ListKeyChanges"/>.</summary>
    ValueTask<IReadOnlyList<string>> KeyChangesAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(ledger, new ListKeyChanges(), cancellationToken);

    /// <summary>Runs the query <see cref="FindCheckpoint"/>.</summary>
    ValueTask<string?> CheckpointAsync(LedgerName ledger, int shard, CancellationToken cancellationToken) =>
        AskAsync(ledger, new FindCheckpoint(shard), cancellationToken);

    /// <summary>Runs the query <see cref="FindBlock"/>.</summary>
    ValueTask<ReadOnlyMemory<byte>?> FindBlockAsync(LedgerName ledger, int shard, ulong height, CancellationToken cancellationToken) =>
        AskAsync(ledger, new FindBlock(shard, height), cancellationToken);
}
