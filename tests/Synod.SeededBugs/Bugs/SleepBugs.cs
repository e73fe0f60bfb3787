namespace Synod.SeededBugs;

/// <summary>Synod.Engine: ledgers that sleep.</summary>
internal static class SleepBugs
{
    private const string Proposer = "Synod.Engine.ShardProposer";
    private const string Alarms = "Synod.Engine.StoreAlarms";
    private const string Leader = "Synod.Engine.ShardAlarm.FallAsleepAsync";
    private const string Service = "Synod.Engine.LedgerService";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "armed-only-once", Checkers.AlarmsCover, "A leader arms with its first prepare only, and a rival deletes that alarm.",
            new SourceEdit(Proposer, "if (alarm is null)", "if (alarm is null || alarm.IsIn(_set!.Number))")),
        Of(
            "adopted-block-not-armed", Checkers.AlarmsCover, "A leader completes a hidden reservation before it has an alarm.",
            new(Proposer, "Task.WhenAll(preparing.AsTask(), alarm.ArmAsync(prepare, _set!, cancellationToken))", "preparing"),
            new(
                Proposer, "alarm?.CleanUp(_set!, cancellationToken);",
                """
                await (alarm?.ArmAsync(new PrepareRequest(slot.Slot, slot.Ballot), _set!, cancellationToken) ?? Task.CompletedTask);
                alarm?.CleanUp(_set!, cancellationToken);
                """)),
        Of(
            "accepts-before-the-alarm", Checkers.AlarmsCover, "A leader makes blocks while only one acceptor has its alarm.",
            new SourceEdit(
                "Synod.Engine.StoreAlarms.SetAsync", "WriteAsync([[.. set.Numbers]],", "WriteAsync([[set.Numbers[0]]],")),
        Of(
            "higher-alarms-deleted", Checkers.AlarmsCover, "A deposed leader deletes the alarm of its successor.",
            new SourceEdit(Alarms, "other.IsBelow(alarm)", "other.IsBelow(alarm) || alarm.IsBelow(other)")),
        Of(
            "asleep-with-a-block-in-doubt", Checkers.AlarmsCover, "A drain that ends after a failure takes the alarm back.",
            new SourceEdit(
                "Synod.Engine.PaxosRole", "_life.EndDrained();",
                """
                try
                {
                    await (_hasLed && _proposer.Alarm is { } own ? own.FallAsleepAsync(_chain.State, default) : Task.CompletedTask);
                }
                catch (NoQuorumException)
                {
                }

                _life.EndDrained();
                """)),
        Of(
            "alarm-left-in-the-old-set", Checkers.AlarmsCover, "A leader goes on with new acceptors that lack its alarm.",
            new SourceEdit("Synod.Engine.ShardAlarm", "await alarms.SetAsync(_own!, newest, cancellationToken);", "await Task.Yield();")),
        Of(
            "alarm-deleted-beside-its-timer", Checkers.AlarmsCover, "A leader deletes its alarm while it writes the timer.",
            new SourceEdit(
                Leader,
                "await alarms.SetTimerAsync(_own! with { Due = due }, set, cancellationToken);",
                """
                await Task.WhenAll(
                    alarms.SetTimerAsync(_own! with { Due = due }, set, cancellationToken),
                    alarms.DeleteAsync(_own!, set, cancellationToken));
                """)),
        Of(
            "timer-without-its-prepare", Checkers.AlarmsCover, "All leaders use one key for a timer, so a late deletion hits a new one.",
            new SourceEdit(
                Leader, "SetTimerAsync(_own! with { Due = due },", "SetTimerAsync(new Alarm(ledger, new Slot(1), Ballot.None, due),")),
        Of(
            "higher-timers-deleted", Checkers.AlarmsCover, "A deposed leader deletes the timer of its successor.",
            new SourceEdit(
                Alarms, "timers => Below(alarm, timers)", "timers => timers.Where(one => one.IsBelow(alarm) || alarm.IsBelow(one))")),
        Of(
            "cleaned-up-before-armed", Checkers.AlarmsCover, "A leader deletes older alarms and timers while it stores its own.",
            new SourceEdit(
                Proposer, "await Task.WhenAll(preparing.AsTask(), alarm.ArmAsync(prepare, _set!, cancellationToken));",
                """
                var arming = alarm.ArmAsync(prepare, _set!, cancellationToken);
                alarm.CleanUp(_set!, cancellationToken);
                await Task.WhenAll(preparing.AsTask(), arming);
                """)),
        Of(
            "poll-deletes-the-timer", Checkers.AlarmsCover, "The poll deletes a timer after a visit that a deposed leader has answered.",
            new SourceEdit(
                "Synod.Engine.SleepLoop.FinishVisitAsync", "await shard.DeleteTimersAsync(due, stop);",
                "await _watch.Rows.DropTimersAsync(new TimeKey(due, shard.Key.Ledger), stop);")),
        Of(
            "change-row-not-awaited", Checkers.BackupsAreWhole, "A leader gives up its alarm although its change row may be lost.",
            new SourceEdit(Leader, "await AddChangeAsync(", "_ = AddChangeAsync(")),
        Of(
            "changes-without-overlap", Checkers.BackupsAreWhole, "A backup takes the leaders' clocks to be its own.",
            new SourceEdit("Synod.Engine.ChangedLedgers", "since.ToDateTimeOffset() - overlap", "since.ToDateTimeOffset()")),
        Of(
            "no-weekly-full-read", Checkers.BackupsAreWhole, "A block that a wrong clock has hidden is never backed up.",
            new SourceEdit("Synod.Engine.BackupScope", "&& (now - last.FullRead).Duration() < FullReadPeriod", "")),
        Of(
            "one-acceptor-polled", Checkers.SleepersWake, "The poll reads one acceptor, which may lack an alarm.",
            new SourceEdit(Alarms, "AlarmsOf, SetsInUse, [], read,", "AlarmsOf, [[SetsInUse[^1][0]]], [], read,")),
        Of(
            "restore-skips-the-sweep", Checkers.SleepersWake, "A store without alarms counts as swept.",
            new SourceEdit(
                "Synod.Engine.LedgerSweep", "known?.IsOf(signer) == true ? known : fresh", "known ?? fresh with { IsDone = true }")),
        Of(
            "asleep-with-an-unsent-event", Checkers.SleepersWake, "A ledger falls asleep before its webhook has got an event.",
            new SourceEdit("Synod.Engine.Webhooks", "|| await HasEventAsync(shard, state, cancellationToken)", "")),
        Of(
            "woken-after-the-tombstone", Checkers.DeletionIsFinal, "A call opens a ledger that has a tombstone.",
            new($"{Service}.ThrowIfDeleted", "_deleted.ContainsKey(ledger)", "_deleted.Count < 0"),
            new($"{Service}.TryFindAsync", "info.IsDeleted ?", "info.Shards < 0 ?")),
        Of(
            "idle-webhook-is-use", Checkers.IdleIsFree, "The sender of a webhook keeps an idle ledger awake.",
            new SourceEdit(Service, "(FindForDelivery(name) ?? FindOpen(name))", "FindOpen(name)")),
        Of(
            "sleep-round-throws-once", Checkers.NoCrash, "One poll of the alarms dereferences null, and the next one succeeds.",
            new SourceEdit("Synod.Engine.SleepLoop", "_host.ForgetUnused();", "(_watch.Polls == 3 ? null : _host)!.ForgetUnused();")),
    ];

    private static SeededBug Of(string name, string checker, string harm, params SourceEdit[] edits) => new()
    {
        Name = name,
        Checker = checker,
        MaxSeeds = 1_000,
        Kind = SimulationKind.Sleep,
        Harm = harm,
        Edits = edits,
    };
}
