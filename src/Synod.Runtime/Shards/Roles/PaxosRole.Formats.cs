using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>Commands that need a newer store format. Only execution shows that a command is accepted, and what it needs.</content>
internal sealed partial class PaxosRole
{
    /// <summary>
    /// Raises the store's format for the block's features. If the gate refuses, executes the commands again as older programs would.
    /// </summary>
    private async ValueTask<PendingBlock> PassFormatGateAsync(PendingBlock pending, CancellationToken cancellationToken)
    {
        // Each round has a lower limit than the one before.
        while (_ports.Format is { } gate && await FindLimitAsync(gate, pending, cancellationToken) is { } limit)
        {
            pending.PutBack();
            pending = await ExecuteAsync(limit, cancellationToken);
        }

        return pending;
    }

    // Previews come first: their check changes nothing, and may lead to another block.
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
            // A limit may refuse commands for weeks. The block's payments must not wait each time for a read of the store's format.
            gate.CheckKnownLimit(feature.Format);
            if (isPreview)
            {
                await gate.CheckAsync(feature.Format, cancellationToken);
            }
            else
            {
                await gate.RequireOnceAsync(feature with { Name = $"{feature.Name} in {Key}" }, cancellationToken);
            }

            return null;
        }
        catch (Exception e) when (e is UpgradeIncompleteException or UnavailableException)
        {
            LogFeatureRefused(_log, Key, feature.Name, e.Message);
            return new FormatLimit(feature.Format - 1, e);
        }
    }

    /// <summary>A request needs a store format that cannot be raised now.</summary>
    /// <seealso href="docs/operate/upgrades.md#keep-a-rollback-possible"/>
    [LoggerMessage(EventId = 2209, Level = LogLevel.Warning, Message = "{Shard} refuses {Feature}. {Reason}")]
    private static partial void LogFeatureRefused(ILogger log, ShardKey shard, string feature, string reason);
}
