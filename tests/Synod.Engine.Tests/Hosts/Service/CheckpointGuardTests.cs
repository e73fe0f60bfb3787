using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A server starts without an index, on votes that end one block before the stored checkpoint.</summary>
public sealed class CheckpointGuardTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly LedgerName Other = LedgerName.Parse("other");

    private readonly Machine _original = new();
    private readonly Machine _shorter = new();
    private readonly Checkpoints _checkpoints = new();

    public async Task InitializeAsync()
    {
        _original.Checkpoints = _checkpoints;
        var server = await _original.StartWithBankAsync();
        await server.CreateLedgerAsync(Other, 1, default);
        await server.SubmitOneAsync(Pay("rent", "world", "a", 700));
        await server.DrainAsync();

        _shorter.Checkpoints = _checkpoints;
        _shorter.Signer.Dispose();
        _shorter.Signer = _original.Signer;
        foreach (var (shard, stored) in _checkpoints.Rows)
        {
            var kept = (int)stored.Height - (shard == BankShard ? 1 : 0);
            foreach (var (i, vote) in (await _original.Stores[0].ReadRangeAsync(shard, new Slot(1), kept, default)).Index())
            {
                await _shorter.Stores[0].WriteAsync(shard, new Slot((ulong)i + 1), vote.State, SlotVersion.None, default);
            }
        }
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await _shorter.DisposeAsync();
        await _original.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_higher_checkpoint_halts_only_its_ledger_and_stays(bool failsAtFirst)
    {
        _checkpoints.FailsOnceFor = failsAtFirst ? BankShard : null;
        var signed = _checkpoints.Rows[BankShard];

        var starting = _shorter.StartAsync();
        await _shorter.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(1), () => starting.IsCompleted);
        var server = await starting;

        var halt = Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("other", "world", "a", 5))).Why;
        Assert.Contains($"of bank/0 signs block {signed.Height}", halt.Message, StringComparison.Ordinal);
        Assert.IsType<CommandResult.Done>(Assert.Single(await server.SubmitAsync(Other, [Open("x", Overdraft.None)], default)));
        await server.DrainAsync();
        Assert.Equal(signed, _checkpoints.Rows[BankShard]);
    }

    [Theory]
    [InlineData("another timeline")]
    [InlineData("a bad signature")]
    [InlineData("no note")]
    public async Task Any_other_leftover_is_replaced(string kind)
    {
        var note = _checkpoints.Rows[BankShard].Note;
        if (kind == "another timeline")
        {
            _shorter.Origin = new Proofs.Timeline(7).PrefixOf(_original.Origin);
        }
        else
        {
            note = kind == "no note" ? "?" : note.Replace("\nblock ", "\nblock 9", StringComparison.Ordinal);
        }

        _checkpoints.Rows[BankShard] = new StoredCheckpoint(99, note);

        var server = await _shorter.StartAsync();

        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("other", "world", "a", 5)));
        await server.DrainAsync();
        Assert.Equal(server.Shards.Single(shard => shard.Key == BankShard).Status.Height, _checkpoints.Rows[BankShard].Height);
    }

    [Fact]
    public async Task Checkpoints_that_cannot_be_read_halt_no_ledger()
    {
        _checkpoints.IsAway = true;

        var server = await _original.StartAsync();

        Assert.Equal("700", await server.BalanceAsync("a"));
    }

    private sealed class Checkpoints : ICheckpointLog
    {
        public ConcurrentDictionary<ShardKey, StoredCheckpoint> Rows { get; } = [];

        public bool IsAway { get; set; }

        public ShardKey? FailsOnceFor { get; set; }

        public ValueTask KeepAsync(ShardKey shard, ulong height, string note, CancellationToken cancellationToken)
        {
            if (height > (Rows.GetValueOrDefault(shard)?.Height ?? 0))
            {
                Rows[shard] = new StoredCheckpoint(height, note);
            }

            return default;
        }

        public ValueTask<StoredCheckpoint?> FindAsync(ShardKey shard, CancellationToken cancellationToken)
        {
            if (FailsOnceFor == shard)
            {
                FailsOnceFor = null;
                throw new StoreException("Busy.");
            }

            return IsAway ? throw new StoreException("Away.") : new(Rows.GetValueOrDefault(shard));
        }

        public ValueTask DeleteAsync(ShardKey shard, StoredCheckpoint read, CancellationToken cancellationToken)
        {
            Rows.TryRemove(KeyValuePair.Create(shard, read));
            return default;
        }

        public ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
