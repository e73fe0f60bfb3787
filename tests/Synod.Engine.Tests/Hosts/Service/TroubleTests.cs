using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Ledger;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Work in the background that fails is in the status until it succeeds again.</summary>
public sealed class TroubleTests
{
    [Fact]
    public async Task Snapshots_that_fail_in_many_shards_are_one_warning()
    {
        await using var machine = new Machine { Options = new() { SnapshotEveryEntries = 1 } };
        machine.Index.BeforeSnapshot = (_, _) => throw new StoreException("The disk is full.");
        var server = await machine.StartWithBankAsync();
        await server.DrainAsync();

        var trouble = Assert.Single(server.Troubles);
        Assert.Equal(BackgroundWork.Snapshots, trouble.Work);
        Assert.EndsWith("The disk is full. (1 more of this kind.)", trouble.Text, StringComparison.Ordinal);
        Assert.Equal([trouble.Text], server.Warnings);
    }

    [Fact]
    public async Task A_checkpoint_that_is_not_kept_is_a_trouble_until_one_is()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var store = new FailingStore();
        var keeper = new CheckpointSaver(server.Shards.Single(shard => shard.Key == BankShard), store, machine.Time);

        await keeper.KeepAsync();
        Assert.Equal(BackgroundWork.Checkpoints, Assert.Single(server.Troubles).Work);
        Assert.Equal(["checkpoints"], FailingByTheGauge(server));
        store.Fails = false;
        await keeper.KeepAsync();
        Assert.Empty(FailingByTheGauge(server));
    }

    [Fact]
    public async Task Checkpoints_are_retried_after_an_unexpected_exception()
    {
        var store = new FailingStore { Failure = new InvalidOperationException("A bug.") };
        await using var machine = new Machine { Checkpoints = store };
        var server = await machine.StartWithBankAsync();

        await machine.Time.AdvanceUntilAsync(TimeSpan.FromMinutes(1), () => server.Troubles.Count > 0);
        Assert.Contains("cannot be saved with the votes. A bug.", Assert.Single(server.Warnings), StringComparison.Ordinal);
        store.Fails = false;
        await machine.Time.AdvanceUntilAsync(TimeSpan.FromMinutes(1), () => server.Troubles.Count == 0);
    }

    [Fact]
    public async Task Loops_that_have_failed_alike_are_one_trouble_until_all_are_told_to_stop()
    {
        using CancellationTokenSource first = new(), second = new();
        var background = new BackgroundTasks(NullLogger.Instance);

        // A cancellation that was not asked for is a failure too.
        await background.RunAsync(BackgroundWork.Holds, _ => throw new OperationCanceledException(), first.Token);
        await background.RunAsync(BackgroundWork.Holds, _ => throw new OperationCanceledException(), second.Token);

        Assert.Equal(BackgroundWork.Holds, Assert.Single(background.Troubles).Work);
        first.Cancel();
        Assert.Single(background.Troubles);
        second.Cancel();
        Assert.Empty(background.Troubles);
    }

    [Fact]
    public async Task An_outage_is_one_warning_and_a_bug_during_it_is_one_critical_line_with_its_stack()
    {
        var (log, bug) = (new LevelLog(), new InvalidOperationException("A bug."));
        var background = new BackgroundTasks(log);
        Exception?[] rounds = [new StoreException("Away."), new TimeoutException(), bug, new TimeoutException(), bug, null, bug];

        foreach (var failure in rounds)
        {
            await background.TryRoundAsync(BackgroundWork.Sleep, "Late.", () => failure is null ? Task.CompletedTask : throw failure);
            Assert.Equal(failure is null ? null : $"Late. {failure.Message}", background.Troubles.SingleOrDefault()?.Text);
        }

        Assert.Equal([(LogLevel.Warning, null), (LogLevel.Critical, bug), (LogLevel.Critical, bug)], log.Lines);
    }

    [Fact]
    public async Task A_bug_that_ends_the_rounds_of_a_node_is_logged_with_its_stack_and_leaves_its_votes_in_doubt()
    {
        var (log, own, entropy) = (new LevelLog(), new EmptyNode(1), new SeededEntropy(1));
        var node = new ClusterNode(await own.DescribeAsync(CancellationToken.None), own, own, entropy, Simulated.Time);
        await node.StartAsync(_ => { }, default);
        var repair = new VoteRepair(RepairPorts.Of(node, new MemoryCheckNotes(), entropy, Simulated.Time), () => [], log);
        using var stop = new CancellationTokenSource();
        var running = Task.WhenAll(node.RunAsync(stop.Token), repair.RunAsync(stop.Token));
        await Simulated.UntilAsync(() => repair.MissingVotes is []);

        own.NotesFailure = new InvalidOperationException("A bug.");
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(["Missing votes are not fetched any more, until a restart: A bug."], repair.MissingVotes);
        Assert.Equal(repair.MissingVotes, repair.Troubles.Select(trouble => trouble.Text));
        Assert.Equal([(LogLevel.Critical, own.NotesFailure)], log.Lines);
        stop.Cancel();
        await Assert.ThrowsAsync<InvalidOperationException>(() => running);
    }

    [Fact]
    public async Task A_refused_commit_is_a_trouble_and_no_later_part_passes_it()
    {
        await using var machine = new Machine { Options = Patient };
        var server = await machine.StartWithBankAsync(ShardedBank.Count);
        var (payer, payee) = (ShardedBank.On(0, 0).Value, ShardedBank.On(1, 0).Value);
        await server.SubmitAsync(Bank, [Open(payer, Overdraft.Unlimited), Open(payee, Overdraft.None)], default);
        var order = Pay("order", payer, payee, 10, default(PendingTerms));
        await server.SubmitOneAsync(order);
        var participant = server.Shards.Single(shard => shard.Key == new ShardKey(Bank, 1));
        await participant.SubmitAsync([new CloseBooks(new Timestamp(9), false), new CloseBooks(new Timestamp(9), true)], default, default);

        var early = new CapturePending(TransactionId.Parse("early"), order.Id, [new Amount(3)]) { EffectiveAt = new Timestamp(5) };
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(early));
        Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(new CapturePending(TransactionId.Parse("rest"), order.Id, null)));
        await machine.Time.AdvanceUntilAsync(Patient.HoldCheckPeriod, () => server.Troubles.Count > 0);

        Assert.StartsWith("bank/1 refuses its leg of 'order'", Assert.Single(server.Warnings), StringComparison.Ordinal);
        Assert.Equal(["holds"], FailingByTheGauge(server));
        Assert.Equal("0", await server.BalanceAsync(payee));
    }

    [Fact]
    public async Task Keys_that_cannot_be_reloaded_are_a_trouble_until_they_can()
    {
        using var stop = new CancellationTokenSource();
        var (access, store) = (new AccessControl(new SeededEntropy(1), Simulated.Time), new FailingStore { Fails = false });
        await access.OpenAsync(store, default);
        var refreshing = access.KeepRefreshingAsync(Simulated.Time, NullLogger.Instance, stop.Token);

        store.Fails = true;
        await Simulated.UntilAsync(() => access.Warning is not null);
        store.Fails = false;
        await Simulated.UntilAsync(() => access.Warning is null);

        stop.Cancel();
        await refreshing;
    }

    private static List<string?> FailingByTheGauge(LocalLedgers server)
    {
        var (failing, thread) = (new List<string?>(), Environment.CurrentManagedThreadId);
        using var listener = new MeterListener();
        listener.Start();

        // Only the gauge that this thread makes: other tests have theirs.
        listener.InstrumentPublished = (gauge, _) =>
        {
            if (Environment.CurrentManagedThreadId == thread)
            {
                listener.EnableMeasurementEvents(gauge);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) => failing.AddRange(value > 0 ? [$"{tags[0].Value}"] : []));
        using var gauge = new TroubleGauge(() => server.Troubles);
        listener.RecordObservableInstruments();
        return failing;
    }

    private sealed class FailingStore : ICheckpointLog, IAccessStore
    {
        public bool Fails { get; set; } = true;

        public Exception Failure { get; init; } = new StoreException("Away.");

        public TimeSpan Patience => TimeSpan.FromMilliseconds(1);

        public ValueTask KeepAsync(ShardKey shard, ulong height, string note, CancellationToken cancellationToken) =>
            Fails ? throw Failure : default;

        public ValueTask<StoredCheckpoint?> FindAsync(ShardKey shard, CancellationToken cancellationToken) => default;

        public ValueTask DeleteAsync(ShardKey shard, StoredCheckpoint read, CancellationToken cancellationToken) => default;

        public ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken) => default;

        public ValueTask<string?> ReadAsync(CancellationToken cancellationToken) => Fails ? throw Failure : default;

        public ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken) => new(false);
    }
}
