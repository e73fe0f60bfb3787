using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Synod.Client;
using Synod.Gateway;
using AccountList = Synod.Runtime.AccountList;
using LedgerEvent = Synod.Client.LedgerEvent;

namespace Synod.Embedded;

/// <content>Lists, sums and events.</content>
internal sealed partial class EmbeddedClient
{
    private static readonly TimeSpan EventTimeout = TimeSpan.FromSeconds(15);

    public ApiList<LedgerSummary> FindLedgersAsync(LedgerQuery? query, int pageSize, CancellationToken cancellationToken)
    {
        CheckPageSize(pageSize);
        var first = new ListLedgers(
            pageSize, null, query?.Prefix ?? "", query?.Search ?? "", query?.IncludesDeleted == true ? ListLedgers.AllStates : null);
        return new EmbeddedList<(IReadOnlyList<LedgerInfo> Ledgers, LedgerName? Next), LedgerSummary>(
            token => PagesAsync<(IReadOnlyList<LedgerInfo> Ledgers, LedgerName? Next), LedgerName>(
                (call, after) => call.ReadLedgerPageAsync(first with { After = after }), page => page.Next, token),
            page => page.Ledgers.Select(ResponseMapper.Of), (page, _) => new(CsvTables.Ledgers.Write(page.Ledgers)), cancellationToken);
    }

    public ApiList<AccountSummary> FindAccountsAsync(
        LedgerName ledger, AccountQuery query, int pageSize, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        var search = query.Search ?? "";
        var text = query.Text ?? "";
        ClientExceptions.ThrowIfMalformed(text.Length > TransactionFilter.MaxSearch ? FieldRules.Text + "." : null);
        ClientExceptions.ThrowIfMalformed(search.Length == 0 || AccountId.TryParse(search, out _) ? null : FieldRules.Search + ".");
        CheckPrefix(query.Prefix);
        CheckPageSize(pageSize);
        ClientExceptions.ThrowIfMalformed(query.LimitUsedPercent is < 0 or > 100 ? FieldRules.LimitUsedPercent + "." : null);
        var filter = new AccountFilter(query.Prefix, query.Asset) { Search = search, Text = text, Metadata = query.Metadata };
        var first = new ListAccounts(filter, After: null, pageSize, MatchOf(query.Match), query.LimitUsedPercent);
        return new EmbeddedList<AccountList, AccountSummary>(
            token => PagesAsync<AccountList, (AccountId Last, ValueList<ulong>? Heights)>(
                (call, after) => call.AskAsync(
                    ledger, first with { Filter = filter with { Heights = after?.Heights }, After = after?.Last }),
                page => page.Next is { } last ? (last, page.Heights) : null, token),
            page => page.Accounts.Select(ResponseMapper.Of), (page, _) => new(CsvTables.Accounts.Write(page.Accounts)), cancellationToken);
    }

    public ApiList<GroupBalance> SumBalancesAsync(
        LedgerName ledger, BalanceQuery query, Timestamp? at, Timestamp? effectiveBefore, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(
            at is not null && effectiveBefore is not null ? "Give either a recording time ('at') or an effective date, not both." : null);
        var dates = new SumFilter(At: at, EffectiveBefore: effectiveBefore);
        return SumsOf(ledger, query, dates, ResponseMapper.Of, CsvTables.Balances, cancellationToken);
    }

    private EmbeddedList<IReadOnlyList<AccountSum>, T> SumsOf<T>(
        LedgerName ledger, BalanceQuery query, SumFilter dates, Func<AccountSum, T> show, CsvTable<AccountSum> table,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        CheckPrefix(query.Prefix);
        ClientExceptions.ThrowIfMalformed(SumAccounts.AreBeginnings(query.Under) ? null : FieldRules.Under + ".");
        var filter = dates with { Prefix = query.Prefix, Parts = query.Group, Under = query.Under is [] ? null : new([.. query.Under]) };
        var question = new SumAccounts(filter, MatchOf(query.Match));
        ClientExceptions.ThrowIfMalformed(
            filter.Parts is < 0 or > SumAccounts.MaxParts ? $"A group must have 1 to {SumAccounts.MaxParts} parts of the ids." : null);
        return new EmbeddedList<IReadOnlyList<AccountSum>, T>(
            token => PagesAsync<IReadOnlyList<AccountSum>, ulong>(
                (call, _) => call.AskAsync(ledger, question), _ => null, token),
            sums => sums.Select(show), (sums, _) => new(table.Write(sums)), cancellationToken);
    }

