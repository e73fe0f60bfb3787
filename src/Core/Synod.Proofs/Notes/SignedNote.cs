using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Synod.Proofs;

/// <summary>
/// A text signed by one or more keys (C2SP signed-note): the text, an empty line, a line for each signature. The text counts as
/// signed only after <see cref="Verify"/> or <see cref="Open"/>.
/// </summary>
/// <param name="Text">The signed text, with the newline at its end. No control characters but newlines.</param>
/// <param name="Signatures">The signatures in the order of their lines: 1 to <see cref="MaxSignatures"/>.</param>
/// <exception cref="ArgumentException">
/// The text has a forbidden character or no newline at its end, or there are too few or too many signatures.
/// </exception>
public sealed record SignedNote(string Text, IReadOnlyList<NoteSignature> Signatures)
{
    /// <summary>The most signatures that a note may have. C2SP wants at least 16 to be accepted.</summary>
    public const int MaxSignatures = 64;

    /// <summary>The most characters that a note may have: enough for as many post-quantum signatures of 5 kB.</summary>
    public const int MaxLength = 1 << 20;

    /// <summary>The signed text, with the newline at its end.</summary>
    public string Text { get; } = FindFaultInText(Text) is { } fault
        ? throw new ArgumentException($"Line {fault.Line}: {fault.Message}", nameof(Text))
        : Text;

    /// <summary>The signatures in the order of their lines.</summary>
    public IReadOnlyList<NoteSignature> Signatures { get; } = Signatures.Count is > 0 and <= MaxSignatures
        ? [.. Signatures]
        : throw new ArgumentException($"A note has 1 to {MaxSignatures} signatures.", nameof(Signatures));

    /// <summary>Composes a note of a text and its signature.</summary>
    /// <param name="text">The signed text, in UTF-8; it ends in a newline.</param>
    /// <param name="key">The key that signed.</param>
    /// <param name="derSignature">
    /// The signature, DER. Both (r, s) and (r, n - s) verify. The note gets the form with the smaller s, the only one that <see
    /// cref="ReceiptVerifier"/> accepts. For a member list it is a <see cref="MembersSignature"/>.
    /// </param>
    /// <exception cref="ArgumentException">The text cannot be that of a note, or the signature is malformed.</exception>
    public static SignedNote Compose(string text, VerifierKey key, ReadOnlyMemory<byte> derSignature)
    {
        ArgumentNullException.ThrowIfNull(text);
        ArgumentNullException.ThrowIfNull(key);
        var signature = key.Members is not null ? derSignature : EcdsaSignature.Decode(derSignature.Span)?.ToLow().Encode()
            ?? throw new ArgumentException("This is not an ECDSA signature over P-256 in DER.", nameof(derSignature));
        return new SignedNote(text, [new NoteSignature(key.Name, key.KeyId, signature)]);
    }

    /// <summary>Reads a note; false if <paramref name="source"/> is not one. Verifies no signature.</summary>
    public static bool TryParse([NotNullWhen(true)] string? source, [NotNullWhen(true)] out SignedNote? note)
    {
        note = null;
        return source is not null && Read(source, out note) is null;
    }

    /// <summary>Reads a note. Verifies no signature.</summary>
    /// <exception cref="FormatException">The text is not a note: the message says which line is wrong.</exception>
    public static SignedNote Parse(string source)
    {
        ArgumentNullException.ThrowIfNull(source);
        return Read(source, out var note) is { } fault ? throw fault.ToFormatException() : note!;
    }

    /// <summary>
    /// True if at least one trusted key signed the text, and no signature by a trusted key fails. Signatures by other keys are
    /// ignored, as C2SP demands: a change in their lines goes unnoticed.
    /// </summary>
    public bool Verify(IEnumerable<VerifierKey> trusted)
    {
        var checks = Check(trusted);
        return checks.Count > 0 && checks.All(check => check.Key is not null);
    }

    /// <summary>The trusted keys that signed the text, at least one, in the order of their lines.</summary>
    /// <exception cref="ProofException">
    /// No trusted key signed (<see cref="ProofFault.UnknownSigner"/>), or the signature of one fails
    /// (<see cref="ProofFault.BadSignature"/>).
    /// </exception>
    public IReadOnlyList<VerifierKey> Open(IEnumerable<VerifierKey> trusted) =>
        OpenInFile(trusted, linesBefore: 0);

