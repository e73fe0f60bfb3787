using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop;
using Synod.Client;
using Synod.Orleans;

namespace Synod.EndToEnd;

/// <summary>A client app that keeps topping wallets up through the template's grains, one euro at a time.</summary>
internal sealed class WalletPayers : IAsyncDisposable
{
    // Fewer than an inbox keeps.
    private const int PaymentsOfWallet = 40;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    private readonly IHost _app;
    private readonly CancellationTokenSource _stop = new();

    // The acknowledged payments of each payer, which only its own loop changes.
    private readonly int[] _paid = new int[3];
    private readonly Task _paying;
    private int _retries;

    private WalletPayers(IHost app)
    {
        _app = app;
        _paying = Task.WhenAll(Enumerable.Range(0, _paid.Length).Select(KeepPayingAsync));
    }

    private IGrainFactory Grains => _app.Services.GetRequiredService<IGrainFactory>();

    public static async Task<WalletPayers> StartAsync(Action<SynodClusterOptions> connect)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client.UseSynod(connect));
        var app = builder.Build();
        await app.StartAsync();
        return new WalletPayers(app);
    }

    /// <summary>Returns when each payer has made more payments, and the first of them have reached their inboxes.</summary>
    public async Task GoOnAsync()
    {
        int[] before = [.. _paid];
        await Eventually.TrueAsync(() => _paying.IsCompleted || _paid.Zip(before).All(payer => payer.First > payer.Second + 3));
        Assert.False(_paying.IsCompleted, _paying.Exception?.ToString());
        foreach (var (payer, number) in before.Index())
        {
            await ReadInboxAsync(OwnerOf(payer, number + 1), count: ((number + 1) % PaymentsOfWallet) + 2);
        }
    }

    /// <summary>Stops paying. Each wallet must have exactly its payments, and its inbox their events, from both versions.</summary>
    public async Task AssertAllPaidOnceAsync()
    {
        await _stop.CancelAsync();
        await _paying;
        List<string> messages = [];
        var payments = _paid.SelectMany((paid, payer) => Enumerable.Range(0, paid).Select(n => (Owner: OwnerOf(payer, n), Number: n)));
        foreach (var wallet in payments.GroupBy(payment => payment.Owner, payment => payment.Number))
        {
            var key = WalletLedger.WalletPrefix + wallet.Key;
            Assert.Equal(wallet.Count() * 100, (await Grains.GetGrain<IWallet>(key).ReadAsync()).Balance);

            string[] events = [$"AccountOpened {key}", .. wallet.Select(number => $"Posted {wallet.Key}:top-up:{number}")];
            var inbox = await ReadInboxAsync(wallet.Key, events.Length);
            Assert.Equal(events, inbox.Select(message => message.Replace(GeneratedApp.MarkOfChange, "")));
            messages.AddRange(inbox);
        }

        var byNewVersion = messages.Count(message => message.EndsWith(GeneratedApp.MarkOfChange, StringComparison.Ordinal));
        Assert.InRange(byNewVersion, 1, messages.Count - 1);
    }

    public override string ToString() => $"{_paid.Sum()} payments, {_retries} retries";

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _app.StopAsync();
        _app.Dispose();
        _stop.Dispose();
    }

    private static string OwnerOf(int payer, int number) => $"payer-{payer}-{number / PaymentsOfWallet}";

    private Task<string[]> ReadInboxAsync(string owner, int count) =>
        Eventually.ReadAsync(Grains.GetGrain<IInbox>(WalletLedger.WalletPrefix + owner).ReadAsync, inbox => inbox.Length >= count);

    private async Task KeepPayingAsync(int payer)
    {
        using var pace = new PeriodicTimer(Pace);
        while (!_stop.IsCancellationRequested)
        {
            var number = _paid[payer];
            var wallet = Grains.GetGrain<IWallet>(WalletLedger.WalletPrefix + OwnerOf(payer, number));
            await Eventually.TrueAsync(() => TryTopUpAsync(wallet, $"{number}"));
            Volatile.Write(ref _paid[payer], number + 1);
            await pace.WaitForNextTickAsync();
        }
    }

    // The failures that the template's client app repeats. Any other ends the test.
    private async Task<bool> TryTopUpAsync(IWallet wallet, string id)
    {
        try
        {
            await wallet.TopUpAsync(id, 1m);
            return true;
        }
        catch (Exception e) when (e is OrleansException or TimeoutException or SynodUnavailableException or SynodOutcomeUnknownException)
        {
            Interlocked.Increment(ref _retries);
            return false;
        }
    }
}
