using Xunit;

namespace Shop.Tests;

public class InboxTests
{
    [Fact]
    public void An_inbox_keeps_the_newest_messages_and_takes_no_event_twice()
    {
        var inbox = new InboxState();
        var positions = Enumerable.Range(1, 3 * InboxState.Capacity).ToArray();

        // After a silo has ended, another one repeats events, also those whose messages are gone.
        foreach (var position in positions.Concat(positions.Take(2 * InboxState.Capacity)))
        {
            inbox.Add($"0.{position}", $"Message {position}");
        }

        Assert.Equal(positions.TakeLast(InboxState.Capacity).Select(position => $"Message {position}"), inbox.Messages);
    }

    [Fact]
    public void Each_shard_has_positions_of_its_own()
    {
        var inbox = new InboxState();

        inbox.Add("0.9", "first");
        inbox.Add("1.2", "second");

        Assert.Equal(["first", "second"], inbox.Messages);
    }
}
