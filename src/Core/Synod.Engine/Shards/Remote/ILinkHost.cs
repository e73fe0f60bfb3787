namespace Synod.Engine.Shards;

/// <summary>The transport to the other end of a <see cref="ShardLink"/>, and the shards at this end.</summary>
/// <remarks>The transport may lose, repeat, delay and reorder messages.</remarks>
internal interface ILinkHost
{
    /// <summary>Sends a message, and does not learn whether it arrives.</summary>
    void Post(byte[] message);

    /// <summary>Sends a message, and completes when the other end has received it. Fails if the connection is refused.</summary>
    Task DeliverAsync(byte[] message);

    /// <summary>
    /// Executes a call, and returns the body of its response. Returns null if the shard is not active here, and the call had no effect.
    /// It must not block, since the other calls of the message start after it.
    /// </summary>
    ValueTask<byte[]?> ExecuteAsync(LinkFrame call);
}
