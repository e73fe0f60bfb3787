namespace Synod.Grains;

/// <summary>
/// The highest block height at which a shard has confirmed its leadership to this caller. The caller sends that height with each read.
/// </summary>
/// <remarks>
/// A confirmation and the read after it are two calls. If the shard moves between them, the read can reach an activation that led earlier
/// and does not know that it was deposed. The height tells that activation to catch up first.
/// </remarks>
internal sealed class ConfirmedHeight
{
    private readonly Lock _lock = new();
    private ulong _height;

    /// <summary>The height; 0 before the first confirmation.</summary>
    public ulong Value => Volatile.Read(ref _height);

    /// <summary>Records a confirmed height, unless a greater one is recorded already.</summary>
    public void Raise(ulong height)
    {
        lock (_lock)
        {
            _height = Math.Max(_height, height);
        }
    }
}
