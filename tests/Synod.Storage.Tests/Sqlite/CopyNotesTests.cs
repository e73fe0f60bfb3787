using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>The note of a change of the acceptors.</summary>
public sealed class CopyNotesTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Delete();

    [Fact]
    public async Task It_counts_only_undamaged_and_for_its_own_change_and_origin()
    {
        await using var store = SqliteStoreDirectory.OpenOrCreate(_scratch.Root, 1, null, TimeProvider.System);
        var (notes, path) = (store.Mending().CopyNotes!, _scratch["copied.note"]);
        var settled = new Dictionary<ShardKey, ulong> { [Sample.Shard] = 123_456_789 };
        Assert.Empty(await notes.ReadAsync("one"));

        await notes.WriteAsync("one", settled);

        Assert.Equal(settled, await notes.ReadAsync("one"));
        Assert.Empty(await notes.ReadAsync("another"));
        Assert.Empty(await new CopyNotesFile(store.Index.Directory, "another.example").ReadAsync("one"));
        File.WriteAllText(path, File.ReadAllText(path).Replace("123456789", "923456789", StringComparison.Ordinal));
        Assert.Empty(await notes.ReadAsync("one"));
        notes.Delete();
        Assert.False(File.Exists(path));
    }
}
