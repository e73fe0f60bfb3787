using System.Buffers;
using System.ComponentModel;
using System.Text.Unicode;

namespace Synod.Proofs;

/// <summary>
/// Verifies receipts offline, with only the file and the trusted keys (C2SP tlog-proof; docs/reference/formats.md, "Receipt").
/// </summary>
/// <remarks>
/// A receipt that Synod made has one signature, and no byte of it can change unnoticed: every line has one form only, and every
/// line is signed, leads to the signed root, or names the signer. Signatures by other keys, such as those of witnesses, are
/// ignored unless a <see cref="WitnessPolicy"/> lists them, as C2SP demands. A change in their lines goes unnoticed.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReceiptVerifier
{
    /// <summary>Verifies a receipt of one part.</summary>
    /// <param name="receiptFile">The file's bytes. Prefer them to text: decoding may drop or replace some of them.</param>
    /// <param name="trusted">The keys that the verifier trusts, each under the origin for which it trusts it.</param>
    /// <exception cref="ProofException">The receipt proves nothing: the message says why, and which line is at fault.</exception>
    public static VerifiedReceipt Verify(ReadOnlySpan<byte> receiptFile, IReadOnlyList<VerifierKey> trusted) =>
        Verify(Decode(receiptFile), trusted);

    /// <summary>Verifies a receipt of one part.</summary>
    /// <param name="receiptText">The receipt, as it stands in its file.</param>
    /// <param name="trusted">The keys that the verifier trusts, each under the origin for which it trusts it.</param>
    /// <exception cref="ProofException">The receipt proves nothing: the message says why, and which line is at fault.</exception>
    public static VerifiedReceipt Verify(string receiptText, IReadOnlyList<VerifierKey> trusted)
    {
        ArgumentNullException.ThrowIfNull(receiptText);
        ArgumentNullException.ThrowIfNull(trusted);
        if (Receipt.Read(receiptText, out var receipt) is { } fault)
        {
            throw fault.ToProofException();
        }

        return Verify(receipt!, trusted, null);
    }

    /// <summary>
    /// Verifies each part of a receipt by itself. The caller, which can decode the entries, must check that the parts belong together.
    /// </summary>
    /// <param name="receiptFile">The file's bytes.</param>
    /// <param name="trusted">The keys that the verifier trusts, each under the origin for which it trusts it.</param>
    /// <returns>The verified parts, in the order of the file; at least one.</returns>
    /// <exception cref="ProofException">A part proves nothing: the message says which, why, and which line is at fault.</exception>
    public static IReadOnlyList<VerifiedReceipt> VerifyBundle(ReadOnlySpan<byte> receiptFile, IReadOnlyList<VerifierKey> trusted) =>
        VerifyBundle(Decode(receiptFile), trusted);

    /// <summary>
    /// Verifies each part of a receipt by itself. The caller, which can decode the entries, must check that the parts belong together.
    /// </summary>
    /// <param name="receiptText">The receipt, as it stands in its file.</param>
    /// <param name="trusted">The keys that the verifier trusts, each under the origin for which it trusts it.</param>
    /// <returns>The verified parts, in the order of the file; at least one.</returns>
    /// <exception cref="ProofException">A part proves nothing: the message says which, why, and which line is at fault.</exception>
    public static IReadOnlyList<VerifiedReceipt> VerifyBundle(string receiptText, IReadOnlyList<VerifierKey> trusted) =>
        VerifyBundle(receiptText, trusted, null);

    /// <inheritdoc cref="VerifyBundle(string, IReadOnlyList{VerifierKey}, WitnessPolicy)"/>
    public static IReadOnlyList<VerifiedReceipt> VerifyBundle(
        ReadOnlySpan<byte> receiptFile, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy) =>
        VerifyBundle(Decode(receiptFile), trusted, policy);

    /// <summary>Verifies each part of a receipt by itself, and that it satisfies the policy, if there is one.</summary>
    /// <exception cref="ProofException">A part proves nothing: the message says which, why, and which line is at fault.</exception>
    public static IReadOnlyList<VerifiedReceipt> VerifyBundle(string receiptText, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy)
    {
        ArgumentNullException.ThrowIfNull(receiptText);
        ArgumentNullException.ThrowIfNull(trusted);
        if (ReceiptBundle.Read(receiptText, out var bundle) is { } fault)
        {
            throw fault.ToProofException();
        }

        var parts = bundle!.Parts;
        var verified = new VerifiedReceipt[parts.Count];
        var lines = 0;
        for (var i = 0; i < parts.Count; i++)
        {
            try
            {
                verified[i] = Verify(parts[i], trusted, policy);
            }
            catch (ProofException e) when (parts.Count > 1)
            {
                throw e.InPart(i + 1, lines);
            }

            lines += parts[i].Lines;
        }

        return verified;
    }

    /// <exception cref="ProofException">The bytes are not UTF-8.</exception>
    internal static string Decode(ReadOnlySpan<byte> file)
    {
        var text = new char[file.Length];
        var status = Utf8.ToUtf16(file, text, out var read, out var written, replaceInvalidSequences: false);
        if (status != OperationStatus.Done)
        {
            var line = 1 + file[..read].Count((byte)'\n');
            throw new ProofException(ProofFault.Malformed, line, "the bytes are not UTF-8.");
        }

        return new string(text, 0, written);
    }

    /// <summary>Verifies a part whose note is the same as that of a verified one.</summary>
    /// <exception cref="ProofException">The entry is not in the signed tree.</exception>
    internal static VerifiedReceipt VerifyBeside(Receipt receipt, VerifiedReceipt sameNote)
    {
        var leafHash = MerkleHash.Leaf(receipt.Entry.Span);
        CheckInclusion(receipt, leafHash, sameNote.Checkpoint);
        return sameNote with { Entry = receipt.Entry, Index = receipt.Index, LeafHash = leafHash };
    }

    /// <exception cref="ProofException">The part proves nothing.</exception>
    internal static VerifiedReceipt Verify(Receipt receipt, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy)
    {
        var (checkpoint, key, witnesses) = OpenCheckpoint(receipt.Note, receipt.LinesBeforeNote, trusted, policy);
        var leafHash = MerkleHash.Leaf(receipt.Entry.Span);
        CheckInclusion(receipt, leafHash, checkpoint);
        return new VerifiedReceipt(receipt.Entry, receipt.Index, leafHash, checkpoint, key)
        {
            Signers = SignersOf(receipt.Note, key),
            Witnesses = witnesses,
        };
    }

    /// <summary>Reads a signed checkpoint that follows the first lines of a file, and finds the trusted key that has signed it.</summary>
    /// <exception cref="ProofException">The text is not a checkpoint, its origin has not signed it, or it fails the policy.</exception>
    internal static (Checkpoint Checkpoint, VerifierKey Key, IReadOnlyList<Cosignature> Witnesses) OpenCheckpoint(
        SignedNote note, int linesBefore, IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy)
    {
        var checkpoint = Checkpoint.Read(note.Text, needsBlock: false, out var read) is { } fault
            ? throw fault.After(linesBefore).ToProofException()
            : read!;
        var witnesses = policy?.Open(note, linesBefore, checkpoint.Origin) ?? [];

        // With a policy no timeline inherits keys: a setback needs the verifier's consent.
        var keys = policy is null ? TrustedKeys.WithInherited(trusted, checkpoint.Origin) : [.. trusted.Where(key => !key.IsInherited)];
        return (checkpoint, FindSigner(note, linesBefore, checkpoint, keys, witnesses.Count > 0), witnesses);
    }

    // The note is verified, so each of its signatures by this key holds.
    private static string[] SignersOf(SignedNote note, VerifierKey key)
    {
        var signature = note.Signatures.First(one => (one.Name, one.KeyId) == (key.Name, key.KeyId)).Signature;
        return key.Members is { } list
            ? [.. MembersSignature.Read(signature.Span, list)!.Ballots.Select(ballot => list.Members[ballot.Member].Name)]
            : [];
    }

    private static VerifierKey FindSigner(
        SignedNote note, int linesBefore, Checkpoint checkpoint, IReadOnlyList<VerifierKey> trusted, bool isWitnessed)
    {
        var signers = note.OpenInFile(trusted, linesBefore);

        // Neither a signature nor a key id of this type covers the key's name: a key that several shards share verifies under each of their
        // names. So the key's name must be compared with the origin.
        var own = signers.Where(key => key.Name == checkpoint.Origin).ToList();
        if (own.Count == 0)
        {
            throw new ProofException(
                ProofFault.UnknownSigner,
                note.SignatureLine(0) + linesBefore,
                $"{signers[0].Name} has signed, and not the checkpoint's origin, {checkpoint.Origin}.");
        }

        // A caller that joins lists may have a key twice, once without its limit.
        var signer = trusted.FirstOrDefault(key => checkpoint.TreeSize > key.Replacement?.TreeSize && own.Contains(key));
        if (signer?.Replacement is { } change)
        {
            throw new ProofException(
                ProofFault.UnknownSigner,
                note.SignatureLine(0) + linesBefore,
                $"the key {signer.KeyId:x8} signs trees of at most {change.TreeSize} entries, and this one has {checkpoint.TreeSize}: "
                + (change.Next.IsSameKey(signer) ? "later ones were lost in a setback." : $"it was replaced by {change.Next.KeyId:x8}.")
                + (isWitnessed ? " Witnessed entries were given up." : ""));
        }

        note.RequireLowSignatures(own, linesBefore);
        return own[0];
    }

    private static void CheckInclusion(Receipt receipt, Hash256 leafHash, Checkpoint checkpoint)
    {
        if (receipt.Index >= checkpoint.TreeSize)
        {
            throw new ProofException(
                ProofFault.WrongRoot,
                Receipt.IndexLine,
                $"index {receipt.Index} is not in the signed tree, which has {checkpoint.TreeSize} entries.");
        }

        if (!InclusionProof.Verify(leafHash, receipt.Index, checkpoint.TreeSize, receipt.Path, checkpoint.Root))
        {
            throw new ProofException(
                ProofFault.WrongRoot,
                Receipt.EntryLine,
                $"the entry, its index and its path (lines {Receipt.EntryLine} to {receipt.LinesBeforeNote - 1}) do not lead to "
                + "the root that was signed: one of them was changed.");
        }
    }
}

