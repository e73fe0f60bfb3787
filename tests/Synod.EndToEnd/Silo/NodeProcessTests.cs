using System.Globalization;
using System.Net;
using Synod.Cli;
using Synod.Hosting;

namespace Synod.Silo.Tests;

/// <summary>Machines as operators run them: processes that share nothing but a signing key.</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Thorough")]
public sealed class NodeProcessTests
{
    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task Machines_that_are_killed_frozen_and_wiped_under_load_lose_no_payment()
    {
        using var scratch = new Scratch();
        await using var machines = ProcessCluster.OfNodes(scratch.Root);
        await machines[1].StartAsync("Waiting for all nodes");
        using var http = new HttpClient { BaseAddress = new Uri(machines[1].Url) };
        using var waiting = await http.GetAsync("/health/ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, waiting.StatusCode);
        Assert.Contains("2, 3", await waiting.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Contains("live", await http.GetStringAsync("/health/live"), StringComparison.Ordinal);

        await machines.RecoverAsync();
        await RunAsync(machines, "ledger create bank");
        await using var app = await ServerProcess.StartProgramAsync("Synod.ClientApp.dll", "Paid 5", machines.Gateways, "bank", "-", "50");

        await machines[1].KillAsync();
        await PayAsync(machines, app, "killed");
        await machines.RecoverAsync();
        await Eventually.ReadAsync(() => http.GetAsync("/health/whole"), whole => whole.StatusCode == HttpStatusCode.OK);

        machines[2].Process.Suspend();
        await PayAsync(machines, app, "frozen");
        await machines[2].DestroyAsync();
        await machines.RecoverAsync();
        await PayAsync(machines, app, "wiped");

        // Shards move back to the machine that has joined, and the service is not ready while one does.
        var status = await Eventually.ReadAsync(() => CliRun.Of(["status", "--server", machines.Server]), run => run.Code == ExitCode.Ok);
        Assert.Contains("Acceptor 2 of 3 is lost", status.Out, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.GetAsync("/health/whole")).StatusCode);
        app.EndInput();
        Assert.Equal(0, await app.EndAsync());
        var till = (await RunAsync(machines, "account show till --ledger bank --json")).Json.GetProperty("balance").GetString();
        Assert.Equal($"{PaidBy(app) + 3}", till);
        await CliRun.AssertAuditAsync(machines[2].Url);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task An_erasure_that_missed_a_node_completes_when_it_is_back()
    {
        using var scratch = new Scratch();
        await using var machines = ProcessCluster.OfNodes(scratch.Root);
        await machines[1].StartAsync("Waiting for all nodes");
        await machines.RecoverAsync();
        await RunAsync(machines, "ledger create bank");
        await RunAsync(machines, "account open ada --asset EUR/2 --metadata name=Lovelace --ledger bank");
        await RunAsync(machines, "account open bob --asset EUR/2 --ledger bank");
        await Eventually.TrueAsync(HasName);
        await machines[3].Process.StopAsync();

        var erase = $"erase account ada --ledger bank --server {machines[1].Url}";
        await Eventually.ReadAsync(() => CliRun.Of(erase), run => run.Error.Contains("acceptor 3 did not", StringComparison.Ordinal));
        await UntilErasureAsync(isDue: true);
        Assert.True(HasName());
        await machines.RecoverAsync();

        await Eventually.TrueAsync(() => !HasName());
        await UntilErasureAsync(isDue: false);

        Task UntilErasureAsync(bool isDue) => Eventually.ReadAsync(
            () => CliRun.Of($"status --json --server {machines[1].Url}"),
            run => run.Code == ExitCode.Ok && run.Out.Contains("an erasure has yet to reach", StringComparison.Ordinal) == isDue);

        bool HasName() => Directory.GetFiles(machines[3].Data, "acceptor-3.db*")
            .Where(path => !path.EndsWith("-shm", StringComparison.Ordinal)).Any(path =>
            {
                using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
                return reader.ReadToEnd().Contains("Lovelace", StringComparison.Ordinal);
            });
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task Ten_flipped_bytes_in_old_blocks_are_mended_and_told_without_a_restart()
    {
        using var scratch = new Scratch();
        await using var machines = ProcessCluster.OfNodes(scratch.Root);
        await machines[1].StartAsync("Waiting for all nodes");
        await machines.RecoverAsync();
        await RunAsync(machines, "ledger create bank");
        foreach (var i in Enumerable.Range(0, 20))
        {
            await RunAsync(machines, $"account open a{i} --asset EUR/2 --ledger bank");
        }

        foreach (var slot in Enumerable.Range(2, 10))
        {
            var number = slot < 9 ? 2 : 3;
            await Rot.RowAsync(machines[number].Data, number, slot);
        }

        // The service may answer from memory. An audit of the store reads every acceptor, and so meets the damage.
        await CliRun.AssertAuditAsync(machines[1].Url);
        await CliRun.Of(["audit", machines[1].Data]);
        await Rot.UntilStatusSaysAsync(
            machines.Server, @"acceptor 2: .*7 (votes )?damaged, mended", @"acceptor 3: .*3 (votes )?damaged, mended");

        await CliRun.AssertAuditAsync(machines[1].Data);
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task A_single_server_becomes_three_machines_whose_directories_each_stand_for_the_whole_store()
    {
        using var scratch = new Scratch();
        await using var machines = ProcessCluster.OfNodes(scratch.Root);
        await using (var server = await ServerProcess.StartAsync(scratch.Data))
        {
            await BankImport.CreateLedgerAsync(server.Url);
            await Ok($"account open ada --asset EUR/2 --metadata name=Lovelace --ledger bank --server {server.Url}".Split(' '));
            Assert.Equal(0, await server.StopAsync());
        }

        await Ok(["backup", "--data", scratch.Data, "-o", scratch["backup"], "--key-kept-elsewhere"]);
        File.Copy(Path.Combine(scratch.Data, SigningKeyFile.Name), machines.Key);
        await Task.WhenAll(
            Enumerable.Range(1, 3).Select(n => Ok(["restore", scratch["backup"], "--replace", "--nothing-lost", .. machines[n].Options])));
        await machines.RecoverAsync();

        Assert.Contains("Lovelace", (await RunAsync(machines, "account show ada --ledger bank")).Out, StringComparison.Ordinal);
        await RunAsync(machines, "erase account ada --ledger bank");
        await CliRun.AssertAuditAsync(machines[2].Data);
        await Ok(["backup", "--data", machines[3].Data, "-o", scratch["second"], "--key-kept-elsewhere"]);
        Assert.Equal((true, false), (HasName("backup"), HasName("second")));

        await FollowedSiloTests.CopyAsync(scratch, machines[1].Url, "http://127.0.0.1:" + Ports.Free());

        bool HasName(string folder) => Directory.GetFiles(scratch[folder], "*.blocks", SearchOption.AllDirectories)
            .Any(file => File.ReadAllText(file).Contains("Lovelace", StringComparison.Ordinal));

        var key = await Ok(["key", "create", "shop", "--may", "read", "--data", machines[1].Data, "--json"]);
        Assert.Contains("shop", (await Ok(["key", "list", "--data", machines[3].Data])).Out, StringComparison.Ordinal);
        await Eventually.ReadAsync(() => CliRun.Of(["ledger", "list", "--server", machines[2].Url]), run => run.Code == ExitCode.Refused);

        await Ok(["ledger", "list", "--server", machines[2].Url, "--api-key", key.Json.GetProperty("secret").GetString()!]);

        // Even the last machine stops cleanly, although no majority is left to record that it leaves.
        foreach (var number in new[] { 1, 2, 3 })
        {
            Assert.Equal(0, await machines[number].Process.StopAsync());
        }
    }

    [TheoryIf(Has.Linux)]
    [Trait("Tier", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restored_nodes_admit_nobody_until_they_have_a_key(bool usesFirstKey)
    {
        const string First = "synod_first";
        string[] firstKey = ["--first-key", Engine.Access.AccessKey.HashOf(First)];
        using var scratch = new Scratch();
        await using var nodes = ProcessCluster.OfNodes(scratch.Root);
        await using (await ServerProcess.StartAsync(scratch.Data, firstKey))
        {
            await Ok(["backup", "--data", scratch.Data, "-o", scratch["backup"], "--key-kept-elsewhere"]);
        }

        File.Copy(Path.Combine(scratch.Data, SigningKeyFile.Name), nodes.Key);
        await Task.WhenAll(nodes.Members.Select(node => Ok(["restore", scratch["backup"], "--replace", "--after-loss", .. node.Options])));
        nodes.Options = usesFirstKey ? firstKey : [];
        await nodes.RecoverAsync();

        foreach (var node in nodes.Members)
        {
            var refused = await CliRun.Of(["ledger", "list", "--server", node.Url]);
            Assert.Contains("requires an API key", refused.Error, StringComparison.Ordinal);
        }

        var key = usesFirstKey
            ? First
            : (await Ok(["key", "create", "ops", "--may", "administer", "--data", nodes[1].Data, "--json"])).Json.GetProperty("secret")
                .GetString()!;
        await Eventually.ReadAsync(
            () => CliRun.Of(["ledger", "list", "--server", nodes[2].Url, "--api-key", key]), run => run.Code == ExitCode.Ok);
    }

    [Theory]
    [InlineData("serve --machines 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3", "--machines needs --key")]
    [InlineData("serve --machines 127.0.0.1:1,127.0.0.1:2 --key k", "3, 5 or 7 nodes")]
    [InlineData("serve --machines 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 --key k", "--machine-port")]
    [InlineData("serve --machines 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 --key k --acceptors 3", "--acceptors cannot be combined")]
    [InlineData("serve --machines 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 --key k --failover-after 0,5", "from 0.1 to 5 seconds, such as")]
    [InlineData("serve --machines 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 --key k --failover-after 500", "from 0.1 to 5 seconds")]
    [InlineData("serve --machines 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 --key k --sleep-after 1m", "--sleep-after cannot be combined")]
    [InlineData("serve --failover-after 1", "--failover-after needs --machines")]
    [InlineData("serve --silo-port 1", "--silo-port needs --machines")]
    [InlineData("restore folder --machines 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 --data d --key k", "--machines needs --replace")]
    public async Task Options_that_cannot_be_meant_are_refused(string line, string why)
    {
        var run = await CliRun.Of(line);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(why, run.Error, StringComparison.Ordinal);
    }

    private static int PaidBy(ServerProcess app) => int.Parse(app.Output.Split("Paid ")[^1].Split('\n')[0], CultureInfo.InvariantCulture);

    // One payment over HTTP, and some through a gateway.
    private static async Task PayAsync(ProcessCluster machines, ServerProcess app, string id)
    {
        await RunAsync(machines, $"transfer --debit world --credit till --amount 0.01 --id {id} --ledger bank --timeout 200");
        for (var goal = PaidBy(app) + 3; PaidBy(app) < goal;)
        {
            await app.HearAsync("Paid");
        }
    }

    private static Task<CliRun> RunAsync(ProcessCluster machines, string line) => Ok([.. line.Split(' '), "--server", machines.Server]);

    private static async Task<CliRun> Ok(string[] arguments)
    {
        var run = await CliRun.Of(arguments);
        Assert.True(run.Code == ExitCode.Ok, run.Out + run.Error);
        return run;
    }
}
