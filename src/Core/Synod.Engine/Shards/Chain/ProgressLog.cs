using System.Globalization;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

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

    /// <summary>
    /// Creates a progress log that counts blocks. It logs at warning level, because until the work ends a shard is unavailable or a copy of
    /// the chain is incomplete.
    /// </summary>
    /// <param name="shard">The shard that the blocks belong to; null if the work covers several shards.</param>
    public ProgressLog(string work, ulong first, TimeProvider time, ILogger log, ShardKey? shard = null)
        : this(work, first, time, "blocks", line => LogProgress(log, line, shard))
    {
    }

    /// <summary>
    /// The minimum number of items between two log lines. Each line needs the total, and finding that may cost about fifty reads.
    /// </summary>
    public ulong MinItems { get; init; } = 1024;

    /// <summary>
    /// The latest progress message, for the status; null before the first message, and once the work is done. Any thread may read it.
    /// </summary>
    public string? Line => _line;

    /// <summary>True if enough time and enough items have passed since the last log line.</summary>
    public bool IsDue(ulong done) => done >= _last.Done + MinItems && time.GetElapsedTime(_last.At) >= Period;

    /// <summary>Logs the progress, unless the work is done. Call it only if <see cref="IsDue"/> returned true.</summary>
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
