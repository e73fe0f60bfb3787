using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The stores that a signing key has served. The folder outlasts a lost volume or database, which would otherwise look like the place for a
/// new store. It begins beside the key's file if files last there, and otherwise in the user's <see cref="StateFolder"/>.
/// </summary>
/// <remarks>
/// The list is read at the construction. Do that before looking for the store, since another process may create and list it meanwhile.
/// </remarks>
public sealed class KeyMemory
{
    private readonly string[] _keys;
    private readonly MemoryFile<Served?[]> _file;

    private KeyMemory(string folder, string[] keys)
    {
        Folder = folder;
        _keys = keys;
        _file = new MemoryFile<Served?[]>(folder, "stores.json");
    }

    /// <summary>The full path of the folder.</summary>
    public string Folder { get; }

    /// <summary>Why the next start may not notice a lost store; null if it will.</summary>
    public string? Warning => _file.Warning is { } failure
        ? $"{failure} Let the process write to '{Folder}', or set --must-exist (MustExist in .NET)."
        : null;

    // In the order of their first starts.
    private Served[] Stores => [.. (_file.AtStart ?? []).OfType<Served>()];

    /// <summary>The memory of a key that is in no data directory.</summary>
    /// <param name="key">The file of the signing key, which need not exist yet.</param>
    public static KeyMemory Of(string key)
    {
        var keys = ListIds(key);
        var beside = Path.GetFullPath(key) + ".memory";
        if (Directory.Exists(beside) || FindInStateFolder(Path.GetFullPath(key), keys) is not { } inState)
        {
            return new KeyMemory(beside, keys);
        }

        var isInState = Directory.Exists(inState) || (!Volumes.KeepsFiles(beside) && Volumes.IsWritable(inState));
        return new KeyMemory(isInState ? inState : beside, keys);
    }

    /// <summary>The memory of a data directory's key; null for one inside it that does not exist yet, or has no state folder.</summary>
    /// <param name="key">The file of the signing key.</param>
    /// <param name="data">The data directory.</param>
    public static KeyMemory? Of(string key, string data)
    {
        var root = StoreFiles.In(data).Root;
        if (!Volumes.IsWithin(root, Path.GetFullPath(key)))
        {
            return Of(key);
        }

        // The first start after a restore has yet to copy the key into the directory.
        var keys = ListIds(File.Exists(key) ? key : FindRestored(root) ?? key);
        return FindInStateFolder(root, keys) is { } folder ? new KeyMemory(folder, keys) : null;
    }

    /// <summary>The store that keeps the key from beginning another one; null if there is none.</summary>
    /// <param name="origin">The origin that the new store would get; null for a new one.</param>
    public RememberedStore? FindEarlier(string? origin)
    {
        var earlier = Array.FindLast(Stores, one => _keys.Contains(one.Key) || (origin is not null && one.Has(origin)));
        return earlier is not null || _file.WasDamaged ? new RememberedStore(Folder, earlier?.Id) : null;
    }

    /// <summary>True if the key has served this store.</summary>
    public bool Knows(string store) => Stores.Any(one => one.Id == store);

    /// <summary>Why a store must not sign: a later store or timeline has taken over its origin. Null if none has.</summary>
    /// <param name="place">Where the store is.</param>
    /// <param name="store">Its id.</param>
    /// <param name="origin">Its prefix of origins, with the timeline.</param>
    /// <param name="recovery">How it gets a new timeline, as the end of a sentence.</param>
    public string? FindReplacement(string place, string store, string origin, string recovery)
    {
        var later = ListedAfter(store, origin).LastOrDefault(one => one.Has(origin));
        return later is null
            ? null
            : $"The store in '{place}' was replaced: '{Folder}' remembers that the store {later.Id} has signed since, as {later.Origin}. "
                + $"Use that one. If it is gone for good, {recovery}.";
    }

    /// <summary>Lists a store that this process serves. A failure of the disk is only a <see cref="Warning"/>.</summary>
    /// <param name="store">Its id.</param>
    /// <param name="origin">Its prefix of origins, with the timeline.</param>
    /// <param name="signer">Its signing key.</param>
    public void Remember(string store, string origin, PemCheckpointSigner signer)
    {
        var served = new Served(store, origin, signer.Id);
        _file.Save(Stores.Any(one => one.Is(store, origin))
            ? [.. Stores.Select(one => one.Is(store, origin) ? served : one)]
            : [.. Stores, served]);
        HideFromGit();
    }

    private static string[] ListIds(string key)
    {
        try
        {
            // A pipe can be read only once.
            var isFile = File.Exists(key) && FileNode.Of(key) is not { IsPlain: false };
            return isFile ? [.. new SigningKeyEditor(key).List().Select(listed => listed.Id)] : [];
        }
        catch (KeyFileException)
        {
            // The opening of the store reports it.
            return [];
        }
    }

    private static string? FindRestored(string root)
    {
        try
        {
            return RestoredKey.Find(root);
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            // The opening of the store reports it.
            return null;
        }
    }

    // A rotated key keeps the folder of its predecessor, which its file still lists.
    private static string? FindInStateFolder(string path, string[] keys)
    {
        string[] folders = StateFolder.For(path) is { } state ? [.. keys.Select(id => Path.Combine(state, "keys", id))] : [];
        return Array.Find(folders, Directory.Exists) ?? folders.FirstOrDefault();
    }

    private static bool IsOnFirstTimeline(string origin) => Timeline.Of($"{origin}/{ShardKey.Directory}").IsFirst;

    // A committed memory would refuse the first start of every clone.
    private void HideFromGit()
    {
        var path = Path.Combine(Folder, ".gitignore");
        try
        {
            if (!File.Exists(path))
            {
                DurableFile.WriteAllText(path, "*\n");
            }
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            // The list's own warning names a folder that cannot be written.
        }
    }

    // A store may be older than the memory. If it is on the first timeline, it came before all stores on later ones.
    private IEnumerable<Served> ListedAfter(string store, string origin) => Stores.Any(one => one.Is(store, origin))
        ? Stores.SkipWhile(one => !one.Is(store, origin)).Skip(1)
        : Stores.Where(one => IsOnFirstTimeline(origin) && !IsOnFirstTimeline(one.Origin));

    private sealed record Served(string Id, string Origin, string Key)
    {
        public bool Is(string store, string origin) => Id == store && Origin == origin;

        // True in any timeline of that origin.
        public bool Has(string origin) => Timeline.AreOfOneShard($"{Origin}/{ShardKey.Directory}", $"{origin}/{ShardKey.Directory}");
    }
}