/// <summary>The result of a verified receipt: the owner of <paramref name="Key"/> signed a tree that has this entry.</summary>
/// <param name="Entry">The entry's bytes.</param>
/// <param name="Index">Its position in the tree, from 0.</param>
/// <param name="LeafHash">The hash of its leaf.</param>
/// <param name="Checkpoint">The signed checkpoint.</param>
/// <param name="Key">The trusted key that signed it; its name is the checkpoint's origin.</param>
public sealed record VerifiedReceipt(
    ReadOnlyMemory<byte> Entry, ulong Index, Hash256 LeafHash, Checkpoint Checkpoint, VerifierKey Key)
{
    /// <summary>The names of the members that have signed, in a consortium ledger; otherwise empty.</summary>
    public IReadOnlyList<string> Signers { get; init; } = [];

    /// <summary>The policy's witnesses that have cosigned, in its order; empty if it was verified without a policy.</summary>
    public IReadOnlyList<Cosignature> Witnesses { get; init; } = [];

    /// <inheritdoc/>
    public bool Equals(VerifiedReceipt? other) => other is not null && Index == other.Index && LeafHash == other.LeafHash
        && Checkpoint == other.Checkpoint && Key == other.Key && Entry.Span.SequenceEqual(other.Entry.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Index, LeafHash, Checkpoint, Key);
}
