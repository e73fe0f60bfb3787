using System.Globalization;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Grains;

/// <summary>
/// The grain that client apps call for one ledger. It translates each call into a request to the <see cref="ILedgerService"/> of the
/// silo that received the call.
/// </summary>
internal abstract class LedgerGrain : RouterGrain, ILedgerGrain
{
    private readonly ILedgerService _service;

    // The name is validated in each call, and not in the constructor, because Orleans would wrap a constructor's exception in its own.
    private LedgerName Name => this.GetPrimaryKeyString() is var key && LedgerName.TryParse(key, out var name)
        ? name
        : throw new LedgerNotFoundException(key);

    private OperationRunner Runner =>
        field ??= new OperationRunner(_service, ServiceProvider.GetRequiredService<MemoryBudget>()) { LimitsWaiting = true };

    protected LedgerGrain(ILedgerService service) => _service = service;

    public Task<LedgerCreation> CreateAsync(int shards, CancellationToken cancellationToken) =>
        WriteAsync(new CreateAndOpenLedger(new CreateLedger(Name, shards)), cancellationToken);

    public Task<LedgerCreation> CreateAsync(int shards, string timeZone, CancellationToken cancellationToken) =>
        WriteAsync(new CreateAndOpenLedger(new CreateLedger(Name, shards) { TimeZone = timeZone }), cancellationToken);

    public Task<LedgerCreation> CreateAsync(int shards, string timeZone, int together, CancellationToken cancellationToken) =>
        WriteAsync(new CreateAndOpenLedger(new CreateLedger(Name, shards) { TimeZone = timeZone, Together = together }), cancellationToken);

    public Task<LedgerView?> FindAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(new DescribeLedger(Name), cancellationToken).AsTask();

    public Task<CommandResult> CloseBooksAsync(Timestamp before, CancellationToken cancellationToken) =>
        WriteAsync(new CloseLedgerBooks(Name, before), cancellationToken);

    // Returns the results as an array, because Orleans serializes only the list types that it knows.
    public async Task<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        (await Runner.RunAsync(new SubmitCommands(SubmitCommands.TransactionsKind, Name, commands), cancellationToken)).ToArray();

