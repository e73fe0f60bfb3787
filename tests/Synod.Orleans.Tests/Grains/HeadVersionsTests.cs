using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Silos send each other only the heads that have changed.</summary>
public sealed class HeadVersionsTests
{
    [Fact]
    public void An_answer_has_only_the_changes()
    {
        LedShard[] heads = [Head(1, 1), Head(2, 1), Head(3, 1)];
        var versions = new HeadVersions(() => (heads, true));
        var first = versions.After(0);
        heads = [Head(1, 1), Head(2, 2)];

        var changes = versions.After(first.Version);

        Assert.Equal([Head(2, 2)], changes.Heads);
        Assert.Equal([Head(3, 1)], changes.Gone!);
    }

    [Fact]
    public void Callers_of_any_pace_get_the_whole_list()
    {
        var random = new Random(1);
        LedShard[] heads = [];
        var versions = new HeadVersions(() => (heads, true));
        var callers = Enumerable.Range(1, 30).ToDictionary(period => period, _ => HeadChanges.None);
        for (var round = 0; round < 100; round++)
        {
            // The slower callers miss more departures than are kept.
            heads = [.. Enumerable.Range(0, HeadVersions.MaxGone / 5).Select(_ => Head(random.Next(300), random.Next(2)))];
            foreach (var (period, known) in callers.Where(caller => round % caller.Key == 0).ToArray())
            {
                callers[period] = versions.After(known.Version).AppliedTo(known);
                Assert.True(heads.ToHashSet().SetEquals(callers[period].Heads));
            }
        }
    }

    private static LedShard Head(int ledger, int height) =>
        new(new ShardKey(LedgerName.Parse($"t{ledger}"), 0), null, (ulong)height, default, TimeSpan.Zero, 0);
}
