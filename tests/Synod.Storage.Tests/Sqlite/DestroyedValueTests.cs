using System.Text;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>An overwritten value can be destroyed: afterwards no file of the store contains it.</summary>
public sealed class DestroyedValueTests : IAsyncLifetime
{
    private const string Secret = "Ada Lovelace, St James's Square";
    private const int Slots = 40;

    private static readonly AcceptorIdentity Identity = new(new string('a', 32), 1, 1);
    private static readonly ValueOptions Values = new(MinBytes: 9_000, FileBytes: 100_000);

    private readonly Scratch _scratch = new();

    private string Path => _scratch["acceptor-1.db"];

    public Task InitializeAsync()
    {
        SqliteSlotStore.Create(Path, Identity);
        return Task.CompletedTask;
    }

    public Task DisposeAsync()
    {
        _scratch.Delete();
        return Task.CompletedTask;
    }

    // In a page, in pages that overflow, and outside; replaced by a shorter value, one as long, and a longer one.
    [Theory]
    [InlineData(100, 60)]
    [InlineData(100, 100)]
    [InlineData(2_000, 1_900)]
    [InlineData(2_000, 8_000)]
    [InlineData(8_000, 7_900)]
    [InlineData(8_000, 20_000)]
    [InlineData(20_000, 19_900)]
    [InlineData(20_000, 8_000)]
    public async Task No_byte_of_a_replaced_value_is_left(int length, int newLength)
    {
        await using var store = Open();
        await WriteAllAsync(store, length);
        Assert.NotEmpty(FilesWithSecret());

        await ReplaceEveryOtherAsync(store, newLength);
        await store.DestroyReplacedAsync(default);

        Assert.Equal(Slots / 2, CountSecrets());
        await RequireAllAsync(store, length, newLength);
    }

    [Theory]
    [InlineData(300)]
    [InlineData(20_000)]
    public async Task Stubs_leave_no_value_and_are_not_in_the_index(int length)
    {
        await using var store = Open();
        await WriteAllAsync(store, length);
        foreach (var (i, found) in (await store.ReadRangeAsync(Sample.Shard, new Slot(1), Slots, default)).Index())
        {
            await store.WriteAsync(Sample.Shard, new Slot((ulong)i + 1), SlotStub.State, found.Version, default);
        }

        await store.DestroyReplacedAsync(default);

        Assert.Empty(FilesWithSecret());
        var indexed = Scratch.Scalar<string>(Path, "SELECT sql FROM sqlite_schema WHERE name = 'outside_slot'").Split("WHERE")[1];
        Assert.Equal(0, Scratch.Scalar<long>(Path, "SELECT count(*) FROM slot WHERE" + indexed));
    }

