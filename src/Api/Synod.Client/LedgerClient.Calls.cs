// Generated from ISynodClient and its extension methods. Do not edit it, but run:
// dotnet test tests/Synod.Tidy --filter LedgerClientTests -e UPDATE_CLIENT=1
using Synod.Proofs;

namespace Synod.Client;

/// <content>The calls, each of which passes the ledger's name to the client.</content>
public sealed partial class LedgerClient
{
    /// <inheritdoc cref="ISynodClient.SubmitAsync"/>
    public Task<Written<TransactionDetails>> SubmitAsync(SubmitTransaction transaction, CancellationToken cancellationToken = default) =>
        Client.SubmitAsync(Name, transaction, cancellationToken);

    /// <inheritdoc cref="ISynodClient.SubmitManyAsync"/>
    public Task<IReadOnlyList<ItemResult>> SubmitManyAsync(
        IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default) =>
        Client.SubmitManyAsync(Name, transactions, cancellationToken);

    /// <inheritdoc cref="ISynodClient.SubmitBatchAsync"/>
    public Task<IReadOnlyList<ItemResult>> SubmitBatchAsync(
        IReadOnlyList<Command> commands, bool atomic = false, bool preview = false, CancellationToken cancellationToken = default) =>
        Client.SubmitBatchAsync(Name, commands, atomic, preview, cancellationToken);

    /// <inheritdoc cref="ISynodClient.PostAsync(LedgerName, TransactionId, IReadOnlyList{Amount}, CancellationToken)"/>
    public Task<Written<TransactionDetails>> PostAsync(
        TransactionId id, IReadOnlyList<Amount>? amounts = null, CancellationToken cancellationToken = default) =>
        Client.PostAsync(Name, id, amounts, cancellationToken);

    /// <inheritdoc cref="ISynodClient.PostAsync(LedgerName, PostPending, CancellationToken)"/>
    public Task<Written<TransactionDetails>> PostAsync(PostPending post, CancellationToken cancellationToken = default) =>
        Client.PostAsync(Name, post, cancellationToken);

    /// <inheritdoc cref="ISynodClient.CaptureAsync"/>
    public Task<Written<TransactionDetails>> CaptureAsync(CapturePending capture, CancellationToken cancellationToken = default) =>
        Client.CaptureAsync(Name, capture, cancellationToken);

    /// <inheritdoc cref="ISynodClient.VoidAsync"/>
    public Task<Written<TransactionDetails>> VoidAsync(TransactionId id, CancellationToken cancellationToken = default) =>
        Client.VoidAsync(Name, id, cancellationToken);

    /// <inheritdoc cref="ISynodClient.SettleAsync"/>
    public Task<Written<TransactionDetails>> SettleAsync(SettlePending settlement, CancellationToken cancellationToken = default) =>
        Client.SettleAsync(Name, settlement, cancellationToken);

