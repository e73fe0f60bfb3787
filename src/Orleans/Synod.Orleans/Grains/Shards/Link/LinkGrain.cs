using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Synod.Grains;

/// <summary>Receives the messages of one silo's <see cref="ShardLink"/> to another. The key is a <see cref="LinkKey"/>.</summary>
[Alias("synod.ILinkGrain")]
internal interface ILinkGrain : IGrainWithStringKey
{
    /// <inheritdoc cref="ILinkHost.Post"/>
    [Alias("post"), OneWay]
    Task PostAsync([Immutable] byte[] message);

    /// <inheritdoc cref="ILinkHost.DeliverAsync"/>
    [Alias("deliver")]
    Task DeliverAsync([Immutable] byte[] message);
}

/// <summary>
/// Hands one peer's messages to the thread pool. Each peer has its own activation, so its frames share no queue with heartbeats or with
/// other peers. The link's state is in <see cref="ShardLinks"/>, so Orleans may collect an idle activation.
/// </summary>
[GrainType(GrainTypes.Link)]
[GrainDirectory(ComputedDirectory.Name)]
[Immovable]
[Reentrant]
internal sealed class LinkGrain(ShardLinks links) : Grain, ILinkGrain
{
    private SiloAddress Sender => field ??= LinkKey.SenderIn(this.GetPrimaryKeyString());

    // It does not await the frames' start, which would cost the grain a second turn.
    public Task PostAsync(byte[] message)
    {
        DeliverAsync(message).Ignore();
        return Task.CompletedTask;
    }

    public Task DeliverAsync(byte[] message)
    {
        var link = links.LinkTo(Sender);
        return OnPool.RunDetachedAsync(() => link.Receive(message));
    }
}
