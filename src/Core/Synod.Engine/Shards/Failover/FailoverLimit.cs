namespace Synod.Engine.Shards;

/// <summary>
/// The default and the bounds of the failover timeout (<c>--failover-after</c>): how long a silo may be silent before it is demoted.
/// </summary>
public static class FailoverLimit
{
    /// <summary>The valid range in words, for error messages.</summary>
    public const string Range = "from 0.1 to 5 seconds";

    /// <summary>The default timeout.</summary>
    public static TimeSpan Default { get; } = TimeSpan.FromSeconds(0.5);

    /// <summary>The longest valid timeout.</summary>
    public static TimeSpan Max { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Returns true if a timeout in seconds is within <see cref="Range"/>.</summary>
    public static bool IsValid(double seconds) => seconds >= 0.1 && seconds <= Max.TotalSeconds;

    /// <summary>
    /// Scales another timeout, such as that of probes or connections, by the factor by which the failover timeout exceeds its default.
    /// </summary>
    /// <param name="seconds">The other timeout's value when the failover timeout has its default.</param>
    public static TimeSpan Scale(TimeSpan limit, double seconds) => TimeSpan.FromSeconds(seconds * Math.Max(1, limit / Default));
}
