using Synod.Engine.Ports;
using Synod.Storage.AzureTables.Tests;

namespace Synod.Storage.Tables.Tests;

/// <summary>How the servers on the same tables know of each other.</summary>
[Collection(AzuriteTests.Name)]
[Trait("Tier", "Thorough")]
public sealed class TableProcessesTests(AzuriteTables azurite)
{
    [FactIf(Has.Azurite)]
    public async Task Each_process_has_a_higher_number_than_those_before_it_and_is_alive_until_it_ends()
    {
        var table = await azurite.NewTableAsync();
        var (first, second) = (Processes(table), Processes(table));
        Assert.Equal((1, 2), (await first.EnterAsync(default), await second.EnterAsync(default)));
        Assert.Equal(1, await first.EnterAsync(default));
        Assert.Equal([new StoreProcess(2, IsAlive: true)], await first.OthersAsync(default));

        await second.DisposeAsync();
        Assert.Equal([new StoreProcess(2, IsAlive: false)], await first.OthersAsync(default));
        await first.DisposeAsync();
    }

    [FactIf(Has.Azurite)]
    public async Task A_process_that_writes_its_row_no_more_is_gone_until_it_writes_again()
    {
        var table = await azurite.NewTableAsync();
        var (first, second) = (Processes(table, timeout: TimeSpan.Zero), Processes(table));
        await first.EnterAsync(default);
        await second.EnterAsync(default);
        while ((await first.OthersAsync(default)).Single().IsAlive)
        {
            // The service's clock may still show the time of the second one's row.
            await first.WriteAsync(hasEnded: false, default);
        }

        await second.WriteAsync(hasEnded: false, default);
        Assert.True((await first.OthersAsync(default)).Single().IsAlive);

        // A row that was deleted as stale comes back with its process's next write.
        await table.DeleteAsync(new("servers", $"{2:D20}"), default);
        Assert.Empty(await first.OthersAsync(default));
        await second.WriteAsync(hasEnded: false, default);
        Assert.Equal([new StoreProcess(2, IsAlive: true)], await first.OthersAsync(default));
    }

    [FactIf(Has.Azurite)]
    public async Task Processes_that_enter_together_have_different_numbers()
    {
        var table = await azurite.NewTableAsync();
        var numbers = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => Processes(table).EnterAsync(default).AsTask()));
        Assert.Equal([1, 2, 3, 4, 5], numbers.Order());
    }

    // They write their rows only when the test says so.
    private static TableProcesses Processes(IStoreTable table, TimeSpan? timeout = null) =>
        new(table) { Period = Timeout.InfiniteTimeSpan, LivenessTimeout = timeout ?? TimeSpan.FromHours(1) };
}
