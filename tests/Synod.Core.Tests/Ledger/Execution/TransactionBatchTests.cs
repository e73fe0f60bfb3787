namespace Synod.Ledger.Tests;

/// <summary>A block executes transactions in columns exactly as it executes the same transactions as commands.</summary>
public class TransactionBatchTests
{
    private const int Blocks = 30;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void In_columns_they_come_to_the_same_block_and_the_same_outcomes(int seed)
    {
        var random = new Random(seed);
        var (ordinary, plain) = (NewShard(), NewShard());
        for (var block = 0; block < Blocks; block++)
        {
            var commands = Enumerable.Range(0, random.Next(1, 12)).Select(_ => Some(random)).ToArray();
            var columns = InColumns(commands);
            for (var i = 0; i < commands.Length; i++)
            {
                Assert.Equal(ordinary.Do(commands[i]), plain.Do(columns, i));
            }

            // An account that is opened after the batch's accounts were looked up.
            var open = Make.Open($"b{block}");
            var toIt = Make.Move("world", $"b{block}", 1);
            var late = InColumns([Make.Post($"early{block}", toIt), Make.Post($"late{block}", toIt)]);
            Assert.Equal(ordinary.Do(late[0]), plain.Do(late, 0));
            Assert.Equal(ordinary.Do(open), plain.Do(open));
            Assert.Equal(ordinary.Do(late[1]), plain.Do(late, 1));

            // Leaves an open reservation whose id a later batch may use for a posted transaction.
            var reserve = Make.Reserve($"r{random.Next(5)}", 1, Make.Move("world", "a1", 1));
            Assert.Equal(ordinary.Do(reserve), plain.Do(reserve));
            ordinary.Next(block + 3);
            plain.Next(block + 3);
            Assert.Equal(ordinary.State.HeadHash, plain.State.HeadHash);
        }

        Assert.Equal(ordinary.Blocks, plain.Blocks);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void Executed_while_the_block_before_is_decided_they_come_to_the_same_blocks(int seed)
    {
        var random = new Random(seed);
        var (waiting, ahead) = (NewShard(), NewShard());
        var draft = ahead.State.Draft(Make.At(3), Make.Proposer);
        var wait = waiting.State.Draft(Make.At(3), Make.Proposer);
        for (var block = 0; block < Blocks; block++)
        {
            var commands = Enumerable.Range(0, random.Next(1, 12)).Select(i => New(random, $"b{block}.{i}")).ToArray();
            var columns = InColumns([Make.Post($"b{block}", Make.Move("world", "a0", 50)), .. commands]);
            for (var i = 0; i < columns.Count; i++)
            {
                Assert.Equal(Do(wait, columns, i, History.Empty), Do(draft, columns, i, History.Empty));
                draft.TakeLeaves(atLeast: 3)?.Run();
            }

            var next = ahead.State.DraftAfter(draft, Make.At(block + 4), Make.Proposer)!;
            ahead.State.Commit(Sealed(draft));
            next.Settle();
            draft = next;
            waiting.State.Commit(Sealed(wait));
            wait = waiting.State.Draft(Make.At(block + 4), Make.Proposer);
            Assert.Equal(waiting.State.HeadHash, ahead.State.HeadHash);
        }
    }

    [Fact]
    public void With_salts_that_are_drawn_together_they_come_to_the_same_block_and_no_salt_is_used_twice()
    {
        var (random, together, alone) = (new Random(6), NewShard(), NewShard());
        var columns = InColumns([.. Enumerable.Range(0, 300).Select(i => New(random, $"t{i}") with
        {
            Metadata = i % 5 == 0 ? Metadata.None : Make.MetadataOf(("order", new string(i % 3 == 0 ? 'é' : 'x', i)), ("channel", "web")),
        })]);
        var salts = new DrawnSalts(random.NextBytes);
        for (var i = 0; i < columns.Count; i++)
        {
            Assert.True(together.Draft.TryExecuteWith(salts, columns, i, History.Empty, out _, out _));
        }

        var block = together.Draft.Seal();
        var drawn = block.Attachments.ToDictionary(one => ((TransactionEntry)block.Entries[one.Position]).Id, one => one.Salt);
        Assert.All(columns, one => Assert.True(alone.Draft.TryExecute(one, History.Empty, drawn.GetValueOrDefault(one.Id), out _)));

        Assert.Equal(BlockCodec.Encode(alone.Draft.Seal()), BlockCodec.Encode(block));
        Assert.InRange(drawn.Count, 50, 240);
        Assert.Distinct(drawn.Values);
    }

    // Small amounts keep the totals within 64 bits, and so the accounts on the fast path.
    [Fact]
    public void Transfers_that_share_accounts_have_the_effects_of_their_command_or_none()
    {
        var (random, ordinary, plain) = (new Random(7), NewShard(), NewShard());
        string[] names = ["world", "a0", "a1", "a2", "credit", "cash"];
        var columns = InColumns([.. Enumerable.Range(0, 1_000).Select(i => Make.Post(
            $"t{i}", [.. Enumerable.Range(0, random.Next(1, FetchedTransaction.MaxTransfers + 3)).Select(_ => Move())]))]);

        for (var i = 0; i < columns.Count; i++)
        {
            Assert.Equal(ordinary.Do(columns[i]), plain.Do(columns, i));
        }

        Assert.InRange(plain.Draft.EntryCount, 100, 950);
        Assert.Equal(ordinary.Draft.Effects.SelectMany(one => one.Accounts), plain.Draft.Effects.SelectMany(one => one.Accounts));
        Assert.Equal(BlockCodec.Encode(ordinary.Draft.Seal()), BlockCodec.Encode(plain.Draft.Seal()));

        Transfer Move()
        {
            random.Shuffle(names);
            return Make.Move(names[0], random.Next(60) switch { 0 => "nobody", 1 => "yen", _ => names[1] }, (UInt128)random.Next(1, 60));
        }
    }

    [Theory]
    [InlineData(0, 1, 1)]
    [InlineData(0, 200, 200)]
    [InlineData(0, 240, 120)]
    [InlineData(0, 600, 200)]
    [InlineData(360, 260, 121)]
    public void Postings_are_divided_evenly_by_their_bytes(int first, int count, int share)
    {
        // A block holds about 220 of the first 600. The others are small.
        var metadata = Make.MetadataOf(("note", new string('x', 4_000)));
        var columns = InColumns([.. Enumerable.Range(0, 620).Select(
            i => Make.Post($"t{i:D3}", Make.Move("world", "a0", 1)) with { Metadata = i < 600 ? metadata : Metadata.None })]);

        Assert.Equal(share, BlockDraft.FirstShareOf(columns, first, count));
    }

    [Fact]
    public void Leaves_that_were_taken_have_to_be_hashed()
    {
        var draft = NewShard().State.Draft(Make.At(3), Make.Proposer);
        var columns = InColumns([Make.Post("t", Make.Move("world", "a0", 1)), Make.Post("u", Make.Move("a0", "a1", 1))]);
        Assert.IsType<Outcome.Applied>(Do(draft, columns, 0, History.Empty));
        Assert.Null(draft.TakeLeaves(atLeast: 2));
        Assert.IsType<Outcome.Applied>(Do(draft, columns, 1, History.Empty));

        Assert.NotNull(draft.TakeLeaves(atLeast: 2));

        Assert.Null(draft.TakeLeaves(atLeast: 1));
        Assert.Throws<InvalidOperationException>(draft.Seal);
    }

    [Fact]
    public void Before_the_block_before_is_decided_nothing_else_can_be_done()
    {
        var shard = NewShard();
        var first = shard.State.Draft(Make.At(3), Make.Proposer);
        var columns = InColumns([Make.Post("t", Make.Move("world", "a0", 1)), Make.Post("u", Make.Move("a0", "a1", 1))]);
        Assert.IsType<Outcome.Applied>(Do(first, columns, 0, History.Empty));
        var next = shard.State.DraftAfter(first, Make.At(4), Make.Proposer)!;

        // Only the previous block could tell whether this is a repeat, and that block is not decided yet.
        Assert.False(next.TryExecute(columns, 0, History.Empty, default, out _, out _));
        Assert.Equal(new Outcome.Applied(first.FirstIndex + 1), Do(next, columns, 1, History.Empty));
        Assert.Throws<InvalidOperationException>(() => next.TryExecute(columns[1], History.Empty, default, out _));
        Assert.Throws<InvalidOperationException>(() => next.ExpireDue());
        Assert.Throws<InvalidOperationException>(next.Seal);
        Assert.Throws<InvalidOperationException>(next.Settle);
        Assert.Null(shard.State.DraftAfter(next, Make.At(5), Make.Proposer));

        // Another block wins.
        var other = shard.State.Draft(Make.At(3), Make.Proposer);
        Assert.IsType<Outcome.Applied>(Do(other, columns, 0, History.Empty));
        Assert.IsType<Outcome.Applied>(Do(other, columns, 1, History.Empty));
        shard.State.Commit(Sealed(other));
        Assert.Throws<InvalidOperationException>(next.Settle);
    }

    [Fact]
    public void On_what_reserves_holds_or_is_due_nothing_is_executed_ahead()
    {
        var shard = NewShard();
        var reserves = shard.State.Draft(Make.At(3), Make.Proposer);
        Assert.True(reserves.TryExecute(Make.Reserve("r", 10, Make.Move("world", "a0", 1)), History.Empty, default, out _));
        Assert.Null(shard.State.DraftAfter(reserves, Make.At(4), Make.Proposer));
        shard.State.Commit(Sealed(reserves));

        var plain = InColumns([Make.Post("t", Make.Move("world", "a0", 1))]);
        var first = shard.State.Draft(Make.At(4), Make.Proposer);
        Assert.IsType<Outcome.Applied>(Do(first, plain, 0, History.Empty));
        Assert.NotNull(shard.State.DraftAfter(first, Make.At(12), Make.Proposer));
        Assert.Null(shard.State.DraftAfter(first, Make.At(13), Make.Proposer));
    }

    [Fact]
    public void The_builder_refuses_malformed_transfers_and_transactions()
    {
        var builder = new TransactionBatchBuilder(1);
        Assert.False(builder.TryAddTransfer("a b"u8, "b"u8, new Amount(1)));
        Assert.False(builder.TryAddTransfer("a"u8, "é"u8, new Amount(1)));
        Assert.False(builder.TryAddTransfer("a"u8, "a"u8, new Amount(1)));
        Assert.False(builder.TryAddTransfer("a"u8, "b"u8, Amount.Zero));
        Assert.False(builder.TryAdd("t"u8));
        Assert.True(builder.TryAddTransfer("a"u8, "b"u8, new Amount(2)));
        Assert.False(builder.TryAdd(new byte[129]));
        Assert.Equal(0, builder.Count);
        for (var i = 0; i < Transfer.MaxPerTransaction; i++)
        {
            Assert.True(builder.TryAddTransfer("a"u8, "b"u8, new Amount(UInt128.MaxValue)));
        }

        Assert.False(builder.TryAddTransfer("a"u8, "b"u8, new Amount(1)));
        Assert.True(builder.TryAdd("t"u8));
        var transaction = Assert.Single(builder.Build());
        Assert.Equal("t", transaction.Id.Value);
        Assert.Equal(Transfer.MaxPerTransaction, transaction.Transfers.Count(t => t == Make.Move("a", "b", UInt128.MaxValue)));
    }

    [Fact]
    public void Some_of_them_have_what_they_had_among_all()
    {
        var columns = InColumns(
            [Make.Post("t", Make.Move("a", "b", 1)), Make.Reserve("r", 5, Make.Move("b", "c", 2)), Make.Post("t", Make.Move("c", "d", 3))]);
        Assert.All(columns, transaction => Assert.Null(transaction.EffectiveAt));
        var some = columns.Select([2, 1]);
        Assert.Equal(["t", "r"], some.Select(t => t.Id.Value));
        Assert.Equal([null, new PendingTerms(5)], some.Select(t => t.Pending));
        Assert.Equal(Make.Move("c", "d", 3), some[0].Transfers[0]);
        Assert.Equal((0, 1, -1), (columns.Find(Make.Id("t")), columns.Find(Make.Id("r")), columns.Find(Make.Id("x"))));
    }

    [Fact]
    public void Dates_are_a_column_of_their_own_and_no_options()
    {
        var builder = new TransactionBatchBuilder(1);
        foreach (var date in new Timestamp?[] { null, Make.At(5), null, Make.At(0) })
        {
            Assert.True(builder.TryAddTransfer("a"u8, "b"u8, new Amount(1)));
            Assert.True(builder.TryAdd("t"u8, effectiveAt: date));
        }

        Assert.True(builder.TryAddTransfer("a"u8, "b"u8, new Amount(1)));
        Assert.False(builder.TryAdd("t"u8, options: TransactionOptions.Of(new PendingTerms(1), Metadata.None), effectiveAt: Make.At(5)));
        var columns = builder.Build();
        Assert.False(columns.HasOptions);
        Assert.Equal([null, Make.At(5), null, Make.At(0)], columns.Select(t => t.EffectiveAt));
        Assert.Equal([Make.At(0), Make.At(5)], columns.Select([3, 1]).Select(t => t.EffectiveAt));
    }

    // Among them one for each rule that may refuse a transfer.
    private static TestShard NewShard() => new TestShard().Have(
        Make.Open("world", "unlimited"), Make.Open("a0"), Make.Open("a1"), Make.Open("a2"), Make.Open("credit", "30"),
        Make.Open("cash", side: NormalSide.Debit), Make.Open("yen", "unlimited", asset: Asset.Parse("JPY/0"))).Next(2);

    private static Outcome Do(BlockDraft draft, TransactionBatch columns, int number, History history)
    {
        Assert.True(draft.TryExecute(columns, number, history, default, out var index, out var other));
        return other ?? new Outcome.Applied(index);
    }

    private static BlockDraft Sealed(BlockDraft draft)
    {
        draft.Seal();
        return draft;
    }

    // Often a used id, often more than the balance, sometimes an unknown account.
    private static SubmitTransaction Some(Random random)
    {
        var transaction = New(random, $"{(random.Next(2) == 0 ? 't' : 'r')}{random.Next(60)}");
        return random.Next(6) switch
        {
            0 => transaction with { Metadata = Make.MetadataOf(("why", "because")) },
            1 => transaction with { Pending = new PendingTerms(random.Next(1, 5)), EffectiveAt = null },
            2 => transaction with { EffectiveAt = Make.At(random.Next(2 * Blocks)) },
            _ => transaction,
        };
    }

    private static SubmitTransaction New(Random random, string id)
    {
        var transfers = Enumerable.Range(0, random.Next(1, 4)).Select(_ =>
        {
            string[] names = ["world", "a0", "a1", "a2", "credit", "cash", random.Next(9) switch { 0 => "nobody", 1 => "yen", _ => "a2" }];
            var from = random.Next(names.Length);
            var to = random.Next(names.Length);
            return names[from] == names[to] ? Make.Move("world", "a0", 7) : Make.Move(names[from], names[to], Some(random, 60));
        });
        var post = Make.Post(id, [.. transfers]) with { EffectiveAt = random.Next(4) == 0 ? Make.At(random.Next(3)) : null };
        return random.Next(3) == 0 ? post with { Reference = Reference.Parse("ref") } : post;
    }

    // Sometimes an amount that exceeds 64 bits, alone or added to an account's total.
    private static UInt128 Some(Random random, int most) => random.Next(40) switch
    {
        0 => ulong.MaxValue,
        1 => (UInt128)ulong.MaxValue + 1,
        2 => UInt128.MaxValue,
        _ => (UInt128)random.Next(1, most),
    };

    private static TransactionBatch InColumns(SubmitTransaction[] commands) => BulkTransactions.ToBatch(commands);
}
