using System.Globalization;
using System.Text;
using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>
/// A read replica that has registered its address with a ledger. The ledger stores it in a configuration entry on its chain.
/// </summary>
/// <param name="Address">Its address.</param>
/// <param name="Seen">The last day, in UTC, on which it has asked for blocks.</param>
public sealed record KnownReplica(string Address, DateOnly Seen)
{
    /// <summary>The maximum number of read replicas that can be registered with one ledger.</summary>
    public const int MostOfLedger = 256;

    private const string Folder = "followers/";
    private const string AllLedgersFolder = Folder + "all/";
    private const int RecentDays = 31;

    /// <summary>
    /// True if the registration applies to all ledgers. A service that lets idle ledgers sleep stores such registrations in its oldest
    /// ledger.
    /// </summary>
    public bool IsOfAll { get; init; }

    internal string Text => string.Create(CultureInfo.InvariantCulture, $"{Seen:O} {Address}");

    /// <summary>True if the read replica was last seen at most 31 days before <paramref name="now"/>.</summary>
    internal bool IsRecent(DateTimeOffset now) => Seen.AddDays(RecentDays) >= DateOnly.FromDateTime(now.UtcDateTime);

    /// <summary>Returns the name of the configuration entry that stores this read replica's registration by the given caller.</summary>
    internal string SettingOf(AuthorId caller) => (IsOfAll ? AllLedgersFolder : Folder) + (caller == AuthorId.None ? "" : $"{caller}/")
        + Convert.ToHexStringLower(Hash256.Of(Encoding.UTF8.GetBytes(Address)).ToArray().AsSpan(0, 8));

    /// <summary>
    /// Parses the registered read replicas from a ledger's configuration entries (docs/reference/formats.md, "Read replicas").
    /// </summary>
    public static IEnumerable<(KnownReplica Replica, Setting Setting)> In(IEnumerable<Setting> settings)
    {
        foreach (var setting in settings.Where(setting => setting.Name.StartsWith(Folder, StringComparison.Ordinal)))
        {
            if (setting.Value.Split(' ') is [var day, var address]
                && DateOnly.TryParseExact(day, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var seen))
            {
                var isOfAll = setting.Name.StartsWith(AllLedgersFolder, StringComparison.Ordinal);
                yield return (new KnownReplica(address, seen) { IsOfAll = isOfAll }, setting);
            }
        }
    }
}
