namespace Synod.Storage.Postgres.Tests;

[Collection(nameof(SharedPostgres))]
[Trait("Tier", "Thorough")]
public sealed class VoteGroupsTests(SharedPostgres postgres)
{
    [FactIf(Has.Postgres)]
    public async Task Votes_wait_for_a_busy_scheduler_and_share_a_commit_only_while_recent_groups_were_shared()
    {
        var address = postgres.Server.NewUrl();
        await postgres.ConnectAsync(address);
        await postgres.DisconnectAsync();
        var (url, slot) = (PostgresUrl.Parse(address), 0);
        var (schema, scheduler) = (url.Schema!, new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        await using var pool = new ConnectionPool(url, null);
        var groups = new VoteGroups(pool, schema, new WriterRow(schema, Guid.NewGuid(), []), isLossless: null) { Scheduler = scheduler };
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => VoteAsync()));

        var busy = Occupy(scheduler);
        var three = Task.WhenAll(VoteAsync(), VoteAsync(), VoteAsync());
        busy.SetResult();
        Assert.All(await three, Assert.True);
        Assert.Equal("1", await postgres.Server.SqlAsync($"select count(distinct xmin::text) from {schema}.vote where slot > 100"));

        for (var lone = 0; lone < 8; lone++)
        {
            await VoteAsync();
        }

        busy = Occupy(scheduler);
        Assert.True(await VoteAsync());
        busy.SetResult();

        Task<bool> VoteAsync() => groups.CommitAsync(new CastVote(1, "bank/0", ++slot, Old: 0, New: 1, [1]), default);
    }

    [FactIf(Has.Postgres)]
    public async Task A_caller_that_continues_on_the_thread_of_its_group_delays_no_other_vote()
    {
        var address = postgres.Server.NewUrl();
        await postgres.ConnectAsync(address);
        await postgres.DisconnectAsync();
        var (url, slot) = (PostgresUrl.Parse(address), 0);
        var (schema, scheduler) = (url.Schema!, new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        await using var pool = new ConnectionPool(url, null);
        var groups = new VoteGroups(pool, schema, new WriterRow(schema, Guid.NewGuid(), []), isLossless: null) { Scheduler = scheduler };
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => VoteAsync()));

        // Both votes share a group, and the first caller keeps its thread until the second has its answer.
        var busy = Occupy(scheduler);
        var first = VoteAsync();
        var second = VoteAsync();
        var goneOn = first.ContinueWith(
            _ => WaitFor(second), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        busy.SetResult();

        Assert.True(await goneOn);

        Task<bool> VoteAsync() => groups.CommitAsync(new CastVote(1, "bank/0", ++slot, Old: 0, New: 1, [1]), default);
    }

    private static bool WaitFor(Task<bool> vote) => vote.GetAwaiter().GetResult();

    private static TaskCompletionSource Occupy(TaskScheduler scheduler)
    {
        var end = new TaskCompletionSource();
        _ = Task.Factory.StartNew(() => end.Task.Wait(), CancellationToken.None, TaskCreationOptions.None, scheduler);
        return end;
    }
}
