using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Simulation;

/// <summary>An acceptor's durable rows, wherever its processes run.</summary>
/// <param name="Acceptor">Its number, from 0.</param>
public sealed record SlotDisk(int Acceptor)
{
    /// <summary>The rows.</summary>
    public MemorySlotStore Rows { get; } = new();

    /// <summary>The alarms. A restored store has the votes without them.</summary>
    public IAlarmStore Alarms { get; set; } = new MemorySlotStore().Alarms;

    /// <summary>How much of the mix's faults it has, 0 to 1.</summary>
    public double Badness { get; init; } = 1;

    /// <summary>True once everything on it is lost.</summary>
    public bool IsLost { get; set; }
}

/// <summary>A process's access to an acceptor's rows. A request takes effect later or never, and its outcome may be unknown.</summary>
/// <param name="world">The world.</param>
/// <param name="disk">The rows.</param>
/// <param name="client">Who asks.</param>
/// <param name="faults">The faults at present.</param>
/// <param name="written">Called for every write that becomes durable.</param>
public sealed partial class SimSlotStore(
    World world, SlotDisk disk, SimProcess client, Func<FaultMix> faults, Action<int, ShardKey, Slot, SlotState> written)
    : ISlotStore
{
    private readonly SimRandom _random = world.Random.Fork();

    /// <summary>The client's requests that a scene holds; null for none.</summary>
    internal HeldRequests? Held { get; init; }

    /// <summary>While the client's way to the store is cut, the time after which its requests fail; otherwise null.</summary>
    internal Func<TimeSpan?> Cut { get; init; } = () => null;

    /// <inheritdoc/>
    public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
        ReadAsync(StoreRequest.Vote, rows => rows.Find(shard, slot), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken)
    {
        // The contract allows short pages. They test that the caller continues reading.
        var page = faults() != FaultMix.None && _random.Chance(0.2) ? _random.Between(1, limit) : limit;
        return ReadAsync(
            StoreRequest.Vote,
            rows =>
            {
                var found = new List<StoredSlot>();
                for (var slot = first; found.Count < page && rows.Find(shard, slot) is { } row; slot = slot.Next)
                {
                    found.Add(row);
                }

                return (IReadOnlyList<StoredSlot>)found;
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        var record = SlotRecord.Encode(state);
        return WriteAsync(StoreRequest.Vote, () => Write(shard, slot, state, record, expected), cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<int> InsertRangeAsync(ShardKey shard, Slot first, IReadOnlyList<SlotState> states, CancellationToken cancellationToken)
    {
        // The contract allows a short range, and an empty one. Those keep the copy of single slots in use.
        var limit = _random.Chance(0.5) ? states.Count * _random.Below(2) / 2 : states.Count;
        var inserted = states.Take(limit).TakeWhile(
            (state, i) => Write(shard, new Slot(first.Number + (ulong)i), state, SlotRecord.Encode(state), SlotVersion.None).Written);
        return limit == 0 ? new(0) : WriteAsync(StoreRequest.Vote, inserted.Count, cancellationToken);
    }

    private SlotWrite Write(ShardKey shard, Slot slot, SlotState state, byte[] record, SlotVersion expected)
    {
        var write = disk.Rows.Write(shard, slot, record, expected);
        var what = $"{shard}/{slot} promised {state.Promised} vote {state.Vote?.Ballot.ToString() ?? "none"}";
        world.Log($"{client} store {disk.Acceptor + 1} {(write.Written ? "durable" : "conflict")}: {what}");
        if (write.Written)
        {
            written(disk.Acceptor, shard, slot, state);
        }

        return write;
    }

    private ValueTask<T> WriteAsync<T>(StoreRequest kind, Func<T> write, CancellationToken cancellationToken)
    {
        var answer = NewAnswer<T>(cancellationToken);
        T Apply() => disk.IsLost ? throw Gone() : write();

        if (FailsOnItsWay(answer) || Held?.TryHold(kind, () => Answer(answer, Delay(), Apply)) == true)
        {
            return new(answer.Task);
        }

        var mix = faults();
        if (HasFault(mix.StoreFailure))
        {
            Answer(answer, Delay(), () => throw Busy());
        }
        else if (HasFault(mix.LateWrite))
        {
            var late = TimeSpan.FromMilliseconds(20 + (5000 * _random.Fraction()));
            Later(late, () => _ = Apply());
            Answer(answer, late * _random.Fraction(), () => throw Unanswered());
        }
        else if (HasFault(mix.LostAnswer))
        {
            Later(Delay(), () => _ = Apply());
            Answer(answer, Delay() + Delay(), () => throw Unanswered());
        }
        else if (HasFault(mix.OwnConflict))
        {
            var first = Delay();
            Later(first, () => _ = Apply());
            Answer(answer, first + Delay(), Apply);
        }
        else
        {
            Answer(answer, Delay(), Apply);
        }

        return new(answer.Task);
    }

    private ValueTask<T> ReadAsync<T>(StoreRequest kind, Func<MemorySlotStore, T> read, CancellationToken cancellationToken)
    {
        var answer = NewAnswer<T>(cancellationToken);
        var fails = HasFault(faults().StoreFailure);
        void Deliver() => Answer(answer, Delay(), () => fails ? throw Busy() : disk.IsLost ? throw Gone() : read(disk.Rows));

        if (!FailsOnItsWay(answer) && Held?.TryHold(kind, Deliver) != true)
        {
            Deliver();
        }

        return new(answer.Task);
    }

    private bool FailsOnItsWay<T>(TaskCompletionSource<T> answer)
    {
        if (Cut() is not { } after)
        {
            return false;
        }

        world.Schedule(after, client, () => answer.TrySetException(Unanswered()));
        return true;
    }

    // As in a real client library, cancellation ends the wait, but the request that was sent may still take effect.
    private static TaskCompletionSource<T> NewAnswer<T>(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var answer = new TaskCompletionSource<T>();
        cancellationToken.Register(() => answer.TrySetCanceled(cancellationToken));
        return answer;
    }

    // The operation runs at the store, and its result reaches the client later. So a paused client gets a stale result.
    private void Answer<T>(TaskCompletionSource<T> answer, TimeSpan after, Func<T> happen) => Later(after, () =>
    {
        try
        {
            var result = happen();
            world.Schedule(Delay(), client, () => answer.TrySetResult(result));
        }
        catch (StoreException e)
        {
            world.Log($"{client} store {disk.Acceptor + 1}: {e.Message}");
            world.Schedule(Delay(), client, () => answer.TrySetException(e));
        }
    });

    // Runs in the store, even if the client has crashed. A failure at this point is only logged.
    private void Later(TimeSpan after, Action happen) => world.Schedule(after, null, () =>
    {
        try
        {
            happen();
        }
        catch (StoreException e)
        {
            world.Log($"store {disk.Acceptor + 1}: {e.Message}");
        }
    });

    private TimeSpan Delay() => TimeSpan.FromMilliseconds(
        HasFault(faults().SlowStore) ? 4000 * _random.Fraction() : 0.1 + (3 * _random.Fraction()));

    private bool HasFault(double probability) => _random.Chance(probability * disk.Badness);

    private StoreException Gone() => new($"Store {disk.Acceptor + 1} is gone.");

    private StoreException Busy() => new($"Store {disk.Acceptor + 1} is busy.");

    private StoreException Unanswered() => new($"Store {disk.Acceptor + 1} did not answer.");
}
