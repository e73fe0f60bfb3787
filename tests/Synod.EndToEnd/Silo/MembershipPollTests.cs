using Microsoft.Extensions.Logging.Abstractions;

namespace Synod.Silo.Tests;

public sealed class MembershipPollTests
{
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 2)]
    public async Task Only_a_silo_that_is_not_settled_reads_the_list_and_it_goes_on_after_a_failure(bool isSettled, int expected)
    {
        var reads = 0;
        using var poll = new MembershipPoll(
            _ => ++reads == 1 ? throw new IOException("No table.") : ValueTask.CompletedTask, () => isSettled, NullLogger.Instance);

        await poll.PollAsync();
        await poll.PollAsync();

        Assert.Equal(expected, reads);
    }
}
