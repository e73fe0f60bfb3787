using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Raises a health warning when a leader falls behind with its timed work, such as expiring grants and pending transactions. Only the
/// shard's loop uses it.
/// </summary>
internal sealed class ExpiryBacklog(LoadedShard shard)
{
    // The warning is raised only if timed work is overdue by this much, and has stayed that overdue for this long. That ignores the short
    // backlog of a few blocks after a start, or after a refund to a grant (a credit with an expiry) that has already expired.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private DateTimeOffset? _lateSince;

    /// <summary>
    /// Raises or clears the warning, given when the oldest outstanding timed work is due. The loop calls it between blocks.
    /// </summary>
    public void Note(Timestamp? next, DateTimeOffset now)
    {
        var wasLate = _lateSince is not null;
        if (now - next?.ToDateTimeOffset() > Patience)
        {
            _lateSince ??= now;
        }
        else
        {
            _lateSince = null;
        }

        if (wasLate)
        {
            shard.NoteRound(BackgroundWork.Expiry, now - _lateSince > Patience
                ? $"{shard.Key} has a backlog of lapses or due pending transactions. The oldest was due at {next}."
                : null);
        }
    }
}
