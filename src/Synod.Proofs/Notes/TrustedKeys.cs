namespace Synod.Proofs;

/// <summary>
/// A file of trusted keys: a <see cref="VerifierKey"/> a line, and the notes of <see cref="KeyChange"/>s, which lead from a trusted key to
/// the one after it.
/// </summary>
public static class TrustedKeys
{
    private const string SignaturePrefix = "— ";
    private const string Neither = "It is neither a verifier key nor the beginning of a signed change of one.";

    /// <summary>Reads the keys of a file, and those that its notes lead to.</summary>
    /// <param name="text">The file. Empty lines between its parts do not count.</param>
    /// <exception cref="FormatException">
    /// A line is neither a key nor a part of a note, a trusted key's signature does not match, or a key has two successors.
    /// </exception>
    public static IReadOnlyList<VerifierKey> Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var lines = text.ReplaceLineEndings("\n").Split('\n');
        var keys = new List<VerifierKey>();
        for (var i = 0; i < lines.Length;)
        {
            if (lines[i].Contains('+', StringComparison.Ordinal))
            {
                AddNew(keys, ReadKey(lines[i], i + 1));
                lines[i] = "";
            }

            // Skips whole notes: a change's note has a line with a key too, which must not be read as a trusted key.
            i = lines[i].Length == 0 ? i + 1 : EndOfNote(lines, i);
        }

        return Follow(keys, string.Join('\n', lines));
    }

    /// <summary>Adds the keys that signed changes lead to.</summary>
    /// <remarks>
    /// A key that was replaced is trusted for the trees that it may sign, and no longer for larger ones. A note that no trusted key has
    /// signed changes nothing.
    /// </remarks>
    /// <param name="trusted">The keys to begin with.</param>
    /// <param name="changes">The notes of changes, from any source, with only empty lines between them.</param>
    /// <exception cref="FormatException">
    /// A line is not part of a note, a trusted key's signature does not match, or a key has two successors.
    /// </exception>
    public static IReadOnlyList<VerifierKey> Follow(IReadOnlyList<VerifierKey> trusted, string changes)
    {
        ArgumentNullException.ThrowIfNull(trusted);
        ArgumentNullException.ThrowIfNull(changes);
        var keys = trusted.ToList();
        foreach (var (line, note) in NotesIn(changes))
        {
            Follow(keys, line, note);
        }

        return keys;
    }

    /// <summary>The note with which a key has signed its own replacement; null if the changes have none, or do not hold.</summary>
    /// <param name="key">The key.</param>
    /// <param name="changes">The notes of changes, from any source.</param>
    public static SignedNote? FindChange(VerifierKey key, string changes)
    {
        ArgumentNullException.ThrowIfNull(changes);
        try
        {
            // Only the first note that claims the key is verified, so that a long answer of a stranger costs little.
            var note = NotesIn(changes).Select(one => SignedNote.Parse(one.Note))
                .FirstOrDefault(one => one.Signatures.Any(signature => (signature.Name, signature.KeyId) == (key.Name, key.KeyId)));
            return note is not null && Follow([key], note.ToString())[0].Replacement is not null ? note : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>
    /// The keys, and those that a timeline's origin inherits. Keys that name no timeline of a shard verify all its timelines, so that a
    /// program with old keys keeps working after a setback. A key that a different one has replaced may be stolen, and is not inherited.
    /// </summary>
    internal static IReadOnlyList<VerifierKey> WithInherited(IReadOnlyList<VerifierKey> trusted, string origin)
    {
        if (Timeline.Of(origin).IsFirst)
        {
            return trusted;
        }

        var ofShard = trusted.Where(key => key.Members is null && Timeline.AreOfOneShard(key.Name, origin)).ToArray();
        var replaced = ofShard.Where(key => key.Replacement?.Next.IsSameKey(key) == false).ToArray();
        return ofShard.Any(key => !key.IsInherited && !Timeline.Of(key.Name).IsFirst)
            ? trusted
            : [.. trusted.Union(ofShard.Where(key => !replaced.Any(key.IsSameKey)).Select(key => key.InheritedBy(origin)))];
    }

    private static VerifierKey ReadKey(string text, int line)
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

    private static IEnumerable<(int Line, string Note)> NotesIn(string changes)
    {
        var lines = changes.Split('\n');
        for (var i = 0; i < lines.Length;)
        {
            var end = lines[i].Length == 0 ? i + 1 : EndOfNote(lines, i);
            if (lines[i].Length > 0)
            {
                yield return (i + 1, string.Concat(lines[i..end].Select(line => line + "\n")));
            }

            i = end;
        }
    }

    // After its text and an empty line, a note has one signature a line.
    private static int EndOfNote(string[] lines, int start)
    {
        var end = Array.FindIndex(lines, start, line => line.StartsWith(SignaturePrefix, StringComparison.Ordinal));
        while (end >= 0 && end < lines.Length && lines[end].StartsWith(SignaturePrefix, StringComparison.Ordinal))
        {
            end++;
        }

        return end >= 0 ? end : throw Fault(start + 1, Neither);
    }

    private static void Follow(List<VerifierKey> keys, int line, string source)
    {
        if (!SignedNote.TryParse(source, out var note) || !KeyChange.TryParse(note.Text, out var change))
        {
            throw Fault(line, Neither);
        }

        // The same public key may be trusted under the names of other logs too.
        var known = WithInherited(keys, change.Origin).Where(key => key.Name == change.Origin).ToArray();
        if (!note.Signatures.Any(signature => known.Any(key => (signature.Name, signature.KeyId) == (key.Name, key.KeyId))))
        {
            return;
        }

        VerifierKey signer;
        try
        {
            signer = note.Open(known)[0];
        }
        catch (ProofException e)
        {
            throw Fault(line, "A change of key does not hold. " + e.Message, e);
        }

        AddNew(keys, signer);
        keys[keys.IndexOf(signer)] = signer.ReplacedBy(change) ?? throw Fault(
            line, $"The key {signer.KeyId:x8} of {signer.Name} has two successors: one of the changes is forged, or of a copy of the log.");
        AddNew(keys, change.Next with { IsInherited = signer.IsInherited });
    }

    private static void AddNew(List<VerifierKey> keys, VerifierKey key)
    {
        if (!keys.Contains(key))
        {
            keys.Add(key);
        }
    }

    private static FormatException Fault(int line, string message, Exception? inner = null) => new($"Line {line}: {message}", inner);
}
