using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;

namespace Synod.Grains.Tests;

/// <summary>Which failures of a standby's first read let its silo join.</summary>
public sealed class FirstReadTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly SemaphoreSlim _replays = new(1);

    public void Dispose() => _replays.Dispose();

    [Fact]
    public async Task A_throttled_read_is_repeated_until_it_succeeds()
    {
        var votes = new FailingVotes(1, new StoreException("It is throttled."));

        Assert.Null(await ReadFirstAsync(votes, step: TimeSpan.FromSeconds(0.5)));
        Assert.True(votes.Reads > 1);
    }

    [Fact]
    public async Task A_failure_that_lasts_is_given_up_after_two_minutes()
    {
        var start = _time.GetTimestamp();
        var stall = await ReadFirstAsync(new FailingVotes(int.MaxValue, new StoreException("It is gone.")), TimeSpan.FromSeconds(30));

        Assert.EndsWith("It is gone.", stall, StringComparison.Ordinal);
        Assert.True(_time.GetElapsedTime(start) >= TimeSpan.FromMinutes(2));
    }

    [Fact]
    public async Task Damage_is_not_waited_for() =>
        Assert.Null(await ReadFirstAsync(new FailingVotes(int.MaxValue, new CorruptRecordException("It is damaged.")), TimeSpan.Zero));

    // Returns the failure with which the first read has ended.
    private async Task<string?> ReadFirstAsync(FailingVotes votes, TimeSpan step)
    {
        await using var store = new Disks();
        var own = store.NewPorts();
        var ports = new ShardPorts([votes], own.Index, own.Signer, own.Entropy, own.Time);
        var standby = new ShardStandby(new ShardKey(LedgerCluster.Bank, 0), ports, new ShardOptions(), NullLogger.Instance);
        await using var running = new RunningStandby(standby, _replays, _time, Task.Run, NullLogger.Instance);
        await Eventually.RepeatAsync(() => _time.Advance(step), () => running.FirstRead.IsCompleted);
        return running.Stall;
    }

    private sealed class FailingVotes(int failures, StoreException failure) : IAcceptor
    {
        public int Reads { get; private set; }

        public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("A standby never votes.");

        public ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
            ++Reads > failures ? new([]) : throw failure;
    }
}
