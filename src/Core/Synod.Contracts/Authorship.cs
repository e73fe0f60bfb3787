using System.ComponentModel;

namespace Synod.Runtime;

/// <summary>
/// Tracks which caller is the author of the current request. The gateway sets the author once, when it admits the caller. The value then
/// flows with the async call to the shards, like a trace context, so every submitted command carries the author.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Authorship
{
    private static readonly AsyncLocal<AuthorId> CurrentAuthor = new();

    /// <summary>The author of all commands that the current async call and its callees submit after the value is set.</summary>
    public static AuthorId Current
    {
        get => CurrentAuthor.Value;
        set => CurrentAuthor.Value = value;
    }

    /// <summary>
    /// Returns the author to record for these commands. The internal steps of a cross-shard transaction get no author, because the entry
    /// that decides the transaction already records one. Otherwise an unrelated caller could be recorded as the author, just because it
    /// happened to finish one shard's part of an old transaction.
    /// </summary>
    internal static AuthorId Of(IReadOnlyList<Command> commands) =>
        Current is var author && author != AuthorId.None
        && (commands is TransactionBatch || commands[0] is not CrossShardCommand or DecideTransaction or CloseBooks)
            ? author
            : AuthorId.None;
}
