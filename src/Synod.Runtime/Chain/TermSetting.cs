using System.Globalization;

namespace Synod.Runtime;

/// <summary>
/// The setting in which each shard has the newest term of its ledger's register of ids (docs/reference/formats.md, "Entry").
/// </summary>
internal static class TermSetting
{
    /// <summary>The setting's name.</summary>
    public const string Name = "ids";

    /// <summary>The term in the setting; 0 if the shard has none yet.</summary>
    public static long TermIn(Setting? setting) =>
        setting is null ? 0 : long.Parse(setting.Value, NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>The command that writes a term, if the setting is still the one that was read.</summary>
    public static ChangeSetting Change(Setting? read, long term) => new(Name, term.ToString(CultureInfo.InvariantCulture), read?.Position);
}
