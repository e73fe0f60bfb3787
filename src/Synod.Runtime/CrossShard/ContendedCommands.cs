namespace Synod.Runtime;

/// <summary>
/// Retries the commands that one shard has refused because of prepared legs (<see cref="Hold"/>s), until no result depends on those legs.
/// Each round examines an account once, and resends in one call all commands that no undecided leg blocks. The commands must have no
/// prepared legs of their own, because waiting with those could deadlock.
/// </summary>
/// <param name="patience">Limits the time, and paces the waiting.</param>
internal sealed class ContendedCommands(CrossShardLedger ledger, IShard shard, Validity validity, Contention patience)
{
    // One for each account, because a pending leg must be new to each of its accounts once.
    private readonly Dictionary<AccountId, Contention> _accounts = [];

    /// <summary>Submits commands, and returns their final results.</summary>
    public async Task<CommandResult[]> SubmitAsync(IReadOnlyList<Command> commands) =>
        await RetryAsync(commands, await shard.SubmitAsync(commands, validity, CancellationToken.None));

    /// <summary>Returns the final results of commands that were submitted once. Failures are returned as results too.</summary>
    public async Task<CommandResult[]> RetryAsync(IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results)
    {
        var items = commands.Zip(results, (command, result) => new Item(command, result)).ToArray();
        try
        {
            while (Array.FindAll(items, item => item.Doubted is not null) is [_, ..] open)
            {
                await RunRoundAsync(open);
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            return Array.ConvertAll(items, item => item.Doubted is null ? item.Result : ServiceAnswer.NotExecuted(e));
        }

        return Array.ConvertAll(items, item => item.Result);
    }

    private async Task RunRoundAsync(Item[] open)
    {
        if (patience.IsOver)
        {
            Array.ForEach(open, item => item.Result = Contention.GivenUp(item.Doubted!));
            return;
        }

        var blockers = await FindBlockersAsync(open);
        var ready = Array.FindAll(open, item => TryMakeReady(item, blockers[item.Doubted!.Held!.Value]));
        if (ready is not [])
        {
            var results = await shard.SubmitAsync(Array.ConvertAll(ready, item => item.Command), validity, CancellationToken.None);
            foreach (var (item, result) in ready.Zip(results))
            {
                item.Result = result;
                item.HasWaited = false;
            }
        }
        else if (Array.Exists(open, item => item.HasWaited))
        {
            await patience.PauseAsync(CancellationToken.None);
        }
    }

    private async Task<Dictionary<AccountId, IReadOnlyList<Hold>?>> FindBlockersAsync(Item[] open)
    {
        Refusal[] refusals = [.. open.Select(item => item.Doubted!).DistinctBy(why => why.Held)];
        var blockers = await Task.WhenAll(
            refusals.Select(why => ContentionOf(why.Held!.Value).FindBlockersAsync(shard, why, CancellationToken.None).AsTask()));
        return refusals.Zip(blockers).ToDictionary(pair => pair.First.Held!.Value, pair => pair.Second);
    }

    // Returns true if the command is to be resent now. Otherwise it waits, or its refusal is final.
    private bool TryMakeReady(Item item, IReadOnlyList<Hold>? blockers)
    {
        if (blockers is { Count: > 0 })
        {
            item.HasWaited = true;
            return false;
        }

        if (blockers is not null || item.HasWaited)
        {
            return true;
        }

        if (item.Doubted!.Code == RefusalCode.Unsettled)
        {
            // Only the legs of pending transactions are left. The command says so, and the shard no longer waits for them.
            var legs = new ValueList<NewestLeg>([.. _accounts.Values.SelectMany(account => account.CheckedLegs)]);
            item.Command = (SubmitTransaction)item.Command with { CheckedLegs = legs };
            return true;
        }

        item.IsFinal = true;
        return false;
    }

    private Contention ContentionOf(AccountId account) =>
        _accounts.TryGetValue(account, out var contention) ? contention : _accounts[account] = ledger.NewContention();

    private sealed class Item(Command command, CommandResult result)
    {
        public Command Command { get; set; } = command;

        public CommandResult Result { get; set; } = result;

        /// <summary>True if undecided legs were found after the refusal. It is out of date once they have ended.</summary>
        public bool HasWaited { get; set; }

        public bool IsFinal { get; set; }

        /// <summary>The refusal, while prepared legs may still change it; otherwise null.</summary>
        public Refusal? Doubted => !IsFinal && Result is CommandResult.Refused { Why: { MayPass: true } why } ? why : null;
    }
}
