using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Grains.Tests;

public sealed class QuorumProbeTests
{
    [Fact]
    public async Task The_wait_grows_across_failed_reads_until_a_majority_answers()
    {
        VotesOnDisk[] votes = [new(1), new(2) { IsGone = true }, new(3) { IsGone = true }];
        var time = new FakeTimeProvider();
        var (probe, start) = (new QuorumProbe(StoreAcceptors.Fixed(votes), TimeSpan.FromDays(40), time), time.GetTimestamp());

        await Eventually.RepeatAsync(Tick, () => votes[0].Scans >= 3);
        Assert.Equal(time.GetElapsedTime(start), probe.Wait);

        votes[1].IsGone = false;
        await Eventually.RepeatAsync(Tick, () => probe.Wait == TimeSpan.Zero);

        void Tick()
        {
            probe.Ask();
            time.Advance(TimeSpan.FromMilliseconds(100));
        }
    }
}
