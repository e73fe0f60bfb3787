using System.ComponentModel;
using System.Text.Json.Nodes;
using Synod.Proofs;

namespace Synod.Client;

/// <summary>
/// The calls of a ledger service, wherever it is: <see cref="SynodClient"/> makes them over HTTP, the package <c>Synod</c> answers them in
/// the process. Both retry by themselves, take the same arguments and fail with the same <see cref="SynodException"/>.
/// </summary>
public interface ISynodClient
{
    /// <inheritdoc cref="SynodClient.CreateLedgerAsync(LedgerName, int, CancellationToken)"/>
    Task<Written<LedgerSummary>> CreateLedgerAsync(LedgerName name, int shards = 1, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.CreateLedgerAsync(CreateLedger, CancellationToken)"/>
    Task<Written<LedgerSummary>> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ListLedgersAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task<IReadOnlyList<LedgerSummary>> ListLedgersAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.FindLedgersAsync"/>
    ApiList<LedgerSummary> FindLedgersAsync(
        LedgerQuery? query = null, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support pages of ledgers.");

    /// <inheritdoc cref="SynodClient.ReadLedgerAsync"/>
    Task<LedgerDetails> ReadLedgerAsync(LedgerName name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.DeleteLedgerAsync"/>
    Task<DeletionDetails> DeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) => throw DeletesNoLedgers();

    /// <inheritdoc cref="SynodClient.UndeleteLedgerAsync"/>
    Task<DeletionDetails> UndeleteLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) => throw DeletesNoLedgers();

    /// <inheritdoc cref="SynodClient.PurgeLedgerAsync"/>
    Task<DeletionDetails> PurgeLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) => throw DeletesNoLedgers();

    /// <inheritdoc cref="SynodClient.ReadDeletionAsync"/>
    Task<DeletionDetails> ReadDeletionAsync(LedgerName name, CancellationToken cancellationToken = default) => throw DeletesNoLedgers();

    /// <inheritdoc cref="SynodClient.ListAllLedgersAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task<IReadOnlyList<LedgerSummary>> ListAllLedgersAsync(CancellationToken cancellationToken = default) => throw DeletesNoLedgers();

    /// <inheritdoc cref="SynodClient.AcceptClockAsync"/>
    Task<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.RaiseFormatAsync"/>
    Task<int> RaiseFormatAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client cannot raise the store's format.");

