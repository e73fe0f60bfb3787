using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Raises the store format for commands that need a newer one. This happens after they are executed, since only execution shows whether a
/// command is accepted and which format it needs.
/// </content>
internal sealed partial class PaxosRole
{
    /// <summary>
    /// Raises the store format to what the block's commands need. If <see cref="IFormatGate"/> refuses that, executes the commands again
    /// under a lower format limit, as an older version would.
    /// </summary>
    private async ValueTask<PendingBlock> PassFormatGateAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        // This loop ends, since each iteration has a lower format limit than the one before.
        while (_ports.Format is { } gate && await FindLimitAsync(gate, pending, cancellationToken) is { } limit)
        {
            pending.PutBack();
            pending = await ExecuteAsync(limit, cancellationToken);
        }

        return pending;
    }

    // Returns a format limit if the store cannot get the format that the block or its previews (dry runs) need. The previews are checked
    // first, since their check does not raise the store format. If it fails, the block is executed again, and may then no longer need a
    // raise.
    private async ValueTask<FormatLimit?> FindLimitAsync(IFormatGate gate, PendingBlock pending, CancellationToken cancellationToken) =>
        await TryPassAsync(gate, pending.PreviewedFeature, isPreview: true, cancellationToken)
        ?? await TryPassAsync(gate, pending.Draft.Feature, isPreview: false, cancellationToken);

    private async ValueTask<FormatLimit?> TryPassAsync(
        IFormatGate gate, StoreFeature? feature, bool isPreview, CancellationToken cancellationToken)
    {
        if (feature is null)
        {
            return null;
        }

        try
        {
            // Check this process's own --max-format first, which needs no I/O. That limit may refuse commands for weeks, and the block's
            // other commands must not wait for a read of the store format each time.
            gate.CheckKnownLimit(feature.Format);
            if (isPreview)
            {
                await gate.CheckAsync(feature.Format, cancellationToken);
            }
            else
            {
                await gate.RequireOnceAsync(feature.In(Key), cancellationToken);
            }

            return null;
        }
        catch (Exception e) when (e is UpgradeIncompleteException or UnavailableException)
        {
            if (!feature.HasFallback)
            {
                LogFeatureRefused(_log, Key, feature.Name, e.Message);
            }

            return new FormatLimit(feature.Format - 1, e);
        }
    }

    /// <summary>A request needs a store format that cannot be raised now.</summary>
    /// <seealso href="docs/reference/compatibility.md#keep-a-rollback-possible"/>
    [LoggerMessage(EventId = 2209, Level = LogLevel.Warning, Message = "{Shard} refuses {Feature}. {Reason}")]
    private static partial void LogFeatureRefused(ILogger log, ShardKey shard, string feature, string reason);
}
