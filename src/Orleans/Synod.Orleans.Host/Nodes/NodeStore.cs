using System.Net;
using System.Security.Cryptography;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Sqlite;

namespace Synod.Silo;

/// <summary>The location of one node of a store.</summary>
/// <param name="Nodes">The nodes that have the acceptors.</param>
/// <param name="Own">The address at which the others reach this node, and the port on which it listens for votes.</param>
/// <param name="Data">Its data directory.</param>
/// <param name="Key">The file of the signing key. The first node of the list makes it for a new store.</param>
internal sealed record NodeLocation(NodeList Nodes, IPEndPoint Own, string Data, string Key)
{
    /// <summary>The prefix of the shards' origins; null to keep the store's. A new store then derives it from its id.</summary>
    public string? Origin { get; init; }

    /// <summary>True if the node may join a store, but not found one.</summary>
    public bool MustExist { get; init; }

    /// <summary>True if the node may found a store that it cannot remember.</summary>
    public bool Create { get; init; }

    /// <summary>For a restore, the <see cref="NodeDescription.Timeline"/>.</summary>
    public string? Timeline { get; init; }

    /// <summary>The highest format that a new store may get; null for no limit. Among its founders the lowest counts.</summary>
    public int? MaxFormat { get; init; }

    /// <summary>Returns the signer for a key at a remote address; null if this host does not support remote keys.</summary>
    public Func<Uri, RemoteSigning>? Connect { get; init; }

    /// <summary>The limit of its silo, with which the timeouts of its connections grow.</summary>
    public TimeSpan FailoverAfter { get; init; } = FailoverLimit.Default;
}

/// <summary>A store on several nodes, as one of them has it open: its directory, its port, and its connections to the others.</summary>
internal sealed class NodeStore : IStoreFormat, IAsyncDisposable
{
    // Each read of the plan asks all nodes. A command that requests a change waits six seconds for it to begin.
    private static readonly TimeSpan QuietPollInterval = TimeSpan.FromSeconds(2);

    private readonly PemCheckpointSigner _signer;
    private readonly NodeDirectory _directory;
    private readonly NodeLinks _links;
    private readonly ClusterNode _node;
    private readonly MajorityFormat _format;
    private readonly List<string> _dangers;
    private readonly SignsOfLife _signs = new(TimeProvider.System);
    private readonly CancellationTokenSource _stop = new();
    private BareServer? _port;
    private Task _rounds = Task.CompletedTask;

    private NodeStore(PemCheckpointSigner signer, NodeDirectory directory, NodeLocation location)
    {
        _signer = signer;
        _directory = directory;
        _links = new NodeLinks(signer, FailoverLimit.Scale(location.FailoverAfter, seconds: 3), location);
        _dangers = [.. new[] { SigningKeyFile.Warning(directory.Opened.Key), NetworkShare.Warning(Root) }.OfType<string>()];
        _node = new ClusterNode(directory.Opened, directory, _links, new CryptographicEntropy(), TimeProvider.System)
        {
            CreationRefusal = (founder, exists) => FindCreationRefusal(location, founder, exists),
        };
        _format = new MajorityFormat(
            () => Acceptors.Plan.Newest, StoreFormats.First, "nodes", ReadFormatAsync,
            async (place, format, token) => await _links[place.At].RaiseFormatAsync(Id, place.Number, format, token));
    }

    /// <summary>This node's description.</summary>
    public NodeDescription Description => _node.Description;

    /// <summary>The store's id.</summary>
    public string Id => Description.Store!;

    /// <summary>The prefix of the shards' origins.</summary>
    public string Origin => Timeline.FromId(Description.Timeline == NodeDescription.NewTimeline ? Id[..8] : Description.Timeline)
        .PrefixOf(Description.Origin ?? StoreOptions.DefaultOrigin(Id));

    /// <summary>True if this start has founded the store.</summary>
    public bool IsNew => _directory.Opened.Store is null && Description.Founders?.Contains(Description.Id) is true;

    /// <summary>The full path of this node's directory.</summary>
    public string Root => _directory.Root;

    /// <summary>The acceptors.</summary>
    public NodeAcceptors Acceptors => _node.Acceptors;

    /// <summary>The signing key.</summary>
    public ICheckpointSigner Signer => _signer;

    /// <summary>Dangers that an operator must know of although the store works.</summary>
    public IReadOnlyList<string> Warnings => [.. Acceptors.Warnings, .. _dangers.Append(_directory.Warning).OfType<string>()];

    /// <inheritdoc cref="ClusterNode.Missing"/>
    public IReadOnlyList<string> Missing => _node.Missing;

