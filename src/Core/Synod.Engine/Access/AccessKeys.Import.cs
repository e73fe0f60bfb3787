namespace Synod.Engine.Access;

/// <content>
/// The rules for importing the API keys of another store. A recorded revocation always wins, whatever the order of imports.
/// </content>
public sealed partial class AccessKeys
{
    /// <summary>True if this author id belongs to a valid key.</summary>
    internal bool IsValid(AuthorId author) => NameOf(author) is { } name && Named(name)?.Author == author;

    /// <summary>
    /// Returns the names that these authors' keys had when their records were loaded, even if the names have been erased since.
    /// </summary>
    internal IEnumerable<string> FormerNamesOf(IReadOnlySet<AuthorId> authors) =>
        _history.Where(record => authors.Contains(record.Author)).Select(record => record.Name).OfType<string>().Distinct();

    /// <summary>Returns the records to append in order to import the keys of another store.</summary>
    /// <param name="others">All records of each key.</param>
    /// <param name="validThere">The hashes of the other store's valid keys.</param>
    /// <param name="revoke">Makes the record of a revocation that the other store does not have.</param>
    internal List<KeyRecord> ChangesFor(
        IEnumerable<IGrouping<AuthorId, KeyRecord>> others, IReadOnlySet<string> validThere, Func<AuthorId, string, KeyRecord> revoke)
    {
        var keys = this;
        var records = new List<KeyRecord>();
        foreach (var other in others)
        {
            KeyRecord[] changes = [.. keys.ChangesFor([.. other], validThere, revoke)];
            keys = keys.With(changes);
            records.AddRange(changes);
        }

        return records;
    }

    private IEnumerable<KeyRecord> ChangesFor(KeyRecord[] other, IReadOnlySet<string> validThere, Func<AuthorId, string, KeyRecord> revoke)
    {
        var author = other[0].Author;
        var hash = other[0].Hash;
        var last = other[^1];
        if (last.Step == KeyStep.Created && !_revokedHashes.Contains(hash!) && (IsValid(author) || !Knows(author)))
        {
            return Knows(author) || Named(last.Name!) is not null || HasHash(hash!) ? [] : other;
        }

        var twin = hash is not null ? _byHash.GetValueOrDefault(hash) : Knows(author) ? null : RecreatedFirst(last.Name, validThere);
        KeyRecord[] ofTwin = twin is null || twin.Author == author ? [] : [revoke(twin.Author, twin.Name)];
        if (!Knows(author))
        {
            return ofTwin.Concat(last.Step == KeyStep.Created ? other.Append(revoke(author, last.Name!)) : other);
        }

        var name = NameOf(author);
        var revocation = Array.Find(other, record => record.Step == KeyStep.Revoked);
        return ofTwin
            .Concat(IsValid(author) ? [revocation is null ? revoke(author, name!) : revocation with { Name = name }] : [])
            .Concat(last.Step == KeyStep.Forgotten && name is not null ? [last] : []);
    }

    // Finds the valid key named "first" here, if an imported revocation of that name must revoke it too. A restored service creates its
    // first key again, usually from the same secret, which would undo the revocation. The key is matched by name, because revocations from
    // before the keys moved to the key log have no hash.
    private AccessKey? RecreatedFirst(string? revoked, IReadOnlySet<string> validThere) =>
        revoked == AccessKey.FirstName && Named(revoked) is { CreatedBy: null } first && !validThere.Contains(first.Hash) ? first : null;
}

/// <summary>The effect of an import of keys.</summary>
/// <param name="Added">The author ids of the keys that were added, whether valid or revoked.</param>
/// <param name="Revoked">The names of the keys that were valid here or in the other store, and that the import has revoked.</param>
public sealed record KeyImport(IReadOnlySet<AuthorId> Added, IReadOnlyList<string> Revoked)
{
    /// <summary>The numbers of the acceptors that did not answer, and may still have a name that the import has erased.</summary>
    public IReadOnlyList<int> MissingAcceptors { get; init; } = [];
}
