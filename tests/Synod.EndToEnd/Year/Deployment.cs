using Synod.Cli;

namespace Synod.Scenarios.Year;

/// <summary>Three silo processes and a read replica. The silos reach Azurite through proxies that delay and throttle.</summary>
internal sealed class Deployment(DateTimeOffset start) : Setting
{
    private readonly List<(string Name, ServerProcess Process)> _started = [];
    private ClusterMachine[] _silos = [];
    private int _requests;

    public Storage Tables { get; private set; } = null!;

    public Storage Blobs { get; private set; } = null!;

    public string KeyFile => Cluster.Key;

    public string BackupFolder => Scratch["backup"];

    public string ReplicaFolder => Scratch["replica"];

    /// <summary>The time of day in all processes.</summary>
    public DateTimeOffset Now => Clock.GetUtcNow();

    /// <summary>The output of all processes, also of the killed ones.</summary>
    public string Logs => string.Concat(_started.Select(one => $"--- {one.Name}\n{one.Process.Output}"));

    private string ReplicaUrl { get; } = "http://127.0.0.1:" + Ports.Free();

    private ProcessCluster Cluster => field ??= ProcessCluster.OfSilos(Scratch.Root, size: 3);

    private WallClock Clock => field ??= new(Scratch["clock"]);

    public override async Task InitializeAsync()
    {
        Clock.Set(start);
        (Tables, Blobs) = (await ProxyAsync(await TableServer.StartAsync()), await ProxyAsync(await TableServer.StartForIndexAsync()));
        await TypeAsync("signing-key", "create", KeyFile);
        Cluster.Launcher = _ => Clock.Launcher;
        Cluster.Options = ["--index-blobs", Blobs.Proxied, "--sleep-after", "2s", "--failover-after", "5", "--private-webhooks"];
        _silos = [.. Cluster.Members];
        await Task.WhenAll(_silos.Select(StartAsync));
        await UntilWholeAsync();
    }

    /// <summary>Starts the replica. It follows one silo, and so loses its source when that one is killed.</summary>
    public async Task FollowAsync()
    {
        var keys = Scratch.Write("service.keys", await new Bank(this, "synod", null).TextAsync("key/history"));
        await StartServerAsync("replica", "--urls", ReplicaUrl, "--follow", _silos[0].Url, "--trust", keys);
    }

    /// <summary>Wakes a ledger, and returns the name of the silo that leads it.</summary>
    public async Task<string> FindLeaderAsync(string ledger)
    {
        var status = await Eventually.ReadAsync(
            async () =>
            {
                await new Bank(this, ledger, null).GetAsync("").Is(200);
                return await StatusAsync();
            },
            status => LeaderIn(status) is not null);
        return LeaderIn(status)!.Name;

        ClusterMachine? LeaderIn(Answer status) => _silos.SingleOrDefault(silo =>
            status.At("shards.*.ledger").Zip(status.At("shards.*.leader")).Contains((ledger, "127.0.0.1:" + silo.SiloPort)));
    }

    /// <summary>Kills a silo, and deletes its disk.</summary>
    public async Task KillAsync(string silo)
    {
        await ProcessOf(silo).KillAsync();
        Directory.Delete(Scratch[silo], recursive: true);
    }

    public Task RestartAsync(string silo) => StartAsync(_silos.Single(one => one.Name == silo));

    /// <summary>Moves all clocks hours ahead, and waits until timers have woken some ledgers. Ledger time does not follow yet.</summary>
    public Task MoveClocksAsync(DateTimeOffset time, params string[] due)
    {
        Clock.Set(time);
        return UntilAwakeAsync(due);
    }

    /// <summary>Waits, without a call to them, until these ledgers have leaders, and all leaders have seen the clocks move.</summary>
    public Task UntilAwakeAsync(string[] ledgers) => Eventually.ReadAsync(
        async () =>
        {
            var status = await StatusAsync();
            var notBehind = status.At("shards.*.ledger").Zip(status.At("shards.*.secondsAhead"))
                .Where(shard => !long.TryParse(shard.Second, out var seconds) || seconds >= -3_600);
            return string.Join(' ', ledgers.Except(status.At("shards.*.ledger")).Select(ledger => $"{ledger} sleeps.")
                .Concat(notBehind.Select(shard => $"{shard.First} has secondsAhead {shard.Second}.")));
        },
        problems => problems.Length == 0,
        $"the leaders to reach {Now:s}");

    public Task AcceptClockAsync() => SendAsync(new Request("POST", "/v1/clock/accept")).Is(200);

    public Task<Answer> StatusAsync() => SendAsync(new Request("GET", "/v1/status")).Is(200);

    /// <summary>Waits until all silos are ready, and none stands by after its start. Leaders stay where they are from then on.</summary>
    public async Task UntilWholeAsync()
    {
        await Eventually.ReadAsync(StatusAsync, IsWhole);
        foreach (var silo in _silos)
        {
            await Eventually.ReadAsync(() => SendAsync(silo.Url, new Request("GET", "/health/whole"), null), whole => whole.Status == 200);
        }
    }

    /// <summary>Waits until every silo reports, and none has one of these ledgers open.</summary>
    public Task UntilAsleepAsync(IEnumerable<string> ledgers) =>
        Eventually.ReadAsync(StatusAsync, status => IsWhole(status) && !status.At("shards.*.ledger").Intersect(ledgers).Any());

