using Microsoft.Extensions.Logging.Abstractions;
using Synod.Index;
using Synod.Storage.Memory;

namespace Synod.Simulation.Tests;

/// <summary>A shard with its index in blobs signs few blocks. The payment "t7" is alone in block 7.</summary>
public sealed class BlobCheckpointTests : IDisposable
{
    private const string Origin = "test.example/bank/0";
    private static readonly ShardKey Key = MadeChain.Shard;

    private readonly CountedBlobs _blobs = new();
    private readonly MemorySlotStore _votes = new();
    private readonly TestSigner _first = new();
    private readonly TestSigner _next = new();
    private ulong _starts;

    // The running process. Starting another one abandons it, with its unpublished blocks, as a crash does.
    private Shard _shard = null!;
    private BlobShardIndex _index = null!;

    public void Dispose()
    {
        _first.Dispose();
        _next.Dispose();
    }

    [SimulatedTheory]
    [InlineData(false, 2)]
    [InlineData(true, 138)]
    public async Task A_leader_signs_every_64th_block_unless_its_key_is_remote(bool isRemote, int expected)
    {
        var signatures = 0;
        _first.IsRemote = isRemote;
        await OpenBankAsync();
        _first.BeforeSign = () => signatures++;

        await PayAsync(3, 140);

        Assert.Equal(expected, signatures);
    }

    [SimulatedFact]
    public async Task Receipts_of_unsigned_blocks_verify_after_a_crash()
    {
        await OpenBankAsync();
        await PayAsync(3, 6);
        await PublishAsync();
        await PayAsync(7, 10);
        Assert.Empty((await _index.BlockAsync(Key, 10, default))!.Checkpoint);

        await StartAsync();

        Assert.Equal((4, 8, 10), (await ProvedAtAsync(4, _first), await ProvedAtAsync(8, _first), await ProvedAtAsync(10, _first)));
    }

    // Version 1.7 takes the old key's last checkpoint from this row, if it changes the key after a rollback.
    [SimulatedFact]
    public async Task A_manifest_is_published_only_with_the_checkpoint_of_its_newest_block()
    {
        await OpenBankAsync();
        await PayAsync(3, 10);
        _first.BeforeSign = () => throw new StoreException("The key cannot sign.");
        await Assert.ThrowsAsync<StoreException>(PublishAsync);
        _first.BeforeSign = () => { };

        await PublishAsync();

        var newest = new BlobChecker(_blobs.Stored, _blobs.Options).Manifest!.Newest!.ToRow();
        Assert.Equal(10UL, Checkpoint.Parse(SignedNote.Parse(newest.Checkpoint).Text).Height);
    }

    [SimulatedTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task After_a_change_of_key_the_forgotten_key_still_proves_its_unsigned_blocks(bool publishes, bool crashes)
    {
        await OpenBankAsync();
        await PayAsync(3, 10);
        await (publishes ? PublishAsync() : Task.CompletedTask);
        await (crashes ? StartAsync() : Task.CompletedTask);
        _first.Keys = new(_next, [new(_first.PublicKey, _first)]);
        await PayAsync(12, 13);
        await PublishAsync();

        _first.Keys = new(_next, [new(_first.PublicKey, null)]);
        await StartAsync();

        Assert.Equal((10, 10, 12), (await ProvedAtAsync(3, _first), await ProvedAtAsync(10, _first), await ProvedAtAsync(12, _next)));
    }

    [SimulatedFact]
    public async Task After_a_crash_and_the_loss_of_the_old_key_the_new_key_proves_the_unpublished_blocks()
    {
        await OpenBankAsync();
        await PayAsync(3, 10);
        _first.Keys = new(_next, [new(_first.PublicKey, _first)]);
        await PayAsync(12, 13);

        _first.Keys = new(_next, [new(_first.PublicKey, null)]);
        await StartAsync();

        Assert.Equal(11, await ProvedAtAsync(10, _next));
    }

    // Each snapshot uploads all of them.
    [SimulatedTheory]
    [InlineData(0, true)]
    [InlineData(8_000, false)]
    public async Task Open_reservations_lengthen_the_interval_between_snapshots(int reservations, bool isSaved)
    {
        await OpenBankAsync();
        Transfer[] transfers = [new(AccountId.Parse("a"), AccountId.Parse("b"), new Amount(1))];
        await _shard.SubmitAsync(
            [.. Enumerable.Range(0, reservations).Select(
                number => new SubmitTransaction(TransactionId.Parse($"r{number}"), transfers) { Pending = new PendingTerms(null) })],
            default, default);
        _shard.Drain();
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        await StartAsync();
        var before = _index.StateOf(Key).SnapshotHeight;
        var height = (int)_shard.Status.Height;

        await PayAsync(height + 1, height + 1_030);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(isSaved, _index.StateOf(Key).SnapshotHeight > before);
    }

    private static OpenAccount Open(string id) =>
        new(AccountId.Parse(id), Asset.Parse("USD/2"), NormalSide.Credit, Overdraft.Unlimited, Metadata.None);

    private async Task StartAsync()
    {
        _index = _blobs.Open();
        IAcceptor[] acceptors = [new StoredAcceptor(Key, _votes)];
        var ports = new ShardPorts(acceptors, _index, _first, new SimEntropy(new SimRandom(++_starts)), Simulated.Time);
        _shard = new Shard(Key, new ShardIdentity(1, Origin), ports, new ShardOptions(), NullLogger.Instance);
        _ = _shard.RunLoopAsync(CancellationToken.None);
        await _shard.Recovered;
    }

    private async Task OpenBankAsync()
    {
        await StartAsync();
        await _shard.SubmitAsync([Open("a"), Open("b")], default, default);
        await Simulated.RunUntilIdleAsync();
    }

    private async Task PayAsync(int first, int last)
    {
        for (var height = first; height <= last; height++)
        {
            var transfer = new Transfer(AccountId.Parse("a"), AccountId.Parse("b"), new Amount(1));
            var payment = new SubmitTransaction(TransactionId.Parse($"t{height}"), [transfer], null, Metadata.None, default);
            var result = Assert.Single(await _shard.SubmitAsync([payment], default, default));
            Assert.Equal((ulong)height, Assert.IsType<CommandResult.Done>(result).Place.Height);
        }

        await Simulated.RunUntilIdleAsync();
    }

    // As a full cache does, at a block that the shard has not chosen for it.
    private async Task PublishAsync() => await (await _index.OpenAsync(Key, default)).MakeRoomAsync(() => true);

    private async Task<int> ProvedAtAsync(int payment, TestSigner signer)
    {
        var receipt = await _shard.RunAsync(new FindReceipt(TransactionId.Parse($"t{payment}")), default);
        return (int)LedgerReceipt.Verify(receipt!, [VerifierKey.For(Origin, signer.PublicKey)]).Subject.Proof.Checkpoint.Height;
    }
}
