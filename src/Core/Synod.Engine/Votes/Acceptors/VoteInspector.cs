using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Votes;

/// <summary>
/// Shows operators what each acceptor has promised or voted for in one slot. It needs neither a leader nor a majority, and writes nothing.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="time">The clock for the timeouts.</param>
internal sealed class VoteInspector(IStoreAcceptors store, TimeProvider time)
{
    /// <summary>An acceptor with this many overdue reads is not asked, so that reads do not pile up on a disk that hangs.</summary>
    public const int MaxOverdue = 4;

    private readonly ConcurrentDictionary<int, Task[]> _overdue = new();

    /// <summary>Reads every acceptor's record of a slot. Returns null if a majority answers and none of them has a record.</summary>
    /// <exception cref="LedgerNotFoundException">The ledger is deleted, and the slot's block has been destroyed.</exception>
    public async Task<BlockVotes?> ReadAsync(ShardKey shard, Slot slot)
    {
        // No chain gets this long, and a store may number its slots with signed integers.
        if (slot.Number >= long.MaxValue)
        {
            return null;
        }

        var plan = store.Plan;
        var rows = await Task.WhenAll(plan.All.Select(place => ReadRowAsync(place.Number, shard, slot)));
        var answered = Array.FindAll(rows, row => row.State is not null);
        if (answered.Any(row => SlotStub.Is(row.State)))
        {
            throw new LedgerNotFoundException(shard.Ledger.Value, isDeleted: true);
        }

        if (answered.All(row => row.State == SlotState.Empty) && HasMajority(plan.Acceptors) && HasMajority(plan.Newest))
        {
            return null;
        }

        // During a change of the acceptors, the records do not show whether the old or the new set decides this slot. So the block counts
        // as chosen only if both sets agree, or if the next block refers to it.
        var chosen = ChosenBy(plan.Acceptors) is { } hash && hash == ChosenBy(plan.Newest)
            ? hash
            : await FindNamedByNextAsync(answered, shard, slot);
        var votes = answered.Select(row => row.State!.Vote).OfType<Vote>().ToArray();
        var block = chosen ?? HashOf(votes.MaxBy(vote => vote.Ballot));
        return new BlockVotes(
            Quorum.Majority(plan.Acceptors.Count), chosen is not null, Array.Find(votes, vote => HashOf(vote) == block)?.Value.Length ?? 0,
            [.. rows.Select(row => Judge(row, block))]);

        SlotState?[] StatesOf(IReadOnlyList<AcceptorPlace> set) =>
            [.. set.Select(place => rows.First(row => row.Acceptor == place.Number).State)];

        bool HasMajority(IReadOnlyList<AcceptorPlace> set) => StatesOf(set).Count(state => state is not null) >= Quorum.Majority(set.Count);

        Hash256? ChosenBy(IReadOnlyList<AcceptorPlace> set) => HashOf(Quorum.FindChosen(StatesOf(set)));
    }

    // Blocks are compared by hash, since an erasure changes their bytes.
    private static Hash256? HashOf(Vote? vote) => vote is not null && BlockCodec.TryReadHash(vote.Value, out var hash) ? hash : null;

    private static AcceptorVote Judge(Row row, Hash256? block) => row.State switch
    {
        null => new(row.Acceptor, VoteState.Unreachable, null, row.Failure),
        { Vote: { } vote } => row.On(vote.Ballot, HashOf(vote) == block ? VoteState.Accepted : VoteState.OtherBlock),
        { Promised: var ballot } when ballot != Ballot.None => row.On(ballot, VoteState.Promised),
        _ => new(row.Acceptor, VoteState.None, null, null),
    };

    // Returns the hash of the slot's chosen block from the header of the next block. A block is proposed only after its predecessor is
    // chosen, so a single vote in the next slot is proof enough.
    private async Task<Hash256?> FindNamedByNextAsync(Row[] answered, ShardKey shard, Slot slot)
    {
        var next = await Task.WhenAll(answered.Select(row => ReadRowAsync(row.Acceptor, shard, slot.Next)));
        return next.Select(row => row.State?.Vote).OfType<Vote>().Select(vote => BlockCodec.FindHeader(vote.Value.Span)?.Previous)
            .FirstOrDefault(previous => previous is not null);
    }

    private async Task<Row> ReadRowAsync(int number, ShardKey shard, Slot slot)
    {
        if (_overdue.TryGetValue(number, out var earlier) && earlier.Count(one => !one.IsCompleted) >= MaxOverdue)
        {
            return Silent(number);
        }

        var read = AskAsync(number, shard, slot);
        try
        {
            return await read.WaitAsync(Timeouts.InspectedVote, time);
        }
        catch (TimeoutException)
        {
            _overdue.AddOrUpdate(number, _ => [read], (_, others) => [.. others.Where(one => !one.IsCompleted), read]);
            return Silent(number);
        }
    }

    private async Task<Row> AskAsync(int number, ShardKey shard, Slot slot)
    {
        // Yield first: a store may read synchronously, which would delay the reads of the other acceptors and the start of the timeout.
        await Task.Yield();
        using var limit = new CancellationTokenSource(Timeouts.Acceptor, time);
        try
        {
            var acceptor = store.Open(number, shard) ?? throw new StoreException($"Acceptor {number} is lost.");
            return new Row(number, await acceptor.ReadAsync(slot, 1, limit.Token) is [var state] ? state : SlotState.Empty, null);
        }
        catch (OperationCanceledException)
        {
            return Silent(number);
        }
        catch (StoreException e)
        {
            return new Row(number, null, e.Message);
        }
    }

    private static Row Silent(int number) => new(number, null, NoAnswer.From($"Acceptor {number}", Timeouts.InspectedVote).Message);

    private sealed record Row(int Acceptor, SlotState? State, string? Failure)
    {
        public AcceptorVote On(Ballot ballot, VoteState state) => new(Acceptor, state, (ballot.Round, ballot.Proposer.Value), null);
    }
}