    [Fact]
    public async Task Values_left_by_earlier_processes_are_destroyed_too()
    {
        await using (var store = Open())
        {
            await WriteAllAsync(store, 20_000);
        }

        await using (var store = Open())
        {
            await ReplaceEveryOtherAsync(store, 20_000);
        }

        // A process that was killed between the value and its row.
        File.Copy(_scratch["acceptor-1/1.values"], _scratch["acceptor-1/99.values"]);
        await using var last = Open();
        await last.DestroyReplacedAsync(default);

        Assert.Equal(Slots / 2, CountSecrets());
        await RequireAllAsync(last, 20_000, 20_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_file_of_an_earlier_version_keeps_its_live_values_across_pages_of_rows(bool getsIndex)
    {
        Scratch.Sql(Path, "DROP INDEX outside_slot");
        Scratch.Sql(
            Path,
            "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 9980) INSERT INTO slot SELECT 'other', 0, i, 1, $record FROM n",
            ("$record", SlotRecord.Encode(Sample.Voted(1, 25))));
        await using var store = Open();
        await WriteAllAsync(store, 20_000);
        if (getsIndex)
        {
            store.IndexShortRecords();
        }

        await ReplaceEveryOtherAsync(store, 20_000);
        await store.DestroyReplacedAsync(default);

        Assert.Equal(getsIndex, HasIndex(Path));
        Assert.Equal(Slots / 2, CountSecrets());
        await RequireAllAsync(store, 20_000, 20_000);
    }

    [Fact]
    public async Task The_index_is_added_only_while_no_other_process_serves()
    {
        var votes = _scratch["data/acceptor-1.db"];
        await OpenAndCloseAsync();
        Scratch.Sql(votes, "DROP INDEX outside_slot");
        using (SiloLock.Take(_scratch["data"]))
        {
            await OpenAndCloseAsync();
            Assert.False(HasIndex(votes));
        }

        await OpenAndCloseAsync();
        Assert.True(HasIndex(votes));

        ValueTask OpenAndCloseAsync() => SqliteStoreDirectory.OpenOrCreate(_scratch["data"], 1, null, TimeProvider.System).DisposeAsync();
    }

    [Fact]
    public async Task An_acceptor_without_room_for_the_index_votes()
    {
        Scratch.Sql(Path, "DROP INDEX outside_slot; VACUUM");
        await using var store = SqliteSlotStore.Open(Path, Identity, SqliteSlotStore.Options with { MaxPageCount = 1 });

        store.IndexShortRecords();

        Assert.False(HasIndex(Path));
        Assert.True((await store.WriteAsync(Sample.Shard, new Slot(1), Told(1, 100), SlotVersion.None, default)).Written);
    }

    [Fact]
    public async Task Nothing_is_destroyed_that_another_process_may_still_name()
    {
        await using var store = Open();
        await using var other = Open();
        await WriteAllAsync(other, 20_000);

        var refusal = await Assert.ThrowsAsync<StoreException>(async () => await store.DestroyReplacedAsync(default));

        Assert.Contains("another process", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(Slots, CountSecrets());
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Others_read_and_write_meanwhile()
    {
        await using var store = Open();
        await WriteAllAsync(store, 20_000);
        using var end = new CancellationTokenSource();
        var reading = Task.Run(async () =>
        {
            while (!end.IsCancellationRequested)
            {
                Assert.Equal(Slots, (await store.ReadRangeAsync(Sample.Shard, new Slot(1), Slots, default)).Count);
            }
        });

        for (var round = 0; round < 10; round++)
        {
            var writing = ReplaceEveryOtherAsync(store, 20_000);
            await store.DestroyReplacedAsync(default);
            await writing;
        }

        await end.CancelAsync();
        await reading;
        await store.DestroyReplacedAsync(default);
        Assert.Equal(Slots / 2, CountSecrets());
        await RequireAllAsync(store, 20_000, 20_000);
    }

    private static bool HasIndex(string path) =>
        Scratch.Scalar<long>(path, "SELECT count(*) FROM sqlite_schema WHERE name = 'outside_slot'") == 1;

    private SqliteSlotStore Open() => SqliteSlotStore.Open(Path, Identity, SqliteSlotStore.Options, Values);

    private static async Task WriteAllAsync(SqliteSlotStore store, int length)
    {
        for (var slot = 1; slot <= Slots; slot++)
        {
            var write = await store.WriteAsync(Sample.Shard, new Slot((ulong)slot), Told(slot, length), SlotVersion.None, default);
            Assert.True(write.Written);
        }
    }

    private static async Task ReplaceEveryOtherAsync(SqliteSlotStore store, int length)
    {
        for (var slot = 1; slot <= Slots; slot += 2)
        {
            var found = await store.ReadAsync(Sample.Shard, new Slot((ulong)slot), default);
            var write = await store.WriteAsync(Sample.Shard, new Slot((ulong)slot), Sample.Voted(7, length), found!.Version, default);
            Assert.True(write.Written);
        }
    }

    private static async Task RequireAllAsync(SqliteSlotStore store, int length, int newLength)
    {
        for (var slot = 1; slot <= Slots; slot++)
        {
            var found = await store.ReadAsync(Sample.Shard, new Slot((ulong)slot), default);
            Assert.Equal(slot % 2 == 1 ? Sample.Voted(7, newLength) : Told(slot, length), found!.State);
        }
    }

    private static SlotState Told(int slot, int length)
    {
        // The secret is in the middle of the value, where a page or a chunk may end.
        var text = Encoding.ASCII.GetBytes(Secret);
        var value = new byte[length];
        Array.Fill(value, (byte)slot);
        text.CopyTo(value, (length - text.Length) / 2);
        var ballot = new Ballot(1, new ProposerId(1));
        return new SlotState(ballot, new Vote(ballot, value));
    }

    private IEnumerable<string> FilesWithSecret() => Directory.EnumerateFiles(_scratch.Root, "*", SearchOption.AllDirectories)
        .Where(path => CountIn(path) > 0);

    private int CountSecrets() => Directory.EnumerateFiles(_scratch.Root, "*", SearchOption.AllDirectories).Sum(CountIn);

    private static int CountIn(string path)
    {
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes.AsSpan().Count(Encoding.ASCII.GetBytes(Secret));
    }
}