    public ApiList<TransactionDetails> ListTransactionsAsync(
        LedgerName ledger, TransactionQuery? query, int pageSize, CancellationToken cancellationToken)
    {
        CheckPageSize(pageSize);
        var filter = FilterOf(query ?? new TransactionQuery());
        ClientExceptions.ThrowIfMalformed(
            filter.MinAmount > filter.MaxAmount ? "The minimum amount must not be above the maximum amount." : null);
        ClientExceptions.ThrowIfMalformed(filter is { Sum: not null, Asset: null } ? "A filter by sum also needs an asset." : null);
        ClientExceptions.ThrowIfMalformed(query?.Author is null || FieldRules.IsAuthor(query.Author) ? null : FieldRules.Author + ".");
        ClientExceptions.ThrowIfMalformed(filter.Ids?.Count is 0 or > TransactionFilter.MaxIds ? FieldRules.TransactionIds + "." : null);
        ClientExceptions.ThrowIfMalformed(filter.Search.Length > TransactionFilter.MaxSearch ? FieldRules.Text + "." : null);
        ClientExceptions.ThrowIfMalformed(Metadata.ProblemOfKeys(filter.Without));
        CheckDates(query?.EffectiveFrom, query?.EffectiveBefore);
        return new EmbeddedList<TransactionList, TransactionDetails>(
            token => PagesAsync<TransactionList, (ChainPlace Last, ValueList<ulong>? Heights)>(
                (call, after) => call.AskAsync(ledger, new ListTransactions(
                    filter with { Heights = after?.Heights }, after?.Last, pageSize, query?.PartOf, query?.PostedAmounts ?? true)),
                page => page.Next is { } last ? (last, page.Heights) : null, token),
            page => page.Transactions.Select(ResponseMapper.Of),
            async (page, token) =>
                CsvTables.Transactions(await CalendarOfAsync(ledger, token)).Write(CsvTables.RowsOf(page.Transactions)),
            cancellationToken);
    }

