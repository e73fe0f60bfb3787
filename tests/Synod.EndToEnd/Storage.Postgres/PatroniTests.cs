using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using Npgsql;
using Synod.Cli;
using Synod.Drill;
using Xunit.Abstractions;

namespace Synod.Storage.Postgres.Tests;

/// <summary>Two silos on a real Patroni. Delays are printed, and never asserted.</summary>
[Collection(nameof(ProcessCluster))]
[Trait("Tier", "Long")]
public sealed class PatroniTests(ITestOutputHelper output) : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private string _store = "";
    private Uri[] _urls = [];

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    [TheoryIf(Has.Patroni)]
    [InlineData("hosts")]
    [InlineData("haproxy")]
    public async Task Routine_work_and_a_killed_primary_need_no_operator(string route)
    {
        var log = new FaultLog("patroni-" + route);
        await using var cluster = new PatroniCluster(log);
        await cluster.StartAsync();
        _store = $"postgres://synod@{(route == "hosts" ? cluster.Hosts : await cluster.StartProxyAsync())}/books";
        await using var silos = ProcessCluster.OfSilos(_scratch.Root, 2, _store);
        (silos.Options, silos.Log) = (["--store-failover", "lossless"], (silo, line) => log.Note(line, silo.Name));
        _urls = [new(silos[1].Url), new(silos[2].Url)];
        await silos[1].StartAsync();
        await silos[2].StartAsync();
        using var clients = new RecordedClients(_urls, failed: error => log.Note(error.Message));
        await CreateLedgersAsync(clients);
        clients.Start();
        await SettleAsync("warm-up");

        var (former, primary) = (await cluster.FindAsync("primary"), await cluster.FindAsync("sync"));
        await InterruptAsync(() => former.OrderAsync("switchover", new { leader = former.Name, candidate = primary.Name }));
        await SettleAsync("switchover");

        foreach (var standby in cluster.Members.Where(member => member != primary))
        {
            await standby.OrderAsync("restart", new { });
            await SettleAsync("restart of a standby");
        }

        await InterruptAsync(() => primary.OrderAsync("restart", new { }));
        await SettleAsync("restart of the primary");

        await InterruptAsync(primary.KillAsync);
        await primary.StartAsync();
        await SettleAsync("killed primary, and its return");

        await clients.EndAsync(default);
        var history = clients.Check();
        output.WriteLine(history.Text);
        Assert.True(history.IsLinearizable && clients.ServerErrors == 0, history.Text);
        await RunAsync("audit", "");
        if (route == "hosts")
        {
            await ColdStartAsync(cluster, silos);
        }

        async Task SettleAsync(string phase)
        {
            await cluster.UntilWholeAsync();
            await clients.MoreAsync(20);
            output.WriteLine($"{phase}: {clients.Waits.Take()}");
        }
    }

    // Patroni starts every server as a standby and promotes one, and no running silo can vouch for it.
    private async Task ColdStartAsync(PatroniCluster cluster, ProcessCluster silos)
    {
        await RestartAllAsync(beforeStop: "select");
        var waited = Stopwatch.StartNew();
        await Task.WhenAll(silos[1].StartAsync(), silos[2].StartAsync());
        await Task.WhenAll(_urls.Select(PayAsync));
        output.WriteLine($"Both silos paid {waited.Elapsed.TotalSeconds:0.0} s after their cold start.");

        // Takes away the last commit of one silo.
        await RestartAllAsync("update synod.writer set number = number - 1 where written = (select max(written) from synod.writer)");
        var refusals = await Task.WhenAll(Enumerable.Range(1, 2).Select(silo => Record.ExceptionAsync(() => silos[silo].StartAsync())));
        Assert.All(refusals, refusal => Assert.Contains("it was set back", refusal?.Message, StringComparison.Ordinal));

        async Task RestartAllAsync(string beforeStop)
        {
            await Task.WhenAll(silos[1].Process.StopAsync(), silos[2].Process.StopAsync());
            await (await cluster.FindAsync("primary")).Server.RunAsync("psql", "-c", beforeStop);
            await Task.WhenAll(cluster.Members.Select(member => member.StopAsync()));
            await Task.WhenAll(cluster.Members.Select(member => member.StartAsync()));
            await cluster.UntilWholeAsync();
        }
    }

    private async Task InterruptAsync(Func<Task> interrupt)
    {
        var before = await Eventually.ReadAsync(TryCommitAsync, primary => primary is not null);
        await Task.WhenAll(interrupt(), ResumeAsync());

        async Task ResumeAsync()
        {
            await Eventually.ReadAsync(TryCommitAsync, primary => primary is not null && primary != before);
            var waited = Stopwatch.StartNew();
            await Task.WhenAll(_urls.Select(PayAsync));
            output.WriteLine($"Both silos paid {waited.Elapsed.TotalSeconds:0.0} s after the address could commit again.");
        }
    }

    // Commits at the silos' address, and returns the start time of that server; null after a failure.
    private async Task<string?> TryCommitAsync()
    {
        try
        {
            await using var source = NpgsqlDataSource.Create($"{PostgresUrl.Parse(_store).Settings};Pooling=false;Command Timeout=0");
            await using var write = source.CreateCommand("select pg_postmaster_start_time()::text, lo_create(0)");
            return (string?)await write.ExecuteScalarAsync();
        }
        catch (NpgsqlException)
        {
            return null;
        }
    }

    private async Task CreateLedgersAsync(RecordedClients clients)
    {
        await SendAsync(() => _http.PutAsJsonAsync($"{_urls[0]}v1/ledgers/{clients.Ledger}", new { shards = clients.Shards }));
        var accounts = "cash shop".Split(' ').Select(id => new { id, asset = "EUR/2", overdraft = "unlimited" });
        await SendAsync(() => _http.PutAsync(_urls[0] + "v1/ledgers/bank", null));
        await SendAsync(() => _http.PostAsJsonAsync(_urls[0] + "v1/ledgers/bank/accounts", accounts));
    }

    private Task PayAsync(Uri silo)
    {
        var payment = new { id = $"{Guid.NewGuid()}", transfers = new[] { new { debit = "cash", credit = "shop", amount = "1" } } };
        return SendAsync(() => _http.PostAsJsonAsync(silo + "v1/ledgers/bank/transactions", payment));
    }

    private async Task RunAsync(string command, string words)
    {
        var run = await CliRun.Of($"{command} --store {_store}");
        Assert.True(run.Code == ExitCode.Ok && run.Out.Contains(words, StringComparison.Ordinal), $"{run}");
    }

    // Repeats a request while its silo is unavailable.
    private static Task SendAsync(Func<Task<HttpResponseMessage>> request) => Eventually.TrueAsync(async () =>
    {
        try
        {
            (await request()).EnsureSuccessStatusCode().Dispose();
            return true;
        }
        catch (HttpRequestException e) when (e.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout)
        {
            return false;
        }
    });
}
