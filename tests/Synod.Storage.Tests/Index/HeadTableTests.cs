namespace Synod.Index.Tests;

/// <summary>The heads of accounts, staged and counted, against a dictionary.</summary>
public class HeadTableTests
{
    [Theory]
    [InlineData(1, 10)]
    [InlineData(2, 5_000)]
    public void Staged_heads_count_when_it_is_said_to_and_not_before(int seed, int accounts)
    {
        var random = new Random(seed);
        var heads = new HeadTable();
        var staged = new StagedHeads(heads);
        var model = new Dictionary<int, AccountHead>();
        for (var block = 1UL; block <= 100; block++)
        {
            var changed = new Dictionary<int, AccountHead>();
            for (var line = 1UL; line <= 100; line++)
            {
                var place = random.Next(accounts);
                var before = changed.GetValueOrDefault(place, model.GetValueOrDefault(place));
                Assert.Equal(before, staged[place]);
                staged[place] = changed[place] = before.With(new LinePosition((block * 100) + line));
            }

            AssertSame(model, heads, accounts);
            if (random.Next(4) == 0)
            {
                staged.Clear();
                continue;
            }

            staged.Commit();
            foreach (var (place, head) in changed)
            {
                model[place] = head;
            }

            AssertSame(model, heads, accounts);
        }
    }

    private static void AssertSame(Dictionary<int, AccountHead> model, HeadTable heads, int accounts)
    {
        Assert.Equal(model.Keys.DefaultIfEmpty(-1).Max() + 1, heads.Count);
        for (var place = 0; place <= accounts; place++)
        {
            Assert.Equal(model.GetValueOrDefault(place), heads[place]);
        }
    }
}
