using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>One run of <c>history</c>. It uses only the program's commands and its HTTP API, so it measures other versions too.</summary>
internal sealed class HistoryBench(string program, int blocks, string? parent, TextWriter output, CancellationToken stop) : IDisposable
{
    private const string Bench = "/v1/ledgers/bench";

    private static readonly ShardKey Shard = new(LedgerName.Parse("bench"), 0);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(50);

    // A restored store admits nobody without an API key.
    private readonly string _apiKey = RandomNumberGenerator.GetHexString(64);

    private readonly TransferMix _mix = new(new AccountSet(1_000, 1), Distribution.Uniform, 0, 0, 1) { IsReal = true };
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly BenchDirectory _directory = BenchDirectory.Create(parent);
    private readonly IPAddress[] _addresses = Loopback.Draw(2);
    private readonly List<HistoryStep> _steps = [];
    private readonly Dictionary<ServerProcess, double> _cpuSeconds = [];
    private volatile ServerProcess[] _programs = [];

    /// <summary>The steps that no other step needs.</summary>
    public static string[] OptionalSteps => ["audit", "backup", "export", "events", "erasure", "follower", "replacement"];

    /// <summary>Those of the <see cref="OptionalSteps"/> that are left out.</summary>
    public required string[] Skipped { get; init; }

    /// <summary>The folder in which the backup to restore is kept for later runs; null to make one for this run alone.</summary>
    public string? Keep { get; init; }

    private string Data => PathOf("data");

    private string Key => KeptPathOf("seed/signing.key");

    private string Made => KeptPathOf("made");

    private string Trust => KeptPathOf("trust");

