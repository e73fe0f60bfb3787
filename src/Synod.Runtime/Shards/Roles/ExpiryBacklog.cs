namespace Synod.Runtime;

/// <summary>Reports a leader whose blocks do not keep up with its timed work. Only the loop uses it.</summary>
internal sealed class ExpiryBacklog(ShardIncarnation shard)
{
    // Work must be this late for this long. After a start, or a refund to an expired grant, it is late for only a few blocks.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private DateTimeOffset? _lateSince;

    /// <summary>Notes the time of the first timed work, between two blocks.</summary>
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
