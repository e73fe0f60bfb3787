using System.Collections;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Text;

namespace Synod.Ledger;

/// <summary>The key that signs a shard's checkpoints from one entry on.</summary>
/// <param name="Position">Position in the shard's tree of the entry that names the key.</param>
/// <param name="Origin">The first line of the checkpoints.</param>
/// <param name="Key">The public key: SPKI, DER.</param>
/// <param name="Signature">The signature of the previous key; empty for the first key, and for a key that a person must trust anew.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ShardSigner(ulong Position, string Origin, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Signature)
{
    /// <summary>The timeline of the entries that it signs.</summary>
    public Timeline Timeline { get; internal init; } = Timeline.Of(Origin);

    /// <summary>The key as a member list, in the chain of a consortium; otherwise null.</summary>
    public MemberList? Members { get; internal init; }
}

/// <summary>The keys that a chain has named for its checkpoints, in order. Each tree is signed by exactly one of them. Immutable.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SignerHistory : IReadOnlyList<ShardSigner>
{
    private readonly ImmutableList<ShardSigner> _signers;

    private SignerHistory(ImmutableList<ShardSigner> signers) => _signers = signers;

    /// <summary>The history of a chain without blocks.</summary>
    public static SignerHistory Empty { get; } = new([]);

    /// <inheritdoc/>
    public int Count => _signers.Count;

    /// <summary>The newest members, if the first key is the list of a consortium; otherwise null.</summary>
    public MemberList? Members => Newest?.Members;

    /// <summary>The present key; null before block 1.</summary>
    public ShardSigner? Newest => _signers.IsEmpty ? null : _signers[^1];

    /// <inheritdoc/>
    public ShardSigner this[int index] => _signers[index];

    /// <summary>The key that signs a tree of this size; null for the empty tree.</summary>
    public ShardSigner? Of(ulong treeSize) => _signers.FindLast(signer => signer.Position < treeSize);

    /// <summary>True if the chain has named a key, now or earlier.</summary>
    public bool HasNamed(ReadOnlyMemory<byte> key) => _signers.Exists(signer => signer.Key.Span.SequenceEqual(key.Span));

    /// <summary>The timeline of the last entry of a tree of this size. Beyond the chain's end that is the present one.</summary>
    public Timeline TimelineOf(ulong treeSize) => Of(treeSize)?.Timeline ?? Timeline.First;

    /// <summary>The tree size at which a timeline ends: <see cref="ulong.MaxValue"/> for the present one, 0 for an unknown one.</summary>
    public ulong EndOf(Timeline timeline) => _signers.FindLastIndex(signer => signer.Timeline == timeline) switch
    {
        < 0 => 0,
        var last => last + 1 < Count ? _signers[last + 1].Position : ulong.MaxValue,
    };

    /// <summary>The signers with which the chain has begun a timeline after a setback, in order.</summary>
    public IEnumerable<ShardSigner> Setbacks() => _signers.Where(signer => !signer.Timeline.IsFirst).DistinctBy(signer => signer.Timeline);

    /// <summary>True if an origin names a timeline of this shard that is new to the chain.</summary>
    public bool IsNewTimeline(string origin) =>
        Timeline.Of(origin) is { IsFirst: false } timeline && EndOf(timeline) == 0 && Timeline.AreOfOneShard(origin, Newest!.Origin);

    /// <summary>The statement that the current key must sign to be replaced by another key at an entry's position.</summary>
    /// <exception cref="ArgumentException">The key is not a P-256 key.</exception>
    public KeyChange ChangeTo(ReadOnlyMemory<byte> key, ulong position) => Change(Newest!.Origin, key, position);

    /// <summary>The changes that the previous key has signed, as notes (docs/reference/formats.md, "Change of key").</summary>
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
    /// A file of trusted keys that verifies every checkpoint of the chain (docs/reference/formats.md, "Change of key"): the first key, the
    /// keys without a signature of their predecessor, the first key of each timeline, and the signed changes.
    /// </summary>
    public string ToTrustedKeys()
    {
        var bare = _signers.Where((signer, i) => signer.Signature.IsEmpty || signer.Origin != _signers[i - 1].Origin);
        return string.Concat(bare.Select(signer => VerifierKey.For(signer.Origin, signer.Key) + "\n")) + string.Concat(Notes());
    }

    /// <summary>Why a list cannot follow the present members, in sentences; null if it can.</summary>
    /// <param name="next">The list.</param>
    /// <param name="isAfterStop">False for a planned change.</param>
    public string? ProblemOf(MemberList next, bool isAfterStop)
    {
        if ((next.Origin, next.Founded) != (Members?.Origin, Members?.Founded))
        {
            return "The new list must keep the 'ledger' line of the old one.";
        }

        // A key from before a stop may have ballots in the slots of lost blocks.
        var beforeStop = _signers.Where(signer => isAfterStop || signer.Timeline != Newest!.Timeline);
        return KeptFrom(beforeStop) is { } stopped ? $"After a stop every key must be new, and that of {stopped.Name} is not."
            : HasNamed(next.Key) ? "The ledger has had this list before, and none comes back. Give one member a new key."
            : next.Version == 1 && KeptFrom(_signers) is { } kept
                ? $"{kept.Name} keeps its key, so the new list must begin with 'synod members 3', or 'synod members 2'."
            : Members!.Version >= MemberList.WithFormerIssuerRule && next.Version < Members.Version
                ? $"The version of a list does not go back: the new list must begin with 'synod members {Members.Version}'."
            : null;

        Member? KeptFrom(IEnumerable<ShardSigner> signers) =>
            next.Members.FirstOrDefault(member => signers.Any(signer => signer.Members!.HasKeyOf(member)));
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
        new([new ShardSigner(0, opened.Origin, opened.SignerKey, default) { Members = MemberList.FromKey(opened.SignerKey.Span) }]);

    internal SignerHistory Add(ShardSigner signer)
    {
        if (Members is not null)
        {
            // A change after a stop may lose blocks. So it begins a timeline, though the origin stays.
            var key = VerifierKey.For(signer.Origin, signer.Key);
            var timeline = IsAfterStop(signer.Signature) == true ? new Timeline(Math.Max(key.KeyId, 1)) : Newest!.Timeline;
            signer = signer with { Members = key.Members, Timeline = timeline };
        }

        return new(_signers.Add(signer));
    }

    /// <summary>The kind of change that the present members' signature is for; null if it has another form. Verifies nothing.</summary>
    internal bool? IsAfterStop(ReadOnlyMemory<byte> signature) =>
        MembersSignature.Read(signature.Span, Members!) is { AreFinals: true, Round: <= 1 and var round } ? round == 1 : null;

    private static KeyChange Change(string origin, ReadOnlyMemory<byte> key, ulong position) =>
        new(origin, position, VerifierKey.For(origin, key));

    /// <summary>Why an entry cannot change the signer at a position, a sentence; null if it can.</summary>
    internal string? Problem(SignerChanged change, ulong position)
    {
        if (Members is not null)
        {
            return MemberList.FromKey(change.SignerKey.Span) is { } next && IsAfterStop(change.Signature) is { } isAfterStop
                ? ProblemOf(next, isAfterStop) ?? SignatureProblem(change, position, isSetback: false)
                : "The members of a consortium are followed only by a list that they have signed.";
        }

        // A replaced key may be compromised.
        var isSetback = IsNewTimeline(change.Origin);
        if (HasNamed(change.SignerKey) && !(isSetback && change.SignerKey.Span.SequenceEqual(Newest!.Key.Span)))
        {
            return "The chain has named this key before, and none comes back.";
        }

        if (Timeline.Of(change.Origin) is { IsFirst: false } timeline && EndOf(timeline) is > 0 and < ulong.MaxValue)
        {
            return "The chain has left this timeline, and none comes back.";
        }

        return change.Signature.IsEmpty ? null : SignatureProblem(change, position, isSetback);
    }

    private string? SignatureProblem(SignerChanged change, ulong position, bool isSetback)
    {
        var isSigned = (change.Origin == Newest!.Origin || isSetback) && KeyOf(Newest.Origin, Newest.Key) is { } before
            && before.Verify(Encoding.UTF8.GetBytes(ChangeTo(change.SignerKey, position).ToText()), change.Signature.Span);
        return isSigned ? null : "The key before has not signed this change.";
    }
}
