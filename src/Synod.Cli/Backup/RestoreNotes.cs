using Synod.Engine.Ports;

namespace Synod.Cli;

/// <summary>Writes the notes that tell the processes of a store on tables how it was restored.</summary>
internal static class RestoreNotes
{
    /// <param name="commit">The backup's manifest; null for a backup without segments.</param>
    public static async Task WriteAsync(CommandSession session, IBackupNote note, Manifest? commit, bool isReplacement)
    {
        // Version 2.0 recorded the store's id only while ledgers slept.
        if (isReplacement && (commit?.StoreId ?? commit?.Mark?.Store) is { } replaced)
        {
            await note.WriteRestoreNoteAsync(RestoreNote.ReplacedStore, replaced, session.Cancel);
        }

        // An application may have a reminder table of its own, of which the backup knows nothing.
        if (!isReplacement || commit?.RemindersArePaused == true)
        {
            await note.WriteRestoreNoteAsync(RestoreNote.PausedReminders, "paused", session.Cancel);
            session.Output.Note(
                "Synod's silos fire no reminders on this store until you run 'synod grain-storage resume-reminders --store CONNECTION'.");
        }
    }
}
