using System.Diagnostics;

namespace Synod.TestKit;

/// <summary>Measures the start of a server, or another preparation, for the table that <c>.ci/run</c> prints.</summary>
/// <param name="name">The row of that table.</param>
internal sealed class FixtureTime(string name) : IDisposable
{
    private static readonly string? Folder = Environment.GetEnvironmentVariable("SYNOD_FIXTURE_TIMES");
    private static readonly string FileName = $"{Guid.NewGuid():N}";
    private static readonly object Writing = new();

    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>Ends the measurement, and appends it to this process's file as milliseconds and name.</summary>
    public void Dispose()
    {
        if (Folder is null)
        {
            return;
        }

        var milliseconds = (long)Stopwatch.GetElapsedTime(_start).TotalMilliseconds;
        lock (Writing)
        {
            File.AppendAllText(Path.Combine(Folder, FileName), $"{milliseconds} {name}\n");
        }
    }
}
