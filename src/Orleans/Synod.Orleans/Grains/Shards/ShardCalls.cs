using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Synod.Grains;

/// <summary>One caller's call to a shard. <see cref="ShardCallCodec"/> serializes it.</summary>
internal interface IShardCall
{
    /// <summary>Executes the call, and returns its response. Call it only on the thread pool (<see cref="OnPool"/>).</summary>
    /// <param name="confirmed">The caller's <see cref="ConfirmedHeight"/>.</param>
    Task<object?> ExecuteAsync(ShardEndpoint shard, ulong confirmed, CancellationToken cancellationToken);
}

/// <summary>The response to an <see cref="IShardCall"/>, or its exception.</summary>
[GenerateSerializer, Immutable, Alias("synod.CallOutcome")]
internal readonly record struct CallOutcome(object? Answer, Exception? Failure = null)
{
    /// <summary>Returns the response, or throws the call's exception.</summary>
    /// <exception cref="UnavailableException">The shard's silo could not read the call.</exception>
    public T As<T>()
    {
        if (Failure is not null)
        {
            ExceptionDispatchInfo.Throw(Failure);
        }

        return Answer is UnreadableCall unreadable ? throw unreadable.ToRefusal() : (T)Answer!;
    }
}

/// <summary>
/// A call that submits commands. It carries its caller's author and trace context, since it may share a message with other callers.
/// </summary>
[Alias("synod.SubmitCall")]
internal sealed record SubmitCall(
    IReadOnlyList<Command> Commands, SubmitOptions SubmitOptions, string? Author, string? Trace, string? TraceState)
    : IShardCall
{
    public static SubmitCall OfCaller(IReadOnlyList<Command> commands, SubmitOptions submitOptions)
    {
        // The bytes of a batch in columns cannot carry formulas or extended options, so a batch that has them is sent as single commands.
        var sent = commands is TransactionBatch batch && (batch.HasFormulas || ExtendedOptions.AreIn(batch))
            ? commands.ToArray()
            : commands;
        var author = Authorship.Current == AuthorId.None ? null : Authorship.Current.ToString();

        // A trace that is not sampled gets no spans at the leader, so it is not worth its bytes.
        var trace = Activity.Current is { Recorded: true } current ? current : null;
        return new SubmitCall(sent, submitOptions, author, trace?.Id, trace?.TraceStateString);
    }

    public async Task<object?> ExecuteAsync(ShardEndpoint shard, ulong confirmed, CancellationToken cancellationToken)
    {
        var author = AuthorId.TryParse(Author, out var sent) ? sent : AuthorId.None;
        if (author != Authorship.Current)
        {
            // Each assignment copies the execution context.
            Authorship.Current = author;
        }

        using var activity = ShardTracing.StartSubmission(Trace, TraceState);
        return new Submitted(await shard.SubmitAsync(Commands, SubmitOptions, cancellationToken), shard.ReadTime());
    }
}

/// <summary>The response to a <see cref="SubmitCall"/>, with a reading of the shard's clock.</summary>
[GenerateSerializer, Immutable, Alias("synod.Submitted")]
internal sealed record Submitted(IReadOnlyList<CommandResult> Results, LeaderTime? Time);

/// <summary>A call that runs an operation, whatever the type of its result.</summary>
internal interface IOperationCall : IShardCall
{
    ShardOperation Operation { get; }
}

/// <summary>A call that runs an operation. Its response is an <see cref="OperationResult{T}"/>.</summary>
internal sealed class OperationCall<T>(ShardOperation<T> operation) : IOperationCall
{
    public ShardOperation Operation => operation;

    public async Task<object?> ExecuteAsync(ShardEndpoint shard, ulong confirmed, CancellationToken cancellationToken) =>
        new OperationResult<T>(await shard.RunAsync(operation, confirmed, cancellationToken));
}

/// <summary>
/// The result of an operation. It needs this wrapper, because Orleans serializes an arbitrary list type only in a member that is declared
/// as a list.
/// </summary>
[GenerateSerializer, Immutable, Alias("synod.OperationResult`1")]
internal sealed record OperationResult<T>(T Value);

/// <summary>Reserves transaction ids in the register that keeps them unique across a ledger's shards. Only shard 0 hosts it.</summary>
[GenerateSerializer, Immutable, Alias("synod.ClaimCall")]
internal sealed record ClaimCall(IdsAndHomes Ids) : IShardCall
{
    public async Task<object?> ExecuteAsync(ShardEndpoint shard, ulong confirmed, CancellationToken cancellationToken) =>
        await shard.ClaimAsync(Ids, confirmed, cancellationToken);
}

/// <summary>Ends a reservation that a <see cref="ClaimCall"/> has made.</summary>
[GenerateSerializer, Immutable, Alias("synod.ReleaseCall")]
internal sealed record ReleaseCall(IdRelease Release) : IShardCall
{
    public async Task<object?> ExecuteAsync(ShardEndpoint shard, ulong confirmed, CancellationToken cancellationToken)
    {
        await shard.ReleaseAsync(Release);
        return null;
    }
}

/// <summary>
/// Takes the place of a call that the receiving silo could not read completely. It is returned as the response, since a sender takes an
/// exception for a lost response, after which the outcome of a command is unknown.
/// </summary>
/// <param name="Reason">The part of the call that the silo does not know, as a sentence.</param>
[GenerateSerializer, Immutable, Alias("synod.UnreadableCall")]
internal sealed record UnreadableCall(string Reason) : IShardCall
{
    public Task<object?> ExecuteAsync(ShardEndpoint shard, ulong confirmed, CancellationToken cancellationToken) =>
        Task.FromResult<object?>(this);

    public UnavailableException ToRefusal() => new(
        UnavailableReason.Starting,
        $"A silo of an older version does not support this request. {Reason} Try again when all silos are upgraded.");
}
