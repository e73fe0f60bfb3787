namespace Synod.Storage.Postgres.Tests;

/// <content>Promotions while no process runs, and promotions that follow each other.</content>
internal sealed partial class GuardSimulation
{
    // The moment to which the database is set back before the last cold start.
    private enum Setback
    {
        None,
        WhileRunning,
        AfterStop,
        WhileWaiting,
    }

    /// <returns>The first violation; null for none.</returns>
    public string? RunColdStart()
    {
        var (isLossless, areOlder, setback) = (!Chance(8), Chance(8), Chance(3) ? Setback.None : (Setback)_random.Next(1, 4));
        var disks = new RememberedCommit?[_random.Next(1, 4)];
        Begin(isLossless);
        _running.AddRange(disks.Select(disk => Start(areOlder, disk)));
        PassSeconds(_random.Next(1, 8));
        var lagging = _running.ConvertAll(writer => writer.Row.Known);
        BackUpAt(Setback.WhileRunning);
        PassSeconds(1);
        for (var disk = 0; disk < disks.Length; disk++)
        {
            disks[disk] = !areOlder && Chance(4) ? new RememberedCommit("", Born, lagging[disk]) : StopCleanly(_running[disk]);
        }

        _running.Clear();
        BackUpAt(Setback.AfterStop);
        if (setback >= Setback.AfterStop)
        {
            // Only the first directory's process returns, and serves after a confirmation.
            Restart(kind: 1);
            _running.Add(Start(areOlder, disks[0]));
            PassSeconds(1);
            BackUpAt(Setback.WhileWaiting);
            Ask($"select sim.confirm_1({Votes})");
            PassSeconds(5);
            disks[0] = StopCleanly(_running[0]);
            _running.Clear();
        }

        _hasLost = setback != Setback.None;
        Ask(_hasLost ? "rollback to backup" : "");
        StartCold(disks, isProvable: isLossless && Array.TrueForAll(disks, disk => disk is { IsLast: true }));
        Ask("rollback");
        return _violation;

        void BackUpAt(Setback moment) => Ask(moment == setback ? "savepoint backup" : "");
    }

    private void StartCold(RememberedCommit?[] disks, bool isProvable)
    {
        Restart(kind: 1);
        var returning = Array.FindAll(disks, _ => !Chance(4));
        _running.AddRange(returning.Append(null).Select(disk => Start(isOlder: false, disk)));
        PassSeconds(2);
        if (Chance(3))
        {
            Restart(kind: 1);
        }

        PassSeconds(6);
        var isOpen = Commit(_running[0]);
        var isProven = isProvable && returning.Length == disks.Length && !_hasLost;
        Require(isOpen || !isProven, "a cold start needs a person");
        Require(!isOpen || isProven, "a cold start opens without a proof");
        if (isOpen)
        {
            // The second promotion falls into the pause of the first.
            Restart(kind: 1);
            Commit(_running[0]);
            Restart(kind: 1);
            PassSeconds(5);
            Require(Commit(_running[0]), "a second promotion needs a person");
        }
    }

    // Returns what the process leaves in its directory.
    private RememberedCommit? StopCleanly(Writer writer)
    {
        Require(Commit(writer), "it stays closed without a loss");
        Send([writer.Row.Close(isRemembered: !writer.IsOlder)]);
        return writer.IsOlder ? null : new RememberedCommit("", Born, writer.Row.Known, IsLast: true);
    }
}
