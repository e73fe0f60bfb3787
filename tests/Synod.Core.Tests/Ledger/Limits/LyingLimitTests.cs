using static Synod.Ledger.Tests.Limits;
using static Synod.Ledger.Tests.Wallets;

namespace Synod.Ledger.Tests;

/// <summary>Blocks that lie about debit limits. Replay and the auditor's own books must each find the lie.</summary>
public class LyingLimitTests
{
    // Ada has used 90 of 100 on the second day. The reservation "r" of 60 is from the first.
    private readonly TestShard _shard = OpenLimited().Have(Hold("r", 60)).Next(Day).Have(Pay("a", 90)).Next(Day + 1);

    private static readonly Dictionary<string, Entry[]> Lies = new()
    {
        ["a debit above the limit"] = [Posted(Day + 5, 11)],
        ["room from yesterday's void"] = [new PendingVoided(Make.At(Day + 5), Make.Id("r")), Posted(Day + 5, 11)],
        ["a successor above the limit"] = [Replaced(Day + 5), Posted(Day + 5, 71)],
        ["a debit after the day's end"] = [Posted(2 * Day, 1)],
        ["a rise after the day's end"] = [Replaced(2 * Day), Posted(2 * Day, 61)],
        ["a day before the last has ended"] = [Begun((2 * Day) - 1, 3 * Day, February)],
        ["a day that has ended"] = [Begun(2 * Day, 2 * Day, February)],
        ["a day of three"] = [Begun(2 * Day, (4 * Day) + 1, February)],
        ["a shortened month"] = [Begun(2 * Day, 3 * Day, 3 * Day)],
        ["a long month"] = [Begun(February, February + Day, February + (33 * Day) + 1)],
        ["a month that ends before its day"] = [Begun(February, February + Day, February + 1)],
    };

    public static TheoryData<string> Names => [.. Lies.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Replay_and_the_auditor_refuse(string lie)
    {
        Assert.NotNull(_shard.ReplayFaultOf(Lies[lie]));
        Assert.NotNull(_shard.AuditFaultOf(Lies[lie]));
    }

    [Fact]
    public void The_true_entries_pass_both() => Assert.All<Entry[]>(
        [
            [Posted(Day + 5, 10)], [Replaced(Day + 5), Posted(Day + 5, 70)], [Replaced(2 * Day), Posted(2 * Day, 60)],
            [Begun(2 * Day, 4 * Day, February), Posted(2 * Day, 100)], [Begun(February, February + Day, February + (33 * Day))],
        ],
        entries => Assert.Equal((null, null), (_shard.ReplayFaultOf(entries), _shard.AuditFaultOf(entries))));

    [Fact]
    public void The_auditor_finds_a_state_that_has_counted_otherwise()
    {
        var (books, ada) = (new AuditBooks(new RememberedTransactions()), Make.Account("ada"));
        Assert.Null(_shard.AuditFaultOf([], books));
        var counters = _shard.State.LimitBook.Of(_shard.State.PlaceOf(ada));

        Assert.Null(books.Compare(ada, counters, Make.At(Day)));
        Assert.NotNull(books.Compare(ada, [counters[0] with { Used = 89 }, counters[1]], Make.At(Day)));
        Assert.NotNull(books.Compare(ada, counters[..1], Make.At(Day)));
    }

    private static TransactionPosted Posted(long second, UInt128 amount) =>
        new(Make.At(second), Make.Id("t"), new TransferList([Make.Move("ada", "sales", amount)]), default, null, null);

    private static PendingVoided Replaced(long second) => new(Make.At(second), Make.Id("r")) { ReplacedBy = Make.Id("t") };

    private static DayBegun Begun(long second, long day, long month) => new(Make.At(second), Make.At(day), Make.At(month));
}
