using System.Net;
using System.Text;
using System.Text.Json;
using Synod.Ledger;

namespace Synod.EndToEnd;

/// <summary>What happens to a server: it is stopped, doubled, starved of disk, and given the wrong directory.</summary>
[Trait("Tier", "Thorough")]
[Trait("Lane", "Deadlines")]
public class OperationTests
{
    [FactIf(Has.Linux)]
    public async Task Sigterm_drains_and_exits_with_0()
    {
        using var scratch = new Scratch();
        await using (var server = await ServerProcess.StartAsync(scratch.Data))
        {
            await PrepareAsync(server);
            Assert.Equal(HttpStatusCode.Created, (await TransferAsync(server, "t1")).StatusCode);
            Assert.Equal(0, await server.StopAsync());
            Assert.Contains("Stopped", server.Output, StringComparison.Ordinal);
        }

        await using var again = await ServerProcess.StartAsync(scratch.Data);
        Assert.Contains("Recovered bank/0: block 3 (snapshot at 3), 4 entries, 2 accounts", again.Output, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await TransferAsync(again, "t1")).StatusCode);
    }

    [FactIf(Has.Linux)]
    public async Task In_a_json_log_the_lines_of_the_start_and_the_stop_are_objects_too()
    {
        using var scratch = new Scratch();
        string[] options = ["--data", scratch.Data, "--urls", "http://127.0.0.1:0", "--log", "json"];
        await using var server = ServerProcess.Start(ServerProcess.Program("Synod.Server.dll", options));
        await Eventually.TrueAsync(() => server.Output.Contains(ServerProcess.Listening, StringComparison.Ordinal));
        Assert.Equal(0, await server.StopAsync());

        var last = server.Lines.Select(line => JsonSerializer.Deserialize<JsonElement>(line)).ToArray()[^1];

        Assert.Equal("Stopped", last.GetProperty("Message").GetString());
        Assert.Equal("Information", last.GetProperty("LogLevel").GetString());
        Assert.Equal("Synod.Server", last.GetProperty("Category").GetString());
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_second_process_on_the_same_data_leads_until_it_ends_and_the_first_stands_by()
    {
        using var scratch = new Scratch();
        await using var first = await ServerProcess.StartAsync(scratch.Data, "--acceptors", "3");
        await PrepareAsync(first);
        await using var second = await ServerProcess.StartAsync(scratch.Data);

        // The first process learns that it is deposed when two of three acceptors reject its block. Without the third acceptor's
        // answer it cannot be sure that the block was not chosen, so this one outcome may be "unknown".
        var caught = await TransferAsync(first, "t1");
        Assert.Contains(caught.StatusCode, new[] { HttpStatusCode.GatewayTimeout, HttpStatusCode.ServiceUnavailable });
        Assert.Contains("Another process has taken over", await caught.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        var refused = await TransferAsync(first, "t2");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.Contains("urn:synod:problem:fenced", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        using var http = new HttpClient { BaseAddress = new Uri(first.Url) };
        var ready = await http.GetAsync("/health/ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ready.StatusCode);
        Assert.Contains("urn:synod:problem:standby", await ready.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health/live")).StatusCode);
        Assert.Equal(
            HttpStatusCode.ServiceUnavailable, (await http.GetAsync("/v1/ledgers/bank/accounts/a?consistency=local")).StatusCode);

        Assert.Equal(HttpStatusCode.Created, (await TransferAsync(second, "t1")).StatusCode);
        await CliRun.AssertAuditAsync(scratch.Data);

        await second.KillAsync();
        await first.UntilReadyAsync();
        Assert.True((await Patient.Client(http).CreateLedgerAsync(LedgerName.Parse("shop"))).IsNew);
        Assert.Equal(HttpStatusCode.OK, (await TransferAsync(first, "t1")).StatusCode);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_start_command_typed_twice_ends_with_a_sentence_and_leaves_the_first_alone()
    {
        using var scratch = new Scratch();
        await using var first = await ServerProcess.StartAsync(scratch.Data);
        await PrepareAsync(first);

        var (exitCode, output) = await ServerProcess.RunToEndAsync(scratch.Data, "--urls", first.Url);

        Assert.Equal(1, exitCode);
        Assert.Equal($"synod-server: Failed to bind to address {first.Url}: address already in use.", output.Trim());
        Assert.Equal(HttpStatusCode.Created, (await TransferAsync(first, "t1")).StatusCode);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_full_disk_is_said_in_words_and_corrupts_nothing()
    {
        using var scratch = new Scratch();
        await using (var server = await ServerProcess.StartAsync(scratch.Data))
        {
            await PrepareAsync(server);
        }

        HashSet<string> acknowledged = [];
        await using (var starved = await ServerProcess.StartWithFullDiskAsync(scratch.Data, maxFileKib: 1024))
        {
            HttpResponseMessage answer;
            var id = 0;
            while ((answer = await TransferAsync(starved, $"t{id}")).StatusCode == HttpStatusCode.Created)
            {
                acknowledged.Add($"t{id++}");
            }

            Assert.Contains(answer.StatusCode, new[] { HttpStatusCode.GatewayTimeout, HttpStatusCode.ServiceUnavailable });
            var problem = await answer.Content.ReadAsStringAsync();
            Assert.True(
                problem.Contains("full", StringComparison.Ordinal) || problem.Contains("written", StringComparison.Ordinal), problem);
        }

        await using var healed = await ServerProcess.StartAsync(scratch.Data);
        Assert.NotEmpty(acknowledged);
        foreach (var id in acknowledged)
        {
            Assert.Equal(HttpStatusCode.OK, (await TransferAsync(healed, id)).StatusCode);
        }

        await CliRun.AssertAuditAsync(scratch.Data);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_directory_that_is_not_ours_is_refused_in_words()
    {
        using var scratch = new Scratch();
        await File.WriteAllTextAsync(scratch["file"], "");
        Directory.CreateDirectory(scratch["foreign"]);
        await File.WriteAllTextAsync(Path.Combine(scratch["foreign"], "thesis.tex"), "");

        await AssertRefusedAsync(scratch["file"], "is a file");
        await AssertRefusedAsync(scratch["foreign"], "thesis.tex");
        await AssertRefusedAsync(scratch.Data, "1, 3, 5", "--acceptors", "2");
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_store_with_a_file_of_another_store_or_version_or_without_its_key_is_refused_in_words()
    {
        using var scratch = new Scratch();
        foreach (var name in new[] { "one", "two" })
        {
            await using var server = await ServerProcess.StartAsync(scratch[name]);
            await PrepareAsync(server);
            await server.StopAsync();
        }

        var one = scratch["one"];
        await AssertRefusedAsync(one, "acceptor", "--acceptors", "3");

        File.Move(Path.Combine(one, "signing.key"), scratch["key"]);
        await AssertRefusedAsync(one, "signing.key");
        File.Copy(Path.Combine(scratch["two"], "signing.key"), Path.Combine(one, "signing.key"));
        await AssertRefusedAsync(one, "key");
        File.Move(scratch["key"], Path.Combine(one, "signing.key"), overwrite: true);

        File.Move(Path.Combine(one, "acceptor-1.db"), scratch["votes"]);
        await AssertRefusedAsync(one, "acceptor-1.db");
        File.Copy(Path.Combine(scratch["two"], "acceptor-1.db"), Path.Combine(one, "acceptor-1.db"));
        await AssertRefusedAsync(one, "acceptor-1.db");
        File.Move(scratch["votes"], Path.Combine(one, "acceptor-1.db"), overwrite: true);

        var manifest = await File.ReadAllTextAsync(Path.Combine(one, "synod.json"));
        await File.WriteAllTextAsync(
            Path.Combine(one, "synod.json"), manifest.Replace("\"format\": 13", "\"format\": 99", StringComparison.Ordinal));
        await AssertRefusedAsync(one, "format");
        await File.WriteAllTextAsync(Path.Combine(one, "synod.json"), manifest);

        // After all of this the store is as it was.
        await using var healed = await ServerProcess.StartAsync(one);
        Assert.Equal(HttpStatusCode.Created, (await TransferAsync(healed, "t1")).StatusCode);
        await CliRun.AssertAuditAsync(one);
    }

    private static async Task AssertRefusedAsync(string data, string says, params string[] options)
    {
        var (exitCode, output) = await ServerProcess.RunToEndAsync(data, options);
        Assert.Equal(1, exitCode);
        Assert.Contains(says, output, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", output, StringComparison.Ordinal);
    }

    private static async Task PrepareAsync(ServerProcess server)
    {
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        Assert.Equal(HttpStatusCode.Created, (await http.PutAsync("/v1/ledgers/bank", null)).StatusCode);
        var accounts = Json("""[{"id":"world","asset":"USD/2","overdraft":"unlimited"},{"id":"a","asset":"USD/2"}]""");
        Assert.Equal(HttpStatusCode.Created, (await http.PostAsync("/v1/ledgers/bank/accounts", accounts)).StatusCode);
    }

    private static async Task<HttpResponseMessage> TransferAsync(ServerProcess server, string id)
    {
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        return await http.PostAsync("/v1/ledgers/bank/transactions", Json(JsonSerializer.Serialize(new
        {
            id,
            transfers = new[] { new { debit = "world", credit = "a", amount = "1" } },
            metadata = new { padding = new string('x', 3_000) },
        })));
    }

    private static StringContent Json(string text) => new(text, Encoding.UTF8, "application/json");
}
