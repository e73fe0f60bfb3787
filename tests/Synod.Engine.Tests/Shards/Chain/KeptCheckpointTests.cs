using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>An index has few checkpoints. The payment "t7" is alone in block 7.</summary>
public class KeptCheckpointTests
{
    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task A_rebuild_signs_at_most_one_block_in_100_and_only_recent_pages_have_every_checkpoint()
    {
        await using var machine = new Machine();
        var (blocks, signatures) = (Effort.Of(2_000, 10_000), 0);
        var server = await machine.StartWithBankAsync();
        await PayAsync(server, 3, blocks);
        await server.RunAsync(Bank, new FindCheckpoint(0), default);
        machine.Signer.BeforeSign = () => Interlocked.Increment(ref signatures);

        server = await RebuildAsync(machine, server);

        Assert.InRange(signatures, blocks / 128, blocks / 100);
        Assert.Equal([128, 256, 265], await SignedInPageAsync(server, 10));
        Assert.Equal(Enumerable.Range(blocks - 1_023, 256), await SignedInPageAsync(server, blocks - 1_023));
    }

    [Fact]
    public async Task A_block_is_signed_on_demand_with_its_own_key_and_is_proved_by_a_kept_checkpoint_once_that_is_forgotten()
    {
        using var next = new TestSigner();
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var first = await KeysAsync(server);
        await PayAsync(server, 3, 140);
        machine.Signer.Keys = new(next, [new(machine.Signer.PublicKey, machine.Signer)]);
        await PayAsync(server, 142, 150);

        server = await RebuildAsync(machine, server);

        Assert.Equal([1, 128, 140, 141], await StoredAsync(machine, 150));
        Assert.Equal(7, await ProvedAtAsync(server, "t7", first));
        Assert.Equal(145, await ProvedAtAsync(server, "t145", await KeysAsync(server)));
        var proof = await server.RunAsync(Bank, new ProveCheckpoint(0, 0, Height: 7), default);
        Assert.Equal(7UL, Checkpoint.Parse(CheckpointProof.Parse(System.Text.Encoding.UTF8.GetBytes(proof!)).Note.Text).Height);

        machine.Signer.Keys = new(next, [new(machine.Signer.PublicKey, null)]);
        Assert.Equal(128, await ProvedAtAsync(server, "t7", first));
        Assert.Equal(140, await ProvedAtAsync(server, "t130", first));
        Assert.Equal(Enumerable.Range(140, 11).Prepend(128), await SignedInPageAsync(server, 2));
    }

    [Fact]
    public async Task A_remote_key_signs_no_line_of_a_statement_and_its_outage_stops_neither_receipts_nor_followers()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await PayAsync(server, 3, 270);
        server = await RebuildAsync(machine, server);
        var (keys, signatures) = (await KeysAsync(server), 0);
        (machine.Signer.IsRemote, machine.Signer.BeforeSign) = (true, () => Interlocked.Increment(ref signatures));

        var statement = await server.RunAsync(Bank, new ProveBalance(AccountId.Parse("a"), From: 0), default);

        Assert.Equal("a", LedgerStatement.Verify(statement!.File!, keys).End.Entry.Id.Value);
        Assert.Equal(1, signatures);
        Assert.Equal(7, await ProvedAtAsync(server, "t7", keys));

