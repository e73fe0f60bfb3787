using System.Globalization;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Grains;

/// <summary>
/// The grain that client apps call for one ledger. It forwards each call to the <see cref="ILedgerService"/> of the silo that received the
/// call.
/// </summary>
internal abstract class LedgerGrain : RouterGrain, ILedgerGrain
{
    private readonly ILedgerService _service;

    // The name is validated in each call, and not in the constructor, because Orleans would wrap a constructor's exception in its own.
    private LedgerName Name => this.GetPrimaryKeyString() is var key && LedgerName.TryParse(key, out var name)
        ? name
        : throw new LedgerNotFoundException(key);

    private Webhooks Webhooks => _service.Webhooks!;

    private MemoryBudget Memory => field ??= ServiceProvider.GetRequiredService<MemoryBudget>();

    protected LedgerGrain(ILedgerService service) => _service = service;

    public Task<LedgerCreation> CreateAsync(int shards, CancellationToken cancellationToken) =>
        _service.CreateLedgerAsync(Name, shards, cancellationToken).AsTask();

    public Task<LedgerCreation> CreateAsync(int shards, string timeZone, CancellationToken cancellationToken) =>
        _service.CreateLedgerAsync(new CreateLedger(Name, shards) { TimeZone = timeZone }, cancellationToken).AsTask();

    public Task<LedgerCreation> CreateAsync(int shards, string timeZone, int together, CancellationToken cancellationToken) =>
        _service.CreateLedgerAsync(
            new CreateLedger(Name, shards) { TimeZone = timeZone, Together = together }, cancellationToken).AsTask();

    public Task<LedgerView?> FindAsync(CancellationToken cancellationToken) =>
        _service.FindLedgerAsync(Name, cancellationToken).AsTask();

    public Task<CommandResult> CloseBooksAsync(Timestamp before, CancellationToken cancellationToken) =>
        _service.CloseBooksAsync(Name, before, cancellationToken).AsTask();

