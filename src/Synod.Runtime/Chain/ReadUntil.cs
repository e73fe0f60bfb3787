namespace Synod.Runtime;

/// <summary>Where a catch-up stops.</summary>
internal enum ReadUntil
{
    /// <summary>At the chain's end.</summary>
    End,

    /// <summary>Within one range of the end. Use it while another process leads, which may make blocks as fast as they are read.</summary>
    LastRange,

    /// <summary>At the first range that comes back short. That saves a request, but a store may end a range early.</summary>
    ShortRange,
}
