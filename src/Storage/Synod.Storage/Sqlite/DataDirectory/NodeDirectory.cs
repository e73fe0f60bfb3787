using System.Text.Json;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>The votes from a backup, which the first start writes into a new acceptor before that acceptor takes part.</summary>
/// <param name="Hash">Identifies the backup, in hex. All nodes must restore the same one.</param>
/// <param name="Heights">The height of each shard in it.</param>
/// <param name="FillAsync">Writes its blocks.</param>
public sealed record RestoredVotes(
    string Hash, IReadOnlyDictionary<ShardKey, ulong> Heights, Func<ISlotStore, CancellationToken, Task> FillAsync);

/// <summary>
/// The data directory of one of several nodes: <c>synod.json</c>, the file of one acceptor, the notes and the index. One process at a
/// time has it open.
/// </summary>
public sealed class NodeDirectory : INodeDisk, IAsyncDisposable
{
    private readonly StoreFiles _files;
    private readonly FileStream _held;
    private readonly RestoredVotes? _restored;
    private SqliteSlotStore? _votes;
    private volatile RollbackCounter? _counter;

    private NodeDirectory(StoreFiles files, FileStream held, NodeDescription description, RestoredVotes? restored)
    {
        _files = files;
        _held = held;
        Opened = description;
        _restored = restored;
    }

    /// <summary>The directory's full path.</summary>
    public string Root => _files.Root;

    /// <summary>The description that was on the disk when the opening ended.</summary>
    public NodeDescription Opened { get; }

    /// <summary>The memory of its signing key, by which it notices that it was set back; null for none.</summary>
    public KeyMemory? Memory { get; private init; }

    /// <inheritdoc cref="RollbackCounter.Warning"/>
    public string? Warning => _counter?.Warning;

    /// <inheritdoc cref="IStoreFormat.CreatorFormat"/>
    public int CreatorFormat => CreatorFile.Read(_files);

    /// <summary>Notes that this node has founded the store.</summary>
    /// <exception cref="StoreException">The disk fails.</exception>
    public void NoteCreation()
    {
        try
        {
            CreatorFile.Write(_files);
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            throw new StoreException($"'{_files.Creator}' cannot be written: {error.Message}", error);
        }
    }

    /// <summary>Reads the description; null if the directory has none, or is that of a single server.</summary>
    /// <exception cref="StoreDirectoryException">The file cannot be read, or this program does not understand it.</exception>
    public static NodeDescription? Describe(string path) => StoreManifest.ReadNode(StoreFiles.In(path).Manifest);

    /// <summary>Opens a node's directory, or claims one that is missing, empty or a single server's.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="wanted">The description of a new directory. An existing one takes its addresses and its key's path.</param>
    /// <param name="restored">The backup that a new acceptor is filled with; null for none.</param>
    /// <param name="memory">The <see cref="Memory"/>.</param>
    /// <exception cref="StoreDirectoryException">The directory cannot be used; the message is for an operator.</exception>
    public static NodeDirectory OpenOrCreate(string path, NodeDescription wanted, RestoredVotes? restored, KeyMemory? memory = null)
    {
        var files = StoreFiles.In(path);
        StoreDirectoryException.ThrowIf(File.Exists(files.Manifest) ? null : StoreOptions.FindMissingVolume(files.Root));
        try
        {
            StoreCreation.PrepareDirectory(files with { NamedKey = wanted.Key });
            using var opening = DirectoryLock.Take(files.Lock);
            StoreDirectoryException.ThrowIf(
                DirectoryLock.IsHeld(files.MachineLock) ? $"Another process has '{files.Root}' open. Stop it first." : null);
            var found = Describe(path);
            StoreDirectoryException.ThrowIf(found is null ? null : Difference(files.Root, found, wanted));
            var description = found is null ? FirstNode.Describe(files, wanted)
                : found.Store is null ? wanted with { Id = found.Id }
                : found with { Machines = found.Plan is null ? wanted.Machines : found.Machines, Key = wanted.Key };

            // The id is made durable before it is sent to any other node. An unchanged file is not rewritten, so that a node with a
            // full disk can still start.
            if (found is null || TextOf(found) != TextOf(description))
            {
                DurableFile.WriteAllText(files.Manifest, TextOf(description));
            }

            return new NodeDirectory(files, DirectoryLock.Take(files.MachineLock), description, restored) { Memory = memory };
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            throw new StoreDirectoryException($"The directory '{files.Root}' cannot be read and written: {error.Message}", error);
        }
    }

    /// <summary>Lets the copy of a stopped node's directory vote, on the operator's word that it has all of that node's votes.</summary>
    /// <exception cref="StoreDirectoryException">A process serves it.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static void Promote(string path)
    {
        var files = StoreFiles.In(path);
        using var held = DirectoryLock.Take(files.Lock);
        StoreDirectoryException.ThrowIf(files.IsServed() ? $"A process serves '{files.Root}'. Stop it first." : null);
        CopyCheck.Accept(files, files.OwnVotes);
        RollbackCounter.Overtake(files, TimeProvider.System);
    }

    /// <summary>Opens the acceptor of a directory only to read it, while its node may run.</summary>
    /// <exception cref="StoreException">The file is missing, damaged, or cannot be read.</exception>
    public static SqliteSlotStore OpenVotesToRead(string path, NodeDescription description)
    {
        return SqliteSlotStore.OpenToRead(StoreFiles.In(path).Acceptor(description.Place), IdentityOf(description));
    }

