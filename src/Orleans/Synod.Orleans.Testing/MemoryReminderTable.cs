using System.Collections.Concurrent;

namespace Synod.Orleans.Testing;

/// <summary>The reminders of one test cluster. Orleans' table in memory is a grain, and would lose them with its silo.</summary>
internal sealed class MemoryReminderTable : IReminderTable
{
    private readonly ConcurrentDictionary<(GrainId Grain, string Name), Row> _rows = new();

    public Task<ReminderTableData> ReadRows(GrainId grainId) => ReadAsync(grain => grain == grainId);

    // The range excludes its beginning. It wraps around the ring unless it ends after its beginning.
    public Task<ReminderTableData> ReadRows(uint begin, uint end) => ReadAsync(grain => begin < end
        ? grain.GetUniformHashCode() > begin && grain.GetUniformHashCode() <= end
        : grain.GetUniformHashCode() > begin || grain.GetUniformHashCode() <= end);

    public Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) =>
        Task.FromResult(_rows.GetValueOrDefault((grainId, reminderName))?.ToEntry());

    public Task<string?> UpsertRow(ReminderEntry entry)
    {
        var row = new Row(entry.GrainId, entry.ReminderName, entry.StartAt, entry.Period, Guid.NewGuid().ToString("N"));
        _rows[(row.Grain, row.Name)] = row;
        return Task.FromResult<string?>(row.ETag);
    }

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) => Task.FromResult(
        _rows.TryGetValue((grainId, reminderName), out var row) && row.ETag == eTag && _rows.TryRemove(new((grainId, reminderName), row)));

    public Task TestOnlyClearTable()
    {
        _rows.Clear();
        return Task.CompletedTask;
    }

    private Task<ReminderTableData> ReadAsync(Func<GrainId, bool> isWanted) =>
        Task.FromResult(new ReminderTableData(_rows.Values.Where(row => isWanted(row.Grain)).Select(row => row.ToEntry())));

    // Orleans changes the entries that it gets, so each read makes new ones.
    private sealed record Row(GrainId Grain, string Name, DateTime StartAt, TimeSpan Period, string ETag)
    {
        public ReminderEntry ToEntry() => new() { GrainId = Grain, ReminderName = Name, StartAt = StartAt, Period = Period, ETag = ETag };
    }
}
