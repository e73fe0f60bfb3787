using Synod.Engine.Ledgers;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <content>The store's format.</content>
public sealed partial class LocalLedgers
{
    /// <inheritdoc/>
    protected internal override FormatGate Format => _parts.Format;

    // Lists the other live servers of this store. Servers do not exchange their versions, so each is reported without one, and counts as
    // possibly too old for a new store format.
    private sealed class OtherServers(LocalLedgers ledgers) : IFormatPeers
    {
        public async ValueTask<IReadOnlyList<FormatPeer>> ListAsync(CancellationToken cancellationToken)
        {
            if (ledgers.Processes is not { } processes)
            {
                return [];
            }

            var alive = (await processes.OthersAsync(cancellationToken)).Where(other => other.IsAlive);
            return [.. alive.Select(other => new FormatPeer($"{ProcessStatus.Server} {other.Number}", null, null))];
        }
    }
}
