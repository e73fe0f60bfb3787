using System.Diagnostics;
using Synod.Cli;
using Synod.Client;
using Synod.Ledger;

namespace Synod.TestKit;

/// <summary>Clients that pay one cent after the other into a till, each payment until it is acknowledged.</summary>
internal sealed class Payers : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(4);

    private readonly HttpClient _http;
    private readonly Func<HttpMessageHandler>? _transport;
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private readonly SynodClient _client;
    private readonly Task _paying;

    // The acknowledged payments of each client. Guarded by _lock.
    private readonly int[] _paid;

    private Payers(string server, int clients, Func<HttpMessageHandler>? transport)
    {
        (_transport, _http) = (transport, new HttpClient(transport?.Invoke() ?? new SocketsHttpHandler()));
        _client = new SynodClient(_http, new SynodClientOptions
        {
            Addresses = [.. server.Split(',').Select(url => new Uri(url))],
            Retry = new RetryPolicy { MaxAttempts = int.MaxValue, TotalTime = Timeout },
        });
        _paid = new int[clients];
        _paying = Task.WhenAll(Enumerable.Range(0, clients).Select(client => Task.Run(() => PayAsync(client))));
    }

    /// <summary>How many payments were acknowledged.</summary>
    public int Paid => Counts().Sum();

    private TimeSpan MaxWait { get; set; }

    /// <summary>Creates the ledger "bank" with its two accounts, and begins to pay.</summary>
    /// <param name="server">The addresses of the service, as <c>--server</c> takes them.</param>
    /// <param name="shards">How many shards the ledger has.</param>
    /// <param name="clients">How many clients pay, each up to 8 times a second, or 25 at full effort.</param>
    /// <param name="transport">Makes the connections; null for the network as it is.</param>
    public static async Task<Payers> StartAsync(string server, int shards = 1, int clients = 2, Func<HttpMessageHandler>? transport = null)
    {
        string[] lines =
        [
            $"ledger create bank --shards {shards}", "account open world --asset EUR/2 --overdraft unlimited --ledger bank",
            "account open till --asset EUR/2 --ledger bank",
        ];
        foreach (var line in lines)
        {
            var run = await CliRun.Of($"{line} --server {server}".Split(' '), transport);
            Assert.True(run.Code == ExitCode.Ok, run.Error);
        }

        return new Payers(server, clients, transport);
    }

    /// <summary>Waits for ten more payments of every client, so that no current wait is counted in the next call.</summary>
    /// <returns>The longest wait of a payment since the last call.</returns>
    public async Task<TimeSpan> GoOnAsync()
    {
        var before = Counts();
        await Eventually.TrueAsync(
            () => _paying.IsCompleted || Counts().Zip(before).All(one => one.First >= one.Second + 10), "ten more payments of each client");
        await (_paying.IsCompleted ? _paying : Task.CompletedTask);
        lock (_lock)
        {
            (var longest, MaxWait) = (MaxWait, TimeSpan.Zero);
            return longest;
        }
    }

    /// <summary>Ends the paying, after each client's last payment is acknowledged.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _paying;
    }

    /// <summary>Sends every tenth acknowledged payment once more. A service that has forgotten an id books it twice.</summary>
    public async Task RepeatSomeAsync()
    {
        foreach (var (client, paid) in Counts().Index())
        {
            for (var number = 0; number < paid; number += 10)
            {
                await PayAsync(client, number);
            }
        }
    }

    /// <summary>Checks that a service has each acknowledged payment once.</summary>
    public async Task AssertAllPaidAsync(string server, string key = "")
    {
        var till = await CliRun.Of(
            $"account show till --ledger bank --json --server {server}".Split(' '), _transport,
            environment: new Dictionary<string, string> { ["SYNOD_API_KEY"] = key });
        Assert.True(till.Code == ExitCode.Ok, till.Out + till.Error);
        Assert.Equal($"{Paid}", till.Json.GetProperty("balance").GetString());
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _http.Dispose();
        await _paying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private int[] Counts()
    {
        lock (_lock)
        {
            return [.. _paid];
        }
    }

    private async Task PayAsync(int client, int number)
    {
        Transfer[] cent = [new(AccountId.Parse("world"), AccountId.Parse("till"), new Amount(1))];
        var id = TransactionId.Parse($"p{client}-{number}");
        await _client.SubmitAsync(LedgerName.Parse("bank"), new SubmitTransaction(id, cent, null, Metadata.None, default));
    }

    private async Task PayAsync(int client)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(Effort.Of(125, 40)));
        for (var i = 0; !_stop.IsCancellationRequested; i++)
        {
            var start = Stopwatch.GetTimestamp();
            await PayAsync(client, i);
            lock (_lock)
            {
                _paid[client]++;
                MaxWait = Stopwatch.GetElapsedTime(start) is var wait && wait > MaxWait ? wait : MaxWait;
            }

            await pace.WaitForNextTickAsync();
        }
    }
}
