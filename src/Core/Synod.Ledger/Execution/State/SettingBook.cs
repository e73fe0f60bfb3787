using System.Collections.Immutable;

namespace Synod.Ledger;

/// <summary>
/// A shard's settings. The <see cref="FreezeNote"/>s are kept apart, because their number grows with the accounts, and many readers go
/// through all other settings.
/// </summary>
/// <param name="General">The settings that are not notes of freezes, by name.</param>
/// <param name="FreezeNotes">The notes of freezes, by name.</param>
internal sealed record SettingBook(
    ImmutableSortedDictionary<string, Setting> General, ImmutableSortedDictionary<string, Setting> FreezeNotes)
{
    /// <summary>No settings.</summary>
    public static SettingBook Empty { get; } = new(
        ImmutableSortedDictionary.Create<string, Setting>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, Setting>(StringComparer.Ordinal));

    /// <summary>The number of all settings.</summary>
    public int Count => General.Count + FreezeNotes.Count;

    /// <summary>True if the shard has its <see cref="EstimateSwitch"/>.</summary>
    public bool HasEstimateSwitch => GetValueOrDefault(EstimateSwitch.Name)?.Value is EstimateSwitch.All or EstimateSwitch.Later;

    /// <summary>A setting that is known to exist.</summary>
    public Setting this[string name] => PartWith(name)[name];

    /// <summary>The setting with a name; null if there is none.</summary>
    public Setting? GetValueOrDefault(string name) => PartWith(name).GetValueOrDefault(name);

    /// <summary>All settings, ordered by name.</summary>
    public IEnumerable<Setting> InOrder() =>
        General.Values.Concat(FreezeNotes.Values).OrderBy(setting => setting.Name, StringComparer.Ordinal);

    /// <summary>Returns the settings with one added or replaced. An empty value removes it.</summary>
    public SettingBook With(Setting setting)
    {
        var part = PartWith(setting.Name);
        part = setting.Value.Length == 0 ? part.Remove(setting.Name) : part.SetItem(setting.Name, setting);
        return FreezeNote.IsName(setting.Name) ? this with { FreezeNotes = part } : this with { General = part };
    }

    private ImmutableSortedDictionary<string, Setting> PartWith(string name) => FreezeNote.IsName(name) ? FreezeNotes : General;
}
