using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>Keeps its own book of the chosen reservations and events, and compares alarms and timers with it after each write.</summary>
/// <param name="disks">The acceptors, in the order of their numbers.</param>
/// <param name="plan">Reads the durable plan.</param>
/// <param name="clock">Reads the clock of the newest server.</param>
internal sealed class AlarmChecker(SlotDisk[] disks, Func<AcceptorPlan> plan, Func<DateTimeOffset> clock)
{
    private readonly Dictionary<TransactionId, TimeSpan> _timeouts = [];
    private readonly List<(LedgerName Ledger, TransactionId Id, DateTimeOffset Due, DateTimeOffset ChosenAt)> _open = [];
    private readonly List<(LedgerName Ledger, TransactionId Id)> _payments = [];
    private readonly HashSet<TransactionId> _sent = [];

    // The ledgers whose alarms a restore has lost, until they are covered again.
    private readonly HashSet<LedgerName> _restored = [];

    /// <summary>From this time on nothing fails, and every ledger has been woken that had to be.</summary>
    public DateTimeOffset CalmSince { get; set; } = DateTimeOffset.MaxValue;

    /// <summary>The time of the last reservation that is open; null for none.</summary>
    public DateTimeOffset? LastDue => _open.Max(one => (DateTimeOffset?)one.Due);

    /// <summary>How many rows of each ledger were written.</summary>
    public Dictionary<LedgerName, int> Writes { get; } = [];

    public static void Require(string checker, bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailedException(checker, otherwise);
        }
    }

    /// <summary>A client is about to submit a reservation.</summary>
    public void Reserving(TransactionId id, TimeSpan timeout) => _timeouts[id] = timeout;

    /// <summary>A webhook's receiver has got the event of a transaction.</summary>
    public void Sent(TransactionId id) => _sent.Add(id);

    public void Chosen(ShardKey shard, Entry entry)
    {
        switch (entry)
        {
            case TransactionEntry { Id: var id } when _timeouts.TryGetValue(id, out var timeout):
                _open.Add((shard.Ledger, id, entry.Timestamp.ToDateTimeOffset() + timeout, clock()));
                break;
            case TransactionEntry { Id: var id }:
                _payments.Add((shard.Ledger, id));
                break;
            case ResolutionEntry { Id: var id }:
                // A block with a minority of votes may be adopted after its reservation was due. That must then expire at once.
                var open = _open.Find(one => one.Id == id);
                var due = open.ChosenAt > open.Due ? open.ChosenAt : open.Due;
                var late = entry.Timestamp.ToDateTimeOffset() - due;
                Require(Checkers.SleepersWake, due < CalmSince || late < TimeSpan.FromSeconds(1), $"{id} of {shard} expires {late} late.");
                _open.RemoveAll(one => one.Id == id);
                break;
            case ShardStateChanged { State: LedgerState.Ending }:
                _open.RemoveAll(one => one.Ledger == shard.Ledger);
                break;
        }
    }

    /// <summary>The store has lost all alarms.</summary>
    public void Restored() => _restored.UnionWith(_open.Select(one => one.Ledger));

    /// <summary>An acceptor has made a row of a ledger durable.</summary>
    public void Written(LedgerName ledger)
    {
        Writes[ledger] = Writes.GetValueOrDefault(ledger) + 1;
        Check(ledger, plan());
    }

    /// <summary>A plan is durable.</summary>
    public void Planned(AcceptorPlan next) => _open.Select(one => one.Ledger).Distinct().ToList().ForEach(ledger => Check(ledger, next));

    /// <summary>The alarms and the timers that an acceptor has for a ledger.</summary>
    public IEnumerable<Alarm> RowsOf(LedgerName ledger, AcceptorPlace place)
    {
        var rows = disks[place.Number - 1].Alarms;
        var timers = rows.ReadDueTimersAsync(default, Timestamp.Max, int.MaxValue, default).AsTask().Result;
        return rows.ReadAsync(ledger, default).AsTask().Result.Concat(timers.Where(timer => timer.Ledger == ledger));
    }

    public void RequireExpired() =>
        Require(Checkers.SleepersWake, _open.Count == 0, $"{_open.FirstOrDefault().Id} of {_open.FirstOrDefault().Ledger} never expires.");

    public void RequireSent(LedgerName ledger) => Require(
        Checkers.SleepersWake, _payments.TrueForAll(one => one.Ledger != ledger || _sent.Contains(one.Id)),
        $"An event of {ledger} is never sent.");

    // A poll reads a majority of the base set, and of the next one too while a change is binding.
    private void Check(LedgerName ledger, AcceptorPlan now)
    {
        var due = _open.Where(one => one.Ledger == ledger).Min(one => (DateTimeOffset?)one.Due);
        if (due is null || IsCovered(now.Acceptors) || (now.Stage == ChangeStage.Binding && IsCovered(now.Next)))
        {
            _restored.Remove(ledger);
            return;
        }

        Require(Checkers.AlarmsCover, _restored.Contains(ledger), $"{ledger} has work at {due:O}, and a majority has no alarm for it.");

        bool IsCovered(IReadOnlyList<AcceptorPlace> set) => 2 * set.Count(HasAlarm) > set.Count;

        bool HasAlarm(AcceptorPlace place) => RowsOf(ledger, place).Any(alarm => alarm.Due.ToDateTimeOffset() <= due);
    }
}
