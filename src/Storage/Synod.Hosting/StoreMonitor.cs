using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Hosting;

/// <summary>Reports a store's disk space and the age of its backup as gauges, warnings and log lines, until it is disposed of.</summary>
/// <remarks>A loop takes the samples, so that a scrape never waits for a disk or a table.</remarks>
public sealed partial class StoreMonitor : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Meter _meter = new(ShardTracing.Name);
    private readonly WarningThresholds _thresholds;
    private readonly TimeProvider _time;
    private readonly PeriodicTimer _timer;
    private readonly TroubleGauge _trouble;
    private readonly TroubleGauge _ownTrouble;
    private readonly BackgroundTasks _background;
    private volatile IReadOnlyList<DiskUsage> _disks = [];
    private volatile IReadOnlyList<string> _ofIndex = [];

    // Null until the note has been read.
    private volatile NotedBackup? _backup;

    /// <summary>Starts sampling.</summary>
    /// <param name="measure">Measures the store's disks.</param>
    /// <param name="note">The note of the last backup; null for a store that keeps none.</param>
    /// <param name="thresholds">When to warn.</param>
    /// <param name="log">Gets each warning when it appears.</param>
    /// <param name="checkIndex">Returns other warnings, such as those about the index.</param>
    public StoreMonitor(
        Func<IReadOnlyList<DiskUsage>> measure, IBackupNote? note, WarningThresholds thresholds, TimeProvider time, ILogger log,
        Func<IReadOnlyList<string>>? checkIndex = null)
    {
        _thresholds = thresholds;
        _time = time;
        _timer = new PeriodicTimer(Period, time);
        AddDiskGauge("synod.disk.free", "The free space on a directory's disk.", disk => disk.FreeBytes);
        AddDiskGauge("synod.disk.size", "The used and the free space on a directory's disk.", disk => disk.SizeBytes);
        _meter.CreateObservableGauge<double>("synod.backup.age", MeasureBackupAge, "s", "The time since the last complete backup began.");
        _meter.CreateObservableGauge(
            "synod.store.warning", () => _ofIndex.Count > 0 ? 1.0 : 0, "1", "1 during a warning about the index or lost commits, else 0.");
        _trouble = new TroubleGauge(BackgroundWork.Backup, () => _backup?.Warning);
        _background = new BackgroundTasks(log);
        _ownTrouble = new TroubleGauge(BackgroundWork.Monitor, () => _background.Troubles is [var first, ..] ? first.Text : null);
        _background.Start(BackgroundWork.Monitor, _ => RunAsync(measure, note, checkIndex, log), CancellationToken.None);
    }

    /// <summary>The thresholds that are crossed now, and the index's warnings. Each text stays the same while its cause lasts.</summary>
    public IReadOnlyList<string> Warnings => [.. Findings, .. _background.Troubles.Select(trouble => trouble.Text)];

    private string[] Findings =>
    [
        .. _disks.Where(disk => 100.0 * disk.FreeBytes / disk.SizeBytes < _thresholds.DiskFreePercent).Select(disk =>
            $"Less than {_thresholds.DiskFreePercent}% of the disk of '{disk.Path}' is free. Writes fail when it is full.").Distinct(),
        .. BackupWarnings,
        .. _backup?.Warning is { } warning ? [warning] : Array.Empty<string>(),
        .. _ofIndex,
    ];

    private string[] BackupWarnings => (_thresholds.BackupAge, _backup) switch
    {
        (not null, { Began: null }) => ["No complete backup is recorded. Run 'synod backup'."],
        ({ } limit, { Began: { } began }) when AgeOf(began) > limit => [$"A backup is overdue: the last complete one began at {began}."],
        _ => [],
    };

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();
        _meter.Dispose();
        _trouble.Dispose();
        _ownTrouble.Dispose();
    }

    private async Task RunAsync(
        Func<IReadOnlyList<DiskUsage>> measure, IBackupNote? note, Func<IReadOnlyList<string>>? checkIndex, ILogger log)
    {
        string[] logged = [];
        do
        {
            await _background.TryRoundAsync(BackgroundWork.Monitor, "The disks, index and backup are not monitored now.", async () =>
            {
                var disks = measure();
                var ofIndex = checkIndex?.Invoke() ?? [];
                _disks = disks;
                _ofIndex = ofIndex;
                _backup = note is null ? null : await ReadAsync(note).ConfigureAwait(false);
            }).ConfigureAwait(false);
            var warnings = Findings;
            foreach (var warning in warnings.Except(logged))
            {
                LogFinding(log, warning);
            }

            logged = warnings;
        }
        while (await _timer.WaitForNextTickAsync().ConfigureAwait(false));
    }

    private async ValueTask<NotedBackup?> ReadAsync(IBackupNote note)
    {
        using var limit = new CancellationTokenSource(Timeouts.BackupNote, _time);
        try
        {
            return new NotedBackup(
                await note.ReadAsync(limit.Token).ConfigureAwait(false), await note.ReadWarningAsync(limit.Token).ConfigureAwait(false));
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            // The last known backup keeps ageing. The status reads the note itself, and reports the failure.
            return _backup;
        }
    }

    private TimeSpan AgeOf(Timestamp began) => _time.GetUtcNow() - began.ToDateTimeOffset();

    private Measurement<double>[] MeasureBackupAge() => _backup?.Began is { } began ? [new(AgeOf(began).TotalSeconds)] : [];

    private void AddDiskGauge(string name, string description, Func<DiskUsage, double> read) => _meter.CreateObservableGauge(
        name,
        () => _disks.Select(disk => new Measurement<double>(
            read(disk), KeyValuePair.Create("use", (object?)disk.Use), KeyValuePair.Create("path", (object?)disk.Path))),
        "By", description);

    /// <summary>A disk is nearly full, a backup is overdue or incomplete, or the index or the database needs attention.</summary>
    /// <seealso href="docs/operate/runbooks.md#the-store-warns"/>
    [LoggerMessage(EventId = 2305, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogFinding(ILogger log, string warning);

    private sealed record NotedBackup(Timestamp? Began, string? Warning);
}
