using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: the applied chain, its index and its snapshots.</summary>
/// <remarks>
/// Not here: transactions that are in the index but not in the state (<c>EarlierTransactions</c> leaves them out). They come from a newer
/// leader's block, so a leader that finds them is deposed before it can answer.
/// </remarks>
internal static class ChainBugs
{
    private const string Chain = "Synod.Engine.ShardChain";
    private const string Known = "Synod.Engine.EarlierTransactions";
    private const string Appends = "Synod.Engine.AppendQueue";
    private const string Blocks = "Synod.Engine.ChosenBlocks";
    private const string Proposer = "Synod.Engine.ShardProposer";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        // The bug never produces a wrong state: replay checks height, previous hash, tree and digest, and stops the shard.
        new()
        {
            Name = "gap-in-the-votes-skipped",
            Checker = NoCrash,
            MaxSeeds = 200,
            Harm = "Catching up leaves out a slot that is not shown as chosen and goes on with the next.",
            Edits =
            [
                new(Chain, "open = isPassed ? null : states;", "open = isPassed || states != slots[^1] ? null : states;"),
            ],
        },

        // The patch also removes the check at startup, which would find that no acceptor has the block.
        new()
        {
            Name = "snapshot-newer-than-the-chain",
            Checker = NoCrash,
            MaxSeeds = 50,
            Harm = "A snapshot is saved with the block in hand already in it, and the process ends before that is chosen.",
            Edits =
            [
                new(
                    Proposer,
                    "await RunAsync(slot, request, cancellationToken, isOwnBlock: true);",
                    """
                    await chain.SnapshotAheadAsync(value, cancellationToken);
                    await RunAsync(slot, request, cancellationToken, isOwnBlock: true);
                    """),
                new(
                    Chain,
                    "public void CheckIndexIsNotAhead()",
                    """
                    public async ValueTask SnapshotAheadAsync(ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
                    {
                        if (_state.Height > 0)
                        {
                            var ahead = SnapshotCodec.Decode(SnapshotCodec.Encode(_state));
                            ahead.Commit(ahead.Replay(BlockCodec.Decode(value)));
                            await index.SaveSnapshotAsync(
                                shard, ahead.Height, destination => SnapshotCodec.Encode(ahead, destination), cancellationToken);
                        }
                    }

                    public void CheckIndexIsNotAhead()
                    """),
                new(Chain, "if (await FindBlockAsync(state.Height, state.HeadHash, cancellationToken) is null)", "if (state.Height == 0)"),
            ],
        },
        new()
        {
            Name = "index-written-before-chosen",
            Checker = IndexFollowsTheChain,
            MaxSeeds = 10,
            Harm = "To save time the index and the state take the block in before the acceptors have.",
            Edits =
            [
                new(
                    "Synod.Engine.PaxosRole",
                    """
                    await ProposeAsync(pending, cancellationToken);
                    await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
                    """,
                    """
                    var proposal = ProposeAsync(pending, cancellationToken).AsTask();
                    await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
                    await proposal;
                    """),
            ],
        },
        new()
        {
            Name = "failed-append-forgotten",
            Checker = NoCrash,
            MaxSeeds = 50,
            Harm = "The state moves on before the index has the block, and what failed to be appended is never looked for again.",
            Edits =
            [
                new(
                    Appends,
                    "catch (OperationCanceledException e)",
                    """
                    catch (StoreException)
                    {
                    }
                    catch (OperationCanceledException e)
                    """),
            ],
        },
        new()
        {
            Name = "look-up-before-the-append",
            Checker = BooksBalance,
            MaxSeeds = 50,
            Harm = "An id is looked up while the block that made it is on its way to the index, and the transaction happens twice.",
            Edits = [new(Appends, "draft is null || matters(draft)", "draft is null")],
        },
        new()
        {
            Name = "taken-for-new",
            Checker = BooksBalance,
            MaxSeeds = 200,
            Harm = "Many transactions are executed as if they were new, and nobody waits for the index to say whether they are.",
            Edits =
            [
                new(
                    "Synod.Engine.PaxosRole",
                    "_expectsNew = pending.LookUp is not null;",
                    "_expectsNew = true;"),
            ],
        },
        new()
        {
            Name = "looked-up-too-far-ahead",
            Checker = BooksBalance,
            MaxSeeds = 1_000,
            Harm = "What was looked up while a block was being written is held to be true after it, and what is in it happens twice.",
            Edits = [new(Known, "if (ids.FindIndex(known, before.Concerns) >= 0)", "if (before.EntryCount < 0)")],
        },
        new()
        {
            Name = "block-of-any-acceptor-served",
            Checker = ReceiptsVerify,
            MaxSeeds = 300,
            IsBlindSpot = true,
            Harm = "A block is read from whichever acceptor answers first, also from one that voted for a block that lost.",
            Edits =
            [
                new(Blocks, "BlockCodec.TryReadHash(vote.Value, out var hash) && hash == row.Hash", "true"),
            ],
        },
    ];
}
