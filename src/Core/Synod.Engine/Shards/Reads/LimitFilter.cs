using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Selects the accounts of a shard that have used at least a given percentage of one of their debit limits.</summary>
internal sealed class LimitFilter
{
    private readonly ShardReads _shard;
    private readonly int _percent;

    private LimitFilter(ShardReads shard, int percent)
    {
        _shard = shard;
        _percent = percent;
    }

    /// <summary>Creates the filter for a percentage; returns null if <paramref name="percent"/> is null.</summary>
    /// <exception cref="UnavailableException">This version does not know the ledger's time zone.</exception>
    public static LimitFilter? Of(ShardReads shard, int? percent)
    {
        if (percent is not { } share)
        {
            return null;
        }

        return shard.Calendar is null ? throw LedgerCalendars.MissingForLimits() : new(shard, share);
    }

    /// <summary>Returns the account's debit limits with their use if the account passes the filter; otherwise null.</summary>
    public IReadOnlyList<DebitLimitUsage>? Select(AccountId id)
    {
        var usages = _shard.UsageOf(_shard.Read(state => state.LimitsOf(id)));
        return usages.Any(usage => usage.HasUsed(_percent)) ? usages : null;
    }
}
