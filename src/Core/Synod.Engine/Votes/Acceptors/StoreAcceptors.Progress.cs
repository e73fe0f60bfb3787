using System.Globalization;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <content>
/// The progress of a change of the acceptors. The process that copies the blocks publishes it in the store as a <see cref="CopyNote"/>, and
/// the other processes read it from there.
/// </content>
public abstract partial class StoreAcceptors
{
    // The time left is estimated only after the copying has been observed for this long, since a shorter sample is unreliable.
    private static readonly TimeSpan MinWatched = TimeSpan.FromSeconds(2);

    private volatile WatchedCopy? _copy;

    /// <summary>
    /// How many blocks the running change of the acceptors has copied; null if there is no change, or this process does not know.
    /// </summary>
    public CopyNote? Copied => Watched?.Newest;

    /// <summary>
    /// The progress of the running change of the acceptors (<see cref="Copied"/>) as a sentence for operators. It includes the time left,
    /// at the speed that this process has observed.
    /// </summary>
    internal string? Progress
    {
        get
        {
            if (Watched is not (var first, var since, (_, var copied, var total)))
            {
                return null;
            }

            var text = string.Create(CultureInfo.InvariantCulture, $"{copied:N0} of {total:N0} blocks are copied");
            var watched = Time.GetElapsedTime(since);
            return watched >= MinWatched && first.Copied < copied && copied < total
                ? $"{text}, {TimeLeft.Describe(watched, copied - first.Copied, total - copied)}."
                : $"{text}.";
        }
    }

    private WatchedCopy? Watched => _copy is { Newest.Total: > 0 } copy && copy.Newest.Change == ChangeOf(Plan) ? copy : null;

    internal void NoteProgress(AcceptorPlan plan, ulong copied, ulong total) =>
        NoteProgress(new CopyNote(ChangeOf(plan), Math.Min(copied, total), total));

    /// <summary>
    /// Reads the progress of the running change of the acceptors into <see cref="Copied"/>, so that a CLI command can show it.
    /// </summary>
    internal virtual Task ReadProgressAsync(CancellationToken cancellationToken) =>
        ShareProgressAsync(isInCharge: false, cancellationToken);

    /// <summary>
    /// Shares the progress of a change of the acceptors between processes. The process that carries out the change writes its progress to
    /// the store, and any other process reads it from there.
    /// </summary>
    internal async Task ShareProgressAsync(bool isInCharge, CancellationToken cancellationToken)
    {
        if (!KeepsAlarms || Plan.Stage == ChangeStage.None)
        {
            // If another process now carries out the change of the acceptors, drop the progress that this process recorded while it was in
            // charge.
            if (!isInCharge)
            {
                _copy = null;
            }

            return;
        }

        var rows = new StoreAlarms(this, AnswerTimeout, Time);
        try
        {
            if (!isInCharge)
            {
                NoteProgress(await rows.ReadNoteAsync<CopyNote>(CopyNote.Name, cancellationToken));
            }
            else if (_copy is { } copy)
            {
                await rows.WriteNoteAsync(CopyNote.Name, copy.Newest, cancellationToken);
            }
        }
        catch (NoQuorumException)
        {
            // Ignore the failure. The progress is only informational, and the status already names the acceptors that do not answer.
        }
    }

    // Records how far the change of the acceptors has copied. The measurement of the speed restarts if this is another change, or if the
    // copying has started over.
    private protected void NoteProgress(CopyNote? note)
    {
        if (_copy is { } copy && copy.Newest.Change == note?.Change && copy.Newest.Copied <= note.Copied)
        {
            _copy = copy with { Newest = note };
            return;
        }

        _copy = note is null ? null : new WatchedCopy(note, Time.GetTimestamp(), note);
    }

    private static string ChangeOf(AcceptorPlan plan) => $"{plan.Set} {AcceptorPlan.NumbersOf(plan.Next)}";

    private sealed record WatchedCopy(CopyNote First, long Since, CopyNote Newest);
}
