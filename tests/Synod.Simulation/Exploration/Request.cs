using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;

namespace Synod.Simulation;

/// <summary>Gives equal texts the same object, with a number of its own.</summary>
internal sealed class Interned<T>
{
    private readonly ConcurrentDictionary<string, T> _all = new();
    private int _count;

    public T Of(string text, Func<int, T> make) => _all.GetOrAdd(text, _ => make(Interlocked.Increment(ref _count)));
}

/// <summary>A response. Equal texts are equal responses.</summary>
internal sealed record Response(int Id, string Text, object? Value, Func<Exception>? Fail)
{
    private static readonly Interned<Response> All = new();

    public static Response Timeout { get; } = Of("times out", null, () => new StoreException("No answer."));

    public static Response Of(string text, object? value, Func<Exception>? fail = null) => All.Of(text, id => new(id, text, value, fail));
}

/// <summary>One atomic step of an acceptor or of the plan. Equal texts are equal requests.</summary>
internal sealed class Request(int id, string text, bool writes, uint round, Func<SlotWorld, (SlotWorld, Response)> apply)
{
    private const string Damaged = "damaged";

    // The proposer in the promise that an erasure leaves in a retired acceptor. It begins no round.
    private static readonly ProposerId Fence = new(1);
    private static readonly Interned<Request> All = new();

    public int Id => id;

    /// <summary>False if only its response matters.</summary>
    public bool Writes => writes;

    /// <summary>The round of a request that may begin one; otherwise 0.</summary>
    public uint Round => round;

    public static Request ReadPlan() =>
        Of("plan: read", writes: false, world => (world, Response.Of(SlotWords.Of(world.Plan), world.Plan)));

    public static Request WritePlan(AcceptorPlan plan) => Of($"plan: write {SlotWords.Of(plan)}", writes: true, world =>
        plan.Revision == world.Plan.Revision + 1 ? (world.With(plan), Response.Of("yes", true)) : (world, Response.Of("no", false)));

    /// <summary>A look from outside, for a process that judges its own result.</summary>
    public static Request IsChosen() => Of("is a block chosen?", writes: false, world =>
        (world, world.Chosen is null ? Response.Of("no", false) : Response.Of("yes", true)));

    public static Request Read(int number) => OfRow(number, "read", writes: false, 0, async row =>
    {
        var stored = await row.ReadAsync(SlotWorld.Key, SlotWorld.Slot, default);
        return Response.Of(SlotWords.Of(row.State), stored);
    });

    public static Request Write(int number, SlotState state, SlotVersion expected) => OfRow(
        number, $"write [{SlotWords.Of(state)}] over [{expected.Value}]", writes: true,
        state.Vote?.Ballot == state.Promised || state.Promised.Proposer == Fence ? 0 : RoundOf(state.Promised),
        async row =>
        {
            var write = await row.WriteAsync(SlotWorld.Key, SlotWorld.Slot, state, expected, default);
            return Response.Of(write.Written ? $"has [{write.Version.Value}]" : "conflict", write);
        });

    public static Request Ask(int number, SlotRequest request) => OfRow(
        number, SlotWords.Of(request), writes: true, request is PrepareRequest ? RoundOf(request.Ballot) : 0, async row =>
        {
            var answer = await new StoredAcceptor(SlotWorld.Key, row).HandleAsync(request, default);
            return Response.Of(SlotWords.Of(answer), answer);
        });

    public static Request AcceptRange(int number, Vote vote) => OfRow(
        number, $"range of {SlotWords.Of(new AcceptRequest(SlotWorld.Slot, vote.Ballot, vote.Value))}", writes: true, 0, async row =>
        {
            var count = await new StoredAcceptor(SlotWorld.Key, row).AcceptRangeAsync(SlotWorld.Slot, [vote], default);
            return Response.Of($"takes {count}", count);
        });

    public (SlotWorld World, Response Response) ApplyTo(SlotWorld world) => apply(world);

    public override string ToString() => text;

    private static uint RoundOf(Ballot ballot) => ballot.Round % Ballot.AboveAllRounds;

    private static Request Of(string text, bool writes, Func<SlotWorld, (SlotWorld, Response)> apply, uint round = 0) =>
        All.Of(text, id => new Request(id, text, writes, round, apply));

    private static Request OfRow(int number, string text, bool writes, uint round, Func<Row, Task<Response>> use) => Of(
        $"acceptor {number}: {text}", writes,
        world =>
        {
            var row = new Row { State = world[number] };
            try
            {
                // A row in memory never waits.
                var response = use(row).GetAwaiter().GetResult();
                return (world.With(number, row.State), response);
            }
            catch (CorruptRecordException)
            {
                return (world, Response.Of(Damaged, null, Row.Damage));
            }
            catch (InvalidOperationException e)
            {
                return (world.WithFault($"Acceptor {number} stops: {e.Message}"), Response.Timeout);
            }
        },
        round);

    /// <summary>An acceptor's record of the slot. Its version is its content, so that equal states meet.</summary>
    private sealed class Row : ISlotStore
    {
        /// <summary>Null if it is damaged.</summary>
        public SlotState? State { get; set; }

        private SlotVersion Version => State == SlotState.Empty ? SlotVersion.None : new(State is null ? Damaged : SlotWords.Of(State));

        public static CorruptRecordException Damage() => new(Damaged) { Record = new(SlotWorld.Key, SlotWorld.Slot, new(Damaged)) };

        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
            new(State == SlotState.Empty ? null : new StoredSlot(State ?? throw Damage(), Version));

        public async ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
            await ReadAsync(shard, first, cancellationToken) is { } one ? [one] : [];

        public ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
        {
            if (expected != Version)
            {
                return new(SlotWrite.Conflict);
            }

            State = state;
            return new(new SlotWrite(true, Version));
        }

        public async ValueTask<int> InsertRangeAsync(
            ShardKey shard, Slot first, IReadOnlyList<SlotState> states, CancellationToken cancellationToken) =>
            (await WriteAsync(shard, first, states[0], SlotVersion.None, cancellationToken)).Written ? 1 : 0;
    }
}
