using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Retries the commands that one shard has refused because of prepared legs (<see cref="Hold"/>s), until no result depends on those legs.
/// Each round examines an account once, and resends in one call all commands that no undecided leg blocks. Refused commands with a
/// common account keep their order. The commands must have no prepared legs of their own, because waiting with those could deadlock.
/// </summary>
/// <param name="patience">Limits the time, and paces the waiting.</param>
internal sealed class ContendedCommands(CrossShardLedger ledger, IShard shard, SubmitOptions submitOptions, Contention patience)
{
    // One for each account, because a pending leg must be new to each of its accounts once.
    private readonly Dictionary<AccountId, Contention> _accounts = [];

    /// <summary>Submits commands, and returns their final results.</summary>
    public async Task<CommandResult[]> SubmitAsync(IReadOnlyList<Command> commands) =>
        await RetryAsync(commands, await shard.SubmitAsync(commands, submitOptions, CancellationToken.None));

    /// <summary>Returns the final results of commands that were submitted once. Failures are returned as results too.</summary>
    public async Task<CommandResult[]> RetryAsync(IReadOnlyList<Command> commands, IReadOnlyList<CommandResult> results)
    {
        var items = commands.Zip(results, (command, result) => new Item(command, result)).ToArray();
        try
        {
            while (FindOpen(items) is [_, ..] open)
            {
                await RunRoundAsync(open);
            }
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            FindOpen(items).ForEach(item => item.Result = ServiceAnswer.NotExecuted(e));
        }

        return Array.ConvertAll(items, item => item.Result);
    }

    // Returns the refused commands that prepared legs may still let pass, directly or through an earlier command.
    private static List<Item> FindOpen(Item[] items)
    {
        var open = new List<Item>();
        var unsettled = new HashSet<AccountId>();
        var previewed = new HashSet<AccountId>();
        foreach (var item in items)
        {
            if (item.Result is CommandResult.Previewed)
            {
                previewed.UnionWith(item.Accounts);
            }

            // The refusal may be due to a leg that was only previewed. Resent without that leg, the command would count its money again.
            if (item.Refusal is not { } why || previewed.Overlaps(item.Accounts))
            {
                continue;
            }

            if (why.MayPass || (BatchOrder.MayDependOnOrder(item.Result) && unsettled.Overlaps(item.Accounts)))
            {
                open.Add(item);
                unsettled.UnionWith(item.Accounts);
            }
        }

        return open;
    }

    private async Task RunRoundAsync(List<Item> open)
    {
        if (patience.IsOver)
        {
            open.ForEach(item => item.Result = Contention.GivenUp(item.Refusal));
            return;
        }

        var ready = SelectReady(open, await FindBlockersAsync(open));
        if (ready is not [])
        {
            var results = await shard.SubmitAsync(ready.ConvertAll(item => item.Command), submitOptions, CancellationToken.None);
            foreach (var (item, result) in ready.Zip(results))
            {
                item.Result = result;
                item.HasWaited = false;
            }
        }
        else if (open.Exists(item => item.HasWaited))
        {
            await patience.PauseAsync(CancellationToken.None);
        }
    }

    private async Task<Dictionary<AccountId, IReadOnlyList<Hold>?>> FindBlockersAsync(List<Item> open)
    {
        Refusal[] refusals = [.. open.Select(item => item.Refusal!).Where(why => why.MayPass).DistinctBy(why => why.Held)];
        var blockers = await Task.WhenAll(
            refusals.Select(why => ContentionOf(why.Held!.Value).FindBlockersAsync(shard, why, CancellationToken.None).AsTask()));
        return refusals.Zip(blockers).ToDictionary(pair => pair.First.Held!.Value, pair => pair.Second);
    }

    // Returns the commands to resend now. Each of the others waits, or its refusal is final.
    private List<Item> SelectReady(List<Item> open, Dictionary<AccountId, IReadOnlyList<Hold>?> blockersByAccount)
    {
        var ready = new List<Item>();
        var waiting = new HashSet<AccountId>();
        var resent = new HashSet<AccountId>();
        foreach (var item in open)
        {
            var blockers = item.Refusal!.Held is { } held ? blockersByAccount[held] : null;
            if (blockers is { Count: > 0 } || waiting.Overlaps(item.Accounts))
            {
                item.HasWaited = true;
                waiting.UnionWith(item.Accounts);
            }
            else if (TryMakeReady(item, blockers) || resent.Overlaps(item.Accounts))
            {
                ready.Add(item);
                resent.UnionWith(item.Accounts);
            }
            else
            {
                item.IsFinal = true;
            }
        }

        return ready;
    }

    // Returns true if a command that nothing blocks may now get another result.
    private bool TryMakeReady(Item item, IReadOnlyList<Hold>? blockers)
    {
        if (blockers is not null || item.HasWaited)
        {
            return true;
        }

        if (item.Refusal!.Code == RefusalCode.Unsettled)
        {
            // Only the legs of pending transactions are left. The command says so, and the shard no longer waits for them.
            var legs = new ValueList<NewestLeg>([.. _accounts.Values.SelectMany(account => account.CheckedLegs)]);
            item.Command = (SubmitTransaction)item.Command with { CheckedLegs = legs };
            return true;
        }

        return false;
    }

    private Contention ContentionOf(AccountId account) =>
        _accounts.TryGetValue(account, out var contention) ? contention : _accounts[account] = ledger.NewContention();

    private sealed class Item(Command command, CommandResult result)
    {
        public Command Command { get; set; } = command;

        /// <summary>The accounts that order the command among the others. Only payments and their steps are retried together.</summary>
        public AccountId[] Accounts { get; } = [.. TransfersOf(command).SelectMany(t => new[] { t.Debit, t.Credit })];

        public CommandResult Result { get; set; } = result;

        /// <summary>True if undecided legs were found after the refusal. It is out of date once they have ended.</summary>
        public bool HasWaited { get; set; }

        public bool IsFinal { get; set; }

        /// <summary>The refusal, unless it was found to be final; otherwise null.</summary>
        public Refusal? Refusal => !IsFinal && Result is CommandResult.Refused refused ? refused.Why : null;

        private static IEnumerable<Transfer> TransfersOf(Command command) => command switch
        {
            SubmitTransaction submit => submit.Transfers,
            PrepareTransaction prepare => prepare.Transfers,
            DecideTransaction decide => TransfersOf(decide.Transaction),
            _ => Array.Empty<Transfer>(),
        };
    }
}
