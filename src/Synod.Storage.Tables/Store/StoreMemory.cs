using Synod.Storage.Sqlite;

namespace Synod.Storage.Tables;

/// <summary>When a process may create a store in empty tables.</summary>
/// <param name="Data">The directory in which it remembers its store; null for none.</param>
/// <param name="MustExist">True if it never may.</param>
/// <param name="RefusesSuccessor">True if it may not replace a remembered store that had API keys or a fixed origin.</param>
public sealed record CreationRules(string? Data, bool MustExist, bool RefusesSuccessor);

/// <summary><c>store.json</c>: the store that a directory's process last served. Emptied tables would otherwise look new.</summary>
internal sealed class StoreMemory(CreationRules rules)
{
    private readonly MemoryFile<Served>? _file = rules.Data is null ? null : new(rules.Data, IndexDirectory.MemoryName);
    private Served? _served;

    /// <inheritdoc cref="MemoryFile{T}.Warning"/>
    public string? Warning => _file?.Warning;

    /// <summary>The warning for a store that this process has created; null if it remembers no other.</summary>
    public string? SuccessorWarning => _file?.AtStart is { } lost
        ? $"This process has created a new store, although '{_file.FullName}' remembers the store {lost.Id}. "
            + "If that one was lost, stop the service, and recover it."
        : null;

    /// <summary>Why no store may be created in a place; null if one may.</summary>
    public string? FindRefusal(string place)
    {
        if (rules.MustExist)
        {
            return StoreOptions.Missing(place);
        }

        var danger = _file switch
        {
            { AtStart: { HasKeys: true } lost } => $"the store {lost.Id}, which had API keys. A new one would lack them",
            { AtStart: { HasFixedOrigin: true } lost } => $"the store {lost.Id}. A new one could sign a second history under its origin",
            { WasDamaged: true } => "one, but cannot be read",
            _ => null,
        };
        return danger is not null && rules.RefusesSuccessor
            ? $"There is no store in '{place}', and '{_file!.FullName}' remembers {danger}. "
                + "Correct --store, bring the store back, or run 'synod restore'. To begin a new store instead, delete that file."
            : null;
    }

    /// <summary>Remembers an open store.</summary>
    public void Remember(SharedTables store, bool isOriginGiven)
    {
        _served = new Served(
            store.StoreId, HasKeys: _file?.AtStart is { HasKeys: true } before && before.Id == store.StoreId,
            HasFixedOrigin: isOriginGiven || !store.Origin.StartsWith(StoreOptions.DefaultOriginPrefix, StringComparison.Ordinal));
        _file?.Save(_served);
    }

    /// <inheritdoc cref="Store.RememberKeys"/>
    public void RememberKeys() => _file?.Save(_served! with { HasKeys = true });

    private sealed record Served(string Id, bool HasKeys, bool HasFixedOrigin);
}
