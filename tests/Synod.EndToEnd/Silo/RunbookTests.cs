using Microsoft.Data.Sqlite;
using Synod.Cli;
using Synod.Hosting;
using Synod.Storage.AzureTables;
using Xunit.Abstractions;

namespace Synod.Silo.Tests;

/// <summary>The first section of docs/operate/monitoring.md, line by line, on real processes.</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Thorough")]
public sealed class RunbookTests(ITestOutputHelper output) : IDisposable
{
    private const string Survives = "would survive the loss of one more copy";

    private const string File = "A file or a disk is lost";
    private const string DataDisk = "The disk of the data directory is lost";
    private const string Machine = "A node is lost";
    private const string Account = "A storage account is lost";
    private const string Home = "The first storage account is lost";
    private const string Majority = "Too many copies are lost";

    // Typed by FollowerTests of the terminal, which have a follower to promote.
    private const string Site = "A whole site is gone";

    private readonly Scratch _scratch = new();

    // A store with a key log and a sealed ledger takes the same steps, and some more.
    public static TheoryData<bool> Stores => Effort.IsFull ? [false, true] : [true];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void Every_part_has_its_test() => Assert.Equal(
        [DamagedLedgerTests.Heading, File, DataDisk, Machine, Account, Home, Majority, Site],
        Runbook.SectionsOf("runbooks.md").Where(section => section.Lines.Length > 0).Select(section => section.Heading));

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public Task A_lost_disk_is_replaced_and_so_is_that_of_the_data_directory() => ReplaceDisksAsync(hasKeyLog: false);

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public Task So_are_the_disks_of_a_store_with_a_key_log() => ReplaceDisksAsync(hasKeyLog: true);

