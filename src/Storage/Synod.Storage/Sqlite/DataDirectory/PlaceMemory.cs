using System.Security.Cryptography;
using System.Text;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The store that a data directory has had, in the <see cref="StateFolder"/>. A signing key on the same volume is lost with it, so only
/// the path tells that a store is missing.
/// </summary>
/// <remarks>The constructor reads the file. Call it before looking for the store, as for a <see cref="KeyMemory"/>.</remarks>
internal sealed class PlaceMemory
{
    private const int NameBytes = 8;

    private readonly string _root;
    private readonly MemoryFile<Place> _file;
    private readonly DateTimeOffset _startedAt = TimeProvider.System.GetUtcNow();

    private PlaceMemory(string root, string state)
    {
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(root)), 0, NameBytes);
        _root = root;
        Folder = Path.Combine(state, "directories", name);
        _file = new MemoryFile<Place>(Folder, "store.json");
    }

    /// <summary>The full path of the folder.</summary>
    public string Folder { get; }

    /// <inheritdoc cref="MemoryFile{T}.Warning"/>
    public string? Warning => _file.Warning;

    /// <summary>The memory of a directory; null if there is no state folder outside it.</summary>
    public static PlaceMemory? Of(StoreFiles files) => StateFolder.For(files.Root) is { } state ? new PlaceMemory(files.Root, state) : null;

    /// <summary>The store that should be in the directory; null if a new one may begin there.</summary>
    public RememberedStore? FindEarlier() => _file.AtStart switch
    {
        null => _file.WasDamaged ? new RememberedStore(Folder, Id: null) : null,
        { MountPoint: { } point } when point == Volumes.MountPointOf(_root) => null,
        var place => new RememberedStore(Folder, place.Id),
    };

    /// <summary>The store that should be in the directory instead of the one that is; null if that one may serve.</summary>
    /// <remarks>A store that was created since may be a restored one. An older one may have lain under the volume's mount point.</remarks>
    public RememberedStore? FindDisplaced(StoreManifest found) =>
        _file.AtStart is { } place && place.Id != found.StoreId && found.CreatedAt < place.Since ? FindEarlier() : null;

    /// <summary>Notes a store that no new one may follow.</summary>
    public void Remember(string store) => _file.Save(PlaceOf(store));

    /// <summary>Notes a store that its user may delete. A new one is refused only while the store's volume is not mounted.</summary>
    public void RememberVolume(string store)
    {
        if (Volumes.MountPointOf(_root) is { } point && point != Volumes.MountPointOf(Folder))
        {
            _file.Save(PlaceOf(store) with { MountPoint = point });
        }
    }

    private Place PlaceOf(string store) => new(_root, store, _file.AtStart is { } known && known.Id == store ? known.Since : _startedAt);

    private sealed record Place(string Path, string Id, DateTimeOffset Since, string? MountPoint = null);
}
