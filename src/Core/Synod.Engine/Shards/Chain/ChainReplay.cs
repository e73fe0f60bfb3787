using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>Builds a shard's index by replaying the acceptors' votes, without becoming the shard's leader or standby.</summary>
internal static class ChainReplay
{
    /// <summary>
    /// Loads the newest snapshot from the index in <paramref name="ports"/>, and appends the later chosen blocks to that index. Writes no
    /// vote.
    /// </summary>
    /// <param name="ports">The shard's acceptors, the index to write, and the signer.</param>
    /// <param name="known">
    /// A block that is known to be chosen, or null. The replay reaches at least this block, unless the votes end earlier.
    /// </param>
    /// <param name="log">Gets the progress.</param>
    /// <param name="cancellationToken">Ends the replay.</param>
    /// <exception cref="StoreException">The index cannot be written, or a vote is damaged.</exception>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public static async Task RunAsync(ShardKey shard, ShardPorts ports, BlockRow? known, ILogger log, CancellationToken cancellationToken)
    {
        var options = new ShardOptions();
        var chain = new ShardChain(shard, new ShardAcceptors(shard, ports, options), ports.Index, ports.Signer, options, ports.Time, log);
        try
        {
            await chain.ReplayAsync(known?.Height ?? 0, known?.Hash ?? default, cancellationToken);
            await chain.SnapshotAsync(cancellationToken);
        }
        finally
        {
            await chain.EndAsync();
        }
    }
}
