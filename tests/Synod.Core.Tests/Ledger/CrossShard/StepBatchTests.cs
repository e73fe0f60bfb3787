using Synod.Proofs;
using static Synod.Ledger.Tests.TestLedger;

namespace Synod.Ledger.Tests;

/// <summary>A block executes steps in columns exactly as it executes the same steps as commands.</summary>
public class StepBatchTests
{
    private static readonly string[] Kinds = ["rich", "poor", "till", "euro", "cold", "wide", "nobody"];
    private static readonly EntryReference Elsewhere = new(7, MerkleHash.Leaf([7]));

    // Shard 0 is asked for steps of every kind, right and wrong, between commands that hold, reserve, abort and freeze.
    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void In_columns_they_come_to_the_same_blocks_and_the_same_outcomes(int seed)
    {
        var random = new Random(seed);
        var (commands, columns) = (NewShard(), NewShard());
        var (withoutObject, refused) = (new HashSet<StepKind>(), new HashSet<StepKind>());
        for (var round = 0; round < 600; round++)
        {
            var steps = SomeSteps(random, round, commands);
            for (var i = 0; i < steps.Count; i++)
            {
                Assert.True(columns.Draft.TryExecute(steps, i, columns.History, out var index, out var other));
                Assert.Equal(commands.Do(steps[i]), other ?? new Outcome.Applied(index));
                _ = other is Outcome.Refused ? refused.Add(steps.Kind)
                    : other is null && columns.Draft.Effects[^1].IsPlainStep(out _) && withoutObject.Add(steps.Kind);
            }

            var command = SomeCommand(random, round, commands);
            Assert.Equal(
                commands.Do(command),
                command is SubmitTransaction submit ? columns.Do(BulkTransactions.ToBatch([submit]), 0) : columns.Do(command));
            if (random.Next(3) == 0)
            {
                commands.Next(round + 3);
                columns.Next(round + 3);
                Assert.Equal(commands.State.HeadHash, columns.State.HeadHash);
            }
        }

        Assert.Equal(commands.Blocks, columns.Blocks);
        Assert.Equal((3, 3), (withoutObject.Count, refused.Count));
    }

    [Fact]
    public void Held_credits_count_for_overflow_to_the_last_unit()
    {
        var (shard, payer, payee) = (NewShard(), On(1, "x"), On(0, "poor"));
        shard.Have(Leg(Make.Post("large", Make.Move(payer, payee, UInt128.MaxValue - 10)), 0));
        var small = BulkTransactions.ToBatch([.. new ulong[] { 11, 6, 5 }.Select(n => Make.Post($"t{n}", Make.Move(payer, payee, n)))]);
        var steps = StepBatch.Prepare(small, [.. small.Select(_ => new StepTerms(1, 1, Make.Usd))]);
        var posted = BulkTransactions.ToBatch(
            [.. new ulong[] { 5, 4 }.Select(n => Make.Post($"p{n}", Make.Move(On(0, "rich"), payee, n)))]);

        Assert.Equal([RefusalCode.Overflow, null, RefusalCode.Overflow], Enumerable.Range(0, 3).Select(i => Code(Do(shard, steps, i))));
        Assert.Equal([RefusalCode.Overflow, null], Enumerable.Range(0, 2).Select(i => Code(shard.Do(posted, i))));
    }

    [Fact]
    public void Small_held_credits_count_against_an_account_whose_normal_side_is_debit()
    {
        var (shard, till) = (NewShard(), On(0, "till"));
        var credits = BulkTransactions.ToBatch([.. Enumerable.Range(0, 3).Select(n => Make.Post($"t{n}", Make.Move(B, till, 15)))]);
        var steps = StepBatch.Prepare(credits, [.. credits.Select(_ => new StepTerms(1, 1, Make.Usd))]);

        Assert.Null(Code(Do(shard, steps, 0)));
        Assert.Null(Code(Do(shard.Next(3), steps, 1)));
        Assert.Equal(RefusalCode.InsufficientFunds, Code(Do(shard, steps, 2)));
    }

    [Fact]
    public void A_late_commit_does_not_post_a_second_hold_of_its_transaction()
    {
        var shard = NewShard();
        var one = BulkTransactions.ToBatch([Make.Post("t", Make.Move(On(1, "x"), On(0, "poor"), 5))]);
        var prepare = StepBatch.Prepare(one, [new(1, 1, Make.Usd)]);
        var vote = shard.Refer(Assert.IsType<Outcome.Applied>(Do(shard, prepare, 0)).Index);
        var commit = StepBatch.Commit(one, [new(1, 1, Make.Usd)], [vote], [new(Elsewhere, Make.At(1))]);
        Assert.IsType<Outcome.Applied>(Do(shard, commit, 0));
        Assert.IsType<Outcome.Applied>(Do(shard, prepare, 0));

        Assert.Equal(RefusalCode.NotPending, Code(Do(shard, commit, 0)));
        Assert.Equal(Make.Units(5), shard.Totals(On(0, "poor")).CreditsPosted);
    }

