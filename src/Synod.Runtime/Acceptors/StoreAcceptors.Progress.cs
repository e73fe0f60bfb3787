using System.Globalization;

namespace Synod.Runtime;

/// <content>The progress of a change, which other processes read from a note beside the alarms.</content>
public abstract partial class StoreAcceptors
{
    // The speed of a shorter time says little.
    private static readonly TimeSpan MinWatched = TimeSpan.FromSeconds(2);

    private volatile WatchedCopy? _copy;

    /// <summary>How far the running change is; null if there is none, or this process does not know.</summary>
    public CopyNote? Copied => Watched?.Newest;

    /// <summary>The same in words, with the time left at the speed that this process has seen.</summary>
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

    /// <summary>Reads the progress for a command.</summary>
    internal virtual Task ReadProgressAsync(CancellationToken cancellationToken) =>
        ShareProgressAsync(isInCharge: false, cancellationToken);

    /// <summary>Writes the note in the process that carries out a change, and reads it in any other.</summary>
    internal async Task ShareProgressAsync(bool isInCharge, CancellationToken cancellationToken)
    {
        if (!KeepsAlarms || Plan.Stage == ChangeStage.None)
        {
            // This process may have been in charge before.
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
            // The note only informs, and the status names the silent acceptors.
        }
    }

    // The speed is measured anew for another change, and for a copy that begins again.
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
