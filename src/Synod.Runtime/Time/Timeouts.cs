namespace Synod.Runtime;

/// <summary>The deadlines that turn a slow answer into a failure. Pauses and timers that start a recovery are not among them.</summary>
/// <remarks>
/// Synod's integration tests lift them for their whole process, so that no result depends on the node's speed. The switch is in a
/// program's runtime configuration, which child processes do not inherit.
/// </remarks>
public static class Timeouts
{
    private static readonly bool AreLifted = AppContext.TryGetSwitch("Synod.Tests.LiftTimeouts", out var isOn) && isOn;

    /// <summary>One request to an acceptor, or to the node that has it.</summary>
    public static TimeSpan Acceptor => Seconds(5);

    /// <summary>A command, or a read that needs a leader.</summary>
    public static TimeSpan Submit => Seconds(20);

    /// <summary>A silo's read of history for one query.</summary>
    public static TimeSpan HistoryRead => Seconds(25);

    /// <summary>Reading a page or a manifest of an index in blobs. Payments may wait behind it.</summary>
    public static TimeSpan IndexPage => Seconds(2);

    /// <summary>The first try of a write, list or deletion of those blobs, without the time for its bytes.</summary>
    public static TimeSpan IndexChange => Seconds(10);

    /// <summary>The second try of a request for those blobs. It is the service's own limit.</summary>
    public static TimeSpan IndexTransfer => Seconds(30);

    /// <summary>One try of a request to a backup's bucket, without the time for its bytes. Blob Storage has the same limit.</summary>
    public static TimeSpan BucketRequest => Seconds(30);

    /// <summary>A new leader's request for the stored checkpoint, where there are several acceptors. A failover waits for it.</summary>
    public static TimeSpan StoredCheckpoint => Seconds(1);

    /// <summary>The wait for one of several storage accounts, where the others are enough.</summary>
    public static TimeSpan SpareAccount => Seconds(1);

    /// <summary>An operator's wait for one acceptor's record of a slot.</summary>
    internal static TimeSpan InspectedVote => Seconds(1);

    /// <summary>One request to PostgreSQL. It ends before <see cref="Acceptor"/>, so that callers learn the cause.</summary>
    public static TimeSpan Database => Seconds(4);

    /// <summary>How long each step of a start waits for a store that has an outage.</summary>
    public static TimeSpan DatabaseStart => Seconds(60);

    /// <summary>How long after its last read of the keys from a majority a process accepts them.</summary>
    public static TimeSpan KeyLog => Seconds(60);

    /// <summary>The wait for the lock of a data directory.</summary>
    public static TimeSpan DirectoryLock => Seconds(10);

    /// <summary>An exchange of signs of life. They only delay a joining silo, so a slow node is not waited for.</summary>
    public static TimeSpan SignOfLife => Seconds(1);

    /// <summary>The TLS handshake on a node's port for votes.</summary>
    public static TimeSpan MachineHandshake => Seconds(10);

    /// <summary>Silence on a command's connection to a node. A silo derives its own limit from <see cref="FailoverLimit"/>.</summary>
    public static TimeSpan MachineSilence => Seconds(12);

    /// <summary>A pause after which a silo is not ready. Shorter than the time that others may take to declare it dead.</summary>
    public static TimeSpan Standstill => Seconds(2.5);

    /// <summary>A starting silo's rehearsal.</summary>
    public static TimeSpan Rehearsal => Seconds(30);

    /// <summary>A joining silo's exchange of the list of demoted silos. A silo that misses it gets it with a later heartbeat.</summary>
    public static TimeSpan Announcement => Seconds(1);

    /// <summary>Another silo's part of a health check. Shorter than a load balancer's timeout.</summary>
    public static TimeSpan SiloReport => Seconds(0.5);

    /// <summary>A client app's probe. A node that is ready answers within <see cref="SiloReport"/>.</summary>
    public static TimeSpan MachineProbe => Seconds(1);

    /// <summary>Reading the note of the last backup. The status must answer while a storage hangs.</summary>
    public static TimeSpan BackupNote => Seconds(5);

    /// <summary>A server's question to a read replica.</summary>
    public static TimeSpan FollowerProbe => Seconds(3);

    /// <summary>A command's question to a read replica, which is asked only once.</summary>
    public static TimeSpan CommandFollowerProbe => Seconds(10);

    /// <summary>A read replica's attempt to connect to its source.</summary>
    public static TimeSpan SourceConnect => Seconds(5);

    /// <summary>The source's answer, beyond the time that the read replica asks it to wait.</summary>
    public static TimeSpan SourceAnswer => Seconds(30);

    /// <summary>A request to a witness, on either side.</summary>
    public static TimeSpan Witness => Seconds(10);

    /// <summary>Connecting to a webhook. With the pause between attempts, delivery resumes within eight seconds of an outage.</summary>
    public static TimeSpan WebhookConnect => Seconds(4);

    /// <summary>A webhook's answer.</summary>
    public static TimeSpan WebhookAnswer => Seconds(15);

    /// <summary>A request for a token provider's keys.</summary>
    public static TimeSpan TokenProvider => Seconds(5);

    /// <summary>Reading a file for the preview of an import.</summary>
    public static TimeSpan ImportPreview => Seconds(20);

    /// <summary>The request of <c>synod health</c>.</summary>
    public static TimeSpan HealthCommand => Seconds(5);

    /// <summary>The CLI's lookup of assets or of a time zone. After that it prints minor units, or UTC.</summary>
    public static TimeSpan DisplayLookUp => Seconds(5);

    // A day, since callers add and compare deadlines, and an infinite TimeSpan is negative.
    private static TimeSpan Seconds(double seconds) => AreLifted ? TimeSpan.FromDays(1) : TimeSpan.FromSeconds(seconds);
}
