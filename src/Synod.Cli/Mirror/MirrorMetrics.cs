using System.Globalization;
using System.Text;

namespace Synod.Cli;

/// <summary>
/// The gauge of a mirror, in a file for the textfile collector of Prometheus' node exporter. Unlike a port, a file can still be read when
/// the mirror has ended, or between its runs from cron.
/// </summary>
/// <param name="path">The file; null to write none.</param>
internal sealed class MirrorMetrics(string? path, MirrorScope scope, TimeProvider clock)
{
    private const string Name = "synod_mirror_up_to_date_timestamp_seconds";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private long _writtenAt;

    /// <summary>True if the file is old enough to be written again.</summary>
    public bool IsDue => clock.GetElapsedTime(_writtenAt) >= Pause;

    /// <summary>Gives a mirror that was never up to date the time 0, so that its alert fires too.</summary>
    /// <exception cref="CliException">The file cannot be written.</exception>
    public void Begin()
    {
        if (!File.Exists(path))
        {
            Write(DateTimeOffset.UnixEpoch, []);
        }
    }

    /// <summary>Writes when the mirror was last up to date.</summary>
    /// <param name="upToDateAt">The time of all ledgers that do not fail.</param>
    /// <param name="failed">The others. Each gets a series of its own, so that its alert names it.</param>
    /// <inheritdoc cref="Begin" path="/exception"/>
    public void Write(DateTimeOffset upToDateAt, IEnumerable<(LedgerName Ledger, DateTimeOffset UpToDateAt)> failed)
    {
        _writtenAt = clock.GetTimestamp();
        if (path is null)
        {
            return;
        }

        string[] lines =
        [
            $"# HELP {Name} When the mirror was last up to date.", $"# TYPE {Name} gauge", LineOf(scope.ToString(), upToDateAt),
            .. failed.Select(one => LineOf(one.Ledger.Value, one.UpToDateAt)),
        ];
        using var file = OutputFile.Create(path);
        file.Stream.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"));
        file.Complete();
    }

    private static string LineOf(string ledger, DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{Name}{{ledger=\"{ledger}\"}} {time.ToUnixTimeSeconds()}");
}
