using Synod.Ledger;

namespace Synod.Client.Tests;

public sealed class LedgerHistoryTests
{
    // A ledger of two shards that was restored twice.
    private static readonly LedgerHistory History =
        new(new Timestamp(0x7_5be1f03c), [new("aaaaaaaa", default, [10, 5]), new("bbbbbbbb", default, [20, 5])]);

    [Theory]
    [InlineData("0.9", false)]
    [InlineData("0.10", true)]
    [InlineData("0.9.5be1f03c", false)]
    [InlineData("0.10.5be1f03c", true)]
    [InlineData("1.5.5be1f03c", true)]
    [InlineData("0.10.aaaaaaaa", false)]
    [InlineData("0.19.aaaaaaaa", false)]
    [InlineData("0.20.aaaaaaaa", true)]
    [InlineData("1.5.aaaaaaaa", true)]
    [InlineData("1.5.bbbbbbbb", false)]
    [InlineData("0.3.cccccccc", true)]
    public void An_event_is_lost_if_another_timeline_or_store_has_its_position(string id, bool isLost) =>
        Assert.Equal(isLost, History.HasLost(id));

    [Theory]
    [InlineData("")]
    [InlineData("pay-1")]
    [InlineData("0.-1")]
    [InlineData("0.1.a.b")]
    public void Other_texts_are_refused(string text) => Assert.Throws<FormatException>(() => History.HasLost(text));
}
