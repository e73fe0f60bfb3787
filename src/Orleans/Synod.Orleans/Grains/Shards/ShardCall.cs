using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Synod.Grains;

/// <summary>One caller's call to a shard. <see cref="CallBatcher"/> sends many of them in one message.</summary>
[GenerateSerializer, Immutable, Alias("synod.ShardCall")]
internal abstract record ShardCall
{
    /// <summary>Runs the call on the shard's grain, and returns its result or its exception.</summary>
    public async Task<CallOutcome> MakeAsync(ShardGrain shard)
    {
        try
        {
            return new CallOutcome(await AnswerAsync(shard), null);
        }
        catch (Exception e)
        {
            return new CallOutcome(null, e);
        }
    }

    protected abstract Task<object?> AnswerAsync(ShardGrain shard);
}

/// <summary>The answer to a <see cref="ShardCall"/>, or its exception.</summary>
[GenerateSerializer, Immutable, Alias("synod.CallOutcome")]
internal readonly record struct CallOutcome(object? Answer, Exception? Failure)
{
    public T As<T>()
    {
        if (Failure is not null)
        {
            ExceptionDispatchInfo.Throw(Failure);
        }

        return (T)Answer!;
    }
}

/// <summary>
/// A call that submits commands. It carries its caller's author and trace context, since it shares a message with other callers.
/// </summary>
[GenerateSerializer, Immutable, Alias("synod.SubmitCall")]
internal sealed record SubmitCall(IReadOnlyList<Command> Commands, Validity Validity, string? Author, string? Trace, string? TraceState)
    : ShardCall
{
    public static SubmitCall OfCaller(IReadOnlyList<Command> commands, Validity validity) => new(
        commands, validity, Authorship.Current == AuthorId.None ? null : Authorship.Current.ToString(), Activity.Current?.Id,
        Activity.Current?.TraceStateString);

    protected override async Task<object?> AnswerAsync(ShardGrain shard)
    {
        Authorship.Current = AuthorId.TryParse(Author, out var author) ? author : AuthorId.None;
        using var activity = ShardTracing.StartSubmission(Trace, TraceState);
        return new Submitted((await shard.SubmitAsync(Commands, Validity, CancellationToken.None)).Value, shard.ReadTime());
    }
}

/// <summary>
/// The response to a <see cref="SubmitCall"/>. The results need this wrapper, because Orleans serializes an arbitrary list type only in a
/// member that is declared as a list.
/// </summary>
[GenerateSerializer, Immutable, Alias("synod.Submitted")]
internal sealed record Submitted(IReadOnlyList<CommandResult> Results, LeaderTime? Time);

[GenerateSerializer, Immutable, Alias("synod.ClaimCall")]
internal sealed record ClaimCall(IdsAndHomes Ids) : ShardCall
{
    protected override async Task<object?> AnswerAsync(ShardGrain shard) => await shard.ClaimAsync(Ids, CancellationToken.None);
}

[GenerateSerializer, Immutable, Alias("synod.ReleaseCall")]
internal sealed record ReleaseCall(IdRelease Release) : ShardCall
{
    protected override async Task<object?> AnswerAsync(ShardGrain shard)
    {
        await shard.ReleaseAsync(Release);
        return null;
    }
}

[GenerateSerializer, Immutable, Alias("synod.LookCall")]
internal sealed record LookCall(TransactionId[] Ids, ulong Height) : ShardCall
{
    protected override async Task<object?> AnswerAsync(ShardGrain shard) =>
        (await shard.KnownAmongAsync(Ids, Height, CancellationToken.None)).ToArray();
}

[GenerateSerializer, Immutable, Alias("synod.FactsCall")]
internal sealed record FactsCall(ShardQuery<StepFacts> Question) : ShardCall
{
    protected override async Task<object?> AnswerAsync(ShardGrain shard) => await shard.AskAsync(Question, CancellationToken.None);
}