    // Returns the results as an array, because Orleans serializes only the list types that it knows.
    public async Task<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, CancellationToken cancellationToken)
    {
        var name = Name;
        using var lease = Memory.Lease(name);
        await ReserveAsync(lease, commands, MemoryCosts.Of(commands, _service.MaySpanShards(name)), cancellationToken);
        var submission = _service.SubmitAsync(name, commands, cancellationToken);
        return (await ReleasedRetries.RefuseAsync(_service, name, commands, isAtomic: false, submission, cancellationToken)).ToArray();
    }

    public async Task<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken)
    {
        var name = Name;
        using var lease = Memory.Lease(name);
        await ReserveAsync(lease, commands, MemoryCosts.Of(commands, _service.MaySpanShards(name), atomic || preview), cancellationToken);
        var submission = _service.SubmitBatchAsync(name, commands, atomic, preview, cancellationToken);
        return (await ReleasedRetries.RefuseAsync(_service, name, commands, atomic, submission, cancellationToken)).ToArray();
    }

    public Task<AccountView?> FindAccountAsync(
        AccountId id, AsOf? asOf, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new FindAccount(id, asOf, consistency), cancellationToken).AsTask();

    public Task<IReadOnlyList<AccountView?>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadAccounts(accounts), cancellationToken).AsTask();

    public Task<PastAccounts> ReadPastAsync(
        IReadOnlyList<AccountId> accounts, Past past, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadPast(accounts, past), cancellationToken).AsTask();

    public Task<AccountList> ListAccountsAsync(
        AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ListAccounts(filter, after, limit), cancellationToken).AsTask();

    public Task<AccountList> ListMatchingAsync(
        string match, AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ListAccounts(filter, after, limit, match ?? ""), cancellationToken).AsTask();

    public Task<TransactionList> ListTransactionsAsync(
        TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ListTransactions(filter, after, limit, PostedAmounts: true), cancellationToken).AsTask();

    public Task<TransactionList> ListCapturesAsync(
        TransactionId pending, TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ListTransactions(filter, after, limit, pending, PostedAmounts: true), cancellationToken).AsTask();

    public Task<GrantList> ListGrantsAsync(GrantFilter filter, GrantPlace? after, int limit, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ListGrants(filter, after, limit), cancellationToken).AsTask();

    public async Task<EventPage> ReadEventsAsync(
        EventFilter filter, IReadOnlyList<ulong>? from, int limit, TimeSpan wait, CancellationToken cancellationToken)
    {
        var page = await _service.AskAsync(Name, new ReadEvents(filter, from, limit, wait), cancellationToken);
        return new EventPage(page.Stamp.Bind(page.From), page.Events, page.Stamp.Bind(page.Next));
    }

    public Task<IReadOnlyList<AccountSum>> SumAccountsAsync(
        SumFilter filter, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new SumAccounts(filter), cancellationToken).AsTask();

    public Task<IReadOnlyList<AccountSum>> SumMatchingAsync(string match, SumFilter filter, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new SumAccounts(filter, match ?? ""), cancellationToken).AsTask();

    public Task<JournalPage> ReadJournalAsync(
        DateRange dates, ChainPlace? after, IReadOnlyList<ulong>? heights, int limit, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadJournal(dates, after, limit, heights), cancellationToken).AsTask();

    public Task<StatementPage?> ReadStatementAsync(
        AccountId id, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadStatement(id, before, limit, Consistency: consistency), cancellationToken).AsTask();

    public Task<StatementPage?> ReadDatedStatementAsync(
        AccountId id, DateRange dates, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadStatement(id, before, limit, Dates: dates, Consistency: consistency), cancellationToken).AsTask();

    public Task<StatementPage?> ReadStatementFromAsync(
        AccountId id, ulong from, int limit, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadStatement(id, from, limit, IsOldestFirst: true, Consistency: consistency), cancellationToken)
            .AsTask();

    public Task<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new FindTransaction(id, consistency), cancellationToken).AsTask();

    public Task<IReadOnlyList<MetadataVersion>?> ReadMetadataVersionsAsync(TransactionId id, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadMetadataVersions(id), cancellationToken).AsTask();

    public Task<IReadOnlyList<WebhookState>> ListWebhooksAsync(CancellationToken cancellationToken) =>
        Webhooks.ListAsync(Name, cancellationToken).AsTask();

    public Task<WebhookCreation> CreateWebhookAsync(Webhook webhook, CancellationToken cancellationToken) =>
        Webhooks.CreateAsync(Name, webhook, cancellationToken).AsTask();

    public Task<WebhookState?> ChangeWebhookUrlAsync(string name, string url, CancellationToken cancellationToken) =>
        Webhooks.ChangeUrlAsync(Name, name, url, cancellationToken).AsTask();

    public Task<WebhookCreation?> ChangeWebhookSecretAsync(string name, CancellationToken cancellationToken) =>
        Webhooks.ChangeSecretAsync(Name, name, cancellationToken).AsTask();

    public Task<WebhookState?> DeleteWebhookAsync(string name, CancellationToken cancellationToken) =>
        Webhooks.DeleteAsync(Name, name, cancellationToken).AsTask();

    public Task<WebhookState?> ReplayWebhookAsync(string name, IReadOnlyList<ulong>? from, CancellationToken cancellationToken) =>
        Webhooks.ReplayAsync(Name, name, from, cancellationToken).AsTask();

    public Task<IReadOnlyList<FailedEvent>?> RetryFailedEventsAsync(string name, string? id, CancellationToken cancellationToken) =>
        Webhooks.RetryFailedAsync(Name, name, id, cancellationToken).AsTask();

    public Task<IReadOnlyList<FailedEvent>?> ForgetFailedEventAsync(string name, string id, CancellationToken cancellationToken) =>
        Webhooks.ForgetFailedAsync(Name, name, id, cancellationToken).AsTask();

    public Task<string?> FindReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new FindReceipt(id, of), cancellationToken).AsTask();

    public async Task<string?> FindWitnessedReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken)
    {
        if (await FindReceiptAsync(id, of, cancellationToken) is not { } receipt)
        {
            return null;
        }

        var proof = await _service.AskAsync(Name, ProveWitnessed.Of(receipt), cancellationToken);
        return proof.File ?? throw new InvalidOperationException(proof.Problem);
    }

    public Task<string> LogKeysAsync(CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ListLogKeys(), cancellationToken).AsTask();

    public Task<BalanceProof?> ProveBalanceAsync(AccountId id, ulong? from, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ProveBalance(id, from), cancellationToken).AsTask();

    public Task<IReadOnlyList<string>> VerifierKeysAsync(CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ListVerifierKeys(), cancellationToken).AsTask();

    public Task<string> KeyHistoryAsync(CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadKeyHistory(), cancellationToken).AsTask();

    public Task<string?> CheckpointAsync(int shard, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new FindCheckpoint(shard), cancellationToken).AsTask();

    public Task<ReadOnlyMemory<byte>?> FindBlockAsync(int shard, ulong height, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new FindBlock(shard, height), cancellationToken).AsTask();

    public Task<ChartView> SetChartAsync(IReadOnlyList<ChartRule> rules, int? revision, CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ChangeChart(rules, revision), cancellationToken).AsTask();

    public Task<ChartView> ReadChartAsync(CancellationToken cancellationToken) =>
        _service.AskAsync(Name, new ReadChart(), cancellationToken).AsTask();

    public async Task<BalanceHistory?> ReadBalanceHistoryAsync(
        AccountId id, bool byMonth, DateRange dates, ulong? before, ulong? height, int limit, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ReadStatement.MaxLimit);
        var zone = (await ReadCalendarAsync(cancellationToken)).TimeZone;
        return dates.From >= dates.Before
            ? throw new ArgumentException("The start date must be before the end date.", nameof(dates))
            : await _service.AskAsync(Name, new ReadBalanceHistory(id, byMonth, dates, limit, zone, before, height), cancellationToken);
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
            ? (await _service.AskAsync(Name, new ProveClosedBalance(id, end, MayState: true), cancellationToken))!.Receipt
            : throw new ArgumentOutOfRangeException(nameof(month), "The ledger's calendar has no such month.");

    // Reserves memory for executing a batch. Any number of small batches may wait for memory. The waiting of large batches is limited,
    // because a batch already occupies memory while it waits.
    private static Task ReserveAsync(MemoryLease lease, IReadOnlyList<Command> commands, long bytes, CancellationToken cancellationToken)
    {
        const int MaxSmallBatch = 64;
        if (commands.Count <= MaxSmallBatch
            && Enumerable.Range(0, commands.Count).Sum(i => Footprint.Of(commands, i)) <= MemoryBudget.Uncounted)
        {
            return lease.GrowToAsync(bytes, cancellationToken);
        }

        return lease.GrowLoadedToAsync(bytes, cancellationToken);
    }

    private ValueTask<LedgerCalendar> ReadCalendarAsync(CancellationToken cancellationToken) =>
        _service.ReadCalendarAsync(Name, cancellationToken);
}
