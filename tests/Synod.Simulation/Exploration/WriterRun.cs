using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>One run of a <see cref="Writer"/>'s code, and its ports. Each request waits until the explorer answers it.</summary>
internal sealed class WriterRun : SynchronizationContext, IEntropy
{
    private readonly Queue<(SendOrPostCallback Work, object? State)> _ready = [];
    private readonly List<(Func<Request> Describe, bool IsOfSet, Action<Response> Complete)> _sent = [];
    private readonly byte _rank;
    private byte _draws;

    private WriterRun(byte rank, AcceptorPlan known) => (_rank, Store) = (rank, new FarStore(this, known));

    /// <summary>A clock that stands still. A timeout is a response that the explorer chooses.</summary>
    public static TimeProvider Clock { get; } = new StoppedClock();

    public StoreAcceptors Store { get; }

    /// <summary>Null until the code has ended.</summary>
    public Claim? Claim { get; private set; }

    public int SentCount => _sent.Count;

    public static WriterRun Start(byte rank, AcceptorPlan known, Func<WriterRun, Task<Claim>> work)
    {
        var run = new WriterRun(rank, known);
        run.Drain(() => _ = run.RunAsync(work));
        return run;
    }

    public SentRequest[] SentFrom(int first) =>
        [.. _sent.Skip(first).Select((one, i) => new SentRequest(one.Describe(), first + i, one.IsOfSet))];

    public void Answer(int number, Response response) => Drain(() => _sent[number].Complete(response));

    public override void Post(SendOrPostCallback d, object? state) => _ready.Enqueue((d, state));

    public void Fill(Span<byte> buffer)
    {
        buffer.Fill(++_draws);
        buffer[0] = _rank;
    }

    public ValueTask<T> SendAsync<T>(Func<Request> describe, bool isOfSet)
    {
        var done = new TaskCompletionSource<T>();
        _sent.Add((describe, isOfSet, Complete));
        return new(done.Task);

        void Complete(Response response) =>
            _ = response.Fail is { } fail ? done.TrySetException(fail()) : done.TrySetResult((T)response.Value!);
    }

    private async Task RunAsync(Func<WriterRun, Task<Claim>> work)
    {
        try
        {
            Claim = await work(this);
        }
        catch (Exception e) when (e is StoreException or NoQuorumException or UnavailableException or DeposedException)
        {
            Claim = Claim.Nothing;
        }
        catch (Exception e)
        {
            Claim = new Claim($"has thrown {e}", _ => "no caller expects that");
        }
    }

    private void Drain(Action first)
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            first();
            while (_ready.TryDequeue(out var next))
            {
                next.Work(next.State);
            }
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    private sealed class StoppedClock : TimeProvider, ITimer
    {
        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => this;

        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => default;
    }

    private sealed class FarStore(WriterRun run, AcceptorPlan known) : StoreAcceptors("1", known)
    {
        public override (string Store, string Place)? CommandArguments => null;

        protected override TimeProvider Time => Clock;

        public override ISlotStore? VotesOf(int number) => Plan.Find(number) is null ? null : new FarVotes(run, number);

        public override IAcceptor? Open(int number, ShardKey shard) => Plan.Find(number) is null ? null : new FarAcceptor(run, number);

        public override string Describe(AcceptorPlace place) => place.At;

        protected override ValueTask<AcceptorPlan> ReadPlanAsync(CancellationToken cancellationToken) =>
            run.SendAsync<AcceptorPlan>(Request.ReadPlan, isOfSet: true);

        protected override ValueTask<bool> TryWritePlanAsync(AcceptorPlan plan, CancellationToken cancellationToken) =>
            run.SendAsync<bool>(() => Request.WritePlan(plan), isOfSet: true);

        protected override string ReadPlace(string typed) => typed;

        protected override Task CreateAsync(AcceptorPlan requested, CancellationToken cancellationToken) => Task.CompletedTask;

        protected override async Task<bool> ReachRetiredAsync(
            AcceptorPlace retired, Func<ISlotStore, Task>? erase, CancellationToken cancellationToken)
        {
            await erase!(new FarVotes(run, retired.Number));
            return true;
        }
    }

    /// <summary>An acceptor's rows, for the code that reads and writes them in separate steps. Only slot 1 has any.</summary>
    private sealed class FarVotes(WriterRun run, int number, bool isOfSet = false) : ISlotStore
    {
        public ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken) =>
            slot == SlotWorld.Slot ? run.SendAsync<StoredSlot?>(() => Request.Read(number), isOfSet) : default;

        public async ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
            ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
            await ReadAsync(shard, first, cancellationToken) is { } one ? [one] : [];

        public ValueTask<SlotWrite> WriteAsync(
            ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken) =>
            run.SendAsync<SlotWrite>(() => Request.Write(number, state, expected), isOfSet);
    }

    /// <summary>A request is one step, since the conditional write of <see cref="StoredAcceptor"/> makes it atomic.</summary>
    private sealed class FarAcceptor(WriterRun run, int number) : IAcceptor
    {
        // A leader's recovery ends with a prepare in the next slot.
        public ValueTask<SlotAnswer> HandleAsync(SlotRequest request, CancellationToken cancellationToken) => request.Slot == SlotWorld.Slot
            ? run.SendAsync<SlotAnswer>(() => Request.Ask(number, request), isOfSet: true)
            : new(new Promise(request.Ballot, null));

        public ValueTask<int> AcceptRangeAsync(Slot first, IReadOnlyList<Vote> votes, CancellationToken cancellationToken) =>
            run.SendAsync<int>(() => Request.AcceptRange(number, votes.Single()), isOfSet: true);

        public async ValueTask<IReadOnlyList<SlotState>> ReadAsync(Slot first, int limit, CancellationToken cancellationToken) =>
            await new FarVotes(run, number, isOfSet: true).ReadAsync(SlotWorld.Key, first, cancellationToken) is { } one ? [one.State] : [];
    }
}
