namespace Synod.Proofs;

/// <summary>The syntax of a file of <see cref="TrustedKeys"/>. Reading it verifies no signature.</summary>
internal sealed class KeyFile
{
    private const string SignaturePrefix = "— ";
    private const string Neither = "Expected a verifier key or a signed key change, as 'synod signing-key history' prints them.";

    // Unicode's white space other than line breaks, and the byte order mark: editors and mail programs add them.
    private const string Padding =
        "\t\v \u00A0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200A\u202F\u205F\u3000\uFEFF";

    private readonly string? _name;

    /// <exception cref="FormatException">A line is neither a key, where keys are allowed, nor a part of a change.</exception>
    public KeyFile(string text, bool mayHaveKeys, string? name = null)
    {
        _name = name;
        if (text.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            throw new FormatException($"{name ?? "This"} is a private key. Keep it secret, and verify with the public keys "
                + "that 'synod signing-key history' prints.");
        }

        var lines = Array.ConvertAll(text.ReplaceLineEndings("\n").Split('\n'), line => line.AsSpan().Trim(Padding).ToString());
        for (var i = 0; i < lines.Length; i++)
        {
            if (mayHaveKeys && lines[i].Contains('+', StringComparison.Ordinal))
            {
                Keys.Add(ReadKey(lines[i], i + 1));
            }
            else if (lines[i].Length > 0)
            {
                // A change has a line with a key too, which must not be read as a trusted key.
                var end = EndOfNote(lines, i);
                Changes.Add(ReadChange(string.Join('\n', lines[i..end]) + "\n", i + 1));
                i = end - 1;
            }
        }
    }

    public List<VerifierKey> Keys { get; } = [];

    public List<ChangeInFile> Changes { get; } = [];

    public FormatException Fault(int line, string message, Exception? inner = null) =>
        new((_name is null ? "" : $"{_name} is not a file of verifier keys. ") + $"Line {line}: {message}", inner);

    private VerifierKey ReadKey(string text, int line)
    {
        try
        {
            return VerifierKey.Parse(text);
        }
        catch (FormatException e)
        {
            throw Fault(line, e.Message, e);
        }
    }

    private ChangeInFile ReadChange(string source, int line) =>
        SignedNote.TryParse(source, out var note) && KeyChange.TryParse(note.Text, out var change)
            ? new ChangeInFile(change, note, this, line)
            : throw Fault(line, Neither);

    // After its text and an empty line, a note has one signature a line.
    private int EndOfNote(string[] lines, int start)
    {
        var end = Array.FindIndex(lines, start, line => line.StartsWith(SignaturePrefix, StringComparison.Ordinal));
        while (end >= 0 && end < lines.Length && lines[end].StartsWith(SignaturePrefix, StringComparison.Ordinal))
        {
            end++;
        }

        return end >= 0 ? end : throw Fault(start + 1, Neither);
    }
}

/// <summary>An unverified change, with the line of its file at which its note begins.</summary>
internal sealed record ChangeInFile(KeyChange Change, SignedNote Note, KeyFile File, int Line);
