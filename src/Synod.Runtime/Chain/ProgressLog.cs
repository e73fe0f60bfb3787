using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>Logs the progress of long work on blocks, with the time left at its recent speed. Short work logs nothing.</summary>
/// <param name="work">The beginning of a line, such as <c>Replaying bank/0</c>.</param>
/// <param name="first">How many blocks are done at the start.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Gets the lines, as warnings: a shard is unavailable meanwhile, or a copy is incomplete.</param>
internal sealed class ProgressLog(string work, ulong first, TimeProvider time, ILogger log)
{
    // The total may cost some fifty reads.
    private const ulong LeastBlocks = 1024;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private (ulong Done, long At) _last = (first, time.GetTimestamp());

    /// <summary>True if it is time for a line.</summary>
    public bool IsDue(ulong done) => done >= _last.Done + LeastBlocks && time.GetElapsedTime(_last.At) >= Period;

    /// <summary>Writes a line that <see cref="IsDue"/>, unless the work is done.</summary>
    public void Write(ulong done, ulong total)
    {
        if (total > done)
        {
            var seconds = time.GetElapsedTime(_last.At).TotalSeconds * (total - done) / (done - _last.Done);
            var (left, unit) = seconds < 120 ? (seconds, "s") : seconds < 18_000 ? (seconds / 60, "min") : (seconds / 3600, "h");
            log.LogWarning("{Work}: {Done:N0} of {Total:N0} blocks, about {Left:N0} {Unit} left.", work, done, total, left, unit);
        }

        _last = (done, time.GetTimestamp());
    }
}
