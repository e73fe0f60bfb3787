using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Shares of a budget of 64 MiB.</summary>
public class MemoryBudgetTests
{
    private const long Mib = 1 << 20;

    private MemoryBudget Budget => field ??= new(64 * Mib, Simulated.Time);

    [Fact]
    public void Each_ledger_gets_half_of_the_rest_beside_one_request_of_any_size()
    {
        var huge = Take("huge", 1_000);

        Assert.Equal([24, 12, 6], new List<int> { Fill("a"), Fill("b"), Fill("c") });
        Assert.True(huge.TryGrowTo(2_000 * Mib));
        Assert.True(Lease("a").TryGrowTo(MemoryBudget.Uncounted));
        Assert.Equal(UnavailableReason.Overloaded, Assert.Throws<UnavailableException>(() => Take("a", 1)).Reason);
    }

    [Fact]
    public async Task Ledgers_take_turns_and_the_requests_of_each_keep_their_order()
    {
        MemoryLease[] leases = [Take("a", 100), Lease("a"), Lease("a"), Lease("b")];
        var waits = Array.ConvertAll(leases, lease => lease.GrowToAsync(100 * Mib, default));

        foreach (var (admitted, next) in new List<int> { 0, 3, 1, 2 }.Index())
        {
            await waits[next];
            await Simulated.RunUntilIdleAsync();
            Assert.Equal(admitted + 1, waits.Count(wait => wait.IsCompleted));
            leases[next].Dispose();
        }
    }

    [Fact]
    public async Task A_wait_that_times_out_or_is_cancelled_takes_nothing()
    {
        var first = Take("a", 100);

        await Assert.ThrowsAsync<UnavailableException>(() => Lease("a").GrowToAsync(20 * Mib, default));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Lease("a").GrowToAsync(20 * Mib, new(canceled: true)));
        first.Dispose();
        first.Dispose();

        // The share, and the one lease beyond it.
        Assert.Equal(32 + 1, Fill("a"));
    }

    [Fact]
    public async Task Requests_that_hold_memory_and_all_need_more_do_not_deadlock()
    {
        var leases = Enumerable.Range(0, 8).Select(_ => Take("a", 4)).ToArray();

        await Task.WhenAll(leases.Select(async lease =>
        {
            await lease.GrowToAsync(40 * Mib, default);
            await Task.Yield();
            lease.Dispose();
        }));

        Assert.Equal(32 + 1, Fill("a"));
    }

    [Fact]
    public async Task Only_one_huge_loaded_request_of_a_ledger_waits()
    {
        var first = Take("a", 100);
        var waiting = Lease("b").GrowLoadedToAsync(100 * Mib, default);

        Assert.True(Lease("b").GrowLoadedToAsync(100 * Mib, default).IsFaulted);
        first.Dispose();
        await waiting;
    }

    [Fact]
    public async Task Loaded_requests_wait_together_until_they_ask_for_twice_the_budget()
    {
        MemoryLease[] held = [Take("a", 32), Take("a", 100)];

        var leases = Enumerable.Range(0, 16).Select(_ => Lease("a")).ToArray();
        var served = Task.WhenAll(leases.Select(ServeAsync));

        Assert.True(Lease("a").GrowLoadedToAsync(8 * Mib, default).IsFaulted);
        Array.ForEach(held, lease => lease.Dispose());
        await served;

        static async Task ServeAsync(MemoryLease lease)
        {
            await lease.GrowLoadedToAsync(8 * Mib, default);
            lease.Dispose();
        }
    }

    [Fact]
    public async Task An_unread_response_gives_up_the_oversized_place()
    {
        var stalled = Take("a", 100);
        var waiting = Lease("b").GrowToAsync(100 * Mib, default);

        stalled.ShrinkToResponse(2 * Mib);

        await waiting;
        Assert.Equal(((64 - 16) / 2) - 2, Fill("a"));
    }

    [Fact]
    public void Unread_responses_stop_only_the_oversized_requests_of_their_ledger()
    {
        var stalled = Take("a", 100);
        stalled.ShrinkToResponse(5 * Mib);
        Take("a", 100).ShrinkToResponse(5 * Mib);

        Assert.False(Lease("a").TryGrowTo(100 * Mib));
        Take("b", 100).Dispose();
        stalled.Dispose();
        Assert.True(Lease("a").TryGrowTo(100 * Mib));
    }

    [Fact]
    public void A_response_beyond_the_budget_stays_the_only_one()
    {
        Take("a", 100).ShrinkToResponse(65 * Mib);

        Assert.False(Lease("b").TryGrowTo(100 * Mib));
        Assert.Equal(24, Fill("b"));
    }

    [Fact]
    public void Single_actions_pass_a_full_share_but_not_in_any_number()
    {
        var (writes, ledger) = (MemoryBudget.ForCommands(64 * Mib, Simulated.Time), LedgerName.Parse("a"));
        writes.Lease(ledger).GrowTo(32 * Mib);
        writes.Lease(ledger).GrowTo(100 * Mib);
        var refund = new ReverseTransaction(TransactionId.Parse("r"), TransactionId.Parse("t"), Metadata.None, default);
        var cost = MemoryCosts.Of([refund], maySpanShards: true);

        Assert.Equal(6, Enumerable.Range(0, 1_000).Count(_ => writes.Lease(ledger).TryGrowTo(cost)));
    }

    [Fact]
    public void Modest_responses_pass_a_full_share_and_leave_memory_to_other_ledgers()
    {
        Take("a", 32);
        Take("a", 100);

        Assert.Equal(3, Enumerable.Range(0, 100).Count(_ => Lease("a").TryGrowPastShareTo(Mib)));
        Assert.Equal(6, Fill("b"));
    }

    private MemoryLease Lease(string ledger) => Budget.Lease(LedgerName.Parse(ledger));

    private MemoryLease Take(string ledger, int mebibytes)
    {
        var lease = Lease(ledger);
        lease.GrowTo(mebibytes * Mib);
        return lease;
    }

    private int Fill(string ledger) => Enumerable.Range(0, 100).Count(_ => Lease(ledger).TryGrowTo(Mib));
}
