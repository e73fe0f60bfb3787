namespace Synod.Proofs;

/// <summary>
/// A file of trusted keys: a <see cref="VerifierKey"/> a line, and the notes of <see cref="KeyChange"/>s, which lead from a trusted key to
/// the one after it.
/// </summary>
public static class TrustedKeys
{
    /// <summary>Reads the keys of a file, and those that its notes lead to.</summary>
    /// <param name="text">The file. Empty lines between its parts, and white space around lines, do not count.</param>
    /// <exception cref="FormatException">
    /// A line is neither a key nor a part of a note, a trusted key's signature does not match, or a key has two successors.
    /// </exception>
    public static IReadOnlyList<VerifierKey> Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var file = new KeyFile(text, mayHaveKeys: true);
        return FollowAll(file.Keys.Distinct(), file.Changes);
    }

    /// <summary>Reads several files as one: a change in any of them applies to the keys of all, in any order of the files.</summary>
    /// <param name="files">The text of each file, with a name for error messages.</param>
    /// <exception cref="FormatException">As for <see cref="Parse"/>.</exception>
    public static IReadOnlyList<VerifierKey> ParseAll(IEnumerable<(string Name, string Text)> files)
    {
        ArgumentNullException.ThrowIfNull(files);
        var read = files.Select(file => new KeyFile(file.Text, mayHaveKeys: true, file.Name)).ToArray();
        return FollowAll(read.SelectMany(file => file.Keys).Distinct(), read.SelectMany(file => file.Changes));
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
        return FollowAll(trusted, new KeyFile(changes, mayHaveKeys: false).Changes);
    }

    /// <summary>The note with which a key has signed its own replacement; null if the changes have none, or do not hold.</summary>
    /// <param name="changes">The notes of changes, from any source.</param>
    public static SignedNote? FindChange(VerifierKey key, string changes)
    {
        ArgumentNullException.ThrowIfNull(changes);
        try
        {
            // Only the first note that claims the key is verified, so that a long answer of a stranger costs little.
            var found = new KeyFile(changes, mayHaveKeys: false).Changes.Find(one => one.Note.Names(key));
            return found is not null && FollowAll([key], [found])[0].Replacement is not null ? found.Note : null;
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

        var shared = SharedByTimelines(trusted, origin);
        var replaced = Array.FindAll(shared, HasOtherSuccessor);
        var inherited = shared.Where(key => !replaced.Any(key.IsSameKey)).Select(key => key.InheritedBy(origin));
        return [.. trusted, .. inherited.Except(trusted)];
    }

    // The keys of an origin's shard; none if the user has chosen a timeline of it.
    private static VerifierKey[] SharedByTimelines(IReadOnlyList<VerifierKey> trusted, string origin)
    {
        // Comparing the number first spares parsing the names of up to 255 other shards.
        var shard = Timeline.ShardOf(origin);
        var number = origin.Split('/')[^1];
        var ofShard = trusted.Where(key => key.Name.EndsWith(number, StringComparison.Ordinal))
            .Where(key => key.Members is null && Timeline.ShardOf(key.Name) == shard).ToArray();
        return ofShard.Any(key => !key.IsInherited && !Timeline.Of(key.Name).IsFirst) ? [] : ofShard;
    }

    private static bool HasOtherSuccessor(VerifierKey key) => key.Replacement?.Next.IsSameKey(key) == false;

    // A shard's tree grows through all its timelines, so the sizes give the order of its changes, whatever their order in the files.
    private static List<VerifierKey> FollowAll(IEnumerable<VerifierKey> trusted, IEnumerable<ChangeInFile> changes)
    {
        var keys = trusted.ToList();
        foreach (var ofShard in changes.GroupBy(one => Timeline.ShardOf(one.Change.Origin)))
        {
            foreach (var change in ofShard.OrderBy(one => one.Change.TreeSize).ThenBy(one => one.Note.ToString(), StringComparer.Ordinal))
            {
                FollowOne(keys, change);
            }
        }

        return keys;
    }

    private static void FollowOne(List<VerifierKey> keys, ChangeInFile found)
    {
        var (change, note, file, line) = found;

        // Timelines that share a key share its successor too, so it may have only one in all of them.
        var replacedElsewhere = SharedByTimelines(keys, change.Origin)
            .Where(key => key.Name != change.Origin && HasOtherSuccessor(key) && !key.IsSameKey(change.Next))
            .Select(key => key.InheritedBy(change.Origin)).ToArray();

        // The same public key may be trusted under the names of other logs too.
        VerifierKey[] known = [.. WithInherited(keys, change.Origin).Where(key => key.Name == change.Origin), .. replacedElsewhere];
        if (!known.Any(note.Names))
        {
            return;
        }

        IReadOnlyList<VerifierKey> signers;
        try
        {
            signers = note.Open(known);
            note.RequireLowSignatures(signers, linesBefore: 0);
        }
        catch (ProofException e)
        {
            throw file.Fault(line, "A change of key does not hold. " + e.Message, e);
        }

        foreach (var signer in signers)
        {
            if (replacedElsewhere.Contains(signer) || signer.ReplacedBy(change) is not { } replaced)
            {
                throw file.Fault(line, $"The key {signer.KeyId:x8} of {signer.Name} has two successors: "
                    + "one of the changes is forged, or of a copy of the log.");
            }

            AddNew(keys, signer);
            keys[keys.IndexOf(signer)] = replaced;
        }

        AddNew(keys, change.Next with { IsInherited = signers.All(signer => signer.IsInherited) });
    }

    private static void AddNew(List<VerifierKey> keys, VerifierKey key)
    {
        if (!keys.Contains(key))
        {
            keys.Add(key);
        }
    }
}
