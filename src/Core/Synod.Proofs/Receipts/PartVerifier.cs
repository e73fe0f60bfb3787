using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;

namespace Synod.Proofs;

/// <summary>
/// Verifies the parts of a text of any length as its bytes arrive, each part by itself (docs/reference/formats.md, "Receipt"). It keeps
/// only the part that is unfinished. The caller, which can decode the entries, must check that the parts belong together.
/// </summary>
/// <remarks>A <see cref="ProofException"/> counts its part in the whole text, and its line in that part.</remarks>
/// <param name="trusted">The keys that the verifier trusts, each under the origin for which it trusts it.</param>
/// <param name="policy">The witnesses that must have cosigned each part; null for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PartVerifier(IReadOnlyList<VerifierKey> trusted, WitnessPolicy? policy)
{
    // A UTF-16 code unit takes up to three bytes in UTF-8.
    private const int MaxPartBytes = 3 * Receipt.MaxLength;

    private static readonly byte[] Border = Encoding.ASCII.GetBytes($"\n{Receipt.Magic}\n");

    private readonly IReadOnlyList<VerifierKey> _trusted = trusted ?? throw new ArgumentNullException(nameof(trusted));
    private readonly List<byte> _unfinished = [];
    private (SignedNote Note, VerifiedReceipt Part)? _previous;
    private int _verified;

    /// <summary>Takes the next bytes of the text, which may be cut anywhere.</summary>
    /// <returns>The parts that are now known to be complete, since another part follows them.</returns>
    /// <exception cref="ProofException">A part proves nothing.</exception>
    public IReadOnlyList<VerifiedReceipt> Add(ReadOnlySpan<byte> bytes)
    {
        // A border may begin in the earlier bytes.
        var searched = Math.Max(0, _unfinished.Count - Border.Length);
        _unfinished.AddRange(bytes);
        var text = CollectionsMarshal.AsSpan(_unfinished);
        var parts = new List<VerifiedReceipt>();
        var start = 0;
        while (text[searched..].IndexOf(Border) is >= 0 and var found)
        {
            var end = searched + found + 1;
            parts.Add(Verify(text[start..end]));
            start = end;
            searched = end;
        }

        _unfinished.RemoveRange(0, start);
        return _unfinished.Count <= MaxPartBytes
            ? parts
            : throw new ProofException(ProofFault.Malformed, _verified + 1, 1, $"a receipt has at most {Receipt.MaxLength} characters.");
    }

    /// <summary>Verifies the last part, after all bytes were added.</summary>
    /// <exception cref="ProofException">The part proves nothing, or the text is empty.</exception>
    public VerifiedReceipt Finish() => Verify(CollectionsMarshal.AsSpan(_unfinished));

    private VerifiedReceipt Verify(ReadOnlySpan<byte> bytes)
    {
        try
        {
            if (Receipt.Read(ReceiptVerifier.Decode(bytes), out var receipt) is { } fault)
            {
                throw fault.ToProofException();
            }

            // The entries of one block share their checkpoint, and its signature is the slowest check.
            var part = _previous is var (note, earlier) && note == receipt!.Note
                ? ReceiptVerifier.VerifyBeside(receipt, earlier)
                : ReceiptVerifier.Verify(receipt!, _trusted, policy);
            _previous = (receipt!.Note, part);
            _verified++;
            return part;
        }
        catch (ProofException exception)
        {
            throw exception.InPart(_verified + 1, linesBefore: 0);
        }
    }
}
