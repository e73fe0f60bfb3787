namespace Synod.Silo;

/// <summary>
/// Drops the ticks of reminders on a test copy, whose grains would otherwise repeat the original's work outside the ledger. As a filter of
/// outgoing calls, it covers every reminder table, and a dropped tick does not even activate its grain.
/// </summary>
/// <param name="report">Is told of the first dropped tick.</param>
internal sealed class ReminderPause(Action<string> report) : IOutgoingGrainCallFilter
{
    private bool _isPaused;
    private int _hasReported;

    /// <summary>Finds out whether the store's reminders are paused. Call it before the silo starts.</summary>
    /// <exception cref="StoreException">The note cannot be read now.</exception>
    public async Task LoadAsync(IBackupNote note, CancellationToken cancellationToken) =>
        _isPaused = await note.ReadRestoreNoteAsync(RestoreNote.PausedReminders, cancellationToken) is not null;

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (!_isPaused || context.InterfaceMethod?.DeclaringType != typeof(IRemindable))
        {
            return context.Invoke();
        }

        if (Interlocked.Exchange(ref _hasReported, 1) == 0)
        {
            report(
                "Warning: a reminder is due, but this store is a test copy, which fires none. "
                + "To fire them, run 'synod grain-storage resume-reminders --store CONNECTION', and restart the silos.");
        }

        context.Response = global::Orleans.Serialization.Invocation.Response.Completed;
        return Task.CompletedTask;
    }
}
