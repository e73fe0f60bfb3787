using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Changes of the acceptors, at the moments that the simulator seldom meets.</summary>
public sealed class AcceptorChangeTests
{
    [Theory]
    [InlineData(1, new int[0], 2, "1, 2, 3")]
    [InlineData(3, new[] { 2 }, 1, "1, 3, 4")]
    [InlineData(3, new int[0], 2, "1, 2, 3, 4, 5")]
    [InlineData(5, new[] { 1, 2 }, 0, "3, 4, 5")]
    [InlineData(3, new[] { 1, 2, 3 }, 1, "4")]
    public async Task The_new_set_alone_has_the_whole_ledger(int first, int[] removed, int added, string next)
    {
        await using var store = new ChangingStore(first);
        var server = await StartWithBankAsync(store, shards: 2);

        await store.RequestChangeAsync(removed, added);
        await store.UntilDoneAsync();
        store.Lose(removed);
        await PayAsync(server, "after");
        await server.DisposeAsync();

        Assert.Equal(next, AcceptorPlan.NumbersOf(store.Plan.Acceptors));
        Assert.Equal("2", await (await store.StartAsync()).BalanceAsync("a"));
    }

    [Fact]
    public async Task A_change_is_finished_although_the_old_set_loses_its_majority_after_the_chains_have_moved()
    {
        await using var store = new ChangingStore(3);
        var server = await StartWithBankAsync(store);
        store.Lose(2);

        // Acceptor 3 is lost at the first copy in the stage Binding, which is the copy of a block that names the new set.
        store[4].BeforeWrite = (_, _, _) =>
        {
            store.Lose(store.Plan.Stage == ChangeStage.Binding ? [3] : []);
            return Task.CompletedTask;
        };
        await store.RequestChangeAsync([2], 1);
        await store.UntilDoneAsync();
        await PayAsync(server, "after");
        await server.DisposeAsync();

        Assert.Equal(1u << 30, store[4].Peek(BankShard, 4)!.Vote!.Ballot.Round - 1);
        Assert.Equal("2", await (await store.StartAsync()).BalanceAsync("a"));
    }

    [Fact]
    public async Task A_replacement_fills_a_gap_in_few_steps_without_waiting_for_the_silent_acceptor()
    {
        await using var store = new ChangingStore(3);
        var server = await StartWithBankAsync(store);
        for (var i = 0; i < 200; i++)
        {
            await PayAsync(server, $"missed-{i}");
        }

        store[1].Forget(BankShard, new(3));
        store.Silence(2);
        var (start, steps) = (Simulated.Time.GetTimestamp(), 0);
        store[3].AfterRange = range =>
        {
            steps++;
            return Task.FromResult(range);
        };

        await store.RequestChangeAsync([2], 1);
        await store.UntilDoneAsync();

        Assert.InRange(Simulated.Time.GetElapsedTime(start).TotalSeconds, 0, 1);
        Assert.InRange(steps, 1, 50);
        await server.DisposeAsync();
        store.Lose(3);
        Assert.Equal("201", await (await store.StartAsync()).BalanceAsync("a"));
    }

    [Fact]
    public async Task A_copy_by_hashes_waits_for_silent_acceptors_only_at_its_first_block()
    {
        await using var store = new ChangingStore(3);
        await (await StartWithBankAsync(store)).DisposeAsync();
        await store.RequestChangeAsync([2, 3], 2);
        store.Silence(2);
        store.Silence(3);
        Assert.True(BlockCodec.TryReadHash(store[1].Peek(BankShard, 3)!.Vote!.Value, out var hash));
        var settler = new SlotSettler(BankShard, store.Open(), store.Plan, TimeSpan.FromSeconds(5), new SeededEntropy(9), Simulated.Time);
        await settler.SettleSomeAsync((3, hash), default);
        var start = Simulated.Time.GetTimestamp();

        await settler.SettleSomeAsync((3, hash), default);

        Assert.Equal((2UL, TimeSpan.Zero), (settler.Settled, Simulated.Time.GetElapsedTime(start)));
    }

    [Fact]
    public async Task A_block_that_only_one_acceptor_still_has_is_copied_by_its_hash()
    {
        await using var store = new ChangingStore(3);
        await StartWithBankAsync(store);
        await Simulated.UntilAsync(() => store[1].Peek(BankShard, 2) is not null && store[3].Peek(BankShard, 2) is not null);
        store.Lose(2);
        store[1].FlipBit(BankShard, new(2), 40);

        await store.RequestChangeAsync([2], 1);
        await store.UntilDoneAsync();

        Assert.Equal(store[3].Peek(BankShard, 2)!.Vote, store[4].Peek(BankShard, 2)!.Vote);
    }

