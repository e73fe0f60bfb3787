using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>
/// A seller on shard 1 has many reservations that the other shards decide (docs/internals/cross-shard.md, "Legs of pending transactions").
/// </summary>
public class PendingLegTests
{
    private const int Orders = 600;
    private static readonly AccountId Seller = On(1, 1);
    private static readonly AccountId[] Buyers = [On(0, 0), On(2, 0)];

    [Theory]
    [InlineData("account")]
    [InlineData("accounts")]
    [InlineData("list")]
    [InlineData("statement")]
    [InlineData("sums")]
    [InlineData("past")]
    [InlineData("refusal")]
    [InlineData("formula")]
    [InlineData("freeze")]
    public async Task A_request_neither_carries_the_marked_legs_nor_asks_about_them(string request)
    {
        await using var bank = await StartMarkedAsync();
        var carried = 0;
        bank.Shards[1].Altered = answer =>
        {
            carried += answer switch
            {
                AccountView view => view.Holds.Count,
                StatementPage page => page.Holds.Count,
                AccountList list => list.Accounts.Sum(account => account.Holds.Count),
                OpenLegs legs => legs.Holds.Count,
                _ => 0,
            };
            return answer;
        };

        await RunAsync(bank, request);

        Assert.Equal(0, carried);
        Assert.All(bank.Shards, shard => Assert.Empty(shard.DecisionRequests));
    }

    [Fact]
    public async Task Concurrent_readers_of_unmarked_legs_ask_about_each_once()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await ReserveAsync(bank, 2_500);

