using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Calls that share a message (docs/internals/orleans.md, "Call batching").</summary>
internal static class CallBatcherBugs
{
    private const string CallBatcher = "Synod.Engine.CallBatcher";
    private const string Answer = "message[i].Answer.TrySetResult(answers[i]);";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "call-answered-by-an-earlier-message",
            Checker = AcknowledgedOnce,
            MaxSeeds = 200,
            Harm = "A call that was made while a message was under way gets an answer of that message.",
            Edits = [new(CallBatcher, Answer, Answer + " if (_waiting.TryDequeue(out var later)) later.Answer.TrySetResult(answers[i]);")],
        },
        new()
        {
            Name = "results-of-two-callers-exchanged",
            Checker = AcknowledgedOnce,
            MaxSeeds = 200,
            Harm = "The callers of a message get their answers in the reverse order.",
            Edits = [new(CallBatcher, Answer, "message[i].Answer.TrySetResult(answers[^(i + 1)]);")],
        },
        new()
        {
            Name = "message-lost-for-one-caller-only",
            Checker = AcknowledgedOnce,
            MaxSeeds = 500,
            Harm = "The other calls of a lost message are sent again, and their senders do not know of the first copies.",
            Edits =
            [
                new(
                    CallBatcher, "message.ForEach(waiting => waiting.Answer.TrySetException(e));",
                    "message[0].Answer.TrySetException(e); message[1..].ForEach(_waiting.Enqueue);"),
            ],
        },
    ];
}