    [Fact]
    public async Task A_new_acceptor_that_does_not_answer_holds_the_change_up_and_not_the_ledger()
    {
        await using var store = new ChangingStore(1);
        var acceptors = store.Open();
        var server = await StartWithBankAsync(store, acceptors: acceptors);
        store.Lose(3);

        await store.RequestChangeAsync([], 2);
        await Simulated.UntilAsync(() => string.Concat(acceptors.Warnings).Contains("3 does not vote", StringComparison.Ordinal));
        Assert.Equal(BackgroundWork.Change, Assert.Single(server.Troubles).Work);
        await PayAsync(server, "meanwhile");
        Assert.Equal([2, 3], (await store.Open().CancelAsync(default)).Select(place => place.Number));
        await store.RequestChangeAsync([], 2);
        await store.UntilDoneAsync();

        Assert.Equal("1, 4, 5", AcceptorPlan.NumbersOf(store.Plan.Acceptors));
    }

    [Fact]
    public async Task A_process_that_waits_for_its_shards_learns_that_another_one_has_finished_the_change()
    {
        await using var store = new ChangingStore(1);
        using var stop = new CancellationTokenSource();
        var (stuck, waits) = (store.Open(), new TaskCompletionSource());
        await store.RequestChangeAsync([1], 1);
        var loop = new AcceptorChange(stuck, ListNever, TimeSpan.FromMinutes(1), new SeededEntropy(9), Simulated.Time)
            .RunAsync(() => true, NullLogger.Instance, stop.Token);
        await waits.Task;

        await store.StartAsync();
        await Simulated.UntilAsync(() => stuck.Plan.Set == 1);

        Assert.Equal("2", AcceptorPlan.NumbersOf(stuck.Plan.Acceptors));
        stop.Cancel();
        await loop;

        async IAsyncEnumerable<IMovingChain> ListNever([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            waits.TrySetResult();
            yield return await new TaskCompletionSource<IMovingChain>().Task.WaitAsync(cancellationToken);
        }
    }

    [Fact]
    public async Task A_ledger_that_is_created_after_the_directory_has_moved_begins_with_the_new_set()
    {
        await using var store = new ChangingStore(1);
        var (server, isSettled) = (await store.StartAsync(), false);
        store.BeforePlan = plan =>
        {
            if (plan.Stage == ChangeStage.None)
            {
                isSettled = true;
                throw new StoreException("The change stays binding.");
            }
        };
        await store.RequestChangeAsync([1], 1);
        await Simulated.UntilAsync(() => isSettled);

        store.Lose(1);

        Assert.IsType<CommandResult.Done>((await server.CreateLedgerAsync(Bank, 1, default)).Result);
        Assert.NotNull(store[2].Peek(BankShard, 1));
    }

    [Fact]
    public async Task An_erasure_reaches_a_new_acceptor_of_which_its_server_did_not_know()
    {
        await using var store = new ChangingStore(1);
        var server = await store.StartAsync(store.Open(pollInterval: TimeSpan.FromHours(1)));
        await server.CreateLedgerAsync(Bank, 1, default);
        Assert.True(Metadata.TryCreate([new("name", "Lovelace")], out var name, out _));
        await server.SubmitOneAsync(Open("a", Overdraft.None) with { Metadata = name });
        await store.RequestChangeAsync([], 2);
        await store[2].WriteAsync(BankShard, new(2), store[1].Peek(BankShard, 2)!, SlotVersion.None, default);

        var erasure = await server.EraseMetadataAsync(Bank, new MetadataOwner(AccountId.Parse("a")), default);

        Assert.Empty(erasure!.MissingAcceptors);
        Assert.Equal(-1, store[2].Peek(BankShard, 2)!.Vote!.Value.Span.IndexOf("Lovelace"u8));
    }

    [Theory]
    [InlineData("here", new int[0], false, "would not survive its loss: run 'synod acceptors add --at DISK --at DISK --data DIR'.")]
    [InlineData("a b c", new int[0], true, "would survive the loss of one more copy: 3 of 3 acceptors answer.")]
    [InlineData("a a c", new int[0], true, "not that of 'a', which has 2 of its 3 acceptors: run 'synod acceptors replace 2")]
    [InlineData("a b c", new[] { 2 }, false, "since 2 of 3 acceptors answer: bring acceptor 2 back, or run")]
    [InlineData("a b c d e", new[] { 4 }, true, "would survive the loss of one more copy, since 4 of 5 acceptors answer")]
    [InlineData("a b c", new[] { 1, 2 }, false, "has lost too many copies, since only 1 of 3 acceptors answer")]
    public async Task The_status_says_whether_one_more_loss_is_survived(string places, int[] lost, bool survives, string words)
    {
        await using var store = new ChangingStore(1);
        var plan = AcceptorPlan.First(places.Split(' ')) with { Revision = 1 };
        Assert.True(await store.Open().TryReplaceAsync(plan, default));
        store.Lose(lost);

        var copies = await new AcceptorCheck(store.Open(), TimeSpan.FromMinutes(1), Simulated.Time).ReadAsync(default);

        Assert.Equal(survives, copies.SurviveALoss);
        Assert.Contains(words, copies.Verdict, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_acceptor_that_answers_and_is_too_damaged_to_vote_is_no_copy()
    {
        await using var store = new ChangingStore(3);
        var check = new AcceptorCheck(store.Open(), TimeSpan.FromMinutes(1), Simulated.Time, number => number == 3 ? "Rot." : null);

        var copies = await check.ReadAsync(default);

        Assert.Equal((false, (3, "Rot.")), (copies.SurviveALoss, copies.Acceptors[2]));
    }

    [Theory]
    [InlineData(3, new[] { 3 }, new[] { 1, 2 }, 0, "would have the acceptors 3, and no majority of them answers. Silent: 3.")]
    [InlineData(5, new[] { 4, 5 }, new[] { 1, 2 }, 0, "would have the acceptors 3, 4, 5, and no majority")]
    [InlineData(5, new[] { 4, 5 }, new[] { 1, 2, 3 }, 1, "would have the acceptors 4, 5, 6, and no majority")]
    [InlineData(3, new[] { 2, 3 }, new[] { 2, 3 }, 0, "has the acceptors 1, 2, 3, and no majority")]
    [InlineData(1, new[] { 1 }, new int[0], 2, "has the acceptors 1, and no majority")]
    public async Task A_change_without_both_majorities_is_refused(int first, int[] lost, int[] removed, int added, string words)
    {
        await using var store = new ChangingStore(first);
        store.Lose(lost);

        var refusal = await Assert.ThrowsAsync<AcceptorChangeException>(() => store.RequestChangeAsync(removed, added));

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, store.Plan.Revision);
    }

    [Fact]
    public void A_plan_keeps_its_retired_acceptors_until_they_are_forgotten()
    {
        var beside = AcceptorPlan.First(3).RequestChange([2], ["disk"]).Advance().Advance().Advance();
        var cancelled = beside.RequestChange([1], ["other"]).Cancel();

        Assert.Null(beside.NotedRetired);
        Assert.Equal([new(2, ""), new AcceptorPlace(5, "other")], cancelled.Retired);
        Assert.Equal([new AcceptorPlace(5, "other")], cancelled.Forget([2]).Retired);
        Assert.Throws<AcceptorChangeException>(() => cancelled.Forget([4]));
        Assert.False((cancelled with { NotedRetired = cancelled.Acceptors }).IsPlausible);
        Assert.Equal(("Acceptor 2 of 3", "Acceptor 4"), (AcceptorPlan.First(3).NameOf(2), beside.NameOf(4)));
    }

    [Fact]
    public void A_binding_change_cannot_be_cancelled_and_no_second_one_begins()
    {
        var binding = AcceptorPlan.First(3).RequestChange([2], [""]).Advance().Advance();

        Assert.Contains("too late", Assert.Throws<AcceptorChangeException>(binding.Cancel).Message, StringComparison.Ordinal);
        var second = Assert.Throws<AcceptorChangeException>(() => binding.RequestChange([1], [""]));
        Assert.Contains("changing to 1, 3, 4", second.Message, StringComparison.Ordinal);
    }

    private static async Task<LocalLedgers> StartWithBankAsync(ChangingStore store, int shards = 1, StoreAcceptors? acceptors = null)
    {
        var server = await store.StartAsync(acceptors);
        await server.CreateLedgerAsync(Bank, shards, default);
        await server.SubmitAsync(Bank, [Open("world", Overdraft.Unlimited), Open("a", Overdraft.None)], default);
        await PayAsync(server, "before");
        return server;
    }

    private static async Task PayAsync(LocalLedgers server, string id) =>
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay(id, "world", "a", 1)));
}
