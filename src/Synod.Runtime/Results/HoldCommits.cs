namespace Synod.Runtime;

/// <summary>Matches a shard's prepared legs with the commit commands that it receives for them.</summary>
internal static class HoldCommits
{
    /// <summary>
    /// True if the commit is for this prepared leg and has not been applied to it yet. A leg that is captured in parts gets several
    /// commits, so the commit must be newer than the leg's last capture.
    /// </summary>
    public static bool Awaits(this Hold hold, CommitHold commit) =>
        hold.Position == commit.Position && (hold.LastCapture is not { } last || last < commit.Decision.Position);
}
