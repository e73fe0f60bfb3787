using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;

namespace Synod.Cli.Tests;

/// <summary>docs/reference/api/blocks.md, "Tiles", on a real server.</summary>
public sealed class TileTests : IAsyncLifetime, IDisposable
{
    private const string Log = "/v1/ledgers/bank/shards/0/log";

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new();
    private RunningServer _server = null!;

    // Four entries: the shard's beginning, two accounts, and a payment.
    public async Task InitializeAsync()
    {
        _server = await RunningServer.StartAsync(_scratch.Data);
        await _server.OpenBankAsync();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    [FactIf(Has.Linux | Has.Go)]
    [Trait("Tier", "Long")]
    public async Task The_reader_of_Go_follows_a_ledger_and_refuses_another_history_and_another_key()
    {
        var key = await _http.GetStringAsync(_server.Url + "/v1/ledgers/bank/key");
        Assert.Contains("4 entries, 4 of them new", await FollowAsync(_server, key), StringComparison.Ordinal);
        await CliRun.Of(["backup", "--data", _scratch.Data, "-o", _scratch["backup"], "--key-kept-elsewhere"]);

        // Full and partial tiles at two levels, from a large block.
        await PayAsync(_server, "a", 1_000);
        Assert.Contains("1004 entries, 1000 of them new", await FollowAsync(_server, key), StringComparison.Ordinal);

        var signingKey = Path.Combine(_scratch.Data, "signing.key");
        await CliRun.Of(["restore", _scratch["backup"], "--data", _scratch["fork"], "--replace", "--nothing-lost", "--key", signingKey]);
        await using var fork = await RunningServer.StartCopyAsync(_scratch["fork"]);
        await PayAsync(fork, "b", 1_100);
        Assert.Contains("is not shown to continue the tree of 1004", await FollowAsync(fork, key), StringComparison.Ordinal);

        await using var other = await RunningServer.StartAsync(_scratch["other"]);
        await other.OpenBankAsync();
        Assert.Contains("no verifiable signatures", await FollowAsync(other, key), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_tile_is_served_in_each_width_that_the_tree_has_reached_and_may_be_cached()
    {
        await PayAsync(_server, "a", 296);

        using var checkpoint = await GetAsync("checkpoint");
        using var full = await GetAsync("tile/0/000");
        Assert.Equal(("text/plain; charset=utf-8", "no-cache"), HeadersOf(checkpoint));
        Assert.Equal(("application/octet-stream", "max-age=31536000, immutable"), HeadersOf(full));
        var hashes = await full.Content.ReadAsByteArrayAsync();
        Assert.Equal(8_192, hashes.Length);
        Assert.Equal(hashes[..(4 * 32)], await _http.GetByteArrayAsync($"{_server.Url}{Log}/tile/0/000.p/4"));
        await AssertAsync(HttpStatusCode.OK, "0/001.p/44", "1/000.p/1", "entries/000", "entries/001.p/44");
        await AssertAsync(
            HttpStatusCode.NotFound, "0/001.p/45", "0/001", "0/002.p/1", "1/000.p/2", "2/000.p/1", "8/000.p/1", "63/000.p/1",
            "entries/001.p/45", "entries/x072/x057/x594/x037/x927/936", "0/x999/x999/x999/x999/x999/999");

        static (string, string) HeadersOf(HttpResponseMessage answer) =>
            ($"{answer.Content.Headers.ContentType}", $"{answer.Headers.CacheControl}");
    }

    [Fact]
    public Task A_tile_has_one_path() => AssertAsync(
        HttpStatusCode.BadRequest, "", "0", "0/0", "00/000", "64/000", "0/x000/001", "0/001/002", "0/x001", "0/000.p/0", "0/000.p/04",
        "0/000.p/256", "0/000.p/1%0A", "data/000", "0/x001/x001/x001/x001/x001/x001/001");

    [Theory]
    [InlineData("/v1/ledgers/bank/shards/1/log/checkpoint", "shard-not-found")]
    [InlineData("/v1/ledgers/bank/shards/1/log/tile/0/000.p/1", "shard-not-found")]
    [InlineData("/v1/ledgers/none/shards/0/log/tile/entries/000.p/1", "ledger-not-found")]
    public async Task A_log_that_is_not_there_is_named(string path, string problem)
    {
        using var answer = await _http.GetAsync(_server.Url + path);

        Assert.Contains(problem, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bundle_with_an_entry_that_is_too_long_is_not_found_and_its_hashes_are()
    {
        var (debit, credit) = (new string('d', 128), new string('c', 128));
        await _server.RunAsync($"account open {debit} --asset USD/2 --overdraft unlimited");
        await _server.RunAsync($"account open {credit} --asset USD/2");
        await PostAsync(_server, new { id = "long", transfers = Enumerable.Repeat(new { debit, credit, amount = "1" }, 256) });

        using var bundle = await GetAsync("tile/entries/000.p/7");

        Assert.Equal(HttpStatusCode.NotFound, bundle.StatusCode);
        Assert.Contains("more than 65,535 bytes", await bundle.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await AssertAsync(HttpStatusCode.OK, "0/000.p/7", "entries/000.p/6");
    }

    private Task<HttpResponseMessage> GetAsync(string path) => _http.GetAsync($"{_server.Url}{Log}/{path}");

    private async Task AssertAsync(HttpStatusCode status, params string[] tiles)
    {
        foreach (var tile in tiles)
        {
            using var answer = await GetAsync("tile/" + tile);
            Assert.Equal((tile, status), (tile, answer.StatusCode));
        }
    }

    private Task PayAsync(RunningServer server, string name, int count) => PostAsync(server, Enumerable.Range(0, count).Select(
        i => new { id = $"{name}-{i:D40}", transfers = new[] { new { debit = "cash", credit = "customers:42", amount = "1" } } }));

    private async Task PostAsync<T>(RunningServer server, T body)
    {
        using var answer = await _http.PostAsJsonAsync(server.Url + "/v1/ledgers/bank/transactions", body);
        Assert.True(answer.StatusCode == HttpStatusCode.Created, await answer.Content.ReadAsStringAsync());
    }

    /// <returns>What the sample prints: on its standard output if it succeeds, and on its standard error if it fails.</returns>
    private async Task<string> FollowAsync(RunningServer server, string key)
    {
        string[] arguments = [Path.Combine(AppContext.BaseDirectory, "monitor", "follow.sh"), server.Url + Log, key, _scratch["state"]];
        using var monitor = Process.Start(new ProcessStartInfo("bash", arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["GOCACHE"] = _scratch["go"], ["GOPATH"] = null },
        })!;
        var said = await Task.WhenAll(monitor.StandardOutput.ReadToEndAsync(), monitor.StandardError.ReadToEndAsync());
        await monitor.WaitForExitAsync();
        return said[monitor.ExitCode == 0 ? 0 : 1];
    }
}
