using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>
/// A proxy for a shard anywhere in the cluster. While the shard moves, because its silo was lost or is shutting down, calls are retried,
/// and fail only if that takes too long. A query is always safe to retry. <see cref="CommandSender"/> has the rules for resending a
/// command.
/// </summary>
/// <remarks>
/// It is also an <see cref="IIdRegister"/>, because the grain of shard 0 hosts the register that keeps a ledger's transaction ids unique.
/// </remarks>
internal sealed partial class GrainShard(IGrainFactory grains, ShardLocations places, ShardKey key, ShardOptions options, ILogger log)
    : IShard, IIdRegister
{
    private static readonly TimeProvider Time = ClusterPorts.SiloTime;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly ConfirmedHeight _confirmed = new();
    private readonly string _name = key.ToString();

    public ShardKey Key => key;

    /// <summary>
    /// The cached clock readings of the shards' leaders, from which a command's expiry is computed. All proxies of this silo share them.
    /// Null if this proxy always asks its own shard for the time.
    /// </summary>
    public SiloTimes? Times { get; init; }

    /// <summary>Calls shards on this silo without an Orleans message; null to send a message for every call.</summary>
    public LocalShards? Local { get; init; }

    private IShardGrain Grain => field ??= grains.GetGrain<IShardGrain>(_name);

    // Commands and queries have separate batchers, so that a query does not wait for a command's block. A race may create a second batcher,
    // which is harmless.
    private CallBatcher<ShardCall, CallOutcome> Commands => field ??= new(CallAllAsync, Time);

    private CallBatcher<ShardCall, CallOutcome> Questions => field ??= new(
        calls =>
        {
            _confirmed.Send();
            return CallAllAsync(calls);
        },
        Time);

    private CommandSender Sender => field ??= new CommandSender(this, SendAsync, options, Time) { FindBorrowed = () => Times?.Find(_name) };

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken) =>
        Sender.SubmitAsync(commands, validity, cancellationToken);

    public ValueTask<IdClaim> ClaimAsync(IdsAndHomes ids, CancellationToken cancellationToken) => ids.Homes.Length <= CallBatcher.Few
        ? GatherAsync<IdClaim>(new ClaimCall(ids), cancellationToken)
        : AskAsync(shard => shard.ClaimAsync(ids, cancellationToken), cancellationToken);

    public async ValueTask ReleaseAsync(IdRelease release) => await GatherAsync<object?>(new ReleaseCall(release), CancellationToken.None);

    public async ValueTask ConfirmAsync(CancellationToken cancellationToken) =>
        _confirmed.Raise(await AskAsync(shard => shard.ConfirmAsync(cancellationToken), cancellationToken));

    public ValueTask<T> AskAsync<T>(ShardQuery<T> question, CancellationToken cancellationToken) => question switch
    {
        ShardQuery<StepFacts> { IsSmall: true } facts => GatherAsync<T>(new FactsCall(facts), cancellationToken),
        _ => AskAsync(shard => shard.AskAsync(question, cancellationToken), cancellationToken),
    };

    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) =>
        AskAsync(shard => shard.AcceptClockAsync(cancellationToken), cancellationToken);

    public ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken) =>
        AskAsync(shard => shard.HeadAsync(cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken) =>
        AskAsync(shard => shard.LedgersAsync(cancellationToken), cancellationToken);

    public ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        AskAsync(shard => shard.FindTransactionAsync(id, consistency, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken) => ids.Count <= CallBatcher.Few
        ? GatherAsync<IReadOnlyList<TransactionId>>(new LookCall([.. ids], height), cancellationToken)
        : AskAsync(shard => shard.KnownAmongAsync(ids, height, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        AskAsync(shard => shard.AssetsAsync(accounts, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        AskAsync(shard => shard.ReadAccountsAsync(accounts, cancellationToken), cancellationToken);

    public async ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken) =>
        _confirmed.Raise(await AskAsync(shard => shard.ReachAsync(time, cancellationToken), cancellationToken));

    public ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken) =>
        AskAsync(shard => shard.SettingsAsync(cancellationToken), cancellationToken);

    public ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken) =>
        AskAsync(shard => shard.FindHoldAsync(id, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken) =>
        AskAsync(shard => shard.DecisionsAsync(participant, holds, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<int>> LastAbortsAsync(
        IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken) =>
        AskAsync(shard => shard.LastAbortsAsync(ids, cancellationToken), cancellationToken);

    public ValueTask<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken) =>
        AskAsync(shard => shard.EraseMetadataAsync(owner, cancellationToken), cancellationToken);

    private async Task<IReadOnlyList<CommandResult>?> SendAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
    {
        if (places.BeginCall(_name, out var calls) is { } refusal)
        {
            return [.. commands.Select(_ => new CommandResult.Failed(refusal))];
        }

        // The compact format for batches cannot carry formulas or extended options. A batch that has them is sent as an array of commands.
        var sent = commands is TransactionBatch batch && (batch.HasFormulas || ExtendedOptions.AreIn(batch))
            ? commands.ToArray()
            : commands;
        try
        {
            if (MayShareMessage(sent))
            {
                var call = SubmitCall.OfCaller(sent, validity);
                cancellationToken.ThrowIfCancellationRequested();

                // A call to a shard on this silo needs no message, so it does not wait to share one.
                var outcome = Local?.TryCallAll(_name, [call]) is { } local
                    ? (await calls.WaitAsync(local).WaitAsync(cancellationToken))[0]
                    : await Commands.CallAsync(call, cancellationToken);
                var submitted = outcome.As<Submitted>();
                Times?.Note(_name, submitted.Time);
                return submitted.Results;
            }

            var results = await calls.WaitAsync(Grain.SubmitAsync(sent, validity, cancellationToken));
            return results.Value;
        }
        catch (Exception e) when ((IsMoving(e) || e is UnavailableException) && !cancellationToken.IsCancellationRequested)
        {
            Times?.Forget(_name);
            return null;
        }
    }

    // Returns true if a call may share a message with other callers' calls: it must have few commands, all well-formed. A malformed command
    // may fail to serialize, which would fail all calls in the message.
    private static bool MayShareMessage(IReadOnlyList<Command> commands) =>
        commands.Count is > 0 and <= CallBatcher.Few && AreWellFormed(commands);

    private static bool AreWellFormed(IReadOnlyList<Command> commands) =>
        commands is TransactionBatch or StepBatch || commands.All(command => CommandSyntax.Problem(command) is null);

    private Task<CallOutcome[]> CallAllAsync(ShardCall[] calls) => CallAsync(_ => Local?.TryCallAll(_name, calls) ?? SendAllAsync(calls));

    private async Task<CallOutcome[]> SendAllAsync(ShardCall[] calls) => (await Grain.CallAllAsync(calls)).Value;

    private ValueTask<T> GatherAsync<T>(ShardCall call, CancellationToken cancellationToken) =>
        RetryAsync(async () => (await Questions.CallAsync(call, cancellationToken)).As<T>(), cancellationToken);

    private async ValueTask<T> AskAsync<T>(Func<IShardGrain, Task<T>> ask, CancellationToken cancellationToken)
    {
        _confirmed.Send();
        return await RetryAsync(() => CallAsync(ask), cancellationToken);
    }

    private Task<T> CallAsync<T>(Func<IShardGrain, Task<T>> call)
    {
        if (places.BeginCall(_name, out var calls) is { } refusal)
        {
            throw refusal;
        }

        return calls.WaitAsync(call(Grain));
    }

    private async ValueTask<T> RetryAsync<T>(Func<Task<T>> ask, CancellationToken cancellationToken)
    {
        var start = Time.GetTimestamp();
        while (true)
        {
            try
            {
                return await ask();
            }
            catch (Exception e) when (IsMoving(e) && !cancellationToken.IsCancellationRequested)
            {
                if (Time.GetElapsedTime(start) > options.SubmitTimeout)
                {
                    // Only the log gets Orleans' error text, because it lists internal activations and addresses.
                    LogNoAnswer(log, key, e.Message);
                    throw e is TimeoutException
                        ? new UnavailableException(UnavailableReason.Overloaded, $"Shard {key} did not answer in time.", e)
                        : new UnavailableException(UnavailableReason.Starting, $"No silo answers for shard {key} yet.", e);
                }
            }

            await Task.Delay(Pause, Time, cancellationToken);
        }
    }

    // Returns true for a failure that a retry may overcome: the shard's silo was lost, is demoted or is shutting down, or the message was
    // lost. That includes a cancellation, since Orleans cancels messages that wait too long to be sent.
    private static bool IsMoving(Exception e) =>
        e is UnavailableException { Reason: UnavailableReason.Draining } or OrleansException or TimeoutException
            or OperationCanceledException;

    /// <seealso href="docs/operate/runbooks.md#a-shard-does-not-answer"/>
    [LoggerMessage(EventId = 2106, Level = LogLevel.Warning, Message = "{Shard} did not answer: {Reason}")]
    private static partial void LogNoAnswer(ILogger log, ShardKey shard, string reason);
}
