using Synod.Hosting;
using Synod.Storage.Sqlite;

namespace Synod.Orleans;

/// <summary>The ledger of a silo. By default its votes are in the directory <see cref="Data"/>, on this machine's disk.</summary>
public sealed record SynodSiloOptions : SynodOptions
{
    private SiloStoreOpener? _open;

    /// <summary>
    /// The directory of the store, made if it is missing; null for <c>./data</c>. Outside Development, a new store needs an absolute path.
    /// If the votes are elsewhere, it is this silo's own. It holds the index, and the files by which the silo notices an emptied or
    /// restored store. Keep it across restarts. Without it, the index is temporary, and those files are beside the signing key.
    /// </summary>
    public string? Data { get; set; }

    /// <summary>
    /// A silo that answers no heartbeat for so long is demoted, and others lead its shards: from 0.1 to 5 seconds, by default 0.5. Give all
    /// silos the same.
    /// </summary>
    public TimeSpan FailoverAfter { get; set; } = FailoverLimit.Default;

    /// <summary>
    /// True to give every caller full access while the store has no API key. Otherwise such a store serves only the silo's own machine.
    /// </summary>
    public bool Open { get; set; }

    /// <summary>The ledger's clock in a test cluster; null for the silo's <see cref="TimeProvider"/>.</summary>
    internal TimeProvider? Clock { get; set; }

    /// <summary>True if the silo's host is in Development.</summary>
    internal bool IsDevelopment { get; set; }

    /// <summary>Logs why the opening of the store waits.</summary>
    internal Action<string>? OnWait { get; set; }

    /// <summary>Keeps the votes in another kind of store. Packages call this, such as <c>UseAzureTables</c>; the last call wins.</summary>
    /// <param name="open">Opens the store, once, when the silo starts.</param>
    public void UseStore(SiloStoreOpener open) => _open = open ?? throw new ArgumentNullException(nameof(open));

    /// <summary>Logs why the opening of the store waits. It is for a <see cref="SiloStoreOpener"/>.</summary>
    public void ReportWait(string why) => OnWait?.Invoke(why);

    internal async Task<SiloStore> OpenAsync(int siloPort, CancellationToken cancellationToken) => _open is null
        ? new SiloStore(await DirectoryStore.OpenForSiloAsync(
            Data, Acceptors, Origin, MaxFormat, DirectoryRules.Of(this) with { IsDevelopment = IsDevelopment }))
        : await _open(this, siloPort, cancellationToken);
}
