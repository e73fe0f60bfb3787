namespace Synod.Engine.Shards;

/// <summary>Says how far a catch-up reads the chain from the acceptors. It reads in ranges of slots, one request each.</summary>
internal enum ReadUntil
{
    /// <summary>Stop at the end of the chain.</summary>
    End,

    /// <summary>
    /// Stop once the chain ends within the range that was last requested. Use this while another process leads, since that leader may add
    /// blocks as fast as they are read.
    /// </summary>
    LastRange,

    /// <summary>
    /// Stop at the first response with fewer slots than were requested. That saves a request, but may stop early, since a store may cut any
    /// response short.
    /// </summary>
    ShortRange,
}
