namespace Synod.Grains;

/// <summary>The grain interface of a shard, which offers <see cref="IShard"/> to all silos. The key is "ledger/shard".</summary>
/// <remarks>
/// Every call may interleave with every other (see <see cref="ShardGrain"/>). A new operation needs no new method,
/// which an older silo could not refuse cleanly.
/// </remarks>
[Alias("synod.IShardGrain")]
internal interface IShardGrain : IGrainWithStringKey
{
    /// <summary>Executes a call that has a message of its own, and returns its response.</summary>
    /// <param name="confirmed">The caller's <see cref="ConfirmedHeight"/>.</param>
    [Alias("call")]
    Task<object?> CallAsync([Immutable] IShardCall call, ulong confirmed, CancellationToken cancellationToken);
}
