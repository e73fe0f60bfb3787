using Synod.Storage.Postgres;

namespace Synod.Server;

/// <summary>The options of the command line.</summary>
/// <param name="Data">
/// The data directory, <c>./data</c> if it is null; with <see cref="Stores"/> that of the index, a scratch place if it is null.
/// </param>
/// <param name="Urls">Where to listen.</param>
public sealed record ServerOptions(string? Data, string Urls) : ServiceOptions
{
    /// <summary>Connections to table services, one for all acceptors or one for each; none to use the data directory.</summary>
    public IReadOnlyList<string> Stores { get; init; } = [];

    /// <summary>The file of the signing key; null for that in the data directory.</summary>
    public string? Key { get; init; }

    /// <summary>The service id of a new store, with <see cref="Stores"/>; null for <c>synod</c>. An existing store keeps its id.</summary>
    public string? ServiceId { get; init; }

    /// <summary>Where other members of consortia connect: a port, or an IP address and a port; null to be no member.</summary>
    public string? MemberPort { get; init; }

    /// <summary>The services to follow, the preferred one first; none for a server with ledgers of its own.</summary>
    public IReadOnlyList<FollowedService> Follows { get; init; } = [];

    /// <summary>The file of trusted keys, with <see cref="Follows"/>.</summary>
    public string? Trust { get; init; }

    /// <summary>The name under which a read replica cosigns checkpoints; null to be no witness.</summary>
    public string? Cosign { get; init; }

    /// <summary>True if a read replica keeps and serves its copies of ledgers that the source has purged.</summary>
    public bool KeepsDeleted { get; init; }

    /// <inheritdoc/>
    public override bool IsFollower => Follows.Count > 0;

    /// <summary>Why the options do not fit together; null if they do.</summary>
    internal string? FindConflict() => this switch
    {
        // Read replicas and members cannot sign a block again, and blobs keep only some checkpoints.
        { IndexBlobs: not null } and ({ Stores: [] } or { IsFollower: true } or { MemberPort: not null }) =>
            "--index-blobs needs --store, and cannot be combined with --follow or --member-port.",
        { LosslessFailover: not null } when !Stores.Any(PostgresUrl.IsOne) => "--store-failover needs a --store on PostgreSQL.",
        { IsFollower: true } => FindConflictWithFollow(),
        { MemberPort: not null, SleepAfter: not null } =>
            "--sleep-after cannot be combined with --member-port: the ledgers of a consortium stay awake.",
        { MemberPort: not null, Stores: not [] } =>
            "--member-port cannot be combined with --store: a member keeps its key and journal in a data directory.",
        { Trust: not null } => "--trust needs --follow.",
        { Cosign: not null } => "--cosign needs --follow.",
        { KeepsDeleted: true } => "--keep-deleted needs --follow.",
        { Stores: not [], AcceptCopy: not null } => "--accept-copy cannot be combined with --store: it is for a data directory.",
        { Stores: [], ServiceId: not null } => "--service-id needs --store.",
        { Stores: not [], Key: null } => "--store needs --key FILE, the signing key. For a new store, the file is created.",
        _ => null,
    };

    private static string NotWithFollow(string option) =>
        $"{option} cannot be combined with --follow: a read replica copies into a directory, and signs nothing.";

    private string? FindConflictWithFollow() => this switch
    {
        { SleepAfter: not null } =>
            "--sleep-after cannot be combined with --follow: a read replica decides which copies stay open. Give it to the source.",
        { Stores: not [] } => NotWithFollow("--store"),
        { Key: not null } => NotWithFollow("--key"),
        { ServiceId: not null } => NotWithFollow("--service-id"),
        { Acceptors: not null } => NotWithFollow("--acceptors"),
        { Origin: not null } => NotWithFollow("--origin"),
        { MemberPort: not null } => NotWithFollow("--member-port"),
        { Witnesses: not null } => NotWithFollow("--witnesses"),
        { Cosign: { } name } when !StoreOptions.IsOrigin(name) || name == "none" =>
            "--cosign takes a name such as audit.example: visible ASCII characters without '+'.",
        { Trust: null } =>
            "--follow needs --trust FILE with the source's verifier keys. Get them with: synod signing-key history --ledger synod -o FILE",
        _ => null,
    };
}

/// <summary>A service that a read replica copies or compares.</summary>
/// <param name="Url">Its address.</param>
/// <param name="KeyVariable">The environment variable that has its key, for messages.</param>
/// <param name="Key">A key of that service that may read all ledgers; null if it needs none.</param>
public sealed record FollowedService(Uri Url, string KeyVariable = FollowedService.FirstKeyVariable, string? Key = null)
{
    /// <summary>The variable with the key of the first service. That of the second ends in <c>_2</c>, and so on.</summary>
    public const string FirstKeyVariable = "SYNOD_API_KEY";

    /// <summary>The address, and never the key.</summary>
    public override string ToString() => Url.ToString();
}
