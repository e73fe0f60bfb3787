using System.Text.Json;
using System.Text.Json.Serialization;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>The content of <c>synod.json</c>, which describes a data directory.</summary>
internal sealed record StoreManifest
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
    };

    /// <summary>The store's format: see <see cref="StoreFormats"/>.</summary>
    public required int Format { get; init; }

    /// <summary>16 random bytes, in hex.</summary>
    public required string StoreId { get; init; }

    /// <summary>How many acceptors the store began with: 1, 3, 5 or 7. The file of every acceptor names this number.</summary>
    public required int Acceptors { get; init; }

    /// <summary>The prefix of the shards' origins (docs/reference/formats.md, "Checkpoint").</summary>
    public required string Origin { get; init; }

    /// <summary>When the store was created.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>SHA-256 of the signing key's public half (SPKI), in hex; null until there is a key.</summary>
    public string? SigningKey { get; init; }

    /// <summary>False from the moment the directory is claimed until all of its files are there.</summary>
    public required bool Complete { get; init; }

    /// <summary>True until a restore has written all blocks. Earlier versions refuse the unknown member.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Restoring { get; init; }

    /// <summary>The plan of the acceptors; null if they were never changed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AcceptorPlan? Plan { get; init; }

    /// <summary>The id of the store's timeline; null if it was never set back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Timeline { get; init; }

    private bool IsPlausible => IsId(StoreId) && StoreOptions.IsSetSize(Acceptors) && StoreOptions.IsOrigin(Origin)
        && StoreOptions.IsTimeline(Timeline) && Plan?.IsPlausible != false;

    /// <summary>The prefix of the shards' origins in the store's timeline.</summary>
    public string PresentOrigin() => Proofs.Timeline.FromId(Timeline).PrefixOf(Origin);

    /// <summary>The manifest in a timeline.</summary>
    public StoreManifest In(Proofs.Timeline timeline) => timeline.IsFirst ? this : this with { Timeline = timeline.Id };

    /// <summary>The manifest with at least the oldest format that this program writes.</summary>
    public StoreManifest ForWriting() => this with { Format = Math.Max(Format, StoreFormats.OldestWritten) };

    /// <summary><see cref="Plan"/>, or the one that the store began with.</summary>
    public AcceptorPlan PlanOrFirst() => Plan ?? AcceptorPlan.First(Acceptors);

    /// <summary>Reads the file of a directory that must have one.</summary>
    /// <inheritdoc cref="Read(string)" path="/exception"/>
    public static StoreManifest Require(StoreFiles files) =>
        Read(files.Manifest) ?? throw new StoreDirectoryException($"'{files.Root}' is not a data directory: it has no synod.json.");

    /// <summary>Reads the file; null if it is not there.</summary>
    /// <exception cref="StoreDirectoryException">It cannot be read or understood, or is of a node or an unfinished restore.</exception>
    public static StoreManifest? Read(string path) => Read(path, (text, isOfNode) => ParseManifest(path, text, isOfNode));

    /// <summary>Reads the file of one of several nodes; null if it is not there, or is a single server's.</summary>
    /// <exception cref="StoreDirectoryException">It cannot be read, or this program does not understand it.</exception>
    public static NodeDescription? ReadNode(string path) => Read(path, (text, isOfNode) => isOfNode ? ParseNode(path, text) : null);

    /// <summary>Replaces the file, durably.</summary>
    public void Write(string path) => DurableFile.WriteAllText(path, JsonSerializer.Serialize(this, Json) + "\n");

    private static bool IsId(string text) => text.Length == 32 && text.All(char.IsAsciiHexDigitLower);

    private static bool IsValid(NodeDescription node) =>
        IsId(node.Id) && (node.Store is null || IsId(node.Store))
        && StoreOptions.Problem(node.Machines.Count, node.Origin) is null
        && (node.Timeline == NodeDescription.NewTimeline || StoreOptions.IsTimeline(node.Timeline))
        && node.Place >= (node.HasAcceptor ? 1 : 0) && node.Plan?.IsPlausible != false;

    private static StoreManifest ParseManifest(string path, string text, bool isOfNode)
    {
        var directory = Path.GetDirectoryName(path);
        if (isOfNode)
        {
            throw new StoreDirectoryException($"'{directory}' is the directory of a cluster node. Serve it with --machines.");
        }

        var manifest = JsonSerializer.Deserialize<StoreManifest>(text, Json);
        if (manifest is null || !manifest.IsPlausible)
        {
            throw Invalid(path);
        }

        if (manifest.Restoring)
        {
            throw new StoreDirectoryException(
                $"The restore to '{directory}' has not finished. If it was interrupted, empty the directory and repeat it.");
        }

        return manifest;
    }

    private static NodeDescription ParseNode(string path, string text)
    {
        var node = JsonSerializer.Deserialize<NodeDescription>(text, NodeJson.Options);
        return node is not null && IsValid(node) ? node : throw Invalid(path);
    }

    private static T? Read<T>(string path, Func<string, bool, T?> parse)
        where T : class
    {
        try
        {
            return File.Exists(path) ? Parse(path, InputFile.ReadAllText(path), parse) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreDirectoryException($"'{path}' cannot be read: {error.Message}", error);
        }
    }

    private static T? Parse<T>(string path, string text, Func<string, bool, T?> parse)
    {
        try
        {
            // The format is read first: in another version, the other members may mean something else.
            using var document = JsonDocument.Parse(text);
            var format = document.RootElement.GetProperty("format").GetInt32();
            if (format is < StoreFormats.First or > StoreFormats.Newest)
            {
                throw new StoreDirectoryException(
                    $"'{path}' says that the store has format {format}; this program reads formats {StoreFormats.First} to "
                    + $"{StoreFormats.Newest}. Use the version of Synod that wrote it, or a later one.");
            }

            return parse(text, document.RootElement.TryGetProperty("machines", out _));
        }
        catch (Exception error)
            when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw Unreadable(path, error.Message, error);
        }
    }

    private static StoreDirectoryException Invalid(string path) => Unreadable(path, "its fields are invalid.", null);

    private static StoreDirectoryException Unreadable(string path, string message, Exception? inner) => new(
        $"'{path}' is unreadable: {message} Nothing in the directory was changed; restore this file from a backup.", inner);
}

