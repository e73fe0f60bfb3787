namespace Synod.Engine.Ports;

/// <summary>
/// Matches a shard's prepared legs (its parts of cross-shard transactions, set aside but not yet posted) with the commands that commit
/// them.
/// </summary>
internal static class HoldCommits
{
    /// <summary>
    /// True if the commit is for this prepared leg (one shard's part of a cross-shard transaction) and has not been applied yet. A leg that
    /// is captured in parts gets several commits, so the commit must be newer than the leg's last capture.
    /// </summary>
    public static bool Awaits(this Hold hold, CommitHold commit) =>
        hold.Position == commit.Position && (hold.LastCapture is not { } last || last < commit.Decision.Position);
}
