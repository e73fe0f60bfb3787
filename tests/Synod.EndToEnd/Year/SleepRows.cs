using System.Globalization;

namespace Synod.Scenarios.Year;

/// <summary>A snapshot of a store's alarms, timers and change rows (docs/reference/formats.md, "Alarms").</summary>
internal sealed class SleepRows
{
    /// <summary>The ledgers that have an alarm. From format 7 on, they are the awake ones.</summary>
    public HashSet<string> Armed { get; } = [];

    public HashSet<(string Ledger, DateTimeOffset Due)> Timers { get; } = [];

    public HashSet<(string Ledger, string Key)> Changes { get; } = [];

    public static async Task<SleepRows> ReadAsync(TableServer tables)
    {
        var rows = new SleepRows();
        foreach (var row in await tables.ReadRowsAsync("SynodAlarms"))
        {
            switch (row.PartitionKey.Split('_'))
            {
                case [_, "alarm", _]:
                    rows.Armed.Add(row.RowKey.Split('_')[0]);
                    break;
                case [_, "timer", _, var due, var ledger]:
                    var microseconds = long.Parse(due, CultureInfo.InvariantCulture);
                    rows.Timers.Add((ledger, DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(microseconds)));
                    break;
                case [_, "change", _]:
                    rows.Changes.Add((row.RowKey.Split('!')[1], row.RowKey));
                    break;
            }
        }

        return rows;
    }

    /// <summary>The ledgers that were awake at some moment between an earlier snapshot and this one.</summary>
    public IEnumerable<string> AwakeSince(SleepRows earlier) =>
        Armed.Union(earlier.Armed).Union(Changes.Except(earlier.Changes).Select(change => change.Ledger));

    /// <summary>Null if a ledger sleeps with a timer at this time. Surplus timers are allowed.</summary>
    public string? TimerProblem(string ledger, DateTimeOffset due)
    {
        if (Armed.Contains(ledger))
        {
            return $"{ledger} has an alarm.";
        }

        var found = Timers.Where(timer => timer.Ledger == ledger).Select(timer => $"{timer.Due:O}");
        return Timers.Contains((ledger, due)) ? null : $"{ledger} needs a timer at {due:O}, and has [{string.Join(", ", found)}].";
    }
}
