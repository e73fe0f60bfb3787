namespace Synod.Engine.Ports;

/// <summary>
/// The time between the two steps of deleting a ledger: stopping its writes (the seal), and destroying its blocks (the purge).
/// </summary>
public static class GracePeriod
{
    /// <summary>The valid periods, for messages.</summary>
    public const string Range = "from 0 to 3650 days";

    /// <summary>The grace period that applies if none is configured.</summary>
    public static TimeSpan Default { get; } = TimeSpan.FromDays(30);

    private static TimeSpan Max => TimeSpan.FromDays(3650);

    /// <summary>True if a period is in the <see cref="Range"/>.</summary>
    public static bool IsValid(TimeSpan period) => period >= TimeSpan.Zero && period <= Max;
}
