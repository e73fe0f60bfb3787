using System.Net;
using System.Net.Sockets;
using System.Text;
using Synod.Client;
using Synod.Server;

namespace Synod.Cli.Tests;

/// <summary>The key log of a real server: its commands, its backup, and the ways back in.</summary>
[Trait("Tier", "Thorough")]
public sealed class KeyLogTests : IDisposable
{
    private const string Payments = "/v1/ledgers/bank/transactions";

    private readonly Scratch _scratch = new();
    private string _url = "";
    private string _secret = "";

    private string Data => $"--data {_scratch.Data}";

    private string Text => Path.Combine(_scratch.Data, "access.json");

    private string Backup => $"backup {Data} -o {_scratch["backup"]} --key-kept-elsewhere";

    private string Import => $"key import {_scratch["backup"]} --accept-revocations-lost";

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Keys_outlast_a_change_of_acceptors_and_come_back_from_a_backup_without_erased_names()
    {
        _secret = await CreateAsync($"admin {Data}");
        await RunAsync($"key create early --may read --rate 5 {Data}", ExitCode.Refused);
        var early = File.ReadAllText(Text);
        string shop, gone;
        await using (await ServeAsync())
        {
            gone = await CreateAsync("zacharias --may read:zacharias:*");
            shop = await CreateAsync("shop --rate 5");
            await RunAsync($"key revoke zacharias {Data}");
            await RunAsync(Backup);
            await RunAsync($"acceptors replace 1 {Data}");
            await RunAsync("erase author zacharias");
            await RunAsync(Backup);
            Assert.Equal((await RunAsync("key history")).Out, (await RunAsync($"key history {Data}")).Out);
            Assert.Matches("shop +administer +[^ ]+ +admin +5/s", (await RunAsync("key list --search HO")).Out);
        }

        Assert.DoesNotContain(
            Directory.GetFiles(_scratch.Root, "*", SearchOption.AllDirectories),
            file => File.ReadAllText(file, Encoding.Latin1).Contains("zacharias", StringComparison.Ordinal));
        File.WriteAllText(Text, early);
        await RunAsync(Backup, ExitCode.Unavailable);
        File.Delete(Text);
        await RunAsync(Backup, ExitCode.Unavailable);
        _secret = await CreateAsync($"admin {Data}");
        Assert.Contains("that the store lacks", (await RunAsync(Backup, ExitCode.Unavailable)).Error, StringComparison.Ordinal);
        await using var server = await ServeAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(shop));

