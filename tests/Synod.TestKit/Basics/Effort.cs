namespace Synod.TestKit;

/// <summary>How often a test repeats itself: a few times for each commit, and fully in <c>.ci/run --long</c>.</summary>
internal static class Effort
{
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("SYNOD_LONG_TESTS") == "1";

    public static int Of(int ci, int full) => IsLong ? full : ci;
}
