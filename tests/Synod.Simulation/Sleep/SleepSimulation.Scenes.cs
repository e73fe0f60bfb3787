using Synod.Engine.Hosts;
using Synod.Ledger;

namespace Synod.Simulation;

/// <content>Orders of events that a storm hardly ever brings about. A scene only sets the faults: the checkers judge as always.</content>
internal sealed partial class SleepSimulation
{
    // Beyond the lookahead, so the ledger falls asleep with a timer.
    private const uint SceneSeconds = 200;

    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeToFallAsleep = TimeSpan.FromSeconds(15);

    // It has no webhook to keep it awake, and only the storm deletes it.
    private static LedgerName Staged => Topology.Ledger;

    private void PlayScenes()
    {
        _random.Pick<Action?>([null, DelayChangeRow, HideBlockByClock])?.Invoke();
        _random.Pick<Action?>([null, DelayTimerDeletion, DelayCleanUp, VisitDeposedLeader])?.Invoke();
    }

    // A backup runs while the change row of a ledger that wants to sleep is on its way.
    private void DelayChangeRow()
    {
        var held = _server.Held;
        Pass(TimeToFallAsleep);
        BackUp();
        held.Hold(StoreRequest.ChangeRow);
        Pay(seconds: null);
        AwaitSleep();
        BackUp();
        held.Release();
    }

    // The backup's clock is so far ahead that a change row seems older than the last run. Only the weekly run must find the block.
    private void HideBlockByClock()
    {
        var skew = _maxSkew + (2 * ChangedLedgers.Overlap);
        var mayMissOtherwise = _backup.MayMissChanges;
        _backup.MayMissChanges = true;
        Pass(TimeToFallAsleep);
        BackUp(skew);
        Pay(seconds: null);
        AwaitSleep();
        BackUp(skew);
        _backup.AgeFullRead();
        BackUp(skew);

        // The clock is set back, and the next run must notice that.
        _backup.MayMissChanges = mayMissOtherwise;
        Pay(seconds: null);
        AwaitSleep();
        BackUp();
    }

    // A clean-up's deletion arrives when the ledger sleeps again, with a timer for the same time.
    private void DelayTimerDeletion()
    {
        var held = _server.Held;
        Pay(SceneSeconds);
        AwaitSleep();
        held.Hold(StoreRequest.TimerDeletion);
        Pay(seconds: null);
        AwaitSleep();
        held.Release();
        Pass(Moment);
    }

    // A leader's clean-up reads the timers when its successor has fallen asleep.
    private void DelayCleanUp()
    {
        var held = _server.Held;
        Pay(SceneSeconds);
        AwaitSleep();
        held.Hold(StoreRequest.TimerRead);
        Pay(seconds: null);
        StartSuccessor();
        AwaitSleep();
        held.Release();
        Pass(Moment);
    }

    // A paused leader goes on when its successor's timer is due. Its poll visits it before any vote tells it that it is deposed.
    private void VisitDeposedLeader()
    {
        var deposed = _server;
        Pay(SceneSeconds);
        deposed.Process.PausedUntil = World.Now + TimeSpan.FromSeconds(SceneSeconds);
        deposed.Held.Hold(StoreRequest.Vote);
        StartSuccessor();
        AwaitSleep();
        _server.Process.Crash();
        Pass(deposed.Process.PausedUntil - World.Now + (3 * Moment));
        deposed.Held.Release();
        Restart();
    }

    // Unlike Ask, it ends at the very step of the answer.
    private void Pay(uint? seconds)
    {
        var server = _server;
        var isAnswered = false;
        server.Process.Run(async () =>
        {
            _answers += await server.Clients.PayAsync(Staged, seconds) ? 1 : 0;
            isAnswered = true;
        });
        World.RunUntil(() => isAnswered, World.Now + Poll);
    }

    // A fault or a wrong clock may keep the ledger awake. The scene then goes on all the same.
    private void AwaitSleep() => World.RunUntil(
        () => Plan.Value.Acceptors.All(place => Alarms.RowsOf(Staged, place).All(row => row.Due != default)), World.Now + TimeToFallAsleep);
}
