using System.Diagnostics;
using Synod.Azurite;
using Synod.Cli;
using Synod.Scenarios;

namespace Synod.Silo.Tests;

/// <summary>The start and the end of a silo that a platform supervises.</summary>
public sealed class ReplicaTests
{
    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_replica_serves_until_its_successor_has_read_the_shards()
    {
        using var scratch = new Scratch();
        var azurite = await SharedAzurite.NewTablesAsync();
        await using var proxy = new TablesProxy(azurite.Endpoint);
        var (asked, released) = (new TaskCompletionSource(), new TaskCompletionSource());
        proxy.Hold = target => target.Contains("_slot_bank_", StringComparison.Ordinal) ? HoldAsync() : Task.CompletedTask;
        string[] ports = [Ports.Free(), Ports.Free()];
        await using var first = await StartAsync(azurite.ConnectionString, ports[0]);
        await using var payers = await Payers.StartAsync(first.Url);

        var starting = StartAsync(await proxy.StartAsync(azurite.ConnectionString), ports[1]);
        await Task.WhenAny(asked.Task, starting);
        await payers.GoOnAsync();
        await payers.StopAsync();
        var (isOpen, hasEnded) = (Ports.IsOpen(ports[1]), first.HasEnded);
        released.SetResult();
        await using var second = await starting;

        Assert.Equal((false, false), (isOpen, hasEnded));
        await first.EndAsync();
        await payers.AssertAllPaidAsync(second.Url);

        Task HoldAsync()
        {
            asked.TrySetResult();
            return released.Task;
        }

        Task<ServerProcess> StartAsync(string store, string port) => ServerProcess.StartProgramAsync(
            "Synod.Silo.dll", "Listening on ", "--store", store, "--key", scratch["signing.key"], "--data", scratch[port], "--urls",
            "http://127.0.0.1:0", "--advertise", "127.0.0.1:" + ports[0], "--silo-port", port, "--gateway-port", Ports.Free());
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task A_second_replica_waits_for_the_exclusive_index_until_the_first_is_killed()
    {
        using var scratch = new Scratch();
        var azurite = await SharedAzurite.NewTablesAsync();
        var command = ExclusiveCommand(azurite, scratch);
        await using var first = await ServerProcess.StartProgramAsync("Synod.Silo.dll", "Listening on ", command);
        await using var payers = await Payers.StartAsync(first.Url);
        await using var second = await ServerProcess.StartProgramAsync("Synod.Silo.dll", "Waiting for another process to release", command);
        await payers.GoOnAsync();
        Assert.Equal(["index.db", "index.db-wal"], Directory.GetFiles(scratch.Data, "index.db*").Select(Path.GetFileName).Order());

        await first.KillAsync();

        Assert.Equal(ExitCode.Ok, (await CliRun.Of($"health --wait 240 --server {first.Url}")).Code);
        await payers.StopAsync();
        await payers.AssertAllPaidAsync(first.Url);
    }

    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    public async Task An_IO_error_of_an_exclusive_index_ends_the_process_at_once()
    {
        using var scratch = new Scratch();
        var azurite = await SharedAzurite.NewTablesAsync();
        var program = ServerProcess.Program("Synod.Silo.dll", ExclusiveCommand(azurite, scratch));

        // A limit on the size of files makes writes fail. So .NET must not map its code through a file.
        const string Shell = "trap '' XFSZ; echo $$; DOTNET_EnableWriteXorExecute=0 exec \"$0\" \"$@\"";
        await using var silo = ServerProcess.Start(new ProcessStartInfo("bash", ["-c", Shell, program.FileName, .. program.ArgumentList]));
        await Eventually.TrueAsync(() => silo.Output.Contains("Listening on ", StringComparison.Ordinal));
        await Tool.RunAsync("prlimit", "--pid", silo.Output.Split('\n')[0], "--fsize=0", "--core=0");

        // The index writes a row for a new shard.
        var url = program.ArgumentList.Single(word => word.StartsWith("http:", StringComparison.Ordinal));
        await CliRun.Of($"ledger create bank --server {url}".Split(' '), retry: new Client.RetryPolicy { MaxAttempts = 1 });

        Assert.NotEqual(0, await silo.EndAsync().WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Contains("it may have lost its lock", silo.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exclusive_index_needs_a_directory_without_votes()
    {
        using var closed = new ClosedPort();
        var options = new SiloOptions([closed.Tables], "signing.key", "http://127.0.0.1:0") { HasExclusiveIndex = true };
        Assert.StartsWith("--exclusive-index needs --data", await RefusalOfAsync(options), StringComparison.Ordinal);

        options = options with { Stores = [], Machines = Synod.Silo.NodeList.Parse(new Uri(closed.Url).Authority) };
        Assert.StartsWith("--exclusive-index cannot be combined with --machines", await RefusalOfAsync(options), StringComparison.Ordinal);

        static async Task<string> RefusalOfAsync(SiloOptions options) =>
            (await Assert.ThrowsAsync<SiloStartException>(() => SynodSilo.StartAsync(options, TextWriter.Null, default))).Message;
    }

    [Theory]
    [InlineData("0", ExitCode.Unavailable, "does not answer")]
    [InlineData("1", ExitCode.Unavailable, "does not answer")]
    [InlineData("1.5", ExitCode.Usage, "Use 0 to 604800 seconds")]
    [InlineData("604801", ExitCode.Usage, "Use 0 to 604800 seconds")]
    [Trait("Tier", "Thorough")]
    public async Task A_wait_for_health_has_a_limit(string seconds, ExitCode code, string message)
    {
        using var closed = new ClosedPort();
        var run = await CliRun.Of($"health --wait {seconds} --server {closed.Url}");
        Assert.Equal(code, run.Code);
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [TheoryIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_silo_whose_tables_are_gone_ends_within_thirty_seconds_of_SIGTERM(bool hasHome)
    {
        using var scratch = new Scratch();
        await using var silo = await StartAndLoseTablesAsync();

        Assert.Equal(0, await silo.StopAsync().WaitAsync(TimeSpan.FromSeconds(30)));

        // Without a home, the silo gives up each write to the list of silos, so it may be done in time.
        Assert.Matches(hasHome ? "could not leave the cluster in time" : "could not leave the cluster in time|Stopped", silo.Output);

        async Task<SiloProcess> StartAndLoseTablesAsync()
        {
            await using var azurite = await AzuriteServer.StartAsync();
            if (hasHome)
            {
                await HomeStore.CreateAsync([azurite.ConnectionString], scratch["signing.key"]);
            }

            var started = await SiloProcess.StartAsync(azurite.ConnectionString, scratch["signing.key"], "--data", scratch.Data);
            await BankImport.CreateLedgerAsync(started.Url);
            return started;
        }
    }

    private static string[] ExclusiveCommand(EmulatedAccount azurite, Scratch scratch) =>
    [
        "--store", azurite.ConnectionString, "--key", scratch["signing.key"], "--data", scratch.Data, "--exclusive-index", "--alone",
        "--advertise", "127.0.0.1", "--urls", "http://127.0.0.1:" + Ports.Free(), "--silo-port", Ports.Free(),
        "--gateway-port", Ports.Free(),
    ];
}
