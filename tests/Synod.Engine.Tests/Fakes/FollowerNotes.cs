using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Engine.Tests;

/// <summary>Keeps the first evidence of a follower, and no checkpoints.</summary>
internal sealed class FollowerNotes : IReplicaNotes, ICosignedNotes
{
    public TaskCompletionSource<Discrepancy> First { get; } = new();

    public IReadOnlyList<Discrepancy> Evidence => First.Task.IsCompleted ? [First.Task.Result] : [];

    public bool HasCaughtUp { get; set; } = true;

    public ValueTask KeepCaughtUpAsync()
    {
        HasCaughtUp = true;
        return default;
    }

    public ValueTask KeepEvidenceAsync(Discrepancy discrepancy)
    {
        First.TrySetResult(discrepancy);
        return default;
    }

    public ValueTask<IReadOnlyList<string>> ReadCheckpointsAsync(ShardKey shard) => new([]);

    public ValueTask KeepCheckpointsAsync(ShardKey shard, IReadOnlyList<string> checkpoints) => default;

    public ValueTask<SignedNote?> ReadCosignedAsync(ShardKey shard) => default;

    public ValueTask KeepCosignedAsync(ShardKey shard, SignedNote checkpoint) => default;
}
