using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Gives the placement the time zones of ledgers, and warns of those that this silo lacks.</summary>
/// <remarks>The silo may never open such a ledger, since the placement prefers the other silos. So no shard would warn.</remarks>
internal sealed class LedgerTimeZones(SiloShards shards, ILogger<LedgerTimeZones> log)
{
    // By zone. Null for a zone that this silo has.
    private readonly ConcurrentDictionary<string, Lazy<Trouble?>> _checked = new();

    /// <summary>A warning for each missing zone. A silo finds a newly installed zone only after a restart.</summary>
    public IEnumerable<Trouble> Troubles => _checked.Values.Select(check => check.Value).OfType<Trouble>();

    /// <summary>The time zone of a shard's ledger; null while this silo's copy of the directory lacks the ledger.</summary>
    /// <param name="shard">The key of its grain.</param>
    public string? Find(string shard)
    {
        if (shard == ShardKey.Directory.ToString() || !LedgerName.TryParse(shard.Split('/')[0], out var ledger))
        {
            return LedgerCalendar.Utc;
        }

        if (shards.FindListed(ledger)?.TimeZone is not { } zone)
        {
            return null;
        }

        _ = _checked.GetOrAdd(zone, _ => new Lazy<Trouble?>(() => Check(ledger, zone))).Value;
        return zone;
    }

    private Trouble? Check(LedgerName ledger, string zone) =>
        LedgerCalendar.TryFind(zone, out _) ? null : MissingTimeZone.Report(ledger, zone, log);
}
