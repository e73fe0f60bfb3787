using System.Net;
using System.Net.Http.Json;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>The bank on a store in PostgreSQL. No output may have the password.</summary>
internal sealed class PostgresBank(params string[] stores) : IAsyncDisposable
{
    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };
    private RunningServer? _server;

    public string[] Stores { get; set; } = stores;

    public bool Sleeps { get; init; }

    /// <summary>False if each start of its server has an empty disk.</summary>
    public bool KeepsDisk { get; init; }

    public bool? IsLossless { get; set; }

    public RunningServer Server => _server!;

    public ServerOptions Options => new(_scratch[KeepsDisk ? "disk" : $"{Guid.NewGuid()}"], "http://127.0.0.1:0")
    {
        Stores = Stores,
        Key = _scratch["signing.key"],
        SleepAfter = Sleeps ? TimeSpan.FromSeconds(1) : null,
        LosslessFailover = IsLossless,
    };

    public async Task OpenAsync()
    {
        await StartAsync();
        if (Sleeps)
        {
            // The oldest ledger stays awake.
            await Server.RunAsync("ledger create first");
        }

        await Server.OpenBankAsync();
    }

    public async Task StartAsync() => _server = await RunningServer.StartAsync(Options);

    public async Task StopAsync() => await (Interlocked.Exchange(ref _server, null)?.DisposeAsync() ?? default);

    public async Task AssertNoStartAsync(string words) =>
        AssertSays(words, (await Assert.ThrowsAsync<ServerStartException>(StartAsync)).ToString());

    public async Task AssertStartWaitsAsync(string words)
    {
        using var output = new WaitLine();
        using var stop = new CancellationTokenSource();
        var start = SynodServer.StartAsync(Options, output, stop.Token);
        await await Task.WhenAny(output.Text, start);
        Assert.False(start.IsCompleted);
        AssertSays(words, await output.Text);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start);
    }

    /// <summary>Repeats a payment until it succeeds.</summary>
    public Task PayAsync(string id) =>
        Eventually.ReadAsync(() => TryPayAsync(id), answer => answer.Status is HttpStatusCode.Created or HttpStatusCode.OK);

    public async Task<(HttpStatusCode Status, string Body)> TryPayAsync(string id) => await ReadAsync(_http.PostAsJsonAsync(
        Server.Url + "/v1/ledgers/bank/transactions",
        new { id, transfers = new[] { new { debit = "cash", credit = "customers:42", amount = "1" } } }));

    public Task<(HttpStatusCode Status, string Body)> GetAsync(string path) => ReadAsync(_http.GetAsync(Server.Url + path));

    public async Task<bool> HasAsync(string id) => (await GetAsync("/v1/ledgers/bank/transactions/" + id)).Status == HttpStatusCode.OK;

    public Task UntilStatusSaysAsync(string words) =>
        Eventually.ReadAsync(() => GetAsync("/v1/status"), answer => answer.Body.Contains(words, StringComparison.Ordinal), words);

    /// <summary>Payments and readiness fail, and the response and the status give a cause.</summary>
    public async Task AssertUnavailableAsync(string words)
    {
        await Eventually.ReadAsync(RefusalAsync, body => body.Contains(words, StringComparison.Ordinal), words);
        await UntilStatusSaysAsync(words);
        await Eventually.ReadAsync(() => GetAsync("/health/ready"), answer => answer.Status == HttpStatusCode.ServiceUnavailable);

        async Task<string> RefusalAsync()
        {
            var (status, body) = await TryPayAsync("refused");
            Assert.True(status is HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout, $"{status} {body}");
            return body;
        }
    }

    /// <summary>Runs a command with <c>--store</c>.</summary>
    public async Task RunAsync(string line, string words = "", ExitCode code = ExitCode.Ok)
    {
        var run = await CliRun.Of([.. CliRun.Split(line), .. Stores.SelectMany(store => new[] { "--store", store })]);
        Assert.True(run.Code == code, $"{line}: {run}");
        AssertSays(words, run.ToString());
    }

    /// <summary>Follows the advice for a store that has lost commits.</summary>
    public async Task RecoverAsync(string newStore)
    {
        await StopAsync();
        await RunAsync($"backup -o {_scratch["backup"]} --key-kept-elsewhere", "only with --after-loss");
        Stores = [newStore];
        await RunAsync($"restore {_scratch["backup"]} --replace --key {Options.Key}", "may lack commits", ExitCode.Refused);
        await RunAsync($"restore {_scratch["backup"]} --replace --after-loss --key {Options.Key}", "new timeline");
        await StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http.Dispose();
        _scratch.Dispose();
    }

    private static void AssertSays(string words, string text) => Assert.True(
        text.Contains(words, StringComparison.Ordinal) && !text.Contains(PostgresServer.Password, StringComparison.Ordinal),
        $"Expected '{words}', and no password, in: {text}");

    private static async Task<(HttpStatusCode, string)> ReadAsync(Task<HttpResponseMessage> request)
    {
        using var response = await request;
        var body = await response.Content.ReadAsStringAsync();
        AssertSays("", body);
        return (response.StatusCode, body);
    }
}
