using System.Globalization;

namespace Synod.TestKit;

/// <summary>How much a test does. <c>.ci/run --long</c> adds cases, and <c>.ci/run --soak</c> also repetitions and a fresh seed.</summary>
internal static class Effort
{
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("SYNOD_LONG_TESTS") == "1";

    public static bool IsFull { get; } = Environment.GetEnvironmentVariable("SYNOD_SOAK_TESTS") == "1";

    /// <summary>The seed of a test's random choices: 1, or the variable <c>PROPERTY_SEED</c>.</summary>
    public static int Seed { get; } = int.Parse(Environment.GetEnvironmentVariable("PROPERTY_SEED") ?? "1", CultureInfo.InvariantCulture);

    public static int Of(int ci, int full) => IsFull ? full : ci;
}
