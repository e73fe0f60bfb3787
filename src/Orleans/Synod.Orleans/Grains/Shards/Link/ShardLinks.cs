using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Synod.Grains;

/// <summary>
/// Takes small calls to their shards without a call of the shard's grain: directly on this silo, and over a <see cref="ShardLink"/> to
/// each other one (docs/internals/orleans.md, "The link").
/// </summary>
internal sealed class ShardLinks(
    IGrainFactory grains, LedgerSilos silos, ShardLocations places, LocalShards local, LinkCodec codec,
    IOptions<SiloMessagingOptions> messaging, IOptions<LinkOptions> options) : ILifecycleParticipant<ISiloLifecycle>
{
    // How long a leaving silo waits for the responses to its calls. It then sends the remaining calls again, in messages of their own.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<SiloAddress, ShardLink> _links = new();
    private readonly LinkLimits _limits = new(messaging.Value.ResponseTimeout);
    private readonly bool _linksToItself = options.Value.LinksToItself;
    private volatile bool _isClosed;

    // Responses arrive on a grain, and a silo has grains only while it is active. So the links close before the silo leaves. They also
    // close before its shards drain, since nobody could use those during the wait.
    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(ShardLinks), ServiceLifecycleStage.Last, _ => Task.CompletedTask, CloseAsync);

    /// <summary>
    /// Runs a small call. The task or its result is null if the call had no effect, and must go to the shard's grain. Call it only on the
    /// thread pool (<see cref="OnPool"/>).
    /// </summary>
    /// <param name="shard">The shard's grain key, "ledger/shard".</param>
    /// <param name="confirmed">The caller's <see cref="ConfirmedHeight"/>.</param>
    public Task<CallOutcome?>? TryCall(string shard, IShardCall call, ulong confirmed)
    {
        if (places.LeaderOf(shard) is not { } leader)
        {
            return null;
        }

        if (leader.Equals(places.Here) && !_linksToItself)
        {
            // A read of an index whose disk hangs has no deadline of its own.
            return local.TryCall(shard, call, confirmed)?.WaitAsync(_limits.CallTimeout, ClusterPorts.SiloTime);
        }

        // Get the link before reading _isClosed. If the silo begins to leave after that read, it then finds the link, and closes it.
        var link = LinkTo(leader);
        return _isClosed || !places.IsActive ? null : ReadAsync(link.CallAsync(shard, confirmed, codec.Encode(call)));
    }

    public ShardLink LinkTo(SiloAddress silo) => _links.TryGetValue(silo, out var link) ? link : AddLink(silo);

    /// <summary>Sends no further call as a frame, and waits briefly for the responses to the earlier ones.</summary>
    /// <param name="cancellationToken">Is cancelled if the silo is killed, which waits for nothing.</param>
    public Task CloseAsync(CancellationToken cancellationToken)
    {
        _isClosed = true;
        var patience = cancellationToken.IsCancellationRequested ? TimeSpan.Zero : Patience;
        return Task.WhenAll(_links.Values.Select(link => link.CloseAsync(patience)));
    }

    private ShardLink AddLink(SiloAddress silo)
    {
        // A new silo usually replaces another, so this is often enough to forget the silos that are gone.
        foreach (var gone in _links.Keys.Where(other => !silos.IsListed(other) && !silos.IsJoiningOrActive(other)))
        {
            _links.TryRemove(gone, out _);
        }

        var host = new Host(grains.GetGrain<ILinkGrain>(LinkKey.Of(receiver: silo, sender: places.Here)), local, codec);
        return _links.GetOrAdd(silo, new ShardLink(host, _limits, ClusterPorts.SiloTime));
    }

    private async Task<CallOutcome?> ReadAsync(Task<ReadOnlyMemory<byte>?> response) =>
        await response is { } body ? codec.DecodeOutcome(body) : null;

    private sealed class Host(ILinkGrain peer, LocalShards local, LinkCodec codec) : ILinkHost
    {
        public void Post(byte[] message) => peer.PostAsync(message).Ignore();

        public Task DeliverAsync(byte[] message) => peer.DeliverAsync(message);

        public async ValueTask<byte[]?> ExecuteAsync(LinkFrame call)
        {
            var decoded = codec.DecodeCall(call.Body);
            if (decoded is IOperationCall)
            {
                // Commands are only queued, but an operation may read the disk on this thread.
                await Task.Yield();
            }

            return local.TryCall(call.Shard, decoded, call.Confirmed) is { } running && await running is { } outcome
                ? codec.Encode(outcome)
                : null;
        }
    }
}

/// <summary>The options of <see cref="ShardLinks"/>.</summary>
internal sealed class LinkOptions
{
    /// <summary>True to send even the calls to this silo's own shards as frames, so that a warm-up compiles that code.</summary>
    public bool LinksToItself { get; set; }
}
