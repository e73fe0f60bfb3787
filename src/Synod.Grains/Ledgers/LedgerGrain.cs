namespace Synod.Grains;

/// <summary>The front for client apps: <see cref="ILedgerService"/> for one ledger, on the silo that is asked.</summary>
internal abstract class LedgerGrain : FrontGrain, ILedgerGrain
{
    private readonly ILedgerService _service;
    private readonly LedgerName _name;

    private Webhooks Webhooks => _service.Webhooks!;

    protected LedgerGrain(ILedgerService service)
    {
        _service = service;
        var key = this.GetPrimaryKeyString();
        _name = LedgerName.TryParse(key, out var name) ? name : throw new LedgerNotFoundException(key);
    }

    public Task<LedgerCreation> CreateAsync(int shards, CancellationToken cancellationToken) =>
        _service.CreateLedgerAsync(_name, shards, cancellationToken).AsTask();

    public Task<LedgerCreation> CreateAsync(int shards, string timeZone, CancellationToken cancellationToken) =>
        _service.CreateLedgerAsync(new CreateLedger(_name, shards) { TimeZone = timeZone }, cancellationToken).AsTask();

    public Task<LedgerCreation> CreateAsync(int shards, string timeZone, int together, CancellationToken cancellationToken) =>
        _service.CreateLedgerAsync(
            new CreateLedger(_name, shards) { TimeZone = timeZone, Together = together }, cancellationToken).AsTask();

    public Task<LedgerView?> FindAsync(CancellationToken cancellationToken) =>
        _service.FindLedgerAsync(_name, cancellationToken).AsTask();

    public Task<CommandResult> CloseBooksAsync(Timestamp before, CancellationToken cancellationToken) =>
        _service.CloseBooksAsync(_name, before, cancellationToken).AsTask();

    // As an array: apps with an older version of the packages know no other form.
    public async Task<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        ExtendedOptions.AreIn(commands)
            ? throw new ArgumentException($"Totals, bounds and dates to post at need {nameof(SubmitBatchAsync)}.", nameof(commands))
            : (await _service.SubmitAsync(_name, commands, cancellationToken)).ToArray();

