namespace Synod.Grains;

/// <summary>The time zones of each silo, in a cluster whose silos do not all have the same ones.</summary>
internal sealed class SiloTimeZones
{
    private readonly Dictionary<SiloAddress, HashSet<string>> _bySilo;

    private SiloTimeZones(Dictionary<SiloAddress, HashSet<string>> bySilo) => _bySilo = bySilo;

    /// <summary>Compares the silos' <see cref="LedgerMark.TimeZones"/>.</summary>
    /// <returns>Null if all have the same zones. Also null beside an older silo, which places shards without regard to zones.</returns>
    public static SiloTimeZones? Of(IReadOnlyDictionary<SiloAddress, string?> marks)
    {
        if (marks.Values.Contains(null) || marks.Values.Distinct().Count() <= 1)
        {
            return null;
        }

        return new(marks.ToDictionary(mark => mark.Key, mark => mark.Value!.Split(' ').ToHashSet(StringComparer.OrdinalIgnoreCase)));
    }

    /// <summary>True if a silo is known to lack a zone under all its names.</summary>
    public bool Lacks(SiloAddress silo, string timeZone) =>
        _bySilo.TryGetValue(silo, out var zones) && !zones.Contains(TimeZoneNames.CurrentOf(timeZone));
}