    [Fact]
    public void An_account_with_many_holds_has_their_sum_and_their_order_while_they_end_in_any_order()
    {
        var (shard, payee, random) = (NewShard(), Make.Account(On(0, "poor")), new Random(5));
        shard.Have([.. Enumerable.Range(1, 3_000).Select(n => Leg(Make.Post($"t{n}", Make.Move(On(1, "x"), payee.Value, (ulong)n)), 0))]);
        var left = shard.Next(3).State.Holds.ToList();
        while (left.Count > 0)
        {
            var ended = left.Where(_ => random.Next(2) == 0).OrderBy(_ => random.Next()).ToHashSet();
            shard.Have([.. ended.Select(hold => new ReleaseHold(hold.Id, hold.Position, Elsewhere))]).Commit();
            left.RemoveAll(ended.Contains);

            Assert.Equal(left, shard.State.Holds);
            Assert.Equal(left, shard.State.Legs.Of(payee, maxPending: 0).Holds);
            Assert.Equal(left.Aggregate(default(Held), (sum, hold) => sum + Held.Of(hold, payee)), shard.State.HeldOf(payee));
        }
    }

    [Fact]
    public void Steps_are_read_as_they_were_written_and_no_beginning_of_their_bytes_is_taken_for_them()
    {
        var (random, shard) = (new Random(6), NewShard());
        for (var round = 0; round < 20; round++)
        {
            var steps = SomeSteps(random, round, shard);
            var bytes = BulkSteps.Encode(steps);
            var read = BulkSteps.Read(bytes.Span);

            Assert.Equal(steps.Select(Comparable), read.Select(Comparable));
            Assert.All(Enumerable.Range(0, bytes.Length), end => Assert.Throws<FormatException>(() => BulkSteps.Read(bytes.Span[..end])));
        }

        static object Comparable(Command step) => step is DecideTransaction { Transaction: SubmitTransaction submit } decide
            ? (Convert.ToHexString(BulkTransactions.Encode([submit])), decide.Agreement)
            : step;
    }

    [Fact]
    public void A_decision_with_metadata_and_several_votes_travels_whole_and_is_the_entry_of_its_command()
    {
        var (commands, columns) = (NewShard(), NewShard());
        var payment = Make.Post("t", Make.Move(On(0, "rich"), On(1, "x"), 95), Make.Move(On(0, "rich"), On(2, "x"), 5)) with
        {
            Metadata = Make.MetadataOf(("order", "7")),
        };
        var sent = StepBatch.Decide(BulkTransactions.ToBatch([payment]), [new(1, 1, Make.Usd)], [Elsewhere], [[new LegVote(2, Elsewhere)]]);
        var steps = BulkSteps.Read(BulkSteps.Encode(sent).Span);
        var agreement = new Agreement(1, new([Make.Usd, Make.Usd]), new([new LegVote(1, Elsewhere), new LegVote(2, Elsewhere)]));

        Assert.True(columns.Draft.TryExecuteWith(new DrawnSalts(new Random(1).NextBytes), steps, 0, History.Empty, out _, out _));
        var block = columns.Draft.Seal();

        var salt = Assert.Single(block.Attachments).Salt;
        Assert.True(commands.Draft.TryExecute(new DecideTransaction(payment, agreement), History.Empty, salt, out _));
        Assert.Equal(BlockCodec.Encode(commands.Draft.Seal()), BlockCodec.Encode(block));
    }

    [Fact]
    public void Only_postings_with_all_of_their_columns_are_steps()
    {
        var (move, terms) = (Make.Move(A, B, 1), new StepTerms(1, 1, Make.Usd));
        var plain = BulkTransactions.ToBatch([Make.Post("t", move)]);

        Assert.Throws<ArgumentException>(() => StepBatch.Decide(plain, [terms], [Elsewhere], [[new LegVote(1, Elsewhere)]]));
        Assert.Throws<ArgumentException>(() => StepBatch.Prepare(BulkTransactions.ToBatch([Make.Reserve("t", null, move)]), [terms]));
        Assert.Throws<ArgumentException>(() => StepBatch.Prepare(plain, [terms with { Attempt = 0 }]));
        Assert.Throws<ArgumentException>(() => StepBatch.Prepare(plain, [terms with { Asset = default }]));
        Assert.Throws<ArgumentException>(() => StepBatch.Decide(plain, [terms], []));
        Assert.Throws<ArgumentException>(() => StepBatch.Commit(plain, [terms], [Elsewhere], []));
    }

