using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Rules out the transactions of a shard that have no aborted attempt. Each transaction across shards is checked twice for an abort, and
/// hardly any has one. A query of the table would cost as much as executing a step.
/// </summary>
/// <remarks>Adding needs exclusive access.</remarks>
/// <param name="all">The aborts of all shards of the index.</param>
internal sealed class AbortFilter(AbortedIds all)
{
    /// <summary>The most aborts that are read when a shard is opened. With more of them the filter would save little.</summary>
    public const int MaxRead = 1 << 20;

    private bool _hasAny;
    private bool _isIncomplete;

    /// <summary>Adds a transaction.</summary>
    public void Add(TransactionId id)
    {
        all.Add(id);
        _hasAny = true;
    }

    /// <summary>Notes that the table may have aborts that were not added: from now on every transaction may have one.</summary>
    public void MarkIncomplete() => _isIncomplete = true;

    /// <summary>False if a transaction certainly has no aborted attempt.</summary>
    public bool MayHave(TransactionId id) => _isIncomplete || (_hasAny && all.MayHave(id));
}

/// <summary>A Bloom filter of the aborted transactions of all shards of an index. Any thread may use it.</summary>
/// <remarks>
/// It has a fixed size, 2 MiB from the first abort on. The share of needless queries is 0.3 % at 400,000 aborts and 15 % at four million.
/// </remarks>
internal sealed class AbortedIds
{
    private const int WordBits = 18;

    private readonly Lazy<ulong[]> _words = new(() => new ulong[1 << WordBits], LazyThreadSafetyMode.PublicationOnly);

    public void Add(TransactionId id)
    {
        var (word, bits) = PlaceOf(id);
        Interlocked.Or(ref _words.Value[word], bits);
    }

    /// <summary>False if the transaction was never added.</summary>
    public bool MayHave(TransactionId id)
    {
        var (word, bits) = PlaceOf(id);
        return (_words.Value[word] & bits) == bits;
    }

    // Two bits in one word, so that a lookup reads one cache line.
    private static (int Word, ulong Bits) PlaceOf(TransactionId id)
    {
        var hash = (uint)id.GetHashCode();
        return ((int)(hash >> (32 - WordBits)), (1UL << (int)(hash % 64)) | (1UL << (int)(hash / 64 % 64)));
    }
}
