using System.Text.Json.Serialization;

namespace Synod.Cli;

/// <summary>One run's copy of an application's grain storage, in a manifest.</summary>
/// <param name="Kind">The <see cref="Silo.IGrainStateStore.Kind"/> of the place that it was read from.</param>
/// <param name="ServiceId">The service whose rows it has.</param>
/// <param name="Ended">When its last row was read. No state in it is newer.</param>
/// <param name="Parts">The objects with its rows.</param>
internal sealed record GrainCopy(
    string Kind, string ServiceId, DateTimeOffset Ended, long States, long Reminders, IReadOnlyList<ListedObject> Parts)
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(7);

    /// <summary>The copies that stay: the first one of each UTC day in the last week, and the given newest one.</summary>
    /// <param name="copies">Those of earlier runs, oldest first.</param>
    /// <param name="newest">This run's copy; null if it saves none on purpose.</param>
    public static GrainCopy[] Retain(IEnumerable<GrainCopy> copies, GrainCopy? newest, DateTimeOffset now)
    {
        var daily = copies.Where(copy => (now - copy.Ended).Duration() < Retention).DistinctBy(copy => copy.Ended.UtcDateTime.Date);
        return newest is null ? [.. daily] : [.. daily, newest];
    }

    public override string ToString() =>
        $"copy of {Timestamp.From(Ended)} (states: {Texts.Number(States)}, reminders: {Texts.Number(Reminders)})";
}

/// <summary>What a backup's last complete run did about the grain storage. A manifest has no value if the service has none.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<GrainOutcome>))]
internal enum GrainOutcome
{
    Saved,
    LeftOut,
    Failed,
}
