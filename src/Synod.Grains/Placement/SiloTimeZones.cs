namespace Synod.Grains;

/// <summary>The time zones of each silo, in a cluster whose silos do not all have the same ones.</summary>
internal sealed class SiloTimeZones
{
    private readonly Dictionary<SiloAddress, HashSet<string>> _bySilo;

    private SiloTimeZones(Dictionary<SiloAddress, HashSet<string>> bySilo) => _bySilo = bySilo;

    /// <summary>Builds the table from the <see cref="LedgerMark.TimeZones"/> that each silo advertises.</summary>
    /// <returns>
    /// Null if all silos have the same zones. Also null if any silo is too old to advertise its zones, since that silo ignores zones when
    /// it places shards.
    /// </returns>
    public static SiloTimeZones? Of(IReadOnlyDictionary<SiloAddress, string?> marks)
    {
        if (marks.Values.Contains(null) || marks.Values.Distinct().Count() <= 1)
        {
            return null;
        }

        return new(marks.ToDictionary(mark => mark.Key, mark => mark.Value!.Split(' ').ToHashSet(StringComparer.OrdinalIgnoreCase)));
    }

    /// <summary>Returns true if a silo is known not to have a time zone installed, under the given name or any alias.</summary>
    public bool Lacks(SiloAddress silo, string timeZone) =>
        _bySilo.TryGetValue(silo, out var zones) && !zones.Contains(TimeZoneNames.CurrentOf(timeZone));
}
