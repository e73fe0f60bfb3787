using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>A server over HTTP: one that this process starts with a fresh store, or one that runs already.</summary>
internal sealed class HttpTarget : ISumsTarget
{
    private const int AccountsInARead = 100;
    private const string Giver = "promotions";
    private const ulong Grant = 1_000_000_000_000;
    private readonly TransferMix _mix;
    private readonly BodyKind _kind;
    private readonly BenchDirectory? _directory;
    private readonly Func<ResourceUsage>? _usage;
    private readonly HttpClient _http;
    private readonly AnswerLoop _answers = new();
    private readonly BodyParts _parts;
    private ServerProcess? _server;
    private ServerAddress _address;
    private TotalsSum? _sums;
    private int _acceptors;
    private bool _overSocket;
    private int _connections;
    private readonly string[] _ledgers;

    private HttpTarget(
        TransferMix mix, BodyKind kind, ServerAddress address, string ledger, BenchDirectory? directory, ServerProcess? server,
        Func<ResourceUsage>? usage)
    {
        _mix = mix;
        _kind = kind;
        _parts = new BodyParts(mix, kind);
        _directory = directory;
        _server = server;
        _usage = usage;
        _address = address;
        _ledgers = [.. Enumerable.Range(0, mix.Ledgers).Select(number => $"/v1/ledgers/{ledger}{(number == 0 ? "" : $"-{number}")}")];

        // Only for requests that are not measured: the load has its own connections.
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectCallback = (_, _) => new(new NetworkStream(_address.Connect(), ownsSocket: true)),
        };
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        _http.DefaultRequestHeaders.Authorization = address.ApiKey is { } key ? new AuthenticationHeaderValue("Bearer", key) : null;
    }

    public string Name => (_address.SocketFile is null ? "http, " : "http over a socket, ") + _kind.ToString().ToLowerInvariant();

    public IReadOnlyList<string> LedgerNames => [.. _ledgers.Select(path => Path.GetFileName(path))];

    /// <summary>The gateways of a connection, by its number. Each request goes to a random one. Null for the target's address.</summary>
    public Func<int, IEnumerable<ServerAddress>>? GatewaysOf { get; set; }

    /// <summary>True if the ledgers get the requests in turn. Otherwise each connection has one ledger.</summary>
    public bool RotatesLedgers { get; set; }

    /// <summary>The client that sends the load; null for plain sockets.</summary>
    public ISynodClient? Client { get; set; }

    /// <summary>Starts a server on a fresh store.</summary>
    /// <param name="mix">The transfers.</param>
    /// <param name="kind">The format of the request bodies.</param>
    /// <param name="overSocket">True for a Unix domain socket, false for TCP.</param>
    /// <param name="parent">The directory for the store; null for the system's temporary directory.</param>
    /// <param name="acceptors">How many acceptors the store has.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    public static async Task<HttpTarget> StartAsync(
        TransferMix mix, BodyKind kind, bool overSocket, string? parent, int acceptors, CancellationToken cancellationToken)
    {
        var directory = BenchDirectory.Create(parent);
        try
        {
            var server = await StartServerAsync(directory, overSocket, acceptors, cancellationToken);
            return new HttpTarget(mix, kind, server.Address, "bench", directory, server, usage: null)
            {
                _acceptors = acceptors,
                _overSocket = overSocket,
            };
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>A target for a running server, on which the load gets its own ledger, unless one is given.</summary>
    /// <param name="mix">The transfers.</param>
    /// <param name="kind">The format of the request bodies.</param>
    /// <param name="address">The address of the server.</param>
    /// <param name="ledger">The ledger; null for one of its own.</param>
    /// <param name="usage">Reads the resources that the server has used; null if they are not known.</param>
    public static HttpTarget At(
        TransferMix mix, BodyKind kind, ServerAddress address, string? ledger = null, Func<ResourceUsage>? usage = null) =>
        new(mix, kind, address, ledger ?? "bench-" + RandomNumberGenerator.GetHexString(12, lowercase: true), null, null, usage);

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        for (var ledger = 0; ledger < _ledgers.Length; ledger++)
        {
            using var created = await _http.PutAsJsonAsync(At("", ledger), new { shards = _mix.Accounts.Shards }, cancellationToken);
            await ThrowUnlessAsync(created, created.IsSuccessStatusCode, cancellationToken);
            var names = _mix.Accounts.Names.Select(name => name.Value);
            await CreateAsync(At("/accounts", ledger), names.Select(AccountOf), cancellationToken);
            if (_mix.Grants > 0)
            {
                await CreateAsync(At("/accounts", ledger), [AccountOf(Giver)], cancellationToken);
                var grants = names.SelectMany(name => Enumerable.Range(0, _mix.Grants).Select(number => GrantOf(name, number)));
                await CreateAsync(At("/transactions", ledger), grants, cancellationToken);
            }
        }

        static object AccountOf(string id) => new { id, asset = BenchAccount.Asset, overdraft = "unlimited" };

        static object GrantOf(string credit, int number) => new
        {
            id = $"grant:{credit}:{number}",
            transfers = new[] { new { debit = Giver, credit, amount = $"{Grant}", expiresAt = "2200-01-01" } },
        };
    }

    public ILoadConnection Connect()
    {
        var number = _connections++;
        var ledger = _ledgers[number % _ledgers.Length];
        return Client is null
            ? new Connection(this, ledger, GatewaysOf?.Invoke(number) ?? [_address])
            : new ClientConnection(Client, LedgerName.Parse(Path.GetFileName(ledger)), _mix);
    }

    public ResourceUsage? Usage() => _server?.Usage() ?? _usage?.Invoke();

    public async Task ReadSumsAsync(CancellationToken cancellationToken)
    {
        using var read = await _http.GetAsync(At("/balances"), cancellationToken);
        await ThrowUnlessAsync(read, read.IsSuccessStatusCode, cancellationToken);
    }

    public async Task<TotalsSum> SumTotalsAsync(CancellationToken cancellationToken)
    {
        UInt128 debits = 0, credits = 0;
        var reads = _mix.Accounts.Names.Chunk(AccountsInARead);
        foreach (var (ledger, names) in Enumerable.Range(0, _ledgers.Length).SelectMany(ledger => reads.Select(names => (ledger, names))))
        {
            var query = string.Join('&', names.Select(name => "id=" + name.Value));
            var read = await _http.GetFromJsonAsync<JsonElement>(At("/accounts?" + query, ledger), cancellationToken);
            foreach (var account in read.GetProperty("accounts").EnumerateArray())
            {
                var paid = AmountOf(account, "debitsPosted");
                if (_mix.Grants > 0 && AmountOf(account.GetProperty("grants")[0], "left") != Grant - paid)
                {
                    throw new BenchmarkException($"Not all payments have drawn from the grant of this account: {account}");
                }

                debits += paid;
                credits += AmountOf(account, "creditsPosted") - (Grant * (ulong)_mix.Grants);
            }
        }

        _sums = new TotalsSum(debits, credits);
        return _sums.Value;
    }

    /// <summary>
    /// Restarts the server on its store, and measures the time from the start of its process to the first answer: a strong read
    /// of an account.
    /// </summary>
    /// <exception cref="BenchmarkException">The server was not started here, or its totals have changed.</exception>
    public async Task<TimeSpan> RestartAsync(CancellationToken cancellationToken)
    {
        if (_directory is null || _server is null)
        {
            throw new BenchmarkException("--restart is for a server that is started here.", ExitCode.Usage);
        }

        await _server.DisposeAsync();
        var before = _sums;
        var started = Stopwatch.GetTimestamp();
        _server = await StartServerAsync(_directory, _overSocket, _acceptors, cancellationToken);
        _address = _server.Address;
        await _http.GetFromJsonAsync<JsonElement>(At("/accounts/" + _mix.Accounts.Names[0].Value), cancellationToken);
        var took = Stopwatch.GetElapsedTime(started);
        return await SumTotalsAsync(cancellationToken) == before
            ? took
            : throw new BenchmarkException($"The totals were {before} before the restart, and are {_sums} after it.");
    }

    public async Task<long?> StopAsync()
    {
        if (_server is null)
        {
            return null;
        }

        await _server.StopAsync();
        return _directory!.Bytes;
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _directory?.Dispose();
    }

    /// <summary>Starts a server on a store, which is made if there is none.</summary>
    public static Task<ServerProcess> StartServerAsync(
        BenchDirectory directory, bool overSocket, int acceptors, CancellationToken cancellationToken) => ChildProgram.StartServerAsync(
        Path.Combine(AppContext.BaseDirectory, "Synod.Server.dll"),
        [
            "--data", Path.Combine(directory.Root, "data"), "--acceptors", acceptors.ToString(provider: null), "--urls",
            overSocket ? ServerAddress.UrlOfSocket(Path.Combine(directory.SocketFolder, "http")) : "http://127.0.0.1:0",
        ],
        cancellationToken);

    /// <summary>An address in a ledger, by default in the first one.</summary>
    public Uri At(string path, int ledger = 0) => new(_address.Url, _ledgers[ledger] + path);

    private static async Task ThrowUnlessAsync(HttpResponseMessage answer, bool isDone, CancellationToken cancellationToken)
    {
        if (!isDone)
        {
            var body = await answer.Content.ReadAsStringAsync(cancellationToken);
            throw new BenchmarkException($"{answer.RequestMessage!.RequestUri}: {(int)answer.StatusCode} {body}");
        }
    }

    private static UInt128 AmountOf(JsonElement owner, string field) =>
        UInt128.Parse(owner.GetProperty(field).GetString()!, provider: null);

    private async Task CreateAsync(Uri address, IEnumerable<object> items, CancellationToken cancellationToken)
    {
        foreach (var batch in items.Chunk(LoadPlan.MaxBatch))
        {
            using var created = await _http.PostAsJsonAsync(address, batch, cancellationToken);
            await ThrowUnlessAsync(created, created.StatusCode == HttpStatusCode.Created, cancellationToken);
        }
    }

    private sealed class Connection : ILoadConnection
    {
        private readonly bool _isJson;
        private readonly bool _isBinary;
        private readonly TransactionBodies _bodies;
        private readonly HttpConnection[] _gateways;
        private readonly string[]? _rotatedLedgers;
        private int _chosen;

        public Connection(HttpTarget target, string ledger, IEnumerable<ServerAddress> gateways)
        {
            _isJson = target._kind == BodyKind.Json;
            _isBinary = target._kind == BodyKind.Binary;
            _bodies = new TransactionBodies(target._parts);
            _rotatedLedgers = target.RotatesLedgers ? target._ledgers : null;
            var path = PathOf(ledger);
            _gateways = [.. gateways.Select(one => new HttpConnection(target._answers, one, path, _bodies.ContentType, _bodies.Accept))];
        }

        private HttpConnection Http => _gateways[_chosen];

        public void Make(long first, int count)
        {
            _chosen = (int)new SplitMix(0, first).Below((ulong)_gateways.Length);
            if (_rotatedLedgers is not null)
            {
                Http.Path = PathOf(_rotatedLedgers[first / count % _rotatedLedgers.Length]);
            }

            _bodies.Write(first, count);
        }

        public async Task SendAsync(CancellationToken cancellationToken) =>
            await Http.SendAsync(_bodies.WithHeadRoom, TransactionBodies.HeadRoom, cancellationToken);

        public Tally Check() => AnswerReader.Read(
            (HttpStatusCode)Http.Status,
            Http.Body,
            _bodies.Amounts.Length > 1 || !_isJson,
            _isBinary,
            _bodies.Amounts);

        public void Dispose() => Array.ForEach(_gateways, gateway => gateway.Dispose());

        private static string PathOf(string ledger) => ledger + "/transactions";
    }
}
