using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A batch that needs two blocks is halved, and its second half is executed while the first is decided.</summary>
public sealed class DividedBatchTests : IAsyncDisposable
{
    // A block holds about 220 payments with this metadata.
    private const int Count = 240;
    private static readonly Metadata Note = Metadata.Of(("note", new string('x', 4_000)));

    private readonly Machine _machine = new()
    {
        Options = new ShardOptions { AcceptorTimeout = TimeSpan.FromHours(1), ManyCommands = Count },
    };

    // The second half spends the money that the first half brings.
    private readonly SubmitTransaction[] _payments =
    [
        .. Enumerable.Range(0, Count / 2).Select(i => Pay($"t{i:D3}", "world", "a", 1) with { Metadata = Note }),
        .. Enumerable.Range(0, Count / 2).Select(i => Pay($"u{i:D3}", "a", "world", 1) with { Metadata = Note }),
    ];

    [Fact]
    public async Task The_second_half_does_not_wait_for_the_disk()
    {
        var server = await _machine.StartWithBankAsync();
        var (results, disk) = await SubmitUntilFirstWriteAsync(server);
        _machine.Time.Advance(TimeSpan.FromSeconds(1));
        disk.SetResult();

        var places = (await results).Select(result => Assert.IsType<CommandResult.Done>(result).Place).ToArray();
        Assert.Equal([Count / 2, Count / 2], places.GroupBy(place => place.Height).Select(block => block.Count()));

        // A block's time is the start of its execution.
        Assert.True(places[^1].Timestamp < Timestamp.From(_machine.Time.GetUtcNow()));
    }

    [Fact]
    public async Task After_a_failed_write_each_payment_counts_once_and_in_order()
    {
        var server = await _machine.StartWithBankAsync();
        var (results, disk) = await SubmitUntilFirstWriteAsync(server);
        disk.SetException(new StoreException("the disk was full for a moment"));

        var indexes = (await results).Select(result => Assert.IsType<CommandResult.Done>(result).Place.Index).ToArray();
        Assert.Equal(indexes.Distinct().Order(), indexes);
        Assert.Equal("0", await server.BalanceAsync("a"));
    }

    [Theory]
    [InlineData(Count / 2)]
    [InlineData(Count - 1)]
    public async Task A_repeat_of_the_first_half_is_recognized_in_the_second(int position)
    {
        var server = await _machine.StartWithBankAsync();
        _payments[position] = _payments[0];
        var (results, disk) = await SubmitUntilFirstWriteAsync(server);
        disk.SetResult();

        var repeats = (await results).Select(result => Assert.IsType<CommandResult.Done>(result).IsRepeat);
        Assert.Equal(Enumerable.Range(0, Count).Select(i => i == position), repeats);
        Assert.Equal("1", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task An_atomic_batch_is_not_divided()
    {
        var server = await _machine.StartWithBankAsync();

        var results = await server.SubmitBatchAsync(Bank, BulkTransactions.ToBatch(_payments), atomic: true, preview: false, default);

        Assert.All(results, result => Assert.Equal(RefusalCode.TooLarge, Assert.IsType<CommandResult.Refused>(result).Why.Code));
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    private async Task<(Task<IReadOnlyList<CommandResult>>, TaskCompletionSource Disk)> SubmitUntilFirstWriteAsync(LocalLedgers server)
    {
        var disk = new TaskCompletionSource();
        _machine.Stores[0].BeforeWrite = (_, _, _) =>
        {
            _machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;
            return disk.Task;
        };
        var results = server.SubmitAsync(Bank, BulkTransactions.ToBatch(_payments), default).AsTask();
        await Simulated.RunUntilIdleAsync();
        Assert.False(results.IsCompleted);
        return (results, disk);
    }
}