    /// <inheritdoc cref="ISynodClient.CorrectAsync"/>
    public Task<IReadOnlyList<ItemResult>> CorrectAsync(
        CorrectTransaction correction, bool preview = false, CancellationToken cancellationToken = default) =>
        Client.CorrectAsync(Name, correction, preview, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReverseAsync"/>
    public Task<Written<TransactionDetails>> ReverseAsync(ReverseTransaction reversal, CancellationToken cancellationToken = default) =>
        Client.ReverseAsync(Name, reversal, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ChangeMetadataAsync"/>
    public Task<TransactionDetails> ChangeMetadataAsync(ChangeMetadata change, CancellationToken cancellationToken = default) =>
        Client.ChangeMetadataAsync(Name, change, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadTransactionAsync"/>
    public Task<TransactionDetails> ReadTransactionAsync(
        TransactionId id, bool local = false, CancellationToken cancellationToken = default) =>
        Client.ReadTransactionAsync(Name, id, local, cancellationToken);

    /// <inheritdoc cref="SynodFinders.FindTransactionAsync"/>
    public Task<TransactionDetails?> FindTransactionAsync(
        TransactionId id, bool local = false, CancellationToken cancellationToken = default) =>
        Client.FindTransactionAsync(Name, id, local, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ListTransactionsAsync"/>
    public ApiList<TransactionDetails> ListTransactionsAsync(
        TransactionQuery? query = null, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        Client.ListTransactionsAsync(Name, query, pageSize, cancellationToken);

    /// <inheritdoc cref="ISynodClient.OpenAccountAsync"/>
    public Task<Written<AccountDetails>> OpenAccountAsync(OpenAccount account, CancellationToken cancellationToken = default) =>
        Client.OpenAccountAsync(Name, account, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ChangeAccountAsync"/>
    public Task<AccountDetails> ChangeAccountAsync(ChangeAccount change, CancellationToken cancellationToken = default) =>
        Client.ChangeAccountAsync(Name, change, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadAccountAsync"/>
    public Task<AccountDetails> ReadAccountAsync(
        AccountId id, ReadPoint? at = null, bool local = false, CancellationToken cancellationToken = default) =>
        Client.ReadAccountAsync(Name, id, at, local, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadAccountsAsync"/>
    public Task<IReadOnlyList<AccountDetails>> ReadAccountsAsync(
        IReadOnlyList<AccountId> ids, CancellationToken cancellationToken = default) =>
        Client.ReadAccountsAsync(Name, ids, cancellationToken);

    /// <inheritdoc cref="SynodFinders.FindAccountAsync"/>
    public Task<AccountDetails?> FindAccountAsync(
        AccountId id, ReadPoint? at = null, bool local = false, CancellationToken cancellationToken = default) =>
        Client.FindAccountAsync(Name, id, at, local, cancellationToken);

    /// <inheritdoc cref="ISynodClient.FindAccountsAsync"/>
    public ApiList<AccountSummary> FindAccountsAsync(
        AccountQuery query, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        Client.FindAccountsAsync(Name, query, pageSize, cancellationToken);

    /// <inheritdoc cref="ISynodClient.SumBalancesAsync"/>
    public ApiList<GroupBalance> SumBalancesAsync(
        BalanceQuery query, Timestamp? at = null, Timestamp? effectiveBefore = null, CancellationToken cancellationToken = default) =>
        Client.SumBalancesAsync(Name, query, at, effectiveBefore, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadStatementAsync(LedgerName, AccountId, int, CancellationToken)"/>
    public IAsyncEnumerable<StatementItem> ReadStatementAsync(
        AccountId id, int pageSize = SynodClient.MaxStatementPage, CancellationToken cancellationToken = default) =>
        Client.ReadStatementAsync(Name, id, pageSize, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadStatementAsync(LedgerName, AccountId, StatementOrder, int, CancellationToken)"/>
    public ApiList<StatementItem> ReadStatementAsync(
        AccountId id, StatementOrder order, int pageSize = SynodClient.MaxStatementPage, CancellationToken cancellationToken = default) =>
        Client.ReadStatementAsync(Name, id, order, pageSize, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadStatementAsync(LedgerName, AccountId, Timestamp?, Timestamp?, int, CancellationToken)"/>
    public ApiList<StatementItem> ReadStatementAsync(
        AccountId id, Timestamp? effectiveFrom, Timestamp? effectiveBefore, int pageSize = SynodClient.MaxStatementPage,
        CancellationToken cancellationToken = default) =>
        Client.ReadStatementAsync(Name, id, effectiveFrom, effectiveBefore, pageSize, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ChangeGrantAsync"/>
    public Task<GrantExpiryDetails> ChangeGrantAsync(ChangeGrant change, CancellationToken cancellationToken = default) =>
        Client.ChangeGrantAsync(Name, change, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ListGrantsAsync"/>
    public ApiList<GrantSummary> ListGrantsAsync(
        GrantQuery? query = null, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        Client.ListGrantsAsync(Name, query, pageSize, cancellationToken);

    /// <inheritdoc cref="SynodPeriods.ReadMonthAsync"/>
    public Task<LedgerPeriod> ReadMonthAsync(DateOnly month, CancellationToken cancellationToken = default) =>
        Client.ReadMonthAsync(Name, month, cancellationToken);

    /// <inheritdoc cref="SynodPeriods.CloseMonthAsync"/>
    public Task<LedgerDetails> CloseMonthAsync(DateOnly month, CancellationToken cancellationToken = default) =>
        Client.CloseMonthAsync(Name, month, cancellationToken);

    /// <inheritdoc cref="ISynodClient.SumPeriodBalancesAsync"/>
    public ApiList<PeriodBalance> SumPeriodBalancesAsync(
        LedgerPeriod period, BalanceQuery query, CancellationToken cancellationToken = default) =>
        Client.SumPeriodBalancesAsync(Name, period, query, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadPeriodStatementAsync"/>
    public Task<StatementSlice> ReadPeriodStatementAsync(
        AccountId id, LedgerPeriod period, int limit = SynodClient.MaxStatementPage, string? cursor = null,
        CancellationToken cancellationToken = default) =>
        Client.ReadPeriodStatementAsync(Name, id, period, limit, cursor, cancellationToken);

    /// <inheritdoc cref="ISynodClient.ReadVerifiedStatementAsync"/>
    public Task<VerifiedStatement> ReadVerifiedStatementAsync(
        AccountId id, DateOnly month, Stream? copy = null, IReadOnlyList<VerifierKey>? trusted = null,
        CancellationToken cancellationToken = default) =>
        Client.ReadVerifiedStatementAsync(Name, id, month, copy, trusted, cancellationToken);

    /// <inheritdoc cref="ISynodClient.VerifiedReceiptAsync"/>
    public Task<TransactionReceipt> VerifiedReceiptAsync(
        TransactionId id, ReceiptSubject of = ReceiptSubject.Latest, IReadOnlyList<VerifierKey>? trusted = null,
        CancellationToken cancellationToken = default) =>
        Client.VerifiedReceiptAsync(Name, id, of, trusted, cancellationToken);

    /// <inheritdoc cref="ISynodClient.WatchAsync(LedgerName, string, string, IReadOnlyCollection{EventType}, CancellationToken)"/>
    public IAsyncEnumerable<LedgerEvent> WatchAsync(
        string? after = null, string prefix = "", IReadOnlyCollection<EventType>? types = null,
        CancellationToken cancellationToken = default) =>
        Client.WatchAsync(Name, after, prefix, types, cancellationToken);

    /// <inheritdoc cref="ISynodClient.WatchAsync(LedgerName, string, EventQuery, CancellationToken)"/>
    public IAsyncEnumerable<LedgerEvent> WatchAsync(string? after, EventQuery query, CancellationToken cancellationToken = default) =>
        Client.WatchAsync(Name, after, query, cancellationToken);
}
