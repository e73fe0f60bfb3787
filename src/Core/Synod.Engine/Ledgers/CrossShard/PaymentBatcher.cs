using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Combines concurrent single payments to a ledger with several shards into groups, which run as batches and so share their messages to the
/// shards (docs/internals/cross-shard.md, "Gathered payments"). While few payments are in progress, each runs alone.
/// </summary>
/// <param name="shards">The ledger's shards, in the order of their numbers.</param>
/// <param name="runAlone">Executes a payment that is in no group.</param>
/// <param name="runGroup">
/// Starts a group, and completes when the next group should start. If it throws, every caller in the group gets the exception.
/// </param>
/// <param name="maxAlone">See <see cref="ShardOptions.MaxLonePayments"/>.</param>
internal sealed class PaymentBatcher(
    IReadOnlyList<IShard> shards, Func<IReadOnlyList<Command>, CancellationToken, ValueTask<IReadOnlyList<CommandResult>>> runAlone,
    Func<WaitingPayment[], Task> runGroup, int maxAlone)
{
    /// <summary>The maximum number of payments in a group. A full group starts at once, so at most this many wait.</summary>
    public const int MaxPayments = 64;

    // A payment with more transfers than this runs alone. It would gain little from a group, and would slow the group.
    private const int MaxTransfers = 16;
    private const int MaxBytes = 4 << 10;

    /// <summary>How long a group waits for the claim of its ids. After this time, each of its payments runs alone.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();

    // The dictionary and its lanes are guarded by _lock. Only authors with a payment in progress have a lane.
    private readonly Dictionary<AuthorId, Lane> _lanes = [];

    /// <summary>
    /// Executes commands. They join a group if they are a single small transaction that posts immediately, and enough other payments of the
    /// same author are in progress.
    /// </summary>
    /// <remarks>A group belongs to no trace, so a payment whose trace is recorded runs alone.</remarks>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, CancellationToken cancellationToken) =>
        ShardTracing.Caller is not { Recorded: true } && AsSmallPosting(commands) is { } posting
            ? SubmitAsync(commands, new WaitingPayment(posting), cancellationToken)
            : runAlone(commands, cancellationToken);

    private static TransactionBatch? AsSmallPosting(IReadOnlyList<Command> commands) => commands switch
    {
        { Count: not 1 } => null,
        TransactionBatch columns => columns.ArePostings && IsSmall(columns) ? columns : null,
        [SubmitTransaction { Pending: null, PastOverdraft: false, Formulas: null } one]
            when CommandSyntax.Problem(one) is null && !ExtendedOptions.AreIn(commands) && IsSmall(commands) =>
            BulkTransactions.ToBatch([one]),
        _ => null,
    };

    private static bool IsSmall(IReadOnlyList<Command> one) =>
        Footprint.TransfersOf(one, 0) <= MaxTransfers && Footprint.Of(one, 0) <= MaxBytes;

    private async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, WaitingPayment payment, CancellationToken cancellationToken)
    {
        using var cancelling = cancellationToken.Register(() => payment.Result.TrySetCanceled(cancellationToken));
        var (lane, isGathered) = Enter(Authorship.Current, payment);
        try
        {
            if (!isGathered || await payment.Result.Task is not { } result)
            {
                return await runAlone(commands, cancellationToken);
            }

            if (result is CommandResult.Done { Transaction: null } done)
            {
                result = done with { Transaction = FreshTransaction.Find(done) ?? await TryReadAsync(payment.Id, done, cancellationToken) };
            }

            return new[] { result };
        }
        finally
        {
            Leave(lane);
        }
    }

    // Looks up a payment's transaction if its result does not carry it, since the caller of a single payment expects it in the result. In a
    // group, the coordinator shard omits the transaction for an idempotent retry.
    private async Task<TransactionView?> TryReadAsync(TransactionId id, CommandResult.Done done, CancellationToken cancellationToken)
    {
        try
        {
            var view = await shards[done.Place.Shard].RunAsync(new FindShardTransaction(id, ReadConsistency.Local), cancellationToken);
            return view?.Seen.Height >= done.Place.Height ? view : null;
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException)
        {
            // The payment is done even if it cannot be read now.
            return null;
        }
    }

    private (Lane Lane, bool IsGathered) Enter(AuthorId author, WaitingPayment payment)
    {
        lock (_lock)
        {
            if (!_lanes.TryGetValue(author, out var lane))
            {
                _lanes.Add(author, lane = new Lane(author));
            }

            // Hysteresis: the count of payments in progress dips whenever a group is answered, so grouping stops at half the count at which
            // it starts.
            var limit = lane.IsRunning ? maxAlone / 2 : maxAlone;
            if (++lane.InProgress <= limit || lane.Waiting.Exists(other => other.Id == payment.Id))
            {
                return (lane, false);
            }

            lane.Waiting.Add(payment);
            if (!lane.IsRunning || lane.Waiting.Count == MaxPayments)
            {
                // A group must not inherit one caller's trace or request context. Both methods yield first, so nothing runs under the lock.
                using var flow = ExecutionContext.SuppressFlow();
                _ = lane.IsRunning ? RunFullAsync(author, lane.Take()) : RunInTurnAsync(lane);
                lane.IsRunning = true;
            }

            return (lane, true);
        }
    }

    private void Leave(Lane lane)
    {
        lock (_lock)
        {
            if (--lane.InProgress == 0)
            {
                _lanes.Remove(lane.Author);
            }
        }
    }

    private async Task RunInTurnAsync(Lane lane)
    {
        while (true)
        {
            // Yield once, so that callers that are about to submit a payment can still join this group.
            await Task.Yield();
            WaitingPayment[] group;
            lock (_lock)
            {
                group = lane.Take();
                if (group is [])
                {
                    lane.IsRunning = false;
                    return;
                }
            }

            await RunAsync(lane.Author, group);
        }
    }

    private async Task RunFullAsync(AuthorId author, WaitingPayment[] group)
    {
        await Task.Yield();
        await RunAsync(author, group);
    }

    private async Task RunAsync(AuthorId author, WaitingPayment[] group)
    {
        Authorship.Current = author;
        try
        {
            if (Array.FindAll(group, payment => !payment.Result.Task.IsCanceled) is [_, ..] wanted)
            {
                await runGroup(wanted);
            }
        }
        catch (Exception e)
        {
            Array.ForEach(group, payment => payment.Result.TrySetException(e));
        }
    }

    /// <summary>
    /// The payments in progress of one author. A group never mixes authors, because a shard records one author for all commands of a call.
    /// </summary>
    private sealed class Lane(AuthorId author)
    {
        public AuthorId Author => author;

        public List<WaitingPayment> Waiting { get; } = [];

        public int InProgress { get; set; }

        public bool IsRunning { get; set; }

        public WaitingPayment[] Take()
        {
            var taken = Waiting.ToArray();
            Waiting.Clear();
            return taken;
        }
    }
}

/// <summary>A payment that waits to run in a group, and the result that its caller awaits.</summary>
/// <param name="posting">A batch of this one payment.</param>
internal sealed class WaitingPayment(TransactionBatch posting)
{
    public TransactionBatch Posting => posting;

    public TransactionId Id => posting.IdOf(0);

    /// <summary>
    /// Completes with the payment's result, or with null if the payment had no effect and must run again outside the group.
    /// </summary>
    public TaskCompletionSource<CommandResult?> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
