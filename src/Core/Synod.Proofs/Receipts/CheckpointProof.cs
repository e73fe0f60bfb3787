using System.Globalization;

namespace Synod.Proofs;

/// <summary>
/// A signed checkpoint, with the proof that its tree continues an earlier one. Its text is the body of the request <c>add-checkpoint</c> of
/// C2SP tlog-witness (docs/reference/formats.md, "Checkpoint with a proof").
/// </summary>
/// <param name="OldSize">How many entries the earlier tree has.</param>
/// <param name="Path">The <see cref="ConsistencyProof"/>.</param>
/// <param name="Note">The signed checkpoint.</param>
public sealed record CheckpointProof(ulong OldSize, IReadOnlyList<Hash256> Path, SignedNote Note)
{
    private const string OldPrefix = "old ";

    private int LinesBeforeNote => 1 + Path.Count + 1;

    /// <summary>Reads a file. Verifies nothing.</summary>
    /// <exception cref="ProofException">The file has another format: the message says which line is wrong.</exception>
    public static CheckpointProof Parse(ReadOnlySpan<byte> file) =>
        Read(ReceiptVerifier.Decode(file), out var proof) is { } fault ? throw fault.ToProofException() : proof!;

    /// <summary>Verifies the signature, and that the tree continues that of an earlier checkpoint.</summary>
    /// <param name="trusted">The keys that the verifier trusts.</param>
    /// <param name="earlier">A checkpoint that was verified before; null to verify the signature alone.</param>
    /// <returns>The checkpoint: the next proof begins with its <see cref="Checkpoint.TreeSize"/>.</returns>
    /// <exception cref="ProofException">The proof does not hold: the message says why.</exception>
    public Checkpoint Verify(IReadOnlyList<VerifierKey> trusted, Checkpoint? earlier = null)
    {
        ArgumentNullException.ThrowIfNull(trusted);
        var (checkpoint, _, _) = ReceiptVerifier.OpenCheckpoint(Note, LinesBeforeNote, trusted, null);
        if (earlier is null)
        {
            return checkpoint;
        }

        if (earlier.TreeSize != OldSize)
        {
            throw new ProofException(
                ProofFault.Untied, 1, $"the proof begins with {OldSize} entries, and the earlier checkpoint has {earlier.TreeSize}.");
        }

        // Origins are not compared: a store that is restored under another name goes on with the same tree.
        return ConsistencyProof.Verify(OldSize, checkpoint.TreeSize, earlier.Root, checkpoint.Root, Path)
            ? checkpoint
            : throw new ProofException(
                ProofFault.WrongRoot,
                $"The tree of {checkpoint.TreeSize} entries does not continue that of {OldSize}: its history or the proof was changed.");
    }

    /// <inheritdoc/>
    public bool Equals(CheckpointProof? other) => other is not null && (OldSize, Note) == (other.OldSize, other.Note)
        && Path.SequenceEqual(other.Path);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(OldSize, Note);

    /// <summary>The file's text. Write it as UTF-8, without a byte order mark.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{OldPrefix}{OldSize}\n{string.Concat(Path.Select(hash => hash.ToBase64() + "\n"))}\n{Note}");

    private static TextFault? Read(string source, out CheckpointProof? proof)
    {
        proof = null;
        if (NoteSyntax.FindBadCharacter(source) is { } characterFault)
        {
            return characterFault;
        }

        var border = source.IndexOf("\n\n", StringComparison.Ordinal);
        var header = source[..Math.Max(border, 0)].Split('\n');
        if (!header[0].StartsWith(OldPrefix, StringComparison.Ordinal)
            || !NoteSyntax.TryReadNumber(header[0].AsSpan(OldPrefix.Length), out var oldSize))
        {
            return new TextFault(1, "the file begins with 'old' and a size; hashes, an empty line and a checkpoint follow.");
        }

        var fault = Receipt.ReadPath(header.AsSpan(1), out var path)?.After(1);
        SignedNote? note = null;
        fault ??= SignedNote.Read(source[(border + 2)..], out note)?.After(header.Length + 1);
        proof = fault is null ? new CheckpointProof(oldSize, path, note!) : null;
        return fault;
    }
}
