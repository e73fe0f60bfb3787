namespace Synod.Grains;

/// <summary>
/// Remembers the highest block height at which a shard has confirmed its leadership to this caller, and sends that height with each read.
/// </summary>
/// <remarks>
/// A confirmation and the read after it are two calls. If the shard moves between them, the read can reach an activation that led earlier
/// and does not know that it was deposed. The height tells that activation to catch up first.
/// </remarks>
internal sealed class ConfirmedHeight
{
    private const string Name = "synod.confirmed";

    private readonly Lock _lock = new();
    private ulong _height;

    /// <summary>
    /// Returns the height that came with the current call, or 0. It removes the height from the request context, so that calls to other
    /// shards do not inherit it.
    /// </summary>
    public static ulong Receive()
    {
        if (RequestContext.Get(Name) is not ulong height)
        {
            return 0;
        }

        return RequestContext.Remove(Name) ? height : 0;
    }

    /// <summary>Records a confirmed height, unless a greater one is recorded already.</summary>
    public void Raise(ulong height)
    {
        lock (_lock)
        {
            _height = Math.Max(_height, height);
        }
    }

    /// <summary>Puts the height into the request context, so that it travels with the grain calls that the current method makes.</summary>
    public void Send() => RequestContext.Set(Name, Volatile.Read(ref _height));
}
