using Microsoft.Extensions.Time.Testing;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>Silo "a" leads a shard of 5,000 blocks, and "b" is to follow it.</summary>
public sealed class ShardLagTests
{
    private static readonly ShardKey Key = new(LedgerCluster.Bank, 0);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_follower_may_lack_a_thousand_blocks()
    {
        Assert.Empty(Lags(Following("b", 4_000)));
        Assert.Equal("b has read 3999 of 5000 blocks of bank/0.", Assert.Single(Lags(Following("b", 3_999))).Problem.Message);
    }

    [Fact]
    public void Only_the_silos_that_hold_the_shard_count()
    {
        Assert.Empty(Lags(Following("b", 5_000), Following("c", 0)));
        Assert.Equal([new ShardLag(Key, "b", 0, 5_000, Answers: true)], Lags(new("b", null), Following("c", 5_000)));
    }

    [Fact]
    public void A_leader_that_still_reads_the_chain_lags() => Assert.Equal("a", Assert.Single(Lags(Following("b", 9_000))).Silo);

    [Fact]
    public void A_shard_that_waits_for_a_repair_has_no_lag()
    {
        var stopped = new LedShard(Key, new UnavailableException(UnavailableReason.Stopped, "Damaged."), 0, default, default, 0);
        Assert.Empty(Lags(Following("b", 0) with { AwaitingRepair = [Key] }));
        Assert.Empty(ShardLag.In([new("a", null) { Led = [stopped] }, Following("b", 5_000)], _ => ["a", "b"]));
    }

    [Fact]
    public void A_start_waits_neither_for_a_silent_silo_nor_after_it_has_passed()
    {
        var (startup, silent) = (new StartupLag(_time), Lags(new ProcessStatus("b", null) { Version = null }));
        Assert.Single(silent);
        Assert.Null(startup.Note(silent));
        Assert.Null(startup.Note(Lags(Following("b", 1))));
    }

    [Fact]
    public void A_start_waits_until_a_follower_has_stood_still_for_two_minutes()
    {
        var startup = new StartupLag(_time);
        foreach (var height in new ulong[] { 1, 2, 3, 3 })
        {
            Assert.NotNull(startup.Note(Lags(Following("b", height))));
            _time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Null(startup.Note(Lags(Following("b", 3))));
    }

    private static ProcessStatus Following(string silo, ulong height) => new(silo, null) { Followed = [(Key, height)] };

    private static ShardLag[] Lags(params ProcessStatus[] others) =>
        ShardLag.In([new("a", null) { Led = [new LedShard(Key, null, 5_000, default, default, 0)] }, .. others], _ => ["a", "b"]);
}
