using System.Diagnostics;
using Synod.Client;
using Synod.EndToEnd;
using Synod.Ledger;

namespace Synod.Drill;

/// <summary>
/// Two applications that know all machines, and repeat each payment until it is acknowledged: a <see cref="SynodClient"/> and an Orleans
/// client app. Their waits are the times between two acknowledgements.
/// </summary>
internal sealed class Payments(FaultyCluster cluster) : IAsyncDisposable
{
    // A leak of one activation for each block shows only at the first pace. The second saves processor time.
    private const int PaceMilliseconds = 200;
    private const int AppPaceMilliseconds = 1_000;

    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private static readonly AccountId Bank = AccountId.Parse("bank");
    private static readonly AccountId Ada = AccountId.Parse("ada");

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly PeriodicTimer _pace = new(TimeSpan.FromMilliseconds(PaceMilliseconds));
    private readonly Payer _overHttp = new(Ada);
    private readonly Payer _overGateway = new(AccountId.Parse("till"));
    private ServerProcess? _app;
    private Task _paying = Task.CompletedTask;

    public static OpenAccount[] Accounts { get; } =
        [.. new[] { Bank, Ada }.Select(id => new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited })];

    public static SubmitTransaction Of(int number, PendingTerms? pending = null) =>
        new(TransactionId.Parse($"t{number}"), [new Transfer(Bank, Ada, new Amount(1))], pending, Metadata.None, default);

    public async Task StartAsync()
    {
        await cluster.CallAsync(client => client.CreateLedgerAsync(Shop));
        await cluster.CallAsync(client => client.OpenAccountsAsync(Shop, Accounts));
        var start = ServerProcess.Program("Synod.ClientApp.dll", [cluster.Machines.Gateways, $"{Shop}", "-", $"{AppPaceMilliseconds}"]);
        start.Environment["SYNOD_API_KEY"] = cluster.ApiKey;
        _app = ServerProcess.Start(start, Hear, "Paid ");
        _paying = PayAsync();
        await _app.Heard;

        void Hear(string line)
        {
            if (line.StartsWith("Paid ", StringComparison.Ordinal))
            {
                _overGateway.Acknowledge();
            }
        }
    }

    /// <summary>Completes when both have paid again.</summary>
    public Task MoreAsync() =>
        Task.WhenAny(_paying, Task.WhenAll(_overHttp.Answers.MoreAsync(2), _overGateway.Answers.MoreAsync(2))).Unwrap();

    /// <summary>Describes the longest waits since the last call.</summary>
    public string TakeWaits() => $"SynodClient: {_overHttp.Waits.Take()} | Orleans client: {_overGateway.Waits.Take()}";

    /// <summary>Ends both. Each acknowledged payment must be in the ledger once.</summary>
    public async Task EndAsync()
    {
        _pace.Dispose();
        _app!.EndInput();
        await _paying;
        Assert.True(await _app.EndAsync() == 0, _app.LastLines);
        foreach (var payer in new[] { _overHttp, _overGateway })
        {
            var received = (await cluster.CallAsync(client => client.ReadAccountAsync(Shop, payer.Payee))).CreditsPosted.Value;
            Assert.True((int)received == payer.Paid, $"{payer.Paid} payments to {payer.Payee} were acknowledged, and it has {received}.");
        }
    }

    public ValueTask DisposeAsync()
    {
        _pace.Dispose();
        _http.Dispose();
        return _app?.DisposeAsync() ?? default;
    }

    private async Task PayAsync()
    {
        // The default's pauses grow to five seconds, which would be measured instead of the service.
        var retry = new RetryPolicy { MaxAttempts = 100, MaxDelay = TimeSpan.FromMilliseconds(500) };
        var client = new SynodClient(_http, new() { Addresses = cluster.Urls, ApiKey = cluster.ApiKey, Retry = retry });
        while (await _pace.WaitForNextTickAsync())
        {
            await Pause.UntilAsync(() => TryPayAsync(client), default);
            _overHttp.Acknowledge();
        }
    }

    private async Task<bool> TryPayAsync(SynodClient client)
    {
        try
        {
            await client.SubmitAsync(Shop, Of(_overHttp.Paid));
            return true;
        }
        catch (SynodException error) when (FaultyCluster.IsOutage(error))
        {
            return false;
        }
    }

    private sealed class Payer(AccountId payee)
    {
        private readonly Stopwatch _waiting = new();

        public AccountId Payee => payee;

        public int Paid { get; private set; }

        public AnswerCount Answers { get; } = new();

        public CallWaits Waits { get; } = new();

        public void Acknowledge()
        {
            Paid++;
            Waits.Add(CallEnd.Answered, _waiting.Elapsed);
            _waiting.Restart();
            Answers.Add();
        }
    }
}
