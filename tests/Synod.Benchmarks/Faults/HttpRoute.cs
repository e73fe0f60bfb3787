using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>Pays through a <see cref="SynodClient"/> that has the addresses of all machines.</summary>
internal sealed class HttpRoute(HttpClient http, IReadOnlyList<Uri> urls) : IPaymentRoute
{
    // The default's pauses grow to five seconds, which would be measured instead of the service.
    private static readonly RetryPolicy Retry = new() { MaxAttempts = 100, MaxDelay = TimeSpan.FromMilliseconds(500) };

    private volatile SynodClient _client = Connect(http, urls);

    /// <summary>Sends the next payment to this machine first.</summary>
    public void BeginAt(int machine) => _client = Connect(http, [.. urls.Skip(machine), .. urls.Take(machine)]);

    public async Task PayAsync(LedgerName ledger, string payee, string id)
    {
        var payment = new SubmitTransaction(
            TransactionId.Parse(id), [new Transfer(AccountId.Parse("world"), AccountId.Parse(payee), new Amount(1))], null, Metadata.None,
            default);
        await Pause.UntilAsync(() => TryPayAsync(ledger, payment), CancellationToken.None);
    }

    private static SynodClient Connect(HttpClient http, IReadOnlyList<Uri> addresses) =>
        new(http, new SynodClientOptions { Addresses = addresses, Retry = Retry });

    private async Task<bool> TryPayAsync(LedgerName ledger, SubmitTransaction payment)
    {
        try
        {
            await _client.SubmitAsync(ledger, payment);
            return true;
        }
        catch (SynodException e)
        {
            return e is SynodUnavailableException or SynodOutcomeUnknownException or SynodProblemException { Status: 429 or >= 500 }
                ? false
                : throw new BenchmarkException($"Payment {payment.Id} in {ledger} has failed: {e.Message}");
        }
    }
}
