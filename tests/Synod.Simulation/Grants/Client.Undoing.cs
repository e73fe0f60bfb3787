using Synod.Ledger;

namespace Synod.Simulation;

/// <content>The end of a run with grants.</content>
internal sealed partial class Client
{
    // By then no server still works on a request that its client gave up.
    private static readonly TimeSpan Abandoned = TimeSpan.FromSeconds(25);

    /// <summary>Opens all accounts again, voids all pending transactions, and refunds all payments.</summary>
    public void RunUndoing(Wallets wallets) => _process.Run(async () =>
    {
        StayWithOneServer();
        await _process.PassAsync(Abandoned);
        var locked = _deployment.Chains.SelectMany(chain => chain.Books.Accounts).Where(one => one.Value.Status != AccountStatus.Open);
        await DoAsync([.. locked.Select(one => new ChangeAccount(one.Key, null) { Status = AccountStatus.Open })]);
        await SendAllAsync([.. Chosen.Where(IsPending).Select(pending => new VoidPending(pending.Id))]);

        // A refund of a refund is a payment again.
        var payments = Chosen.Where(one => !wallets.IsNoted(one.Id) && !one.IsLapse && PostedBy(one) is not null && DepthOf(one) % 2 == 0);
        await SendAllAsync([.. payments.Select(payment => new ReverseTransaction(NewId(), payment.Id) { PastOverdraft = true })]);
        IsDone = true;

        Task SendAllAsync(Command[] commands) => Task.WhenAll(commands.Select(command => ResultsOfAsync([command])));
    });

    /// <summary>Reads each holder, and spends all that its balance and its overdraft allow. No rule may refuse that.</summary>
    public void RunLastSpending(Wallets wallets) => _process.Run(async () =>
    {
        StayWithOneServer();
        foreach (var holder in wallets.Holders)
        {
            await ReadWalletAsync(holder);
            var account = _deployment.Chains.SelectMany(chain => chain.Books.Accounts).Single(one => one.Key == holder).Value;
            if (account.Credits - account.Debits + account.Overdraft.Limit!.Value.Value is { Sign: > 0 } all)
            {
                await DoAsync(Payment(holder, wallets.Shop, (ulong)all));
            }
        }

        IsDone = true;
    });
}
