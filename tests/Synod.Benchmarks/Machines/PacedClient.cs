using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>Pays at a steady pace through <see cref="SynodClient"/>, which has the addresses of all machines.</summary>
internal sealed class PacedClient : PayingClient
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly PeriodicTimer _pace;
    private readonly Task _running;

    /// <summary>Starts payments in a ledger that is there and has no accounts yet.</summary>
    public PacedClient(IReadOnlyList<Uri> addresses, string ledger, TimeSpan pace)
    {
        (Ledger, _pace) = (ledger, new PeriodicTimer(pace));
        var retry = new RetryPolicy { MaxAttempts = 100, MaxDelay = TimeSpan.FromMilliseconds(500), TotalTime = TimeSpan.FromMinutes(2) };
        _running = RunAsync(new SynodClient(_http, new SynodClientOptions { Addresses = addresses, Retry = retry }));
    }

    public override string Ledger { get; }

    public override string Payee => "till";

    public override async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await StopAsync();
    }

    protected override Task StopAsync()
    {
        _pace.Dispose();
        return _running;
    }

    private async Task RunAsync(SynodClient client)
    {
        try
        {
            var (ledger, world, till) = (LedgerName.Parse(Ledger), AccountId.Parse("world"), AccountId.Parse(Payee));
            await client.OpenAccountAsync(ledger, Open(world));
            await client.OpenAccountAsync(ledger, Open(till));
            for (var number = 1; await _pace.WaitForNextTickAsync(); number++)
            {
                await client.SubmitAsync(ledger, new SubmitTransaction(
                    TransactionId.Parse($"payment-{number}"), [new Transfer(world, till, new Amount(1))], null, Metadata.None, default));
                Acknowledge();
            }
        }
        catch (Exception e)
        {
            Fail(new BenchmarkException($"The client of {Ledger} has given up: {e.Message}"));
        }

        static OpenAccount Open(AccountId id) => new(id, Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.Unlimited, Metadata.None);
    }
}