    /// <summary>Opens the index of a directory only to read it, while its node may run.</summary>
    /// <exception cref="StoreException">The index is missing, damaged, or cannot be read.</exception>
    public static SqliteShardIndex OpenIndexToRead(string path, string store) =>
        SqliteShardIndex.OpenToRead(StoreFiles.In(path).Index, store);

    /// <summary>Opens the index, or makes an empty one. The caller disposes of it.</summary>
    /// <exception cref="StoreException">The index cannot be used.</exception>
    public SqliteShardIndex OpenIndex(string store) => SqliteShardIndex.Open(_files.Index, store);

    /// <inheritdoc/>
    public ValueTask DescribeAsync(NodeDescription description) => NoteFile.WriteAsync(_files.Manifest, TextOf(description));

    /// <inheritdoc/>
    public async ValueTask CreateVotesAsync(NodeDescription description, CancellationToken cancellationToken)
    {
        var path = _files.Acceptor(description.Place);
        var identity = IdentityOf(description);

        // An interrupted restore starts over. Its acceptor cannot have voted, since the description does not name the store yet.
        if (_restored is not null || !File.Exists(path))
        {
            StoreFiles.DeleteAcceptor(path);
            SqliteSlotStore.Create(path, identity);
        }

        if (_restored is not null)
        {
            await using var votes = SqliteSlotStore.Open(path, identity);
            await _restored.FillAsync(votes, cancellationToken);
            await WriteNotesAsync(new NodeNotes([], _restored.Heights));
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ISlotStore> OpenVotesAsync(NodeDescription description)
    {
        var path = _files.Acceptor(description.Place);
        if (_votes is { } previous)
        {
            await previous.RetireAsync();
        }

        _votes = null;
        await StopCounterAsync();
        _votes = File.Exists(path)
            ? SqliteSlotStore.Open(path, IdentityOf(description))
            : throw new CorruptRecordException($"Its file '{path}' is missing.");
        var name = $"{description.Store}-{description.Place}";
        RequireNewest(path, name);
        _counter = new RollbackCounter(_files, Memory, name, TimeProvider.System, path);
        _votes.IndexShortRecords();
        _votes.DeleteSweepNotes();
        return _votes;
    }

    /// <inheritdoc/>
    public async ValueTask DeleteVotesAsync(int acceptor)
    {
        try
        {
            await Task.Run(() => StoreFiles.DeleteAcceptor(_files.Acceptor(acceptor)));
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            throw new StoreException($"'{_files.Acceptor(acceptor)}' is retired, and cannot be deleted: {error.Message}", error);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<NodeNotes?> ReadNotesAsync()
    {
        try
        {
            return JsonSerializer.Deserialize<NodeNotes>(await SharedFile.ReadAllTextAsync(_files.NodeNotes), NodeJson.Options);
        }
        catch (Exception error) when (error is FileNotFoundException or JsonException)
        {
            // Lost notes do no harm: the other nodes send the information again, and all votes are checked for gaps.
            return null;
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            throw new StoreException($"'{_files.NodeNotes}' cannot be read: {error.Message}", error);
        }
    }

    /// <inheritdoc/>
    public ValueTask WriteNotesAsync(NodeNotes notes) =>
        NoteFile.WriteAsync(_files.NodeNotes, JsonSerializer.Serialize(notes, NodeJson.Options) + "\n");

    /// <summary>Waits for running operations, then closes the acceptor's file.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_votes is { } votes)
        {
            await votes.DisposeAsync();
        }

        await StopCounterAsync();
        await _held.DisposeAsync();
    }

    private async Task StopCounterAsync()
    {
        if (_counter is { } counter)
        {
            _counter = null;
            await counter.DisposeAsync();
        }
    }

    // The other nodes cannot tell that an acceptor has forgotten votes if they were set back with it.
    private void RequireNewest(string path, string name)
    {
        var cause = Memory is not null && RollbackCounter.IsSetBack(_files, Memory, name)
            ? $"Its directory was set back, or is an older copy: '{Memory.Folder}' remembers a later state."
            : CopyCheck.AreCopies(_files, [path]) ? "Its file is a copy, and may lack votes." : null;
        if (cause is not null)
        {
            throw new CorruptRecordException(
                $"{cause} If it has all votes of its node, stop the node, and run 'synod promote {_files.Option} --nothing-lost'. "
                + "If no majority is left, stop all nodes, run 'synod backup', and then 'synod restore --replace --after-loss'.");
        }

        try
        {
            CopyCheck.Record(_files, [path]);
        }
        catch (Exception error) when (NoteFile.IsOfTheDisk(error))
        {
            // A full disk must not cost the acceptor. The next start tries again.
        }
    }

    private static AcceptorIdentity IdentityOf(NodeDescription machine) =>
        new(machine.Store!, machine.Place, machine.FirstCount ?? machine.Machines.Count);

    private static string TextOf(NodeDescription description) => JsonSerializer.Serialize(description, NodeJson.Indented) + "\n";

    private static string? Difference(string root, NodeDescription found, NodeDescription wanted) => found.Store is null
        ? found.Backup is not null && wanted.Backup is null ? $"The restore in '{root}' was interrupted. Repeat it." : null
        : wanted.Backup is not null ? $"There is a store in '{root}' already."
        : StoreOptions.Difference(
            root, (found.Machines.Count, found.Origin ?? StoreOptions.DefaultOrigin(found.Store)),
            found.Plan is null ? wanted.Machines.Count : null, wanted.Origin);
}
