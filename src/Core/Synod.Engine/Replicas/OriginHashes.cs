using System.Text;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Replicas;

/// <summary>
/// Maps the hash of an origin (a log's name in its checkpoints) to the first shard of that ledger, without opening the ledger. A witness
/// needs this, because monitors name a log by that hash. This class is thread-safe.
/// </summary>
internal sealed class OriginHashes
{
    private readonly Lock _lock = new();

    // Both guarded by _lock. Ledgers are added in the order of their creation, so the count tells which are still missing. A recovery with
    // data loss changes the prefix of all origins (log names), and the map is then rebuilt.
    private readonly Dictionary<Hash256, LedgerName> _ledgers = [];
    private string? _prefix;

    public static Hash256 Of(string origin) => Hash256.Of(Encoding.UTF8.GetBytes(origin));

    /// <summary>Returns the shard whose current origin (its log name in checkpoints) has the given hash; null if there is none.</summary>
    public ShardKey? Find(Shard ledgerList, string originHash)
    {
        if (!Hash256.TryParse(originHash, out var hash)
            || ledgerList.Read(state => state.Signers.Newest?.Origin) is not { } newest || !ShardOrigin.TryParse(newest, out var origin))
        {
            return null;
        }

        lock (_lock)
        {
            if (_prefix != origin.Prefix)
            {
                _prefix = origin.Prefix;
                _ledgers.Clear();
            }

            foreach (var name in ledgerList.Read(state => state.LedgersByAge.Skip(_ledgers.Count).Select(entry => entry.Name).ToArray()))
            {
                _ledgers.Add(Of(new ShardOrigin(origin.Prefix, new ShardKey(name, 0)).ToString()), name);
            }

            return _ledgers.TryGetValue(hash, out var ledger) ? new ShardKey(ledger, 0) : null;
        }
    }
}