    public async Task<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken) =>
        (await _service.SubmitBatchAsync(_name, commands, atomic, preview, cancellationToken)).ToArray();

    public Task<AccountView?> FindAccountAsync(
        AccountId id, AsOf? asOf, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.FindAccountAsync(_name, id, asOf, consistency, cancellationToken).AsTask();

    public Task<IReadOnlyList<AccountView?>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        _service.ReadAccountsAsync(_name, accounts, cancellationToken).AsTask();

    public Task<PastAccounts> ReadPastAsync(
        IReadOnlyList<AccountId> accounts, Past past, CancellationToken cancellationToken) =>
        _service.ReadPastAsync(_name, accounts, past, cancellationToken).AsTask();

    public Task<AccountList> ListAccountsAsync(
        AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken) =>
        _service.ListAccountsAsync(_name, filter, after, limit, cancellationToken).AsTask();

    public Task<TransactionList> ListTransactionsAsync(
        TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken) =>
        _service.ListTransactionsAsync(_name, filter, after, limit, cancellationToken).AsTask();

    public Task<EventPage> ReadEventsAsync(
        EventFilter filter, IReadOnlyList<ulong>? from, int limit, TimeSpan wait, CancellationToken cancellationToken) =>
        _service.ReadEventsAsync(_name, filter, from, limit, wait, cancellationToken).AsTask();

    public Task<IReadOnlyList<AccountSum>> SumAccountsAsync(
        SumFilter filter, CancellationToken cancellationToken) =>
        _service.SumAccountsAsync(_name, filter, cancellationToken).AsTask();

    public Task<JournalPage> ReadJournalAsync(
        DateRange dates, ChainPlace? after, IReadOnlyList<ulong>? heights, int limit, CancellationToken cancellationToken) =>
        _service.AskAsync(_name, new ReadJournal(dates, after, limit, heights), cancellationToken).AsTask();

    public Task<StatementPage?> ReadStatementAsync(
        AccountId id, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.ReadStatementAsync(_name, id, before, limit, consistency, cancellationToken).AsTask();

    public Task<StatementPage?> ReadDatedStatementAsync(
        AccountId id, DateRange dates, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.ReadDatedStatementAsync(_name, id, dates, before, limit, consistency, cancellationToken).AsTask();

    public Task<StatementPage?> ReadStatementFromAsync(
        AccountId id, ulong from, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.ReadStatementFromAsync(_name, id, from, limit, consistency, cancellationToken).AsTask();

    public Task<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.FindTransactionAsync(_name, id, consistency, cancellationToken).AsTask();

    public Task<IReadOnlyList<MetadataVersion>?> ReadMetadataVersionsAsync(TransactionId id, CancellationToken cancellationToken) =>
        _service.AskAsync(_name, new ReadMetadataVersions(id), cancellationToken).AsTask();

    public Task<IReadOnlyList<WebhookState>> ListWebhooksAsync(CancellationToken cancellationToken) =>
        Webhooks.ListAsync(_name, cancellationToken).AsTask();

    public Task<WebhookCreation> CreateWebhookAsync(Webhook webhook, CancellationToken cancellationToken) =>
        Webhooks.CreateAsync(_name, webhook, cancellationToken).AsTask();

    public Task<WebhookState?> ChangeWebhookUrlAsync(string name, string url, CancellationToken cancellationToken) =>
        Webhooks.ChangeUrlAsync(_name, name, url, cancellationToken).AsTask();

    public Task<WebhookCreation?> ChangeWebhookSecretAsync(string name, CancellationToken cancellationToken) =>
        Webhooks.ChangeSecretAsync(_name, name, cancellationToken).AsTask();

    public Task<WebhookState?> DeleteWebhookAsync(string name, CancellationToken cancellationToken) =>
        Webhooks.DeleteAsync(_name, name, cancellationToken).AsTask();

    public Task<WebhookState?> ReplayWebhookAsync(string name, IReadOnlyList<ulong>? from, CancellationToken cancellationToken) =>
        Webhooks.ReplayAsync(_name, name, from, cancellationToken).AsTask();

    public Task<IReadOnlyList<FailedEvent>?> RetryFailedEventsAsync(string name, string? id, CancellationToken cancellationToken) =>
        Webhooks.RetryFailedAsync(_name, name, id, cancellationToken).AsTask();

    public Task<IReadOnlyList<FailedEvent>?> ForgetFailedEventAsync(string name, string id, CancellationToken cancellationToken) =>
        Webhooks.ForgetFailedAsync(_name, name, id, cancellationToken).AsTask();

    public Task<string?> FindReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken) =>
        _service.FindReceiptAsync(_name, id, of, cancellationToken).AsTask();

    public async Task<string?> FindWitnessedReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken)
    {
        if (await FindReceiptAsync(id, of, cancellationToken) is not { } receipt)
        {
            return null;
        }

        var proof = await _service.AskAsync(_name, ProveWitnessed.Of(receipt), cancellationToken);
        return proof.File ?? throw new InvalidOperationException(proof.Problem);
    }

    public Task<string> LogKeysAsync(CancellationToken cancellationToken) =>
        _service.AskAsync(_name, new ListLogKeys(), cancellationToken).AsTask();

    public Task<BalanceProof?> ProveBalanceAsync(AccountId id, ulong? from, CancellationToken cancellationToken) =>
        _service.ProveBalanceAsync(_name, id, from, cancellationToken).AsTask();

    public Task<IReadOnlyList<string>> VerifierKeysAsync(CancellationToken cancellationToken) =>
        _service.VerifierKeysAsync(_name, cancellationToken).AsTask();

    public Task<string> KeyHistoryAsync(CancellationToken cancellationToken) =>
        _service.AskAsync(_name, new ReadKeyHistory(), cancellationToken).AsTask();

    public Task<string?> CheckpointAsync(int shard, CancellationToken cancellationToken) =>
        _service.CheckpointAsync(_name, shard, cancellationToken).AsTask();

    public Task<ReadOnlyMemory<byte>?> FindBlockAsync(int shard, ulong height, CancellationToken cancellationToken) =>
        _service.FindBlockAsync(_name, shard, height, cancellationToken).AsTask();
}

/// <summary>The list of ledgers, for client apps. Like <see cref="LedgerGrain"/>, it routes and waits.</summary>
internal abstract class DirectoryGrain(ILedgerService service) : FrontGrain, IDirectoryGrain
{
    public Task<IReadOnlyList<LedgerInfo>> ListAsync(CancellationToken cancellationToken) =>
        service.ListLedgersAsync(cancellationToken).AsTask();
}
