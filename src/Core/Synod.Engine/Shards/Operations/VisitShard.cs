namespace Synod.Engine.Shards;

/// <summary>Wakes a sleeping shard so that it does its background work, and completes once the shard has recovered its state.</summary>
/// <param name="SignerKey">
/// The public signing key that the shard should change to, in Base64; empty for none. The result is false if the shard has not changed to
/// that key.
/// </param>
[WireName("visit-shard")]
internal sealed record VisitShard([Field(1)] string SignerKey = "") : ShardOperation<bool>
{
    /// <inheritdoc/>
    public override bool IsUse => false;

    internal override async ValueTask<bool> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        // A strong read wakes the shard's loop, which then checks for a new signing key.
        await shard.ReadyAsync(IsSigned() ? ReadConsistency.Local : ReadConsistency.Strong, cancellationToken);
        return IsSigned();

        bool IsSigned() => SignerKey.Length == 0
            || shard.Read(state => state.Stage.HasEnded || state.Signers.HasNamed(Convert.FromBase64String(SignerKey)));
    }
}
