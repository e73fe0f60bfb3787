using System.Globalization;

namespace Synod.Engine.Shards;

/// <summary>
/// The configuration entry in which each shard stores the newest term, a fencing number, of its ledger's <c>IdRegister</c>. That
/// register keeps transaction ids unique across shards, and each new register begins a higher term. A shard refuses new ids that were
/// registered in an older term (docs/reference/formats.md, "Entry").
/// </summary>
internal static class TermSetting
{
    /// <summary>The name of the configuration entry.</summary>
    public const string Name = "ids";

    /// <summary>
    /// Parses the term, the fencing number of the register of transaction ids, from a shard's configuration entry; 0 if the shard has no
    /// such entry yet.
    /// </summary>
    public static long TermIn(Setting? setting) =>
        setting is null ? 0 : long.Parse(setting.Value, NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>
    /// Creates a compare-and-set command that stores a new term (the fencing number of the register of transaction ids), provided that the
    /// shard's configuration entry is still <paramref name="read"/>.
    /// </summary>
    public static ChangeSetting Change(Setting? read, long term) => new(Name, term.ToString(CultureInfo.InvariantCulture), read?.Position);
}
