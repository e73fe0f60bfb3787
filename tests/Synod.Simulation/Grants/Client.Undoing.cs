using System.Numerics;
using Synod.Ledger;
using Synod.Runtime;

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

        // A refund of a refund is a payment again. The reversal of a sale also takes back its points, unless they have expired.
        var payments = Chosen.Where(one => !wallets.IsNoted(one.Id) && !one.IsLapse && PostedBy(one) is not null && DepthOf(one) % 2 == 0);
        await SendAllAsync([.. payments.Select(payment => new ReverseTransaction(NewId(), payment.Id) { PastOverdraft = true })]);
        IsDone = true;

        Task SendAllAsync(Command[] commands) => Task.WhenAll(commands.Select(command => ResultsOfAsync([command])));
    });

    /// <summary>Shortens a grant that would outlast the run. No later call makes it lapse.</summary>
    public void RunLastChange(Wallets wallets) => _process.Run(async () =>
    {
        StayWithOneServer();
        var lasting = _deployment.Chains.SelectMany(chain => chain.Grants.Open).Where(one => one.Expiry >= wallets.AfterTheRun).ToArray();
        if (lasting.Length > 0)
        {
            await ResultsOfAsync([new ChangeGrant(_random.Pick(lasting).Transaction, ExpiryIn(1))]);
        }

        IsDone = true;
    });

    /// <summary>Reads each holder's grants. A wrong charge or expiry shows in no entry until the grant is used again.</summary>
    public void RunWalletReads(Wallets wallets) => _process.Run(async () =>
    {
        StayWithOneServer();
        foreach (var holder in wallets.Holders)
        {
            await ReadWalletAsync(holder);
        }

        IsDone = true;
    });

    /// <summary>
    /// Reads each holder, and spends all its grants and all that its overdraft allows. Then one holder repays a charge, goes into debt,
    /// and spends a new grant in full. It pays a fee out of a sale, and the grant is charged back twice. No rule may refuse any of that.
    /// </summary>
    public void RunLastSpending(Wallets wallets) => _process.Run(async () =>
    {
        StayWithOneServer();
        foreach (var holder in wallets.Holders)
        {
            await ReadWalletAsync(holder);
            var account = _deployment.Chains.SelectMany(chain => chain.Books.Accounts).Single(one => one.Key == holder).Value;
            var all = BigInteger.Max(GrantedTo(holder), account.Credits - account.Debits + account.Overdraft.Limit!.Value.Value);
            if (all > 0)
            {
                await DoAsync(Payment(holder, wallets.Shop, (ulong)all));
            }
        }

        var debtor = wallets.Holders[0];
        await RepayChargeAsync(debtor, wallets);
        await DoAsync(Payment(debtor, wallets.Shop, 30) with { PastOverdraft = true });
        var grant = Payment(wallets.Givers[0], debtor, 50) with { Expiries = [new(0, wallets.AfterTheRun)] };
        await DoAsync(grant);
        await DoAsync(Payment(debtor, wallets.Shop, 50));
        await DoAsync(new SubmitTransaction(
            NewId(), new Transfer(wallets.Bank, debtor, new Amount(10)), new Transfer(debtor, wallets.Shop, new Amount(1))));

        var (chargeback, won) = (NewId(), NewId());
        await DoAsync(new ReverseTransaction(chargeback, grant.Id) { PastOverdraft = true });
        await DoAsync(new ReverseTransaction(won, chargeback));
        await DoAsync(new ReverseTransaction(NewId(), won) { PastOverdraft = true });
        IsDone = true;
    });

    // Two amounts return to a charged grant: the first repays the charge, and the second can be spent. They share a batch with that
    // spending, so that one block records the draw. Otherwise the audit would find a wrong charge before the book of grants could.
    private async Task RepayChargeAsync(AccountId holder, Wallets wallets)
    {
        var giver = wallets.Givers[0];
        var grant = Payment(giver, holder, 20) with { Expiries = [new(0, wallets.AfterTheRun)] };
        var purchase = Payment(holder, giver, 20);
        var chargeback = new ReverseTransaction(NewId(), grant.Id) { PastOverdraft = true };
        await DoAsync(grant);
        await DoAsync(purchase);
        await DoAsync(chargeback);

        var results = await ResultsOfAsync(
        [
            new ReverseTransaction(NewId(), purchase.Id) { PastOverdraft = true },
            new ReverseTransaction(NewId(), chargeback.Id) { PastOverdraft = true },
            Payment(holder, giver, 20) with { PastOverdraft = true },
        ]);
        Expect(results.All(result => result is CommandResult.Done), "A return to a charged grant, or its spending, is refused.");
    }
}
