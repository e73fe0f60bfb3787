namespace Synod.Engine.Ports;

/// <summary>The options of the ledgers that users set, in every deployment mode.</summary>
public abstract record EngineOptions
{
    /// <summary>
    /// The least time between the seal of a deleted ledger, which stops its writes, and its purge, which destroys its blocks. It is 30 days
    /// by default.
    /// </summary>
    public TimeSpan DeletionGrace { get; set; } = GracePeriod.Default;

    /// <summary>How long after its last call a ledger falls asleep; null if all ledgers stay awake. Give all silos the same.</summary>
    public TimeSpan? SleepAfter { get; set; }

    /// <summary>
    /// Features that would raise the store's format above this are refused, so that a rollback stays possible.
    /// It is at least 12, or null for no limit. Among silos the lowest counts.
    /// </summary>
    public int? MaxFormat { get; set; }

    /// <summary>
    /// The most memory for the accounts, pending transactions and grants of all ledgers, in MiB. Commands that would add more are refused.
    /// It is null for half of the heap, or 0 for no limit.
    /// </summary>
    public int? StateLimitMib { get; set; }

    /// <summary>Checks these options.</summary>
    /// <returns>One fault for each option that is out of range.</returns>
    public IEnumerable<OptionFault> FindFaults()
    {
        if (!GracePeriod.IsValid(DeletionGrace))
        {
            yield return new OptionFault(nameof(DeletionGrace), DeletionGrace, GracePeriod.Range, $"{GracePeriod.Default.Days} days");
        }

        if (SleepAfter is { } sleepAfter && sleepAfter <= TimeSpan.Zero)
        {
            yield return new OptionFault(nameof(SleepAfter), sleepAfter, "above 0", "ledgers that never sleep");
        }

        if (MaxFormat is { } maxFormat && maxFormat < StoreFormats.OldestWritten)
        {
            yield return new OptionFault(nameof(MaxFormat), maxFormat, $"at least {StoreFormats.OldestWritten}", "no limit")
            {
                Advice = $"With {StoreFormats.OldestWritten}, you can roll back to version 2.0, but to no earlier one.",
            };
        }

        if (StateLimitMib is { } stateLimit && stateLimit < 0)
        {
            yield return new OptionFault(nameof(StateLimitMib), stateLimit, "at least 0", "half of the heap");
        }
    }
}
