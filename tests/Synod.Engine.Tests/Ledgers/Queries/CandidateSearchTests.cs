namespace Synod.Engine.Tests;

/// <summary>The search over sources that are plain sets of positions.</summary>
public class CandidateSearchTests
{
    private const int Size = 60_000;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Pages_join_into_a_sorted_list_with_every_entry_that_meets_all_conditions(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 10; round++)
        {
            var sets = Enumerable.Range(0, random.Next(1, 4)).Select(_ => DrawSet(random)).ToArray();

            // Some sources do not cover the older half, like an index without search terms.
            var floors = Array.ConvertAll(sets, _ => random.Next(4) == 0 ? Size / 2UL : 0);
            var found = new List<ulong>();
            for (ulong? before = Size; before is { } end;)
            {
                var from = end - Math.Min(end, (ulong)random.Next(1, 2 * Size));
                var search = new CandidateSearch([.. sets.Select((set, i) => SourceOf(set, Math.Max(from, floors[i])))], from);
                found.AddRange(await search.EntriesAsync(end, expected: random.Next(1, 2_000)).ToListAsync());
                before = search.IsCut ? found[^1] : null;
            }

            Assert.Equal(found.Distinct().OrderDescending(), found);
            Assert.Empty(sets.Aggregate((all, set) => [.. all.Intersect(set)]).Except(found));
        }
    }

    [Fact]
    public async Task The_search_follows_the_condition_that_is_rare_in_each_part_of_the_chain()
    {
        var early = SourceOf([.. Descending().Where(entry => entry <= Size / 2)]);
        var late = SourceOf([.. Descending().Where(entry => entry >= Size / 2)]);
        var search = new CandidateSearch([early, late], from: 0);

        var entries = await search.EntriesAsync(Size, expected: 100).ToListAsync();

        Assert.Contains(Size / 2UL, entries);
        Assert.InRange(entries.Count, 1, CandidateSearch.MinProbe);
        Assert.False(search.IsCut);
    }

    [Fact]
    public async Task Common_conditions_that_never_meet_end_the_page_with_a_cursor()
    {
        var even = SourceOf([.. Descending().Where(entry => entry % 2 == 0)]);
        var odd = SourceOf([.. Descending().Where(entry => entry % 2 == 1)]);
        var search = new CandidateSearch([even, odd], from: 0);

        var entries = await search.EntriesAsync(Size, expected: 100).ToListAsync();

        Assert.True(search.IsCut);
        Assert.InRange(entries.Count, 1, 20);
        Assert.InRange(Size - (int)entries[^1], 2 * ShardReads.MaxLookedAt, 2 * (ShardReads.MaxLookedAt + CandidateSearch.MaxProbe));
    }

    private static IEnumerable<ulong> Descending() => Enumerable.Range(0, Size).Reverse().Select(entry => (ulong)entry);

    private static ulong[] DrawSet(Random random)
    {
        var oneIn = 1 << random.Next(12);
        return [.. Descending().Where(_ => random.Next(oneIn) == 0)];
    }

    private static CandidateSource SourceOf(ulong[] set, ulong from = 0) => (before, count) =>
        new(Probe.Of([.. set.SkipWhile(entry => entry >= before).TakeWhile(entry => entry >= from).Take(count)], count, from));
}
