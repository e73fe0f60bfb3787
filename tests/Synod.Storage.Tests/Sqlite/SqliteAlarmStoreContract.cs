using Synod.Engine.Ports;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

public sealed class SqliteAlarmStoreContract : AlarmStoreContract
{
    private static readonly AcceptorIdentity Identity = new(new string('a', 32), 1, 1);

    private readonly Scratch _scratch = new();
    private readonly List<SqliteSlotStore> _stores = [];

    public override Task InitializeAsync()
    {
        SqliteSlotStore.Create(_scratch["acceptor-1.db"], Identity);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_node_deletes_the_notes_since_its_leaders_write_no_alarms()
    {
        var rows = await OpenAsync();
        _stores[0].DeleteSweepNotes();
        await rows.WriteNoteAsync(new StoreNote("sweep", 1, "done"), default);

        _stores[0].DeleteSweepNotes();

        Assert.Null(await rows.ReadNoteAsync("sweep", default));
    }

    protected override ValueTask<IAlarmStore> OpenInstanceAsync()
    {
        _stores.Add(SqliteSlotStore.Open(_scratch["acceptor-1.db"], Identity));
        return new(_stores[^1].Alarms);
    }

    protected override async Task RemoveDataAsync()
    {
        await Task.WhenAll(_stores.Select(store => store.DisposeAsync().AsTask()));
        _scratch.Delete();
    }
}
