using Microsoft.Extensions.Time.Testing;
using Synod.Gateway.Tests;
using Synod.Hosting;
using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Server.Shared.Tests;

public sealed class StoreMonitorTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly FakeTimeProvider _time = new();
    private readonly LogSink _log = new();
    private volatile int _free = 100;

    public void Dispose()
    {
        _scratch.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_disk_below_the_threshold_has_one_warning_until_it_has_room()
    {
        using var monitor = Start(new WarningThresholds());
        Assert.Empty(monitor.Warnings);

        _free = 99;
        await SampleUntilAsync(() => !_log.Lines.IsEmpty);
        Assert.StartsWith("Less than 10% of the disk of '/data'", Assert.Single(monitor.Warnings), StringComparison.Ordinal);

        _time.Advance(TimeSpan.FromSeconds(5));
        _free = 100;
        await SampleUntilAsync(() => monitor.Warnings.Count == 0);
        Assert.Single(_log.Lines);
    }

    [Fact]
    public async Task A_backup_is_missing_then_recent_then_overdue_even_if_its_note_is_damaged()
    {
        using var monitor = Start(new WarningThresholds { BackupAge = TimeSpan.FromDays(1) });
        Assert.StartsWith("No complete backup", Assert.Single(monitor.Warnings), StringComparison.Ordinal);

        await new BackupNoteFile(_scratch.Root).WriteAsync(Timestamp.From(_time.GetUtcNow()), default);
        await SampleUntilAsync(() => monitor.Warnings.Count == 0);

        _scratch.Write("synod.backup", "damaged");
        _time.Advance(TimeSpan.FromDays(1));
        await SampleUntilAsync(() => _log.Lines.Count == 2);
        Assert.StartsWith("A backup is overdue", Assert.Single(monitor.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_warning_of_a_backup_needs_no_threshold_and_ends_with_the_next_good_run()
    {
        var note = new BackupNoteFile(_scratch.Root);
        await note.WriteWarningAsync("The keys are not saved.", default);
        using var monitor = Start(new WarningThresholds());
        Assert.Equal(["The keys are not saved."], monitor.Warnings);

        await note.WriteWarningAsync(null, default);
        await SampleUntilAsync(() => monitor.Warnings.Count == 0);
    }

    [Fact]
    public async Task A_sample_that_throws_is_logged_once_and_is_a_warning_until_one_succeeds()
    {
        var samples = 0;
        using var monitor = new StoreMonitor(
            () => Interlocked.Increment(ref samples) <= 2 ? throw new InvalidOperationException("A bug.") : [],
            null, new WarningThresholds(), _time, _log.CreateLogger("Synod.Test"));
        Assert.EndsWith("not monitored now. A bug.", Assert.Single(monitor.Warnings), StringComparison.Ordinal);

        await SampleUntilAsync(() => Volatile.Read(ref samples) == 2);
        await SampleUntilAsync(() => monitor.Warnings.Count == 0);
        Assert.Single(_log.Lines);
    }

    [Fact]
    public async Task A_server_shows_both_warnings_and_stays_ready()
    {
        var options = new ServerOptions(_scratch.Data, "http://127.0.0.1:0")
        {
            WarnAt = new WarningThresholds { DiskFreePercent = 100, BackupAge = TimeSpan.FromHours(1) },
        };
        await using var server = await SynodServer.StartAsync(options, TextWriter.Null, default);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };

        Assert.Matches("Less than 100% of the disk.*No complete backup", await http.GetStringAsync("/v1/status"));
        Assert.Matches("synod_disk_free_bytes{[^}]*use=\"acceptor\"", await http.GetStringAsync("/metrics"));
        Assert.True((await http.GetAsync("/health/ready")).IsSuccessStatusCode);
        await server.StopAsync();
    }

    private StoreMonitor Start(WarningThresholds thresholds) => new(
        () => [new DiskUsage("index", "/data", _free, 1000), new DiskUsage("acceptor", "/data", _free, 1000)],
        new BackupNoteFile(_scratch.Root), thresholds, _time, _log.CreateLogger("Synod.Test"));

    private Task SampleUntilAsync(Func<bool> condition)
    {
        _time.Advance(TimeSpan.FromSeconds(5));
        return Eventually.TrueAsync(condition);
    }
}
