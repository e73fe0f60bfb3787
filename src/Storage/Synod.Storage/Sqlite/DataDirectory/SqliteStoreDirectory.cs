using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The data directory of a store on one machine: <c>synod.json</c>, one file of votes for each acceptor, the index and the
/// signing key.
/// </summary>
/// <remarks>
/// <para>
/// Several processes may have the same directory open. Acceptors in one directory share its disk's fate: more than one
/// protects against the loss of a file, not of the disk.
/// </para>
/// <para>
/// Every file names its store and is checked at every opening. A lost file is reported and never made anew, except for the index, which is
/// derived from the chain.
/// </para>
/// </remarks>
public sealed class SqliteStoreDirectory : IAsyncDisposable
{
    private readonly IReadOnlyList<string> _warnings;

    internal SqliteStoreDirectory(
        StoreFiles files,
        StoreManifest manifest,
        DirectoryAcceptors acceptors,
        SqliteShardIndex index,
        PemCheckpointSigner signer,
        IReadOnlyList<string> warnings)
    {
        Root = files.Root;
        Format = new ManifestFormat(files, manifest.Format);
        Processes = new DirectoryProcesses(files);
        StoreId = manifest.StoreId;
        Origin = manifest.PresentOrigin();
        CreatedAt = manifest.CreatedAt;
        Sets = acceptors;
        Index = index;
        Signer = signer;
        _warnings = warnings;
    }

    /// <summary>The directory's full path.</summary>
    public string Root { get; }

    /// <summary>The store's declared format.</summary>
    public IStoreFormat Format { get; }

    /// <summary>
    /// The processes that serve the directory. A caller that registers as one must dispose of this object, after the store.
    /// </summary>
    public IStoreProcesses Processes { get; }

    /// <summary>The store's id: 16 random bytes, as 32 hex digits.</summary>
    public string StoreId { get; }

    /// <summary>The prefix of the shards' origins (docs/reference/formats.md, "Checkpoint").</summary>
    public string Origin { get; }

    /// <summary>When the store was created.</summary>
    public DateTimeOffset CreatedAt { get; }

    /// <summary>The acceptors that it has now, in the order of their numbers, including lost ones.</summary>
    public IReadOnlyList<SqliteAcceptor> Acceptors => Sets.Base;

    /// <summary>The acceptors and their plan. A running service follows changes of the plan.</summary>
    public DirectoryAcceptors Sets { get; }

    /// <summary>The index of all shards.</summary>
    public SqliteShardIndex Index { get; }

    /// <summary>Signs with the key of this directory.</summary>
    public PemCheckpointSigner Signer { get; }

    /// <summary>
    /// Dangers that an operator must know of although the store works: lost acceptors, a network share, a key that others can read.
    /// </summary>
    public IReadOnlyList<string> Warnings => [.. Sets.Warnings, .. _warnings];

    /// <summary>The ports for repairing its votes.</summary>
    /// <param name="index">The index of the process, if that is not the directory's.</param>
    public RepairPorts Mending(SqliteShardIndex? index = null) =>
        RepairPorts.Of(Sets, new CheckNotesFile((index ?? Index).Directory), new CryptographicEntropy(), TimeProvider.System) with
        {
            CopyNotes = new CopyNotesFile((index ?? Index).Directory, Origin),
        };

    /// <summary>Opens a store, or creates one in a directory that is missing or empty.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="acceptors">1, 3, 5 or 7; null to keep the store's number, or for 1 in a new store.</param>
    /// <param name="origin">
    /// The prefix of the shards' origins; null to keep the store's. A new store then gets <c>synod/</c> and the first 12 digits of its id.
    /// </param>
    /// <param name="clock">The source of a new store's creation time.</param>
    /// <param name="key">The file of the signing key; null for that in the directory.</param>
    /// <param name="maxFormat">The highest format that a new store may get; null for no limit.</param>
    /// <exception cref="StoreDirectoryException">The directory cannot be used; the message is for an operator.</exception>
    public static SqliteStoreDirectory OpenOrCreate(
        string path, int? acceptors, string? origin, TimeProvider clock, string? key = null, int? maxFormat = null) =>
        ReplicaDirectory.IsAt(path)
            ? throw new StoreDirectoryException($"'{path}' is a read replica's directory. Serve it with --follow, or see synod promote.")
            : Open(path, acceptors, origin, clock, key, maxFormat, refusesCopy: true);

    /// <summary>The same for a directory that may be a read replica's or a copy, whose chains the caller must not extend.</summary>
    public static SqliteStoreDirectory OpenAnyOrCreate(
        string path, int? acceptors, string? origin, TimeProvider clock, string? key = null, int? maxFormat = null) =>
        Open(path, acceptors, origin, clock, key, maxFormat, refusesCopy: false);

