using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Cli.Tests;

/// <summary>Backups of a ledger of two shards, which are not read at one moment.</summary>
public sealed class BackupAcrossShardsTests : IDisposable
{
    private readonly Scratch _directory = new();
    private readonly TwoShards _bank = new();
    private readonly MemorySlotStore _votes = new();

    public BackupAcrossShardsTests()
    {
        var directory = new ShardState(ShardKey.Directory).Draft(default, 1);
        directory.OpenShard(1, "example.com/synod/0", new byte[] { 1 });
        Assert.True(directory.TryExecute(new CreateLedger(TwoShards.Bank, 2), History.Empty, default, out _));
        Write(ShardKey.Directory, 1, BlockCodec.Encode(directory.Seal()));
        _bank.Commit(_bank.Decide());
        Write(0, 1);
        for (var height = 1; height <= 3; height++)
        {
            Write(1, height);
        }
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_shard_is_read_on_until_it_has_what_another_names()
    {
        // The decision is made after the backup has read the home, and before the participant records it.
        var run = await RunAsync(new VotesThatGrow(_votes, new ShardKey(TwoShards.Bank, 1), () => Write(0, 2)));

        Assert.Empty(run.Faults);
        Assert.Equal(new BackupReport(3, 9, 6, 0), run.Report);
    }

    [Fact]
    public async Task Backup_and_restore_fail_until_a_block_that_another_shard_names_is_there()
    {
        for (var again = 0; again < 2; again++)
        {
            Assert.Equal(["bank: some shards refer to blocks that are missing."], (await RunAsync(_votes)).Faults);
            var restored = await CliRun.Of(["restore", _directory["backup"], "--data", _directory["new"]]);
            Assert.Equal(ExitCode.VerificationFailed, restored.Code);
            Assert.False(Directory.Exists(_directory["new"]));
        }

        Write(0, 2);

        Assert.Empty((await RunAsync(_votes)).Faults);
    }

    [Fact]
    public async Task A_shard_is_read_on_until_it_has_begun_the_closing_that_another_has_settled()
    {
        var run = await RunAsync(CloseAfterFirstShard());

        Assert.Empty(run.Faults);
        using var place = new FolderObjectStore(_directory["backup"], default);
        Assert.Equal(3, new SegmentReader(place).Read(new ShardKey(TwoShards.Bank, 0)).Count());
    }

    [Fact]
    public async Task A_closing_during_an_audit_is_no_fault()
    {
        var audit = await AuditAsync(CloseAfterFirstShard());

        Assert.True(audit.IsSound);
        Assert.Contains("bank/0 has not closed the books", Assert.Single(audit.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_decision_that_the_store_itself_lacks_is_a_fault()
    {
        Assert.Contains("a transaction is half done", Assert.Single((await AuditAsync(_votes)).Damage), StringComparison.Ordinal);
        Assert.True((await AuditAsync(new VotesThatGrow(_votes, new ShardKey(TwoShards.Bank, 1), () => Write(0, 2)))).IsSound);
    }

    private static AuditedStore StoreOf(ISlotStore votes) =>
        new("memory", [new AuditedAcceptor("memory", votes, null)], null, null) { Set = default };

    private static async Task<AuditSession> AuditAsync(ISlotStore votes)
    {
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", default);
        var audit = new AuditSession([], scratch);
        await new StoreAudit(StoreOf(votes), audit, default).RunAsync(null);
        return audit;
    }

    private VotesThatGrow CloseAfterFirstShard()
    {
        Write(0, 2);
        return new VotesThatGrow(_votes, new ShardKey(TwoShards.Bank, 1), () =>
        {
            for (var step = 0; step < 4; step++)
            {
                _bank.Close(step % 2, isSettled: step >= 2);
                Write(step % 2, _bank.Blocks[step % 2].Count);
            }
        });
    }

    private void Write(int shard, int height) => Write(new ShardKey(TwoShards.Bank, shard), height, _bank.Blocks[shard][height - 1]);

    private void Write(ShardKey shard, int height, byte[] block)
    {
        var ballot = new Ballot(0, new ProposerId(1));
        var record = SlotRecord.Encode(new SlotState(ballot, new Vote(ballot, block)));
        Assert.True(_votes.Write(shard, new Slot((ulong)height), record, SlotVersion.None).Written);
    }

    private async Task<BackupRun> RunAsync(ISlotStore votes)
    {
        using var place = new FolderObjectStore(_directory["backup"], default);
        return (await new SegmentWriter(place, TimeProvider.System).BackUpAsync(StoreOf(votes), default, default)).Run;
    }

    /// <summary>Votes to which some are added when a shard is read first.</summary>
    private sealed class VotesThatGrow(ISlotStore votes, ShardKey read, Action grow) : ISlotStore
    {
        private Action? _grow = grow;

        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
            votes.ReadAsync(shard, slot, cancellationToken);

        public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
        {
            if (shard == read)
            {
                _grow?.Invoke();
                _grow = null;
            }

            return votes.ReadRangeAsync(shard, first, limit, cancellationToken);
        }

        public ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken) =>
            votes.WriteAsync(shard, slot, state, expected, cancellationToken);
    }
}
