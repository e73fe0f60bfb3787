using Azure.Data.Tables;
using Synod.Ledger;
using Synod.Storage.AzureTables;
using Synod.Storage.Contract;

namespace Synod.Storage.Tables.Tests;

/// <summary>What an auditor finds beside the votes: rows of an older index, and the newest checkpoint.</summary>
[Trait("Tier", "Thorough")]
public sealed class StoredCheckpointsTests : IAsyncLifetime
{
    private static readonly ShardKey Other = new(Sample.Shard.Ledger, Sample.Shard.Number + 1);

    private Azurite.EmulatedAccount _azurite = null!;

    private TableServiceClient Service => TableServices.Connect(_azurite.ConnectionString);

    private StoredCheckpoints Checkpoints => new(new AzureBackend().Connect(_azurite.ConnectionString));

    public async Task InitializeAsync() => _azurite = await Azurite.SharedAzurite.NewTablesAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [FactIf(Has.Azurite)]
    public async Task The_newest_checkpoint_of_each_shard_stays()
    {
        Assert.Equal(0ul, await Checkpoints.HeightAsync(Sample.Shard, default));
        Assert.Empty(await ReadAsync(Sample.Shard));

        await Checkpoints.KeepAsync(Sample.Shard, 7, "seven", default);
        await Checkpoints.KeepAsync(Sample.Shard, 9, "nine", default);
        await Checkpoints.KeepAsync(Sample.Shard, 8, "eight", default);
        await Checkpoints.KeepAsync(Other, 1, "one", default);

        Assert.Equal((9ul, 1ul), (await Checkpoints.HeightAsync(Sample.Shard, default), await Checkpoints.HeightAsync(Other, default)));
        Assert.Equal(["nine"], await ReadAsync(Sample.Shard));
    }

    [FactIf(Has.Azurite)]
    public async Task Rows_of_the_older_index_are_read_in_the_order_of_their_blocks_and_may_be_deleted()
    {
        const int Blocks = 1_200;
        var older = Service.GetTableClient("SynodIndex");
        await older.CreateAsync();
        var rows = Enumerable.Range(1, Blocks).Select(height => Row($"b!{height:D20}", ("Checkpoint", $"{height}")))
            .Append(Row("head", ("Height", (long)Blocks))).Append(Row($"e!{7:D20}", ("Height", 7L)));
        foreach (var chunk in rows.Chunk(100))
        {
            await older.SubmitTransactionAsync(chunk.Select(row => new TableTransactionAction(TableTransactionActionType.Add, row)));
        }

        await Checkpoints.KeepAsync(Sample.Shard, Blocks + 5, "newest", default);
        Assert.Equal(Enumerable.Range(1, Blocks).Select(height => $"{height}").Append("newest"), await ReadAsync(Sample.Shard));
        Assert.Empty(await ReadAsync(Other));
        Assert.Equal(Blocks + 5ul, await Checkpoints.HeightAsync(Sample.Shard, default));

        Assert.True(await Checkpoints.DeleteOlderAsync(default));
        Assert.Equal(["newest"], await ReadAsync(Sample.Shard));
        Assert.False(await Checkpoints.DeleteOlderAsync(default));
    }

    [FactIf(Has.Azurite)]
    public async Task An_older_index_that_has_the_newest_signature_of_a_shard_is_not_deleted()
    {
        var older = Service.GetTableClient("SynodIndex");
        await older.CreateAsync();
        foreach (var shard in new[] { Sample.Shard, Other })
        {
            await older.AddEntityAsync(new TableEntity($"{shard.Ledger}_{shard.Number}", "head") { ["Height"] = 3L });
        }

        await Checkpoints.KeepAsync(Sample.Shard, 3, "three", default);
        await Checkpoints.KeepAsync(Other, 2, "two", default);
        var refused = await Assert.ThrowsAsync<TableStoreException>(() => Checkpoints.DeleteOlderAsync(default).AsTask());
        Assert.Contains($"shard {Other} is only in the old index", refused.Message, StringComparison.Ordinal);

        await Checkpoints.DropAsync(Sample.Shard, default);
        Assert.Equal((0ul, 3ul), (await Checkpoints.HeightAsync(Sample.Shard, default), await Checkpoints.HeightAsync(Other, default)));

        await Checkpoints.KeepAsync(Other, 3, "three", default);
        Assert.True(await Checkpoints.DeleteOlderAsync(default));
    }

    private static TableEntity Row(string key, (string Name, object Value) property) =>
        new($"{Sample.Shard.Ledger}_{Sample.Shard.Number}", key) { [property.Name] = property.Value };

    private async Task<List<string>> ReadAsync(ShardKey shard)
    {
        var notes = new List<string>();
        await foreach (var note in Checkpoints.ReadAsync(shard, default))
        {
            notes.Add(note);
        }

        return notes;
    }
}
