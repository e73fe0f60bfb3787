using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: an acceptor's writes, and its answers about them.</summary>
/// <remarks>
/// Not here: keeping the cached state of a slot during a write. That is safe: every answer that changes something needs a conditional
/// write, which fails with a stale cache. The other answers are rejections and repeats, and the loop never sends the same request twice.
/// The acceptor still clears the cache, which costs nothing and does not rely on this argument.
/// </remarks>
internal static class StoredAcceptorBugs
{
    private const string Acceptor = "Synod.Engine.StoredAcceptor";
    private const string Proposer = "Synod.Engine.ShardProposer";
    private const string Leader = "Synod.Engine.PaxosRole";

    private const string WriteAndAnswer = """
        var write = await store.WriteAsync(shard, request.Slot, step.State, known.Version, cancellationToken);
        if (write.Written)
        {
            Remember(request.Slot, new StoredSlot(step.State, write.Version));
            return step.Answer;
        }

        known = await ReadOneAsync(request.Slot, cancellationToken);
        """;

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "reply-before-persist",
            Checker = AnswersAreDurable,
            MaxSeeds = 5,
            Harm = "To hide the flush, the answer leaves while the write is on its way: a crash takes the vote back.",
            Edits =
            [
                new(
                    Acceptor,
                    WriteAndAnswer,
                    """
                    _ = store.WriteAsync(shard, request.Slot, step.State, known.Version, CancellationToken.None).AsTask();
                    return step.Answer;
                    """),
            ],
        },
        new()
        {
            Name = "write-conflict-overlooked",
            Checker = AnswersAreDurable,
            MaxSeeds = 10,
            Harm = "A conditional write that found another version is taken for a write.",
            Edits =
            [
                new(
                    Acceptor,
                    WriteAndAnswer,
                    """
                    var write = await store.WriteAsync(shard, request.Slot, step.State, known.Version, cancellationToken);
                    Remember(request.Slot, new StoredSlot(step.State, write.Version));
                    return step.Answer;
                    """),
            ],
        },
        new()
        {
            Name = "memory-kept-after-a-failed-write",
            Checker = AnswersAreDurable,
            MaxSeeds = 10,
            Harm = "A failed write is tried again on a memory that has moved on already, and so is taken for a repeat.",
            Edits =
            [
                new(
                    Acceptor,
                    "_memory = null;",
                    "_memory = new Remembered(request.Slot, new StoredSlot(step.State, known.Version));"),
                new(
                    Acceptor,
                    """
                    var write = await store.WriteAsync(shard, request.Slot, step.State, known.Version, cancellationToken);
                    """,
                    """
                    SlotWrite write;
                    try
                    {
                        write = await store.WriteAsync(shard, request.Slot, step.State, known.Version, cancellationToken);
                    }
                    catch (StoreException e) when (e is not CorruptRecordException)
                    {
                        known = _memory.Stored;
                        continue;
                    }
                    """),
            ],
        },

        // The acceptor that has the first value would refuse a second one on the ballot ("used for two values"), but its insert hits the
        // same conflict before that check. An acceptor that missed the first value accepts the second.
        new()
        {
            Name = "own-write-taken-for-anothers",
            Checker = OneValueABallot,
            MaxSeeds = 100,
            Harm = "An insert whose answer was lost is sent again and meets itself; the leader thinks that its block was not "
                + "written and proposes another one on the same ballot.",
            Edits =
            [
                new(
                    Acceptor,
                    "var write = await store.WriteAsync(shard, request.Slot, step.State, known.Version, cancellationToken);",
                    "var write = await WriteAsync(request.Slot, step.State, known.Version, cancellationToken);"),
                new(
                    Acceptor,
                    "known = await ReadOneAsync(request.Slot, cancellationToken);",
                    """
                    if (known.Version == SlotVersion.None)
                    {
                        return new Rejected(request.Ballot, request.Ballot);
                    }

                    known = await ReadOneAsync(request.Slot, cancellationToken);
                    """),
                new(
                    Acceptor,
                    "private sealed record Remembered(Slot Slot, StoredSlot Stored);",
                    """
                    private async ValueTask<SlotWrite> WriteAsync(
                        Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
                    {
                        try
                        {
                            return await store.WriteAsync(shard, slot, state, expected, cancellationToken);
                        }
                        catch (StoreException e) when (e is not CorruptRecordException)
                        {
                            return await store.WriteAsync(shard, slot, state, expected, cancellationToken);
                        }
                    }

                    private sealed record Remembered(Slot Slot, StoredSlot Stored);
                    """),
                new(
                    Proposer,
                    "throw new DeposedException(blockCannotBeChosen: isOwnBlock && slot.IsRejectedByAll);",
                    """
                    if (isOwnBlock && slot.Ballot.Round == 0)
                    {
                        _slot = null;
                        throw new DeposedException(blockCannotBeChosen: true);
                    }

                    throw new DeposedException(blockCannotBeChosen: isOwnBlock && slot.IsRejectedByAll);
                    """),
                new(
                    Leader + ".LeadOnceAsync",
                    """
                    catch
                    {
                    """,
                    """
                    catch (DeposedException e) when (e.BlockCannotBeChosen && _life.CountFailure() < 4)
                    {
                        _unanswered?.PutBack();
                        _unanswered = null;
                        _mailbox.PutBack(confirmations);
                        return false;
                    }
                    catch
                    {
                    """),
            ],
        },
    ];
}