    private static TestShard NewShard() => new TestShard(new ShardKey(Make.Shard.Ledger, 0), Count).Have(
        Make.Open(On(0, "rich"), "unlimited"), Make.Open(On(0, "poor"), "30"), Make.Open(On(0, "till"), "30", NormalSide.Debit),
        Make.Open(On(0, "euro"), "unlimited", asset: Make.Eur), Make.Open(On(0, "cold"), "unlimited"),
        Make.Open(On(0, "wide"), "unlimited")).Next(2);

    private static Outcome Do(TestShard shard, StepBatch steps, int number)
    {
        Assert.True(shard.Draft.TryExecute(steps, number, shard.History, out var index, out var other));
        return other ?? new Outcome.Applied(index);
    }

    private static RefusalCode? Code(Outcome outcome) => (outcome as Outcome.Refused)?.Why.Code;

    private static StepBatch SomeSteps(Random random, int round, TestShard shard)
    {
        var kind = (StepKind)random.Next(3);
        var holds = shard.Draft.Effects.Select(effect => (effect.Entry, effect.Index))
            .Where(made => made.Entry is TransactionPrepared)
            .Select(made => (((TransactionPrepared)made.Entry).Id, made.Index, ((TransactionPrepared)made.Entry).Transfers))
            .Concat(shard.State.Holds.Select(hold => (hold.Id, Index: hold.Position, hold.Transfers))).ToArray();
        var rows = Enumerable.Range(0, random.Next(1, 6)).Select(_ =>
        {
            var (here, there) = (SomeAccount(random), On(random.Next(12) == 0 ? 0 : 1, "x"));
            var move = kind == StepKind.Decide ? Make.Move(here, there, SomeAmount(random, here))
                : Make.Move(there, here, SomeAmount(random, here));
            if (kind != StepKind.Commit || holds.Length == 0)
            {
                return (Transaction: Make.Post(SomeId(random, round), move), Vote: Elsewhere);
            }

            var (id, position, transfers) = holds[random.Next(holds.Length)];
            return (
                Transaction: Make.Post(id.Value, random.Next(12) == 0 ? move : transfers[0]),
                Vote: Elsewhere with { Position = random.Next(12) == 0 ? 0 : position });
        }).ToArray();
        var transactions = BulkTransactions.ToBatch([.. rows.Select(row => row.Transaction with
        {
            Reference = random.Next(4) == 0 ? Reference.Parse("invoice 7") : default,
            EffectiveAt = random.Next(4) == 0 ? Make.At(random.Next(round + 10)) : null,
        })]);
        var terms = Array.ConvertAll(rows, _ => new StepTerms(random.Next(12) == 0 ? random.Next(4) : 1, random.Next(1, 3), Make.Usd));
        var votes = Array.ConvertAll(rows, row => row.Vote);
        return kind switch
        {
            StepKind.Prepare => StepBatch.Prepare(transactions, terms),
            StepKind.Decide => StepBatch.Decide(transactions, terms, votes),
            _ => StepBatch.Commit(transactions, terms, votes, Array.ConvertAll(rows, _ => new StepDecision(Elsewhere, Make.At(round)))),
        };
    }

    private static Command SomeCommand(Random random, int round, TestShard shard)
    {
        var (id, here) = (SomeId(random, round), SomeAccount(random));
        return random.Next(8) switch
        {
            0 => new AbortTransaction(Make.Id(id), 1),
            1 => Make.Change(On(0, "cold"), status: random.Next(2) == 0 ? AccountStatus.Frozen : AccountStatus.Open),
            2 => Make.Reserve(id, 3, Make.Move(On(0, "cold"), On(0, "wide"), 5)),
            3 => new PrepareTransaction(
                Make.Id(id), 1, 1, random.Next(2) == 0, new([Make.Move(here, On(1, "x"), 9)]), new([Make.Usd])),
            4 when shard.State.Holds.FirstOrDefault() is { } hold => new ReleaseHold(hold.Id, hold.Position, Elsewhere),
            5 => new CloseBooks(Make.At(round / 50 * 20), IsSettled: random.Next(2) == 0),
            _ when here != On(0, "rich") => Make.Post(
                id, random.Next(2) == 0 ? Make.Move(here, On(0, "rich"), 15) : Make.Move(On(0, "rich"), here, 15)),
            _ => Make.Post(id, Make.Move(here, On(0, "poor"), 15)),
        };
    }

    // Neighbouring rounds share their ids.
    private static string SomeId(Random random, int round) => $"t{(2 * round) + random.Next(16)}";

    private static string SomeAccount(Random random) => On(0, Kinds[random.Next(random.Next(2) == 0 ? 3 : Kinds.Length)]);

    private static UInt128 SomeAmount(Random random, string account) => account == On(0, "wide") && random.Next(8) == 0
        ? UInt128.MaxValue >> (random.Next(2) == 0 ? 64 : 1)
        : (ulong)random.Next(1, 20);
}
