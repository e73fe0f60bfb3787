using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>
/// A backup job. The product's code decides which ledgers a run reads, and such a ledger is copied up to its chosen blocks. Each run must
/// then have all blocks that were chosen before it began.
/// </summary>
internal sealed class SleepingBackup(SleepSimulation run, IReadOnlyList<LedgerName> ledgers)
{
    private readonly SimRandom _random = run.World.Random.Fork();
    private readonly Dictionary<LedgerName, (ulong Height, Hash256 Hash)> _copies = [];
    private SimProcess? _process;
    private BackupMark? _mark;
    private int _runs;
    private bool _isWeekly;

    /// <summary>True once change rows promise nothing. A run that reads all heads must still miss no block.</summary>
    public bool MayMissChanges { get; set; }

    public bool IsRunning => _process is { IsAlive: true };

    /// <summary>How many ledgers the last run has read.</summary>
    public int LedgersRead { get; private set; }

    /// <summary>Starts a run in a new process, and kills the one before.</summary>
    public void Start(TimeSpan skew)
    {
        Kill();
        var process = new SimProcess(run.World, "backup", ++_runs);
        process.Time.Skew = skew;
        process.Run(() => RunAsync(process));
        _process = process;
    }

    public void Kill()
    {
        if (IsRunning)
        {
            _process!.Crash();
        }
    }

    /// <summary>Makes the next run the weekly one.</summary>
    public void AgeFullRead()
    {
        _isWeekly = true;
        _mark = _mark is null ? null : _mark with { FullRead = _mark.FullRead - TimeSpan.FromDays(8) };
    }

    private async Task RunAsync(SimProcess process)
    {
        var chosen = ledgers.ToDictionary(ledger => ledger, ledger => EndOf(ledger).Height);
        var alarms = Array.ConvertAll(
            run.Disks, disk => new SimSlotStore(run.World, disk, process, () => run.Faults, run.Voted).OpenAlarms(_ => { }));
        var store = new SimAcceptors(run.Plan, process, _random.Fork(), () => run.Faults, (_, _) => null)
        {
            FindAlarms = number => alarms[number - 1],
        };
        var scope = await BackupScope.ReadAsync(store, _mark, process.Time, default);
        var mayMiss = MayMissChanges && scope.UsesChanges && !_isWeekly;
        LedgersRead = 0;
        foreach (var ledger in ledgers.Where(ledger => ledger != Topology.Ledger || run.Chains.State < LedgerState.Deleted))
        {
            if (scope.MustRead(new LedgerCreated(default, ledger, 1), _copies.TryGetValue(ledger, out var end) ? end : null))
            {
                _copies[ledger] = EndOf(ledger);
                LedgersRead++;
            }

            AlarmChecker.Require(
                Checkers.BackupsAreWhole, _copies[ledger].Height >= chosen[ledger] || mayMiss,
                $"A backup by {(scope.UsesChanges ? "change rows" : "heads")} misses block {chosen[ledger]} of {ledger}.");
        }

        run.World.Log($"{process} has read {LedgersRead} ledgers; by heads: {scope.UsesHeads}, by change rows: {scope.UsesChanges}");
        _mark = scope.Next;
        _isWeekly = false;
        process.Crash();
    }

    private (ulong Height, Hash256 Hash) EndOf(LedgerName ledger)
    {
        var newest = run.Chains.NewestOf(new ShardKey(ledger, 0));
        return (newest.Block.Header.Height, newest.Hash);
    }
}