    /// <summary>Creates a store from a backup. Until that has succeeded, every opening of the directory is refused.</summary>
    /// <param name="path">The directory, which is missing or empty.</param>
    /// <param name="acceptors">1, 3, 5 or 7.</param>
    /// <param name="format">The new store's format.</param>
    /// <param name="original">For a replacement: the prefix of origins, the timeline, and the file of the key.</param>
    /// <param name="clock">The source of a new store's creation time.</param>
    /// <param name="fill">Writes the votes of all acceptors. It must fail if any write fails, and must not read while it writes.</param>
    /// <param name="finish">Writes the rest, without those restrictions.</param>
    /// <param name="leavesKey">True to leave the original's key in its file (<see cref="RestoredKey"/>), and false to copy it.</param>
    /// <exception cref="StoreDirectoryException">The directory or the key cannot be used; the message is for an operator.</exception>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public static async Task RestoreAsync(
        string path, int acceptors, int format, (string Origin, Timeline Timeline, string Key)? original, TimeProvider clock,
        Func<IReadOnlyList<ISlotStore>, Task> fill, Func<IReadOnlyList<ISlotStore>, Task> finish, bool leavesKey = false)
    {
        StoreDirectoryException.ThrowIf(StoreOptions.Problem(acceptors, original?.Origin));
        var files = StoreFiles.In(path) with { NamedKey = leavesKey && original is { Key: var key } ? Path.GetFullPath(key) : null };
        var manifest = StoreCreation.BeginRestore(files, acceptors, original?.Origin, format, original?.Key, clock);

        // The first opening creates the index, and checks the key.
        await new DirectoryOpening(files, manifest).Open().DisposeAsync();

        // A write-ahead log would double the writes. The votes need none, since a store whose restore was interrupted never opens.
        await FillAsync(files, manifest, SqliteSlotStore.Options with { HasLog = false }, fill);
        await FillAsync(files, manifest, SqliteSlotStore.Options, finish);
        RestoredKey.Note(files);
        (manifest with { Restoring = false }).In(original?.Timeline ?? Timeline.First).Write(files.Manifest);
    }

    /// <summary>Reads the declared format of a directory without opening it.</summary>
    /// <exception cref="StoreDirectoryException">It is not a single server's or a read replica's directory.</exception>
    public static int ReadFormat(string path) => StoreManifest.Require(StoreFiles.In(path)).Format;

    /// <summary>Lets a stopped server's directory go on in place of the original that it was copied from.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="timeline">The timeline that begins after a loss; <see cref="Timeline.First"/> if nothing was lost.</param>
    /// <exception cref="StoreDirectoryException">It is not a single server's directory, or a process serves it.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static void Promote(string path, Timeline timeline)
    {
        var files = StoreFiles.In(path);
        using var held = DirectoryLock.Take(files.Lock);
        var manifest = StoreManifest.Require(files);
        StoreDirectoryException.ThrowIf(files.IsServed() ? $"A process serves '{files.Root}'. Stop it first." : null);
        if (!timeline.IsFirst)
        {
            MemberFiles.DeleteBallots(files.Root);
        }

        manifest.ForWriting().In(timeline).Write(files.Manifest);
        CopyCheck.Accept(files, files.OwnVotes);
        RollbackCounter.Overtake(files, TimeProvider.System);
    }

    /// <summary>Waits for running operations, then closes all files.</summary>
    public async ValueTask DisposeAsync()
    {
        await Sets.DisposeAsync();
        await Index.DisposeAsync();
        Signer.Dispose();
    }

    private static SqliteStoreDirectory Open(
        string path, int? acceptors, string? origin, TimeProvider clock, string? key, int? maxFormat, bool refusesCopy)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        StoreDirectoryException.ThrowIf(StoreOptions.Problem(acceptors, origin));
        var files = StoreFiles.In(path) with { NamedKey = key is null ? null : Path.GetFullPath(key) };
        try
        {
            StoreCreation.PrepareDirectory(files);
            using var held = DirectoryLock.Take(files.Lock);
            var manifest = StoreManifest.Read(files.Manifest)
                ?? StoreCreation.Begin(files, acceptors, origin, StoreFormats.OfNewStore(maxFormat), clock);
            try
            {
                var count = StoreOptions.CountToCompare(manifest.Acceptors, manifest.PlanOrFirst(), acceptors);
                StoreDirectoryException.ThrowIf(StoreOptions.Difference(files.Root, (count, manifest.Origin), acceptors, origin));
                var complete = manifest.Complete ? manifest : StoreCreation.Finish(files, manifest);
                return new DirectoryOpening(files, complete) { RefusesCopy = refusesCopy }.Open();
            }
            catch (Exception error) when (error is StoreException or StoreDirectoryException)
            {
                OverwrittenManifest.ThrowIfCause(files, manifest);
                throw;
            }
        }
        catch (Exception error) when (error is StoreException or KeyFileException)
        {
            throw new StoreDirectoryException(error.Message, error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StoreDirectoryException(
                $"The directory '{files.Root}' cannot be used for a store, which must read and write it: {error.Message}", error);
        }
    }

    private static async Task FillAsync(
        StoreFiles files, StoreManifest manifest, SqliteFileOptions options, Func<IReadOnlyList<ISlotStore>, Task> fill)
    {
        var votes = new List<SqliteSlotStore>();
        try
        {
            for (var number = 1; number <= manifest.Acceptors; number++)
            {
                var path = files.Acceptor(number);
                DatabaseFile.SetLogMode(path, options);
                votes.Add(SqliteSlotStore.Open(path, new AcceptorIdentity(manifest.StoreId, number, manifest.Acceptors), options));
            }

            await fill(votes);
        }
        finally
        {
            foreach (var acceptor in votes)
            {
                await acceptor.DisposeAsync();
            }
        }
    }
}

/// <summary>One acceptor of a data directory.</summary>
/// <param name="Number">Its number, from 1.</param>
/// <param name="Path">Its file.</param>
/// <param name="Store">Its votes; null if the acceptor is lost.</param>
/// <param name="Lost">Why it is lost, a sentence for an operator; null if it is not.</param>
public sealed record SqliteAcceptor(int Number, string Path, SqliteSlotStore? Store, string? Lost);

/// <summary>
/// A data directory cannot be opened or created as it is. The message is for an operator: it names the file, what is wrong with it and what
/// can be done. No existing file was repaired or changed.
/// </summary>
public sealed class StoreDirectoryException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True if the directory is refused only because it is a copy, which a promotion would make usable.</summary>
    internal bool IsCopy { get; init; }

    internal static void ThrowIf(string? fault)
    {
        if (fault is not null)
        {
            throw new StoreDirectoryException(fault);
        }
    }
}
