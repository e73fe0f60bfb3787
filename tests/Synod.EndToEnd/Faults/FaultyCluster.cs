using System.Security.Cryptography;
using System.Text;
using Synod.Cli;
using Synod.Client;

namespace Synod.Silo.Tests;

/// <summary>Silo processes on storage accounts, with API keys and sleep on.</summary>
internal sealed class FaultyCluster : IAsyncDisposable
{
    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<FaultyAccount> _started = [];
    private readonly Func<Task<FaultyAccount>> _startAccount;
    private readonly FaultLog _log;
    private (int Acceptor, FaultyAccount Account)[] _accounts = [];

    /// <param name="silos">How many silos there can be.</param>
    /// <param name="startAccount">Starts an empty account.</param>
    /// <param name="log">Gets the progress.</param>
    public FaultyCluster(int silos, Func<Task<FaultyAccount>> startAccount, FaultLog log)
    {
        (_startAccount, _log) = (startAccount, log);
        Silos = [.. Enumerable.Range(1, silos).Select(number => new FaultySilo(number, _scratch, log))];
    }

    /// <summary>The administrator's key.</summary>
    public string ApiKey { get; } = "synod_" + RandomNumberGenerator.GetHexString(64, lowercase: true);

    public IReadOnlyList<FaultySilo> Silos { get; }

    /// <summary>The addresses of the silos that are meant to serve now.</summary>
    public Uri[] Urls => [.. Silos.Where(silo => silo.IsWanted).Select(silo => silo.Url)];

    private string[] Stores => [.. _accounts.SelectMany(one => new[] { "--store", one.Account.Connection })];

    private string[] SiloOptions =>
    [
        .. Stores, "--key", _scratch["signing.key"], "--sleep-after", "1s",
        "--first-key", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ApiKey))),
    ];

    public async Task StartAsync(int silos, int accounts)
    {
        while (_accounts.Length < accounts)
        {
            _accounts = [.. _accounts, await StartAccountAsync()];
        }

        // The first silo creates the store and the signing key.
        await Silos[0].BeginAsync(SiloFault.Added);
        await UntilAllAreAsync("ready");
        await Task.WhenAll(Silos.Take(silos).Select(silo => silo.BeginAsync(SiloFault.Added)));
        await UntilAllAreAsync("whole");
    }

    /// <summary>Sends one request to a silo; null if that is unavailable, or the outcome is unknown.</summary>
    public async Task<T?> TryAsync<T>(Uri silo, string key, Func<SynodClient, Task<T>> call)
        where T : class
    {
        try
        {
            return await call(new SynodClient(_http, new() { Addresses = [silo], ApiKey = key, Retry = new() { MaxAttempts = 1 } }));
        }
        catch (SynodException error) when (
            error is SynodUnavailableException or SynodOutcomeUnknownException or SynodProblemException { Status: 503 or 504 })
        {
            _log.Note($"  {silo} gives no {typeof(T).Name}: {error.Message}");
            return null;
        }
    }

    /// <summary>The same as the administrator, to any silo that is meant to serve.</summary>
    public Task<T?> TryAsync<T>(Func<SynodClient, Task<T>> call)
        where T : class => TryAsync(Random.Shared.GetItems(Urls, 1)[0], ApiKey, call);

    /// <summary>Begins a fault of an account, and returns its healing.</summary>
    public async Task<Func<Task>> BeginAsync(AccountFault fault, int number)
    {
        var account = _accounts[number - 1].Account;
        switch (fault)
        {
            case AccountFault.Refusing:
                return await account.RefuseAsync();
            case AccountFault.Hanging:
                return await account.HangAsync();
            case AccountFault.CutOff:
                return await account.CutOffAsync(Silos[number - 1].Owns);
            default:
                account.Lose();
                return () => SuperviseAsync(ReplaceAsync(number), "the replacement of the account");
        }
    }

    /// <summary>Keeps the silos running until some work has ended.</summary>
    public async Task SuperviseAsync(Task work, string what)
    {
        _log.Note($"Waiting for {what}");
        await Eventually.TrueAsync(
            async () =>
            {
                await Task.WhenAll(Silos.Select(silo => silo.SuperviseAsync(SiloOptions)));
                return work.IsCompleted;
            },
            $"{what} (see {_log.Folder})");
        await work;
    }

    /// <summary>Waits until each silo has passed this route under <c>/health</c>.</summary>
    public Task UntilAllAreAsync(string health) =>
        SuperviseAsync(Task.WhenAll(Urls.Select(url => UntilHealthyAsync(new Uri(url, "health/" + health)))), $"silos that are {health}");

    public Task AuditAsync() => RunAsync(["audit", .. Stores]);

    public async ValueTask DisposeAsync()
    {
        foreach (var part in Silos.Concat<IAsyncDisposable>(_started))
        {
            await part.DisposeAsync();
        }

        _http.Dispose();
        _scratch.Dispose();
    }

    private static async Task RunAsync(string[] arguments)
    {
        var run = await CliRun.Of(arguments);
        Assert.True(run.Code == ExitCode.Ok, $"{run}");
    }

    private async Task UntilHealthyAsync(Uri route)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1));
        var noted = "";
        while (await FindProblemAsync(route) is { } problem && await pace.WaitForNextTickAsync())
        {
            if (problem != noted)
            {
                noted = problem;
                _log.Note($"  {route}: {problem}");
            }
        }
    }

    private async Task<string?> FindProblemAsync(Uri route)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, route) { Headers = { Authorization = new("Bearer", ApiKey) } };
            using var response = await _http.SendAsync(request);
            return response.IsSuccessStatusCode ? null : await response.Content.ReadAsStringAsync();
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            return error.Message;
        }
    }

    // Each new acceptor gets the next number.
    private async Task<(int Acceptor, FaultyAccount Account)> StartAccountAsync()
    {
        _started.Add(await _startAccount());
        return (_started.Count, _started[^1]);
    }

    private async Task ReplaceAsync(int number)
    {
        var (lost, next) = (_accounts[number - 1], await StartAccountAsync());
        var others = _accounts.Where(one => one != lost).SelectMany(one => new[] { "--store", one.Account.Connection });
        await RunAsync(["acceptors", "replace", $"{lost.Acceptor}", "--at", next.Account.Connection, .. others]);
        _accounts[number - 1] = next;
        await RunAsync(["acceptors", "forget", $"{lost.Acceptor}", .. Stores]);
    }
}