    private string FirstKey => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(_apiKey)));

    public async Task<HistoryRun> RunAsync()
    {
        _http.DefaultRequestHeaders.Authorization = new("Bearer", _apiKey);
        try
        {
            await MakeBackupAsync();
            await MeasureAsync(
                "restore", () => CommandAsync("restore", Made, "--data", Data, "--replace", "--nothing-lost", "--key", Key));
            await MeasureAsync("rebuild", () => ServeAsync(0, $"{Bench}/transactions/{IdOf(blocks - 1)}", "--data", Data));
            await _programs[^1].StopAsync();
            var bytes = new DirectoryInfo(Data).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
            await MeasureAsync("audit", () => CommandAsync("audit", Data));
            await MeasureAsync("backup", () => CommandAsync("backup", "--data", Data, "-o", PathOf("backup"), "--key-kept-elsewhere"));
            await MeasureServerAsync();
            if (!Skipped.Contains("replacement"))
            {
                await MeasureReplacementAsync();
            }

            return new HistoryRun(blocks, bytes, _steps);
        }
        finally
        {
            foreach (var started in _programs)
            {
                await started.DisposeAsync();
            }
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _directory.Dispose();
    }

    private async Task MakeBackupAsync()
    {
        var (seed, done) = (KeptPathOf("seed"), KeptPathOf("done"));
        if (File.Exists(done))
        {
            return;
        }

        if (Directory.Exists(seed))
        {
            throw new BenchmarkException($"An interrupted run has left '{KeptPathOf("")}'. Delete it.", ExitCode.Usage);
        }

        var server = await ServeAsync(0, "/health/ready", "--data", seed);
        var client = new SynodClient(_http, new SynodClientOptions { Addresses = [new Uri(UrlOf(0))] });
        await client.CreateLedgerAsync(Shard.Ledger, 1, stop);
        await client.OpenAccountsAsync(Shard.Ledger, [.. _mix.Accounts.Names.Select(BenchAccount.Open)], stop);
        await CommandAsync("signing-key", "history", "--server", UrlOf(0), "--ledger", "synod", "-o", Trust);
        await server.StopAsync();
        await CommandAsync("backup", "--data", seed, "-o", KeptPathOf("segments"), "--key-kept-elsewhere");
        PaymentBlocks.JoinSegments(KeptPathOf("segments"), Made, [ShardKey.Directory, Shard]);
        PaymentBlocks.Append(Made, Shard, _mix, blocks, stop);
        await File.WriteAllTextAsync(done, "", stop);
    }

    private async Task MeasureServerAsync()
    {
        var last = $"{Bench}/transactions/{IdOf(blocks - 1)}";
        await ServeAsync(0, last, "--data", Data);
        await MeasureAsync("export", () => CommandAsync("export", "--server", UrlOf(0), "--ledger", "bench", "-o", PathOf("export")));
        await MeasureAsync("events", ReadEventsAsync);
        await MeasureAsync("erasure", async () =>
        {
            using var answer = await _http.DeleteAsync($"{UrlOf(0)}{Bench}/transactions/{IdOf(blocks / 2)}/metadata", stop);
            answer.EnsureSuccessStatusCode();
        });
        await MeasureAsync(
            "follower", () => ServeAsync(1, last, "--data", PathOf("copy"), "--follow", UrlOf(0), "--trust", Trust));
        foreach (var running in _programs.Where(one => !one.HasEnded).Reverse())
        {
            await running.StopAsync();
        }
    }

    // The second machine gets the only acceptor, and builds an index meanwhile, as a new machine does.
    private async Task MeasureReplacementAsync()
    {
        await ServeAsync(0, $"{Bench}/transactions/{IdOf(0)}", OptionsOf(0, Data));
        await MeasureAsync("replacement", async () =>
        {
            await ServeAsync(1, "/health/ready", OptionsOf(1, PathOf("machine")));
            await CommandAsync("acceptors", "replace", "1", "--at", $"{_addresses[1]}:{ClusterMachine.VotesPort}", "--data", Data);
            if (!_programs[^1].LastLines.Contains("is no longer used", StringComparison.Ordinal))
            {
                throw new BenchmarkException("The acceptor was not replaced:\n" + _programs[^1].LastLines);
            }
        });

        string[] OptionsOf(int machine, string data) =>
        [
            "--machines", $"{_addresses[0]}:{ClusterMachine.VotesPort}", "--data", data, "--key", Key,
            "--advertise", $"{_addresses[machine]}", "--machine-port", ClusterMachine.VotesPort,
            "--silo-port", "21282", "--gateway-port", "21283",
        ];
    }

    private async Task ReadEventsAsync()
    {
        for (var (after, left) = ("start", blocks + _mix.Accounts.Names.Length); left > 0;)
        {
            var page = await _http.GetFromJsonAsync<JsonElement>($"{UrlOf(0)}{Bench}/events?limit=1000&wait=0&after={after}", stop);
            var next = page.GetProperty("next").GetString()!;
            left -= page.GetProperty("events").GetArrayLength();
            after = next != after ? next : throw new BenchmarkException($"{left:N0} events are missing.");
        }
    }

    private async Task MeasureAsync(string name, Func<Task> work)
    {
        if (Skipped.Contains(name))
        {
            return;
        }

        var peak = _programs.Select(Sample).DefaultIfEmpty().Max();
        var (cpu, start) = (_cpuSeconds.Values.Sum(), TimeProvider.System.GetTimestamp());
        var running = work();
        do
        {
            await Task.WhenAny(running, Pause.ForAsync(LookPeriod, CancellationToken.None));
            peak = Math.Max(peak, _programs.Max(Sample));
        }
        while (!running.IsCompleted);

        await running;
        var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        _steps.Add(new HistoryStep(name, seconds, _cpuSeconds.Values.Sum() - cpu, peak >> 20));
        await output.WriteLineAsync($"  {_steps[^1]}");
    }

    // Notes a program's CPU time, which cannot be read after its end, and returns its resident memory.
    private long Sample(ServerProcess child)
    {
        try
        {
            if (child.HasEnded)
            {
                return 0;
            }

            var usage = child.Usage();
            _cpuSeconds[child] = usage.Cpu.TotalSeconds;
            return usage.Memory;
        }
        catch (Exception e) when (e is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            // It has just ended.
            return 0;
        }
    }

    private async Task CommandAsync(params string[] arguments)
    {
        var command = Start(arguments);
        if (await command.EndAsync().WaitAsync(stop) != 0)
        {
            throw new BenchmarkException($"synod {arguments[0]} has failed:\n{command.LastLines}");
        }
    }

    // Starts a service, and waits until a path answers with 200.
    private async Task<ServerProcess> ServeAsync(int machine, string path, params string[] options)
    {
        var server = Start(["serve", "--urls", UrlOf(machine), "--first-key", FirstKey, .. options]);
        while (!server.HasEnded)
        {
            await Pause.ForAsync(LookPeriod, stop);
            try
            {
                using var answer = await _http.GetAsync(UrlOf(machine) + path, stop);
                if (answer.IsSuccessStatusCode)
                {
                    return server;
                }
            }
            catch (HttpRequestException)
            {
                // It does not listen yet.
            }
        }

        throw new BenchmarkException("A service has ended:\n" + server.LastLines);
    }

    private ServerProcess Start(string[] arguments)
    {
        var start = ServerProcess.Through([], Path.GetFullPath(program), arguments);
        start.Environment["SYNOD_API_KEY"] = _apiKey;
        _programs = [.. _programs, ServerProcess.Start(start, ShowProgress)];
        return _programs[^1];
    }

    private void ShowProgress(string line)
    {
        if (line.EndsWith(" left.", StringComparison.Ordinal))
        {
            output.WriteLine("    " + line);
        }
    }

    private TransactionId IdOf(int payment) => BenchTransaction.Of(_mix, payment).Id;

    private string UrlOf(int machine) => $"http://{_addresses[machine]}:21280";

    private string PathOf(string name) => Path.Combine(_directory.Root, name);

    private string KeptPathOf(string name) => Keep is null ? PathOf(name) : Path.GetFullPath(Path.Combine(Keep, $"{blocks}", name));
}
