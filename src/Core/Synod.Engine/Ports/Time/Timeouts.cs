namespace Synod.Engine.Ports;

/// <summary>
/// The timeouts after which a slow response counts as a failure. Retry pauses, and timers that start a recovery, are defined elsewhere.
/// </summary>
/// <remarks>
/// Synod's integration tests disable these timeouts for their whole process, so that no result depends on the machine's speed. The switch
/// is in the test program's runtime configuration, which child processes do not inherit.
/// </remarks>
public static class Timeouts
{
    /// <summary>The timeout for one request to an acceptor, or to the node that hosts the acceptor.</summary>
    public static TimeSpan Acceptor => Seconds(5);

    /// <summary>The timeout for a command, or for a read that needs the shard's leader.</summary>
    public static TimeSpan Submit => Seconds(20);

    /// <summary>How long a silo may read history for one query.</summary>
    public static TimeSpan HistoryRead => Seconds(25);

    /// <summary>
    /// The timeout for reading a page or a manifest (list of files) of an index in blob storage. It is short because payments may be
    /// waiting for the read.
    /// </summary>
    public static TimeSpan IndexPage => Seconds(2);

    /// <summary>
    /// The timeout for the first attempt to write, list or delete index blobs. Time for transferring the bytes is added to it.
    /// </summary>
    public static TimeSpan IndexChange => Seconds(10);

    /// <summary>
    /// The timeout for the second attempt at a request for the index's files in blob storage. It equals Azure Blob Storage's own limit.
    /// </summary>
    public static TimeSpan IndexTransfer => Seconds(30);

    /// <summary>
    /// The timeout for one attempt at a request to a backup's bucket, which equals Blob Storage's own limit. Time for transferring the
    /// bytes is added to it.
    /// </summary>
    public static TimeSpan BucketRequest => Seconds(30);

    /// <summary>
    /// How long a new leader waits to read the checkpoint that is stored next to the shard's votes, if the store has several acceptors. It
    /// is short because the wait delays a failover.
    /// </summary>
    public static TimeSpan StoredCheckpoint => Seconds(1);

    /// <summary>How long to wait for a slow storage account when enough other accounts have already answered.</summary>
    public static TimeSpan SpareAccount => Seconds(1);

    /// <summary>How long to wait for one acceptor's record when an operator inspects the votes in a slot.</summary>
    internal static TimeSpan InspectedVote => Seconds(1);

    /// <summary>
    /// The timeout for one request to PostgreSQL. It is shorter than <see cref="Acceptor"/>, so that callers get the database's error
    /// instead of a generic timeout.
    /// </summary>
    public static TimeSpan Database => Seconds(4);

    /// <summary>How long each step of a process's startup waits for a store that is unavailable.</summary>
    public static TimeSpan DatabaseStart => Seconds(60);

    /// <summary>How long a process keeps accepting API keys after it last read them from a majority of the acceptors.</summary>
    public static TimeSpan KeyLog => Seconds(60);

    /// <summary>How long a caller with an unknown API key waits for a reload of the keys.</summary>
    internal static TimeSpan KeyLookUp => Seconds(5);

    /// <summary>How long to wait for the lock on a data directory.</summary>
    public static TimeSpan DirectoryLock => Seconds(10);

    /// <summary>
    /// The timeout for exchanging silo heartbeats with another node. Missed heartbeats only delay a joining silo, so a slow node is not
    /// worth waiting for.
    /// </summary>
    public static TimeSpan SignOfLife => Seconds(1);

    /// <summary>The timeout for the TLS handshake on the port where a node serves its votes.</summary>
    public static TimeSpan NodeHandshake => Seconds(10);

    /// <summary>
    /// How long a CLI command's connection to a node may stay silent before it counts as broken. A silo derives its own limit from
    /// <see cref="Shards.FailoverLimit"/> instead.
    /// </summary>
    public static TimeSpan NodeSilence => Seconds(12);

    /// <summary>
    /// A silo whose process stalls for longer than this reports that it is not ready. This is shorter than the time that other silos may
    /// take to declare it dead.
    /// </summary>
    public static TimeSpan Standstill => Seconds(2.5);

    /// <summary>The time limit for a starting silo's warm-up, in which it runs payments in a scratch cluster.</summary>
    public static TimeSpan WarmUpLoad => Seconds(30);

    /// <summary>
    /// How long a joining silo waits to exchange with the other silos the list of demoted silos, which may not lead shards. A silo that
    /// misses the exchange gets the list with a later heartbeat.
    /// </summary>
    public static TimeSpan Announcement => Seconds(1);

    /// <summary>How long a health check waits for another silo's report. This is shorter than a load balancer's timeout.</summary>
    public static TimeSpan SiloReport => Seconds(0.5);

    /// <summary>
    /// The timeout for reading the record of the last backup. It lets a status request finish even while the storage hangs.
    /// </summary>
    public static TimeSpan BackupNote => Seconds(5);

    /// <summary>How long a server waits when it asks a read replica whether it has been promoted to take writes.</summary>
    public static TimeSpan ReplicaProbe => Seconds(3);

    /// <summary>
    /// How long a CLI command waits when it asks a read replica whether it has been promoted to take writes. This is longer than
    /// <see cref="ReplicaProbe"/>, because a command asks only once.
    /// </summary>
    public static TimeSpan CommandReplicaProbe => Seconds(10);

    /// <summary>The timeout for a read replica's attempt to connect to its source.</summary>
    public static TimeSpan SourceConnect => Seconds(5);

    /// <summary>How long a read replica waits for its source's response, in addition to the long-poll time that it requested.</summary>
    public static TimeSpan SourceAnswer => Seconds(30);

    /// <summary>The timeout for a request to a witness. Both the sender and the witness apply it.</summary>
    public static TimeSpan Witness => Seconds(10);

    /// <summary>
    /// The timeout for connecting to a webhook. Together with the pause between attempts, it lets delivery resume within eight seconds
    /// after an outage ends.
    /// </summary>
    public static TimeSpan WebhookConnect => Seconds(4);

    /// <summary>How long to wait for a webhook's response.</summary>
    public static TimeSpan WebhookAnswer => Seconds(15);

    /// <summary>The timeout for fetching a token provider's public keys.</summary>
    public static TimeSpan TokenProvider => Seconds(5);

    /// <summary>The time limit for reading a file in order to preview its import.</summary>
    public static TimeSpan ImportPreview => Seconds(20);

    /// <summary>The timeout for the request that <c>synod health</c> sends.</summary>
    public static TimeSpan HealthCommand => Seconds(5);

    /// <summary>
    /// How long the CLI waits for a ledger's assets or time zone. After that it prints amounts in minor units, or times in UTC.
    /// </summary>
    public static TimeSpan DisplayLookUp => Seconds(5);

    private static TimeSpan Seconds(double seconds) => ClientTimeouts.Seconds(seconds);
}
