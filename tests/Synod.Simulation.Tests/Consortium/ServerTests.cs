using System.Net;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Synod.Cli;

namespace Synod.Server.Consortium.Tests;

/// <summary>Servers in processes of their own, and the terminal.</summary>
public sealed class ServerTests : IAsyncLifetime, IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly Relay[] _addresses = [new(), new(), new(), new()];
    private readonly ServerProcess?[] _servers = new ServerProcess?[4];

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task Four_servers_go_from_nothing_to_receipts_and_outlive_a_frozen_a_killed_and_a_lost_one()
    {
        var lines = await Task.WhenAll(Enumerable.Range(0, 4).Select(
            i => RunAsync($"consortium init {Keys.Names[i]} --address {_addresses[i].Address} --data {_scratch[Keys.Names[i]]}")));
        var list = _scratch.Write(
            "list", $"synod members 1\nledger {Keys.Origin} 2020-01-01T00:00:00Z\n{string.Concat(lines)}issuer USD/2 acme");
        await Task.WhenAll(Enumerable.Range(0, 4).Select(StartAsync));
        var joined = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(i => AskAsync(i, $"consortium join {list} --as {Keys.Names[i]} --json")));
        var key = System.Text.Json.JsonDocument.Parse(joined[0]).RootElement.GetProperty("key").GetString();
        await AskAsync(0, "account open acme:mint --asset USD/2 --overdraft unlimited --ledger trade");
        await AskAsync(1, "account open bolt:cash --asset USD/2 --ledger trade");
        await PayAsync(1, "--metadata payer=secret");
        var theft = await CliRun.Of(
            $"transfer --id bolt:1 --debit acme:mint --credit bolt:cash --amount 0.01 --ledger trade --server {_servers[1]!.Url}");
        Assert.True(theft.Code == ExitCode.Refused && theft.Error.Contains("is not bolt's", StringComparison.Ordinal), theft.Error);
        await Eventually.TrueAsync(
            async () => !Regex.IsMatch(await AskAsync(3, "consortium status trade --json", isChecked: false), @"takesPart"":\s*false"));

        // A member's own acceptors change without an entry in the shared chain. Its later starts read only the new one.
        await RunAsync($"acceptors replace 1 --at {_scratch["disk"]} --data {_scratch["cargo"]}");
        File.Delete(_scratch["cargo/acceptor-1.db"]);

        _servers[3]!.Suspend();
        await PayAsync(2);
        await AskAsync(2, $"receipt get acme:2 --ledger trade -o {_scratch["receipt"]}");
        Assert.Contains("acme, bolt, cargo (3 of 4)", await RunAsync($"receipt verify {_scratch["receipt"]} --key {key}"));
        await Eventually.TrueAsync(
            async () => (await AskAsync(0, "consortium status trade", isChecked: false)).Contains("if one more member fails"));

        await Task.WhenAll(_servers.Select(server => server!.KillAsync()));
        File.Move(_scratch["delta/delta.key"], _scratch["delta.key"]);
        Directory.Delete(_scratch["delta"], recursive: true);
        File.Move(_scratch["delta.key"], Path.Combine(Directory.CreateDirectory(_scratch["delta"]).FullName, "delta.key"));
        await Task.WhenAll(Enumerable.Range(0, 4).Select(StartAsync));
        await AskAsync(3, $"consortium join {list} --as delta");
        await ChangeKeyAsync(list, lines[1]);
        await PayAsync(3);
        Assert.Contains("3.00", await AskAsync(3, "account show bolt:cash --ledger trade"));
        await AskAsync(3, $"receipt get acme:1 --ledger trade --key {key}");

        await CheckUndoAsync();
        await RunAsync($"audit {_servers[3]!.Url} --ledger trade --key {key}");
        await CheckFollowerAsync(key);
        await CheckBackupAsync(list);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_server_says_what_is_wrong_with_a_join()
    {
        using var keys = new Keys();
        await using var server = await ServerProcess.StartAsync(_scratch.Data);
        using var http = new HttpClient { BaseAddress = new Uri(server.Url) };
        (object Body, int Status, string Message)[] requests =
        [
            (new { members = keys.Text, @as = "acme" }, 409, "--member-port"), (new { members = keys.Text }, 400, "$.as"),
            (new { @as = "acme" }, 400, "$.members"), (new { members = 4, @as = "acme" }, 400, "$.members"),
            (new { members = "synod members 1\nx", @as = "acme" }, 400, "Line 2"), (new { members = keys.Text, @as = "../x" }, 400, "$.as"),
            (new { members = keys.Text, @as = "acme", trust = "x" }, 400, "$.trust"), (new { trust = "" }, 400, "$.members"),
            (new { members = keys.Text, @as = "acme", trust = "" }, 400, "no member list"),
            (new { members = keys.Text, @as = "acme", shards = 2 }, 400, "one shard"),
            (new { members = keys.Text.Replace("/trade/", "/other/", StringComparison.Ordinal), @as = "acme" }, 400,
            "is not that of the ledger"),
        ];

        foreach (var (body, status, words) in requests)
        {
            using var answer = await http.PutAsJsonAsync("/v1/ledgers/trade", body);
            Assert.Contains(words, await answer.Content.ReadAsStringAsync());
            Assert.Equal(status, (int)answer.StatusCode);
        }

        Assert.Contains("no members", (await CliRun.Of($"consortium status synod --server {server.Url}")).Error);
        Assert.Contains("Give either the FILE", (await CliRun.Of($"consortium change --cancel --server {server.Url}")).Error);
        Assert.Contains("must be a port", (await ServerProcess.RunToEndAsync(_scratch["other"], "--member-port", "here")).Output);
    }

    [Fact]
    public async Task An_outsider_verifies_evidence_in_the_terminal()
    {
        using var keys = new Keys();
        string[] skips = [BallotText.ForSkip(Keys.Origin, 9, 0, null), BallotText.ForSkip(Keys.Origin, 9, 0, Hash256.Of([]))];
        var notes = Array.ConvertAll(skips, text => Evidence.NoteOf(keys.List.Members[2], text, keys.Sign(2, text)));

        var words = await RunAsync($"consortium verify {_scratch.Write("lie", notes[0] + notes[1])} --key {keys.Verifier}");
        var slander = await CliRun.Of($"consortium verify {_scratch.Write("slander", notes[0] + notes[0])} --key {keys.Verifier}");

        Assert.Matches("liar +cargo\\s+signed +two skips in block 9, round 0", words);
        Assert.Equal(ExitCode.VerificationFailed, slander.Code);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_servers.OfType<ServerProcess>().Select(server => server.DisposeAsync().AsTask()));

    public void Dispose()
    {
        Array.ForEach(_addresses, address => address.Dispose());
        _scratch.Dispose();
    }

    private static async Task<string> RunAsync(string line, bool isChecked = true)
    {
        var run = await CliRun.Of(line);
        Assert.True(!isChecked || run.Code == ExitCode.Ok, $"{line}: {run.Out}{run.Error}");
        return run.Out;
    }

    // bolt gets a new key, in a list of version 2.
    private async Task ChangeKeyAsync(string list, string oldLine)
    {
        var line = await RunAsync($"consortium init bolt --address {_addresses[1].Address} --data {_scratch["bolt"]} --new-key");
        _scratch.Write("list", (await File.ReadAllTextAsync(list)).Replace("members 1", "members 2").Replace(oldLine, line));
        Assert.Matches("missing +bolt, cargo, delta", await AskAsync(0, $"consortium change {list}"));
        await AskAsync(0, "consortium change --cancel --ledger trade");
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => AskAsync(i, $"consortium change {list}")));
        await Eventually.TrueAsync(
            async () => (await AskAsync(0, "consortium status trade --json", isChecked: false)).Contains("synod members 2"));
    }

    // The file of trusted keys has only the server's key. Its list of ledgers vouches for the members.
    private async Task CheckFollowerAsync(string? key)
    {
        await AskAsync(0, $"signing-key history --ledger synod -o {_scratch["acme.keys"]}");
        await using var follower = await ServerProcess.StartAsync(
            _scratch["follower"], "--follow", _servers[0]!.Url, "--trust", _scratch["acme.keys"]);
        await Eventually.TrueAsync(
            async () => (await CliRun.Of($"receipt get acme:3 --ledger trade --key {key} --server {follower.Url}")).Code == ExitCode.Ok);
    }

    // An erasure reaches the backup, and the restored copy reads the ledger. A copy from before it erases when it has joined.
    private async Task CheckUndoAsync()
    {
        var map = _scratch.Write("map.json", """
            {"version": 2, "assets": ["USD/2"], "rules": [{"from": "acme:sales"}],
             "transaction": {"id": "acme:line-{id}", "account": "acme:bank", "amount": {"column": "amount", "decimal": "."}},
             "accounts": [{"match": "acme:*", "normalSide": "credit", "overdraft": "unlimited"}]}
            """);
        var file = $"{_scratch.Write("lines.csv", "id,amount\n1,2.50\n")} --map {map} --ledger trade";
        await AskAsync(0, "import " + file);
        Assert.StartsWith("1 undone", await AskAsync(0, "import undo " + file));
        Assert.StartsWith("1 new", await AskAsync(0, "import " + file));
    }

    private async Task CheckBackupAsync(string list)
    {
        var (backup, blocks) = ($"backup --data {_scratch["acme"]} -o {_scratch["backup"]}", _scratch["backup"]);
        var withKey = $"--with-key {_scratch.Write("passphrase", "a rather long passphrase")}";
        Assert.Contains("but not a member's key", (await CliRun.Of(backup)).Error, StringComparison.Ordinal);
        await RunAsync($"{backup} {withKey}");
        Assert.True(HasSecret());
        await RunAsync($"restore {blocks} --data {_scratch["copy"]} --replace --after-loss {withKey}");
        await AskAsync(0, "erase transaction acme:1 --ledger trade");
        await RunAsync(backup);
        Assert.False(HasSecret());
        Assert.Equal(0, await _servers[0]!.StopAsync());
        await CliRun.AssertAuditAsync(_scratch["acme"]);
        await RunAsync($"restore {blocks} --data {_scratch["reader"]}");
        await using var reader = await ServerProcess.StartAsync(_scratch["reader"]);
        Assert.Contains("3.00", await RunAsync($"account show bolt:cash --ledger trade --server {reader.Url}"));

        Assert.False(File.Exists(_scratch["reader/acme.key"]));
        Directory.Delete(_scratch["acme"], recursive: true);
        Directory.Move(_scratch["copy"], _scratch["acme"]);
        await StartAsync(0);
        Assert.Contains("secret", await AskAsync(0, "transaction show acme:1 --ledger trade"));
        await AskAsync(0, $"consortium join {list} --as acme");
        Assert.DoesNotContain("secret", await AskAsync(0, "transaction show acme:1 --ledger trade"));

        bool HasSecret() => Directory.EnumerateFiles(blocks, "*", SearchOption.AllDirectories)
            .Any(file => File.ReadAllBytes(file).AsSpan().IndexOf("secret"u8) >= 0);
    }

    private Task<string> AskAsync(int member, string line, bool isChecked = true) =>
        RunAsync($"{line} --server {_servers[member]!.Url} --timeout 180", isChecked);

    private Task<string> PayAsync(int number, string options = "") =>
        AskAsync(0, $"transfer --id acme:{number} --debit acme:mint --credit bolt:cash --amount 1.00 --ledger trade {options}".Trim());

    private async Task StartAsync(int member)
    {
        await (_servers[member]?.DisposeAsync() ?? default);
        var server = _servers[member] = await ServerProcess.StartAsync(_scratch[Keys.Names[member]], "--member-port", "127.0.0.1:0");
        _addresses[member].Target = IPEndPoint.Parse(Regex.Match(server.Output, @"Members connect to (\S+)").Groups[1].Value);
    }
}
