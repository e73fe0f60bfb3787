using Synod.Ledger;
using Synod.Proofs;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Receipts of transactions across shards: complete when the transaction is acknowledged, and verified offline.</summary>
public class ReceiptTests
{
    private static readonly PendingTerms Pending = new(null);
    private static readonly TransactionId Id = TransactionId.Parse("t");

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Receipts_of_random_transactions_verify_with_the_keys_alone(int seed)
    {
        await using var bank = await StartAsync();
        var random = new Random(seed);
        for (var i = 0; i < 20; i++)
        {
            var pay = Pay($"t{i}", random.Next(2) == 0 ? Pending : null, [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ =>
                (On(random.Next(Count), 0), On(random.Next(Count), random.Next(1, 4)), (ulong)random.Next(1, 100)))]);
            await DoAsync(bank, pay);
            var creation = await VerifyAsync(bank, pay.Id, ReceiptOf.Creation);
            var shards = pay.Transfers.SelectMany(t => new[] { t.Debit, t.Credit }).Select(id => Placement.ShardOf(id, Count));
            Assert.Equal(shards.Distinct().Count() - 1, creation.Legs.Count);
            AssertEqual(creation, await VerifyAsync(bank, pay.Id, ReceiptOf.Latest));

            if (pay.Pending is not null)
            {
                Command end = random.Next(3) switch
                {
                    0 => new VoidPending(pay.Id),
                    1 => new PostPending(pay.Id, null),
                    _ => new PostPending(pay.Id, [.. pay.Transfers.Select(_ => new Amount(1))]),
                };
                await DoAsync(bank, end);
                var ended = await VerifyAsync(bank, pay.Id, ReceiptOf.Latest);
                Assert.IsAssignableFrom<ResolutionEntry>(ended.Subject.Entry);
                Assert.Equal(creation.Legs, ended.Legs);
                Assert.Equal(creation.Legs.Count > 0 ? creation.Decision : null, ended.Decision);
                AssertEqual(creation, await VerifyAsync(bank, pay.Id, ReceiptOf.Creation));
            }

            if (pay.Pending is null)
            {
                var reverse = new ReverseTransaction(TransactionId.Parse($"r{i}"), pay.Id, Metadata.None, default);
                await DoAsync(bank, reverse);
                var reversal = await VerifyAsync(bank, reverse.Id, ReceiptOf.Latest);
                Assert.Equal(pay.Id, Assert.IsType<TransactionPosted>(reversal.Subject.Entry).Reverses);
                Assert.Equal(creation.Legs.Select(leg => leg.Proof.Key), reversal.Legs.Select(leg => leg.Proof.Key));
            }
        }
    }

    [Fact]
    public async Task It_is_complete_when_the_transaction_is_acknowledged()
    {
        await using var bank = await StartAsync();
        var asked = new TaskCompletionSource();
        foreach (var shard in bank.Shards)
        {
            shard.Before = command => command is CommitHold ? asked.Task : Task.CompletedTask;
        }

        await DoAsync(bank, Pay("t", null, (On(0, 0), On(1, 1), 100), (On(0, 0), On(2, 1), 7)));
        Assert.Equal(2, (await bank.HoldsAsync()).Count);
        var first = await bank.Ledger.RunAsync(new FindReceipt(Id), default);
        asked.SetResult();

        Assert.Equal(["-107", "100", "7"], await bank.BalancesAsync(On(0, 0), On(1, 1), On(2, 1)));
        Assert.Equal(first, await bank.Ledger.RunAsync(new FindReceipt(Id), default));
        Assert.Equal(2, (await VerifyAsync(bank, Id, ReceiptOf.Latest)).Legs.Count);
    }

    [Fact]
    public async Task A_process_asks_another_shard_for_entries_that_it_has_not_seen()
    {
        await using var bank = await StartAsync();
        await DoAsync(bank, Pay("t", null, (On(0, 0), On(1, 1), 100), (On(0, 0), On(2, 1), 7)));
        var before = bank.Shards.Select(shard => shard.Confirmations).ToArray();
        bank.Shards[2].Lacks = _ => bank.Shards[2].Confirmations == before[2];

        Assert.Equal(2, (await VerifyAsync(bank, Id, ReceiptOf.Latest)).Legs.Count);
        Assert.Equal([before[0], before[1], before[2] + 1], bank.Shards.Select(shard => shard.Confirmations));

        bank.Shards[2].Lacks = _ => true;
        var lost = await Assert.ThrowsAsync<CorruptRecordException>(
            async () => await bank.Ledger.RunAsync(new FindReceipt(Id), default));
        Assert.Contains("bank/2 has no entry", lost.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_shards_transaction_has_one_part_in_a_ledger_of_many()
    {
        await using var bank = await StartAsync();
        await DoAsync(bank, Pay("t", Pending, (On(1, 0), On(1, 1), 5)));
        await DoAsync(bank, new PostPending(Id, null));

        foreach (var of in Enum.GetValues<ReceiptOf>())
        {
            var text = await bank.Ledger.RunAsync(new FindReceipt(Id, of), default);
            Assert.Equal(await bank.Shards[1].RunAsync(new FindReceipt(Id, of), default), text);
            Assert.Single(ReceiptBundle.Parse(text!).Parts);
        }

        Assert.Null(await bank.Ledger.RunAsync(new FindReceipt(TransactionId.Parse("none")), default));
    }

    [Fact]
    public async Task A_statement_asks_for_many_receipts_at_once_and_they_equal_the_single_ones()
    {
        const int Postings = 300;
        await using var bank = await StartAsync();
        await bank.Ledger.SubmitAsync([.. Enumerable.Range(0, Postings).Select(i => Pay($"t{i}", null, (On(0, 0), On(0, 1), 1)))], default);
        var requests = 0;
        bank.Shards[0].BeforeOperation = _ => Task.FromResult(requests++);

        var proof = await bank.Ledger.RunAsync(new ProveBalance(On(0, 1), 0), default);

        Assert.InRange(requests, 1, 15);
        var parts = ReceiptBundle.Parse(proof!.File!).Parts;
        Assert.Equal(Postings + 2, parts.Count);
        foreach (var part in parts)
        {
            Assert.Equal(await bank.Shards[0].RunAsync(new FindEntryReceipt(part.Index), default), part.ToString());
        }
    }

    [Fact]
    public async Task Many_receipts_end_before_an_entry_that_the_shard_lacks()
    {
        await using var bank = await StartAsync();

        Assert.Equal(2, (await bank.Shards[0].RunAsync(new FindEntryReceipts([0, 1, 1_000_000, 2]), default)).Length);
        await Assert.ThrowsAsync<CorruptRecordException>(() => FindEntryReceipts.OfChosenAsync(bank.Shards[0], [1_000_000], default));
    }

    [Fact]
    public async Task Long_statements_are_made_one_at_a_time()
    {
        // With 64 transfers each, a page has some 300 postings, and three pages make a long statement (ProveBalance.LongStatement).
        const int Postings = 1_100;
        await using var bank = await StartAsync();
        var transfers = Enumerable.Repeat((On(0, 0), On(0, 1), 1UL), 64).ToArray();
        var payments = Enumerable.Range(0, Postings).Select(i => Pay($"t{i}", null, transfers));
        Assert.All(await bank.Ledger.SubmitAsync([.. payments], default), result => Assert.IsType<CommandResult.Done>(result));
        var (receipts, atOnce, most) = (0, 0, 0);
        bank.Shards[0].BeforeOperation = async query =>
        {
            Interlocked.Add(ref receipts, (query as FindEntryReceipts)?.Positions.Length ?? 0);
            if (query is ReadStatement { Place: > 750 })
            {
                // Waits until the other statement has its first page, and then long enough for it to get here too.
                most = Math.Max(most, Interlocked.Increment(ref atOnce));
                for (var i = 0; i < 100_000 || Volatile.Read(ref receipts) < 1_200; i++)
                {
                    await Task.Yield();
                }

                Interlocked.Decrement(ref atOnce);
            }
        };

        var proofs = await Task.WhenAll(Enumerable.Range(0, 2).Select(
            _ => bank.Ledger.RunAsync(new ProveBalance(On(0, 1), 0), default).AsTask()));
        Assert.All(proofs, proof => Assert.Equal(Postings + 2, ReceiptBundle.Parse(proof!.File!).Parts.Count));
        Assert.Equal(1, most);
    }

    private static async Task DoAsync(ShardedBank bank, Command command) =>
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(command));

    private static async Task<LedgerReceipt> VerifyAsync(ShardedBank bank, TransactionId id, ReceiptOf of)
    {
        var text = (await bank.Ledger.RunAsync(new FindReceipt(id, of), default))!;
        return LedgerReceipt.Verify(text, [.. (await bank.Ledger.RunAsync(new ListVerifierKeys(), default)).Select(VerifierKey.Parse)]);
    }

    private static void AssertEqual(LedgerReceipt expected, LedgerReceipt actual)
    {
        Assert.Equal(expected.Subject, actual.Subject);
        Assert.Equal(expected.Decision, actual.Decision);
        Assert.Equal(expected.Legs, actual.Legs);
    }
}
