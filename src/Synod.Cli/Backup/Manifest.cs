using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Synod.Engine.Hosts;

namespace Synod.Cli;

/// <summary>The list of a segmented backup's objects (docs/reference/formats.md, "Backup"). Replacing it commits a run.</summary>
/// <param name="Version">The format.</param>
/// <param name="Generation">Raised by every write.</param>
/// <param name="Chains">The shards, including those in its pages.</param>
/// <param name="Origin">The origin of the list of ledgers; null in a new place.</param>
/// <param name="Completed">When the last complete run began.</param>
/// <param name="Partial">True if an incomplete run has added blocks since. The chains may then be no consistent cut.</param>
/// <param name="Erasing">Unlisted objects up to this generation may hold erased metadata; 0 if none do.</param>
/// <param name="Access">The callers' keys; null if they are not saved.</param>
/// <param name="AccessRenewed">When the last run began that read them from the store; null if that is not known.</param>
/// <param name="Rescued">True if a run without a majority of acceptors has copied all that was left.</param>
internal sealed record Manifest(
    int Version, long Generation, IReadOnlyList<ListedChain> Chains, string? Origin = null, DateTimeOffset? Completed = null,
    bool Partial = false, long Erasing = 0, ListedObject? Access = null, DateTimeOffset? AccessRenewed = null, bool Rescued = false)
{
    public const string Name = "manifest";

    // Programs that know no pages refuse this version. They would take the manifest for an empty one.
    private const int PagedVersion = 2;

    public static Manifest Empty { get; } = new(1, 0, []);

    /// <summary>The objects that store the chains; null if the manifest does.</summary>
    public IReadOnlyList<ListedObject>? Pages { get; init; }

    /// <summary>The mark of the last complete run; null if it has read every ledger.</summary>
    public BackupMark? Mark { get; init; }

    /// <summary>When a complete run last listed all objects; null if the next run must.</summary>
    public DateTimeOffset? Listed { get; init; }

    /// <summary>True if the last complete run, or a later one, has read a database that may lack commits.</summary>
    public bool MayLackCommits { get; init; }

    /// <summary>Whether the store has ever required API keys; null if the last run did not find out. Only false restores it open.</summary>
    public bool? HadKeys { get; init; }

    /// <summary>True if <see cref="Access"/> has a read replica's own keys, and not the service's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AccessIsOfReplica { get; init; }

    /// <summary>The id of the signing key that the operator has declared to keep elsewhere; null for none.</summary>
    public string? KeyKeptElsewhere { get; init; }

    /// <summary>The copies of the application's grain storage, oldest first; null for none.</summary>
    public IReadOnlyList<GrainCopy>? Grains { get; init; }

    /// <summary>The address of the application's grain storage, also if it is not saved; null if the service has none.</summary>
    public string? GrainStorage { get; init; }

    /// <inheritdoc cref="Cli.GrainOutcome"/>
    public GrainOutcome? GrainOutcome { get; init; }

    /// <summary>True if the store is a test copy whose reminders are paused. They stay paused in a store that replaces it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RemindersArePaused { get; init; }

    /// <summary>The id of the store that the last run has read; null before version 3.0.</summary>
    public string? StoreId { get; init; }

    /// <summary>A warning if later runs have saved the ledgers but not the callers' keys; otherwise null.</summary>
    internal string? StaleAccess => AccessRenewed is { } renewed && renewed < Completed
        ? $"The backup's API keys date from {Timestamp.From(renewed)}, because later runs could not save them. "
            + "Keys that were revoked since then work again after an import, and newer keys are missing."
        : null;

    private IEnumerable<ListedObject> GrainParts => (Grains ?? []).SelectMany(copy => copy.Parts);

    /// <summary>Reads a place's manifest with its entity tag; null if the place has no backup.</summary>
    /// <exception cref="CliException">It is damaged, lost or of a later format.</exception>
    public static (Manifest Manifest, string Tag)? Read(IObjectStore place)
    {
        var pages = new ManifestPages(place);
        var root = ReadRoot(place);
        while (root is ({ Pages: { } listed } manifest, var tag))
        {
            if (pages.Read(listed) is { } chains && AreDistinct(chains))
            {
                return (manifest with { Chains = chains }, tag);
            }

            // A later run may have replaced a page.
            root = ReadRoot(place);
            if (root?.Tag == tag)
            {
                throw DamageIn(place);
            }
        }

        return root;
    }

    /// <summary>The names of all objects that it lists.</summary>
    public HashSet<string> ObjectNames() =>
    [
        .. Chains.SelectMany(chain => chain.Objects).Concat(Pages ?? []).Append(Access).OfType<ListedObject>().Select(one => one.Name),
        .. GrainParts.Select(part => part.Name),
    ];

    public byte[] Encode()
    {
        var root = Pages is null ? this with { Version = Empty.Version } : this with { Version = PagedVersion, Chains = [] };
        using var bytes = new MemoryStream();
        using (var zip = new GZipStream(bytes, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(zip, root, ManifestJson.Default.Manifest);
        }

        return bytes.ToArray();
    }

    private static (Manifest Manifest, string Tag)? ReadRoot(IObjectStore place)
    {
        var found = place.Read(Name);
        if (found is null && !HasSegments(place))
        {
            return null;
        }

        // The first run may have written the manifest and a segment between the two requests.
        found ??= place.Read(Name);
        return found is var (bytes, tag) && Decode(bytes) is { } manifest ? (manifest, tag) : throw DamageIn(place);
    }

    private static CliException DamageIn(IObjectStore place) => new(
        ExitCode.VerificationFailed,
        $"The manifest of '{place.Location}' is missing or damaged: back up to a new place, or restore the segments with --cut.");

    private static bool AreDistinct(IReadOnlyList<ListedChain> chains) => chains.DistinctBy(chain => chain.Key).Count() == chains.Count;

    private static bool HasSegments(IObjectStore place)
    {
        var versions = place.List(ObjectName.Prefix).Where(one => ObjectName.Parse(one.Name) is not null).ToList();
        if (versions.Exists(one => one.IsCurrent))
        {
            return true;
        }

        // The deletion may be an accident. A new backup's sweep would destroy the versions that can undo it.
        if (versions.Exists(one => one.IsDeleteMarker) && versions.Exists(one => !one.IsDeleteMarker))
        {
            throw new CliException(
                ExitCode.VerificationFailed,
                $"The backup in '{place.Location}' was deleted, but the bucket keeps its old versions. Remove the delete markers to get "
                + "it back. To begin a new backup, delete all versions or use a new place.");
        }

        return false;
    }

    private static Manifest? Decode(byte[] bytes)
    {
        try
        {
            using var zip = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
            using var json = JsonDocument.Parse(zip);
            if (json.RootElement.GetProperty("version").GetInt32() > PagedVersion)
            {
                throw CliException.Usage("A later version of synod wrote this backup. Use that version.");
            }

            var manifest = json.Deserialize(ManifestJson.Default.Manifest)!;
            var isValid = AreDistinct(manifest.Chains) && manifest.Chains.All(chain => chain.IsValid)
                && (manifest.Access is null || ObjectName.Parse(manifest.Access.Name)?.Kind == ObjectName.Access)
                && manifest.GrainParts.All(part => ObjectName.Parse(part.Name)?.Kind == ObjectName.Grains)
                && (manifest.Pages?.All(page => ObjectName.Parse(page.Name)?.Kind == ObjectName.Page) ?? manifest.Version < PagedVersion);
            return isValid ? manifest : null;
        }
        catch (Exception e) when (e is InvalidDataException or JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or ArgumentException)
        {
            return null;
        }
    }
}

/// <summary>A shard in a manifest.</summary>
/// <param name="Shard">Its number.</param>
/// <param name="Segments">Its chosen blocks, in order.</param>
/// <param name="Head">The hash of the last one; null until the ledger is consistent and its erasures are applied.</param>
/// <param name="State">A snapshot after some block at which both held.</param>
/// <param name="InDoubt">A next block that may have been chosen.</param>
internal sealed record ListedChain(
    string Ledger, int Shard, IReadOnlyList<ListedObject> Segments, string? Head = null, ListedObject? State = null,
    ListedObject? InDoubt = null)
{
    internal ShardKey Key => new(LedgerName.Parse(Ledger), Shard);

    internal ulong Height => Segments is [.., var last] ? last.Last : 0;

    internal ulong TreeSize => Segments is [.., var last] ? last.TreeSize : 0;

    internal bool IsValid => Objects.All(one => ObjectName.Parse(one.Name)?.Shard == Key);

    internal IEnumerable<ListedObject> Objects => Segments.Concat(new[] { State, InDoubt }.OfType<ListedObject>());
}

/// <summary>An immutable object, with the heights that it covers and the tree size after them.</summary>
internal sealed record ListedObject(string Name, ulong First, ulong Last, ulong TreeSize, long Bytes, string Sha256)
{
    public static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>Downloads it; null if it is missing or damaged.</summary>
    public byte[]? ReadFrom(IObjectStore place) => place.Read(Name) is var (bytes, _) && HashOf(bytes) == Sha256 ? bytes : null;

    public CliException DamageIn(IObjectStore place) => new(
        ExitCode.VerificationFailed,
        $"'{Name}' in '{place.Location}' is missing or damaged: back up to a new place, or restore the blocks before it with --cut.");
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Manifest))]
[JsonSerializable(typeof(ListedChain[]))]
internal sealed partial class ManifestJson : JsonSerializerContext;
