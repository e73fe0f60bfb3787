using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>An application's own memory fills the heap for a while, and the ledger "bank" runs out of memory.</summary>
[SuppressMessage("Usage", "CA2201", Justification = "It stands for the runtime's own exception.")]
public sealed class OutOfMemoryTests
{
    private static readonly LedgerName Other = LedgerName.Parse("other");
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // While the heap is full, measurements say so, and each commit of this shard fails.
    private bool _isFull;
    private ShardKey _failing = BankShard;
    private int _failedCommits;

    private ShardOptions Options => new() { HasMoreLiveBytes = _ => _isFull, CommitToState = Commit };

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_ledger_takes_payments_within_a_minute_of_the_memory_and_has_each_payment_once(int shards)
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync(shards);
        _failing = new ShardKey(Bank, new ShardLayout(shards).ShardOf(AccountId.Parse("world")));
        await server.SubmitOneAsync(Pay("acknowledged", "world", "a", 1));

        _isFull = true;
        Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("in-doubt", "world", "a", 10)));
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(4));
        Assert.Equal(1, _failedCommits);

        _isFull = false;
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("acknowledged", "world", "a", 1))).IsRepeat);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("in-doubt", "world", "a", 10)));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("later", "world", "a", 100)));
        Assert.Equal("111", await server.BalanceAsync("a"));
        Assert.Empty(server.Warnings);
    }

    [Fact]
    public async Task A_lookup_in_all_shards_reopens_the_one_whose_index_has_run_out_of_memory()
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync(4);
        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        await Simulated.RunUntilIdleAsync();
        var closed = new List<ShardKey>();
        machine.Index.OnClose = key =>
        {
            closed.Add(key);
            return Task.CompletedTask;
        };

        machine.Index.Torn = BankShard;
        await Record.ExceptionAsync(async () => await server.SubmitOneAsync(Pay("second", "world", "a", 10)));
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal([BankShard], closed);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("second", "world", "a", 10)));
        Assert.Equal("11", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task Meanwhile_it_refuses_callers_has_freed_its_state_and_is_named_and_the_process_stays_ready()
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var closed = new List<ShardKey>();
        machine.Index.OnClose = key =>
        {
            closed.Add(key);
            return Task.CompletedTask;
        };
        var server = await machine.StartWithBankAsync();
        var shard = server.Shards.Single(one => one.Key == BankShard);
        var before = (shard.Status.Height, server.StateMemory.Share);

        await FillAsync(server);

        var refused = Assert.IsType<CommandResult.Failed>(await server.SubmitOneAsync(Pay("refused", "world", "a", 1)));
        Assert.Equal(UnavailableReason.Starting, Assert.IsType<UnavailableException>(refused.Why).Reason);
        await Assert.ThrowsAsync<UnavailableException>(() => server.BalanceAsync("a", ReadConsistency.Local));
        Assert.Matches("^bank/0 does not answer.*'bank' ran out of memory", Assert.Single(server.Warnings));
        Assert.Null(await server.CheckAsync(default));
        Assert.Equal((1.0, 0.0), (Measure(shard, "synod.shard.out_of_memory"), Measure(shard, "synod.shard.stopped")));
        Assert.Equal([BankShard], closed);
        Assert.Equal((before.Height, 0), (shard.Status.Height, shard.Read(state => state.AccountCount)));
        Assert.True(server.StateMemory.Share < before.Share);

        await EmptyAsync();
        Assert.Equal("10", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task An_append_that_fails_in_the_background_is_not_repeated_on_the_same_index()
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync();
        await Simulated.RunUntilIdleAsync();
        var calls = new List<string>();
        machine.Index.OnClose = _ => Note("close");
        machine.Index.BeforeAppend = () => calls.Count == 0 ? Note("failed append", new OutOfMemoryException()) : Note("append");

        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        await Simulated.AdvanceAsync(2 * Second);

        Assert.Equal(["failed append", "close", "append"], calls);
        Assert.True(Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("first", "world", "a", 1))).IsRepeat);

        Task Note(string call, Exception? failure = null)
        {
            calls.Add(call);
            return failure is null ? Task.CompletedTask : Task.FromException(failure);
        }
    }

    [Fact]
    public async Task A_read_that_began_before_the_shortage_fails_and_does_not_see_an_empty_ledger()
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        await Simulated.RunUntilIdleAsync();
        var slow = new TaskCompletionSource();
        machine.Index.BeforeFind = ids => ids.Contains(TransactionId.Parse("first")) ? slow.Task : Task.CompletedTask;
        var reading = server.Shards.Last()
            .RunAsync(new FindShardTransaction(TransactionId.Parse("first"), ReadConsistency.Local), default).AsTask();

        await FillAsync(server);
        slow.SetResult();

        await Assert.ThrowsAsync<UnavailableException>(() => reading);
        await EmptyAsync();
        Assert.Equal("11", await server.BalanceAsync("a"));
    }

    [Fact]
    public async Task The_list_of_ledgers_opens_again_and_open_ledgers_go_on_meanwhile()
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync();
        _failing = ShardKey.Directory;

        _isFull = true;
        Assert.IsType<CommandResult.Failed>((await server.CreateLedgerAsync(Other, 1, default)).Result);
        await Simulated.AdvanceAsync(10 * Second);

        Assert.Equal(1, server.Shards.First().Census.Count);
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay("meanwhile", "world", "a", 1)));
        await EmptyAsync();
        Assert.IsType<CommandResult.Done>((await server.CreateLedgerAsync(Other, 1, default)).Result);
    }

    [Fact]
    public async Task A_ledger_that_cannot_fit_is_tried_less_and_less_often()
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync();

        await FillAsync(server);
        await Simulated.AdvanceAsync(TimeSpan.FromHours(3));

        // After 5, 10, 20, 40 and 60 minutes.
        Assert.Equal(1 + 5, _failedCommits);
        Assert.Contains("'bank' does not fit", Assert.Single(server.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_shortage_a_load_stops_itself_before_the_heap_is_full()
    {
        var memory = new StateMemory(new ShardOptions { Heap = 64 << 20, HasMoreLiveBytes = _ => true }, NullLogger.Instance);
        var loading = new CountedState(memory, BankShard);
        loading.Count(new StateSize(8 << 20, 0, 0, 0));
        loading.RequireHeap();

        memory.NoteShortage();

        Assert.Throws<InsufficientMemoryException>(loading.RequireHeap);
    }

    [Fact]
    public async Task A_drain_does_not_wait_for_the_memory()
    {
        await using var machine = new Machine { Options = Options };
        var server = await machine.StartWithBankAsync();
        await FillAsync(server);

        await server.DrainAsync();

        _isFull = false;
        Assert.Equal("10", await (await machine.StartAsync()).BalanceAsync("a"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_does_not_take_its_ledger_back_from_a_newer_process(bool hasNewerPaid)
    {
        await using var machine = new Machine { Options = Options, Clock = Simulated.Time };
        var older = await machine.StartWithBankAsync();
        await FillAsync(older);
        machine.Options = new ShardOptions { SnapshotEveryEntries = 1 };
        var newer = await machine.StartAsync();
        if (hasNewerPaid)
        {
            await newer.SubmitOneAsync(Pay("of-newer", "world", "b", 1));
        }

        await EmptyAsync();

        Assert.Equal(UnavailableReason.Fenced, older.Shards.Last().Unavailable?.Reason);
        Assert.IsType<CommandResult.Done>(await newer.SubmitOneAsync(Pay("later", "world", "b", 1)));
    }

    [Fact]
    public async Task A_broken_invariant_stops_the_shard_permanently_and_is_named()
    {
        var isBroken = false;
        await using var machine = new Machine { Clock = Simulated.Time };
        machine.Options = new ShardOptions
        {
            CommitToState = (state, draft) =>
            {
                Invariant.Require(!isBroken, "Totals add up.");
                state.Commit(draft);
            },
        };
        var server = await machine.StartWithBankAsync();
        await server.CreateLedgerAsync(Other, 1, default);
        var shard = server.Shards.Single(one => one.Key == BankShard);

        isBroken = true;
        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        isBroken = false;
        await Simulated.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.IsType<UnreachableException>(shard.Unavailable?.InnerException);
        Assert.Matches("^bank/0 has stopped.*Totals add up", Assert.Single(server.Warnings));
        Assert.Equal((0.0, 1.0), (Measure(shard, "synod.shard.out_of_memory"), Measure(shard, "synod.shard.stopped")));
        Assert.Null(await server.CheckWholeAsync(default));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_read_replica_drops_its_copy_and_follows_again_without_accusing_its_source(int shards)
    {
        await using var machine = new Machine { Clock = Simulated.Time };
        var server = await machine.StartWithBankAsync(shards);
        _failing = new ShardKey(Bank, new ShardLayout(shards).ShardOf(AccountId.Parse("a")));
        using var stop = new CancellationTokenSource();
        using var signer = new TestSigner();
        var notes = new FollowerNotes();
        var ports = new ReplicaPorts(
            [new LyingSourceTests.Source(server, server, block => block)], new FaultySlotStore(), new MemoryShardIndex(), notes, signer,
            new SeededEntropy(1), Simulated.Time);
        var trusted = VerifierKey.For("test.example/synod/0", machine.Signer.PublicKey);
        var replica = new ReadReplica(ports, [trusted], Options, NullLoggerFactory.Instance);
        await replica.LoadAsync();
        var running = replica.RunAsync(stop.Token);
        await Simulated.AdvanceAsync(Second);

        _isFull = true;
        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(2));

        await Assert.ThrowsAsync<UnavailableException>(() => replica.BalanceAsync("a", ReadConsistency.Local));
        Assert.Contains("'bank' ran out of memory", Assert.Single(replica.Warnings), StringComparison.Ordinal);
        await server.SubmitOneAsync(Pay("second", "world", "a", 10));
        await EmptyAsync();
        Assert.Equal("11", await replica.BalanceAsync("a", ReadConsistency.Local));
        Assert.Empty(replica.Warnings);
        stop.Cancel();
        await running;
    }

    private static double Measure(Shard shard, string name)
    {
        var thread = Environment.CurrentManagedThreadId;
        double? measured = null;
        using var listener = new MeterListener();
        listener.Start();

        // Other tests have gauges of the same name, each on a thread of its own.
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == name && Environment.CurrentManagedThreadId == thread)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => measured = value);
        using var gauges = new ShardGauges(() => [shard], () => []);
        listener.RecordObservableInstruments();
        return Assert.NotNull(measured);
    }

    // The payment is chosen before its commit fails.
    private async Task FillAsync(LocalLedgers server)
    {
        _isFull = true;
        var result = await server.SubmitOneAsync(Pay("in-doubt", "world", "a", 10));
        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(result).Why);
        await Simulated.RunUntilIdleAsync();
    }

    private Task EmptyAsync()
    {
        _isFull = false;
        return Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));
    }

    private void Commit(ShardState state, BlockDraft draft)
    {
        if (_isFull && state.Key == _failing)
        {
            _failedCommits++;
            throw new OutOfMemoryException();
        }

        state.Commit(draft);
    }
}
