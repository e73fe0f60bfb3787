using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Synod.Server;
using Synod.Storage.Sqlite;

namespace Synod.Cli.Tests;

/// <summary>
/// Fills a store with one row or file of each kind, and checks damaged copies of it (docs/operate/repair.md). "bank" is large enough for
/// value files and a snapshot. "small" has neither, and sleeps with a timer. The newest change of the keys is a revocation.
/// </summary>
internal sealed partial class KnownBooks
{
    /// <summary>The report of a damaged blob.</summary>
    public const string DamagedBlob = "run 'synod index rebuild bank --store";

    private const string Bank = "/v1/ledgers/bank";
    private const string Small = "/v1/ledgers/small";

    private static readonly string[] Accounts = ["a", "b"];

    private readonly Dictionary<string, string> _responses = [];
    private string _revoked = "";

    /// <summary>The secret of a key that permits everything.</summary>
    public string Admin { get; private set; } = "";

    /// <summary>Makes the store.</summary>
    /// <param name="store">The options by which a command reaches it.</param>
    /// <param name="backup">A folder for its backup.</param>
    public async Task FillAsync(ServerOptions options, string[] store, string backup)
    {
        await (await RunningServer.StartAsync(options)).DisposeAsync();
        Admin = await CreateKeyAsync("admin");
        _revoked = await CreateKeyAsync("leaked");
        await using var server = await RunningServer.StartAsync(options with { SleepAfter = TimeSpan.FromMilliseconds(200) });
        server.Key = Admin;
        using var http = ClientOf(server, Admin);
        foreach (var line in (string[])["key upgrade", "key create later --may read", "key revoke leaked"])
        {
            Assert.Equal(ExitCode.Ok, (await server.RunAsync(line)).Code);
        }

        await PayAsync(http);
        var time = Time().Match(await http.GetStringAsync($"{Bank}/transactions/t-0")).Value;
        string[] paths =
        [
            $"{Bank}/accounts/a", $"{Bank}/accounts/a?at=3", $"{Bank}/accounts/a?at={time}", $"{Bank}/accounts/a/entries",
            $"{Bank}/transactions/t-0", $"{Bank}/transactions/t-7", $"{Bank}/shards/0/checkpoint", $"{Bank}/shards/0/log/tile/0/000",
            $"{Bank}/accounts?id=a&effectiveBefore=2021-01-01", $"{Small}/accounts/a", $"{Small}/shards/0/checkpoint", "/v1/keys",
        ];
        foreach (var path in paths)
        {
            _responses[path] = WithoutSignature(await http.GetStringAsync(path));
        }

        await Eventually.ReadAsync(
            () => http.GetFromJsonAsync<JsonElement>("/v1/status"),
            status => status.GetProperty("sleep") is var sleep && sleep.GetProperty("awake").GetInt32() == 1
                && sleep.TryGetProperty("sweptKey", out var swept) && swept.ValueKind != JsonValueKind.Null);
        await server.StopAsync();
        var saved = await CliRun.Of(["backup", .. store, "-o", backup, "--key-kept-elsewhere"]);
        Assert.True(saved.Code == ExitCode.Ok, saved.ToString());

        async Task<string> CreateKeyAsync(string name) =>
            (await CliRun.Of(["key", "create", name, "--may", "administer", "--json", .. store])).Json.GetProperty("secret").GetString()!;
    }

    /// <summary>Serves and audits a damaged store. Each response must be the known one, or a failure of the service.</summary>
    /// <param name="audit">The arguments of its audit.</param>
    /// <param name="report">Words that name the damage; null if nothing may fail.</param>
    public async Task CheckAsync(ServerOptions options, string[] audit, string? report)
    {
        var failures = new StringBuilder();
        var status = "";
        try
        {
            await using var server = await RunningServer.StartAsync(options with { SleepAfter = TimeSpan.FromHours(1) });
            status = await AskAsync(server, failures);
            if (report == DamagedBlob)
            {
                status = await AwaitWarningAsync(server, report);
            }

            await server.StopAsync();
        }
        catch (Exception e) when (e is ServerStartException or StoreDirectoryException)
        {
            failures.Append("start: ").AppendLine(e.Message);
        }

        if (await CliRun.Of(["audit", .. audit]) is { Code: not ExitCode.Ok } faulty)
        {
            failures.Append("audit: ").AppendLine(faulty.ToString());
        }

        var isAsExpected = report is null ? failures.Length == 0 : (failures + status).Contains(report, StringComparison.Ordinal);
        Assert.True(isAsExpected, $"{options.Data}: expected {report ?? "no failure"}, and got: {failures}{status}");
    }