    public async Task<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        var batch = new SubmitCommands(SubmitCommands.BatchKind, Name, commands, new BatchOptions(atomic, preview));
        return (await Runner.RunAsync(batch, cancellationToken)).ToArray();
    }

    public async Task<CommandResult> SettleAsync(SettlePending settlement, CancellationToken cancellationToken) =>
        (await WriteAsync(new SettleOrder(Name, settlement), cancellationToken)).Result;

    public async Task<IReadOnlyList<CommandResult>> CorrectAsync(
        CorrectTransaction correction, bool preview, CancellationToken cancellationToken) =>
        (await WriteAsync(new CorrectOrder(Name, correction, preview), cancellationToken)).Select(step => step.Result).ToArray();

    public Task<AccountView?> FindAccountAsync(
        AccountId id, AsOf? asOf, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new FindAccount(id, asOf, consistency), cancellationToken).AsTask();

    public Task<IReadOnlyList<AccountView?>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadAccounts(accounts), cancellationToken).AsTask();

    public Task<PastAccounts> ReadPastAsync(
        IReadOnlyList<AccountId> accounts, Past past, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadPast(accounts, past), cancellationToken).AsTask();

    public Task<AccountList> ListAccountsAsync(
        AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ListAccounts(filter, after, limit), cancellationToken).AsTask();

    public Task<AccountList> ListMatchingAsync(
        string match, AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ListAccounts(filter, after, limit, match ?? ""), cancellationToken).AsTask();

    public Task<TransactionList> ListTransactionsAsync(
        TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ListTransactions(filter, after, limit, PostedAmounts: true), cancellationToken).AsTask();

    public Task<TransactionList> ListCapturesAsync(
        TransactionId pending, TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ListTransactions(filter, after, limit, pending, PostedAmounts: true), cancellationToken).AsTask();

    public Task<GrantList> ListGrantsAsync(GrantFilter filter, GrantPlace? after, int limit, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ListGrants(filter, after, limit), cancellationToken).AsTask();

    public async Task<EventPage> ReadEventsAsync(
        EventFilter filter, IReadOnlyList<ulong>? from, int limit, TimeSpan wait, CancellationToken cancellationToken)
    {
        var page = await _service.RunAsync(Name, new ReadEvents(filter, from, limit, wait), cancellationToken);
        return new EventPage(page.Stamp.Bind(page.From), page.Events, page.Stamp.Bind(page.Next));
    }

    public Task<IReadOnlyList<AccountSum>> SumAccountsAsync(
        SumFilter filter, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new SumAccounts(filter), cancellationToken).AsTask();

    public Task<IReadOnlyList<AccountSum>> SumMatchingAsync(string match, SumFilter filter, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new SumAccounts(filter, match ?? ""), cancellationToken).AsTask();

    public Task<JournalPage> ReadJournalAsync(
        DateRange dates, ChainPlace? after, IReadOnlyList<ulong>? heights, int limit, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadJournal(dates, after, limit, heights), cancellationToken).AsTask();

    public Task<StatementPage?> ReadStatementAsync(
        AccountId id, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadStatement(id, before, limit, Consistency: consistency), cancellationToken).AsTask();

    public Task<StatementPage?> ReadDatedStatementAsync(
        AccountId id, DateRange dates, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadStatement(id, before, limit, Dates: dates, Consistency: consistency), cancellationToken).AsTask();

    public Task<StatementPage?> ReadStatementFromAsync(
        AccountId id, ulong from, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadStatement(id, from, limit, IsOldestFirst: true, Consistency: consistency), cancellationToken)
            .AsTask();

    public Task<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new FindTransaction(id, consistency), cancellationToken).AsTask();

    public Task<IReadOnlyList<MetadataVersion>?> ReadMetadataVersionsAsync(TransactionId id, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadMetadataVersions(id), cancellationToken).AsTask();

    public Task<IReadOnlyList<WebhookState>> ListWebhooksAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(new ListWebhooks(Name), cancellationToken).AsTask();

    public Task<WebhookCreation> CreateWebhookAsync(Webhook webhook, CancellationToken cancellationToken) =>
        WriteAsync(new CreateWebhook(Name, webhook), cancellationToken);

    public Task<WebhookState?> ChangeWebhookUrlAsync(string name, string url, CancellationToken cancellationToken) =>
        WriteAsync(new ChangeWebhookUrl(Name, name, url), cancellationToken);

    public Task<WebhookCreation?> ChangeWebhookSecretAsync(string name, CancellationToken cancellationToken) =>
        WriteAsync(new ChangeWebhookSecret(Name, name), cancellationToken);

    public Task<WebhookState?> DeleteWebhookAsync(string name, CancellationToken cancellationToken) =>
        WriteAsync(new DeleteWebhook(Name, name), cancellationToken);

    public Task<WebhookState?> ReplayWebhookAsync(string name, IReadOnlyList<ulong>? from, CancellationToken cancellationToken) =>
        WriteAsync(new ReplayWebhook(Name, name, from), cancellationToken);

    public Task<IReadOnlyList<FailedEvent>?> RetryFailedEventsAsync(string name, string? id, CancellationToken cancellationToken) =>
        WriteAsync(new RetryFailedEvents(Name, name, id), cancellationToken);

    public Task<IReadOnlyList<FailedEvent>?> ForgetFailedEventAsync(string name, string id, CancellationToken cancellationToken) =>
        WriteAsync(new ForgetFailedEvent(Name, name, id), cancellationToken);

    public Task<string?> FindReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new FindReceipt(id, of), cancellationToken).AsTask();

    public async Task<string?> FindWitnessedReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken)
    {
        if (await FindReceiptAsync(id, of, cancellationToken) is not { } receipt)
        {
            return null;
        }

        var proof = await _service.RunAsync(Name, ProveWitnessed.Of(receipt), cancellationToken);
        return proof.File ?? throw new InvalidOperationException(proof.Problem);
    }

    public Task<string> LogKeysAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ListLogKeys(), cancellationToken).AsTask();

    public Task<BalanceProof?> ProveBalanceAsync(AccountId id, ulong? from, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ProveBalance(id, from), cancellationToken).AsTask();

    public Task<IReadOnlyList<string>> VerifierKeysAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ListVerifierKeys(), cancellationToken).AsTask();

    public Task<string> KeyHistoryAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadKeyHistory(), cancellationToken).AsTask();

    public Task<string?> CheckpointAsync(int shard, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new FindCheckpoint(shard), cancellationToken).AsTask();

    public Task<ReadOnlyMemory<byte>?> FindBlockAsync(int shard, ulong height, CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new FindBlock(shard, height), cancellationToken).AsTask();

    public Task<ChartView> SetChartAsync(IReadOnlyList<ChartRule> rules, int? revision, CancellationToken cancellationToken) =>
        WriteAsync(new RunQuery<ChartView>(Name, new ChangeChart(rules, revision)), cancellationToken);

    public Task<ChartView> ReadChartAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(Name, new ReadChart(), cancellationToken).AsTask();

    public async Task<BalanceHistory?> ReadBalanceHistoryAsync(
        AccountId id, bool byMonth, DateRange dates, ulong? before, ulong? height, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ReadStatement.MaxLimit);
        var zone = (await ReadCalendarAsync(cancellationToken)).TimeZone;
        return dates.From >= dates.Before
            ? throw new ArgumentException("The start date must be before the end date.", nameof(dates))
            : await _service.RunAsync(Name, new ReadBalanceHistory(id, byMonth, dates, limit, zone, before, height), cancellationToken);
    }

    public async Task<TransactionAuthor?> FindAuthorAsync(TransactionId id, CancellationToken cancellationToken)
    {
        if (await FindTransactionAsync(id, ReadConsistency.Strong, cancellationToken) is not { CreatedIn: var place })
        {
            return null;
        }

        var bytes = await FindBlockAsync(place.Shard, place.Height, cancellationToken)
            ?? throw new UnavailableException(UnavailableReason.Starting, "The shard has moved, and is catching up. Try again.");
        var author = BlockCodec.Decode(bytes).AuthorOf(place.Index);
        var keys = ServiceProvider.GetRequiredService<ClusterPorts>().Access?.Keys;
        return author == AuthorId.None ? new(null, null) : new(author.ToString(), keys?.NameOf(author));
    }

    public async Task<string> ProveClosedBalanceAsync(AccountId id, DateOnly month, CancellationToken cancellationToken) =>
        (await ReadCalendarAsync(cancellationToken))
            .TryParsePeriod(month.ToString("yyyy-MM", CultureInfo.InvariantCulture), out _, out var end)
            ? (await _service.RunAsync(Name, new ProveClosedBalance(id, end, MayState: true), cancellationToken))!.Receipt
            : throw new ArgumentOutOfRangeException(nameof(month), "The ledger's calendar has no such month.");

    private Task<T> WriteAsync<T>(Operation<T> write, CancellationToken cancellationToken) =>
        Runner.RunAsync(write, cancellationToken).AsTask();

    private ValueTask<LedgerCalendar> ReadCalendarAsync(CancellationToken cancellationToken) =>
        _service.RunAsync(new ReadCalendar(Name), cancellationToken);
}
