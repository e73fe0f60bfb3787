using System.Collections.Concurrent;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>A shard whose commands and operations a test can intercept.</summary>
internal sealed class InterceptedShard(IShard inner) : IShard
{
    /// <summary>Called before a command is handed in. If it throws, the command is lost and its outcome unknown.</summary>
    public Func<Command, Task> Before { get; set; } = _ => Task.CompletedTask;

    /// <summary>Called after a command was carried out, or was not.</summary>
    public Action<Command> After { get; set; } = _ => { };

    /// <summary>If set, a call executes only its first command, and the others fail for this reason.</summary>
    public UnavailableReason? AfterFirst { get; set; }

    /// <summary>The commands whose first answer is lost, so that they are sent again.</summary>
    public Func<Command, bool> IsResent { get; set; } = _ => false;

    /// <summary>True to return no results for riders, as a remote shard does.</summary>
    public bool IsSilentOnRiders { get; set; }

    /// <summary>While true, <see cref="FindKnownIds"/> fails.</summary>
    public bool IsUnavailable { get; set; }

    /// <summary>Called before <see cref="FindDecisions"/>.</summary>
    public Func<Task> BeforeDecisions { get; set; } = () => Task.CompletedTask;

    /// <summary>Called before the shard confirms its leadership.</summary>
    public Func<Task> BeforeConfirmation { get; set; } = () => Task.CompletedTask;

    /// <summary>Called before several accounts are read.</summary>
    public Func<Task> BeforeAccounts { get; set; } = () => Task.CompletedTask;

    /// <summary>Called before any operation that has no hook of its own.</summary>
    public Func<object, Task> BeforeOperation { get; set; } = _ => Task.CompletedTask;

    /// <summary>Replaces the result of such an operation.</summary>
    public Func<object?, object?> Altered { get; set; } = answer => answer;

    /// <summary>True for an entry that this process has not seen yet.</summary>
    public Func<ulong, bool> Lacks { get; set; } = _ => false;

    /// <summary>How often it was asked to make sure that it has seen everything.</summary>
    public int Confirmations { get; private set; }

    /// <summary>How many calls have brought commands, or asked for decisions.</summary>
    public int Calls { get; private set; }

    /// <summary>The number of legs in each <see cref="FindDecisions"/>.</summary>
    public ConcurrentQueue<int> DecisionRequests { get; } = [];

    /// <summary>The number of commands in each call that has handed some in.</summary>
    public ConcurrentQueue<int> Submissions { get; } = [];

    public ShardKey Key => inner.Key;

    public async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        Calls++;
        Submissions.Enqueue(commands.Count);
        try
        {
            foreach (var command in commands)
            {
                await Before(command);
            }
        }
        catch (OutcomeUnknownException e)
        {
            return [.. commands.Select(_ => new CommandResult.Failed(e))];
        }

        if (AfterFirst is { } reason && !submitOptions.IsRider)
        {
            var first = await inner.SubmitAsync([commands[0]], submitOptions, cancellationToken);
            return [.. first, .. commands.Skip(1).Select(_ => new CommandResult.Failed(new UnavailableException(reason, "Not now.")))];
        }

        if (commands.Any(IsResent))
        {
            await inner.SubmitAsync(commands, submitOptions, cancellationToken);
        }

        var results = await inner.SubmitAsync(commands, submitOptions, cancellationToken);
        foreach (var command in commands)
        {
            After(command);
        }

        return IsSilentOnRiders && submitOptions.IsRider ? [] : results;
    }

    public ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken)
    {
        switch (operation as ShardOperation)
        {
            case FindDecisions decisions:
                Calls++;
                DecisionRequests.Enqueue(decisions.Holds.Count);
                return RunAfterAsync(BeforeDecisions, operation, cancellationToken);
            case ConfirmLeadership:
                Confirmations++;
                return RunAfterAsync(BeforeConfirmation, operation, cancellationToken);
            case ReadAccountVersions:
                return RunAfterAsync(BeforeAccounts, operation, cancellationToken);
            case FindKnownIds when IsUnavailable:
                throw new UnavailableException(UnavailableReason.Starting, "It has just gone.");

            // A router makes these lookups on the way of nearly every request, so the general hooks leave them alone.
            case FindKnownIds or FindAssets or FindLastAborts or FindHold or FindShardTransaction or ListSettings or ReadHead or ReachTime:
                return inner.RunAsync(operation, cancellationToken);
            default:
                return InterceptAsync(operation, cancellationToken);
        }
    }

    private async ValueTask<T> RunAfterAsync<T>(Func<Task> before, ShardOperation<T> operation, CancellationToken cancellationToken)
    {
        await before();
        return await inner.RunAsync(operation, cancellationToken);
    }

    private async ValueTask<T> InterceptAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken)
    {
        await BeforeOperation(operation);
        if (operation is FindEntryReceipt { Position: var position } && Lacks(position))
        {
            return default!;
        }

        object? answer = await inner.RunAsync(operation, cancellationToken);
        return (T)Altered(answer is OpenLegs legs ? legs with { Holds = [.. legs.Holds.Where(hold => !Lacks(hold.Position))] } : answer)!;
    }
}
