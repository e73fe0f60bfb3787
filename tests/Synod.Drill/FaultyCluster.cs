using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Synod.Client;
using Synod.Hosting;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>The machines of a drill with their clocks and stores. API keys are on, and on silos also sleep.</summary>
internal sealed partial class FaultyCluster : IAsyncDisposable
{
    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly DrillPlan _plan;
    private readonly FaultLog _log;
    private readonly Random _random;

    // The number of the acceptor on each node or account.
    private readonly int[] _acceptors;
    private readonly List<FaultyAccount> _lost = [];
    private volatile ClusterMachine[] _struck = [];

    public FaultyCluster(DrillPlan plan, FaultLog log)
    {
        (_plan, _log, _acceptors) = (plan, log, [.. Enumerable.Range(1, plan.IsNodes ? plan.Size : plan.Accounts)]);
        _random = new Random(plan.Seed);
        Machines = ProcessCluster.OfNodes(_scratch.Root, plan.Size);
        (Machines.Program, Machines[1].Program) = (plan.Program, plan.ProgramBeside);
        Machines.Log = (machine, line) => log.Note(line, machine.Name);
        Machines.Options =
        [
            "--first-key", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ApiKey))), "--private-webhooks",
            "--warn-disk-free", "0", .. plan.IsNodes ? Array.Empty<string>() : ["--sleep-after", "1s", "--acceptors", $"{plan.Accounts}"],
            .. plan.FailoverAfter is { } seconds ? ["--failover-after", seconds] : Array.Empty<string>(),
        ];

        // For FullDisk: with the signal ignored a write past the limit fails, and with W^X off the runtime maps no code through a file.
        Machines.Launcher = machine =>
        [
            .. PrivateNetwork.LauncherOf(machine), "env", "--ignore-signal=XFSZ", "DOTNET_EnableWriteXorExecute=0",
            "DOTNET_TC_CallCountingDelayMs=64", .. plan.WrongClocks.Contains(machine.Number) ? ClockOf(machine).Launcher : [],
        ];
    }

    public DrillPlan Plan => _plan;

    /// <summary>The administrator's key.</summary>
    public string ApiKey { get; } = "synod_" + RandomNumberGenerator.GetHexString(64, lowercase: true);

    public ProcessCluster Machines { get; }

    public List<FaultyAccount> Accounts { get; } = [];

    /// <summary>The machines that a fault has touched since they were last ready.</summary>
    public ClusterMachine[] Struck { get => _struck; set => _struck = value; }

    public IEnumerable<ClusterMachine> Sound => Machines.Members.Except(Struck);

    public Uri[] SoundUrls => [.. Sound.Select(machine => new Uri(machine.Url))];

    public Uri[] Urls => [.. Machines.Members.Select(machine => new Uri(machine.Url))];

    public static WallClock ClockOf(ClusterMachine machine) => new(machine.Data + ".clock");

    /// <summary>The machine that leads a shard while none is demoted, by the rule of docs/internals/orleans.md, "Placement".</summary>
    public ClusterMachine PlaceOf(LedgerName ledger, int shard) => Machines.Members.MaxBy(machine => BinaryPrimitives.ReadUInt64BigEndian(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{machine.Address}:{machine.SiloPort} {ledger}/{shard}"))))!;

    public async Task StartAsync()
    {
        foreach (var machine in Machines.Members)
        {
            ClockOf(machine).SetAhead(TimeSpan.Zero);
            await PrivateNetwork.AddAsync(machine, _plan.IsNodes);
        }

        Accounts.AddRange(_plan.IsNodes ? [] : await Task.WhenAll(_acceptors.Select(_ => FaultyAccount.StartAsync(_plan.Store))));
        Machines.Stores = [.. Accounts.Select(account => account.Connection)];
        PemCheckpointSigner.Create(Machines.Key).Dispose();
        await Task.WhenAll(Machines.Members.Select(machine => machine.StartAsync()));
        await Machines.RecoverAsync("whole");
    }

    /// <summary>Sends one request to a machine; null if that is unavailable, or the outcome is unknown.</summary>
    public async Task<T?> TryAsync<T>(Uri machine, string key, Func<SynodClient, Task<T>> call, TimeSpan? limit = null)
        where T : class
    {
        try
        {
            var once = new RetryPolicy { MaxAttempts = 1, AttemptTime = limit ?? new RetryPolicy().AttemptTime };
            return await call(new SynodClient(_http, new() { Addresses = [machine], ApiKey = key, Retry = once }));
        }
        catch (SynodException error) when (IsOutage(error))
        {
            _log.Note($"  {machine} gives no {typeof(T).Name}: {error.Message}");
            return null;
        }
    }

    /// <summary>The address of a machine that no fault has hit, drawn from the seed.</summary>
    public Uri NextSoundUrl()
    {
        lock (_random)
        {
            return _random.GetItems(SoundUrls, 1)[0];
        }
    }

    /// <summary>The same as the administrator, to any sound machine.</summary>
    public Task<T?> TryAsync<T>(Func<SynodClient, Task<T>> call)
        where T : class => TryAsync(NextSoundUrl(), ApiKey, call);

    /// <summary>Repeats a request until it has a response.</summary>
    public async Task<T> CallAsync<T>(Func<SynodClient, Task<T>> call)
    {
        object? response = null;
        await Pause.UntilAsync(async () => (response = await TryAsync<object>(async client => (await call(client))!)) is not null, default);
        return (T)response!;
    }

    public static bool IsOutage(SynodException error) =>
        error is SynodUnavailableException or SynodOutcomeUnknownException or SynodProblemException { Status: 503 or 504 };

    /// <summary>Reads a route as the administrator; null if that fails.</summary>
    public async Task<string?> TryGetAsync(ClusterMachine machine, string path)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, machine.Url + path);
            request.Headers.Authorization = new("Bearer", ApiKey);
            using var response = await _http.SendAsync(request);
            return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        }
        catch (HttpRequestException error)
        {
            _log.Note($"  {machine.Name} gives no {path}: {error.Message}");
            return null;
        }
    }

    /// <summary>The samples of each metric, by its name. A sample is NAME{LABELS} VALUE [TIME].</summary>
    public async Task<ILookup<string, string>> ReadMetricsAsync(ClusterMachine machine)
    {
        var metrics = await Eventually.ReadAsync(() => TryGetAsync(machine, "/metrics"), text => text is not null);
        return metrics!.Split('\n').ToLookup(line => line.Split('{', ' ')[0]);
    }

    public static int ValueOf(string sample) => int.Parse(sample.Split('}')[^1].Split(' ')[1], CultureInfo.InvariantCulture);

    /// <summary>Keeps the machines running until some work has ended.</summary>
    public Task SuperviseAsync(Task work, string what)
    {
        _log.Note($"Waiting for {what}");
        return Machines.SuperviseAsync(work, what);
    }

    /// <summary>The rows of each acceptor, by its number.</summary>
    public async Task<Dictionary<int, List<StoredVote>>> ReadVotesAsync()
    {
        var votes = _acceptors.Select((acceptor, place) => _plan.IsNodes
            ? StoredVote.ReadFileAsync(Path.Combine(Machines[place + 1].Data, $"acceptor-{acceptor}.db"))
            : Accounts[place].ReadVotesAsync());
        return _acceptors.Zip(await Task.WhenAll(votes)).ToDictionary();
    }

    /// <summary>Replaces the acceptor of a node that has lost its disk, or of a lost account, as the runbooks do.</summary>
    public async Task ReplaceAsync(int number)
    {
        var lost = $"{_acceptors[number - 1]}";
        _acceptors[number - 1] = _acceptors.Max() + 1;
        if (_plan.IsNodes)
        {
            await CopyAsync(["acceptors", "replace", lost, "--data", Machines[(number % _plan.Size) + 1].Data]);
            return;
        }

        _lost.Add(Accounts[number - 1]);
        var next = Accounts[number - 1] = await FaultyAccount.StartAsync(_plan.Store);
        var others = Accounts.Except([next]).SelectMany(account => new[] { "--store", account.Connection });
        await CopyAsync(["acceptors", "replace", lost, "--at", next.Connection, .. others]);
        Machines.Stores = [.. Accounts.Select(account => account.Connection)];
        await RunAsync(["acceptors", "forget", lost, .. Machines.StoreOptions]);
    }

    public Task AuditAsync() => RunAsync(["audit", .. _plan.IsNodes ? [Machines[1].Data] : Machines.StoreOptions]);

    public async ValueTask DisposeAsync()
    {
        await Machines.DisposeAsync();
        foreach (var account in Accounts.Union(_lost))
        {
            await account.DisposeAsync();
        }

        _http.Dispose();
        _scratch.Dispose();
    }

    [GeneratedRegex(@"([\d,]+) of [\d,]+ blocks are copied")]
    private static partial Regex CopiedBlocks();

    // A slower host makes the drill longer, and so has more blocks to copy. The limit is therefore on the time without progress.
    private async Task CopyAsync(string[] words)
    {
        var copied = 0;
        using var advanced = new SemaphoreSlim(0);
        await using var command = ServerProcess.Start(ServerProcess.Program(_plan.Cli, words), Read);
        var ended = command.EndAsync();
        while (!ended.IsCompleted)
        {
            await SuperviseAsync(Task.WhenAny(ended, advanced.WaitAsync()), $"the copy to advance from {copied} blocks");
        }

        Assert.True(await ended == 0, command.Output);

        void Read(string line)
        {
            var count = CopiedBlocks().Match(line).Groups[1].Value;
            if (int.TryParse(count, NumberStyles.AllowThousands, CultureInfo.InvariantCulture, out var now) && now > copied)
            {
                copied = now;
                advanced.Release();
            }
        }
    }

    private Task RunAsync(string[] words) => SuperviseAsync(Tool.RunAsync(ServerProcess.Program(_plan.Cli, words)), "synod " + words[0]);
}
