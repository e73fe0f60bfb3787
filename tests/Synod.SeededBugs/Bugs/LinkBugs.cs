using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>The link between two silos (docs/internals/orleans.md, "The link").</summary>
internal static class LinkBugs
{
    private const string Link = "Synod.Engine.ShardLink";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "repeated-frame-executed",
            Checker = AcknowledgedOnce,
            MaxSeeds = 200,
            Harm = "The calls of a repeated message run again, and their senders know of one attempt only.",
            Edits = [new(Link, "var isNew = number > newest;", "var isNew = number >= newest;")],
        },
        new()
        {
            Name = "late-response-answers-the-next-call",
            Checker = AcknowledgedOnce,
            MaxSeeds = 200,
            Harm = "A link reuses the ids of calls that have failed, so their late responses reach other callers.",
            Edits = [new(Link, "_waiting.Add(++_lastId, call);", "_waiting.Add(_lastId = _waiting.Count == 0 ? 1 : _lastId + 1, call);")],
        },
        new()
        {
            Name = "lost-frame-taken-for-returned",
            Checker = AcknowledgedOnce,
            MaxSeeds = 200,
            Harm = "A call that may have arrived is sent again as if it had no effect.",
            Edits = [new(Link, "call.SetException(cause);", "call.SetResult(null);")],
        },
    ];
}
