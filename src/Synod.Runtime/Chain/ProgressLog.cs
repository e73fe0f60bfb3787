using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>Logs the progress of long work, with the time left at its recent speed. Short work logs nothing.</summary>
/// <param name="work">The beginning of a line, such as <c>Replaying bank/0</c>.</param>
/// <param name="first">How many items are done at the start.</param>
/// <param name="items">What is counted, such as <c>blocks</c>.</param>
/// <param name="write">Gets the lines.</param>
internal sealed partial class ProgressLog(string work, ulong first, TimeProvider time, string items, Action<string> write)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private (ulong Done, long At) _last = (first, time.GetTimestamp());
    private volatile string? _line;

    /// <summary>Counts blocks, and logs warnings: a shard is unavailable meanwhile, or a copy is incomplete.</summary>
    /// <param name="shard">The shard that the blocks belong to; null for work on several.</param>
    public ProgressLog(string work, ulong first, TimeProvider time, ILogger log, ShardKey? shard = null)
        : this(work, first, time, "blocks", line => LogProgress(log, line, shard))
    {
    }

    /// <summary>The fewest items between two lines, since the total may cost some fifty reads.</summary>
    public ulong MinItems { get; init; } = 1024;

    /// <summary>The newest line, for a status; null before the first, and once the work is done. Any thread may read it.</summary>
    public string? Line => _line;

    /// <summary>True if it is time for a line.</summary>
    public bool IsDue(ulong done) => done >= _last.Done + MinItems && time.GetElapsedTime(_last.At) >= Period;

    /// <summary>Writes a line that <see cref="IsDue"/>, unless the work is done.</summary>
    public void Write(ulong done, ulong total)
    {
        if (total > done)
        {
            var left = TimeLeft.Describe(time.GetElapsedTime(_last.At), done - _last.Done, total - done);
            _line = string.Create(CultureInfo.InvariantCulture, $"{work}: {done:N0} of {total:N0} {items}, {left}.");
            write(_line);
        }
        else
        {
            _line = null;
        }

        _last = (done, time.GetTimestamp());
    }

    /// <summary>The progress of a long replay or copy, with the time left.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-replay-or-a-copy-takes-long"/>
    [LoggerMessage(EventId = 2217, Level = LogLevel.Warning, Message = "{Progress}")]
    private static partial void LogProgress(ILogger log, string progress, ShardKey? Shard);
}
