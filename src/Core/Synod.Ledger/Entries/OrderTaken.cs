using System.Text;

namespace Synod.Ledger;

/// <summary>
/// In a consortium ledger, the entry before those of a member's order (docs/operate/consortium.md). The entries up to the next one of this
/// kind are that member's, except expiries.
/// </summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Member">The member's number.</param>
/// <param name="Number">The order's number among those of its member, from 1.</param>
/// <param name="Order">SHA-256 of the order.</param>
/// <param name="Signature">The member's signature over <see cref="TextOf"/>.</param>
public sealed record OrderTaken(Timestamp Timestamp, int Member, ulong Number, Hash256 Order, ReadOnlyMemory<byte> Signature)
    : Entry(Timestamp)
{
    /// <summary>The text that a member signs for an order, UTF-8.</summary>
    public static byte[] TextOf(MemberList list, Hash256 order)
    {
        ArgumentNullException.ThrowIfNull(list);
        return Encoding.UTF8.GetBytes($"synod order 1\n{list.Hash.ToBase64()}\n{order.ToBase64()}\n");
    }

    /// <inheritdoc/>
    public bool Equals(OrderTaken? other) =>
        other is not null && (Timestamp, Member, Number, Order) == (other.Timestamp, other.Member, other.Number, other.Order)
        && Signature.Span.SequenceEqual(other.Signature.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Timestamp, Order);

    /// <summary>True if a member of the list has signed it.</summary>
    internal bool IsSignedIn(MemberList list) =>
        Member < list.Members.Count && list.Members[Member].HasSigned(TextOf(list, Order), Signature.Span);
}
