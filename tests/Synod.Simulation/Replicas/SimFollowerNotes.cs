using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>A follower's durable notes.</summary>
/// <param name="pass">Lets the time of a write pass, in which the follower may crash.</param>
internal sealed class SimFollowerNotes(Func<Task> pass) : IReplicaNotes, ICosignedNotes
{
    private readonly Dictionary<ShardKey, IReadOnlyList<string>> _checkpoints = [];
    private readonly Dictionary<ShardKey, SignedNote> _cosigned = [];

    public IReadOnlyList<Discrepancy> Evidence { get; private set; } = [];

    public async ValueTask KeepEvidenceAsync(Discrepancy discrepancy)
    {
        Evidence = [.. Evidence, discrepancy];
        await pass();
    }

    public ValueTask<IReadOnlyList<string>> ReadCheckpointsAsync(ShardKey shard) => new(_checkpoints.GetValueOrDefault(shard, []));

    public async ValueTask KeepCheckpointsAsync(ShardKey shard, IReadOnlyList<string> checkpoints)
    {
        await pass();
        _checkpoints[shard] = checkpoints;
        await pass();
    }

    public ValueTask<SignedNote?> ReadCosignedAsync(ShardKey shard) => new(_cosigned.GetValueOrDefault(shard));

    public async ValueTask KeepCosignedAsync(ShardKey shard, SignedNote checkpoint)
    {
        await pass();
        _cosigned[shard] = checkpoint;
        await pass();
    }
}
