using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Synod.Storage.Sqlite;

namespace Synod.Silo;

/// <summary>The store of a <see cref="WarmUp"/>, with a new key and origin. Its directory is deleted when it is disposed of.</summary>
/// <param name="parent">Where it makes its directory.</param>
internal sealed class ScratchStore(string parent) : Store
{
    private const int Nodes = 3;
    private const string LockName = "rehearsal.lock";

    // A younger directory may be about to get its lock.
    private static readonly TimeSpan MinAbandonedAge = TimeSpan.FromMinutes(1);

    private readonly string _root = Path.Combine(parent, NameOf($"{Guid.NewGuid():N}"));
    private SafeFileHandle? _lock;
    private Task<NodeStore>[] _nodes = [];
    private IAsyncDisposable? _owned;
    private (string Id, string Origin, StoreAcceptors Acceptors, IShardIndex Index, ICheckpointSigner Signer) _open;

    public override string Id => _open.Id;

    public override string Origin => _open.Origin;

    public override StoreAcceptors Acceptors => _open.Acceptors;

    public override IShardIndex Index => _open.Index;

    public override ICheckpointSigner Signer => _open.Signer;

    /// <summary>Deletes the directories that killed processes of this user have left. It leaves those that it cannot delete.</summary>
    public static void DeleteAbandoned(string parent)
    {
        var withoutLinks = new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint };
        DirectoryInfo[] all = Directory.Exists(parent) ? new DirectoryInfo(parent).GetDirectories(NameOf("*"), withoutLinks) : [];
        foreach (var directory in all.Where(one => DateTime.UtcNow - one.LastWriteTimeUtc > MinAbandonedAge))
        {
            try
            {
                Lock(directory.FullName, FileMode.Open).Dispose();
                directory.Delete(recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Another process uses it, or deletes it too.
            }
        }
    }

    /// <param name="onNodes">True for three nodes on loopback ports, which admit only the new key; false for one local acceptor.</param>
    public async Task OpenAsync(bool onNodes, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(_root);
        _lock = Lock(_root, FileMode.CreateNew);
        if (!onNodes)
        {
            var store = DirectoryStore.Open(Directory.CreateDirectory(Path.Combine(_root, "0")).FullName, acceptors: 1, origin: null);
            _owned = store;
            _open = (store.Id, store.Origin, store.Acceptors, store.Index, store.Signer);
            return;
        }

        var key = Path.Combine(_root, SigningKeyFile.Name);
        PemCheckpointSigner.Create(key).Dispose();
        var addresses = FindFreeAddresses();
        var list = NodeList.Parse(string.Join<IPEndPoint>(',', addresses));

        // The others would wait for ever for a node that cannot start.
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _nodes = [.. addresses.Select((own, i) => OpenNodeAsync(new NodeLocation(list, own, Path.Combine(_root, $"{i}"), key), failed))];
        var first = (await Task.WhenAll(_nodes))[0];
        var index = first.OpenIndex();
        _owned = index;
        _open = (first.Id, first.Origin, first.Acceptors, index, first.Signer);
    }

    public override async ValueTask DisposeAsync()
    {
        try
        {
            if (_owned is not null)
            {
                await _owned.DisposeAsync();
            }

            foreach (var node in _nodes.Where(node => node.IsCompletedSuccessfully))
            {
                await (await node).DisposeAsync();
            }
        }
        finally
        {
            _lock?.Dispose();
            if (Directory.Exists(_root))
            {
                Directory.Delete(_root, recursive: true);
            }
        }
    }

    private static string NameOf(string id) => $"synod-rehearsal-{id}@{UserName()}";

    private static string UserName()
    {
        try
        {
            return Environment.UserName;
        }
        catch (IOException)
        {
            // A container may have no /etc/passwd. A user that the file does not list has the empty name too.
            return "";
        }
    }

    private static SafeFileHandle Lock(string root, FileMode mode) =>
        File.OpenHandle(Path.Combine(root, LockName), mode, FileAccess.ReadWrite, FileShare.None);

    private static async Task<NodeStore> OpenNodeAsync(NodeLocation location, CancellationTokenSource failed)
    {
        try
        {
            return await NodeStore.OpenAsync(location, _ => { }, failed.Token);
        }
        catch
        {
            await failed.CancelAsync();
            throw;
        }
    }

    private static IPEndPoint[] FindFreeAddresses()
    {
        TcpListener[] listeners = [.. Enumerable.Range(0, Nodes).Select(_ => new TcpListener(IPAddress.Loopback, 0))];
        try
        {
            Array.ForEach(listeners, listener => listener.Start());
            return Array.ConvertAll(listeners, listener => (IPEndPoint)listener.LocalEndpoint);
        }
        finally
        {
            Array.ForEach(listeners, listener => listener.Dispose());
        }
    }
}
