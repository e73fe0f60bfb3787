using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>A change of the acceptors goes on after a restart where its note says, but only if the new acceptor confirms that.</summary>
public sealed class ResumedChangeTests
{
    private const int Slots = CopyProgress.Interval + 300;

    private readonly Notes _notes = new();

    [Theory]
    [InlineData("nothing", CopyProgress.Interval + 1)]
    [InlineData("the new acceptor loses votes", 1)]
    [InlineData("the change is cancelled", 1)]
    public async Task A_restart_skips_only_settled_slots(string meanwhile, int expectedFirst)
    {
        await using var store = new ChangingStore(1);
        var ballot = new Ballot(0, new ProposerId(1));
        for (var slot = 1UL; slot <= Slots; slot++)
        {
            await store[1].WriteAsync(BankShard, new(slot), new(ballot, new(ballot, BitConverter.GetBytes(slot))), default, default);
        }

        store[2].BeforeWrite = (_, slot, _) => slot.Number == Slots ? throw new StoreException("It is away.") : Task.CompletedTask;
        await store.RequestChangeAsync([1], 1);
        await ChangeUntilAsync(store, () => store[2].Peek(BankShard, Slots - 1) is not null);
        store[2].BeforeWrite = (_, _, _) => Task.CompletedTask;
        if (meanwhile == "the new acceptor loses votes")
        {
            store[2].Forget(BankShard, new(100));
        }
        else if (meanwhile == "the change is cancelled")
        {
            await store.Open().CancelAsync(default);
            await store.RequestChangeAsync([1], 1);

            // As an erasure does.
            await store[3].WriteAsync(
                BankShard, new(CopyProgress.Interval), store[1].Peek(BankShard, CopyProgress.Interval)!, default, default);
        }

        var read = new List<int>();
        store[1].AfterRange = range =>
        {
            read.AddRange(range.Select(one => BitConverter.ToInt32(one.State.Vote!.Value.Span)));
            return Task.FromResult(range);
        };
        await ChangeUntilAsync(store, () => store.Plan.Stage == ChangeStage.None);

        var next = store[store.Plan.Acceptors[0].Number];
        Assert.Equal(expectedFirst, read.Min());
        Assert.All(
            Enumerable.Range(1, Slots), n => Assert.Equal(n, BitConverter.ToInt32(next.Peek(BankShard, (ulong)n)!.Vote!.Value.Span)));
        Assert.Null(_notes.Change);
    }

    [Fact]
    public async Task The_note_costs_at_most_a_line_for_each_slot_however_many_ledgers_there_are()
    {
        const int Ledgers = 3 * CopyProgress.Interval;
        var progress = await CopyProgress.ReadAsync(_notes, 1, AcceptorPlan.First(1));

        for (var i = 0; i < Ledgers; i++)
        {
            await progress.NoteAsync(new ShardKey(LedgerName.Parse($"t{i}"), 0), 3);
        }

        Assert.InRange(_notes.Lines, 1, 3 * Ledgers);
    }

    [Fact]
    public async Task A_change_that_has_ended_keeps_nothing_of_its_chains_in_memory()
    {
        await using var store = new ChangingStore(1);
        using var stop = new CancellationTokenSource();
        var names = new List<WeakReference>();
        await store.RequestChangeAsync([1], 1);
        var loop = new AcceptorChange(store.Open(), _ => List(), TimeSpan.FromMinutes(1), new SeededEntropy(1), Simulated.Time)
            .RunAsync(() => true, NullLogger.Instance, stop.Token);
        await Simulated.UntilAsync(() => store.Plan.Stage == ChangeStage.None);
        await Simulated.AdvanceAsync(TimeSpan.FromMinutes(1));

        GC.Collect();

        Assert.NotEmpty(names);
        Assert.DoesNotContain(names, name => name.IsAlive);
        stop.Cancel();
        await loop;

        [MethodImpl(MethodImplOptions.NoInlining)]
        IAsyncEnumerable<IMovingChain> List()
        {
            var name = LedgerName.Parse($"tenant-{names.Count}");
            names.Add(new WeakReference(name.Value));
            return new IMovingChain[] { new Chain(new ShardKey(name, 0), 0) }.ToAsyncEnumerable();
        }
    }

    private async Task ChangeUntilAsync(ChangingStore store, Func<bool> condition)
    {
        using var stop = new CancellationTokenSource();
        IMovingChain[] chains = [new Chain(BankShard, Slots)];
        var change = new AcceptorChange(
            store.Open(), _ => chains.ToAsyncEnumerable(), TimeSpan.FromMinutes(1), new SeededEntropy(store[2].Writes), Simulated.Time)
        {
            Notes = _notes,
        };
        var loop = change.RunAsync(() => true, NullLogger.Instance, stop.Token);
        await Simulated.UntilAsync(condition);
        stop.Cancel();
        await loop;
    }

    private sealed class Chain(ShardKey key, ulong slots) : IMovingChain
    {
        public ShardKey Key => key;

        public ValueTask<(ulong Slot, Hash256? Hash)> MoveAsync(AcceptorPlan plan, CancellationToken cancellationToken) =>
            new((slots, null));
    }

    private sealed class Notes : ICopyNotes
    {
        private Dictionary<ShardKey, ulong> _settled = [];

        public string? Change { get; private set; }

        public int Lines { get; private set; }

        public ValueTask<IReadOnlyDictionary<ShardKey, ulong>> ReadAsync(string change) => new(change == Change ? _settled : []);

        public ValueTask WriteAsync(string change, IReadOnlyDictionary<ShardKey, ulong> settled)
        {
            (Change, _settled) = (change, new(settled));
            Lines += settled.Count;
            return default;
        }

        public void Delete() => Change = null;
    }
}
