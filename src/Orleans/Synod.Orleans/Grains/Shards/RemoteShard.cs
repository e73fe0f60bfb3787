using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>
/// A proxy for a shard anywhere in the cluster. While the shard moves, because its silo was lost or is shutting down, calls are retried,
/// and fail only if that takes too long. An operation is always safe to retry. <see cref="CommandSender"/> has the rules for resending a
/// command.
/// </summary>
/// <remarks>
/// It is also an <see cref="IIdRegister"/>, because the grain of shard 0 hosts the register that keeps a ledger's transaction ids unique.
/// </remarks>
internal sealed partial class RemoteShard(IGrainFactory grains, ShardLocations places, ShardKey key, ShardOptions options, ILogger log)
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

    /// <summary>Carries the small calls; null to send each call in a message of its own.</summary>
    public ShardLinks? Links { get; init; }

    private IShardGrain Grain => field ??= grains.GetGrain<IShardGrain>(_name);

    private CommandSender Sender => field ??= new CommandSender(this, SendAsync, options, Time) { FindBorrowed = () => Times?.Find(_name) };

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        OnPool.IsCurrent
            ? Sender.SubmitAsync(commands, submitOptions, cancellationToken)
            : new(SubmitOnPoolAsync(commands, submitOptions, cancellationToken));

    public async ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken)
    {
        var result = await CallWithRetriesAsync<OperationResult<T>>(new OperationCall<T>(operation), operation.IsSmall, cancellationToken);
        if (operation.ConfirmsHeight && result.Value is ulong height)
        {
            _confirmed.Raise(height);
        }

        return result.Value;
    }

    public ValueTask<IdClaim> ClaimAsync(IdsAndHomes ids, CancellationToken cancellationToken) =>
        CallWithRetriesAsync<IdClaim>(new ClaimCall(ids), isSmall: ids.Homes.Length <= LinkLimits.MaxItems, cancellationToken);

    public async ValueTask ReleaseAsync(IdRelease release) =>
        await CallWithRetriesAsync<object?>(new ReleaseCall(release), isSmall: true, CancellationToken.None);

    // A method of its own, so that a caller on the pool allocates no closure.
    private Task<IReadOnlyList<CommandResult>> SubmitOnPoolAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        OnPool.RunAsync(() => Sender.SubmitAsync(commands, submitOptions, cancellationToken).AsTask());

    private async Task<IReadOnlyList<CommandResult>?> SendAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        if (places.BeginCall(_name, out var calls) is { } refusal)
        {
            return AllFailed(commands, refusal);
        }

        var call = SubmitCall.OfCaller(commands, submitOptions);
        try
        {
            var isSmall = commands.Count is > 0 and <= LinkLimits.MaxItems;
            var submitted = ReadResponse(call, await CallOnceAsync(call, isSmall, calls, cancellationToken));
            Times?.Note(_name, submitted.Time);
            return submitted.Results;
        }
        catch (Exception e) when ((IsMoving(e) || e is UnavailableException) && !cancellationToken.IsCancellationRequested)
        {
            Times?.Forget(_name);
            return null;
        }
    }

    // If the shard's silo could not read the call, nothing was executed, so each command fails with a known outcome.
    private static Submitted ReadResponse(SubmitCall call, CallOutcome outcome)
    {
        if (outcome.Answer is not UnreadableCall unreadable)
        {
            return outcome.As<Submitted>();
        }

        // No version can read some malformed commands, such as one with an empty id, so a retry would not help.
        return FindProblem(call.Commands) is { } problem
            ? throw new ArgumentException(problem)
            : new Submitted(AllFailed(call.Commands, unreadable.ToRefusal()), Time: null);
    }

    private static CommandResult[] AllFailed(IReadOnlyList<Command> commands, UnavailableException why) =>
        [.. Enumerable.Repeat(new CommandResult.Failed(why), commands.Count)];

    private static string? FindProblem(IReadOnlyList<Command> commands)
    {
        if (commands is TransactionBatch or StepBatch)
        {
            return null;
        }

        for (var i = 0; i < commands.Count; i++)
        {
            if (CommandSyntax.Problem(commands[i]) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    private async ValueTask<CallOutcome> CallOnceAsync(IShardCall call, bool isSmall, SiloCalls calls, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (isSmall && Links?.TryCall(_name, call, _confirmed.Value) is { } linked
            && await calls.WaitAsync(linked).WaitAsync(cancellationToken) is { } outcome)
        {
            return outcome;
        }

        // Orleans itself passes on the trace of a call that has its own message.
        var sent = call is SubmitCall submit ? submit with { Trace = null, TraceState = null } : call;
        return new CallOutcome(await calls.WaitAsync(Grain.CallAsync(sent, _confirmed.Value, cancellationToken)));
    }

    private ValueTask<T> CallWithRetriesAsync<T>(IShardCall call, bool isSmall, CancellationToken cancellationToken) =>
        OnPool.IsCurrent ? RetryAsync<T>(call, isSmall, cancellationToken) : new(RetryOnPoolAsync<T>(call, isSmall, cancellationToken));

    private Task<T> RetryOnPoolAsync<T>(IShardCall call, bool isSmall, CancellationToken cancellationToken) =>
        OnPool.RunAsync(() => RetryAsync<T>(call, isSmall, cancellationToken).AsTask());

    private async ValueTask<T> RetryAsync<T>(IShardCall call, bool isSmall, CancellationToken cancellationToken)
    {
        var start = Time.GetTimestamp();
        while (true)
        {
            try
            {
                return places.BeginCall(_name, out var calls) is { } refusal
                    ? throw refusal
                    : (await CallOnceAsync(call, isSmall, calls, cancellationToken)).As<T>();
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
