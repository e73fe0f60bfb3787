using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: followers, and leaders that continue from a follower's state.</summary>
internal static class FollowerBugs
{
    private const string Follower = "Synod.Engine.ShardStandby";
    private const string Shard = "Synod.Engine.LoadedShard";
    private const string Chain = "Synod.Engine.ShardChain";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "follower-that-votes",
            Checker = AnswersAreDurable,
            MaxSeeds = 20,
            Harm = "A leader keeps the acceptors that its follower has read, and they answer from what they have read without writing.",
            Edits =
            [
                new(
                    "Synod.Engine.VoteReader",
                    """
                    public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) =>
                        throw new InvalidOperationException($"The votes of {shard} are open for reading only.");
                    """,
                    """
                    public async ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken)
                    {
                        var stored = await votes.ReadAsync(shard, request.Slot, cancellationToken);
                        var state = stored?.State ?? SlotState.Empty;
                        return request is AcceptRequest accept
                            ? SlotAcceptor.Accept(state, accept.Ballot, accept.Value).Answer
                            : SlotAcceptor.Prepare(state, request.Ballot).Answer;
                    }
                    """),
                new(
                    Chain,
                    "public ShardState State => _state;",
                    """
                    public ShardState State => _state;

                    public ShardAcceptors Acceptors => acceptors;
                    """),
                new(
                    Shard,
                    "new ShardProposer(lineage.NextProposer(), _acceptors,",
                    "new ShardProposer(lineage.NextProposer(), isWarm ? _chain.Acceptors : _acceptors,"),
            ],
        },

        // The patch also removes the check at takeover, which would find that no acceptor has the block.
        new()
        {
            Name = "leader-trusts-a-follower-ahead-of-the-chain",
            Checker = IndexFollowsTheChain,
            MaxSeeds = 50,
            Harm = "A follower applies a block as soon as it hears of it, and the next leader goes on from there though the block lost.",
            Edits =
            [
                new(Follower, "_heard.Contains(height) && _heard.Contains(height + 1)", "_heard.Contains(height)"),
                new(Follower, "_heard.Count > BatchBlocks", "_heard.Count > 0"),
                new(Follower, "var chosen = FindChosen(next);", "_heard.TryGet(next, out var own); ReadOnlyMemory<byte>? chosen = own;"),
                new(
                    Chain,
                    """
                    if (_state.Height > 0)
                    {
                        await RequireHeadAsync(_state, cancellationToken);
                    }
                    """,
                    ""),
            ],
        },
        new()
        {
            Name = "index-of-another-shard",
            Checker = BooksBalance,
            MaxSeeds = 200,
            Harm = "A shard looks its transactions up in the index of the ledger's first shard, and what is repeated happens twice.",
            Edits =
            [
                new(
                    "Synod.Engine.EarlierTransactions",
                    "var places = await index.FindTransactionsAsync(shard, ids, cancellationToken);",
                    "var places = await index.FindTransactionsAsync(shard with { Number = 0 }, ids, cancellationToken);"),
            ],
        },
    ];
}
