using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A follower that was stopped, and then finds the tombstone of a ledger that it has copied.</summary>
public class ReplicaDeletionTests
{
    private readonly FaultySlotStore _votes = new();
    private readonly MemoryShardIndex _index = new();
    private readonly FollowerNotes _notes = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_auditor_serves_its_copy_until_it_is_promoted(bool isWhole)
    {
        await using var machine = NewMachine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("seen", "world", "a", 1));
        await (isWhole ? server.Deletions.DeleteAsync(Bank, default) : default);
        await FollowAsync(machine, server);
        await server.SubmitOneAsync(Pay("unseen", "world", "a", 1));
        await DeletionTests.PurgeAsync(server);

        await FollowAsync(machine, server, keeps: true);
        var auditor = await FollowAsync(machine, server, keeps: true);

        Assert.Equal("1", await auditor.BalanceAsync("a", ReadConsistency.Local));
        Assert.Equal(isWhole ? 0 : 1, auditor.Warnings.Count);
        Assert.Equal([Bank], auditor.KeptDeleted);
        await auditor.PurgeKeptAsync();
        await AssertPurgedAsync(auditor);
    }

    [Fact]
    public async Task A_purge_that_fails_is_reported_and_completed_after_a_restart()
    {
        await using var machine = NewMachine();
        var server = await machine.StartWithBankAsync();
        await FollowAsync(machine, server);
        await DeletionTests.PurgeAsync(server);
        _votes.BeforeWrite = (shard, slot, _) => (shard, slot.Number) == (BankShard, 2) ? throw new StoreException("") : Task.CompletedTask;

        Assert.Equal(BackgroundWork.Deletion, Assert.Single((await FollowAsync(machine, server)).Troubles).Work);

        _votes.BeforeWrite = (_, _, _) => Task.CompletedTask;
        await AssertPurgedAsync(await FollowAsync(machine, server, keeps: true));
    }

    [Fact]
    public async Task A_copy_that_does_not_fit_into_memory_is_kept_with_a_warning_and_can_be_purged()
    {
        await using var machine = NewMachine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, 6_000).Select(i => Open($"user-{i}", Overdraft.Unlimited))], default);
        await FollowAsync(machine, server);
        await DeletionTests.PurgeAsync(server);
        await FollowAsync(machine, server, keeps: true);
        var small = new ShardOptions { Heap = 1 << 20, HasMoreLiveBytes = _ => true };

        var auditor = await FollowAsync(machine, server, keeps: true, small);

        Assert.Contains(auditor.Warnings, warning => warning.Contains("'bank' does not fit", StringComparison.Ordinal));
        Assert.False(SlotStub.Is(_votes.Peek(BankShard, 1)));
        await AssertPurgedAsync(await FollowAsync(machine, server, keeps: false, small));
    }

    [Fact]
    public async Task A_damaged_copy_is_kept_with_a_warning_and_can_be_purged()
    {
        await using var machine = NewMachine();
        var server = await machine.StartWithBankAsync();
        await FollowAsync(machine, server);
        await DeletionTests.PurgeAsync(server);
        await FollowAsync(machine, server, keeps: true);
        _votes.FlipBit(BankShard, new Slot(2), -1);

        var auditor = await FollowAsync(machine, server, keeps: true);

        Assert.Contains("'bank' is kept, and cannot be read.", Assert.Single(auditor.Troubles).Text, StringComparison.Ordinal);
        var read = await Assert.ThrowsAsync<UnavailableException>(() => auditor.BalanceAsync("a", ReadConsistency.Local));
        Assert.Equal(UnavailableReason.Stopped, read.Reason);
        Assert.False(SlotStub.Is(_votes.Peek(BankShard, 1)));
        await AssertPurgedAsync(await FollowAsync(machine, server));
    }

    // The tombstone ends at block 4. The copy ends one block before it, with it, or after it.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public async Task A_tombstone_of_another_history_is_evidence_and_only_a_promotion_purges(int payments)
    {
        await using var machine = NewMachine();
        await using var twin = new Machine { Signer = machine.Signer };
        var (server, fork) = (await machine.StartWithBankAsync(), await twin.StartWithBankAsync());
        for (var i = 0; i < payments; i++)
        {
            await fork.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        await FollowAsync(machine, fork);
        await DeletionTests.PurgeAsync(server);
        var follower = await FollowAsync(machine, server);

        Assert.Contains($"contradicts block {Math.Min(2 + payments, 5)} ", Assert.Single(_notes.Evidence).Fault, StringComparison.Ordinal);
        Assert.Equal($"{payments}", await follower.BalanceAsync("a", ReadConsistency.Local));
        Assert.False(SlotStub.Is(_votes.Peek(BankShard, 1)));
        await follower.PurgeKeptAsync();
        await AssertPurgedAsync(follower);
    }

    [Fact]
    public async Task A_copy_that_was_evidence_is_not_purged_when_its_contradicting_vote_is_damaged()
    {
        await using var machine = NewMachine();
        await using var twin = new Machine { Signer = machine.Signer };
        var (server, fork) = (await machine.StartWithBankAsync(), await twin.StartWithBankAsync());
        await fork.SubmitOneAsync(Pay("forked", "world", "a", 1));
        await FollowAsync(machine, fork);
        await DeletionTests.PurgeAsync(server);
        await FollowAsync(machine, server);
        _votes.FlipBit(BankShard, new Slot(3), -1);

        var follower = await FollowAsync(machine, server);

        Assert.Contains(follower.Troubles, trouble => trouble.Text.Contains("'bank' is kept", StringComparison.Ordinal));
        Assert.False(SlotStub.Is(_votes.Peek(BankShard, 1)));
    }

    [Fact]
    public async Task A_copy_that_was_evidence_is_not_purged_when_its_snapshot_hides_the_damage()
    {
        await using var machine = NewMachine();
        await using var twin = new Machine { Signer = machine.Signer };
        var (server, fork) = (await machine.StartWithBankAsync(), await twin.StartWithBankAsync());
        for (var i = 0; i < 5; i++)
        {
            await fork.SubmitOneAsync(Pay($"t{i}", "world", "a", 1));
        }

        await (await FollowAsync(machine, fork)).EndAsync();
        await DeletionTests.PurgeAsync(server);
        await FollowAsync(machine, server);
        Array.ForEach<ulong>([3, 4, 5], height => _votes.FlipBit(BankShard, new Slot(height), -1));

        var follower = await FollowAsync(machine, server);

        Assert.False(SlotStub.Is(_votes.Peek(BankShard, 1)));
        Assert.Equal([Bank], follower.KeptDeleted);
    }

    private static Machine NewMachine() => new() { Options = new ShardOptions { DeletionGrace = TimeSpan.Zero } };

    private async Task AssertPurgedAsync(ReadReplica follower)
    {
        Assert.All(await _votes.ReadRangeAsync(BankShard, new Slot(1), 10, default), one => Assert.Equal(SlotStub.State, one.State));
        Assert.Equal(0UL, await _index.HeightAsync(BankShard, default));
        Assert.True((await Assert.ThrowsAsync<LedgerNotFoundException>(() => follower.BalanceAsync("a"))).IsDeleted);
    }

    private async Task<ReadReplica> FollowAsync(Machine machine, LocalLedgers server, bool keeps = false, ShardOptions? options = null)
    {
        using var own = new TestSigner();
        using var stop = new CancellationTokenSource();
        var ports = new ReplicaPorts(
            [new LyingSourceTests.Source(server, server, block => block)], _votes, _index, _notes, own, new SeededEntropy(1),
            Simulated.Time);
        var follower = new ReadReplica(
            ports with { KeepsDeleted = keeps }, [VerifierKey.For("test.example/synod/0", machine.Signer.PublicKey)],
            options ?? new ShardOptions(), NullLoggerFactory.Instance);
        await follower.LoadAsync();
        var running = follower.RunAsync(stop.Token);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(0.2));
        stop.Cancel();
        await running;
        return follower;
    }
}
