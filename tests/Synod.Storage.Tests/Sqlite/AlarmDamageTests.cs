using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>Alarms, heads and notes in a file that a disk, a tool or version 1.5 has changed.</summary>
public sealed class AlarmDamageTests : IDisposable
{
    private const int PageBytes = 4096;

    private static readonly AcceptorIdentity Identity = new(new string('a', 32), 1, 1);
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly Alarm Due = new(Bank, new Slot(4), new Ballot(1, new ProposerId(7)), new Timestamp(9));
    private static readonly SleepingHead Head = new(Bank, 3, new Timestamp(5)) { Due = Due.Due, Hash = Hash256.Of("block"u8) };
    private static readonly ChangeRow Change = new(new Timestamp(6), Head);
    private static readonly StoreNote Note = new("sweep", 1, "done");

    private readonly Scratch _scratch = new();

    private string Votes => _scratch["acceptor-1.db"];

    public void Dispose() => _scratch.Delete();

    [Theory]
    [InlineData("alarm", "alarm")]
    [InlineData("alarm_due", "alarm")]
    [InlineData("head", "head")]
    [InlineData("note", "note")]
    [InlineData("timer", "timer")]
    [InlineData("change", "change")]
    public async Task A_read_that_meets_a_damaged_page_recreates_its_table_and_drops_the_notes(string tree, string table)
    {
        await FillAsync(Votes);
        DamagePage(tree);
        await using var store = SqliteSlotStore.Open(Votes, Identity);

        // Each of the two reads uses only one of the alarms' trees.
        await store.Alarms.ReadAsync(Bank, default);
        Assert.Equal(table == "alarm" ? null : Due, (await store.Alarms.ReadDueAsync(Timestamp.Max, default)).SingleOrDefault());
        Assert.Equal(table == "head" ? null : Head, await store.Alarms.FindHeadAsync(Bank, default));
        Assert.Equal(table == "timer" ? null : Due, (await store.Alarms.ReadTimersAsync(Due.Key, default)).SingleOrDefault());
        Assert.Equal(table == "change" ? null : Change, (await store.Alarms.ReadChangesAsync(default, 9, default)).SingleOrDefault());
        Assert.Null(await store.Alarms.ReadNoteAsync("sweep", default));

        Assert.Contains($"the table '{table}' was damaged", Assert.Single(store.Alarms.TakeDamage()), StringComparison.Ordinal);
        Assert.NotNull(await store.ReadAsync(new ShardKey(Bank, 0), new Slot(1), default));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_leader_stores_its_alarm_although_the_table_is_damaged_or_gone(bool isGone)
    {
        await FillAsync(Votes);
        if (isGone)
        {
            Scratch.Sql(Votes, "DROP TABLE alarm");
        }
        else
        {
            DamagePage("alarm");
        }

        await using var store = SqliteSlotStore.Open(Votes, Identity);
        await store.Alarms.SetAsync(Due, default);

        Assert.Equal([Due], await store.Alarms.ReadAsync(Bank, default));
        Assert.Null(await store.Alarms.ReadNoteAsync("sweep", default));
    }

    [Fact]
    public async Task A_node_opens_a_file_whose_notes_are_damaged()
    {
        await FillAsync(Votes);
        DamagePage("note");
        await using var store = SqliteSlotStore.Open(Votes, Identity);

        store.DeleteSweepNotes();

        Assert.Equal(0, Scratch.Scalar<long>(Votes, "SELECT count(*) FROM note"));
    }

    [Theory]
    [InlineData("alarm VALUES ('Bad!', 1, 1, '00000000000000000000000000000007', 0)")]
    [InlineData("alarm VALUES ('a', 1, 1, '7', 0)")]
    [InlineData("alarm VALUES ('a', -1, 1, '00000000000000000000000000000007', 0)")]
    [InlineData("alarm VALUES ('a', 1, 1, '00000000000000000000000000000007', -1)")]
    [InlineData("head (ledger, height, time) VALUES ('Bad!', 1, 1)")]
    [InlineData("head (ledger, height, time) VALUES ('a', 1, 1 << 62)")]
    [InlineData("head VALUES ('a', 1, 1, 1, 1, 'no hash')")]
    [InlineData("timer VALUES ('a', 1, 1, '7', 1)")]
    [InlineData("change VALUES (1, 'Bad!', 1, 1, 1, NULL)")]
    public async Task A_damaged_row_is_skipped_and_named_until_it_is_mended(string row)
    {
        await FillAsync(Votes);
        await FillAsync(_scratch["other.db"]);
        Scratch.Sql(Votes, $"INSERT INTO {row}");
        await using var store = SqliteSlotStore.Open(Votes, Identity);
        await using var other = SqliteSlotStore.Open(_scratch["other.db"], Identity);

        Assert.Equal([Due], await store.Alarms.ReadDueAsync(Timestamp.Max, default));
        Assert.Equal([Head], await store.Alarms.ReadHeadsAsync(null, 1, default));
        Assert.Equal([Due], await store.Alarms.ReadDueTimersAsync(default, Timestamp.Max, 1, default));
        Assert.Equal([Change], await store.Alarms.ReadChangesAsync(default, 1, default));
        Assert.Matches("a row of '(a|Bad!)' in the table", Assert.Single(store.Alarms.TakeDamage()));
        Assert.NotEqual(0, store.Alarms.CountDamage());

        Assert.Equal(1, SqliteSlotStore.MendAlarms([store, other]));
        Assert.Null(await other.Alarms.ReadNoteAsync("sweep", default));
        Assert.Equal(0, SqliteSlotStore.MendAlarms([store, other]));
    }

    [Fact]
    public async Task Heads_that_version_1_5_wrote_or_raised_have_no_due_time()
    {
        await FillAsync(Votes);
        Scratch.Sql(Votes, """
            ALTER TABLE head DROP COLUMN due; ALTER TABLE head DROP COLUMN due_height; ALTER TABLE head DROP COLUMN hash;
            DROP TABLE timer; DROP TABLE change
            """);
        await using var store = SqliteSlotStore.Open(Votes, Identity);
        Assert.Equal(Head with { Due = default, Hash = null }, await store.Alarms.FindHeadAsync(Bank, default));
        Assert.Empty(await store.Alarms.ReadDueTimersAsync(default, Timestamp.Max, 1, default));
        Assert.Equal(0, SqliteSlotStore.MendAlarms([store]));

        await store.Alarms.RaiseHeadAsync(Head, default);
        Assert.Equal(Head, await store.Alarms.FindHeadAsync(Bank, default));

        Scratch.Sql(Votes, """
            INSERT INTO head (ledger, height, time) VALUES ('bank', 4, 5)
            ON CONFLICT (ledger) DO UPDATE SET height = excluded.height, time = excluded.time WHERE excluded.height > height
            """);
        Assert.Equal(Head with { Height = 4, Due = default, Hash = null }, await store.Alarms.FindHeadAsync(Bank, default));
        Assert.Equal(Note, await store.Alarms.ReadNoteAsync("sweep", default));
    }

    private static async Task FillAsync(string path)
    {
        SqliteSlotStore.Create(path, Identity);
        await using var store = SqliteSlotStore.Open(path, Identity);
        await store.WriteAsync(new ShardKey(Bank, 0), new Slot(1), new SlotState(Due.Ballot, null), SlotVersion.None, default);
        await store.Alarms.SetAsync(Due, default);
        await store.Alarms.RaiseHeadAsync(Head, default);
        await store.Alarms.SetTimerAsync(Due, default);
        await store.Alarms.AddChangeAsync(Change, default);
        await store.Alarms.WriteNoteAsync(Note, default);
    }

    private void DamagePage(string tree)
    {
        var page = Scratch.Scalar<long>(Votes, $"SELECT rootpage FROM sqlite_schema WHERE name = '{tree}'");
        using var file = File.OpenHandle(Votes, FileMode.Open, FileAccess.Write);
        RandomAccess.Write(file, new byte[PageBytes], (page - 1) * PageBytes);
    }
}
