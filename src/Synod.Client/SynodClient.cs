using System.ComponentModel;
using System.Globalization;
using System.Text.Json.Serialization.Metadata;

namespace Synod.Client;

/// <summary>
/// A ledger service over HTTP (docs/reference/api/README.md). Every call is retried with the same id until it is answered, within the
/// bounds of <see cref="RetryPolicy"/>, so one call is one transaction however often the network fails.
/// </summary>
/// <remarks>
/// <para>
/// All calls fail with a <see cref="SynodException"/>: <see cref="SynodProblemException"/> is a refusal,
/// <see cref="SynodUnavailableException"/> says that nothing happened, <see cref="SynodOutcomeUnknownException"/> that it may have: repeat
/// the call with the same id to learn the outcome.
/// </para>
/// <para>Many threads may share a client, and with it the limit of calls in flight. It does not own the HTTP client.</para>
/// </remarks>
public sealed partial class SynodClient : ISynodClient
{
    private readonly SynodClientOptions _options;
    private readonly RetryingSender _sender;

    /// <summary>A client of the service at <see cref="SynodClientOptions.Addresses"/>, or else at the HTTP client's base address.</summary>
    /// <remarks>Turn <c>AllowAutoRedirect</c> off in the HTTP client's handler: a redirect drops the access key.</remarks>
    /// <exception cref="ArgumentException">There is no address, one is not a URL, or the limit of calls is below 1.</exception>
    public SynodClient(HttpClient http, SynodClientOptions? options = null)
        : this(http, options, ServiceAddresses.Of(http, options), CreateLimiter(options))
    {
    }

    internal SynodClient(
        HttpClient http, SynodClientOptions? options, ServiceAddresses addresses, CallLimiter limiter,
        ClientDeclarations? declarations = null)
    {
        _options = options ?? new SynodClientOptions();
        _sender = new RetryingSender(http, addresses, limiter, _options);
        if (declarations is not null)
        {
            var charts = new ClientCharts(this);
            _sender.Prepare = (request, cancellationToken) => declarations.BeforeAsync(request, _options, charts, cancellationToken);
            Prefixes = declarations.Prefixes;
        }
    }

    /// <summary>The declarations that new ledgers get; null for none.</summary>
    internal PrefixDeclarations? Prefixes { get; init; }

    /// <summary>A client that keeps to the declarations of an application.</summary>
    internal static SynodClient OfApplication(HttpClient http, SynodClientOptions? options, IServiceProvider services) =>
        new(http, options, ServiceAddresses.Of(http, options), CreateLimiter(options), ClientDeclarations.Of(services));

    /// <summary>Creates the limit of calls in flight, which several clients may share.</summary>
    /// <exception cref="ArgumentException">The limit in the options is below 1.</exception>
    internal static CallLimiter CreateLimiter(SynodClientOptions? options)
    {
        options ??= new SynodClientOptions();
        return new CallLimiter(CallLimits.OfClient(options, CallLimits.OfRemoteClient), options.Clock);
    }

    /// <summary>
    /// Creates a ledger. Repeating the call is harmless; a different number of shards is refused (409 <c>ledger-conflict</c>).
    /// </summary>
    public Task<Written<LedgerSummary>> CreateLedgerAsync(
        LedgerName name, int shards = 1, CancellationToken cancellationToken = default) =>
        CreateLedgerAsync(new CreateLedger(name, shards), cancellationToken);

    /// <summary>
    /// Creates a ledger. Repeating the call is harmless; the same name with other values is refused (409 <c>ledger-conflict</c>).
    /// A ledger that is not <see cref="Written{T}.IsNew"/> may have another tenant's books, even while it is sealed for deletion.
    /// </summary>
    public Task<Written<LedgerSummary>> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        return Prefixes?.CreateAsync(ledger, CreateAsync, new ClientCharts(this), cancellationToken) ?? CreateAsync(ledger);

