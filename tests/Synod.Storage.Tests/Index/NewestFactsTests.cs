using Synod.Engine.Ports;

namespace Synod.Index.Tests;

/// <summary>The facts in memory against a list that is sorted anew each time.</summary>
public class NewestFactsTests
{
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(1, 1)]
    [InlineData(2, 40)]
    [InlineData(3, 3_000)]
    public void Staged_facts_count_only_after_CountStaged(int seed, int mostAtOnce)
    {
        var random = new Random(seed);
        var facts = new NewestFacts();
        var model = new List<FactRecord>();
        for (var step = 0; step < 200; step++)
        {
            // Few keys, so that many have facts in several lists.
            var staged = Enumerable.Range(0, random.Next(mostAtOnce + 1)).Select(i => FactRecord.Of(
                new IdKey((ulong)random.Next(500) << 54, (ulong)random.Next(2)),
                (TransactionFactKind)random.Next(3),
                (ulong)((step * 10_000) + i))).Order().ToArray();
            facts.Stage(staged);
            AssertSame(model, facts);
            if (random.Next(4) > 0)
            {
                facts.CountStaged();
                model.AddRange(staged);
                AssertSame(model, facts);
            }

            Assert.Equal(model.Order(), facts.InOrder().ToArray());

            if (random.Next(40) == 0)
            {
                facts.Clear();
                model.Clear();
            }
        }
    }

    private static void AssertSame(List<FactRecord> model, NewestFacts facts)
    {
        Assert.Equal(model.Count, facts.Count);
        foreach (var high in new ulong[] { 0, 1, 77, 499, 500 })
        {
            var key = new IdKey(high << 54, 1);
            var (expected, known) = (default(FoundFacts), default(FoundFacts));
            model.Where(record => record.Key == key).ToList().ForEach(record => expected.Add(record.Kind, record.Position));
            facts.Find(key, ref known);
            Assert.Equal(expected, known);
            bool[] mayBeKnown = [false];
            facts.MayHave([key], mayBeKnown);
            Assert.True(mayBeKnown[0] || expected.Equals(default(FoundFacts)));
        }
    }
}