        machine.Signer.BeforeSign = () => throw new StoreException("The vault is away.");
        Assert.Equal(128, await ProvedAtAsync(server, "t8", keys));
        Assert.Equal([128, 256], await SignedInPageAsync(server, 10));
    }

    [Fact]
    public async Task A_leader_signs_every_64th_block_the_ones_that_readers_ask_for_once_and_its_last()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var (keys, signatures) = (await KeysAsync(server), 0);
        machine.Signer.BeforeSign = () => Interlocked.Increment(ref signatures);

        await PayAsync(server, 3, 140);
        Assert.Equal(2, signatures);
        var checkpoint = await server.RunAsync(Bank, new FindCheckpoint(0), default);
        Assert.Equal(checkpoint, await server.RunAsync(Bank, new FindCheckpoint(0), default));
        Assert.Equal((140, 100), (await ProvedAtAsync(server, "t140", keys), await ProvedAtAsync(server, "t100", keys)));
        Assert.Equal(4, signatures);

        await server.DrainAsync();
        Assert.Equal([1, 64, 128, 140], await StoredAsync(machine, 140));
        Assert.Equal(checkpoint, (await machine.Index.BlockAsync(BankShard, 140, default))!.Checkpoint);
    }

    [Fact]
    public async Task After_a_crash_and_a_change_of_key_the_forgotten_key_still_proves_all_of_its_blocks()
    {
        using var next = new TestSigner();
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var first = await KeysAsync(server);
        await PayAsync(server, 3, 10);
        await server.DisposeAsync();
        machine.Signer.Keys = new(next, [new(machine.Signer.PublicKey, machine.Signer)]);
        server = await machine.StartAsync();
        await PayAsync(server, 12, 13);

        machine.Signer.Keys = new(next, [new(machine.Signer.PublicKey, null)]);

        Assert.Equal((10, 10), (await ProvedAtAsync(server, "t3", first), await ProvedAtAsync(server, "t10", first)));
        Assert.Equal(12, await ProvedAtAsync(server, "t12", await KeysAsync(server)));
    }

    [Fact]
    public async Task A_remote_key_signs_each_new_block_so_that_its_receipt_needs_no_vault()
    {
        await using var machine = new Machine();
        machine.Signer.IsRemote = true;
        var server = await machine.StartWithBankAsync();
        await PayAsync(server, 3, 5);
        await server.RunAsync(Bank, new FindCheckpoint(0), default);

        machine.Signer.BeforeSign = () => throw new StoreException("The vault is away.");

        Assert.Equal(4, await ProvedAtAsync(server, "t4", await KeysAsync(server)));
    }

    private static async Task<IEnumerable<int>> StoredAsync(Machine machine, int blocks)
    {
        var rows = await Task.WhenAll(
            Enumerable.Range(1, blocks).Select(i => machine.Index.BlockAsync(BankShard, (ulong)i, default).AsTask()));
        return rows.Where(row => row!.Checkpoint.Length > 0).Select(row => (int)row!.Height);
    }

    private static async Task PayAsync(LocalLedgers server, int first, int last)
    {
        for (var height = first; height <= last; height++)
        {
            var done = Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay($"t{height}", "world", "a", 1)));
            Assert.Equal((ulong)height, done.Place.Height);
        }
    }

    private static async Task<LocalLedgers> RebuildAsync(Machine machine, LocalLedgers server)
    {
        await server.DrainAsync();
        machine.Index = new FaultyShardIndex();
        server = await machine.StartAsync();

        // A read waits until the index has the newest block. The list of ledgers is signed again too.
        await server.RunAsync(LedgerName.Directory, new FindCheckpoint(0), default);
        await server.RunAsync(Bank, new FindCheckpoint(0), default);
        return server;
    }

    private static async Task<IReadOnlyList<VerifierKey>> KeysAsync(LocalLedgers server) =>
        [.. (await server.RunAsync(Bank, new ListVerifierKeys(), default)).Select(VerifierKey.Parse)];

    private static async Task<int> ProvedAtAsync(LocalLedgers server, string id, IReadOnlyList<VerifierKey> keys) =>
        (int)LedgerReceipt.Verify((await server.RunAsync(Bank, new FindReceipt(TransactionId.Parse(id)), default))!, keys)
            .Subject.Proof.Checkpoint.Height;

    private static async Task<IEnumerable<int>> SignedInPageAsync(LocalLedgers server, int from)
    {
        var page = BlockPage.Decode((await server.RunAsync(Bank, new ReadBlocks(0, (ulong)from), default))!.Value);
        Assert.NotEmpty(page[^1].Checkpoint);
        return page.Where(block => block.Checkpoint.Length > 0)
            .Select(block => (int)Checkpoint.Parse(SignedNote.Parse(block.Checkpoint).Text).Height);
    }
}
