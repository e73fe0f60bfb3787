namespace Synod.Engine.Shards;

/// <summary>Makes a debit limit of this shard warn of a refusal, unless it has just done so. Returns false if the shard failed.</summary>
[WireName("warn-of-refusal")]
public sealed record WarnOfRefusal([Field(1)] AccountDebitLimit Limit) : ShardOperation<bool>
{
    /// <inheritdoc/>
    public override bool ObeysFence => true;

    internal override async ValueTask<bool> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        await shard.SubmitAsync([FinalRefusals.Repeat(Limit)], default, cancellationToken) is [CommandResult.Refused];
}
