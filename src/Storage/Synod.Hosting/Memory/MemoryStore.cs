using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Hosting;

namespace Synod.Storage.Memory;

/// <summary>
/// All that a data directory holds, in memory. It outlives the ledgers that are opened on it, so a test can end one host and start
/// another on the same data. Safe for many threads, and for several hosts at once.
/// </summary>
public sealed class MemoryStore : IDisposable
{
    private readonly PemKey _key;

    /// <summary>An empty store with a new signing key.</summary>
    /// <param name="acceptors">How many acceptors vote: 1, 3, 5 or 7.</param>
    /// <param name="origin">The prefix of its checkpoints' origins; null to derive one from its id.</param>
    /// <exception cref="ArgumentException">A store cannot have that many acceptors, or that origin.</exception>
    public MemoryStore(int acceptors = 1, string? origin = null)
    {
        if (StoreOptions.Problem(acceptors, origin) is { } problem)
        {
            throw new ArgumentException(problem);
        }

        Origin = origin ?? StoreOptions.DefaultOrigin(Id);
        Acceptors = [.. Enumerable.Range(0, acceptors).Select(_ => new MemorySlotStore())];
        Keys = new MemoryAccessStore(StoreAcceptors.Fixed(Acceptors));
        _key = PemKey.Create();
    }

    /// <summary>The store's unique id.</summary>
    public string Id { get; } = Guid.NewGuid().ToString("N");

    /// <summary>The prefix of its checkpoints' origins.</summary>
    public string Origin { get; }

    /// <summary>The votes of each acceptor, in the order of their numbers.</summary>
    public IReadOnlyList<ISlotStore> Acceptors { get; }

    /// <summary>The API keys.</summary>
    public IAccessStore Keys { get; }

    /// <summary>The index of all shards.</summary>
    public IShardIndex Index { get; } = new MemoryShardIndex();

    /// <summary>Signs the checkpoints.</summary>
    public ICheckpointSigner Signer => _key;

    /// <summary>Destroys the signing key.</summary>
    public void Dispose() => _key.Dispose();
}