        var read = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => TotalsAsync(bank)));

        Assert.All(read, totals => Assert.Equal((0, 25_000), totals));
        var requests = bank.Shards.SelectMany(shard => shard.DecisionRequests).ToArray();
        Assert.InRange(requests.Sum(), 2_500, 2_500 + (7 * LegReconciler.FewLegs));
        Assert.InRange(requests.Max(), 1, LegResolver.HoldsAtOnce);
    }

    [Theory]
    [InlineData("account")]
    [InlineData("accounts")]
    [InlineData("statement")]
    public async Task A_read_stands_however_long_it_takes_to_ask_about_unchanged_legs(string request)
    {
        await using var bank = await StartAsync(Simulated.Time, new ShardOptions());
        await ReserveAsync(bank, Orders);
        bank.Shards[0].BeforeDecisions = () => Simulated.PassAsync(2 * bank.Options.SubmitTimeout);

        await RunAsync(bank, request);

        Assert.NotEmpty(bank.Shards[0].DecisionRequests);
    }

    [Fact]
    public async Task Notes_of_freezes_are_kept_and_are_read_only_by_name()
    {
        await using var bank = await StartMarkedAsync();
        var home = bank.Shards[0];
        var settings = await home.RunAsync(ListSettings.Instance, default);

        await RunAsync(bank, "freeze");
        Assert.Equal("new", Say(await bank.SubmitAsync(new ChangeAccount(Seller, null) { Status = AccountStatus.Open })));

        Assert.Equal(settings, await home.RunAsync(ListSettings.Instance, default));
        Assert.Equal($"{Seller} none", (await home.RunAsync(new FindSetting(FreezeNote.NameOf(Seller)), default))?.Value);
    }

    [Fact]
    public async Task A_local_read_shows_marked_legs_as_held()
    {
        await using var bank = await StartMarkedAsync();

        var view = await bank.Ledger.RunAsync(new FindAccount(Seller, null, ReadConsistency.Local), default);

        Assert.Equal((Amount.Zero, (UInt128)6_000), (view!.Account.Totals.CreditsPending, view.SumHeld().Credits));
    }

    [Fact]
    public async Task A_read_finds_the_changes_that_the_participant_missed_and_asks_only_about_them()
    {
        await using var bank = await StartMarkedAsync();
        await DecideAsync(bank, new PostPending(Order(0), null), new VoidPending(Order(2)), Capture("part", Order(4), 3));

        Assert.Equal((13, 5_977), await TotalsAsync(bank));
        Assert.Equal([3, 1], bank.Shards[0].DecisionRequests);
    }

    [Fact]
    public async Task A_read_finds_more_changes_than_the_coordinator_remembers()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await ReserveAsync(bank, 1_200);
        await TotalsAsync(bank);
        foreach (var some in Enumerable.Range(0, 550).Chunk(50))
        {
            await DecideAsync(bank, [.. some.Select(n => new PostPending(Order(2 * n), null))]);
        }

        Assert.Null(await bank.Shards[0].RunAsync(new ListReservationChanges(1, 0, null), default));
        Assert.Equal((5_500, 6_500), await TotalsAsync(bank));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_participant_that_runs_out_of_memory_while_it_changes_marks_loads_its_state_again(bool isMarking)
    {
        await using var bank = await StartMarkedAsync();
        var cursor = Assert.Single((await bank.Shards[1].RunAsync(new FindLegs(0, []), default)).Cursors);
        ShardOperation<bool> change = isMarking
            ? new MarkLegs(new FailingList<Hold>(), cursor.Position)
            : new UnmarkLegs(cursor, new ReservationChanges(new FailingList<TransactionId>(), cursor.Position, false, false));

        await Assert.ThrowsAsync<UnavailableException>(async () => await bank.Shards[1].RunAsync(change, default));
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Empty((await bank.Shards[1].RunAsync(new FindLegs(0, []), default)).Cursors);
        Assert.Equal((0, 6_000), await TotalsAsync(bank));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(2_500)]
    public async Task A_read_of_an_idle_account_ends_although_the_coordinators_lose_every_cursor(int orders)
    {
        await using var bank = await StartAsync(Simulated.Time);
        await ReserveAsync(bank, orders);
        await TotalsAsync(bank);
        LoseEveryCursor(bank);

        Assert.Equal((0, 10 * orders), await TotalsAsync(bank));
    }

    [Fact]
    public async Task A_read_with_a_lost_cursor_shows_a_capture_that_somebody_else_records_meanwhile()
    {
        await using var bank = await StartMarkedAsync();
        await DecideAsync(bank, Capture("part", Order(0), 3));
        LoseEveryCursor(bank);
        bank.Shards[1].BeforeOperation = query =>
            query is ListLegs ? bank.Ledger.Across.Resolver.ResolveAsync(bank.Shards[1], Order(0)) : Task.CompletedTask;

        Assert.Equal((3, 5_997), await TotalsAsync(bank));
    }

    [Fact]
    public async Task A_coordinator_logs_no_reservation_within_its_own_shard()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await bank.SubmitAsync(Pay(Order(0).Value, default(PendingTerms), (Buyers[0], On(0, 1), 7)));
        await DecideAsync(bank, new PostPending(Order(0), null));

        var changes = await bank.Shards[0].RunAsync(new ListReservationChanges(1, 0, null), default);

        Assert.Equal(0UL, changes!.Through);
    }

    [Fact]
    public async Task A_list_counts_legs_as_pending_that_are_unmarked_before_its_last_read()
    {
        await using var bank = await StartMarkedAsync();
        var participant = bank.Shards[1];
        LoseEveryCursor(bank);
        var reads = 0;
        participant.BeforeOperation = async query =>
        {
            if (query is ListAccounts && ++reads == 4)
            {
                var cursor = Assert.Single((await participant.RunAsync(new FindLegs(0, []), default)).Cursors);
                await participant.RunAsync(new UnmarkLegs(cursor, null), default);
            }
        };

        await RunAsync(bank, "list");

        Assert.Equal(4, reads);
    }

    [Fact]
    public async Task A_late_mark_hides_no_change_that_the_cursor_has_passed()
    {
        await using var bank = await StartMarkedAsync();
        var hold = (await bank.Shards[1].RunAsync(new FindHold(Order(0)), default))!;
        var pending = Assert.Single(await bank.Shards[0].RunAsync(new FindDecisions(1, [hold]), default));
        var cursor = Assert.Single((await bank.Shards[1].RunAsync(new FindLegs(0, []), default)).Cursors);
        await DecideAsync(bank, new PostPending(hold.Id, null));
        await bank.Ledger.Across.Reconciler.AdvanceAsync(bank.Shards[1], cursor, null, default);

        await bank.Shards[1].RunAsync(new MarkLegs([hold], pending.AsOf), default);

        Assert.Equal((10, 5_990), await TotalsAsync(bank));
    }

    [Fact]
    public async Task A_read_needs_only_the_coordinators_of_its_own_legs()
    {
        await using var bank = await StartMarkedAsync();
        await bank.SubmitAsync(Pay("other", default(PendingTerms), (Buyers[0], On(1, 2), 7)));
        bank.Shards[2].BeforeOperation = _ => throw new UnavailableException(UnavailableReason.NoQuorum, "It is cut off.");

        var view = await bank.Ledger.RunAsync(new FindAccount(On(1, 2)), default);

        Assert.Equal(new Amount(7), view!.Account.Totals.CreditsPending);
        await Assert.ThrowsAsync<UnavailableException>(() => TotalsAsync(bank));
    }

    [Fact]
    public async Task A_read_of_more_undecided_legs_than_it_lists_waits_for_their_timeout()
    {
        await using var bank = await StartAsync(Simulated.Time, new ShardOptions());
        var asset = (await bank.Shards[1].RunAsync(new FindAssets([Seller]), default))[0]!.Value;
        var participant = bank.Shards[1];
        await participant.SubmitAsync(
            [
                .. Enumerable.Range(0, LegReconciler.FewLegs + 1).Select(n => new PrepareTransaction(
                    Order(n), 0, 1, IsPending: true, new TransferList([new(Buyers[0], Seller, new Amount(1))]), new([asset]))),
            ], default,
            default);

        Assert.Equal((0, 0), await TotalsAsync(bank));
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task The_posts_and_voids_of_a_batch_take_one_request_for_each_coordinator_and_participant()
    {
        await using var bank = await StartMarkedAsync();
        var ends = Enumerable.Range(0, Orders)
            .Select<int, Command>(n => n % 3 == 0 ? new VoidPending(Order(n)) : new PostPending(Order(n), null));

        await bank.Ledger.SubmitAsync([.. ends], default);
        await Simulated.RunUntilIdleAsync();

        Assert.Empty(await bank.HoldsAsync());
        Assert.Equal([300, 300], bank.Shards.SelectMany(shard => shard.DecisionRequests));
        Assert.Equal([300, 300], bank.Shards[1].Submissions);
        Assert.Equal((4_000, 0), await TotalsAsync(bank));
    }

    [Fact]
    public async Task Posts_that_arrive_while_a_participant_is_updated_share_the_next_request()
    {
        await using var bank = await StartMarkedAsync();
        var slow = new TaskCompletionSource();
        bank.Shards[0].BeforeDecisions = () => slow.Task;
        foreach (var n in Enumerable.Range(0, 10))
        {
            await bank.SubmitAsync(new PostPending(Order(2 * n), null));
            await Simulated.RunUntilIdleAsync();
        }

        slow.SetResult();
        await Simulated.RunUntilIdleAsync();

        Assert.Equal([1, 9], bank.Shards[0].DecisionRequests);
        Assert.Equal(Orders - 10, (await bank.HoldsAsync()).Count);
    }

    [Fact]
    public async Task The_captures_of_a_batch_reach_the_participant_together()
    {
        await using var bank = await StartMarkedAsync();

        await bank.Ledger.SubmitAsync([.. Enumerable.Range(0, 9).Select(n => Capture($"part-{n}", Order(0), 1))], default);
        await Simulated.RunUntilIdleAsync();

        Assert.Equal([1, 1], bank.Shards[0].DecisionRequests);
        Assert.Equal([9], bank.Shards[1].Submissions);
        Assert.Equal((9, 5_991), await TotalsAsync(bank));
    }

    [Fact]
    public async Task A_participant_posts_no_part_before_the_previous_one()
    {
        await using var bank = await StartMarkedAsync();
        var hold = (await bank.Shards[1].RunAsync(new FindHold(Order(0)), default))!;
        await DecideAsync(bank, Capture("first", hold.Id, 1), Capture("second", hold.Id, 2));
        var second = Assert.Single(Assert.Single(await bank.Shards[0].RunAsync(new FindDecisions(1, [hold]), default)).LaterParts);
        var commit = new CommitHold(hold.Id, hold.Position, second.Decision, second.Posted!) { Part = second.Part };

        var early = Assert.Single(await bank.Shards[1].SubmitAsync([commit], default, default));

        Assert.Equal(nameof(RefusalCode.NotPending), Say(early));
        Assert.Equal((3, 5_997), await TotalsAsync(bank));
    }

    [Fact]
    public async Task Expired_reservations_are_released_together_without_a_reader()
    {
        await using var bank = await StartAsync(Simulated.Time, new ShardOptions());
        await ReserveAsync(bank, Orders, new PendingTerms(60));
        using var end = new CancellationTokenSource();
        var keeper = bank.Ledger.KeepHoldsAsync(bank.Shards[1], NullLogger.Instance, end.Token);

        await Simulated.PassAsync(TimeSpan.FromSeconds(80));
        end.Cancel();
        await keeper;

        Assert.Empty(await bank.HoldsAsync());
        Assert.Equal([300, 300, 300, 300], bank.Shards.SelectMany(shard => shard.DecisionRequests));
        Assert.Equal([300, 300], bank.Shards[1].Submissions);
    }

    private static async Task RunAsync(ShardedBank bank, string request)
    {
        var ledger = bank.Ledger;
        var pending = new Amount(6_000);
        switch (request)
        {
            case "account":
                Assert.Equal((0, 6_000), await TotalsAsync(bank));
                break;
            case "accounts":
                var views = await ledger.RunAsync(new ReadAccounts([Seller, Buyers[0]]), default);
                Assert.Equal(pending, views[0]!.Account.Totals.CreditsPending);
                break;
            case "list":
                var list = await ledger.RunAsync(new ListAccounts(new AccountFilter("", null), null, 100), default);
                var listed = list.Accounts.Single(one => one.Account.Id == Seller);
                Assert.Equal((pending, default), (listed.Account.Totals.CreditsPending, listed.SumHeld()));
                break;
            case "statement":
                Assert.Empty((await ledger.RunAsync(new ReadStatement(Seller, null, 10), default))!.Lines);
                break;
            case "sums":
                Assert.Equal(0, Assert.Single(await ledger.RunAsync(new SumAccounts(new SumFilter("", 0, null, null)), default)).Balance);
                break;
            case "past":
                var past = new Past(Timestamp.From(Simulated.Time.GetUtcNow()), []);
                Assert.Single((await ledger.RunAsync(new ReadPast([Seller], past), default)).Accounts);
                break;
            case "refusal":
                Assert.Equal(nameof(RefusalCode.InsufficientFunds), Say(await bank.SubmitAsync(Pay("out", null, (Seller, On(1, 2), 1)))));
                break;
            case "formula":
                await bank.SubmitAsync(Pay("in", null, (On(1, 0), Seller, 8)));
                var half = Pay("out", null, (Seller, On(1, 2), 0)) with { Formulas = new([new Formula(0, 1, 2, Seller, null)]) };
                Assert.Equal("new", Say(await bank.SubmitAsync(half)));
                break;
            default:
                Assert.Equal("new", Say(await bank.SubmitAsync(new ChangeAccount(Seller, null) { Status = AccountStatus.Frozen })));
                foreach (var home in Buyers.Select(ledger.ShardOf))
                {
                    Assert.NotNull(await home.RunAsync(new FindSetting(FreezeNote.NameOf(Seller)), default));
                }

                break;
        }
    }

    private static TransactionId Order(int number) => TransactionId.Parse($"order-{number}");

    private static CapturePending Capture(string id, TransactionId order, ulong amount) =>
        new(TransactionId.Parse(id), order, [new Amount(amount)]);

    private static async Task<ShardedBank> StartMarkedAsync()
    {
        var bank = await StartAsync(Simulated.Time);
        await ReserveAsync(bank, Orders);
        await TotalsAsync(bank);
        ResetCounts(bank);
        return bank;
    }

    // Shard 0 decides the orders with even numbers, and shard 2 the others.
    private static async Task ReserveAsync(ShardedBank bank, int count, PendingTerms terms = default)
    {
        var orders = Enumerable.Range(0, count).Select(n => Pay(Order(n).Value, terms, (Buyers[n % 2], Seller, 10)));
        Assert.All(await bank.Ledger.SubmitAsync([.. orders], default), result => Assert.IsType<CommandResult.Done>(result));
        ResetCounts(bank);
    }

    // Sends commands straight to shard 0, so that no participant is told.
    private static async Task DecideAsync(ShardedBank bank, params Command[] commands) => Assert.All(
        await bank.Shards[0].SubmitAsync(commands, new SubmitOptions(Term: 1), default),
            result => Assert.IsType<CommandResult.Done>(result));

    // As if each coordinator trimmed its log between any two questions. A reader that keeps asking fails the test.
    private static void LoseEveryCursor(ShardedBank bank)
    {
        var queries = 0;
        foreach (var shard in bank.Shards)
        {
            shard.Altered = answer =>
            {
                Assert.InRange(answer is ReservationChanges ? ++queries : 0, 0, 20);
                return answer is ReservationChanges ? null : answer;
            };
        }
    }

    private static void ResetCounts(ShardedBank bank)
    {
        foreach (var shard in bank.Shards)
        {
            shard.DecisionRequests.Clear();
            shard.Submissions.Clear();
        }
    }

    private static async Task<(int Posted, int Pending)> TotalsAsync(ShardedBank bank)
    {
        var totals = (await bank.Ledger.RunAsync(new FindAccount(Seller), default))!.Account.Totals;
        return ((int)totals.CreditsPosted.Value, (int)totals.CreditsPending.Value);
    }

    [SuppressMessage("Usage", "CA2201", Justification = "It stands for the runtime's own exception.")]
    private sealed class FailingList<T> : List<T>, IEnumerable<T>
    {
        IEnumerator<T> IEnumerable<T>.GetEnumerator() => throw new OutOfMemoryException();
    }
}
