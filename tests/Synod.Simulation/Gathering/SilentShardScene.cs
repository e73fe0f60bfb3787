using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>
/// One group pays between all pairs of shards, with and without funds. A shard is silent until the payments that do not need it are
/// answered, so the scene never ends if one of them waits for it. The scene is a query, because that gets a server's shards.
/// </summary>
/// <param name="accounts">For each shard, an account that may owe, and one that may not.</param>
/// <param name="options">How shards behave.</param>
/// <param name="random">Picks the shard, and the order of the payments.</param>
internal sealed class SilentShardScene(AccountId[][] accounts, ShardOptions options, SimRandom random) : ILedgerQuery<bool>
{
    public string Kind => "scene";

    async ValueTask<bool> ILedgerQuery<bool>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var (silent, silence) = (random.Below(accounts.Length), new TaskCompletionSource());
        var router = new LedgerShards(
            ledger.Info, [.. ledger.Shards.Select((shard, number) => number == silent ? new SilentShard(shard, silence.Task) : shard)],
            options with { MaxLonePayments = 0, ClaimTimeout = TimeSpan.FromHours(1) }, ledger.Time);
        var shards = Enumerable.Range(0, accounts.Length).ToArray();
        var payments = shards.SelectMany(from => shards.Select(to => (From: from, To: to))).OrderBy(_ => random.Fraction()).ToLookup(
            pair => pair.From == silent || pair.To == silent,
            pair => Task.WhenAll(
                PayAsync(router, $"paid.{pair.From}.{pair.To}", Funded(pair.From, pair.To)), OverdrawAsync(pair.From, pair.To)));
        await Task.WhenAll(payments[false]);

        // This id is still on its way to the silent shard. If another shard takes it, the audit finds it twice.
        await PayAtAnotherHomeAsync($"paid.{silent}.{silent}", silent);
        silence.SetResult();
        await Task.WhenAll(payments[true]);
        return true;

        async Task OverdrawAsync(int from, int to)
        {
            var id = $"refused.{from}.{to}";
            if (await PayAsync(router, id, new(accounts[from][1], accounts[to][0], new Amount(1_000_000))) is CommandResult.Refused
                && await PayAtAnotherHomeAsync(id, from) is CommandResult.Failed failed
                && failed.Why.Message == TransactionRouter.OnItsWay(TransactionId.Parse(id)).Why.Message && from == to)
            {
                // Only for a payment within a shard: the aborted leg of another may still hold the id.
                throw new SimulationFailedException(Checkers.Progress, $"The id {id} stays claimed after its refusal.");
            }
        }

        Task<CommandResult> PayAtAnotherHomeAsync(string id, int home)
        {
            var other = shards.First(shard => shard != home && shard != silent);
            return PayAsync(router, id, Funded(other, other));
        }
    }

    private Transfer Funded(int from, int to) => new(accounts[from][0], accounts[to][1], new Amount(1));

    // Small mailboxes and competing servers fail some payments even without faults.
    private static async Task<CommandResult> PayAsync(LedgerShards router, string id, Transfer transfer)
    {
        try
        {
            return (await router.SubmitAsync([new SubmitTransaction(TransactionId.Parse(id), transfer)], CancellationToken.None))[0];
        }
        catch (UnavailableException e)
        {
            return new CommandResult.Failed(e);
        }
    }
}
