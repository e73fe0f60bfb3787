using Synod.Storage.Sqlite;

namespace Synod.Storage.Tables;

/// <summary>The rules that say whether a process may create a new store when it finds the tables empty.</summary>
/// <param name="Data">The process's own lasting directory; null if it has none.</param>
/// <param name="MustExist">True if the process must never create a store.</param>
/// <param name="Create">True if it may create a store that it cannot remember.</param>
public sealed record CreationRules(string? Data, bool MustExist, bool Create = false);

/// <summary>
/// Remembers the store that this process serves: in its <see cref="KeyMemory"/>, and in <c>store.json</c> in its own directory. Either may
/// be read-only or lost. Without them, tables that were emptied by accident would look like the place for a new store.
/// </summary>
/// <param name="key">The file of the signing key.</param>
/// <param name="isEmulator">True for a store on an emulator, which may start empty. Nothing is remembered of it.</param>
internal sealed class StoreMemory(CreationRules rules, string key, bool isEmulator)
{
    private readonly KeyMemory? _key = isEmulator ? null : KeyMemory.Of(key);
    private readonly MemoryFile<Served>? _file = isEmulator || rules.Data is null ? null : new(rules.Data, IndexDirectory.MemoryName);

    /// <summary>The directory for other files that must outlast the process; null on an emulator.</summary>
    public string? Directory => rules.Data ?? _key?.Folder;

    /// <summary>Why the next start may not notice a lost store; null if it will.</summary>
    public string? Warning => _file?.Warning ?? (rules.MustExist ? null : _key?.Warning);

    /// <summary>Returns the reason why this process must not create a store at <paramref name="place"/>, or null if it can.</summary>
    public string? FindRefusal(string place, string? origin)
    {
        if (rules.MustExist)
        {
            return StoreOptions.Missing(place);
        }

        if (_key is null)
        {
            return null;
        }

        var inData = _file is { AtStart: not null } or { WasDamaged: true } ? new RememberedStore(_file.FullName, _file.AtStart?.Id) : null;
        RememberedStore[] earlier = [.. new[] { _key.FindEarlier(origin), inData }.OfType<RememberedStore>()];
        if (earlier.Length > 0)
        {
            return StoreOptions.Lost(place, earlier, "give --key a new file" + (inData is null ? "" : ", and --data a new directory"));
        }

        var canRemember = Volumes.KeepsFiles(_key.Folder) || (rules.Data is { } data && Volumes.KeepsFiles(Path.GetFullPath(data)));
        return canRemember || rules.Create ? null : StoreOptions.Unremembered(place, _key.Folder);
    }

    /// <summary>Refuses a store whose origin a later one has taken over.</summary>
    /// <exception cref="TableStoreException">It was replaced.</exception>
    public void RequireNewest(SharedTables store) =>
        TableStoreException.ThrowIf(_key?.FindReplacement(store.Place, store.StoreId, store.Origin, StoreOptions.RestoreAfterLoss));

    /// <summary>Records that this process serves the given store.</summary>
    public void Remember(SharedTables store, PemCheckpointSigner signer)
    {
        _key?.Remember(store.StoreId, store.Origin, signer);
        _file?.Save(new Served(store.StoreId));
    }

    private sealed record Served(string Id);
}
