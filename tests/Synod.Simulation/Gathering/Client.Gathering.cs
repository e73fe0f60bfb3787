using Synod.Engine.Hosts;
using Synod.Ledger;

namespace Synod.Simulation;

/// <content>Single payments that reach one server at about the same time.</content>
internal sealed partial class Client
{
    /// <summary>Sends bursts of payments. Some are retries, some misuse an id, and many lack funds.</summary>
    public void RunBursts(int bursts) => _process.Run(async () =>
    {
        for (var i = 0; i < bursts; i++)
        {
            await ThinkAsync();
            var (group, server) = (_random.Pick(_groups), _random.Pick(_deployment.ServerNames));
            await Task.WhenAll(Enumerable.Range(0, _random.Between(3, 6)).Select(_ => SubmitAsync(group, [Draw(group)], server)));
            await ReadAccountsAsync(group);
        }

        IsDone = true;

        SubmitTransaction Draw(AccountGroup group) => _random.Below(12) switch
        {
            0 when group.Sent.Count > 0 => Recent(group),
            1 when group.Sent.Count > 0 => NewMisuse(group),
            < 6 when group.IsSpread => NewPlainTransfer(group),
            _ => NewTransaction(group, null),
        };
    });

    /// <summary>Has a server run the <see cref="SilentShardScene"/>.</summary>
    public void RunBesideSilentShard() => _process.Run(async () =>
    {
        _server = _random.Pick(_deployment.ServerNames);
        var scene = new SilentShardScene(await OpenRaceAccountsAsync(), _deployment.Topology.Options, _random.Fork());
        var (process, service) = _deployment.ServerOf(_server)!.Value;
        process.Run(async () => IsDone = await service.RunAsync(Topology.Ledger, scene, CancellationToken.None));
    });
}
