using Synod.Cli;

namespace Synod.Silo.Tests;

/// <summary>Silos as the source of a follower (docs/operate/followers.md).</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Thorough")]
public sealed class FollowedSiloTests
{
    [FactIf(Has.Azurite)]
    [Trait("Tier", "Long")]
    [Trait("Store", "Any")]
    public async Task A_silo_on_tables_is_followed_and_ends_at_its_next_start_if_the_follower_was_promoted()
    {
        using var scratch = new Scratch();
        await using var tables = await TableServer.StartAsync();
        var (key, url) = (scratch["signing.key"], "http://127.0.0.1:" + Ports.Free());
        await using var silo = await SiloProcess.StartAsync(tables.ConnectionString, key);
        await CopyAsync(scratch, silo.Url, url);
        Assert.Equal(0, await silo.StopAsync());

        await RunAsync($"promote --after-loss --data {scratch["copy"]} --key {key}");
        await using var promoted = await ServerProcess.StartAsync(scratch["copy"], "--urls", url);

        // The silo waits 3 s for an answer. A server's first answer may take longer, since its code is compiled then.
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        await http.GetStringAsync("/health/key-changes");
        await using var again = await silo.StartAgainAsync();

        Assert.Equal(1, await again.EndAsync());
        Assert.Contains($"The read replica {url} was promoted", again.Output, StringComparison.Ordinal);

        // The way out that the message names.
        await using var other = await TableServer.StartAsync();
        await RunAsync($"backup --store {tables.ConnectionString} -o {scratch["backup"]} --key-kept-elsewhere");
        await RunAsync($"restore {scratch["backup"]} --replace --after-loss --force --store {other.ConnectionString} --key {key}");
        await using var restored = await SiloProcess.StartAsync(other.ConnectionString, key);
        await RunAsync($"account open bob --asset EUR/2 --ledger followed --server {restored.Url}");
        Assert.Equal(
            1, (await RunAsync($"ledger show followed --json --server {restored.Url}")).Json.GetProperty("timelines").GetArrayLength());
    }

    [FactIf(Has.Linux)]
    [Trait("Tier", "Long")]
    public async Task Machines_that_come_back_beside_their_promoted_follower_acknowledge_nothing()
    {
        using var scratch = new Scratch();
        await using var machines = ProcessCluster.OfNodes(scratch.Root);
        var url = "http://127.0.0.1:" + Ports.Free();
        int[] all = [1, 2, 3];
        await (await ServerProcess.StartAsync(scratch.Data)).DisposeAsync();
        await RunAsync($"backup --data {scratch.Data} -o {scratch["backup"]} --key-kept-elsewhere");
        File.Copy(scratch["data/signing.key"], machines.Key);
        await Task.WhenAll(all.Select(n =>
            RunAsync($"restore {scratch["backup"]} --replace --after-loss {string.Join(' ', machines[n].Options)}")));
        await machines.RecoverAsync();
        await CopyAsync(scratch, machines[1].Url, url);
        Assert.Equal(
            1, (await RunAsync($"ledger show followed --json --server {machines.Server}")).Json.GetProperty("timelines").GetArrayLength());
        await Task.WhenAll(all.Select(n => machines[n].KillAsync()));
        await RunAsync($"promote --after-loss --data {scratch["copy"]} --key {machines.Key}");
        await using var promoted = await ServerProcess.StartAsync(scratch["copy"], "--urls", url);
        await RunAsync($"status --server {url}");

        await Task.WhenAll(all.Select(n => machines[n].StartAsync(line: "")));

        // The last machine may be left without a majority that confirms its suspicion.
        await Task.WhenAll(all.Select(n => Eventually.TrueAsync(async () =>
        {
            var late = await CliRun.Of($"account open late{n} --asset EUR/2 --ledger followed --timeout 1 --server {machines[n].Url}");
            Assert.NotEqual(ExitCode.Ok, late.Code);
            return all.Count(one => machines[one].Process.HasEnded) >= 2;
        })));
        Assert.Contains(all, n => machines[n].Process.Output.Contains($"The read replica {url} was promoted", StringComparison.Ordinal));
    }

    /// <summary>Starts a follower, makes a ledger in the source, and waits until the follower has it and the source has noted it.</summary>
    internal static async Task CopyAsync(Scratch scratch, string source, string url)
    {
        await RunAsync($"signing-key history --ledger synod -o {scratch["service.keys"]} --server {source}");
        await using var follower = await ServerProcess.StartAsync(
            scratch["copy"], "--follow", source, "--trust", scratch["service.keys"], "--urls", url);
        await RunAsync($"ledger create followed --shards 2 --server {source}");
        await RunAsync($"account open ada --asset EUR/2 --ledger followed --server {source}");
        await Eventually.ReadAsync(
            () => CliRun.Of($"balances --ledger followed --server {url}"), run => run.Out.Contains("EUR", StringComparison.Ordinal));

        Assert.Contains(url, (await RunAsync($"erase account ada --ledger followed --server {source}")).Out, StringComparison.Ordinal);
    }

    private static async Task<CliRun> RunAsync(string line)
    {
        var run = await CliRun.Of(line);
        Assert.True(run.Code == ExitCode.Ok, run.Out + run.Error);
        return run;
    }
}