    /// <summary>Opens this node's part of a store, or makes it, and waits until a majority of the acceptors votes.</summary>
    /// <param name="location">The node.</param>
    /// <param name="waiting">Called each time that nodes are missing.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <param name="runStep">Runs a step that fails if the majority leaves again, and may repeat it; null to run it once.</param>
    /// <exception cref="NodeRefusedException">The nodes were not started alike, or the port cannot be used.</exception>
    /// <exception cref="StoreDirectoryException">The directory cannot be used.</exception>
    /// <exception cref="KeyFileException">The key cannot be used.</exception>
    /// <exception cref="StoreException">The disk fails.</exception>
    public static async Task<NodeStore> OpenAsync(
        NodeLocation location, Action<NodeWait> waiting, CancellationToken cancellationToken,
        Func<Func<Task>, CancellationToken, Task>? runStep = null)
    {
        var store = await ListenAsync(location, null);
        try
        {
            await store.JoinAsync(location, waiting, cancellationToken);
            await store._node.StartAsync(waiting, cancellationToken);
            if (store is { IsNew: true, Description: { Backup: null, FirstCount: null } })
            {
                store._directory.NoteCreation();
            }

            store.Acceptors.QuietPollInterval = QuietPollInterval;
            await store._node.WaitForVotersAsync(waiting, cancellationToken);
            var takeOverKeys = () => store.TakeOverKeysAsync(cancellationToken);
            await (runStep?.Invoke(takeOverKeys, cancellationToken) ?? takeOverKeys());
            store._rounds = Task.Run(() => store._node.RunAsync(store._stop.Token), CancellationToken.None);
            return store;
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes the first start of a store that begins with a backup. It ends when the other nodes no longer need it.</summary>
    /// <param name="location">The node.</param>
    /// <param name="backup">The backup, the same on all nodes.</param>
    /// <param name="waiting">Called each time that nodes are missing.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <inheritdoc cref="OpenAsync" path="/exception"/>
    public static async Task RestoreAsync(
        NodeLocation location, RestoredVotes backup, Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        await using var store = await ListenAsync(location, backup);
        await store._node.JoinAsync(waiting, cancellationToken);
        await store._node.WaitUntilKnownAsync(waiting, cancellationToken);
    }

    /// <summary>Opens this node's index. The caller disposes of it.</summary>
    /// <exception cref="StoreException">The index cannot be used.</exception>
    public SqliteShardIndex OpenIndex() => _directory.OpenIndex(Id);

    /// <summary>The ports for repairing this node's votes.</summary>
    /// <param name="index">This node's index.</param>
    public RepairPorts Mending(SqliteShardIndex index) =>
        RepairPorts.Of(_node, new CheckNotesFile(index.Directory), new CryptographicEntropy(), TimeProvider.System) with
        {
            CopyNotes = new CopyNotesFile(index.Directory, Origin),
        };

    /// <summary>Has a listener told of the votes of this node's acceptor.</summary>
    public void ListenToVotes(VoteListener listener) => _node.Voted += listener;

    /// <inheritdoc/>
    public int FormatAtOpening => Description.Format;

    /// <inheritdoc/>
    public int? RaisedFrom => _directory.Opened.Format < StoreFormats.OldestWritten ? _directory.Opened.Format : null;

    /// <inheritdoc/>
    public int CreatorFormat => _directory.CreatorFormat;

    /// <inheritdoc/>
    public ValueTask RaiseAsync(int format, CancellationToken cancellationToken) => _format.RaiseAsync(format, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<int> ReadAsync(CancellationToken cancellationToken) =>
        Math.Max(await _format.ReadAsync(cancellationToken), Description.Format);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<string>> FindOlderNodesAsync(int format, CancellationToken cancellationToken)
    {
        using var limit = LimitOfOneCall(cancellationToken);
        var places = Acceptors.Plan.All;
        var reads = await Task.WhenAll(places.Select(async place =>
        {
            try
            {
                return await _links[place.At].NewestFormatAsync(Id, place.Number, limit.Token) >= format;
            }
            catch (Exception e) when (e is StoreException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                return false;
            }
        }));
        return [.. places.Where((_, i) => !reads[i]).Select(place => $"machine {place.At}")];
    }

    /// <summary>Reports a silo as alive to all nodes, and reads from a majority the age of each silo's last sign of life.</summary>
    /// <param name="silo">The silo; null to tell of none.</param>
    public async Task<IReadOnlyDictionary<string, TimeSpan>> ExchangeSignsOfLifeAsync(string? silo)
    {
        var own = _signs.Hear(silo);
        var (heard, _) = await MajorityAnswers.AskAsync(Acceptors.Plan.Newest, async place =>
        {
            using var limit = new CancellationTokenSource(Timeouts.SignOfLife);
            return place.Number == Description.Place ? own : await _links[place.At].AliveAsync(Id, silo, limit.Token);
        });
        return heard.Append(own).SelectMany(ages => ages).GroupBy(age => age.Key, age => age.Value)
            .ToDictionary(ages => ages.Key, ages => TimeSpan.FromMilliseconds(ages.Min()));
    }

    /// <summary>Closes the port, writes the notes, and closes the files.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_port is not null)
        {
            await _port.DisposeAsync();
        }

        await _stop.CancelAsync();
        await _rounds;
        _links.Dispose();
        await _directory.DisposeAsync();
        _signer.Dispose();
        _stop.Dispose();
    }

    private static async Task<NodeStore> ListenAsync(NodeLocation location, RestoredVotes? backup)
    {
        var wanted = new NodeDescription
        {
            Format = StoreFormats.OfNewStore(location.MaxFormat),
            Timeline = location.Timeline,
            Machines = location.Nodes.Addresses,
            Id = RandomNumberGenerator.GetHexString(32, lowercase: true),
            Key = Path.GetFullPath(location.Key),
            Backup = backup?.Hash,
            Origin = StoreOptions.Problem(null, location.Origin) is { } fault ? throw new NodeRefusedException(fault) : location.Origin,
        };
        var directory = NodeDirectory.OpenOrCreate(location.Data, wanted, backup, KeyMemory.Of(location.Key, location.Data));
        NodeStore? store = null;
        try
        {
            store = new NodeStore(OpenKey(location, isNew: directory.Opened.Store is null && !location.MustExist), directory, location);
            store._port = await NodePort.ListenAsync(
                location.Own, new PeerCertificates(store._signer), new NodeRoutes(store._node, store._signs));
            return store;
        }
        catch
        {
            await (store?.DisposeAsync() ?? directory.DisposeAsync());
            throw;
        }
    }

    private static CancellationTokenSource LimitOfOneCall(CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeouts.Acceptor);
        return limit;
    }

    private static PemCheckpointSigner OpenKey(NodeLocation location, bool isNew) =>
        isNew && !Path.Exists(location.Key) && !location.Nodes.IsFirst(location.Own)
            ? throw new KeyFileException(
                $"The signing key '{location.Key}' is missing. Start the first node of the list, {location.Nodes.Addresses[0]}, "
                + "which creates the key, and copy it from there. Or create it beforehand with 'synod signing-key create'.")
            : SigningKeyFile.Open(location.Key, isNew, location.Connect);

    private string? FindCreationRefusal(NodeLocation location, NodeDescription founder, bool exists)
    {
        // A founder whose first start was interrupted may come back with --must-exist, which the Helm chart sets once any pod is ready.
        var place = string.Join(',', location.Nodes.Addresses);
        if (location.MustExist && !exists)
        {
            return StoreOptions.Missing(place);
        }

        // Nodes on one host share the memory, so the others may have listed this very store already.
        if (founder.Backup is not null || _directory.Memory is not { } memory || memory.Knows(founder.Store!))
        {
            return null;
        }

        if (memory.FindEarlier(founder.Origin) is { } earlier)
        {
            return StoreOptions.Lost(place, [earlier], "give --key a new file");
        }

        var needsMemory = !exists && !location.Create && !Volumes.IsTemporary(Root);
        return !needsMemory || Volumes.KeepsFiles(memory.Folder) ? null : StoreOptions.Unremembered(place, memory.Folder);
    }

    // Finds this node's store, and lists it in the signing key's memory, unless a later one has replaced it.
    private async Task JoinAsync(NodeLocation location, Action<NodeWait> waiting, CancellationToken cancellationToken)
    {
        await _node.JoinAsync(waiting, cancellationToken);
        if (_directory.Memory is not { } memory)
        {
            return;
        }

        if (memory.FindReplacement(Root, Id, Origin, StoreOptions.RestoreAfterLoss) is { } replaced)
        {
            throw new NodeRefusedException(replaced);
        }

        memory.Remember(Id, Origin, _signer);

        // A first start cannot have --must-exist.
        if (!IsNew && !location.MustExist && memory.Warning is { } warning)
        {
            _dangers.Add(warning);
        }
    }

    // If this node was a single server, its callers' keys become version 1 of the replicated value, before any caller is answered.
    private async Task TakeOverKeysAsync(CancellationToken cancellationToken)
    {
        var file = new AccessFile(Root);
        if (Description.FirstCount is null)
        {
            return;
        }

        var decided = new DecidedKeys(Acceptors.TextOf(ReplicatedValue.Keys));
        if (await file.ReadAsync(cancellationToken) is { } text)
        {
            await decided.ReplaceAsync(null, text, cancellationToken);
            File.Delete(file.Path);
        }
        else if (await file.IsLockedAsync(cancellationToken) && await decided.ReadAsync(cancellationToken) is null)
        {
            // Otherwise the cluster would count as one without keys, and admit everyone.
            throw new CorruptRecordException($"This store has had API keys, and '{file.Path}' is missing. Put it back.");
        }
    }

    private async Task<int> ReadFormatAsync(AcceptorPlace place, CancellationToken cancellationToken)
    {
        using var limit = LimitOfOneCall(cancellationToken);
        var machine = await _links[place.At].DescribeAsync(limit.Token);
        return machine.Store == Id ? machine.Format : throw new StoreException("A node has a different store, or none yet.");
    }
}
