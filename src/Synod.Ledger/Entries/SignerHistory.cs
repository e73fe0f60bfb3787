using System.Collections;
using System.Collections.Immutable;
using System.Text;

namespace Synod.Ledger;

/// <summary>The key that signs a shard's checkpoints from one entry on.</summary>
/// <param name="Position">Position in the shard's tree of the entry that names the key.</param>
/// <param name="Origin">The first line of the checkpoints.</param>
/// <param name="Key">The public key: SPKI, DER.</param>
/// <param name="Signature">The signature of the previous key; empty for the first key, and for a key that a person must trust anew.</param>
public sealed record ShardSigner(ulong Position, string Origin, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Signature);

/// <summary>The keys that a chain has named for its checkpoints, in order. Each tree is signed by exactly one of them. Immutable.</summary>
public sealed class SignerHistory : IReadOnlyList<ShardSigner>
{
    private readonly ImmutableList<ShardSigner> _signers;

    private SignerHistory(ImmutableList<ShardSigner> signers) => _signers = signers;

    /// <summary>The history of a chain without blocks.</summary>
    public static SignerHistory Empty { get; } = new([]);

    /// <inheritdoc/>
    public int Count => _signers.Count;

    /// <summary>The members, if the first key is the list of a consortium; otherwise null.</summary>
    public MemberList? Members { get; private init; }

    /// <summary>The present key; null before block 1.</summary>
    public ShardSigner? Newest => _signers.IsEmpty ? null : _signers[^1];

    /// <inheritdoc/>
    public ShardSigner this[int index] => _signers[index];

    /// <summary>The key that signs a tree of this size; null for the empty tree.</summary>
    public ShardSigner? Of(ulong treeSize) => _signers.FindLast(signer => signer.Position < treeSize);

    /// <summary>True if the chain has named a key, now or earlier.</summary>
    public bool HasNamed(ReadOnlyMemory<byte> key) => _signers.Exists(signer => signer.Key.Span.SequenceEqual(key.Span));

    /// <summary>The statement that the current key must sign to be replaced by another key at an entry's position.</summary>
    /// <exception cref="ArgumentException">The key is not a P-256 key.</exception>
    public KeyChange ChangeTo(ReadOnlyMemory<byte> key, ulong position) => Change(Newest!.Origin, key, position);

    /// <summary>The changes that the previous key has signed, as notes (docs/formats.md, "Change of key").</summary>
    public IEnumerable<SignedNote> Notes()
    {
        for (var i = 1; i < _signers.Count; i++)
        {
            if (!_signers[i].Signature.IsEmpty)
            {
                var before = VerifierKey.For(_signers[i - 1].Origin, _signers[i - 1].Key);
                yield return SignedNote.Compose(ChangeAt(i).ToText(), before, _signers[i].Signature);
            }
        }
    }

    /// <summary>
    /// A file of trusted keys that verifies every checkpoint of the chain (docs/formats.md, "Change of key"): the first key, the keys
    /// without a signature of their predecessor, and the signed changes.
    /// </summary>
    public string ToTrustedKeys()
    {
        var unsigned = _signers.Where(signer => signer.Signature.IsEmpty).Select(signer => VerifierKey.For(signer.Origin, signer.Key));
        return string.Concat(unsigned.Select(key => key + "\n")) + string.Concat(Notes());
    }

    /// <summary>The change that introduced a signer other than the first. The previous key's signature, if any, is over its text.</summary>
    internal KeyChange ChangeAt(int index) => Change(_signers[index - 1].Origin, _signers[index].Key, _signers[index].Position);

    /// <inheritdoc/>
    public IEnumerator<ShardSigner> GetEnumerator() => _signers.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>A public key under an origin; null if it is not a P-256 key.</summary>
    internal static VerifierKey? KeyOf(string origin, ReadOnlyMemory<byte> key)
    {
        try
        {
            return VerifierKey.For(origin, key);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    internal static SignerHistory Of(ShardOpened opened) =>
        new([new ShardSigner(0, opened.Origin, opened.SignerKey, default)]) { Members = MemberList.FromKey(opened.SignerKey.Span) };

    internal SignerHistory Add(ShardSigner signer) => new(_signers.Add(signer));

    private static KeyChange Change(string origin, ReadOnlyMemory<byte> key, ulong position) =>
        new(origin, position, VerifierKey.For(origin, key));

    /// <summary>Why an entry cannot change the signer at a position, a sentence; null if it can.</summary>
    internal string? Misfit(SignerChanged change, ulong position)
    {
        // A replaced key may be compromised.
        if (HasNamed(change.SignerKey))
        {
            return "The chain has named this key before, and none comes back.";
        }

        if (change.Signature.IsEmpty)
        {
            return null;
        }

        var isSigned = change.Origin == Newest!.Origin && KeyOf(Newest.Origin, Newest.Key) is { } before
            && before.Verify(Encoding.UTF8.GetBytes(ChangeTo(change.SignerKey, position).ToText()), change.Signature.Span);
        return isSigned ? null : "The key before has not signed this change.";
    }
}
