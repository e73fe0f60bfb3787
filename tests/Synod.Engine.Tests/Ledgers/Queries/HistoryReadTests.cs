using Synod.Consensus;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Reads of a chain with one payment in each block, counted in requests to the acceptor.</summary>
public class HistoryReadTests
{
    // Block 1 opens the shard, and block 2 the accounts.
    private const int BlockOfFirstPayment = 3;

    [Fact]
    public async Task Consecutive_blocks_are_read_in_ranges_in_both_directions_and_again_only_after_a_minute()
    {
        await using var machine = new Machine();
        var server = await PayAsync(machine, 300);
        var world = AccountId.Parse("world");

        await CountAsync(new ListTransactions(new(), null, 100), page => page.Transactions.Count == 100, most: 1);
        await CountAsync(new ListTransactions(new() { Dates = new(null, null) }, null, 100), page => page.Transactions.Count == 100, 2);
        await CountAsync(new ListTransactions(new() { Search = "nobody" }, null, 100), page => page.Next is null, most: 3);
        await CountAsync(new ReadStatement(world, null, 300), page => page!.Lines.Count == 300, most: 3);
        await CountAsync(new ReadStatement(world, null, 100, IsOldestFirst: true), page => page!.Lines.Count == 100, most: 1);
        await CountAsync(new ReadStatement(world, null, 100, Dates: new(null, null)), page => page!.Lines.Count == 100, most: 1);
        await CountAsync(new ReadJournal(default, null, 100), page => page.Entries.Count == 100, most: 4);
        await CountAsync(new ReadEvents(new("", EventKinds.All), [], 300), page => page.Events.Count == 300, most: 5);
        await CountAsync(new ReadBlocks(0, 1), page => BlockPage.Decode(page!.Value).Count == 256, most: 5);

        async Task CountAsync<T>(ILedgerQuery<T> query, Func<T, bool> isRight, int most)
        {
            var reads = NoteReads(machine);
            Assert.True(isRight(await server.RunAsync(Bank, query, default)), query.Kind);
            Assert.InRange(reads.Count, 1, most);

            reads.Clear();
            machine.Time.Advance(TimeSpan.FromSeconds(59));
            Assert.True(isRight(await server.RunAsync(Bank, query, default)), query.Kind);
            Assert.Empty(reads);
            machine.Time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(100, -1)]
    public async Task Requests_for_single_blocks_are_recognised_as_a_scan(int first, int step)
    {
        await using var machine = new Machine();
        var server = await PayAsync(machine, 98);
        var reads = NoteReads(machine);

        foreach (var height in Enumerable.Range(0, 100).Select(i => (ulong)(first + (i * step))))
        {
            var block = await server.RunAsync(Bank, new FindBlock(0, height), default);
            Assert.Equal(height, BlockCodec.Decode(block!.Value).Header.Height);
        }

        Assert.Equal([1, 16, 64, 19], reads);
    }

    [Fact]
    public async Task Scattered_blocks_are_read_at_the_same_time_and_none_after_the_caller_has_left()
    {
        await using var machine = new Machine();
        var server = await PayAsync(machine, 250);
        var answer = new TaskCompletionSource();
        var reads = NoteReads(machine, () => answer.Task);
        using var leave = new CancellationTokenSource();

        var reading = server.RunAsync(Bank, new ReadStatement(AccountId.Parse("b"), null, 50), leave.Token).AsTask();
        await Simulated.RunUntilIdleAsync();
        Assert.Equal(32, reads.Count);
        leave.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        answer.SetResult();
        await Simulated.RunUntilIdleAsync();

        // The reads that were in flight serve the next caller.
        var page = await server.RunAsync(Bank, new ReadStatement(AccountId.Parse("b"), null, 31, IsOldestFirst: true), default);
        Assert.Equal(31, page!.Lines.Count);
        Assert.Equal(32, reads.Count);
    }

    [Fact]
    public async Task A_range_that_was_read_before_an_erasure_does_not_bring_the_metadata_back()
    {
        await using var machine = new Machine();
        var server = await PayAsync(machine, 10);
        var (read, answer) = (new TaskCompletionSource(), new TaskCompletionSource());
        var id = TransactionId.Parse("t5");
        Assert.NotNull((await server.RunAsync(Bank, new FindTransaction(id), default))!.Metadata);
        NoteReads(machine, () => read.TrySetResult() ? answer.Task : Task.CompletedTask);

        var listing = server.RunAsync(Bank, new ListTransactions(new(), null, 10), default).AsTask();
        await read.Task;
        await server.EraseMetadataAsync(Bank, new MetadataOwner(id), default);
        answer.SetResult();

        Assert.Equal(id, Assert.Single((await listing).Transactions, view => view.Metadata is null).Creation.Id);
        Assert.Null((await server.RunAsync(Bank, new FindTransaction(id), default))!.Metadata);
    }

    [Fact]
    public async Task A_damaged_block_fails_only_its_own_readers()
    {
        await using var machine = new Machine();
        var server = await PayAsync(machine, 20);
        machine.Stores[0].FlipBit(BankShard, new Slot(BlockOfFirstPayment + 10), -1);

        foreach (var number in Enumerable.Range(0, 20).Where(number => number != 10))
        {
            Assert.NotNull(await FindAsync(number));
        }

        await Assert.ThrowsAsync<UnavailableException>(() => FindAsync(10));
        Assert.Equal(BlockOfFirstPayment + 10UL, Assert.Single(server.Shards.SelectMany(shard => shard.Damage)).Block);

        async Task<TransactionView?> FindAsync(int number) =>
            await server.RunAsync(Bank, new FindTransaction(TransactionId.Parse($"t{number}")), default);
    }

    [Fact]
    public async Task A_range_is_continued_where_it_ends_early_or_has_another_block()
    {
        await using var machine = new Machine();
        var server = await PayAsync(machine, 30);
        var limits = new List<int>();
        machine.Stores[0].AfterRange = slots =>
        {
            limits.Add(slots.Count);
            return Task.FromResult(slots.Count > 10 ? [.. slots.Take(10), slots[0]] : slots);
        };

        var page = await server.RunAsync(Bank, new ReadStatement(AccountId.Parse("world"), null, 30, IsOldestFirst: true), default);

        Assert.Equal(IdsOf(30), page!.Lines.Select(line => ((TransactionEntry)line.Entry).Id.Value));
        Assert.Equal([30, 20, 10], limits.Where(limit => limit > 0));
    }

    [Fact]
    public async Task Pages_that_the_time_has_cut_join_into_the_whole_list()
    {
        await using var machine = new Machine();
        var server = await PayAsync(machine, 300);
        NoteReads(machine, () =>
        {
            machine.Time.Advance(TimeSpan.FromSeconds(1));
            return Task.CompletedTask;
        });
        var (after, from) = (default(ChainPlace?), (IReadOnlyList<ulong>)[]);

        Assert.Equal(IdsOf(300).Reverse(), await JoinAsync(async () =>
        {
            (var transactions, after) = await server.RunAsync(Bank, new ListTransactions(new(), after, 1_000), default);
            return transactions.Select(view => view.Creation.Id);
        }));
        Assert.Equal(IdsOf(300), await JoinAsync(async () =>
        {
            (var entries, after, _) = await server.RunAsync(Bank, new ReadJournal(default, after, 1_000), default);
            return entries.Select(entry => entry.Id);
        }));
        Assert.Equal(IdsOf(300), await JoinAsync(async () =>
        {
            (_, var events, from) = await server.RunAsync(Bank, new ReadEvents(new("", EventKinds.All), from, 1_000), default);
            return events.Select(happened => happened.Creation?.Id).OfType<TransactionId>();
        }));

        async Task<List<string>> JoinAsync(Func<Task<IEnumerable<TransactionId>>> next)
        {
            var all = new List<string>();
            for (var page = 0; page < 3; page++)
            {
                machine.Time.Advance(TimeSpan.FromMinutes(1));
                string[] ids = [.. (await next()).Select(id => id.Value)];
                Assert.InRange(ids.Length, 1, 128);
                all.AddRange(ids);
            }

            return all;
        }
    }

    [Fact]
    public async Task Shards_share_the_memory_of_the_cache_and_the_least_recently_used_block_goes_first()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitAsync(Bank, [.. IdsOf(500).Select(id => Pay(id, "world", "a", 1))], default);
        var bytes = (await server.RunAsync(Bank, new FindBlock(0, BlockOfFirstPayment), default))!.Value;
        var row = await machine.Index.BlockAsync(BankShard, BlockOfFirstPayment, default);
        var block = new ReadBlock(row!, bytes, StoredBlock.Read(bytes));
        var cache = new BlockCache(10 * bytes.Length);
        var shards = Enumerable.Range(0, 20).Select(_ => new CachedBlocks(cache, machine.Time)).ToList();

        foreach (var shard in shards)
        {
            Assert.True(shard.TryAdd(block, shard.Generation));
            Assert.NotNull(shards[0].At(BlockOfFirstPayment));
        }

        Assert.Null(shards[1].OfEntry(block.FirstEntry));
        Assert.InRange(shards.Count(shard => shard.OfEntry(block.FirstEntry + 499) is not null), 2, 9);
        shards.ForEach(shard => shard.Forget());
        Assert.Equal(0, cache.Bytes);
    }

    private static IEnumerable<string> IdsOf(int count) => Enumerable.Range(0, count).Select(number => $"t{number}");

    // Every fifth payment goes to "b". No block is cached afterwards.
    private static async Task<LocalLedgers> PayAsync(Machine machine, int count)
    {
        var server = await machine.StartWithBankAsync();
        Assert.True(Metadata.TryCreate([new("name", "Ada")], out var metadata, out _));
        foreach (var (number, id) in IdsOf(count).Index())
        {
            await server.SubmitOneAsync(Pay(id, "world", number % 5 == 0 ? "b" : "a", 1) with { Metadata = metadata });
        }

        machine.Time.Advance(TimeSpan.FromMinutes(1));
        return server;
    }

    /// <summary>Lists how many blocks each request finds. A confirmation of leadership finds none, and is left out.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="hold">Delays an answer.</param>
    private static List<int> NoteReads(Machine machine, Func<Task>? hold = null)
    {
        var reads = new List<int>();
        machine.Stores[0].AfterRange = async slots =>
        {
            if (slots is [{ State.Vote: not null }, ..])
            {
                reads.Add(slots.Count);
                await (hold?.Invoke() ?? Task.CompletedTask);
            }

            return slots;
        };
        return reads;
    }
}
