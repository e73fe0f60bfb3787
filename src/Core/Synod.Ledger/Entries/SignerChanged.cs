namespace Synod.Ledger;

/// <summary>Another key signs the shard's checkpoints for every tree that includes this entry. It touches no account.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Origin">The first line of the shard's checkpoints from now on. If it begins a timeline, the key may stay.</param>
/// <param name="SignerKey">The new public key: SPKI, DER.</param>
/// <param name="Signature">
/// The signature of the previous key over a <see cref="KeyChange"/>, DER. Empty if that key is lost, or belongs to the store of which this
/// one is a copy. A person must then decide whether to trust the new key.
/// </param>
public sealed record SignerChanged(
    Timestamp Timestamp, string Origin, ReadOnlyMemory<byte> SignerKey, ReadOnlyMemory<byte> Signature) : Entry(Timestamp)
{
    /// <inheritdoc/>
    public bool Equals(SignerChanged? other) => other is not null && Timestamp == other.Timestamp && Origin == other.Origin
        && SignerKey.Span.SequenceEqual(other.SignerKey.Span) && Signature.Span.SequenceEqual(other.Signature.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Timestamp, Origin, SignerKey.Length, Signature.Length);
}