    public IAsyncEnumerable<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, int pageSize, CancellationToken cancellationToken) =>
        ReadStatementAsync(ledger, id, StatementOrder.NewestFirst, pageSize, cancellationToken);

    public ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int pageSize, CancellationToken cancellationToken) =>
        StatementOf(ledger, id, order, dates: default, pageSize, cancellationToken);

    public IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after, string prefix, IReadOnlyCollection<EventType>? types, CancellationToken cancellationToken) =>
        WatchAsync(ledger, after, new EventQuery { Prefix = prefix, Types = types ?? [] }, cancellationToken);

    public async IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after, EventQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        var cursors = new ListCursor(ledger, "events");
        var start = FirstEvent(cursors, after);

        // The first read does not wait: its repeat would move "now", and skip events.
        var read = new ReadEvents(FilterOf(query), start, SynodClient.MaxPage);
        var page = await ReadAsync();
        while (true)
        {
            foreach (var happened in ResponseMapper.EventsOf(page, ledger, cursors))
            {
                yield return happened;
            }

            read = read with { From = page.Next, Wait = EventTimeout };
            page = await Outages.OutlastAsync(
                ReadAsync, failure => !query.EndsAtOutage && ClientExceptions.IsPassing(failure), options, cancellationToken);
        }

        Task<EventPage> ReadAsync() =>
            AskAsync(CallKind.Unlimited, call => cursors.NameLossAsync(call.AskAsync(ledger, read)), cancellationToken);
    }

    async Task<EventSlice> IEventPages.ReadEventsAsync(
        LedgerName ledger, string after, EventQuery query, CancellationToken cancellationToken)
    {
        var cursors = new ListCursor(ledger, "events");
        var read = new ReadEvents(FilterOf(query), FirstEvent(cursors, after), SynodClient.MaxPage);
        var page = await AskAsync(call => cursors.NameLossAsync(call.AskAsync(ledger, read)), cancellationToken);
        return new EventSlice([.. ResponseMapper.EventsOf(page, ledger, cursors)], cursors.Write(page.Next, page));
    }

    private static TransactionFilter FilterOf(TransactionQuery query) => new()
    {
        Ids = query.Ids is { } ids ? new([.. ids]) : null,
        Search = query.Search ?? "",
        Reference = query.Reference,
        OriginalReference = query.OriginalReference,
        Metadata = query.Metadata,
        Without = new([.. query.Without]),
        Status = query.Status is { } status ? Enum.Parse<Runtime.TransactionStatus>(status.ToString()) : null,
        Reversed = query.Reversed,
        Account = query.Account,
        Authors = query.Author is null ? null : AccessKeys.AuthorsOf(query.Author, keys: null),
        Asset = query.Asset,
        MinAmount = query.MinAmount,
        MaxAmount = query.MaxAmount,
        Sum = query.Sum,
        Dates = query is { IsByDate: false, EffectiveFrom: null, EffectiveBefore: null }
            ? null
            : new DateRange(query.EffectiveFrom, query.EffectiveBefore),
    };

    private static EventFilter FilterOf(EventQuery query)
    {
        CheckPrefix(query.Prefix);
        var kinds = KindsOf(query.Types);
        var limit = query.Crosses?.ToString(CultureInfo.InvariantCulture);
        ClientExceptions.ThrowIfMalformed(kinds.HasFlag(EventKinds.Committed) ? "To get committed events, ask for balances." : null);
        ClientExceptions.ThrowIfMalformed(limit is null || FieldRules.TryParseCrosses(limit, out _) ? null : FieldRules.Crosses + ".");
        return new EventFilter(query.Prefix, kinds).WithBalances(query.Balances, query.Crosses);
    }

    private static EventKinds KindsOf(IReadOnlyCollection<EventType>? types) => types is null or { Count: 0 }
        ? EventKinds.All
        : types.Aggregate(EventKinds.None, (kinds, type) => kinds | Enum.Parse<EventKinds>(type.ToString()));

    private static IReadOnlyList<ulong>? FirstEvent(ListCursor cursors, string? after)
    {
        if (after is null or SynodClient.Start or SynodClient.Now)
        {
            return after is SynodClient.Now ? null : [];
        }

        var positions = cursors.ReadPositions(after);
        ClientExceptions.ThrowIfMalformed(positions is null ? "Give the cursor of an event of this ledger, 'start' or 'now'." : null);
        return positions;
    }

    public ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, Timestamp? effectiveFrom, Timestamp? effectiveBefore, int pageSize,
        CancellationToken cancellationToken)
    {
        CheckDates(effectiveFrom, effectiveBefore);
        return StatementOf(
            ledger, id, StatementOrder.NewestDateFirst, new DateRange(effectiveFrom, effectiveBefore), pageSize, cancellationToken);
    }

    private EmbeddedList<StatementPage, StatementItem> StatementOf(
        LedgerName ledger, AccountId id, StatementOrder order, DateRange dates, int pageSize, CancellationToken cancellationToken)
    {
        CheckPageSize(pageSize);
        return new EmbeddedList<StatementPage, StatementItem>(
            token => PagesAsync<StatementPage, StatementPosition>(
                (call, place) => call.ReadStatementAsync(ledger, id, OrderOf(order), dates, place, pageSize),
                StatementPosition.After, token),
            ResponseMapper.LinesOf,
            async (page, token) => CsvTables.Entries(page, await CalendarOfAsync(ledger, token)).Write(CsvTables.RowsOf(page)),
            cancellationToken);
    }

    private Task<LedgerCalendar> CalendarOfAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(call => call.ReadCalendarAsync(ledger), cancellationToken);

    private static void CheckPrefix(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ClientExceptions.ThrowIfMalformed(
            prefix.Length == 0 || AccountId.TryParse(prefix, out _) ? null : "A prefix must be the beginning of an account id.");
    }

    private static string? MatchOf(string? match)
    {
        ClientExceptions.ThrowIfMalformed(string.IsNullOrEmpty(match) || IdPattern.IsValid(match) ? null : IdPattern.Rule + ".");
        return match is "" ? null : match;
    }

    private static void CheckDates(Timestamp? from, Timestamp? before) =>
        ClientExceptions.ThrowIfMalformed(from >= before ? "The start date must be before the end date." : null);

    private static void CheckPageSize(int limit) => ClientExceptions.ThrowIfMalformed(
        limit is < 1 or > SynodClient.MaxPage ? $"The limit must be a whole number from 1 to {SynodClient.MaxPage}." : null);

    private async IAsyncEnumerable<TPage> PagesAsync<TPage, TPlace>(
        Func<LedgerCall, TPlace?, Task<TPage>> read, Func<TPage, TPlace?> next,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where TPlace : struct
    {
        TPlace? place = null;
        do
        {
            var page = await AskAsync(call => read(call, place), cancellationToken);
            yield return page;
            place = next(page);
        }
        while (place is not null);
    }
}

/// <summary>A list that the ledgers of this process give in pages.</summary>
/// <typeparam name="TPage">The runtime's type of a page.</typeparam>
/// <typeparam name="T">The type of the items.</typeparam>
/// <param name="readPages">Reads the pages.</param>
/// <param name="show">The items of a page.</param>
/// <param name="writeCsv">A page as CSV, with a header.</param>
/// <param name="cancelled">Ends every enumeration.</param>
internal sealed class EmbeddedList<TPage, T>(
    Func<CancellationToken, IAsyncEnumerable<TPage>> readPages, Func<TPage, IEnumerable<T>> show,
    Func<TPage, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> writeCsv, CancellationToken cancelled) : ApiList<T>
{
    public override async IAsyncEnumerable<string> ReadCsvAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancelled, cancellationToken);
        var headers = 0;
        await foreach (var page in readPages(either.Token))
        {
            var csv = await writeCsv(page, either.Token);
            foreach (var record in CsvRecords.Split(Encoding.UTF8.GetString(csv.Span)).Skip(headers))
            {
                yield return record;
            }

            headers = 1;
        }
    }

    private protected override async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancelled, cancellationToken);
        await foreach (var page in readPages(either.Token))
        {
            foreach (var item in show(page))
            {
                yield return item;
            }
        }
    }
}
