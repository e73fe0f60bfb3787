using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>The places at which a simulated heap runs out.</summary>
public enum AllocationPoint
{
    /// <summary>A shard's loop, while it executes commands, and before and after a request to an acceptor.</summary>
    Loop,

    /// <summary>The commit of a block to the state: before it, halfway, or after it.</summary>
    Commit,

    /// <summary>An append to the index or a snapshot, before or after it takes effect.</summary>
    Index,
}

/// <summary>Throws <see cref="OutOfMemoryException"/> at seeded points. It draws no random number while its rate is 0.</summary>
/// <param name="world">The world.</param>
/// <param name="rate">The present probability that an allocation fails.</param>
public sealed class SimHeap(World world, Func<double> rate)
{
    // A block passes the loop's points several times, and the others once or twice.
    private const double ShareOfLoop = 0.2;

    private readonly Dictionary<AllocationPoint, int> _failures = [];

    /// <summary>How often it has run out at each point.</summary>
    public IReadOnlyDictionary<AllocationPoint, int> Failures => _failures;

    private SimRandom Random => field ??= world.Random.Fork();

    /// <summary>Options with which a shard commits its blocks in this heap, and measures it.</summary>
    public ShardOptions Bind(ShardOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return options with { CommitToState = Commit, HasMoreLiveBytes = _ => rate() > 0 && Random.Chance(0.3) };
    }

    /// <summary>Throws at times.</summary>
    public void Allocate(AllocationPoint point)
    {
        if (RunsOut(point))
        {
            throw NewFailure(point);
        }
    }

    private bool RunsOut(AllocationPoint point) => rate() > 0 && Random.Chance(rate() * (point == AllocationPoint.Loop ? ShareOfLoop : 1));

    [SuppressMessage("Usage", "CA2201", Justification = "It stands for the runtime's own exception.")]
    private OutOfMemoryException NewFailure(AllocationPoint point)
    {
        world.Log($"the heap runs out: {point}");
        _failures[point] = _failures.GetValueOrDefault(point) + 1;
        return new OutOfMemoryException("The heap is full.");
    }

    private void Commit(ShardState state, BlockDraft draft)
    {
        if (!RunsOut(AllocationPoint.Commit))
        {
            state.Commit(draft);
            return;
        }

        var progress = Random.Below(4);
        if (progress == 3)
        {
            state.Commit(draft);
        }
        else if (progress > 0)
        {
            // The accounts have the block, and the head does not.
            draft.MergeInto(state);
        }

        throw NewFailure(AllocationPoint.Commit);
    }
}