        await RunAsync($"key import {_scratch["backup"]}", ExitCode.Usage);
        Assert.Matches(@"imported +2\s+known +0\s+taken +admin", (await RunAsync(Import)).Out);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Unauthorized), (await StatusAsync(shop), await StatusAsync(gone)));
        await RunAsync("key revoke shop");
        Assert.Matches(@"imported +0\s+known +2", (await RunAsync(Import)).Out);
        await RunAsync(Backup);
        File.AppendAllText(Directory.GetFiles(_scratch["backup"], "*.access", SearchOption.AllDirectories).Single(), " ");
        await RunAsync($"backup verify {_scratch["backup"]}", ExitCode.VerificationFailed);
    }

    [Fact]
    public async Task The_erasure_of_a_name_and_its_repeat_name_a_lost_acceptor()
    {
        _secret = await CreateAsync($"admin {Data}");
        await using (await ServeAsync())
        {
            await RunAsync($"acceptors add --at {_scratch["two"]} --at {_scratch["three"]} {Data}");
            await CreateAsync("ann --rate 5");
            await RunAsync("key revoke ann");
        }

        Directory.Delete(_scratch["three"], recursive: true);
        await using var server = await ServeAsync();

        var first = await RunAsync("erase author ann --json", ExitCode.Unavailable);
        var lost = Assert.Single(first.Json.GetProperty("missingAcceptors").EnumerateArray()).GetInt32();
        Assert.Contains($"acceptor {lost} did not respond", first.Error, StringComparison.Ordinal);
        var repeat = (await RunAsync("erase author ann --json", ExitCode.Refused)).Json.GetProperty("error").GetProperty("problem");
        Assert.Equal(lost, Assert.Single(repeat.GetProperty("missingAcceptors").EnumerateArray()).GetInt32());
    }

    [Fact]
    public async Task A_key_that_expires_stays_expired_through_a_backup()
    {
        const string Old = "synod_old";
        _secret = await CreateAsync($"admin {Data}");
        await RunAsync($"key create early --may read --expires 1d {Data}", ExitCode.Refused);
        await using (await ServeAsync())
        {
            await RunAsync("key create late --may read --expires 2020-01-01T00:00:00Z", ExitCode.Refused);
            await RunAsync("key create late --may read --expires 0s", ExitCode.Usage);
            Assert.Equal(HttpStatusCode.OK, await StatusAsync(await CreateAsync("auditor --expires 90d")));
            await CreateAsync($"guest --expires 2200-01-01T01:00:00+01:00 {Data}");
            using var admin = Connect(_secret);
            await Patient.Client(admin).ImportKeysAsync([new KeyLogChange("created", $"{1:x32}")
            {
                Name = "old", Hash = Engine.Access.AccessKey.HashOf(Old), May = ["administer"], At = new(1), ExpiresAt = new(2),
            }]);
            await RunAsync(Backup);
        }

        Directory.Delete(_scratch.Data, recursive: true);
        Directory.Delete(_scratch[".synod-state"], recursive: true);
        await (await ServeAsync()).DisposeAsync();
        _secret = await CreateAsync($"admin {Data}");
        await using var server = await ServeAsync();
        await RunAsync(Import);
        await RunAsync("ledger create bank");

        Assert.Matches(@"guest .* 2200-01-01T00:00:00.000000Z *\r?\n *old .*2Z \(expired\)", (await RunAsync("key list")).Out);
        using var old = Connect(Old);
        using var payment = new StringContent(Payment(0), Encoding.UTF8, "application/json");
        foreach (var answer in new[] { await old.GetAsync("/v1/status"), await old.PostAsync(Payments, payment) })
        {
            Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
            Assert.Contains("expired at 1970-01-01T00:00:00.000002Z", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Lists_have_pages_a_rate_is_charged_a_revocation_ends_a_stream_and_a_lost_log_leaves_only_the_status()
    {
        _secret = await CreateAsync($"admin {Data}");
        await using var server = await ServeAsync();
        using var admin = Connect(_secret);
        var client = Patient.Client(admin);
        await client.ImportKeysAsync([.. Enumerable.Range(1, 1_000).Select(n => new KeyLogChange("created", $"{n:x32}")
        {
            Name = $"k{n}", Hash = $"{n:x64}", May = ["read"], At = new(1),
        })]);
        Assert.Equal((1_001, 1_001), (await client.FindKeysAsync().CountAsync(), await client.ReadKeyLogAsync().CountAsync()));
        Assert.Equal((1_001, 200), (await client.FindKeysAsync().CountAsync(), (await client.RevokeKeyAsync("k1")).Count));

        await RunAsync("ledger create bank");
        using var reader = Connect(await CreateAsync("reader --rate 1"));
        using var burst = new StringContent(
            string.Join('\n', Enumerable.Range(0, Engine.Access.TransactionRates.Burst).Select(Payment)), Encoding.UTF8,
            "application/x-ndjson");
        Assert.True((await reader.PostAsync(Payments, burst)).IsSuccessStatusCode);
        Assert.Equal(HttpStatusCode.TooManyRequests, (await reader.PostAsync(Payments, burst)).StatusCode);
        reader.DefaultRequestHeaders.Add("Accept", "text/event-stream");
        await using var stream = await reader.GetStreamAsync("/v1/ledgers/bank/events?after=now");
        await RunAsync("key revoke reader");
        await Assert.ThrowsAnyAsync<IOException>(() => stream.CopyToAsync(Stream.Null));

        File.Move(_scratch.Write("marker", Engine.Access.AccessKeys.MarkerOf(999)), Text, overwrite: true);
        await Eventually.TrueAsync(async () => await StatusAsync(_secret) == HttpStatusCode.ServiceUnavailable);
        await Eventually.TrueAsync(async () => (await admin.GetStringAsync("/v1/status")).Contains("slot 999", StringComparison.Ordinal));
        using var payment = new StringContent(Payment(0), Encoding.UTF8, "application/json");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await admin.PostAsync(Payments, payment)).StatusCode);
        await RunAsync($"key create new --may read {Data}", ExitCode.Unavailable);
        await RunAsync("key create new --may read --start-over", ExitCode.Usage);
        var anew = await CreateAsync($"new --start-over {Data}");
        await Eventually.TrueAsync(async () => await StatusAsync(anew) == HttpStatusCode.OK);
        Assert.Single((await RunAsync($"key list --json {Data}")).Json.EnumerateArray());
    }

    [Theory]
    [InlineData("PUT /v1/keys/late", "application/json", """{"may":["read"]}""")]
    [InlineData(
        "POST /v1/ledgers/bank/imports/preview", "multipart/form-data; boundary=b",
        "--b\r\nContent-Disposition: form-data; name=file; filename=a.csv\r\n\r\nDate,Amount\n2026-01-20,-7.00\n\r\n--b--\r\n")]
    public async Task A_body_that_ends_after_the_revocation_of_its_key_is_refused(string request, string type, string body)
    {
        _secret = await CreateAsync($"admin {Data}");
        await using var server = await ServeAsync();
        await RunAsync("ledger create bank");
        await RunAsync("key create successor --may administer");
        using var slow = new TcpClient("127.0.0.1", new Uri(_url).Port);
        using var answer = new StreamReader(slow.GetStream());
        await slow.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"{request} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {_secret}\r\nExpect: 100-continue\r\n"
            + $"Content-Type: {type}\r\nContent-Length: {body.Length}\r\n\r\n"));
        Assert.Equal("HTTP/1.1 100 Continue", await answer.ReadLineAsync() + await answer.ReadLineAsync());

        await RunAsync("key revoke admin");
        await slow.GetStream().WriteAsync(Encoding.ASCII.GetBytes(body));

        // On a stalled machine the body times out first.
        Assert.Matches("^HTTP/1.1 40[18] ", await answer.ReadLineAsync());
    }

    [Fact]
    public async Task A_server_without_a_text_admits_nobody_before_it_has_opened_its_store()
    {
        _url = "http://127.0.0.1:" + Ports.Free();
        var path = Path.Combine(Directory.CreateDirectory(_scratch.Data).FullName, "synod.lock");
        var held = File.Open(path, FileMode.Create, FileAccess.ReadWrite, FileShare.None);
        var starting = Task.Run(() => SynodServer.StartAsync(new ServerOptions(_scratch.Data, _url), TextWriter.Null, default));
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(() => StatusAsync("")) is null);

        var early = await StatusAsync("");
        await held.DisposeAsync();
        await using var server = await starting;

        Assert.Equal((HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK), (early, await StatusAsync("")));
    }

    private static string Payment(int id) => $$"""{"id": "t{{id}}", "transfers": [{"debit": "a", "credit": "b", "amount": "1"}]}""";

    private async Task<SynodServer> ServeAsync()
    {
        var server = await SynodServer.StartAsync(new ServerOptions(_scratch.Data, "http://127.0.0.1:0"), TextWriter.Null, default);
        _url = server.Addresses.Single();
        return server;
    }

    private HttpClient Connect(string secret) =>
        new() { BaseAddress = new Uri(_url), DefaultRequestHeaders = { { "Authorization", "Bearer " + secret } } };

    private async Task<HttpStatusCode> StatusAsync(string secret)
    {
        using var http = Connect(secret);
        return (await http.GetAsync("/v1/caller")).StatusCode;
    }

    private async Task<string> CreateAsync(string arguments)
    {
        await RunningServer.CreateStoreAsync(_scratch.Data);
        return (await RunAsync($"key create {arguments} --may administer --json")).Json.GetProperty("secret").GetString()!;
    }

    private async Task<CliRun> RunAsync(string line, ExitCode expected = ExitCode.Ok)
    {
        var environment = _url == "" ? null : new Dictionary<string, string> { ["SYNOD_SERVER"] = _url, ["SYNOD_API_KEY"] = _secret };
        var run = await CliRun.Of(CliRun.Split(line), environment: environment);
        Assert.True(run.Code == expected, $"{line}: {run}");
        return run;
    }
}
