using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Synod.Client;

/// <summary>
/// The client of a Synod service's HTTP API (docs/reference/api/README.md). It retries each call with the same id, within the bounds of its
/// <see cref="RetryPolicy"/>, so a transaction takes effect once however often the network fails.
/// </summary>
/// <remarks>
/// <para><see cref="ISynodClient"/> describes the retries and errors that all calls share.</para>
/// <para>Many threads may share a client, and with it the limit of calls in flight. It never disposes of the HTTP client.</para>
/// </remarks>
public sealed partial class SynodClient : ISynodClient
{
    private readonly SynodClientOptions _options;
    private readonly ApiSender _sender;

    // Null unless the ledger is embedded.
    private readonly IDirectCalls? _direct;

    /// <summary>
    /// Creates a client of the service at <see cref="SynodClientOptions.Addresses"/>, or else at the HTTP client's base address.
    /// </summary>
    /// <remarks>Turn <c>AllowAutoRedirect</c> off in the HTTP client's handler: a redirect drops the API key.</remarks>
    /// <exception cref="ArgumentException">There is no address, one is not a URL, or the limit of calls is below 1.</exception>
    public SynodClient(HttpClient http, SynodClientOptions? options = null)
        : this(HttpTransport.Of(http, options), options, ServiceAddresses.Of(http, options), CreateLimiter(options), declarations: null)
    {
    }

    /// <summary>Creates a client with one address, and with a limit of calls of its own.</summary>
    internal SynodClient(IApiTransport transport, Uri address, SynodClientOptions? options, ClientDeclarations? declarations)
        : this(transport, options, new ServiceAddresses([address]), CreateLimiter(options), declarations)
    {
    }

    /// <summary>Creates a client that keeps to the declarations of an application, if there are any.</summary>
    internal SynodClient(
        IApiTransport transport, SynodClientOptions? options, ServiceAddresses addresses, CallLimiter limiter,
        ClientDeclarations? declarations)
    {
        _options = options ?? new SynodClientOptions();
        var sender = new RetryingSender(transport, addresses, limiter, _options);
        _sender = sender;
        if (declarations is not null)
        {
            var charts = new ClientCharts(this);
            sender.Prepare = (request, cancellationToken) => declarations.BeforeAsync(request, _options, charts, cancellationToken);
            Prefixes = declarations.Prefixes;
        }
    }

    /// <summary>Creates the client of an embedded ledger.</summary>
    internal SynodClient(ApiSender sender, IDirectCalls direct, SynodClientOptions options)
    {
        _options = options;
        _sender = sender;
        _direct = direct;
    }

    /// <summary>The declarations that new ledgers get; null for none.</summary>
    internal PrefixDeclarations? Prefixes { get; init; }

    internal bool IsEmbedded => _direct is not null;

    /// <summary>Creates the limit of calls in flight, which several clients may share.</summary>
    /// <exception cref="ArgumentException">The limit in the options is below 1.</exception>
    internal static CallLimiter CreateLimiter(SynodClientOptions? options)
    {
        options ??= new SynodClientOptions();
        return new CallLimiter(CallLimits.OfClient(options, CallLimits.OfRemoteClient), options.Clock);
    }

    /// <inheritdoc/>
    public Task<Written<LedgerSummary>> CreateLedgerAsync(
        LedgerName name, int shards = 1, CancellationToken cancellationToken = default) =>
        CreateLedgerAsync(new CreateLedger(name, shards), cancellationToken);

