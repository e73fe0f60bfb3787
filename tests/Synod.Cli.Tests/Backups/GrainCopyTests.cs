using Synod.Silo;

namespace Synod.Cli.Tests;

public sealed class GrainCopyTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 30, 0, TimeSpan.Zero);

    [Fact]
    public void Hourly_runs_keep_the_newest_copy_and_the_first_of_each_day_for_a_week()
    {
        GrainCopy[] copies = [];
        foreach (var now in Enumerable.Range(0, (30 * 24) + 6).Select(hours => Start.AddHours(hours)))
        {
            copies = GrainCopy.Retain(copies, new GrainCopy("tables", "synod", now, 0, 0, []), now);
            Assert.InRange(copies.Length, 1, 9);
        }

        Assert.Equal(
            [.. Enumerable.Range(24, 7).Select(days => Start.AddDays(days)), Start.AddDays(30).AddHours(5)],
            copies.Select(copy => copy.Ended));
        Assert.Empty(GrainCopy.Retain(copies, newest: null, Start.AddDays(38)));
    }

    [Fact]
    public void Rows_keep_their_order_across_parts()
    {
        GrainRow[] rows = [.. Enumerable.Range(0, 20).Select(n => new GrainRow(n % 4 == 0, $"\"{n}ä{new string('x', 1 << 20)}\""))];
        using var spool = new GrainSpool();

        Array.ForEach(rows, spool.Add);
        spool.EndPart();

        Assert.Equal((2, 15L, 5L), (spool.Parts.Count(), spool.States, spool.Reminders));
        Assert.Equal(rows, spool.Rows);
    }
}
