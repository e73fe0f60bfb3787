namespace Synod.Cli.Tests;

/// <summary>For tests of debit limits on the real clock.</summary>
internal static class Daytime
{
    /// <summary>A time zone in which midnight is at least five hours away, so that no limit resets during a test.</summary>
    public static string Zone => TimeProvider.System.GetUtcNow().Hour is >= 10 and < 22 ? "America/Lima" : "Asia/Tokyo";
}
