using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Histories;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>Sums, and the payments that show whether they are those of one instant.</content>
internal sealed partial class Client
{
    /// <summary>Adds up one group after the other, until a condition holds.</summary>
    /// <param name="isOver">The condition.</param>
    /// <param name="pace">The longest think time before each read.</param>
    /// <param name="server">The server that is asked; null for any.</param>
    public void RunSums(Func<bool> isOver, TimeSpan pace, string? server = null) => _process.Run(async () =>
    {
        _server = server;
        while (!isOver())
        {
            await ThinkAsync(pace);
            await ReadSumsAsync(_random.Pick(_groups));
        }

        IsDone = true;
    });

    /// <summary>Passes money around a group's accounts. Each payment begins after the answer to the one that funds it.</summary>
    /// <param name="group">The group.</param>
    /// <param name="payments">How many.</param>
    /// <param name="server">The server that is asked.</param>
    public void RunRing(AccountGroup group, int payments, string server) => _process.Run(async () =>
    {
        _server = server;
        for (var i = 0; i < payments; i++)
        {
            await InsistAsync(group, NewRingPayment(group, i));
        }

        IsDone = true;
    });

    /// <summary>Through each server in turn, passes money once around a group's accounts and adds them up, until all is answered.</summary>
    public void RunLastSums(AccountGroup group) => _process.Run(async () =>
    {
        foreach (var server in _deployment.ServerNames)
        {
            _server = server;
            for (var i = 0; i < group.Accounts.Count; i++)
            {
                var payment = NewRingPayment(group, i);
                await UntilAnsweredAsync(() => SubmitAsync(group, payment));
            }

            await UntilAnsweredAsync(() => ReadSumsAsync(group));
        }

        IsDone = true;
    });

    private SubmitTransaction NewRingPayment(AccountGroup group, int number) => new(
        NewId(),
        new Transfer(group.Accounts[number % group.Accounts.Count], group.Accounts[(number + 1) % group.Accounts.Count], new Amount(1)));

    private async Task ReadSumsAsync(AccountGroup group)
    {
        var call = Begin(group, new Operation.ReadSums(group.Accounts));
        var query = new SumAccounts(new SumFilter(group.Prefix, SumAccounts.MaxParts));
        var answer = await CallAsync(call.Operation.ToString(), s => s.RunAsync(Topology.Ledger, query, CancellationToken.None));
        if (answer.Value is { } sums)
        {
            var totals = group.Accounts.Select(id => TotalsOf(sums.SingleOrDefault(sum => sum.Group == id.Value)));
            End(call, new Answer.OfAccounts([.. totals]));
        }

        static Totals? TotalsOf(AccountSum? sum) => sum is null
            ? null
            : default(Totals) with { DebitsPosted = new Amount((UInt128)sum.Debits), CreditsPosted = new Amount((UInt128)sum.Credits) };
    }
}