    /// <inheritdoc/>
    public bool Equals(SignedNote? other) =>
        other is not null && Text == other.Text && Signatures.SequenceEqual(other.Signatures);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Text, Signatures.Count);

    /// <summary>The note as text, byte for byte as it was read.</summary>
    public override string ToString() => $"{Text}\n{string.Concat(Signatures.Select(signature => $"{signature}\n"))}";

    /// <summary>As <see cref="Open"/>, for a note that begins after <paramref name="linesBefore"/> lines of its file.</summary>
    internal IReadOnlyList<VerifierKey> OpenInFile(IEnumerable<VerifierKey> trusted, int linesBefore)
    {
        var checks = Check(trusted);
        if (checks.Count == 0)
        {
            throw new ProofException(
                ProofFault.UnknownSigner,
                SignatureLine(0) + linesBefore,
                $"no key that is trusted here has signed; the note names {string.Join(", ", Signatures.Select(Describe))}.");
        }

        foreach (var (position, key) in checks)
        {
            if (key is null)
            {
                var first = 1 + linesBefore;
                var last = SignatureLine(0) - 2 + linesBefore;
                throw new ProofException(
                    ProofFault.BadSignature,
                    first,
                    $"the signature of {Describe(Signatures[position])} in line {SignatureLine(position) + linesBefore} "
                    + $"does not match the text of lines {first} to {last}: one of them was changed.");
            }
        }

        return [.. checks.Select(check => check.Key!)];
    }

    /// <summary>True if a line has the key's name and id. Verifies nothing.</summary>
    internal bool Names(VerifierKey key) => Signatures.Any(line => (line.Name, line.KeyId) == (key.Name, key.KeyId));

    /// <exception cref="ProofException">A signature of one of these keys has the larger s, which no ledger writes.</exception>
    internal void RequireLowSignatures(IReadOnlyList<VerifierKey> signers, int linesBefore)
    {
        for (var i = 0; i < Signatures.Count; i++)
        {
            var (name, keyId, signature) = Signatures[i];
            if (signers.Any(key => key.Name == name && key.KeyId == keyId) && EcdsaSignature.Decode(signature.Span) is { IsLow: false })
            {
                throw new ProofException(
                    ProofFault.BadSignature,
                    SignatureLine(i) + linesBefore,
                    "the signature was changed: its s is not the smaller of the two that verify.");
            }
        }
    }

    /// <summary>The line of a signature, from 1.</summary>
    internal int SignatureLine(int position) => NoteSyntax.LineOf(Text, Text.Length) + 1 + position;

    /// <summary>Reads a note. Returns its first fault, or null.</summary>
    internal static TextFault? Read(string source, out SignedNote? note)
    {
        note = null;
        if (source.Length > MaxLength)
        {
            return new TextFault(1, $"a note has at most {MaxLength} characters.");
        }

        if (NoteSyntax.FindBadCharacter(source) is { } fault)
        {
            return fault;
        }

        if (!source.EndsWith('\n'))
        {
            return new TextFault(NoteSyntax.LineOf(source, source.Length), "the last line does not end in a newline.");
        }

        // The text may have empty lines too: the last one ends it.
        var border = source.LastIndexOf("\n\n", StringComparison.Ordinal);
        if (border < 0)
        {
            var signature = source.IndexOf("\n— ", StringComparison.Ordinal);
            return new TextFault(
                NoteSyntax.LineOf(source, signature < 0 ? source.Length - 1 : signature + 1),
                "there is no empty line between a text and its signatures.");
        }

        var text = source[..(border + 1)];
        var firstLine = NoteSyntax.LineOf(source, border + 2);
        if (border + 2 == source.Length)
        {
            return new TextFault(firstLine, "there is no signature, or the text does not end with exactly one newline.");
        }

        var lines = source[(border + 2)..^1].Split('\n');
        if (lines.Length > MaxSignatures)
        {
            return new TextFault(firstLine + MaxSignatures, $"a note has at most {MaxSignatures} signatures.");
        }

        var signatures = new NoteSignature[lines.Length];
        for (var i = 0; i < lines.Length; i++)
        {
            if (NoteSignature.Read(lines[i], out var signature) is { } message)
            {
                return new TextFault(firstLine + i, message);
            }

            signatures[i] = signature!;
        }

        note = new SignedNote(text, signatures);
        return null;
    }

    // Each signature that names a trusted key, with that key if it verifies, else null. If two trusted keys have the same name
    // and id, either may verify it.
    private List<(int Position, VerifierKey? Key)> Check(IEnumerable<VerifierKey> trusted)
    {
        ArgumentNullException.ThrowIfNull(trusted);
        var keys = trusted.ToLookup(key => (key.Name, key.KeyId));
        var message = Encoding.UTF8.GetBytes(Text);
        var checks = new List<(int, VerifierKey?)>();
        for (var i = 0; i < Signatures.Count; i++)
        {
            var signature = Signatures[i];
            if (keys.Contains((signature.Name, signature.KeyId)))
            {
                checks.Add((i, keys[(signature.Name, signature.KeyId)]
                    .FirstOrDefault(key => key.Verify(message, signature.Signature.Span))));
            }
        }

        return checks;
    }

    private static TextFault? FindFaultInText(string text) =>
        NoteSyntax.FindBadCharacter(text) ?? (text.EndsWith('\n')
            ? null
            : new TextFault(NoteSyntax.LineOf(text, text.Length), "the text does not end in a newline."));

    private static string Describe(NoteSignature signature) => $"{signature.Name}+{signature.KeyId:x8}";
}
