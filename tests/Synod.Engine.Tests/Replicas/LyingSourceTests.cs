using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A follower takes nothing from a source that the service's key has not vouched for, and keeps the evidence.</summary>
public sealed class LyingSourceTests : IAsyncDisposable
{
    private const ulong HeightOfPayment = 3;

    private readonly Machine _machine = new();

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData("entry", "Block 3 of shard bank/0 is refused")]
    [InlineData("checkpoint", "Block 3 of bank/0 has a wrong checkpoint. It is not that of the block.")]
    [InlineData("signature", "Block 3 of bank/0 has a wrong checkpoint.")]
    public async Task A_block_that_was_changed_on_its_way_is_not_taken(string part, string fault)
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("honest", "world", "a", 1));
        var earlier = SignedNote.Parse(await server.Shards.First().CheckpointAsync(default));
        var source = new Source(server, server, block => part switch
        {
            _ when BlockCodec.FindHeader(block.Bytes.Span)!.Height < HeightOfPayment => block,
            "entry" => block with { Bytes = Replace(block.Bytes.ToArray(), "honest"u8, "forged"u8) },
            "checkpoint" => block with { Checkpoint = earlier.ToString() },
            _ => block with { Checkpoint = WithSignatureOf(earlier, SignedNote.Parse(block.Checkpoint)) },
        });

        var (evidence, heights) = await FollowAsync(source, await KeysAsync(server));

        Assert.StartsWith(fault, evidence.Fault, StringComparison.Ordinal);
        Assert.Equal(HeightOfPayment - 1, heights[BankShard]);
        Assert.Equal(HeightOfPayment - 1, Checkpoint.Parse(SignedNote.Parse(evidence.Ours).Text).Height);
    }

    [Fact]
    public async Task Blocks_without_checkpoints_are_not_taken_unless_the_signed_tree_has_them()
    {
        await using var forger = new Machine();
        var (server, forged) = (await _machine.StartWithBankAsync(), await forger.StartWithBankAsync());
        var source = new Source(forged, server, block => block with { Checkpoint = "" });

        var (evidence, heights) = await FollowAsync(source, await KeysAsync(server));

        Assert.Equal("Its block 2 of synod/0 is not in the tree that it signs.", evidence.Fault);
        Assert.Equal(0UL, Assert.Single(heights).Value);
    }

    [Fact]
    public async Task A_replaced_key_counts_only_up_to_its_change()
    {
        var server = await _machine.StartWithBankAsync();
        using var next = new TestSigner();
        var key = VerifierKey.For($"test.example/{BankShard}", _machine.Signer.PublicKey);
        var change = new KeyChange(key.Name, server.Shards.Last().Read(state => state.TreeSize), VerifierKey.For(key.Name, next.PublicKey));
        var signature = await _machine.Signer.SignAsync(Encoding.UTF8.GetBytes(change.ToText()), default);
        var note = SignedNote.Compose(change.ToText(), key, signature);
        await server.SubmitOneAsync(Pay("too-late", "world", "a", 1));

        var (evidence, heights) = await FollowAsync(new Source(server, server, block => block), TrustedKeys.Parse($"{key}\n{note}"));

        Assert.Contains("it was replaced by", evidence.Fault, StringComparison.Ordinal);
        Assert.Equal(HeightOfPayment - 1, heights[BankShard]);
    }

    private static async Task<IReadOnlyList<VerifierKey>> KeysAsync(LocalLedgers server) =>
        TrustedKeys.Parse(await server.RunAsync(LedgerName.Directory, new ReadKeyHistory(), default));

    private static byte[] Replace(byte[] bytes, ReadOnlySpan<byte> old, ReadOnlySpan<byte> other)
    {
        other.CopyTo(bytes.AsSpan(bytes.AsSpan().IndexOf(old)));
        return bytes;
    }

    private static string WithSignatureOf(SignedNote other, SignedNote note) =>
        new SignedNote(note.Text, [new NoteSignature(note.Signatures[0].Name, note.Signatures[0].KeyId, other.Signatures[0].Signature)])
            .ToString();

    /// <summary>Follows a source until there is evidence against it.</summary>
    private static async Task<(Discrepancy Evidence, Dictionary<ShardKey, ulong> Heights)> FollowAsync(
        Source source, IReadOnlyList<VerifierKey> trusted)
    {
        using var own = new TestSigner();
        using var stop = new CancellationTokenSource();
        var notes = new FollowerNotes();
        var follower = new ReadReplica(
            new ReplicaPorts(
                [source], new MemorySlotStore(), new MemoryShardIndex(), notes, own, new SeededEntropy(1), Simulated.Time),
            trusted, new ShardOptions(), NullLoggerFactory.Instance);
        await follower.LoadAsync();
        var running = follower.RunAsync(stop.Token);
        var evidence = await notes.First.Task;
        stop.Cancel();
        await running;
        Assert.Contains(evidence.ToString(), follower.Warnings);
        return (evidence, follower.Heads.ToDictionary(head => head.Shard, head => head.Height));
    }

    internal sealed class Source(LocalLedgers blocks, LocalLedgers proofs, Func<SignedBlock, SignedBlock> change) : IBlockSource
    {
        public string Name => "liar";

        public async ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken token)
        {
            var page = await AskAsync(blocks, shard, new ReadBlocks(shard.Number, from), token);
            return BlockPage.Encode([.. BlockPage.Decode(page!.Value).Select(change)]);
        }

        public async ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken token) =>
            Encoding.UTF8.GetBytes((await AskAsync(proofs, shard, new ProveCheckpoint(shard.Number, oldSize, height), token))!);

        private static ValueTask<T> AskAsync<T>(LocalLedgers server, ShardKey shard, ILedgerQuery<T> ask, CancellationToken token) =>
            server.Shards.Any(one => one.Key == shard) ? server.RunAsync(shard.Ledger, ask, token) : throw new SourceException("Gone.");
    }
}
