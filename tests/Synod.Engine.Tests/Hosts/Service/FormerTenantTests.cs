using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>A start does no work for ledgers that were sealed or purged long ago, and misses none that is left.</summary>
public sealed class FormerTenantTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly TimeSpan Asleep = TimeSpan.FromSeconds(15);
    private static readonly LedgerName Sealed = LedgerName.Parse("sealed");
    private static readonly LedgerName Purged = LedgerName.Parse("purged");

    private readonly Checkpoints _checkpoints = new();
    private readonly List<LedgerName> _droppedFromIndex = [];
    private readonly Machine _machine = new(acceptors: 3)
    {
        Clock = Simulated.Time,
        KeepsAlarms = true,
        Options = new() { DeletionGrace = TimeSpan.Zero, SleepAfter = TimeSpan.FromSeconds(10) },
    };

    public Task InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Fact]
    public async Task A_start_wakes_no_sealed_ledger_and_drops_no_purged_one()
    {
        await LeaveAsync(await StartWithTenantsAsync());
        var written = new List<LedgerName>();
        _machine.Stores[0].BeforeWrite = (shard, _, _) =>
        {
            written.Add(shard.Ledger);
            return Task.CompletedTask;
        };

        var server = await RestartAsync();

        Assert.DoesNotContain(Sealed, written);
        Assert.Equal((0, 0), (_droppedFromIndex.Count, _checkpoints.Dropped.Count));
        var listed = await server.RunAsync(new SearchLedgers(new(9, States: [LedgerState.Sealed])), default);
        Assert.Equal([Sealed], listed.Select(one => one.Name));
        Assert.Equal(2, server.Shards.First().Census.Count);
        Assert.Empty(server.Troubles);
    }

    [Fact]
    public async Task An_index_that_has_missed_a_tombstone_drops_its_ledger_however_late()
    {
        var server = await StartWithTenantsAsync();
        var stopped = _machine.Index;
        await _machine.CrashAsync();
        _machine.Index = new FaultyShardIndex();
        await LeaveAsync(await _machine.StartAsync());
        await _machine.CrashAsync();
        await Simulated.AdvanceAsync(TimeSpan.FromDays(3));
        await RestartAsync();
        _machine.Index = stopped;
        Assert.NotEqual(0UL, await stopped.HeightAsync(new ShardKey(Purged, 0), default));

        server = await RestartAsync();

        Assert.Equal([Purged], _droppedFromIndex);
        Assert.Empty(_checkpoints.Dropped);
        Assert.Empty(server.Troubles);
    }

    [Fact]
    public async Task A_drop_is_repeated_once_after_a_day()
    {
        await LeaveAsync(await StartWithTenantsAsync());
        var repeats = new List<int>();

        // The first mark is that of the first seal, and the tombstone is under the next one.
        for (var day = 0; day < 4; day++)
        {
            await _machine.CrashAsync();
            await Simulated.AdvanceAsync(TimeSpan.FromHours(day == 0 ? 23 : 25));
            await RestartAsync();
            repeats.Add(_checkpoints.Dropped.Count);
        }

        Assert.Equal((0, 1, 0), (repeats[0], repeats.Sum(), repeats[^1]));
    }

    [Fact]
    public async Task A_drop_that_has_failed_is_completed_after_a_restart_although_later_steps_were_done()
    {
        var server = await StartWithTenantsAsync();
        _checkpoints.IsAway = true;
        await LeaveAsync(server);
        Assert.Contains("'purged' is stalled", Assert.Single(server.Troubles).Text, StringComparison.Ordinal);
        await _machine.CrashAsync();
        _checkpoints.IsAway = false;

        server = await RestartAsync();

        Assert.Equal([Purged], _checkpoints.Dropped);
        Assert.Equal(LedgerState.Purged, (await server.Deletions.FindAsync(Purged, default)).Deletion.State);
    }

    [Fact]
    public async Task A_purge_that_waits_for_an_acceptor_goes_on_after_a_restart()
    {
        var server = await StartWithTenantsAsync();
        _machine.Stores[2].BeforeWrite = (_, _, _) => throw new StoreException("It is away.");
        await LeaveAsync(server);
        await _machine.CrashAsync();
        _machine.Stores[2].BeforeWrite = (_, _, _) => Task.CompletedTask;

        server = await RestartAsync();

        Assert.Equal(LedgerState.Purged, (await server.Deletions.FindAsync(Purged, default)).Deletion.State);
    }

    [Fact]
    public async Task The_note_of_another_timeline_covers_nothing()
    {
        await LeaveAsync(await StartWithTenantsAsync());
        _machine.Origin = new Proofs.Timeline(7).PrefixOf(_machine.Origin);

        await RestartAsync();

        Assert.Equal([Purged], _checkpoints.Dropped);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_note_of_another_store_or_of_a_longer_directory_covers_nothing(bool isOfAnotherStore)
    {
        await LeaveAsync(await StartWithTenantsAsync());
        await _machine.CrashAsync();
        var rows = new StoreAlarms(StoreAcceptors.Fixed(_machine.Stores), StoreAlarms.ListTimeout, Simulated.Time);
        var note = (await rows.ReadNoteAsync<DeletionNote>(DeletionNote.Name, default))!;
        await rows.WriteNoteAsync(DeletionNote.Name, isOfAnotherStore ? note with { Store = "f" } : note with { Done = 1_000 }, default);

        await RestartAsync();

        Assert.Equal([Purged], _checkpoints.Dropped);
    }

    private static async Task LeaveAsync(LocalLedgers server)
    {
        await server.Deletions.DeleteAsync(Purged, default);
        await server.Deletions.PurgeAsync(Purged, default);
        await server.Deletions.DeleteAsync(Sealed, default);
        await Simulated.AdvanceAsync(Asleep);
    }

    private async Task<LocalLedgers> StartWithTenantsAsync()
    {
        _machine.Checkpoints = _checkpoints;
        _machine.Index.OnDrop = shard => _droppedFromIndex.Add(shard.Ledger);
        var server = await _machine.StartWithBankAsync();
        await server.CreateLedgerAsync(Purged, 1, default);
        await server.CreateLedgerAsync(Sealed, 1, default);
        await Simulated.RunUntilIdleAsync();
        return server;
    }

    /// <summary>Starts another server, and counts the drops from there on.</summary>
    private async Task<LocalLedgers> RestartAsync()
    {
        await _machine.CrashAsync();
        _droppedFromIndex.Clear();
        _checkpoints.Dropped.Clear();
        var server = await _machine.StartAsync();
        await Simulated.AdvanceAsync(Asleep);
        return server;
    }

    private sealed class Checkpoints : ICheckpointLog
    {
        public List<LedgerName> Dropped { get; } = [];

        public bool IsAway { get; set; }

        public ValueTask KeepAsync(ShardKey shard, ulong height, string note, CancellationToken cancellationToken) => default;

        public ValueTask<StoredCheckpoint?> FindAsync(ShardKey shard, CancellationToken cancellationToken) => default;

        public ValueTask DeleteAsync(ShardKey shard, StoredCheckpoint read, CancellationToken cancellationToken) => default;

        public ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
        {
            if (IsAway)
            {
                throw new StoreException("The table is away.");
            }

            Dropped.Add(shard.Ledger);
            return default;
        }
    }
}
