using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Atomic batches and previews: in one block with other callers, and on several shards.</summary>
public class AtomicBatchTests
{
    private static readonly SubmitOptions Atomic = new() { IsAtomic = true };

    [Fact]
    public async Task A_refused_batch_is_undone_and_ends_its_block()
    {
        var earlier = new WaitingCommands([Machine.Open("a", Overdraft.None)]);
        var batch = new WaitingCommands([Machine.Open("b", Overdraft.None), Machine.Pay("t", "a", "b", 1)], Atomic);
        var later = new WaitingCommands([Machine.Open("c", Overdraft.None)]);

        Assert.Equal(1, await EntriesOfBlockAsync(earlier, batch, later));
        Assert.IsType<CommandResult.Done>(Assert.Single(await earlier.Done));
        Assert.Equal(["InsufficientFunds 1", "InsufficientFunds 1"], (await batch.Done).Select(Describe));
        Assert.Equal(1, later.Left);
    }

    [Fact]
    public async Task A_batch_without_room_waits_for_an_empty_block_and_is_too_large_only_there()
    {
        Assert.True(Metadata.TryCreate([new("a", new string('x', 500)), new("b", new string('x', 500))], out var metadata, out _));
        var batch = new WaitingCommands(
            [.. Enumerable.Range(0, 1_000).Select(i => Machine.Open($"n{i}", Overdraft.None) with { Metadata = metadata })], Atomic);

        Assert.Equal(1, await EntriesOfBlockAsync(new WaitingCommands([Machine.Open("a", Overdraft.None)]), batch));
        Assert.Equal(1_000, batch.Left);
        Assert.Equal(0, await EntriesOfBlockAsync(batch));
        Assert.All(await batch.Done, result => Assert.Equal(RefusalCode.TooLarge, Assert.IsType<CommandResult.Refused>(result).Why.Code));
    }

    [Theory]
    [InlineData(true, "repeat")]
    [InlineData(false, "AlreadyVoided ")]
    public async Task A_release_just_after_a_batch_refuses_only_an_independent_retry(bool isAtomic, string retry)
    {
        await using var machine = new Machine(1);
        var server = await machine.StartWithBankAsync();
        var held = Machine.Pay("held", "world", "a", 1, new PendingTerms(null));
        await server.SubmitOneAsync(held);
        Command[] batch = [held, Machine.Pay("fee", "world", "b", 2)];
        var decided = await server.SubmitBatchAsync(Machine.Bank, batch, isAtomic, false, default);
        await server.SubmitOneAsync(new VoidPending(held.Id));

        var results = await ReleasedRetries.RefuseAsync(server, Machine.Bank, batch, isAtomic, new(decided), default);

        Assert.Equal([retry, "new"], results.Select(Describe));
    }

    [Fact]
    public async Task One_shard_decides_alone_and_participants_learn_of_a_post()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var (here, paid) = (Pay("here", null, (On(0, 0), On(0, 1), 1)), Pay("paid", null, (On(0, 0), On(1, 1), 2)));
        var held = Pay("held", new PendingTerms(null), (On(0, 0), On(1, 1), 4));
        await bank.Ledger.SubmitAsync([paid, held], default);

        Command[] apart = [Pay("here", null, (On(1, 0), On(1, 1), 1)), paid, new ReverseTransaction(TransactionId.Parse("r"), paid.Id)];
        foreach (var (item, atomic) in apart.SelectMany(item => new[] { (item, true), (item, false) }))
        {
            var results = await bank.Ledger.SubmitBatchAsync([here, item], atomic, preview: !atomic, default);
            Assert.Equal(["BatchApart 1", "BatchApart 1"], results.Select(Describe));
        }

