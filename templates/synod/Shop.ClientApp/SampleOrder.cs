using System.Diagnostics;
using Synod.Client;
using Synod.Ledger;

namespace Shop;

/// <summary>Ada tops her wallet up, orders, gets a parcel, and returns a part. Its ids are fixed, so a second run pays nothing.</summary>
internal sealed class SampleOrder(IGrainFactory grains, ISynodClient ledger)
{
    public static readonly ActivitySource Traces = new("Shop.ClientApp");

    private const string Ada = "wallets:ada";
    private const string Refund = "ada:refund:1";
    private const int MaxAttempts = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var wallet = grains.GetGrain<IWallet>(Ada);
        await PayAsync("top up", () => wallet.TopUpAsync("1", 25m), cancellationToken);
        await PayAsync("reserve", () => wallet.ReserveAsync("order-1", 10m), cancellationToken);
        await PayAsync("capture", () => wallet.CaptureAsync("parcel-1", "order-1", 8m), cancellationToken);
        await PayAsync("refund", () => wallet.RefundAsync("1", "parcel-1", 3m), cancellationToken);

        var account = await wallet.ReadAsync();
        var euro = WalletLedger.Euro;
        Console.WriteLine($"Balance {euro.ToMajor(account.Balance)}, available {euro.ToMajor(account.Available)}");

        try
        {
            await PayAsync("reserve", () => wallet.ReserveAsync("order-2", 99m), cancellationToken);
        }
        catch (SynodProblemException refusal)
        {
            Console.WriteLine($"Refused: {refusal.Problem.Code}");
        }

        await VerifyRefundAsync(cancellationToken);
        await PrintInboxAsync(cancellationToken);
    }

    // Each payment is one trace, which leads through the wallet to the votes.
    private static async Task PayAsync(string name, Func<Task> pay, CancellationToken cancellationToken)
    {
        using var span = Traces.StartActivity(name);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await pay();
                return;
            }
            catch (Exception e) when (attempt < MaxAttempts && MayPass(e))
            {
                await Task.Delay(Pause, cancellationToken);
            }
        }
    }

    // Orleans loses calls when a silo ends, as in each deployment. The payment may have been made, and its id makes a retry count once.
    private static bool MayPass(Exception e) =>
        e is OrleansException or TimeoutException or SynodUnavailableException or SynodOutcomeUnknownException;

    private async Task VerifyRefundAsync(CancellationToken cancellationToken)
    {
        // In production, pin the keys. A key that the ledger itself hands out proves nothing about it.
        var keys = await ledger.ReadKeysAsync(WalletLedger.Name, cancellationToken);
        var id = TransactionId.Parse(Refund);
        await ledger.VerifiedReceiptAsync(WalletLedger.Name, id, trusted: keys, cancellationToken: cancellationToken);
        Console.WriteLine($"The receipt of {id} is valid.");
    }

    // Events reach the inbox shortly after their payments.
    private async Task PrintInboxAsync(CancellationToken cancellationToken)
    {
        var inbox = grains.GetGrain<IInbox>(Ada);
        var messages = await inbox.ReadAsync();
        for (var attempt = 1; attempt < MaxAttempts && !messages.Contains($"Posted {Refund}"); attempt++)
        {
            await Task.Delay(Pause, cancellationToken);
            messages = await inbox.ReadAsync();
        }

        Console.WriteLine(string.Join(Environment.NewLine, messages));
    }
}