/// <summary>The format in a directory's <c>synod.json</c>.</summary>
/// <param name="files">The directory, which is open for writing.</param>
/// <param name="found">The format that it had before it was opened.</param>
internal sealed class ManifestFormat(StoreFiles files, int found) : IStoreFormat
{
    public int FormatAtOpening => Math.Max(found, StoreFormats.OldestWritten);

    public int? RaisedFrom => found < StoreFormats.OldestWritten ? found : null;

    public int CreatorFormat => CreatorFile.Read(files);

    public async ValueTask RaiseAsync(int format, CancellationToken cancellationToken) =>
        await Task.Run(() => Raise(format), cancellationToken);

    public ValueTask<int> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return new(StoreManifest.Require(files).Format);
        }
        catch (StoreDirectoryException error)
        {
            throw new StoreException(error.Message, error);
        }
    }

    /// <summary>Raises a directory's format. The caller holds the directory's lock.</summary>
    /// <exception cref="IOException">The manifest cannot be written.</exception>
    public static void RaiseUnderLock(StoreFiles files, int format)
    {
        var manifest = StoreManifest.Read(files.Manifest) ?? throw new StoreException($"'{files.Manifest}' is missing.");
        if (manifest.Format < format)
        {
            // The copies come first, so that a repeat after a crash still writes them.
            manifest = manifest with { Format = format };
            DirectoryAcceptors.CopyOutside(manifest);
            manifest.Write(files.Manifest);
        }
    }

    private void Raise(int format)
    {
        try
        {
            using var held = DirectoryLock.Take(files.Lock);
            RaiseUnderLock(files, format);
        }
        catch (Exception error) when (error is StoreDirectoryException or IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"The store's format cannot be written to '{files.Manifest}': {error.Message}", error);
        }
    }
}
