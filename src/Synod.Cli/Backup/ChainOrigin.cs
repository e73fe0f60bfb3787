using Synod.Proofs;

namespace Synod.Cli;

/// <summary>The origin under which the chains of a backup or a read replica go on.</summary>
/// <param name="Prefix">The prefix that their store was created with.</param>
internal readonly record struct ChainOrigin(string Prefix, Timeline Timeline)
{
    /// <summary>The origin of the store that has made some chains.</summary>
    /// <param name="directory">The signers of the list of ledgers.</param>
    /// <param name="chains">Those of all chains. In a cluster, another shard may be the first to begin a timeline.</param>
    public static ChainOrigin Of(SignerHistory directory, IEnumerable<SignerHistory> chains)
    {
        var origin = directory.LastOrDefault(signer => signer.Timeline.IsFirst, directory[0]).Origin;
        var prefix = origin[..^$"/{ShardKey.Directory}".Length];
        var newToDirectory = chains.Select(chain => chain.Newest!.Timeline).Where(timeline => directory.EndOf(timeline) == 0);
        return new ChainOrigin(prefix, newToDirectory.FirstOrDefault(directory.Newest!.Timeline));
    }
}