    /// <inheritdoc/>
    public Task<Written<LedgerSummary>> CreateLedgerAsync(CreateLedger ledger, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        return Prefixes?.CreateAsync(ledger, CreateAsync, new ClientCharts(this), cancellationToken) ?? CreateAsync(ledger);

        Task<Written<LedgerSummary>> CreateAsync(CreateLedger exact)
        {
            if (_direct is not null)
            {
                return _direct.CreateLedgerAsync(exact, cancellationToken);
            }

            var request = new LedgerRequest(exact.Shards, exact.TimeZone == LedgerCalendar.Utc ? null : exact.TimeZone, exact.Together);
            return WriteAsync(
                ApiRequest.Put(ApiPath.Ledger(exact.Name), request, WireJson.Default.LedgerRequest),
                SynodJson.Default.LedgerSummary,
                cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ApiList<LedgerSummary> FindLedgersAsync(
        LedgerQuery? query = null, int pageSize = MaxPage, CancellationToken cancellationToken = default) =>
        ListOf<LedgerList, LedgerSummary>(
            ApiPath.Ledgers, WireJson.Default.LedgerList, cancellationToken, query?.Prefix is { } prefix ? Query("prefix", prefix) : "",
            query?.Search is { } search ? Query("search", search) : "", query?.IncludesDeleted == true ? "deleted=true" : "",
            PageSizeQuery(pageSize));

    /// <inheritdoc/>
    public async Task<LedgerDetails> ReadLedgerAsync(LedgerName name, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Get(ApiPath.Ledger(name)), SynodJson.Default.LedgerDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken = default) => TimeSpan.FromSeconds(
        (await _sender.AskAsync(ApiRequest.Post("v1/clock/accept"), WireJson.Default.AcceptedClock, cancellationToken)).Seconds);

    /// <inheritdoc/>
    public async Task<int> RaiseFormatAsync(CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Post("v1/format/raise"), WireJson.Default.RaisedFormat, cancellationToken)).Format;

    /// <inheritdoc/>
    public async Task<LedgerDetails> CloseBooksAsync(LedgerName name, Timestamp before, CancellationToken cancellationToken = default)
    {
        var request = ApiRequest.Put(ApiPath.Ledger(name) + "/closed", new ClosingRequest(before), WireJson.Default.ClosingRequest);
        return await _sender.AskAsync(request, SynodJson.Default.LedgerDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<ChartDetails> SetChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int? revision = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(rules);
        var request = ApiRequest.Put(ApiPath.Ledger(ledger) + "/chart", new ChartRequest(revision, rules), WireJson.Default.ChartRequest);
        return await _sender.AskAsync(request, SynodJson.Default.ChartDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<ChartDetails> DeclareChartAsync(
        LedgerName ledger, IReadOnlyList<ChartRule> rules, int revision, ChartDeclaration? declaration,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(rules);
        var body = new ChartRequest(revision, rules, declaration, Release: declaration is null ? true : null);
        var request = ApiRequest.Put(ApiPath.Ledger(ledger) + "/chart", body, WireJson.Default.ChartRequest);
        return await _sender.AskAsync(request, SynodJson.Default.ChartDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<ChartDetails> ReadChartAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Get(ApiPath.Ledger(ledger) + "/chart"), SynodJson.Default.ChartDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<ErasureDetails> EraseMetadataAsync(
        LedgerName ledger, MetadataOwner owner, CancellationToken cancellationToken = default)
    {
        var path = owner.Account is { } account ? ApiPath.Account(ledger, account) : ApiPath.Transaction(ledger, owner.Transaction!.Value);
        return await _sender.AskAsync(ApiRequest.Delete(path + "/metadata"), SynodJson.Default.ErasureDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken = default)
    {
        if (_direct is not null)
        {
            return await _direct.WhyNotReadyAsync(cancellationToken).ConfigureAwait(false);
        }

        var attempt = await ((RetryingSender)_sender).TryOnceAsync(ApiRequest.Get("health/ready"), cancellationToken);
        return attempt.Answer switch
        {
            { IsSuccess: true } => null,
            { } answer => new SynodProblemException(answer.Status, answer.ReadProblem()).Message,
            null => attempt.Failure!.Message,
        };
    }

    /// <inheritdoc/>
    public async Task<ServiceDetails> ReadStatusAsync(CancellationToken cancellationToken = default)
    {
        var sender = RemoteSender("The status is available only over HTTP. Use WhyNotReadyAsync.");
        var attempt = await sender.TryOnceAsync(ApiRequest.Get("v1/status"), cancellationToken);
        return attempt.Answer switch
        {
            { IsSuccess: true } answer => answer.Read(SynodJson.Default.ServiceDetails),
            { } answer => throw new SynodProblemException(answer.Status, answer.ReadProblem()),
            null => throw new SynodUnavailableException(attempt.Failure!.Message, attempt.Failure),
        };
    }

    /// <inheritdoc/>
    public async Task<HeadList> ReadHeadsAsync(Timestamp? since = null, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Get(WithQuery("v1/heads", Query("since", since))), SynodJson.Default.HeadList, cancellationToken);

    /// <inheritdoc/>
    public async Task<HeadList> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(
            ApiRequest.Get(WithQuery("v1/heads", Query<Timestamp>("changedSince", since))), SynodJson.Default.HeadList, cancellationToken);

    /// <summary>The heads of up to <see cref="MaxPage"/> ledgers, sleeping ones too.</summary>
    /// <param name="after">Only ledgers whose names come after this; empty to begin with the first.</param>
    internal async Task<HeadList> ReadHeadPageAsync(string after, CancellationToken cancellationToken)
    {
        var path = WithQuery("v1/heads", PageSizeQuery(MaxPage), after.Length == 0 ? "" : Query("cursor", after));
        return await _sender.AskAsync(ApiRequest.Get(path), SynodJson.Default.HeadList, cancellationToken);
    }

    /// <summary>The sender for a call that an embedded ledger does not support.</summary>
    /// <param name="refusal">The message for the client of an embedded ledger.</param>
    private RetryingSender RemoteSender(string refusal) => _sender as RetryingSender ?? throw new NotSupportedException(refusal);

    private async Task<Written<T>> WriteAsync<T>(
        ApiRequest request, JsonTypeInfo<T> type, CancellationToken cancellationToken, [CallerMemberName] string method = "")
        where T : class => WrittenOf(await _sender.SendAsync(request, cancellationToken, method), type);

    private static Written<T> WrittenOf<T>(ApiAnswer answer, JsonTypeInfo<T> type)
        where T : class => new(answer.Status == 201, answer.Read(type));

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