    /// <inheritdoc cref="SynodClient.CloseBooksAsync"/>
    Task<LedgerDetails> CloseBooksAsync(LedgerName name, Timestamp before, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.WhyNotReadyAsync"/>
    Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadStatusAsync"/>
    Task<ServiceDetails> ReadStatusAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("The status is available only over HTTP. Use WhyNotReadyAsync.");

    /// <inheritdoc cref="SynodClient.ReadHeadsAsync"/>
    Task<HeadList> ReadHeadsAsync(Timestamp? since = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support listing heads.");

    /// <inheritdoc cref="SynodClient.ReadChangedHeadsAsync"/>
    Task<HeadList> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken = default) =>
        ReadHeadsAsync(since, cancellationToken);

    /// <inheritdoc cref="SynodClient.OpenAccountAsync"/>
    Task<Written<AccountDetails>> OpenAccountAsync(
        LedgerName ledger, OpenAccount account, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.OpenAccountsAsync"/>
    Task<IReadOnlyList<ItemResult>> OpenAccountsAsync(
        LedgerName ledger, IReadOnlyList<OpenAccount> accounts, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ChangeAccountAsync"/>
    Task<AccountDetails> ChangeAccountAsync(
        LedgerName ledger, ChangeAccount change, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadAccountAsync"/>
    Task<AccountDetails> ReadAccountAsync(
        LedgerName ledger, AccountId id, ReadPoint? at = null, bool local = false, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadAccountsAsync"/>
    Task<IReadOnlyList<AccountDetails>> ReadAccountsAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadAccountsBeforeAsync"/>
    Task<AccountList> ReadAccountsBeforeAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, Timestamp before, string? known = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ListAccountsAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ApiList<AccountSummary> ListAccountsAsync(
        LedgerName ledger, string prefix = "", Asset? asset = null, int pageSize = SynodClient.MaxPage,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.SearchAccountsAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ApiList<AccountSummary> SearchAccountsAsync(
        LedgerName ledger, string search, string prefix = "", Asset? asset = null, int pageSize = SynodClient.MaxPage,
        CancellationToken cancellationToken = default) => throw new NotSupportedException(
            "This client does not support searching accounts.");

    /// <inheritdoc cref="SynodClient.FindAccountsAsync"/>
    ApiList<AccountSummary> FindAccountsAsync(
        LedgerName ledger, AccountQuery query, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support searching the metadata of accounts.");

    /// <inheritdoc cref="SynodClient.ReadBalancesAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ApiList<GroupBalance> ReadBalancesAsync(
        LedgerName ledger, string prefix = "", int group = 0, Timestamp? at = null, Timestamp? effectiveBefore = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadPeriodBalancesAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ApiList<PeriodBalance> ReadPeriodBalancesAsync(
        LedgerName ledger, LedgerPeriod period, string prefix = "", int group = 0, IReadOnlyList<string>? under = null,
        CancellationToken cancellationToken = default) => throw HasNoPeriods();

    /// <inheritdoc cref="SynodClient.SumBalancesAsync"/>
    ApiList<GroupBalance> SumBalancesAsync(
        LedgerName ledger, BalanceQuery query, Timestamp? at = null, Timestamp? effectiveBefore = null,
        CancellationToken cancellationToken = default) => throw HasNoPatterns();

    /// <inheritdoc cref="SynodClient.SumPeriodBalancesAsync"/>
    ApiList<PeriodBalance> SumPeriodBalancesAsync(
        LedgerName ledger, LedgerPeriod period, BalanceQuery query, CancellationToken cancellationToken = default) => throw HasNoPatterns();

    /// <inheritdoc cref="SynodClient.ReadPeriodStatementAsync"/>
    Task<StatementSlice> ReadPeriodStatementAsync(
        LedgerName ledger, AccountId id, LedgerPeriod period, int limit = SynodClient.MaxStatementPage, string? cursor = null,
        CancellationToken cancellationToken = default) => throw HasNoPeriods();

    /// <inheritdoc cref="SynodClient.ReadBalanceHistoryAsync"/>
    ApiList<HistoryBalance> ReadBalanceHistoryAsync(
        LedgerName ledger, AccountId id, HistoryStep by = HistoryStep.Day, LedgerPeriod period = default,
        int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) => throw HasNoPeriods();

    /// <inheritdoc cref="SynodClient.ReadJournalAsync"/>
    ApiList<JournalLine> ReadJournalAsync(
        LedgerName ledger, LedgerPeriod period, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        throw HasNoPeriods();

    /// <inheritdoc cref="SynodClient.ReadStatementPageAsync(LedgerName, AccountId, int, string, CancellationToken)"/>
    Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, int limit, string? cursor = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadStatementPageAsync(LedgerName, AccountId, StatementOrder, int, string, CancellationToken)"/>
    Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int limit, string? cursor = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadStatementAsync(LedgerName, AccountId, int, CancellationToken)"/>
    IAsyncEnumerable<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, int pageSize = SynodClient.MaxStatementPage, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadStatementAsync(LedgerName, AccountId, StatementOrder, int, CancellationToken)"/>
    ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int pageSize = SynodClient.MaxStatementPage,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadStatementAsync(LedgerName, AccountId, Timestamp?, Timestamp?, int, CancellationToken)"/>
    ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, Timestamp? effectiveFrom, Timestamp? effectiveBefore,
        int pageSize = SynodClient.MaxStatementPage, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.WatchAsync(LedgerName, string, string, IReadOnlyCollection{EventType}, CancellationToken)"/>
    IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after = null, string prefix = "", IReadOnlyCollection<EventType>? types = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.WatchAsync(LedgerName, string, EventQuery, CancellationToken)"/>
    IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after, EventQuery query, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support balances in events.");

    /// <inheritdoc cref="SynodClient.ListWebhooksAsync"/>
    Task<IReadOnlyList<WebhookDetails>> ListWebhooksAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.CreateWebhookAsync"/>
    Task<Written<WebhookDetails>> CreateWebhookAsync(
        LedgerName ledger, NewWebhook webhook, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ChangeWebhookUrlAsync"/>
    Task<WebhookDetails> ChangeWebhookUrlAsync(LedgerName ledger, string id, string url, CancellationToken cancellationToken = default) =>
        throw ChangesNoWebhooks();

    /// <inheritdoc cref="SynodClient.ChangeWebhookSecretAsync"/>
    Task<WebhookDetails> ChangeWebhookSecretAsync(LedgerName ledger, string id, CancellationToken cancellationToken = default) =>
        throw ChangesNoWebhooks();

    /// <inheritdoc cref="SynodClient.DeleteWebhookAsync"/>
    Task<WebhookDetails> DeleteWebhookAsync(LedgerName ledger, string id, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReplayWebhookAsync"/>
    Task<WebhookDetails> ReplayWebhookAsync(
        LedgerName ledger, string id, string? after = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ListFailedEventsAsync"/>
    Task<IReadOnlyList<FailedEvent>> ListFailedEventsAsync(
        LedgerName ledger, string id, CancellationToken cancellationToken = default) => throw HasNoFailedEvents();

    /// <inheritdoc cref="SynodClient.RetryFailedEventsAsync"/>
    Task<IReadOnlyList<FailedEvent>> RetryFailedEventsAsync(
        LedgerName ledger, string id, string? eventId = null, CancellationToken cancellationToken = default) => throw HasNoFailedEvents();

    /// <inheritdoc cref="SynodClient.ForgetFailedEventAsync"/>
    Task<FailedEvent> ForgetFailedEventAsync(
        LedgerName ledger, string id, string eventId, CancellationToken cancellationToken = default) => throw HasNoFailedEvents();

    /// <inheritdoc cref="SynodClient.SubmitAsync"/>
    Task<Written<TransactionDetails>> SubmitAsync(
        LedgerName ledger, SubmitTransaction transaction, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.SubmitManyAsync"/>
    Task<IReadOnlyList<ItemResult>> SubmitManyAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.SubmitBulkAsync"/>
    Task<IReadOnlyList<ItemResult>> SubmitBulkAsync(
        LedgerName ledger, IReadOnlyList<SubmitTransaction> transactions, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadTransactionAsync"/>
    Task<TransactionDetails> ReadTransactionAsync(
        LedgerName ledger, TransactionId id, bool local = false, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ListTransactionsAsync"/>
    ApiList<TransactionDetails> ListTransactionsAsync(
        LedgerName ledger, TransactionQuery? query = null, int pageSize = SynodClient.MaxPage,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.PostAsync(LedgerName, TransactionId, IReadOnlyList{Amount}, CancellationToken)"/>
    Task<Written<TransactionDetails>> PostAsync(
        LedgerName ledger, TransactionId id, IReadOnlyList<Amount>? amounts = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.PostAsync(LedgerName, PostPending, CancellationToken)"/>
    Task<Written<TransactionDetails>> PostAsync(LedgerName ledger, PostPending post, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.CaptureAsync"/>
    Task<Written<TransactionDetails>> CaptureAsync(
        LedgerName ledger, CapturePending capture, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.VoidAsync"/>
    Task<Written<TransactionDetails>> VoidAsync(LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReverseAsync"/>
    Task<Written<TransactionDetails>> ReverseAsync(
        LedgerName ledger, ReverseTransaction reversal, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ChangeMetadataAsync"/>
    Task<TransactionDetails> ChangeMetadataAsync(LedgerName ledger, ChangeMetadata change, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support changing metadata.");

    /// <inheritdoc cref="SynodClient.ReadMetadataHistoryAsync"/>
    Task<MetadataHistory> ReadMetadataHistoryAsync(LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support metadata versions.");

    /// <inheritdoc cref="SynodClient.ChangeGrantAsync"/>
    Task<GrantExpiryDetails> ChangeGrantAsync(LedgerName ledger, ChangeGrant change, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support changing grants.");

    /// <inheritdoc cref="SynodClient.ListGrantsAsync"/>
    ApiList<GrantSummary> ListGrantsAsync(
        LedgerName ledger, GrantQuery? query = null, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support listing grants.");

    /// <inheritdoc cref="SynodClient.ReadReceiptAsync"/>
    Task<byte[]> ReadReceiptAsync(
        LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.VerifiedReceiptAsync"/>
    Task<TransactionReceipt> VerifiedReceiptAsync(
        LedgerName ledger, TransactionId id, ReceiptSubject of = ReceiptSubject.Latest, IReadOnlyList<VerifierKey>? trusted = null,
        CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadBalanceProofAsync"/>
    Task<byte[]> ReadBalanceProofAsync(LedgerName ledger, AccountId id, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadStatementProofAsync"/>
    Task<byte[]> ReadStatementProofAsync(
        LedgerName ledger, AccountId id, ulong from = 0, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ListStatedBalancesAsync"/>
    IAsyncEnumerable<StatedBalanceDetails> ListStatedBalancesAsync(
        LedgerName ledger, AccountId id, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support listing stated balances.");

    /// <inheritdoc cref="SynodClient.ReadKeysAsync"/>
    Task<IReadOnlyList<VerifierKey>> ReadKeysAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.EraseMetadataAsync"/>
    Task<ErasureDetails> EraseMetadataAsync(LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support erasure.");

    /// <inheritdoc cref="SynodClient.ReadKeyChangesAsync"/>
    Task<string> ReadKeyChangesAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadLogKeysAsync"/>
    Task<string> ReadLogKeysAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support reading keys for witnesses.");

    /// <inheritdoc cref="SynodClient.ReadKeyHistoryAsync"/>
    Task<string> ReadKeyHistoryAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support the key history.");

    /// <inheritdoc cref="SynodClient.ReadCallerAsync"/>
    Task<CallerDetails> ReadCallerAsync(CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.ReadProviderAsync"/>
    Task<ProviderDetails?> ReadProviderAsync(CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.ListKeysAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task<IReadOnlyList<KeyDetails>> ListKeysAsync(CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.CreateKeyAsync(NewKey, CancellationToken)"/>
    Task<KeyDetails> CreateKeyAsync(NewKey key, CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.CreateKeyAsync(string, IReadOnlyList{string}, CancellationToken)"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task<KeyDetails> CreateKeyAsync(string name, IReadOnlyList<string> may, CancellationToken cancellationToken = default) =>
        throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.CreateKeyWithRateAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task<KeyDetails> CreateKeyWithRateAsync(
        string name, IReadOnlyList<string> may, int rate, CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.CreateExpiringKeyAsync"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    Task<KeyDetails> CreateExpiringKeyAsync(
        string name, IReadOnlyList<string> may, Timestamp expiresAt, int? rate = null, CancellationToken cancellationToken = default) =>
        throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.FindKeysAsync"/>
    IAsyncEnumerable<KeyDetails> FindKeysAsync(
        LedgerName? ledger = null, string? search = null, CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.ReadKeyLogAsync"/>
    IAsyncEnumerable<KeyLogChange> ReadKeyLogAsync(string? name = null, CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.UpgradeKeysAsync"/>
    Task UpgradeKeysAsync(CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.ImportKeysAsync"/>
    Task<KeyImportDetails> ImportKeysAsync(IReadOnlyList<KeyLogChange> changes, CancellationToken cancellationToken = default) =>
        throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.RevokeKeyAsync"/>
    Task<IReadOnlyList<KeyDetails>> RevokeKeyAsync(string name, CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.ReadAuthorAsync"/>
    Task<AuthorDetails> ReadAuthorAsync(LedgerName ledger, TransactionId id, CancellationToken cancellationToken = default) =>
        throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.EraseAuthorAsync"/>
    Task EraseAuthorAsync(string name, CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.EraseAuthorNameAsync"/>
    Task<IReadOnlyList<int>> EraseAuthorNameAsync(string name, CancellationToken cancellationToken = default) => throw HasNoKeys();

    /// <inheritdoc cref="SynodClient.ReadCheckpointAsync"/>
    Task<string> ReadCheckpointAsync(LedgerName ledger, int shard, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.ReadCheckpointProofAsync"/>
    Task<CheckpointProof> ReadCheckpointProofAsync(
        LedgerName ledger, int shard, ulong oldSize, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("This client does not support checkpoint proofs.");

    /// <inheritdoc cref="SynodClient.ReadBlockAsync"/>
    Task<byte[]> ReadBlockAsync(LedgerName ledger, int shard, ulong height, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SynodClient.JoinConsortiumAsync"/>
    Task<Written<LedgerSummary>> JoinConsortiumAsync(MemberList list, string member, CancellationToken cancellationToken = default) =>
        throw IsNoMember();

    /// <inheritdoc cref="SynodClient.JoinChangedConsortiumAsync"/>
    Task<Written<LedgerSummary>> JoinChangedConsortiumAsync(
        MemberList list, string member, string trust, CancellationToken cancellationToken = default) => throw IsNoMember();

    /// <inheritdoc cref="SynodClient.ChangeMembersAsync"/>
    Task<ConsortiumDetails> ChangeMembersAsync(MemberList list, bool afterStop = false, CancellationToken cancellationToken = default) =>
        throw IsNoMember();

    /// <inheritdoc cref="SynodClient.CancelMemberChangeAsync"/>
    Task<ConsortiumDetails> CancelMemberChangeAsync(LedgerName ledger, CancellationToken cancellationToken = default) => throw IsNoMember();

    /// <inheritdoc cref="SynodClient.ReadMembersAsync"/>
    Task<ConsortiumDetails> ReadMembersAsync(LedgerName ledger, CancellationToken cancellationToken = default) => throw IsNoMember();

    /// <inheritdoc cref="SynodClient.SubmitBatchAsync"/>
    Task<IReadOnlyList<ItemResult>> SubmitBatchAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, bool atomic = false, bool preview = false,
        CancellationToken cancellationToken = default) => throw TakesNoBatches();

    /// <inheritdoc cref="SynodClient.SubmitBatchJsonAsync"/>
    Task<IReadOnlyList<ItemResult>> SubmitBatchJsonAsync(
        LedgerName ledger, JsonObject request, CancellationToken cancellationToken = default) => throw TakesNoBatches();

    /// <inheritdoc cref="SynodClient.SetChartAsync"/>
    Task<ChartDetails> SetChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int? revision = null, CancellationToken cancellationToken = default) =>
        throw HasNoCharts();

    /// <inheritdoc cref="SynodClient.ReadChartAsync"/>
    Task<ChartDetails> ReadChartAsync(LedgerName ledger, CancellationToken cancellationToken = default) => throw HasNoCharts();

    /// <inheritdoc cref="SynodClient.ProveClosedBalanceAsync"/>
    Task<byte[]> ProveClosedBalanceAsync(LedgerName ledger, AccountId id, DateOnly month, CancellationToken cancellationToken = default) =>
        throw HasNoPeriods();

    private static NotSupportedException TakesNoBatches() => new("This client does not support such batches.");

    private static NotSupportedException DeletesNoLedgers() => new("This client does not support deleting ledgers.");

    private static NotSupportedException HasNoCharts() => new("This client does not support charts of accounts.");

    private static NotSupportedException IsNoMember() => new("Only a server can be a member of a consortium.");

    private static NotSupportedException HasNoPeriods() => new("This client does not support periods.");

    private static NotSupportedException HasNoPatterns() => new("This client sums accounts only by prefix.");

    private static NotSupportedException ChangesNoWebhooks() => new("This client does not support changing webhooks.");

    private static NotSupportedException HasNoFailedEvents() => new("This client does not support failed events.");

    // An application that embeds the ledger has its own access control.
    private static NotSupportedException HasNoKeys() => new("API keys can be managed only over HTTP.");
}
