using System.ComponentModel;
using System.Globalization;

namespace Synod.Proofs;

/// <summary>Two ballots that convict a member of a lie, verified (docs/reference/formats.md, "Evidence").</summary>
/// <param name="Origin">The ledger's origin.</param>
/// <param name="Member">The faulty member's name.</param>
/// <param name="Slot">The slot of both ballots.</param>
/// <param name="Lie">The contradiction in words: "two votes in block 8,040, round 0".</param>
/// <param name="Text">The two ballots as signed notes, one after the other.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Evidence(string Origin, string Member, ulong Slot, string Lie, string Text)
{
    /// <summary>The most characters of evidence.</summary>
    public const int MaxLength = 4_096;

    /// <summary>One of the two notes.</summary>
    /// <param name="text">Its <see cref="BallotText"/>.</param>
    /// <param name="signature">Its signature: r and s.</param>
    /// <exception cref="ArgumentException">The signature is malformed.</exception>
    public static string NoteOf(Member member, string text, ReadOnlySpan<byte> signature)
    {
        return SignedNote.Compose(text, member.Key, EcdsaSignature.FromFixedSize(signature)?.Encode()).ToString();
    }

    /// <summary>Verifies evidence, offline.</summary>
    /// <param name="text">The file.</param>
    /// <param name="trusted">The trusted keys, among them the members' key of the ledger.</param>
    /// <exception cref="ProofException">It convicts no member: the message says why.</exception>
    public static Evidence Verify(string text, IReadOnlyList<VerifierKey> trusted)
    {
        text = text.ReplaceLineEndings("\n");
        var signature = text.Length > MaxLength ? -1 : text.IndexOf("\n\n— ", StringComparison.Ordinal);
        var border = signature < 0 ? 0 : text.IndexOf('\n', signature + 2) + 1;
        if (!SignedNote.TryParse(text[..border], out var first) || !SignedNote.TryParse(text[border..].TrimEnd('\n') + "\n", out var second)
            || BallotText.Read(first.Text) is not { } one || BallotText.Read(second.Text) is not { } other)
        {
            throw new ProofException(ProofFault.Malformed, "Evidence is two ballots, each as a signed note.");
        }

        var members = trusted.Where(key => key.Name == one.Origin).SelectMany(key => key.Members?.Members ?? []).ToArray();
        var signer = members.Length > 0
            ? first.Open(members.Select(member => member.Key).Distinct())[0]
            : throw new ProofException(ProofFault.UnknownSigner, $"No key that is trusted here lists the members of {one.Origin}.");
        second.OpenInFile([signer], text.AsSpan(0, border).Count('\n'));
        var lie = (one.Origin, one.Slot, one.Round) != (other.Origin, other.Slot, other.Round) ? null : (one.Kind, other.Kind) switch
        {
            (BallotText.FinalWord, BallotText.SkipWord) or (BallotText.SkipWord, BallotText.FinalWord) => "a final and a skip",
            _ when one.Block == other.Block => null,
            (BallotText.VoteWord, BallotText.SkipWord) or (BallotText.SkipWord, BallotText.VoteWord) =>
                "a skip that does not name its vote",
            _ => one.Kind == other.Kind ? $"two {one.Kind}s" : null,
        };
        return lie is null
            ? throw new ProofException(ProofFault.Untied, $"{signer.Name} has signed both ballots, and they do not contradict each other.")
            : new Evidence(
                one.Origin, signer.Name, one.Slot,
                string.Create(CultureInfo.InvariantCulture, $"{lie} in block {one.Slot:N0}, round {one.Round}"), text);
    }
}
