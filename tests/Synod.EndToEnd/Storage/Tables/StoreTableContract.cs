using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>The contract of every <see cref="IStoreTable"/>.</summary>
public abstract class StoreTableContract
{
    /// <summary>A table that does not exist yet.</summary>
    protected abstract IStoreTable Table { get; }

    [ContractFact]
    public async Task A_missing_table_is_not_an_empty_one()
    {
        await Assert.ThrowsAsync<MissingTableException>(() => Table.GetAsync("p", "r", default).AsTask());
        await Assert.ThrowsAsync<MissingTableException>(() => Table.ReadPartitionAsync("p", default).AsTask());
        await Assert.ThrowsAsync<MissingTableException>(() => Table.PutAsync(new("p", "r"), default).AsTask());
        await Assert.ThrowsAsync<MissingTableException>(() => Table.WriteAsync(new("p", "r"), null, default).AsTask());

        await Table.CreateIfMissingAsync(default);
        Assert.Null(await Table.GetAsync("p", "r", default));

        await Table.DropAsync(default);
        Assert.False(await Table.ExistsAsync(default));
    }

    [ContractFact]
    public async Task Values_keep_their_types()
    {
        var row = new TableRow("p", "r") { ["Number"] = 1L, ["Flag"] = true, ["Text"] = "1", ["Bytes"] = new byte[] { 0, 255 } };
        await Table.CreateIfMissingAsync(default);

        var version = await Table.WriteAsync(row, null, default);

        var read = (await Table.GetAsync("p", "r", default))!;
        Assert.Equal((version, 4), (read.Version, read.Values.Count));
        Assert.All(row.Values, value => Assert.Equal(value.Value, read[value.Key]));
        Assert.NotNull(read.WrittenAt);
    }

    [ContractFact]
    public async Task A_write_needs_the_current_version_and_replaces_all_values()
    {
        var next = new TableRow("p", "r") { ["New"] = 2L };
        await Table.CreateIfMissingAsync(default);
        var first = await Table.WriteAsync(new("p", "r") { ["Old"] = 1L }, null, default);

        Assert.Null(await Table.WriteAsync(next, null, default));
        var second = await Table.WriteAsync(next, first, default);
        Assert.Null(await Table.WriteAsync(next, first, default));
        Assert.Equal(["New"], (await Table.GetAsync("p", "r", default))!.Values.Keys);

        await Table.DeleteAsync(next, default);
        await Table.DeleteAsync(next, default);
        Assert.Null(await Table.WriteAsync(next, second, default));
    }

    [ContractFact]
    public async Task Ranges_are_ordinal_and_exclude_their_bounds()
    {
        await Table.CreateIfMissingAsync(default);
        foreach (var key in "c1 ba b_ bB b- a1".Split(' '))
        {
            await Table.PutAsync(new(key[..1], key[1..]), default);
        }

        Assert.Equal("b- bB b_ ba", await KeysAsync(KeyRange.In("b")));
        Assert.Equal("bB b_", await KeysAsync(KeyRange.In("b", after: "-", before: "a")));
        Assert.Equal("b- bB b_ ba", await KeysAsync(KeyRange.Partitions(after: "a", before: "c")));
        Assert.Equal("b_", await KeysAsync(KeyRange.Row("b", "_")));
        Assert.Equal("", await KeysAsync(KeyRange.In("it's")));
        Assert.Equal(["B", "_"], await Table.QueryAsync(KeyRange.In("b"), 2, row => row.RowKey == "-" ? null : row.RowKey, default));
        Assert.Equal("-", Assert.Single(await Table.FirstPageAsync(KeyRange.Partitions(after: "a"), 1, default)).RowKey);
    }

    private async Task<string> KeysAsync(KeyRange range) =>
        string.Join(' ', await Table.QueryAsync(range, 10, row => row.PartitionKey + row.RowKey, default));
}
