namespace Synod.Hosting;

/// <summary>When the status and the log warn about a store's disks and backup. These warnings never change readiness.</summary>
public sealed record WarningThresholds
{
    /// <summary>Warn when less than this percentage of a disk is free: 0 to 100, by default 10. With 0 there is no warning.</summary>
    public int DiskFreePercent { get; init; } = 10;

    /// <summary>Warn when the last complete backup is older than this, or there is none; null, the default, for no warning.</summary>
    public TimeSpan? BackupAge { get; init; }

    /// <summary>Why the thresholds are invalid; null if they are valid.</summary>
    public string? Fault() =>
        DiskFreePercent is < 0 or > 100 ? $"{nameof(DiskFreePercent)} must be from 0 to 100, not {DiskFreePercent}."
        : BackupAge <= TimeSpan.Zero ? $"{nameof(BackupAge)} must be above 0, not {BackupAge}."
        : null;
}
