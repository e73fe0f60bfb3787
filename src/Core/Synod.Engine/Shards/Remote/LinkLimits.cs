namespace Synod.Engine.Shards;

/// <summary>The bounds of a <see cref="ShardLink"/>.</summary>
/// <param name="CallTimeout">After this time without a response, a call counts as lost.</param>
internal sealed record LinkLimits(TimeSpan CallTimeout)
{
    /// <summary>
    /// The most commands, accounts or ids of a call on a link. A group of gathered payments fits, and a client's large batch does not.
    /// </summary>
    public const int MaxItems = 64;

    /// <summary>
    /// The size up to which frames share a message, which keeps messages off the large object heap. A larger response is sent alone.
    /// </summary>
    public int MaxMessageBytes { get; init; } = 64 << 10;

    /// <summary>The largest body of a call.</summary>
    public int MaxCallBytes { get; init; } = 32 << 10;

    /// <summary>The link takes no call while it has so many bytes that the other end has not acknowledged.</summary>
    public int MaxQueuedBytes { get; init; } = 4 << 20;

    /// <summary>How often a busy link asks for an acknowledgement, and looks for calls that have timed out.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromMilliseconds(100);
}
