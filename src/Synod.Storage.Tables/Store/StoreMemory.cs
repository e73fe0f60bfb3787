using Synod.Storage.Sqlite;

namespace Synod.Storage.Tables;

/// <summary>The rules that say whether a process may create a new store when it finds the tables empty.</summary>
/// <param name="Data">The directory in which the process records the store that it serves, or null to record nothing.</param>
/// <param name="MustExist">True if the process must never create a store.</param>
/// <param name="RefusesSuccessor">
/// True if the process must not create a store when the one that it served before had API keys or an origin (its name in checkpoints)
/// chosen by the operator.
/// </param>
public sealed record CreationRules(string? Data, bool MustExist, bool RefusesSuccessor);

/// <summary>
/// Records, in the local file <c>store.json</c>, which store this process last served. Without that record, tables that were emptied by
/// accident would look like the place for a new store.
/// </summary>
internal sealed class StoreMemory(CreationRules rules)
{
    private readonly MemoryFile<Served>? _file = rules.Data is null ? null : new(rules.Data, IndexDirectory.MemoryName);
    private Served? _served;

    /// <inheritdoc cref="MemoryFile{T}.Warning"/>
    public string? Warning => _file?.Warning;

    /// <summary>
    /// The warning to show if this process has created a new store although <c>store.json</c> named an earlier one. It is null if the file
    /// named none.
    /// </summary>
    public string? SuccessorWarning => _file?.AtStart is { } lost
        ? $"This process has created a new store, although '{_file.FullName}' remembers the store {lost.Id}. "
            + "If that one was lost, stop the service, and recover it."
        : null;

    /// <summary>Returns the reason why this process must not create a store at <paramref name="place"/>, or null if it can.</summary>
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

    /// <summary>Records in <c>store.json</c> that this process serves the given store.</summary>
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
