using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>
/// Looks up each ledger's time zone for <see cref="ShardLocations"/>, and warns if that zone is not installed on this silo.
/// </summary>
/// <remarks>
/// This class must raise the warning, because the ledger's shards may never open on this silo: they are placed on silos that have the zone,
/// if there are any.
/// </remarks>
internal sealed class LedgerTimeZones(SiloShards shards, ILogger<LedgerTimeZones> log)
{
    // The health warning for each time zone that was checked. The value is null if the zone is installed on this silo.
    private readonly ConcurrentDictionary<string, Lazy<Trouble?>> _checked = new();

    /// <summary>
    /// A warning for each ledger's time zone that is not installed here. A silo finds a newly installed zone only after a restart.
    /// </summary>
    public IEnumerable<Trouble> Troubles => _checked.Values.Select(check => check.Value).OfType<Trouble>();

    /// <summary>
    /// Returns the time zone of a shard's ledger; null while this silo's copy of the ledger directory does not list the ledger.
    /// </summary>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    public string? Find(string shard)
    {
        if (shard == ShardKey.Directory.ToString() || !LedgerName.TryParse(shard.Split('/')[0], out var ledger))
        {
            return LedgerCalendar.Utc;
        }

        // The first list outlasts a move of the ledger directory to another silo. The second one knows a new ledger sooner.
        if ((shards.Find(ledger) ?? shards.FindListed(ledger))?.TimeZone is not { } zone)
        {
            return null;
        }

        _ = _checked.GetOrAdd(zone, _ => new Lazy<Trouble?>(() => Check(ledger, zone))).Value;
        return zone;
    }

    private Trouble? Check(LedgerName ledger, string zone) =>
        LedgerCalendar.TryFind(zone, out _) ? null : MissingTimeZone.Report(ledger, zone, log);
}