        // Another process ends the term of this one.
        await bank.SubmitAsync(Pay("other", null, (On(2, 0), On(2, 1), 1)), bank.NewLedger());
        var done = await bank.Ledger.SubmitBatchAsync([here, new PostPending(held.Id, null)], atomic: true, preview: false, default);
        Assert.Equal(["new", "new"], done.Select(Describe));
        Assert.Equal(["1", "6"], await bank.BalancesAsync(On(0, 1), On(1, 1)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_preview_tells_the_outcome_and_the_amounts_of_the_same_request_on_a_random_history(int seed)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var (random, seen) = (new Random(seed), new HashSet<string>());
        for (var step = 0; step < 400; step++)
        {
            var atomic = random.Next(3) == 0;
            Command[] items = atomic
                ? [Pay($"first-{step}", null, (On(0, 0), On(0, 1), 1)), RandomCommand(random, step, shards: 1)]
                : [RandomCommand(random, step, Count)];
            var previews = await bank.Ledger.SubmitBatchAsync(items, atomic, preview: true, default);
            var results = await bank.Ledger.SubmitBatchAsync(items, atomic, preview: false, default);

            Assert.Equal(previews.Select(Describe), results.Select(Describe));
            seen.UnionWith(results.Select(Describe));
            if (previews[^1] is CommandResult.Previewed preview && items[^1] is var item and not VoidPending)
            {
                var id = TransactionRouter.NewId(item) ?? ((PostPending)item).Id;
                var view = (await bank.Ledger.RunAsync(new FindTransaction(id), default))!;
                Assert.Equal((view.Resolution as PendingPosted)?.Transfers ?? view.Creation.Transfers, preview.Transfers);
            }
        }

        Assert.Superset(new HashSet<string> { "new", "OutOfBounds ", "InsufficientFunds ", "InsufficientFunds 1" }, seen);
    }

    private static Command RandomCommand(Random random, int step, int shards)
    {
        var (id, earlier) = (TransactionId.Parse($"t{step + random.Next(6)}"), TransactionId.Parse($"t{step - random.Next(8)}"));
        var numbers = Enumerable.Range(0, 4).OrderBy(_ => random.Next()).Select(number => On(random.Next(shards), number)).ToArray();
        var (from, other, to, amount) = (numbers[0], numbers[1], numbers[2], (ulong)random.Next(1, 30));
        PendingTerms? pending = random.Next(3) == 0 ? new(null) : null;
        return random.Next(10) switch
        {
            0 => new PostPending(earlier, null),
            1 => new VoidPending(earlier),
            2 => new CapturePending(id, earlier, null) { Total = new Amount(3) },
            3 => new ReverseTransaction(id, earlier),
            4 or 5 => Pay(id.Value, pending, (from, to, 0), (other, to, 0)) with { Total = new Amount(amount) },
            6 => Pay(id.Value, pending, (from, to, amount)) with { Bounds = [new(to, AtMost: new Amount(40))] },
            _ => Pay(id.Value, pending, (from, to, amount)),
        };
    }

    private static string Describe(CommandResult result) => result switch
    {
        CommandResult.Refused refused => $"{refused.Why.Code} {refused.Why.Item}",
        CommandResult.Failed failed => throw failed.Why,
        CommandResult.Done { IsRepeat: true } or CommandResult.Previewed { IsRepeat: true } => "repeat",
        _ => "new",
    };

    private static async Task<int> EntriesOfBlockAsync(params WaitingCommands[] callers)
    {
        var state = new ShardState(new ShardKey(Machine.Bank, 0));
        var first = state.Draft(new Timestamp(1), 1);
        first.OpenShard(1, "test.example/bank/0", new byte[] { 1 });
        first.Seal();
        state.Commit(first);

        var block = new PendingBlock(state.Draft(new Timestamp(2), 1), [.. callers.Select(caller => caller.Take(limit: 1))]);
        block.Execute(History.Empty, new SeededEntropy(1));
        _ = block.Draft.IsEmpty ? default : await block.SealAsync();
        await block.AnswerAsync(0, _ => [], _ => throw new InvalidOperationException("Nothing is repeated."));
        return block.Draft.EntryCount;
    }
}
