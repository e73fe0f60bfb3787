using System.ComponentModel;
using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Orleans;

/// <summary>The ledger of a silo. By default its votes are in the directory <see cref="Data"/>, on this machine's disk.</summary>
public sealed class SynodSiloOptions
{
    private SiloStoreOpener? _open;

    /// <summary>
    /// The directory of the store, made if it is missing; null for <c>./data</c>. If the votes are elsewhere, it is this silo's own. It
    /// holds the index, and the files by which the silo notices an emptied or restored store. Keep it across restarts. Without it, the
    /// index is temporary, and those files are beside the signing key.
    /// </summary>
    public string? Data { get; set; }

    /// <summary>The acceptors of a new store: 1, 3, 5 or 7. Null for the store's number, and for 1 in a new one.</summary>
    public int? Acceptors { get; set; }

    /// <summary>The prefix of the checkpoints' origins; null to keep the store's. A new store then derives it from its id.</summary>
    public string? Origin { get; set; }

    /// <summary>
    /// A silo that answers no heartbeat for so long is demoted, and others lead its shards: from 0.1 to 5 seconds, by default 0.5. Give all
    /// silos the same.
    /// </summary>
    public TimeSpan FailoverAfter { get; set; } = FailoverLimit.Default;

    /// <summary>
    /// The file with the policy of witnesses (docs/operate/witnesses.md), which is read again when it changes; null for none.
    /// </summary>
    public string? Witnesses { get; set; }

    /// <summary>True to refuse to create a store, so that a lost one does not look new. Set it after the first start.</summary>
    public bool MustExist { get; set; }

    /// <summary>
    /// True to give every caller full access while the store has no API key. Otherwise such a store serves only the silo's own machine.
    /// </summary>
    public bool Open { get; set; }

    /// <summary>When to warn about low disk space and an old backup.</summary>
    public WarningThresholds WarnAt { get; set; } = new();

    /// <summary>How long a deleted ledger stays sealed before it can be purged: 30 days by default.</summary>
    public TimeSpan DeletionGrace { get; set; } = GracePeriod.Default;

    /// <summary>How long after its last call a ledger falls asleep; null if all ledgers stay awake. Give all silos the same.</summary>
    public TimeSpan? SleepAfter { get; set; }

    /// <summary>
    /// Features that would raise the store's format above this are refused, so that a rollback stays possible.
    /// It is at least 11, or null for no limit. Among silos the lowest counts.
    /// </summary>
    public int? MaxFormat { get; set; }

    /// <summary>
    /// The most memory for the accounts, pending transactions and grants of all ledgers, in MiB. Commands that would add more are refused.
    /// It is null for half of the heap, or 0 for no limit.
    /// </summary>
    public int? StateLimitMib { get; set; }

    /// <summary>Has no effect: ambiguous requests are always refused.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool Strict { get; set; }

    /// <summary>The ledger's clock in a test cluster; null for the silo's <see cref="TimeProvider"/>.</summary>
    internal TimeProvider? Clock { get; set; }

    /// <summary>Logs why the opening of the store waits.</summary>
    internal Action<string>? OnWait { get; set; }

    /// <summary>Keeps the votes in another kind of store. Packages call this, such as <c>UseAzureTables</c>; the last call wins.</summary>
    /// <param name="open">Opens the store, once, when the silo starts.</param>
    public void UseStore(SiloStoreOpener open) => _open = open ?? throw new ArgumentNullException(nameof(open));

    /// <summary>Logs why the opening of the store waits. It is for a <see cref="SiloStoreOpener"/>.</summary>
    public void ReportWait(string why) => OnWait?.Invoke(why);

    internal ShardOptions ToShardOptions() => new()
    {
        DeletionGrace = DeletionGrace,
        SleepAfter = SleepAfter,
        MaxFormat = MaxFormat,
        StateLimitMib = StateLimitMib,
    };

    internal async Task<Store> OpenAsync(int siloPort, CancellationToken cancellationToken) => _open is null
        ? await DirectoryStore.OpenForSiloAsync(Data, Acceptors, Origin, MustExist, MaxFormat)
        : await _open(this, siloPort, cancellationToken);
}
