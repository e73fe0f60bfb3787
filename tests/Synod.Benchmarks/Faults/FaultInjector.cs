namespace Synod.Benchmarks;

/// <summary>Causes faults, and heals them.</summary>
/// <param name="machines">The machines.</param>
/// <param name="network">Their network; null if no fault needs it.</param>
/// <param name="clocks">Their clocks; null if no fault needs them.</param>
internal sealed class FaultInjector(BenchMachines machines, PrivateNetwork? network, FakeClocks? clocks)
{
    // Ahead and behind in turn.
    private TimeSpan _clockError = TimeSpan.FromHours(-1);

    /// <summary>Begins a fault.</summary>
    /// <returns>The function that heals it.</returns>
    public async Task<Func<Task>> BeginAsync(Strike strike, CancellationToken cancellationToken)
    {
        var (victim, program) = (strike.Victim, machines.Programs[strike.Victim]);
        switch (strike.Fault)
        {
            case MachineFault.Kill:
                Signal(program, ProcessSignal.Kill);
                return KeepDown(victim, () => { });
            case MachineFault.FullDisk:
                FullDisk.Set(program, isFull: true);
                return KeepDown(victim, () => FullDisk.Set(program, isFull: false));
            case MachineFault.Freeze:
                Signal(program, ProcessSignal.Suspend);
                return KeepDown(victim, () => Signal(program, ProcessSignal.Continue));
            case MachineFault.Slow:
                return SlowDown(victim, program);
            case MachineFault.Clock:
                clocks!.Set(victim, _clockError = -_clockError);
                return () =>
                {
                    clocks.Set(victim, TimeSpan.Zero);
                    return Pause.ForAsync(FakeClocks.Delay, cancellationToken);
                };
            default:
                await CutAsync(network!, strike);
                return network!.MendAsync;
        }
    }

    private static Task CutAsync(PrivateNetwork network, Strike strike)
    {
        var all = Enumerable.Range(0, strike.Machines).Where(other => other != strike.Victim).SelectMany(BothWays);
        return strike.Fault switch
        {
            MachineFault.Link => network.DropAsync(BothWays(strike.Peer)),
            MachineFault.OneWay => network.DropAsync([(strike.Peer, strike.Victim)]),
            MachineFault.VotePort => network.DropAsync(all, BenchMachines.VotesPort),
            MachineFault.SiloPort => network.DropAsync(all, BenchMachines.SiloPort),
            _ => network.DropAsync(all),
        };

        IEnumerable<(int From, int To)> BothWays(int other) => [(strike.Victim, other), (other, strike.Victim)];
    }

    private static void Signal(ChildProgram program, ProcessSignal signal)
    {
        if (!program.HasEnded)
        {
            _ = ChildProgram.TrySend(program.Id, signal);
        }
    }

    private static async Task StutterAsync(ChildProgram program, Task healing)
    {
        while (!healing.IsCompleted && !program.HasEnded)
        {
            Signal(program, ProcessSignal.Suspend);
            await Task.WhenAny(healing, Pause.ForAsync(TimeSpan.FromMilliseconds(400), CancellationToken.None));
            Signal(program, ProcessSignal.Continue);
            await Task.WhenAny(healing, Pause.ForAsync(TimeSpan.FromMilliseconds(100), CancellationToken.None));
        }
    }

    private Func<Task> SlowDown(int victim, ChildProgram program)
    {
        var healing = new TaskCompletionSource();
        var stutter = StutterAsync(program, healing.Task);
        var heal = KeepDown(victim, healing.SetResult);
        return () => Task.WhenAll(heal(), stutter);
    }

    // A new process would not have the fault, so the victim is not started again before the healing.
    private Func<Task> KeepDown(int victim, Action heal)
    {
        machines.KeptDown = victim;
        return () =>
        {
            heal();
            machines.KeptDown = null;
            return Task.CompletedTask;
        };
    }
}
