using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Which blocks of another leader make a silo warn.</summary>
public class RivalWatchTests
{
    private static readonly ShardKey[] Contested = [new(LedgerName.Parse("bank"), 0)];

    private RivalWatch Watch => field ??= new(Simulated.Time, NullLogger.Instance);

    [Fact]
    public async Task A_rival_under_a_stable_placement_is_shown_until_it_has_long_been_quiet()
    {
        Watch.Check(isCurrent: true, []);
        Watch.Check(isCurrent: true, Contested);
        Assert.Empty(Watch.Troubles);

        Assert.Contains("also leads bank/0", Assert.Single(await AfterAsync(RivalWatch.Delay)).Text, StringComparison.Ordinal);
        Assert.Single(await AfterAsync(RivalWatch.Shown / 2));
        Assert.Empty(await AfterAsync(RivalWatch.Shown / 2));
    }

    [Fact]
    public async Task Blocks_that_the_confirmation_after_a_move_finds_do_not_count()
    {
        Watch.Check(isCurrent: false, Contested);
        Watch.Check(isCurrent: true, Contested);

        Assert.Empty(await AfterAsync(RivalWatch.Delay));
    }

    [Fact]
    public async Task A_silo_that_learns_of_a_move_late_does_not_warn()
    {
        Watch.Check(isCurrent: true, []);
        Watch.Check(isCurrent: true, Contested);
        Watch.NoteMove();

        Assert.Empty(await AfterAsync(RivalWatch.Delay));
    }

    private async Task<IEnumerable<Trouble>> AfterAsync(TimeSpan time)
    {
        await Simulated.AdvanceAsync(time);
        Watch.Check(isCurrent: true, []);
        return Watch.Troubles;
    }
}