    [TheoryIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Stores))]
    public async Task A_dead_machine_is_replaced_by_a_new_one_and_a_wiped_one_by_itself(bool hasKeyLog)
    {
        await using var machines = ProcessCluster.OfNodes(_scratch.Root);
        await machines[1].StartAsync("Waiting for all nodes");
        await machines.RecoverAsync();
        await using var payers = await Payers.StartAsync(machines.Server);
        await SealALedgerAsync(hasKeyLog, machines.Server);
        await machines[2].KillAsync();
        await payers.GoOnAsync();

        var address = Loopback.Draw(1)[0];
        await using var runbook = Open(Machine);
        (runbook.Places["a.lan,b.lan,c.lan"], runbook.Places["d.lan"]) = (machines[1].Options[1], $"{address}:21281");
        await runbook.ServeAsync(PortsOf($"{address}"));
        await runbook.TypeAsync();
        await runbook.EndAsync($"{Survives}: 3 of 3");

        // Acceptors 3 and 4 are the majority, and machine 1 has lost its disk.
        await machines[1].DestroyAsync();
        await payers.GoOnAsync();
        await machines[1].StartAsync();
        Assert.Contains("5  ready", Squeezed(await OkAsync($"acceptors replace 1 --data {machines[3].Data}")), StringComparison.Ordinal);
        await payers.GoOnAsync();
        await payers.StopAsync();
        await payers.AssertAllPaidAsync(machines[1].Url);
        await CliRun.AssertAuditAsync(machines[1].Data);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task One_machine_becomes_three_and_one_again_under_load()
    {
        var hosts = Loopback.Draw(3).Select(address => $"{address}").ToArray();
        var urls = hosts.Select(host => $"http://{host}:21280").ToArray();
        await using var single = await ServerProcess.StartAsync(_scratch.Data, "--urls", urls[0]);
        await using var payers = await Payers.StartAsync(urls[0], shards: 2, clients: 4);
        await payers.GoOnAsync();

        await using var runbook = Open("Convert a server to a cluster and back", page: "acceptors.md");
        (runbook.Places["a.lan"], runbook.Places["b.lan"], runbook.Places["c.lan"]) =
            ($"{hosts[0]}:21281", $"{hosts[1]}:21281", $"{hosts[2]}:21281");
        System.IO.File.Copy(Path.Combine(_scratch.Data, "signing.key"), _scratch["signing.key"]);
        Assert.Equal(0, await single.StopAsync());
        await runbook.ServeAsync(PortsOf(hosts[0]));
        await NoteAsync("the restart with --machines");
        var others = new List<ServerProcess>();
        foreach (var host in hosts[1..])
        {
            runbook.Places["./data"] = _scratch[host];
            others.Add(await runbook.ServeAsync(PortsOf(host)));
        }

        await NoteAsync("two more machines start");
        (runbook.Places["./data"], runbook.Environment["SYNOD_SERVER"]) = (_scratch.Data, urls[0]);
        Assert.Contains($"{Survives}: 3 of 3", await runbook.TypeAsync(), StringComparison.Ordinal);
        await NoteAsync("add");
        await CliRun.AssertAuditAsync(_scratch[hosts[1]]);
        await runbook.TypeAsync();
        await NoteAsync("remove");
        foreach (var other in others)
        {
            Assert.Equal(0, await other.StopAsync());
        }

        await NoteAsync("two machines stop");
        await runbook.EndAsync("has one copy");
        await payers.StopAsync();
        await payers.AssertAllPaidAsync(urls[0]);
        await CliRun.AssertAuditAsync(_scratch.Data);

        async Task NoteAsync(string step) => output.WriteLine($"{step}: longest wait {(await payers.GoOnAsync()).TotalSeconds:0.00} s");
    }

    [TheoryIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Stores))]
    public async Task A_lost_account_is_replaced_under_two_silos_and_so_is_the_first_one(bool hasKeyLog)
    {
        var accounts = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => TableServer.StartOwnAsync()));
        var running = accounts.ToList();
        try
        {
            var (a, b, c) = (accounts[0].ConnectionString, accounts[1].ConnectionString, accounts[2].ConnectionString);
            using var signer = PemCheckpointSigner.Create(_scratch["signing.key"]);
            await HomeStore.OpenAsync(new AzureBackend(), [a, b, c], _ => signer, TimeProvider.System);
            await using var one = await SiloProcess.StartAsync(a, _scratch["signing.key"], "--store", b, "--store", c);
            await using var two = await SiloProcess.StartAsync(c, _scratch["signing.key"], "--store", a, "--store", b);
            await using var payers = await Payers.StartAsync($"{one.Url},{two.Url}", shards: 2, clients: 1);
            await SealALedgerAsync(hasKeyLog, one.Url);
            await LoseAsync(accounts[1]);
            await payers.GoOnAsync();

            await using var first = Open(Account, one.Url, accounts: accounts);
            Assert.DoesNotContain("AccountKey", await first.TypeAsync(), StringComparison.Ordinal);
            await first.EndAsync($"{Survives}: 3 of 3");
            await payers.StopAsync();
            await MoveKeysAsync(hasKeyLog, one.Url, $"--store {a} --store {accounts[3].ConnectionString} --store {c}");
            await Task.WhenAll(one.KillAsync(), two.KillAsync());
            await LoseAsync(accounts[0]);

            await using var second = Open(Home, accounts: accounts);
            Assert.Contains("is now the store's home", await second.TypeAsync(), StringComparison.Ordinal);
            var key = second.Environment["SYNOD_API_KEY"] = SecretIn(await second.TypeAsync());
            var server = await second.ServeAsync();
            await second.EndAsync($"{Survives}: 3 of 3");
            await payers.AssertAllPaidAsync(server.Url, key);
        }
        finally
        {
            await Task.WhenAll(running.ToArray().Select(LoseAsync));
        }

        Task LoseAsync(TableServer account)
        {
            running.Remove(account);
            return account.DisposeAsync().AsTask();
        }
    }

    [TheoryIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [MemberData(nameof(Stores))]
    public async Task A_store_without_a_majority_is_restored_from_what_is_left(bool hasKeyLog)
    {
        await using var server = await ServerProcess.StartAsync(_scratch.Data, "--acceptors", "3");
        await using var payers = await Payers.StartAsync(server.Url);
        await SealALedgerAsync(hasKeyLog, server.Url);
        await payers.GoOnAsync();
        await payers.StopAsync();
        await MoveKeysAsync(hasKeyLog, server.Url, $"--data {_scratch.Data}");

        // A payment needs only two acceptors, and a stop does not wait for the third. The one that will be left must have them all.
        await Eventually.TrueAsync(async () => await LastSlotAsync(acceptor: 2) >= await LastSlotAsync(acceptor: 1));
        Assert.Equal(0, await server.StopAsync());
        System.IO.File.Copy(Path.Combine(_scratch.Data, "signing.key"), _scratch["signing.key"]);
        System.IO.File.Delete(Path.Combine(_scratch.Data, "acceptor-1.db"));
        System.IO.File.Delete(Path.Combine(_scratch.Data, "acceptor-3.db"));

        await using var runbook = Open(Majority);
        await runbook.TypeAsync(ExitCode.VerificationFailed);
        await runbook.TypeAsync();
        await runbook.TypeAsync();
        var key = runbook.Environment["SYNOD_API_KEY"] = SecretIn(await runbook.TypeAsync());
        var restored = await runbook.ServeAsync();
        await runbook.EndAsync("has one copy");

        await payers.AssertAllPaidAsync(restored.Url, key);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task Without_a_home_an_account_is_replaced_and_the_store_shrinks_to_the_new_one_under_load()
    {
        await using var a = await TableServer.StartAsync();
        await using var b = await TableServer.StartAsync();
        await using var c = await TableServer.StartAsync();
        await using var d = await TableServer.StartAsync();
        await using var silo = await SiloProcess.StartAsync(
            a.ConnectionString, _scratch["signing.key"], "--store", b.ConnectionString, "--store", c.ConnectionString);
        await using var payers = await Payers.StartAsync(silo.Url, shards: 2, clients: 1);

        await using var runbook = Open(Account, silo.Url, accounts: [a, b, c, d]);
        await runbook.TypeAsync();
        await runbook.EndAsync($"{Survives}: 3 of 3");
        await OkAsync($"acceptors remove 1 3 --store {a.ConnectionString} --store {c.ConnectionString} --store {d.ConnectionString}");
        await payers.GoOnAsync();
        await payers.StopAsync();
        Assert.Equal(0, await silo.StopAsync());

        await using var next = await SiloProcess.StartAsync(d.ConnectionString, _scratch["signing.key"]);
        await payers.AssertAllPaidAsync(next.Url);
        await OkAsync($"audit --store {d.ConnectionString}");
    }

    private async Task ReplaceDisksAsync(bool hasKeyLog)
    {
        await using var server = await ServerProcess.StartAsync(_scratch.Data);
        await SealALedgerAsync(hasKeyLog, server.Url);
        await using var payers = await Payers.StartAsync(server.Url);
        await OkAsync($"acceptors add --at {_scratch["disk2"]} --at {_scratch["disk3/synod"]} --data {_scratch.Data}");
        System.IO.File.Copy(Path.Combine(_scratch.Data, "signing.key"), _scratch["signing.key"]);
        Directory.Move(_scratch["disk2"], _scratch["dead2"]);
        await payers.GoOnAsync();

        await using var first = Open(File, server.Url);
        Assert.Contains("Acceptor 2 of 3 is lost", await first.TypeAsync(), StringComparison.Ordinal);
        await first.TypeAsync();
        await first.EndAsync($"{Survives}: 3 of 3");
        await payers.StopAsync();
        await MoveKeysAsync(hasKeyLog, server.Url, $"--data {_scratch.Data}");
        await server.KillAsync();
        Directory.Delete(_scratch.Data, recursive: true);

        await using var second = Open(DataDisk);
        await second.TypeAsync();
        await second.TypeAsync();
        await second.TypeAsync();
        var key = second.Environment["SYNOD_API_KEY"] = SecretIn(await second.TypeAsync());
        var again = await second.ServeAsync();
        await second.TypeAsync();
        await second.EndAsync($"{Survives}: 3 of 3");
        await payers.AssertAllPaidAsync(again.Url, key);
        await CliRun.AssertAuditAsync(_scratch.Data);
        await again.KillAsync();

        await using var restarted = await ServerProcess.StartAsync(_scratch.Data);
        await payers.AssertAllPaidAsync(restarted.Url, key);
    }

    private static async Task SealALedgerAsync(bool hasKeyLog, string server)
    {
        if (hasKeyLog)
        {
            await OkAsync($"ledger create former --server {server}");
            await OkAsync($"ledger delete former --server {server}");
        }
    }

    // The payers have no key, so this comes after their last payment.
    private static async Task MoveKeysAsync(bool hasKeyLog, string server, string store)
    {
        if (hasKeyLog)
        {
            var upgrade = $"key upgrade --server {server} --api-key {SecretIn(await OkAsync($"key create ops --may administer {store}"))}";
            await Eventually.ReadAsync(() => CliRun.Of(upgrade), run => run.Code == ExitCode.Ok, "a service that has read its first key");
        }
    }

    private static string[] PortsOf(string host) =>
        ["--advertise", host, "--urls", $"http://{host}:21280", "--silo-port", "21282", "--gateway-port", "21283"];

    private static string SecretIn(string printed) =>
        printed.Split('\n').Single(line => line.StartsWith("secret", StringComparison.Ordinal)).Split(' ')[^1];

    private static string Squeezed(string table) => System.Text.RegularExpressions.Regex.Replace(table, "  +", "  ");

    private static async Task<string> OkAsync(string line)
    {
        var run = await CliRun.Of(line);
        Assert.True(run.Code == ExitCode.Ok, run.Out + run.Error);
        return run.Out;
    }

    private async Task<long> LastSlotAsync(int acceptor)
    {
        using var votes = new SqliteConnection($"Data Source={Path.Combine(_scratch.Data, $"acceptor-{acceptor}.db")};Pooling=False");
        await votes.OpenAsync();
        using var command = new SqliteCommand("SELECT coalesce(max(number), 0) FROM slot WHERE ledger = 'bank'", votes);
        return (long)(await command.ExecuteScalarAsync())!;
    }

    private Runbook Open(string heading, string? server = null, string page = "runbooks.md", TableServer[]? accounts = null)
    {
        var runbook = new Runbook(heading, page)
        {
            Places =
            {
                ["./data"] = _scratch.Data,
                ["./backup"] = _scratch["backup"],
                ["./server"] = _scratch["server"],
                ["/disk"] = _scratch["disk"],
                ["/safe/"] = _scratch.Root + "/",
                ["signing.key"] = _scratch["signing.key"],
            },
            Environment = { ["SYNOD_SERVER"] = server ?? "" },
        };
        foreach (var (name, account) in "ABCDE".Zip(accounts ?? []))
        {
            runbook.Places[$"\"${name}\""] = account.ConnectionString;
        }

        return runbook;
    }
}
