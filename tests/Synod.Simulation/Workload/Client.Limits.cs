using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>Debit limits: racing payments never pass one, and none is refused while there is room.</content>
internal sealed partial class Client
{
    /// <summary>Five reservations of 10 race for a limit of 35. Then one is voided, and two payments race for its room.</summary>
    /// <remarks>
    /// A correction in between must take none of that room. At the end, a reservation is captured and posted. The audit of the chains
    /// checks the periods and the warnings.
    /// </remarks>
    /// <param name="accounts">For each shard, an account that may owe, and one to pay.</param>
    private async Task RaceForLimitAsync(AccountId[][] accounts)
    {
        var payer = AccountId.Parse($"limited.{NewId()}");
        await DecideAsync(new OpenAccount(payer, Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited });
        var period = _random.Pick([LimitPeriod.Day, LimitPeriod.Week, LimitPeriod.Month]);
        var terms = new DebitLimit(period, Amount.Zero) { StartDay = period == LimitPeriod.Day ? null : 2, WarnAtPercents = [25, 50] };
        var sent = new Dictionary<TransactionId, IReadOnlyList<Transfer>>();
        var first = await SetLimitAsync(35, revision: 0);

        var reserved = await WinnersOfAsync(5, new PendingTerms(null));
        await (reserved is [var winner, ..] ? DecideAsync(new VoidPending(winner)) : Task.CompletedTask);
        var corrected = await WinnersOfAsync(1, pending: null, pastLimits: true);
        var paid = await WinnersOfAsync(2, pending: null);
        if (reserved is [_, var kept, ..])
        {
            await DecideAsync(new CapturePending(NewId(), kept, [.. sent[kept].Select(one => new Amount(one.Debit == payer ? 8u : 0u))]));
            await DecideAsync(new PostPending(kept, null));
        }

        // A clock's jump may have begun another day, with new room.
        if (await SetLimitAsync(0, revision: 1) == first && (reserved.Length, corrected.Length, paid.Length) != (3, 1, 1))
        {
            throw new SimulationFailedException(
                Checkers.RulesHold,
                $"The limit of {payer} took {reserved.Length} reservations, {corrected.Length} corrections and {paid.Length} payments.");
        }

        // Returns the day of the change.
        async Task<DateOnly> SetLimitAsync(uint amount, int revision)
        {
            var change = new ChangeAccount(payer, revision) { DebitLimits = [terms with { Amount = new Amount(amount) }] };
            return LedgerCalendar.OfUtc.DayOf(((CommandResult.Done)await DecideAsync(change)).Place.Timestamp);
        }

        // Half of them are decided by the shard of another payer, so that the limit counts a leg.
        async Task<TransactionId[]> WinnersOfAsync(int count, PendingTerms? pending, bool pastLimits = false)
        {
            var rivals = Enumerable.Range(0, count).Select(_ =>
            {
                var (other, own) = (_random.Pick(accounts), new Transfer(payer, _random.Pick(accounts)[1], new Amount(10)));
                Transfer[] transfers = _random.Chance(0.5) ? [own] : [NewTransfer(other[0], other[1]), own];
                return new SubmitTransaction(NewId(), transfers) { Pending = pending, PastLimits = pastLimits };
            }).ToArray();
            Array.ForEach(rivals, rival => sent.Add(rival.Id, rival.Transfers));
            var results = await Task.WhenAll(rivals.Select(DecideAsync));
            return [.. rivals.Where((_, i) => results[i] is CommandResult.Done).Select(rival => rival.Id)];
        }
    }
}
