using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A new read replica takes pages of small blocks in batches. Here two pages make a batch.</summary>
[Trait("Tier", "Thorough")]
public sealed class CatchUpTests : IAsyncDisposable
{
    private const ulong Page = BlockPage.MaxBlocks;
    private const ulong Blocks = (3 * Page) + 10;

    private readonly Machine _machine = new();
    private readonly TestSigner _own = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly FaultySlotStore _votes = new();
    private readonly FollowerNotes _notes = new();

    // The first block of each request, and the height of the copy at that moment.
    private readonly List<(ulong From, ulong Height)> _asked = [];
    private ReadReplica _follower = null!;
    private Task _running = Task.CompletedTask;
    private TimeSpan? _timeOfPage;

    private ulong Height => _follower.Heads.FirstOrDefault(head => head.Shard == BankShard)?.Height ?? 0;

    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await _running;
        await _machine.DisposeAsync();
        _stop.Dispose();
        _own.Dispose();
    }

    [Fact]
    public async Task The_next_batch_is_fetched_before_one_is_executed_and_the_newest_block_is_durable()
    {
        await FollowAsync(block => block);

        await Simulated.UntilAsync(() => Height == Blocks);

        Assert.Equal([(1UL, 0UL), (Page + 1, 0), ((2 * Page) + 1, 0)], _asked.Take(3));
        Assert.All(Enumerable.Range(1, (int)Blocks), height => Assert.NotNull(_votes.Peek(BankShard, (ulong)height)));
    }

    [Theory]
    [InlineData(Page + 1)]
    [InlineData(2 * Page)]
    [InlineData((2 * Page) + 1)]
    public async Task A_forged_block_at_the_edge_of_a_page_or_batch_ends_the_copy_just_before_it(ulong forged)
    {
        await FollowAsync(block =>
        {
            var bytes = block.Bytes.ToArray();
            if (BlockCodec.FindHeader(bytes)!.Height == forged)
            {
                bytes[bytes.AsSpan().IndexOf("paid-"u8)] = (byte)'l';
            }

            return block with { Bytes = bytes };
        });

        var evidence = await _notes.First.Task;

        Assert.StartsWith($"Block {forged} of shard bank/0 is refused", evidence.Fault, StringComparison.Ordinal);
        Assert.Equal(forged - 1, Height);
        Assert.Equal((true, false), (_votes.Peek(BankShard, forged - 1) is not null, _votes.Peek(BankShard, forged) is not null));
    }

    [Fact]
    public async Task The_pages_before_a_failure_are_taken_and_the_failure_is_reported()
    {
        await FollowAsync(block => BlockCodec.FindHeader(block.Bytes.Span)!.Height > Page ? throw new SourceException("Busy.") : block);

        await Simulated.UntilAsync(() => _follower.Warnings.Contains("liar cannot be followed now. Busy."));

        Assert.Equal(Page, Height);
    }

    [Fact]
    public async Task A_source_that_needs_over_a_minute_for_a_batch_still_brings_the_copy_forward()
    {
        _timeOfPage = TimeSpan.FromSeconds(40);
        await FollowAsync(block => block);

        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(Blocks, Height);
    }

    [Fact]
    public async Task Blocks_whose_flush_has_failed_in_the_background_are_written_later_and_in_order()
    {
        var (buffered, written) = (new BufferedVotes(_votes), new List<ulong>());
        _votes.BeforeWrite = (_, slot, _) => slot.Number == 2 ? throw new StoreException("It is full.") : Task.CompletedTask;
        _votes.AfterWrite = (_, slot) => written.Add(slot.Number);
        Array.ForEach<ulong>([1, 2, 3], height => buffered.Add(new NewSlot(BankShard, new(height), Voted())));

        buffered.BeginFlush();

        await Assert.ThrowsAsync<StoreException>(() => buffered.FlushUpToAsync(BankShard, 2).AsTask());
        await buffered.FlushUpToAsync(BankShard, 0);
        _votes.BeforeWrite = (_, _, _) => Task.CompletedTask;
        await buffered.FlushUpToAsync(BankShard, 2);
        Assert.Equal([1UL, 2, 3], written);

        static SlotState Voted() => SlotAcceptor.Accept(SlotState.Empty, new Ballot(0, new ProposerId(1)), new byte[1]).State;
    }

    private async Task FollowAsync(Func<SignedBlock, SignedBlock> change)
    {
        var server = await _machine.StartWithBankAsync();
        Assert.True(Metadata.TryCreate([new("note", new string('x', 2_000))], out var note, out _));
        for (var height = 3UL; height <= Blocks; height++)
        {
            await server.SubmitOneAsync(Pay($"paid-{height}", "world", "a", 1) with { Metadata = note });
        }

        var source = new Watched(this, new LyingSourceTests.Source(server, server, change));
        _follower = new ReadReplica(
            new ReplicaPorts(
                [source], new BufferedVotes(_votes), new MemoryShardIndex(), _notes, _own, new SeededEntropy(1), Simulated.Time),
            TrustedKeys.Parse(await server.RunAsync(LedgerName.Directory, new ReadKeyHistory(), default)), new ShardOptions(),
            NullLoggerFactory.Instance);
        await _follower.LoadAsync();
        _running = _follower.RunAsync(_stop.Token);
    }

    private sealed class Watched(CatchUpTests test, IBlockSource source) : IBlockSource
    {
        public string Name => source.Name;

        public async ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken token)
        {
            if (shard == BankShard)
            {
                test._asked.Add((from, test.Height));
                await (test._timeOfPage is { } time ? Simulated.PassAsync(time).WaitAsync(token) : Task.CompletedTask);
            }

            return await source.ReadBlocksAsync(shard, from, wait, token);
        }

        public ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken token) =>
            source.ProveAsync(shard, oldSize, height, token);
    }
}
