using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>Replacements: a reservation has at most one successor, a refusal keeps it, and no capture is paid twice.</content>
internal sealed partial class Client
{
    /// <summary>In each round a replacement is refused. Then several commands race to end the reservation, and exactly one wins.</summary>
    public void RunCards(int rounds) => _process.Run(async () =>
    {
        var accounts = await OpenRaceAccountsAsync(tries: int.MaxValue);
        var payer = _random.Pick(accounts)[0];
        SubmitTransaction? open = null;
        for (var round = 0; round < rounds; round++)
        {
            if (open is null)
            {
                open = NewReservation();
                await WinnerOfAsync(open);
            }

            var unfunded = new Transfer(_random.Pick(accounts)[1], payer, new Amount(1_000_000));
            var declined = open with { Id = NewId(), Replaces = open.Id, Transfers = [.. open.Transfers, unfunded] };
            if (await DecideAsync(declined) is not CommandResult.Refused { Why.Code: RefusalCode.InsufficientFunds })
            {
                throw new SimulationFailedException(Checkers.BooksBalance, $"{declined.Id} is not refused for its funds.");
            }

            var raise = NewReservation() with { Replaces = open.Id };
            Command[] ends = [new PostPending(open.Id, null), new VoidPending(open.Id), raise with { Id = NewId(), Pending = null }];
            var winner = await WinnerOfAsync(raise, NewReservation() with { Replaces = open.Id }, _random.Pick(ends));
            open = winner is SubmitTransaction { Pending: not null } successor ? successor : null;
            await RaceCapturesAsync(NewReservation());
        }

        await RaceFinalBillAsync(NewReservation());
        await RaceSwapsAsync(_random.Pick(accounts));
        await RaceForLimitAsync(accounts);
        await FreezeScheduledAsync(accounts);
        for (var round = 0; round < rounds; round++)
        {
            await RacePricesAsync(payer, _random.Pick(accounts)[1]);
        }

        IsDone = true;

        SubmitTransaction NewReservation() =>
            new(NewId(), NewTransfer(payer, _random.Pick(accounts)[1]), NewTransfer(payer, _random.Pick(accounts)[1]))
            {
                Pending = new PendingTerms(null),
            };
    });

    /// <summary>Two captures race with a raise. The order must then cost its newest amounts, whichever of them came first.</summary>
    private async Task RaceCapturesAsync(SubmitTransaction order)
    {
        await WinnerOfAsync(order);
        Amount[] third = [.. order.Transfers.Select(transfer => new Amount((transfer.Amount.Value + 2) / 3))];
        var captures = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => DecideAsync(new CapturePending(NewId(), order.Id, third))));
        var raise = (ulong)_random.Between(1, 10);
        var successor = await RaiseAsync(order, raise);

        var captured = (ulong)(await captures).Count(result => result is CommandResult.Done);
        var costs = third.Select((part, i) => (captured * part.Value) + (successor?.Transfers[i].Amount.Value ?? 0)).ToArray();
        var newest = order.Transfers.Select(transfer => transfer.Amount.Value + (successor is null ? 0 : raise)).ToArray();
        if (!costs.SequenceEqual(newest))
        {
            throw new SimulationFailedException(
                Checkers.BooksBalance, $"The order {order.Id} of {string.Join(" + ", newest)} costs {string.Join(" + ", costs)}.");
        }

        if (successor is not null)
        {
            await WinnerOfAsync(new PostPending(successor.Id, null));
        }
    }

    /// <summary>A capture races with a bill of the whole order that names no remaining amounts. Exactly one of them is charged.</summary>
    private async Task RaceFinalBillAsync(SubmitTransaction order)
    {
        await WinnerOfAsync(order);
        var capture = DecideAsync(new CapturePending(NewId(), order.Id, [new Amount(1), Amount.Zero]));
        var bill = await DecideAsync(order with { Id = NewId(), Replaces = order.Id, Pending = null });
        if (new[] { await capture, bill }.Count(result => result is CommandResult.Done) != 1)
        {
            throw new SimulationFailedException(Checkers.BooksBalance, $"The bill of {order.Id} gets {bill}, its capture {await capture}.");
        }

        await DecideAsync(new VoidPending(order.Id));
    }

    /// <summary>Two workers each void one reservation and bill it, in an atomic batch. Exactly one of them is charged.</summary>
    /// <param name="pair">An account that may owe, and one to pay, on one shard.</param>
    private async Task RaceSwapsAsync(AccountId[] pair)
    {
        var order = new SubmitTransaction(NewId(), NewTransfer(pair[0], pair[1])) { Pending = new PendingTerms(null) };
        await WinnerOfAsync(order);
        var swaps = await Task.WhenAll(Enumerable.Range(0, 2).Select(
            _ => ResultsOfAsync([new VoidPending(order.Id), order with { Id = NewId(), Pending = null }], atomic: true)));
        if (swaps.Count(results => results[1] is CommandResult.Done) is not 1 and var bills)
        {
            throw new SimulationFailedException(Checkers.BooksBalance, $"The order {order.Id} is billed {bills} times.");
        }
    }

    // Null if the captures have taken all of it. Each try has the same id, which a refusal does not use up.
    private async Task<SubmitTransaction?> RaiseAsync(SubmitTransaction order, ulong raise)
    {
        var successor = order with { Id = NewId(), Replaces = order.Id, IfRemaining = [.. order.Transfers.Select(one => one.Amount)] };
        while (true)
        {
            successor = successor with
            {
                Transfers = [.. order.Transfers.Zip(successor.IfRemaining!, (one, left) => one with { Amount = new(left.Value + raise) })],
            };
            switch (await DecideAsync(successor))
            {
                case CommandResult.Done:
                    return successor;
                case CommandResult.Refused { Why.Code: RefusalCode.AlreadyPosted }:
                    return null;
                case CommandResult.Refused { Why.Remaining: { } remaining } when !remaining.Equals(successor.IfRemaining):
                    successor = successor with { IfRemaining = remaining };
                    break;
                case var other:
                    throw new SimulationFailedException(Checkers.BooksBalance, $"The raise {successor.Id} ends with {other}.");
            }
        }
    }

    private async Task<Command> WinnerOfAsync(params Command[] rivals)
    {
        var results = await Task.WhenAll(rivals.Select(DecideAsync));
        return rivals.Where((_, i) => results[i] is CommandResult.Done).ToArray() is [var winner]
            && results.OfType<CommandResult.Refused>().All(lost => lost.Why.ReplacedBy == (winner as SubmitTransaction)?.Id)
                ? winner
                : throw new SimulationFailedException(Checkers.BooksBalance, $"No single winner: {string.Join<object>("; ", results)}");
    }

    private async Task<CommandResult> DecideAsync(Command command)
    {
        await ThinkAsync();
        var what = command is SubmitTransaction submit ? $"submit {submit.Id} for {submit.Replaces}" : command.GetType().Name;
        return (await SendAsync(what, [command], tries: int.MaxValue))![0];
    }
}
