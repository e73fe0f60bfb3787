namespace Synod.Engine.Shards;

/// <summary>Finds the newest entries before a position that may meet one condition of a search.</summary>
/// <param name="before">The position. It never grows from one call to the next.</param>
/// <param name="count">The maximum number of entries. It also bounds the work, so a source may return a probe that covers nothing.</param>
internal delegate ValueTask<Probe> CandidateSource(ulong before, int count);

/// <summary>The entries that may meet a condition, from <paramref name="Floor"/> up to the position that the search asked for.</summary>
/// <param name="Entries">Their positions, newest first. Other entries of that range do not meet the condition.</param>
/// <param name="Floor">The oldest position that the probe covers.</param>
internal sealed record Probe(IReadOnlyList<ulong> Entries, ulong Floor)
{
    /// <summary>The probe of a source that was asked for <paramref name="count"/> entries from <paramref name="from"/> on.</summary>
    public static Probe Of(IReadOnlyList<ulong> entries, int count, ulong from = 0) =>
        new(entries, entries.Count == count ? entries[^1] : from);
}

/// <summary>
/// Finds the entries that may meet all conditions of a search, newest first. Each round probes every source for the same number of
/// entries, and follows the probe that reaches furthest back. So the search costs as much as the condition that is rarest in each part of
/// the chain, and needs no statistics. The order never depends on the source, so a position is a valid cursor for any later page.
/// </summary>
/// <param name="sources">One source for each indexed condition, the cheapest first. Without any, all entries are candidates.</param>
/// <param name="from">The search is cut once it has reached this position.</param>
internal sealed class CandidateSearch(IReadOnlyList<CandidateSource> sources, ulong from)
{
    /// <summary>The size of the first probes. It doubles with each round, so probing never costs much more than the candidates.</summary>
    public const int MinProbe = 16;

    /// <summary>The size of the largest probes.</summary>
    public const int MaxProbe = 1_024;

    /// <summary>
    /// True if the search has ended before the start of the chain. Its last entry is then the cursor from which to go on, and need not
    /// meet any condition.
    /// </summary>
    public bool IsCut { get; private set; }

    /// <summary>Returns the positions of the candidates before a position.</summary>
    /// <param name="before">The position.</param>
    /// <param name="expected">How many candidates the caller will probably take.</param>
    public async IAsyncEnumerable<ulong> EntriesAsync(ulong before, int expected)
    {
        var count = sources.Count > 1 ? MinProbe : Math.Clamp(expected, MinProbe, MaxProbe);
        var last = before;
        for (var passed = 0; before > from && passed < ShardReads.MaxLookedAt; count = Math.Min(2 * count, MaxProbe))
        {
            var probes = await ProbeAsync(before, count);
            if (probes.Count == 0 && count < MaxProbe)
            {
                // A source may cover the range if it is allowed more work.
                continue;
            }

            var rarest = probes.MinBy(probe => probe.Floor) ?? AllBefore(before, count);
            foreach (var entry in Intersect(rarest, probes))
            {
                last = entry;
                yield return entry;
            }

            passed += rarest.Entries.Count;
            before = rarest.Floor;
        }

        IsCut = before > 0;
        if (IsCut && last != before)
        {
            yield return before;
        }
    }

    private static Probe AllBefore(ulong before, int count) =>
        Probe.Of([.. Enumerable.Range(1, (int)Math.Min(before, (ulong)count)).Select(back => before - (ulong)back)], count);

    // Drops the entries that another probe covers and lacks, which saves reading their blocks.
    private static IEnumerable<ulong> Intersect(Probe rarest, List<Probe> probes)
    {
        IEnumerable<ulong> entries = rarest.Entries;
        foreach (var other in probes.Where(probe => !ReferenceEquals(probe, rarest)))
        {
            var met = other.Entries.ToHashSet();
            entries = entries.Where(entry => entry < other.Floor || met.Contains(entry));
        }

        return entries;
    }

    // Returns the probes that cover anything. One that reaches the start of the chain ends the search, so later sources are not asked.
    private async ValueTask<List<Probe>> ProbeAsync(ulong before, int count)
    {
        var probes = new List<Probe>(sources.Count);
        foreach (var source in sources)
        {
            var probe = await source(before, count);
            if (probe.Floor < before)
            {
                probes.Add(probe);
            }

            if (probe.Floor == 0)
            {
                break;
            }
        }

        return probes;
    }
}
