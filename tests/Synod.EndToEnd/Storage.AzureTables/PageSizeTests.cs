using Microsoft.Extensions.Time.Testing;
using Synod.Storage.Tables;

namespace Synod.Storage.AzureTables.Tests;

/// <summary>Queries of a service that delivers a number of rows a second.</summary>
public sealed class PageSizeTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<int> _asked = [];
    private readonly PageSize _pages;

    public PageSizeTests() => _pages = new(_time);

    [Fact]
    public async Task A_time_out_halves_the_range_and_quick_pages_double_it_again()
    {
        Assert.Equal(64, await ReadAsync(256, rowsPerSecond: 20));
        Assert.Equal(64, await ReadAsync(256, rowsPerSecond: 20));
        for (var i = 0; i < 3; i++)
        {
            await ReadAsync(256, rowsPerSecond: 1_000);
        }

        Assert.Equal([256, 128, 64, 64, 64, 128, 256], _asked);
    }

    [Fact]
    public async Task A_single_row_takes_as_long_as_the_client_lets_it()
    {
        Assert.Equal(1, await ReadAsync(4, rowsPerSecond: 0.1));
        Assert.Equal([4, 2, 1], _asked);
    }

    [Fact]
    public async Task A_caller_that_gives_up_is_not_asked_for_again()
    {
        await Assert.ThrowsAsync<OperationCanceledException>(() => ReadAsync(256, 1_000, new CancellationToken(canceled: true)));
        Assert.Equal(256, await ReadAsync(256, rowsPerSecond: 1_000));
        Assert.Equal([256, 256], _asked);
    }

    private async Task<int> ReadAsync(int limit, double rowsPerSecond, CancellationToken cancellationToken = default)
    {
        return (await _pages.ReadAsync(limit, Query, cancellationToken)).Count;

        ValueTask<IReadOnlyList<TableRow>> Query(int rows, CancellationToken token)
        {
            _asked.Add(rows);
            _time.Advance(TimeSpan.FromSeconds(rows / rowsPerSecond));
            token.ThrowIfCancellationRequested();
            return new(new TableRow[rows]);
        }
    }
}