        Task<Written<LedgerSummary>> CreateAsync(CreateLedger exact)
        {
            var request = new LedgerRequest(exact.Shards, exact.TimeZone == LedgerCalendar.Utc ? null : exact.TimeZone, exact.Together);
            return WriteAsync(
                ApiRequest.Put(ApiPath.Ledger(exact.Name), request, WireJson.Default.LedgerRequest),
                SynodJson.Default.LedgerSummary,
                cancellationToken);
        }
    }

    /// <summary>Superseded by <see cref="FindLedgersAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public async Task<IReadOnlyList<LedgerSummary>> ListLedgersAsync(CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Get(ApiPath.Ledgers), WireJson.Default.LedgerList, cancellationToken)).Ledgers;

    /// <summary>Ledgers by name, fetched in pages. The service must be of version 1.5 or later.</summary>
    /// <param name="query">Which ledgers; null for all that are not deleted.</param>
    /// <param name="pageSize">How many ledgers to ask for at a time, 1 to <see cref="MaxPage"/>.</param>
    public ApiList<LedgerSummary> FindLedgersAsync(
        LedgerQuery? query = null, int pageSize = MaxPage, CancellationToken cancellationToken = default) =>
        ListOf<LedgerList, LedgerSummary>(
            ApiPath.Ledgers, WireJson.Default.LedgerList, cancellationToken, query?.Prefix is { } prefix ? Query("prefix", prefix) : "",
            query?.Search is { } search ? Query("search", search) : "", query?.IncludesDeleted == true ? "deleted=true" : "",
            PageSizeQuery(pageSize));

    /// <summary>A ledger with the newest block of each shard.</summary>
    public async Task<LedgerDetails> ReadLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Get(ApiPath.Ledger(name)), SynodJson.Default.LedgerDetails, cancellationToken);

    /// <summary>
    /// Advances the time of all ledgers to their nodes' clocks, however far ahead these are. Call it only after checking the clocks. A
    /// ledger that refuses writes with 503 <c>clock</c> then accepts them again.
    /// </summary>
    /// <returns>How far the ledgers' time went ahead, in whole seconds.</returns>
    public async Task<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken = default) => TimeSpan.FromSeconds(
        (await _sender.AskAsync(ApiRequest.Post("v1/clock/accept"), WireJson.Default.AcceptedClock, cancellationToken)).Seconds);

    /// <summary>
    /// Raises the store's format to that of the service's version, permanently: older versions can no longer open the store. The status
    /// advises it when a ledger's index has grown large. Repeating the call is harmless.
    /// </summary>
    /// <returns>The format.</returns>
    public async Task<int> RaiseFormatAsync(CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Post("v1/format/raise"), WireJson.Default.RaisedFormat, cancellationToken)).Format;

    /// <summary>
    /// Closes a ledger's books for the time before a date, permanently: nothing that is recorded afterwards can take effect earlier.
    /// Repeating the call is harmless; an earlier date is refused (422 <c>period-closed</c>).
    /// </summary>
    public async Task<LedgerDetails> CloseBooksAsync(LedgerName name, Timestamp before, CancellationToken cancellationToken = default)
    {
        var request = ApiRequest.Put(ApiPath.Ledger(name) + "/closed", new ClosingRequest(before), WireJson.Default.ClosingRequest);
        return await _sender.AskAsync(request, SynodJson.Default.LedgerDetails, cancellationToken);
    }

    /// <summary>Sets the chart of accounts. Repeating the call is harmless, and completes a change that a failure interrupted.</summary>
    /// <param name="rules">The first rule that fits an account counts. Without rules, everything is allowed.</param>
    /// <param name="revision">The revision that was read (409 <c>chart-changed</c> if it has changed); null for any.</param>
    public async Task<ChartDetails> SetChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int? revision = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(rules);
        var request = ApiRequest.Put(ApiPath.Ledger(ledger) + "/chart", new ChartRequest(revision, rules), WireJson.Default.ChartRequest);
        return await _sender.AskAsync(request, SynodJson.Default.ChartDetails, cancellationToken);
    }

    /// <summary>The chart of accounts.</summary>
    public async Task<ChartDetails> ReadChartAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Get(ApiPath.Ledger(ledger) + "/chart"), SynodJson.Default.ChartDetails, cancellationToken);

    /// <summary>Erases all metadata that an account or a transaction ever had, permanently. Repeating the call is harmless.</summary>
    /// <param name="owner">The account or the transaction.</param>
    public async Task<ErasureDetails> EraseMetadataAsync(
        LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken = default)
    {
        var path = owner.Account is { } account ? ApiPath.Account(ledger, account) : ApiPath.Transaction(ledger, owner.Transaction!.Value);
        return await _sender.AskAsync(ApiRequest.Delete(path + "/metadata"), SynodJson.Default.ErasureDetails, cancellationToken);
    }

    /// <summary>Asks once whether the service answers requests: null if it does, else why not.</summary>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken = default)
    {
        var attempt = await _sender.TryOnceAsync(ApiRequest.Get("health/ready"), cancellationToken);
        return attempt.Answer switch
        {
            { IsSuccess: true } => null,
            { } answer => new SynodProblemException(answer.Status, answer.ReadProblem()).Message,
            null => attempt.Failure!.Message,
        };
    }

    /// <summary>
    /// The status of the service: its processes, its storage and all shards. The call is not retried, and works even while the service is
    /// not ready.
    /// </summary>
    public async Task<ServiceDetails> ReadStatusAsync(CancellationToken cancellationToken = default)
    {
        var attempt = await _sender.TryOnceAsync(ApiRequest.Get("v1/status"), cancellationToken);
        return attempt.Answer switch
        {
            { IsSuccess: true } answer => answer.Read(SynodJson.Default.ServiceDetails),
            { } answer => throw new SynodProblemException(answer.Status, answer.ReadProblem()),
            null => throw new SynodUnavailableException(attempt.Failure!.Message, attempt.Failure),
        };
    }

    /// <summary>The heights of the shards of all ledgers, up to a second old. They show which ledgers are worth reading.</summary>
    /// <param name="since">Only shards whose newest block is later than this; null for all.</param>
    public async Task<HeadList> ReadHeadsAsync(Timestamp? since = null, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Get(WithQuery("v1/heads", Query("since", since))), SynodJson.Default.HeadList, cancellationToken);

    /// <summary>The heads of the shards that were awake after a time. They include blocks that a failure has delayed.</summary>
    /// <param name="since">A minute before the time of the last list that was <see cref="HeadList.Complete"/>.</param>
    public async Task<HeadList> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(
            ApiRequest.Get(WithQuery("v1/heads", Query<Timestamp>("changedSince", since))), SynodJson.Default.HeadList, cancellationToken);

    /// <summary>The heads of up to <see cref="MaxPage"/> ledgers, sleeping ones too.</summary>
    /// <param name="after">Only ledgers whose names come after this; empty to begin with the first.</param>
    internal Task<HeadList> ReadHeadPageAsync(string after, CancellationToken cancellationToken)
    {
        var path = WithQuery("v1/heads", PageSizeQuery(MaxPage), after.Length == 0 ? "" : Query("cursor", after));
        return _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.HeadList, cancellationToken);
    }

    private async Task<Written<T>> WriteAsync<T>(ApiRequest request, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        var answer = await _sender.SendAsync(request, cancellationToken);
        return new Written<T>(answer.Status == 201, answer.Read(type));
    }

    private PagedList<TPage, T> ListOf<TPage, T>(
        string path, JsonTypeInfo<TPage> type, CancellationToken cancellationToken, params ReadOnlySpan<string> query)
        where TPage : class, IPage<T> => new PagedList<TPage, T>(_sender, path, JoinQuery(query), type, cancellationToken);

    private static string PageSizeQuery(int size) => Query("limit", size.ToString(CultureInfo.InvariantCulture));

    private static string Query(string name, string value) => $"{name}={Uri.EscapeDataString(value)}";

    private static IEnumerable<string> MetadataQuery(Metadata metadata) =>
        metadata.Pairs.Select(pair => Query("metadata." + Uri.EscapeDataString(pair.Key), pair.Value));

    // Absent values are left out.
    private static string Query<T>(string name, T? value)
        where T : struct => value is { } given ? Query(name, given.ToString()!) : "";

    // `strong` is the API's default and is not written.
    private static string ConsistencyQuery(bool local) => local ? "consistency=local" : "";

    private static string WithQuery(string path, params ReadOnlySpan<string> parts) =>
        JoinQuery(parts) is { Length: > 0 } query ? path + "?" + query : path;

    private static string JoinQuery(ReadOnlySpan<string> parts)
    {
        var query = "";
        foreach (var part in parts)
        {
            query += query.Length > 0 && part.Length > 0 ? "&" + part : part;
        }

        return query;
    }
}
