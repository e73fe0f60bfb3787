using Synod.Ledger;

namespace Synod.Simulation;

/// <content>A freeze holds back a scheduled payment, whichever shard decides it.</content>
internal sealed partial class Client
{
    private static readonly TimeSpan UntilScheduled = TimeSpan.FromSeconds(3);

    /// <summary>Schedules a payment, freezes its payer, and lets its date pass. Then it is voided, or posted after the freeze.</summary>
    /// <param name="accounts">For each shard, an account that may owe, and one to pay.</param>
    private async Task FreezeScheduledAsync(AccountId[][] accounts)
    {
        var payer = AccountId.Parse($"frozen.{NewId()}");
        await DecideAsync(new OpenAccount(payer, Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited });
        var home = _random.Pick(accounts);
        var payment = new SubmitTransaction(NewId(), NewTransfer(home[0], home[1]), NewTransfer(payer, home[1]))
        {
            Pending = new PendingTerms { PostAt = Timestamp.From(LedgerNow.ToDateTimeOffset() + UntilScheduled) },
        };
        await WinnerOfAsync(payment);
        await WinnerOfAsync(new ChangeAccount(payer, Revision: 0) { Status = AccountStatus.Frozen });

        // A fault may have delayed the freeze past the date.
        var reserved = EntryOf(payment.Id)!;
        var wasOpen = IsPending(reserved);
        await _process.PassAsync(2 * UntilScheduled);
        Expect(IsPending(reserved) == wasOpen, $"{payment.Id} is posted although {payer} is frozen.");
        if (wasOpen && _random.Chance(0.5))
        {
            await WinnerOfAsync(new VoidPending(payment.Id));
        }

        await WinnerOfAsync(new ChangeAccount(payer, Revision: 1) { Status = AccountStatus.Open });
        await DecideAsync(new PostPending(payment.Id, null));
    }
}
