namespace Synod.Engine.Ledgers;

/// <summary>A columnar batch of transactions, together with the coordinator shard (home) of each.</summary>
internal sealed class RoutedBatch
{
    private readonly byte[] _shards;
    private readonly int _shardCount;

    // For each transaction, whether it has accounts on several shards. Null if none has.
    private bool[]? _isAcross;

    private RoutedBatch(TransactionBatch transactions, int shardCount)
    {
        Transactions = transactions;
        _shards = new byte[transactions.Count];
        _shardCount = shardCount;
    }

    /// <summary>The transactions.</summary>
    public TransactionBatch Transactions { get; }

    /// <summary>True if any transaction has accounts on several shards.</summary>
    public bool HasAcross => _isAcross is not null;

    /// <summary>
    /// The batch's ids that a shard already has, each with that shard's number. Set when the ids are reserved in the id register.
    /// </summary>
    public Dictionary<TransactionId, int> Known { get; set; } = [];

    /// <summary>
    /// Finds the coordinator shard of each transaction. Returns null if the batch must be routed command by command instead: if a
    /// transaction has computed amounts (formulas or a total) or bounds on balances, if it replaces a pending transaction, or if one id
    /// would go to two shards.
    /// </summary>
    /// <param name="layout">Maps each account of the ledger to its shard.</param>
    public static RoutedBatch? TryRoute(TransactionBatch transactions, ShardLayout layout)
    {
        var routed = new RoutedBatch(transactions, layout.Shards);
        for (var i = 0; i < transactions.Count; i++)
        {
            var (home, isWhole) = transactions.ShardOf(i, layout);
            routed._shards[i] = (byte)home;
            if (!isWhole)
            {
                (routed._isAcross ??= new bool[transactions.Count])[i] = true;
            }

            var options = transactions.IsPosting(i) ? null : transactions.OptionsOf(i);
            if (options is { Formulas: not null } or { Total: not null } or { Bounds: not null } or { Replaces: not null }
                || routed.ShardOf(transactions.IdOf(i)) != home)
            {
                return null;
            }
        }

        return routed;
    }

    /// <summary>Returns the coordinator shard of the transaction at an index of the batch.</summary>
    public int ShardOf(int number) => _shards[number];

    /// <summary>Returns the coordinator shard of the transaction with this id; null if the id is not in the batch.</summary>
    public int? ShardOf(TransactionId id) => Transactions.Find(id) is >= 0 and var number ? _shards[number] : null;

    /// <summary>True if a transaction has accounts on several shards.</summary>
    public bool IsAcross(int number) => _isAcross is not null && _isAcross[number];

    /// <summary>True if the transaction's coordinator shard already has a transaction with its id.</summary>
    public bool IsKnown(int number) => Known.Count > 0 && Known.ContainsKey(Transactions.IdOf(number));

    /// <summary>The numbers of the transactions that have accounts on several shards, in order.</summary>
    public int[] Across() => [.. Enumerable.Range(0, _shards.Length).Where(IsAcross)];

    /// <summary>Returns the transactions' hashed ids and coordinator shards, as needed to reserve the ids in the id register.</summary>
    public IdsAndHomes ToClaim()
    {
        var hashes = new ulong[_shards.Length];
        for (var i = 0; i < hashes.Length; i++)
        {
            hashes[i] = IdsAndHomes.HashOf(Transactions.IdOf(i));
        }

        return new IdsAndHomes(hashes, _shards);
    }

    /// <summary>The ids of the transactions.</summary>
    public TransactionId[] Ids()
    {
        var ids = new TransactionId[_shards.Length];
        for (var i = 0; i < ids.Length; i++)
        {
            ids[i] = Transactions.IdOf(i);
        }

        return ids;
    }

    /// <summary>
    /// Groups the single-shard transactions by shard, and returns their indexes in order. Shards without such a transaction are omitted.
    /// </summary>
    public IEnumerable<(int Shard, int[] Numbers)> Parts()
    {
        var counts = new int[_shardCount];
        for (var i = 0; i < _shards.Length; i++)
        {
            counts[_shards[i]] += IsAcross(i) ? 0 : 1;
        }

        var parts = counts.Select(count => count == 0 ? [] : new int[count]).ToArray();
        for (var i = _shards.Length - 1; i >= 0; i--)
        {
            if (!IsAcross(i))
            {
                parts[_shards[i]][--counts[_shards[i]]] = i;
            }
        }

        return parts.Index().Where(part => part.Item.Length > 0);
    }
}
