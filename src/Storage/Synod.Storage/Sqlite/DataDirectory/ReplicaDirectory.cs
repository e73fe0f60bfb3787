using System.Text;
using System.Text.Json;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The data directory of a read replica (docs/reference/formats.md, "Read replicas"): a store of one acceptor, and the folder
/// <c>synod.follower</c>. As long as that folder is there, no server opens the store. One process at a time has the directory open.
/// </summary>
public sealed class ReplicaDirectory : IReplicaNotes, ICosignedNotes, IAsyncDisposable
{
    private const string FolderName = "synod.follower";
    private const string Cosigned = "cosigned";
    private const string OpenSourceName = "source-is-open";
    private const char Separator = '\f';

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
    };

    private readonly FileStream _held;
    private readonly BufferedVotes _votes;
    private readonly Lock _lock = new();

    private RollbackCounter? _counter;

    // Replaced under _lock.
    private volatile Discrepancy[] _evidence;

    private ReplicaDirectory(SqliteStoreDirectory store)
    {
        Store = store;
        _votes = new BufferedVotes(store.Acceptors[0].Store!);
        store.Index.BeforeSave = last => last is var (shard, height) ? _votes.FlushUpToAsync(shard, height) : _votes.FlushAsync();
        _evidence = Directory.Exists(EvidenceFolder)
            ? [.. Directory.GetFiles(EvidenceFolder, "*.json").Order(StringComparer.Ordinal).Select(ReadEvidence)]
            : [];
        DurableFile.CreateDirectory(Folder);
        var path = Path.Combine(store.Root, "follower.lock");
        StoreDirectoryException.ThrowIf(DirectoryLock.IsHeld(path) ? $"A read replica is running on '{store.Root}'. Stop it first." : null);
        _held = DirectoryLock.Take(path);
    }

    /// <summary>The store.</summary>
    public SqliteStoreDirectory Store { get; }

    /// <inheritdoc/>
    public IReadOnlyList<Discrepancy> Evidence => _evidence;

    /// <inheritdoc/>
    public bool HasCaughtUp => !File.Exists(CatchingUpFile);

    /// <summary>True after <see cref="KeepDeletedAsync"/>.</summary>
    public bool KeepsDeleted => File.Exists(KeepDeletedFile);

    /// <summary>True if a source polls this replica at an address that it can reach, and so would stop after a promotion.</summary>
    public bool IsPolled => File.Exists(PolledFile);

    private string Folder => Path.Combine(Store.Root, FolderName);

    private string SourcesFile => Path.Combine(Folder, "sources");

    private string KeepDeletedFile => Path.Combine(Folder, "keep-deleted");

    private string CatchingUpFile => Path.Combine(Folder, "catching-up");

    private string PolledFile => Path.Combine(Folder, "polled");

    private string EvidenceFolder => Path.Combine(Store.Root, "evidence");

    /// <summary>True if a directory is a read replica's.</summary>
    public static bool IsAt(string path) => Directory.Exists(Path.Combine(path, FolderName));

    /// <summary>True if a directory is a read replica's, and no source is known to have served it without a key.</summary>
    public static bool MayHaveLockedSource(string path) => IsAt(path) && !File.Exists(Path.Combine(path, FolderName, OpenSourceName));

    /// <summary>Opens a read replica's directory, or makes one that is missing or empty.</summary>
    /// <exception cref="StoreDirectoryException">It cannot be used, is a server's, or is open in another process.</exception>
    public static async Task<ReplicaDirectory> OpenOrCreateAsync(string path, TimeProvider clock, int? maxFormat = null)
    {
        var store = SqliteStoreDirectory.OpenAnyOrCreate(path, acceptors: null, origin: null, clock, maxFormat: maxFormat);
        try
        {
            // A store without votes may be a read replica's whose creation was interrupted.
            StoreDirectoryException.ThrowIf(
                IsAt(path) || (store.Acceptors is [{ Store: { } votes }] && !votes.HasSlots())
                    ? null
                    : $"'{store.Root}' has a server's ledgers. A read replica needs a directory of its own: name a new one.");
            return new ReplicaDirectory(store);
        }
        catch (Exception error)
        {
            await store.DisposeAsync();
            if (error is IOException or UnauthorizedAccessException or StoreException)
            {
                throw new StoreDirectoryException(error.Message, error);
            }

            throw;
        }
    }

    /// <summary>Begins to note the directory's progress, so that a later start notices an older state.</summary>
    /// <param name="cosigns">True for a witness, which must not forget what it has cosigned.</param>
    /// <param name="acceptCopy">The operator's <see cref="SynodOptions.AcceptCopy"/>.</param>
    /// <exception cref="StoreDirectoryException">The directory of a witness is a copy, or was set back.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Watch(bool cosigns, string? acceptCopy)
    {
        var files = StoreFiles.In(Store.Root);
        var memory = cosigns ? KeyMemory.Of(files.SigningKey, files.Root) : null;
        if (cosigns && (CopyCheck.IsCopy(files) || (memory is not null && RollbackCounter.IsSetBack(files, memory, Store.StoreId))))
        {
            AcceptMove(files, CopyCode.Of(files, memory), acceptCopy);
        }

        memory?.Remember(Store.StoreId, Store.Origin, Store.Signer);
        _counter = new RollbackCounter(files, memory, Store.StoreId, TimeProvider.System);
    }

    /// <summary>The ports of a read replica on this directory.</summary>
    public ReplicaPorts PortsFor(IReadOnlyList<IBlockSource> sources, TimeProvider time) =>
        new(sources, _votes, Store.Index, this, Store.Signer, new CryptographicEntropy(), time)
        {
            Format = Store.Format,
            Warnings = () => Store.Warnings,
        };

    /// <summary>Notes that the copy must catch up, if no replica has run on this directory. Call it before the sources are saved.</summary>
    /// <exception cref="StoreException">The directory cannot be written.</exception>
    public async ValueTask NoteFirstStartAsync()
    {
        if (!File.Exists(SourcesFile) && !Store.Acceptors[0].Store!.HasSlots())
        {
            await NoteFile.WriteAsync(CatchingUpFile, "This replica is not ready until it has caught up with its source.\n");
        }
    }

    /// <inheritdoc/>
    public ValueTask KeepCaughtUpAsync() => NoteFile.DeleteAsync(CatchingUpFile);

    /// <summary>Saves the addresses of the sources, which a promotion asks whether they still serve.</summary>
    /// <exception cref="StoreException">The directory cannot be written.</exception>
    public ValueTask KeepSourcesAsync(IEnumerable<string> addresses) =>
        NoteFile.WriteAsync(SourcesFile, string.Concat(addresses.Select(address => address + "\n")), makesFolder: true);

    /// <summary>Makes later starts keep deleted ledgers too, so that one forgotten option does not destroy the last copies.</summary>
    /// <exception cref="StoreException">The directory cannot be written.</exception>
    public ValueTask KeepDeletedAsync() =>
        NoteFile.WriteAsync(KeepDeletedFile, "This replica keeps its copies of deleted ledgers.\n", makesFolder: true);

    /// <summary>Notes that a source has served blocks without a key: see <see cref="MayHaveLockedSource"/>.</summary>
    /// <exception cref="StoreException">The directory cannot be written.</exception>
    public ValueTask NoteOpenSourceAsync() => MayHaveLockedSource(Store.Root)
        ? NoteFile.WriteAsync(Path.Combine(Folder, OpenSourceName), "A source has served this replica without an API key.\n")
        : default;

    /// <summary>Sets <see cref="IsPolled"/>.</summary>
    /// <exception cref="StoreException">The directory cannot be written.</exception>
    public ValueTask KeepPolledAsync(bool isPolled) => isPolled
        ? NoteFile.WriteAsync(PolledFile, "A source has registered this replica, and polls it for a promotion.\n")
        : NoteFile.DeleteAsync(PolledFile);

    /// <summary>The sources of the read replica's last start.</summary>
    /// <exception cref="IOException">They cannot be read.</exception>
    public IReadOnlyList<string> ReadSources() => File.Exists(SourcesFile) ? SharedFile.ReadAllLines(SourcesFile) : [];

    /// <summary>Makes this a server's directory, whose checkpoints go on under the original's name.</summary>
    /// <param name="origin">The original's prefix of origins, without a timeline.</param>
    /// <param name="timeline">The timeline in which it goes on.</param>
    /// <exception cref="IOException">The directory cannot be written. It is still a read replica's.</exception>
    public void Promote(string origin, Timeline timeline)
    {
        var files = StoreFiles.In(Store.Root);
        using var held = DirectoryLock.Take(files.Lock);
        (StoreManifest.Read(files.Manifest)! with { Origin = origin }).In(timeline).Write(files.Manifest);
        CopyCheck.Accept(files, files.OwnVotes);
        RollbackCounter.Overtake(files, TimeProvider.System);
        Directory.Delete(Folder, recursive: true);
        DurableFile.SyncDirectory(Store.Root);
    }

    /// <inheritdoc/>
    public ValueTask KeepEvidenceAsync(Discrepancy discrepancy)
    {
        lock (_lock)
        {
            _evidence = [.. _evidence.Union([discrepancy])];
        }

        var text = JsonSerializer.Serialize(discrepancy, Json) + "\n";
        var name = $"{discrepancy.Shard.Replace('/', '-')}-{Hash256.Of(Encoding.UTF8.GetBytes(text)).ToString()[..8]}.json";
        return NoteFile.WriteAsync(Path.Combine(EvidenceFolder, name), text, makesFolder: true);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<string>> ReadCheckpointsAsync(ShardKey shard)
    {
        var path = PathOf(shard);
        var notes = ReadNote(path)?.Split(Separator, StringSplitOptions.RemoveEmptyEntries) ?? [];
        return notes.All(text => SignedNote.TryParse(text, out var note) && Checkpoint.TryParse(note.Text, out _))
            ? new(notes)
            : throw new CorruptRecordException($"'{path}' is damaged. Delete it: the next block brings a new checkpoint.");
    }

    /// <inheritdoc/>
    public ValueTask KeepCheckpointsAsync(ShardKey shard, IReadOnlyList<string> checkpoints) =>
        NoteFile.WriteAsync(PathOf(shard), string.Join(Separator, checkpoints), makesFolder: true);

    /// <inheritdoc/>
    public ValueTask<SignedNote?> ReadCosignedAsync(ShardKey shard)
    {
        var path = PathOf(shard, Cosigned);
        try
        {
            var note = ReadNote(path) is { } text ? SignedNote.Parse(text) : null;
            _ = note is null ? null : Checkpoint.ParseAny(note.Text);
            return new(note);
        }
        catch (FormatException)
        {
            throw new CorruptRecordException($"'{path}' is damaged. Delete it: the read replica's own copy still ties it to one history.");
        }
    }

    /// <inheritdoc/>
    public ValueTask KeepCosignedAsync(ShardKey shard, SignedNote checkpoint) =>
        NoteFile.WriteAsync(PathOf(shard, Cosigned), $"{checkpoint}", makesFolder: true);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // The index first: its last save may flush votes.
        await Store.Index.DisposeAsync();
        await Store.DisposeAsync();
        if (_counter is not null)
        {
            await _counter.DisposeAsync();
        }

        await _held.DisposeAsync();
    }

    private static void AcceptMove(StoreFiles files, string code, string? given)
    {
        StoreDirectoryException.ThrowIf(given == code ? null
            : $"'{files.Root}' is a copy, or was set back, so this witness may have forgotten checkpoints that it has cosigned. "
                + $"If the witness had stopped before the copy and has not run since, start with --accept-copy {code}. "
                + "Otherwise serve it without --cosign, or name a new directory, which makes a new witness.");
        using var held = DirectoryLock.Take(files.Lock);
        CopyCheck.Accept(files, files.OwnVotes);
        RollbackCounter.Overtake(files, TimeProvider.System);
    }

    private static string? ReadNote(string path)
    {
        try
        {
            return File.Exists(path) ? InputFile.ReadAllTextLossy(path) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreException($"'{path}' cannot be read: {error.Message}", error);
        }
    }

    private static Discrepancy ReadEvidence(string path)
    {
        try
        {
            return JsonSerializer.Deserialize<Discrepancy>(InputFile.ReadAllText(path), Json) ?? throw new JsonException("It is null.");
        }
        catch (JsonException error)
        {
            throw new StoreDirectoryException($"'{path}' is not a read replica's evidence file: {error.Message} Move it away.", error);
        }
    }

    private string PathOf(ShardKey shard, string kind = "checkpoints") => Path.Combine(Folder, $"{shard.Ledger}-{shard.Number}.{kind}");
}
