using System.Diagnostics;

namespace Synod.Drill;

/// <content>The checks of a struck machine and of its ledgers, while the strike lasts.</content>
internal sealed partial class FaultDrill
{
    private async Task PrepareVictimsAsync(Strike strike)
    {
        // The first read of an account needs the directory and a stored block. Behind a cut it would wait for them, and show nothing.
        await ReadAtVictimsAsync(strike);
        if (strike.LastingCuts.Length > 0)
        {
            await _cluster.SuperviseAsync(_timed.SetTimersEverywhereAsync(), "a timer on each machine");
        }
    }

    private async Task JudgeFailoverAsync(Strike strike)
    {
        await PayEverywhereAsync();
        await ReadAtVictimsAsync(strike);

        // Recovery from two faults may wait until Orleans declares a silo dead.
        if (strike.Faults is [{ Kind: FaultKind.Freeze } freeze])
        {
            _log.Fail(await FindAsync(() => FindLateFailoverAsync(_cluster.Machines[freeze.Victim])));
        }
    }

    // A silo is demoted only until Orleans declares it dead, so a demotion that shows after the payments proves that they came first.
    // It may have yet to come: the payments do not wait for a silo that leads none of their shards.
    private async Task<IEnumerable<string>> FindLateFailoverAsync(ClusterMachine frozen)
    {
        var waited = Stopwatch.StartNew();
        var isDemoted = false;
        await Pause.UntilAsync(HasVerdictAsync, default);
        return isDemoted ? [] : [$"Payments have waited until Orleans declared {frozen.Name} dead."];

        async Task<bool> HasVerdictAsync()
        {
            var health = await _cluster.TryGetAsync(_cluster.Sound.First(), "/health/ready");
            isDemoted = health?.Contains($"{frozen.Address}:{frozen.SiloPort} is demoted", StringComparison.Ordinal) == true;
            return isDemoted || waited.Elapsed > _plan.Patience;
        }
    }

    private async Task JudgeLastingCutsAsync(Strike strike)
    {
        if (strike.LastingCuts.Length == 0)
        {
            return;
        }

        foreach (var cut in strike.LastingCuts)
        {
            _log.Fail(await FindAsync(() => _keys.FindAcceptedAsync(_cluster.Machines[cut.Victim])));
        }

        await ExpectNoneAsync(() => Task.FromResult(_timed.FindUnfired()), FindSecondLeadersAsync);
    }

    // The machines that are cut off by now learn neither of the death nor of the successor.
    private async Task ReplaceAsync(Fault fault)
    {
        var (machine, struck) = (_cluster.Machines[fault.Victim], _cluster.Struck);
        _log.Note($"Beginning: {fault}");
        _cluster.Struck = [.. struck, machine];
        var startSuccessor = await _injector.BeginAsync(fault);
        await PayEverywhereAsync();

        _keys.ExpectRefusalsAt(new Uri(machine.Url));
        await startSuccessor();
        await _cluster.SuperviseAsync(
            Eventually.ReadAsync(() => _cluster.TryGetAsync(machine, "/health/ready"), text => text is not null), "a ready successor");
        _cluster.Struck = struck;
        await PayEverywhereAsync();
        await ExpectNoneAsync(FindSecondLeadersAsync);
    }

    private async Task ReadAtVictimsAsync(Strike strike)
    {
        foreach (var victim in strike.Faults.Where(fault => fault.IsOfNetwork).SelectMany(_injector.StruckBy))
        {
            _log.Fail(await FindAsync(() => _quiet.FindStaleAsync(victim)));
        }
    }

    private async Task PayEverywhereAsync()
    {
        _log.Note("Waiting for a payment on each shard");
        _log.Fail(await FindAsync(() => _quiet.PayAsync(_plan.Patience)));
    }

    // The status names one leader of each shard, so this reads each machine's own gauges.
    private async Task<IEnumerable<string>> FindSecondLeadersAsync()
    {
        var metrics = await Task.WhenAll(_cluster.Sound.Select(_cluster.ReadMetricsAsync));
        var leaders = metrics.SelectMany(one => one["synod_shard_height"]).CountBy(sample => sample.Split("shard=\"")[1].Split('"')[0]);
        return leaders.Any()
            ? leaders.Where(shard => shard.Value > 1).Select(shard => $"{shard.Key} has {shard.Value} leaders.")
            : ["No machine reports a shard that it leads."];
    }
}
