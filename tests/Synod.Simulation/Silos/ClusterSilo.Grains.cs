using System.Runtime.CompilerServices;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>The part of Orleans and of the grains: calls between silos, and the activations of shards.</content>
internal sealed partial class ClusterSilo : ISleepPeers
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<ShardKey, Task<Shard>> _activations = [];
    private bool _isStopping;

    /// <summary>The shards that have an activation here, in any state.</summary>
    public IEnumerable<ShardKey> Activated => _activations.Keys;

    bool ISleepPeers.HavePoller => View.Active.Length > 5;

    private static UnavailableException Moving => new(UnavailableReason.Draining, "The shard is moving.");

    /// <summary>Calls the silo that is to lead a shard, until it answers, the demotions change, or the time is over.</summary>
    public async Task<T> CallLeaderAsync<T>(ShardKey shard, Func<ClusterSilo, Task<T>> ask)
    {
        var leader = View.LeaderOf(shard);

        // The box keeps the answer out of the transcript.
        var call = _run.Network.CallAsync(
            Process, leader.Name, () => leader.Process, $"{shard}", async _ => new StrongBox<T>(await ask(leader)), mayRepeat: false);
        View.Called.Add(leader.Address);
        await Task.WhenAny(call, View.Moved, Process.PassAsync(leader.Process.IsAlive ? ResponseTimeout : ClusterView.Tick));
        View.Called.Remove(leader.Address);
        return call.IsCompleted ? (await call).Value! : throw Moving;
    }

    /// <summary>Answers a call to a shard, which is activated if this silo takes itself for its leader.</summary>
    public async Task<T> ServeAsync<T>(ShardKey key, Func<Shard, ValueTask<T>> call, bool isUse)
    {
        var shard = await (_activations.GetValueOrDefault(key)
            ?? (_activations[key] = View.Leads(key) && !_isStopping ? ActivateAsync(key) : throw Moving));
        if (shard.Sleep?.TryBeginCall() == false)
        {
            throw Moving;
        }

        try
        {
            await Task.WhenAny(shard.Started, Process.PassAsync(_run.Options.SubmitTimeout));
            return await ServiceAnswer.OfAsync(() => call(shard));
        }
        finally
        {
            shard.Sleep?.EndCall(isUse);
        }
    }

    TimeSpan ISleepPeers.DrawPause() => TimeSpan.FromSeconds(5 * _random.Fraction());

    string ISleepPeers.NameLeaderOf(LedgerName ledger) => View.LeaderOf(new ShardKey(ledger, 0)).Name;

    Task<string?> ISleepPeers.ServeAsync(TimeKey timer, CancellationToken stop) =>
        CallLeaderAsync(new ShardKey(timer.Ledger!.Value, 0), leader => leader.ServeTimerAsync(timer));

    async Task<AlarmShare?> ISleepPeers.AskShareAsync(CancellationToken stop)
    {
        AlarmShare? share = null;
        await TenantClients.TryAsync(async () => share = await CallLeaderAsync(ShardKey.Directory, poller => poller.ShareAlarmsAsync()));
        return share;
    }

    private async Task<Shard> ActivateAsync(ShardKey key)
    {
        await Task.Yield();
        try
        {
            var info = key == ShardKey.Directory ? LedgerListShards.Info : Shards.Find(key.Ledger) ?? await AskLedgerAsync(key.Ledger);
            if (info.IsDeleted || Shards.IsDeleted(key.Ledger))
            {
                throw UnavailableException.Deleted(key.Ledger);
            }

            var activation = new Activation();
            var standby = await Shards.TakeAsync(key, activation);
            var identity = new ShardIdentity(info.Shards, new ShardOrigin(SimSource.Origin, key).ToString()) { Together = info.Together };
            var ports = _ports with { FirstSet = info.FirstSet, Deletion = info.Deletion };
            var shard = new Shard(key, identity, ports, _run.Options, Logs, standby);
            _background.Start(BackgroundWork.Cluster, _ => LeadAsync(shard, info, activation), default);
            return shard;
        }
        catch
        {
            _activations.Remove(key);
            throw;
        }
    }

    private async Task<LedgerInfo> AskLedgerAsync(LedgerName ledger)
    {
        await LedgerList.RunAsync(ConfirmLeadership.Instance, default);
        return await LedgerList.RunAsync(new FindLedger(ledger), default) ?? throw new LedgerNotFoundException(ledger.Value);
    }

    private async Task LeadAsync(Shard shard, LedgerInfo info, Activation activation)
    {
        using var leaving = new CancellationTokenSource();
        _run.World.Log($"{this} activates {shard.Key}");
        var loop = shard.RunLoopAsync(default);
        var holds = info.Shards > 1 ? Route(info).KeepHoldsAsync(shard, Logs, leaving.Token) : Task.CompletedTask;
        Shards.Lead(shard, loop, checkpoints: null);
        await loop;
        await (shard.Sleep is { IsClosed: true } ? Task.CompletedTask : activation.Deactivated);
        leaving.Cancel();
        await holds;
        Shards.Return(shard.Key, activation);
        _activations.Remove(shard.Key);
        _run.World.Log($"{this} has deactivated {shard.Key}");
    }

    // The proposals to one acceptor are pushed to the standbys, which therefore miss some.
    private IAcceptor? OpenFeeding(int number, ShardKey shard) =>
        number > 1 ? Store.Open(number, shard) : new FeedingAcceptor(Store.Open(number, shard)!, (height, block) =>
        {
            foreach (var other in View.Active.Where(silo => silo != this && !_run.Network.IsCut(Name, silo.Name)))
            {
                _run.World.Schedule(TimeSpan.FromMilliseconds(1), other.Process, () => other.Shards.Hear(shard, height, [block]));
            }
        });

    private sealed class Activation : IShardActivation
    {
        private readonly TaskCompletionSource _deactivated = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Deactivated => _deactivated.Task;

        public void Deactivate(string why) => _deactivated.TrySetResult();
    }
}
