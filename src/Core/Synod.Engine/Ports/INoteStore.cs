namespace Synod.Engine.Ports;

/// <summary>The notes that one acceptor keeps next to its votes. A note is a small named record of background work.</summary>
/// <remarks>
/// A write is durable when it returns. Any method may throw a <see cref="StoreException"/>. The outcome of a write is unknown then: it may
/// even take effect after later writes. A read skips a damaged row, and a write replaces it.
/// </remarks>
public interface INoteStore
{
    /// <summary>Reads the named note, in which a background task has saved its progress; null if there is none.</summary>
    ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken);

    /// <summary>Writes a note, in which a background task saves its progress. It replaces a note with the same name.</summary>
    ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the notes (progress records of background tasks) whose names sort between two names, in ordinal order. A result shorter than
    /// the limit means that there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(string after, string before, int limit, CancellationToken cancellationToken);

    /// <summary>Deletes a note (a background task's progress record), if it exists.</summary>
    ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken);

    /// <summary>Returns a description, for an operator, of each damage that this instance has found since the previous call.</summary>
    IReadOnlyList<string> TakeDamage() => [];

    /// <summary>
    /// Returns how often this instance has found damage. Unlike <see cref="TakeDamage"/>, it resets nothing, so each of several concurrent
    /// readers can compare the counts before and after its own read.
    /// </summary>
    long CountDamage() => 0;
}

/// <summary>A named record in which a background task saves its progress.</summary>
/// <param name="Name">The task's name in lower-case letters, optionally followed by further parts, each after an underscore.</param>
/// <param name="Revision">
/// Increases with each write. If acceptors hold different revisions of the note, the highest is the valid one.
/// </param>
/// <param name="Text">The progress.</param>
public sealed record StoreNote(string Name, long Revision, string Text);
