using System.Diagnostics;
using static Synod.Drill.PrivateNetwork;

namespace Synod.Drill;

/// <summary>Causes faults. Each returns its healing.</summary>
internal sealed class FaultInjector(DrillPlan plan, FaultyCluster cluster)
{
    // Ahead and behind in turn. A ledger that wakes takes its leader's time, so its later timers wait as long as that clock was ahead.
    private TimeSpan _clockError = plan.IsNodes ? TimeSpan.FromHours(-1) : TimeSpan.FromSeconds(-20);

    private ProcessCluster Machines => cluster.Machines;

    /// <summary>The machines that may fail to serve under a fault.</summary>
    public IEnumerable<ClusterMachine> StruckBy(Fault fault) => fault switch
    {
        { IsOfStore: true } or { Kind: FaultKind.Clock or FaultKind.Blackout or FaultKind.Replace } => [],
        { Kind: FaultKind.Link or FaultKind.OneWay } => [Machines[fault.Victim], PeerOf(fault)],
        _ => [Machines[fault.Victim]],
    };

    public Task<Func<Task>> BeginAsync(Fault fault) =>
        fault.IsOfStore ? BeginAsync(fault, cluster.Accounts[fault.Victim - 1])
        : fault.IsOfNetwork ? CutAsync(fault, RoutesOf(fault))
        : BeginAsync(fault, Machines[fault.Victim]);

    // A new process would not have the fault, so the victim is not started again before the healing.
    private static Func<Task> KeepDown(ClusterMachine victim, Func<Task>? heal = null)
    {
        victim.IsKeptDown = true;
        return () =>
        {
            victim.IsKeptDown = false;
            return heal?.Invoke() ?? Task.CompletedTask;
        };
    }

    private static async Task StutterAsync(ServerProcess process, Func<bool> goesOn)
    {
        while (goesOn() && process.TrySend(ProcessSignal.Suspend))
        {
            await Pause.ForAsync(TimeSpan.FromMilliseconds(400), default);
            process.TrySend(ProcessSignal.Continue);
            await Pause.ForAsync(TimeSpan.FromMilliseconds(100), default);
        }
    }

    private static ProcessStartInfo LimitFiles(ServerProcess process, string size) => new("prlimit", $"--pid {process.Id} --fsize={size}:");

    private static Func<Task> All(Func<Task>[] healings) => () => Task.WhenAll(healings.Select(heal => heal()));

    private async Task<Func<Task>> BeginAsync(Fault fault, ClusterMachine victim)
    {
        var process = victim.Process;
        switch (fault.Kind)
        {
            case FaultKind.Kill:
                await victim.KillAsync();
                return KeepDown(victim);
            case FaultKind.Restart:
                var stopped = process.StopAsync();
                return KeepDown(victim, async () => Assert.True(await stopped == 0, $"SIGTERM was no clean stop:\n{process.LastLines}"));
            case FaultKind.Lose or FaultKind.Replace:
                await victim.DestroyAsync();
                victim.SiloPort = plan.IsNodes ? victim.SiloPort : Ports.Free();
                return KeepDown(victim, plan.IsNodes ? () => ReplaceNodeAsync(victim) : null);
            case FaultKind.Freeze:
                process.Suspend();
                return KeepDown(victim, () => Task.Run(process.Resume));
            case FaultKind.Slow:
                victim.IsKeptDown = true;
                var stutter = StutterAsync(process, () => victim.IsKeptDown);
                return KeepDown(victim, () => stutter);
            case FaultKind.FullDisk:
                await Tool.RunAsync(LimitFiles(process, "0"));
                return KeepDown(victim, () => Tool.TryAsync(LimitFiles(process, "unlimited")));
            case FaultKind.Clock:
                FaultyCluster.ClockOf(victim).SetAhead(_clockError = -_clockError);
                return () => Task.Run(() => FaultyCluster.ClockOf(victim).SetAhead(TimeSpan.Zero));
            default:
                await Task.WhenAll(Machines.Members.Select(machine => machine.KillAsync()));
                return All([.. Machines.Members.Select(machine => KeepDown(machine))]);
        }
    }

    private async Task<Func<Task>> BeginAsync(Fault fault, FaultyAccount victim)
    {
        switch (fault.Kind)
        {
            case FaultKind.StoreDown:
                return await victim.RefuseAsync();
            case FaultKind.StoreHang:
                return await victim.HangAsync();
            case FaultKind.StoreCut:
                return await CutAsync(fault, Route(Machines[fault.Victim], victim));
            case FaultKind.StoreLost:
                await victim.RefuseAsync();
                return () => cluster.ReplaceAsync(fault.Victim);
            default:
                return All(await Task.WhenAll(cluster.Accounts.Select(account => account.HangAsync())));
        }
    }

    private IEnumerable<string> RoutesOf(Fault fault)
    {
        var (victim, peer) = (Machines[fault.Victim], PeerOf(fault));
        var others = Machines.Members.Except([victim]);
        var own = plan.TakesAnAcceptor(fault) ? cluster.Accounts.Skip(fault.Victim - 1).Take(1) : [];
        return fault.Kind switch
        {
            FaultKind.Link => [Route(victim, peer), Route(peer, victim)],
            FaultKind.OneWay => [Route(peer, victim)],
            FaultKind.SiloPort => BothWays(machine => machine.SiloPort),
            FaultKind.VotePort when plan.IsNodes => BothWays(_ => ClusterMachine.VotesPort),
            FaultKind.VotePort => cluster.Accounts.Select(account => Route(victim, account)),
            _ =>
            [
                .. BothWays(_ => null), .. cluster.Accounts.Except(own).Select(account => Route(victim, account)),
                .. others.SelectMany(_ => own, Route),
            ],
        };

        IEnumerable<string> BothWays(Func<ClusterMachine, string?> port) =>
            others.SelectMany(other => new[] { Route(victim, other, port(other)), Route(other, victim, port(victim)) });
    }

    private ClusterMachine PeerOf(Fault fault) => Machines[(fault.Victim % plan.Size) + 1];

    private async Task ReplaceNodeAsync(ClusterMachine node)
    {
        await Machines.RecoverAsync();
        await cluster.ReplaceAsync(node.Number);
    }
}
