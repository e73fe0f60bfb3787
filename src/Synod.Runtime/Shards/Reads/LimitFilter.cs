namespace Synod.Runtime;

/// <summary>Selects the accounts of a shard that have used at least a share of one of their debit limits.</summary>
internal sealed class LimitFilter
{
    private readonly ShardReads _shard;
    private readonly int _percent;

    private LimitFilter(ShardReads shard, int percent)
    {
        _shard = shard;
        _percent = percent;
    }

    /// <summary>The filter for a share; null for none.</summary>
    /// <exception cref="UnavailableException">This machine does not know the ledger's time zone.</exception>
    public static LimitFilter? Of(ShardReads shard, int? percent)
    {
        if (percent is not { } share)
        {
            return null;
        }

        return shard.Calendar is null ? throw LedgerCalendars.MissingForLimits() : new(shard, share);
    }

    /// <summary>The limits of an account that the filter selects; null for any other.</summary>
    public IReadOnlyList<DebitLimitUsage>? Select(AccountId id)
    {
        var usages = _shard.UsageOf(_shard.Read(state => state.LimitsOf(id)));
        return usages.Any(usage => usage.HasUsed(_percent)) ? usages : null;
    }
}
