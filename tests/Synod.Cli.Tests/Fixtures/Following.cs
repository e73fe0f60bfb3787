using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Synod.Cli.Tests;

/// <summary>Steps that the tests of followers share. Services are given by their URLs.</summary>
internal static class Following
{
    private static readonly HttpClient Http = new();

    /// <summary>Runs a command line of words without spaces against the ledger "bank". It must succeed.</summary>
    public static async Task<CliRun> RunAsync(string url, string line, string key = "")
    {
        var run = await TryAsync(url, line, key);
        Assert.True(run.Code == ExitCode.Ok, $"{line}\n{run.Out}{run.Error}");
        return run;
    }

    public static Task<CliRun> TryAsync(string url, string line, string key = "") => CliRun.Of(
        CliRun.Split(line),
        environment: new Dictionary<string, string> { ["SYNOD_SERVER"] = url, ["SYNOD_LEDGER"] = "bank", ["SYNOD_API_KEY"] = key });

    /// <summary>Runs a command line that must end with a message. A server that starts instead is stopped.</summary>
    public static async Task AssertRefusedAsync(string line, string message, ExitCode code = ExitCode.Usage)
    {
        var run = await CliRun.Of(CliRun.Split(line), until: "Listening on");
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
        Assert.Equal(code, run.Code);
    }

    /// <summary>Makes the ledger "bank" with the accounts a0 to a7, and writes the service's keys to a file.</summary>
    public static async Task OpenBankAsync(string url, int shards, string trust)
    {
        await RunAsync(url, $"ledger create bank --shards {shards}");
        await SendAsync(HttpMethod.Post, url + "/v1/ledgers/bank/accounts", Enumerable.Range(0, 8)
            .Select(i => new { id = $"a{i}", asset = "USD/2", overdraft = "unlimited", metadata = new { name = $"Lovelace-{i}" } }));
        await RunAsync(url, "signing-key history --ledger synod -o " + trust);
    }

    /// <summary>Submits transactions between all accounts, <c>batch</c> of them in each request.</summary>
    public static async Task PayAsync(string url, string prefix, int count, int batch = 1)
    {
        foreach (var some in Enumerable.Range(0, count).Chunk(batch))
        {
            await SendAsync(HttpMethod.Post, url + "/v1/ledgers/bank/transactions", some.Select(i => new
            {
                id = $"{prefix}-{i}",
                transfers = new[] { new { debit = $"a{i % 8}", credit = $"a{(i + 1 + (i % 7)) % 8}", amount = "1" } },
            }));
        }
    }

    public static async Task<HttpResponseMessage> GetAsync(string url, string key = "")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Authorization = key == "" ? null : new("Bearer", key);
        return await Http.SendAsync(request);
    }

    /// <summary>The JSON of an answer that must have a status.</summary>
    public static async Task<JsonElement> JsonAsync(string url, HttpStatusCode status = HttpStatusCode.OK)
    {
        using var answer = await GetAsync(url);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.StatusCode == status, $"{url}\n{answer.StatusCode} {text}");
        return JsonDocument.Parse(text).RootElement;
    }

    /// <summary>Waits until a follower has all blocks of a source to which nothing is written any more.</summary>
    public static Task CaughtUpAsync(string follower, string source, string key = "") => Eventually.TrueAsync(async () =>
    {
        var wanted = await HeightsAsync(source, key);
        foreach (var (shard, height) in wanted)
        {
            using var page = await GetAsync($"{follower}/v1/ledgers/{shard}/blocks?from={height}&wait=5", key);
            if (page is not { StatusCode: HttpStatusCode.OK, Content.Headers.ContentLength: > 0 })
            {
                return false;
            }
        }

        using var ready = await GetAsync($"{follower}/health/ready");

        // The source notes the follower in a block of its own.
        return ready is { IsSuccessStatusCode: true } && (await HeightsAsync(source, key)).SequenceEqual(wanted);
    });

    /// <summary>Waits until <c>synod status</c> has a warning with a text.</summary>
    public static Task StatusWithAsync(string url, string text, string key = "") => Eventually.TrueAsync(async () =>
        (await TryAsync(url, "status --json", key)).Json.GetProperty("warnings").EnumerateArray()
            .Any(warning => warning.GetString()!.Contains(text, StringComparison.Ordinal)));

    /// <summary>Compares the chains of two data directories, by their backups. A backup audits them too.</summary>
    public static async Task AssertSameBlocksAsync(string one, string other)
    {
        using var backups = new Scratch();
        await RunAsync("", $"backup --data {one} -o {backups["one"]} --key-kept-elsewhere");
        await RunAsync("", $"backup --data {other} -o {backups["other"]} --key-kept-elsewhere");
        Assert.NotEmpty(BlocksIn(backups["one"]));
        Assert.Equal(BlocksIn(backups["one"]), BlocksIn(backups["other"]));

        static (string, long, Proofs.Hash256)[] BlocksIn(string folder) =>
        [
            .. Directory.GetFiles(folder, "*.blocks", SearchOption.AllDirectories).Order()
                .Select(path => (NameOf(path), new FileInfo(path).Length, Proofs.Hash256.Of(File.ReadAllBytes(path)))),
        ];

        // A segment's name has its heights, and then a random part.
        static string NameOf(string path) => Regex.Replace(Path.GetFileName(path), "-[0-9a-f]{16}", "");
    }

    /// <summary>Makes a second store with the chains, the origin and the key of a first one.</summary>
    public static async Task ForkAsync(string data, string fork)
    {
        await RunAsync("", $"backup --data {data} -o {fork}.backup --key-kept-elsewhere");
        await RunAsync("", $"restore {fork}.backup --replace --nothing-lost --key {Path.Combine(data, "signing.key")} --data {fork}");
    }

    private static async Task<(string Shard, ulong Height)[]> HeightsAsync(string url, string key) =>
    [
        .. (await RunAsync(url, "status --json", key)).Json.GetProperty("shards").EnumerateArray().Select(shard =>
            ($"{shard.GetProperty("ledger")}/shards/{shard.GetProperty("shard")}", shard.GetProperty("height").GetUInt64())),
    ];

    public static async Task SendAsync(HttpMethod method, string url, object body)
    {
        using var request = new HttpRequestMessage(method, url);
        request.Content = new StringContent(JsonSerializer.Serialize(body), Encoding.UTF8, "application/json");
        using var answer = await Http.SendAsync(request);
        answer.EnsureSuccessStatusCode();
    }
}
