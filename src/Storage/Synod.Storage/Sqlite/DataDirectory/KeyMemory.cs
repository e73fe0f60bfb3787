using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The stores that a signing key has served, in a folder beside the key's file. That folder outlasts a lost volume or database, which would
/// otherwise look like the place for a new store.
/// </summary>
/// <remarks>
/// The constructor reads the list. Call it before looking for the store, since another process may create and list that store meanwhile.
/// </remarks>
/// <param name="key">The file of the signing key.</param>
public sealed class KeyMemory(string key)
{
    private readonly MemoryFile<Served?[]> _file = new(FolderOf(key), "stores.json");

    /// <summary>The full path of the folder.</summary>
    public string Folder { get; } = FolderOf(key);

    /// <summary>Why the next start may not notice a lost store; null if it will.</summary>
    public string? Warning => _file.Warning is { } failure
        ? $"{failure} Let the process write to '{Folder}', or set --must-exist (MustExist in .NET)."
        : null;

    // In the order of their first starts.
    private Served[] Stores => [.. (_file.AtStart ?? []).OfType<Served>()];

    /// <summary>The memory of a key outside a data directory; null for a key inside it, which is lost with the directory.</summary>
    public static KeyMemory? Outside(string data, string? key) =>
        key is null || Path.GetDirectoryName(Path.GetFullPath(key)) == StoreFiles.In(data).Root ? null : new KeyMemory(key);

    /// <summary>Why the key must not begin a store; null if it may.</summary>
    /// <param name="place">Where the store would be.</param>
    /// <param name="origin">The origin that it would get; null for a new one.</param>
    /// <exception cref="KeyFileException">The key cannot be read.</exception>
    public string? FindCreationRefusal(string place, string? origin)
    {
        var keys = File.Exists(key) ? new SigningKeyEditor(key).List() : [];
        var earlier = Array.FindLast(Stores, one => keys.Any(listed => listed.Id == one.Key) || (origin is not null && one.Has(origin)));
        var evidence = earlier is not null ? $"remembers the store {earlier.Id}" : _file.WasDamaged ? "remembers one" : null;
        return evidence is null ? null : StoreOptions.Lost(place, Folder, evidence);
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
    }

    private static string FolderOf(string key) => Path.GetFullPath(key) + ".memory";

    private static bool IsOnFirstTimeline(string origin) => Timeline.Of($"{origin}/{ShardKey.Directory}").IsFirst;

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
