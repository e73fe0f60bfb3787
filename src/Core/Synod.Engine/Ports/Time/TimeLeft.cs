using System.Globalization;

namespace Synod.Engine.Ports;

/// <summary>Estimates the time that long work still needs.</summary>
internal static class TimeLeft
{
    /// <summary>Extrapolates the remaining time from the items done so far, and formats it like <c>about 3 min left</c>.</summary>
    public static string Describe(TimeSpan taken, ulong done, ulong left)
    {
        var seconds = taken.TotalSeconds * left / done;
        var (count, unit) = seconds switch
        {
            < 120 => (seconds, "s"),
            < 18_000 => (seconds / 60, "min"),
            _ => (seconds / 3600, "h"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"about {count:N0} {unit} left");
    }
}