    /// <summary>Waits until a sweep has woken every ledger for a signing key.</summary>
    public Task UntilSweptAsync(string key) =>
        Eventually.ReadAsync(StatusAsync, status => status.Json.TryGetProperty("sleep", out _) && status["sleep.sweptKey"] == key);

    public Task<SleepRows> ReadSleepRowsAsync() => SleepRows.ReadAsync(Tables.Server);

    public Task<Answer> ReadReplicaAsync(string path) => SendAsync(ReplicaUrl, new Request("GET", path), null);

    public Task<CliRun> EditKeysAsync(params string[] words) => TypeAsync(["signing-key", .. words, "--key", KeyFile, "--json"]);

    /// <summary>Runs a backup, and returns the keys of each of its reads.</summary>
    public async Task<string[]> BackUpAsync()
    {
        if (Tables.Server is TablesOnPostgres postgres)
        {
            return await postgres.RecordAsync(RunAsync);
        }

        await using var proxy = new TablesProxy(((TablesOnAzurite)Tables.Server).Endpoint);
        await RunAsync(await proxy.StartAsync(Tables.Direct));
        return [.. proxy.Reads.Select(read => Uri.UnescapeDataString(read))];

        Task RunAsync(string store) => TypeOnClockAsync("backup", "--store", store, "-o", BackupFolder, "--key-kept-elsewhere");
    }

    public Task AuditAsync() => TypeAsync("audit", "--store", Tables.Direct);

    /// <summary>Kills the silos and stops the replica. None of them may have ended by itself.</summary>
    public async Task LoseAsync()
    {
        Assert.Equal(0, await ProcessOf("replica").StopAsync());
        Assert.DoesNotContain(_silos, silo => ProcessOf(silo.Name).HasEnded);
        await Task.WhenAll(_silos.Select(silo => ProcessOf(silo.Name).KillAsync()));
    }

    /// <summary>Restores the whole backup as a test copy, and sends all requests to a server on that copy during a check.</summary>
    public async Task DrillAsync(Func<Task> check)
    {
        var copy = Cluster.Add();
        _silos = [copy];
        await TypeOnClockAsync("restore", BackupFolder, "--data", Scratch[copy.Name], "--acceptors", "1");
        await StartServerAsync(copy.Name, "--urls", copy.Url);
        await check();
        await KillAsync(copy.Name);
    }

    /// <summary>Restores the backup into new tables.</summary>
    public async Task RestoreAsync(DateTimeOffset until)
    {
        Tables = await ProxyAsync(await TableServer.StartAsync());
        await TypeOnClockAsync(
            "restore", BackupFolder, "--replace", "--after-loss", "--until", $"{until:s}Z", "--store", Tables.Direct, "--key", KeyFile);
    }

    /// <summary>Starts one silo on the restored tables and on the old blobs.</summary>
    public Task StartRestoredAsync()
    {
        _silos = [Cluster.Add()];
        return StartAsync(_silos[0]);
    }

    /// <summary>Sends to the silos in turn. Like any client, it repeats a request after 503, 504 or a lost connection.</summary>
    internal override async Task<Answer> SendAsync(Request request) =>
        (await Eventually.ReadAsync(() => TrySendAsync(request), answer => answer is { Status: not (503 or 504) }, $"{request}"))!;

    // The scenarios check traffic against the API's document. Bulk requests would spend most of this test's time on that.
    private protected override bool IsOutsideTheApi(Answer answer) => true;

    private async Task<Answer?> TrySendAsync(Request request)
    {
        try
        {
            return await SendAsync(_silos[Interlocked.Increment(ref _requests) % _silos.Length].Url, request, null);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    // A backup asks for the change rows since its last run, so it needs the silos' time.
    private async Task TypeOnClockAsync(params string[] command)
    {
        using var output = new StringWriter();
        var host = new CliHost { Out = output, Error = output, Clock = Clock, Environment = _ => null };
        var code = (ExitCode)await SynodCli.RunAsync(command, host);
        Assert.True(code == ExitCode.Ok, $"The {command[0]} of {Now:s} has ended with {code}: {output}");
    }

    private bool IsWhole(Answer status) => status.At("processes.*.status").SequenceEqual(_silos.Select(_ => "ready"));

    private ServerProcess ProcessOf(string name) => _started.Last(one => one.Name == name).Process;

    private async Task<Storage> ProxyAsync(TableServer server)
    {
        AtTheEnd(server.DisposeAsync);
        if (server is not TablesOnAzurite azurite)
        {
            return new Storage(server, server.ConnectionString);
        }

        var proxy = new TablesProxy(azurite.Endpoint);
        AtTheEnd(proxy.DisposeAsync);
        return new Storage(server, await proxy.StartAsync(azurite.ConnectionString));
    }

    private async Task StartAsync(ClusterMachine silo)
    {
        Cluster.Stores = [Tables.Proxied];
        await silo.LaunchAsync();
        await KeepAsync(silo.Name, silo.Process);
    }

    private Task StartServerAsync(string name, params string[] options) => KeepAsync(
        name, ServerProcess.Start(ServerProcess.Through(Clock.Launcher, "Synod.Server.dll", ["--data", Scratch[name], .. options])));

    private async Task KeepAsync(string name, ServerProcess process)
    {
        AtTheEnd(process.DisposeAsync);
        _started.Add((name, process));
        await process.Heard;
    }

    /// <summary>A server, and the connection that the silos use.</summary>
    internal sealed record Storage(TableServer Server, string Proxied)
    {
        public string Direct => Server.ConnectionString;
    }
}
