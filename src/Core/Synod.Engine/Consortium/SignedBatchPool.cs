using Synod.Proofs;

namespace Synod.Engine.Consortium;

/// <summary>
/// The signed batches of commands (<see cref="Order"/>s) from all members that are not in a block yet, in the order of their arrival. A
/// leader chooses its proposal from them.
/// </summary>
internal sealed class SignedBatchPool(MemberList list, MemberChain chain)
{
    // The most signed batches kept for one member. An honest member has only one in flight, but its later batches may arrive while this
    // member lags behind.
    private const int MaxOfMember = 8;

    private readonly List<Order> _orders = [];

    /// <summary>True if some signed batch has its member's next sequence number, so that the next block could include it.</summary>
    public bool HasNext => _orders.Exists(IsNext);

    /// <summary>
    /// Decodes and verifies a signed batch, or returns the pooled batch with the same bytes. That saves work, since members resend their
    /// batch every second.
    /// </summary>
    /// <exception cref="FormatException">The bytes are not an order that a member has signed.</exception>
    public Order Read(ReadOnlyMemory<byte> bytes) =>
        _orders.Find(order => order.Bytes.Span.SequenceEqual(bytes.Span)) ?? Order.Read(bytes, list);

    /// <summary>Adds a signed batch, unless it is already in the pool, or its sequence number is used up or too far ahead.</summary>
    public void Add(Order order)
    {
        if (IsVoid(order) || order.Number - NextOf(order) >= MaxOfMember || Find(order.Hash) is not null)
        {
            return;
        }

        if (_orders.Count(other => other.Member == order.Member) == MaxOfMember)
        {
            _orders.RemoveAt(_orders.FindIndex(other => other.Member == order.Member));
        }

        _orders.Add(order);
    }

    public Order? Find(Hash256 hash) => _orders.Find(order => order.Hash == hash);

    public void DropVoid() => _orders.RemoveAll(IsVoid);

    /// <summary>
    /// Chooses the signed batches for a new block: the oldest eligible batch, and as many batches of other members as fit. Returns their
    /// hashes.
    /// </summary>
    public List<Hash256> Choose()
    {
        var chosen = new List<Hash256>();
        var entries = 0;
        var bytes = 0;
        foreach (var order in _orders.Where(IsNext).DistinctBy(order => order.Member))
        {
            if (chosen.Count == 0 || (entries + order.Count < Block.MaxEntries && bytes + order.Bytes.Length <= Block.MaxBytes))
            {
                chosen.Add(order.Hash);
                entries += 1 + order.Count;
                bytes += order.Bytes.Length;
            }
        }

        return chosen;
    }

    private ulong NextOf(Order order) => MemberBlocks.NextOrder(chain.State, list.Members[order.Member]);

    // True if the batch's sequence number is used up: a block has included this batch, or another batch of the same member with that
    // number.
    private bool IsVoid(Order order) => order.Number < NextOf(order);

    private bool IsNext(Order order) => order.Number == NextOf(order);
}
