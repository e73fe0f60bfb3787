using System.ComponentModel;

namespace Synod.Runtime;

/// <summary>The timeouts of a client app. Synod's integration tests disable them, as they do those of the engine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClientTimeouts
{
    private static readonly bool AreLifted = AppContext.TryGetSwitch("Synod.Tests.LiftTimeouts", out var isOn) && isOn;

    /// <summary>The timeout for the readiness probe of a node. A node that is ready answers within half of it.</summary>
    public static TimeSpan NodeProbe => Seconds(1);

    // A disabled timeout is one day and not infinite, because callers add and compare timeouts, and Timeout.InfiniteTimeSpan is negative.
    internal static TimeSpan Seconds(double seconds) => AreLifted ? TimeSpan.FromDays(1) : TimeSpan.FromSeconds(seconds);
}
