using Synod.Ledger;

namespace Synod.Simulation;

/// <content>Calls that overlap with their own repeats.</content>
internal sealed partial class Client
{
    /// <summary>
    /// Makes a sale, and refunds small parts of it. Each refund is sent twice at about the same time. Unlike payments, refunds never share
    /// the steps of a batch, so each call runs the protocol across shards by itself.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="server">The server that is asked.</param>
    public void RunRepeatedRefunds(AccountGroup group, string server) => _process.Run(async () =>
    {
        _server = server;
        var sale = Payment(group.Accounts[0], group.Accounts[1], 100);
        if (await InsistAsync(group, sale) is Answer.Done)
        {
            var refunds = _random.Between(1, 6);
            for (var i = 0; i < refunds; i++)
            {
                var refund = new ReverseTransaction(NewId(), sale.Id) { Amounts = [new Amount(1)] };
                await Task.WhenAll(SendSoonAsync(refund), SendSoonAsync(refund));
            }
        }

        // The last copies are still on their way.
        await _process.PassAsync(2 * _deployment.Topology.Options.CommandLifetime);
        IsDone = true;

        async Task SendSoonAsync(Command refund)
        {
            await ThinkAsync(Hurry);
            await SubmitAsync(group, [refund]);
        }
    });
}