    /// <summary>Inverts one byte of each hundred.</summary>
    public static byte[] Garble(byte[] bytes)
    {
        var garbled = (byte[])bytes.Clone();
        for (var i = Math.Min(50, bytes.Length / 2); i < bytes.Length; i += 100)
        {
            garbled[i] ^= 0xff;
        }

        return garbled;
    }

    // Returns the warnings of the status.
    private async Task<string> AskAsync(RunningServer server, StringBuilder failures)
    {
        foreach (var key in (string?[])[_revoked, null])
        {
            using var stranger = ClientOf(server, key);
            using var refusal = await stranger.GetAsync($"{Bank}/accounts/a");
            Assert.True(refusal.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.ServiceUnavailable, refusal.ToString());
        }

        using var http = ClientOf(server, Admin);
        foreach (var (path, known) in _responses)
        {
            using var response = await http.GetAsync(path);
            if (await ReadAsync(response) is { } body)
            {
                Assert.Equal(known, WithoutSignature(body));
            }
        }

        // A retry gets 200, and a second booking 201.
        using var retry = await http.PostAsJsonAsync($"{Bank}/transactions", PaymentOf(1));
        await ReadAsync(retry);
        using var status = await http.GetAsync("/v1/status");
        var details = await ReadAsync(status) ?? "{}";
        return JsonSerializer.Deserialize<JsonElement>(details).TryGetProperty("warnings", out var warnings) ? warnings.ToString() : "";

        async Task<string?> ReadAsync(HttpResponseMessage response)
        {
            var body = await response.Content.ReadAsStringAsync();
            if (response.StatusCode == HttpStatusCode.OK)
            {
                return body;
            }

            Assert.True(response.StatusCode >= HttpStatusCode.InternalServerError, $"{response.RequestMessage!.RequestUri}: {body}");
            failures.Append("response: ").AppendLine(body);
            return null;
        }
    }

    // A shard that cannot open its blobs replays its chain, so no request fails. The monitor reports the damage at its next look.
    private async Task<string> AwaitWarningAsync(RunningServer server, string warning)
    {
        using var http = ClientOf(server, Admin);
        return await Eventually.ReadAsync(
            async () => (await http.GetFromJsonAsync<JsonElement>("/v1/status")).TryGetProperty("warnings", out var warnings)
                ? string.Join(' ', warnings.EnumerateArray())
                : "",
            warnings => warnings.Contains(warning, StringComparison.Ordinal));
    }

    private static async Task PayAsync(HttpClient http)
    {
        foreach (var ledger in (string[])[Bank, Small])
        {
            (await http.PutAsync(ledger, null)).EnsureSuccessStatusCode();
            await PostAsync($"{ledger}/accounts", Accounts.Select(id => new { id, asset = "EUR/2", overdraft = "unlimited" }));
            await PostAsync($"{ledger}/transactions", PaymentOf(0));
        }

        foreach (var batch in Enumerable.Range(1, 4_200).Select(PaymentOf).Chunk(700))
        {
            await PostAsync($"{Bank}/transactions", batch);
        }

        var transfers = new[] { new { debit = "a", credit = "b", amount = "700" } };
        await PostAsync($"{Bank}/transactions", new { id = "late", transfers, effectiveAt = "2020-01-01T00:00:00Z" });
        await PostAsync($"{Small}/transactions", new { id = "held", transfers, pending = new { timeout = 86_400 } });

        async Task PostAsync(string path, object body)
        {
            using var response = await http.PostAsJsonAsync(path, body);
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    private static object PaymentOf(int number) => new
    {
        id = $"t-{number}",
        metadata = new { name = new string('n', 40) },
        transfers = new[] { new { debit = "a", credit = "b", amount = "1" } },
    };

    private static HttpClient ClientOf(RunningServer server, string? key) => new()
    {
        BaseAddress = new Uri(server.Url),
        DefaultRequestHeaders = { Authorization = key is null ? null : new("Bearer", key) },
        Timeout = Timeout.InfiniteTimeSpan,
    };

    // A checkpoint that is signed again has another signature.
    private static string WithoutSignature(string body) => body.Split("\n\n— ")[0];

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT[\d:.]+Z")]
    private static partial Regex Time();
}
