using System.Collections.Concurrent;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>A shard whose commands a test can intercept.</summary>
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

    /// <summary>While true, <see cref="KnownAmongAsync"/> fails.</summary>
    public bool IsUnavailable { get; set; }

    /// <summary>Called before a question about holds is asked.</summary>
    public Func<Task> BeforeDecisions { get; set; } = () => Task.CompletedTask;

    /// <summary>Called before the shard confirms its leadership.</summary>
    public Func<Task> BeforeConfirmation { get; set; } = () => Task.CompletedTask;

    /// <summary>Called before several accounts are read.</summary>
    public Func<Task> BeforeAccounts { get; set; } = () => Task.CompletedTask;

    /// <summary>Called before a question is asked.</summary>
    public Func<object, Task> BeforeQuestion { get; set; } = _ => Task.CompletedTask;

    /// <summary>Replaces the answer to a question.</summary>
    public Func<object?, object?> Altered { get; set; } = answer => answer;

    /// <summary>True for an entry that this process has not seen yet.</summary>
    public Func<ulong, bool> Lacks { get; set; } = _ => false;

    /// <summary>How often it was asked to make sure that it has seen everything.</summary>
    public int Confirmations { get; private set; }

    /// <summary>How many calls have brought commands, or asked for decisions.</summary>
    public int Calls { get; private set; }

    /// <summary>The number of legs in each question about holds.</summary>
    public ConcurrentQueue<int> DecisionRequests { get; } = [];

    /// <summary>The number of commands in each call that has handed some in.</summary>
    public ConcurrentQueue<int> Submissions { get; } = [];

    public ShardKey Key => inner.Key;

    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken) => inner.AcceptClockAsync(cancellationToken);

    public async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, Validity validity, CancellationToken cancellationToken)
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

        if (AfterFirst is { } reason && !validity.IsRider)
        {
            var first = await inner.SubmitAsync([commands[0]], validity, cancellationToken);
            return [.. first, .. commands.Skip(1).Select(_ => new CommandResult.Failed(new UnavailableException(reason, "Not now.")))];
        }

        if (commands.Any(IsResent))
        {
            await inner.SubmitAsync(commands, validity, cancellationToken);
        }

        var results = await inner.SubmitAsync(commands, validity, cancellationToken);
        foreach (var command in commands)
        {
            After(command);
        }

        return IsSilentOnRiders && validity.IsRider ? [] : results;
    }

    public async ValueTask<IReadOnlyList<HoldDecision>> DecisionsAsync(
        int participant, IReadOnlyList<Hold> holds, CancellationToken cancellationToken)
    {
        Calls++;
        DecisionRequests.Enqueue(holds.Count);
        await BeforeDecisions();
        return await inner.DecisionsAsync(participant, holds, cancellationToken);
    }

    public async ValueTask ConfirmAsync(CancellationToken cancellationToken)
    {
        Confirmations++;
        await BeforeConfirmation();
        await inner.ConfirmAsync(cancellationToken);
    }

    public async ValueTask<T> AskAsync<T>(ShardQuery<T> question, CancellationToken cancellationToken)
    {
        await BeforeQuestion(question);
        if (question is FindEntryReceipt { Position: var position } && Lacks(position))
        {
            return default!;
        }

        object? answer = await inner.AskAsync(question, cancellationToken);
        return (T)Altered(answer is OpenLegs legs ? legs with { Holds = [.. legs.Holds.Where(hold => !Lacks(hold.Position))] } : answer)!;
    }

    public ValueTask<ShardHead> HeadAsync(CancellationToken cancellationToken) => inner.HeadAsync(cancellationToken);

    public ValueTask<IReadOnlyList<LedgerInfo>> LedgersAsync(CancellationToken cancellationToken) =>
        inner.LedgersAsync(cancellationToken);

    public ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken) => inner.ReachAsync(time, cancellationToken);

    public ValueTask<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken) =>
        inner.FindTransactionAsync(id, consistency, cancellationToken);

    public ValueTask<IReadOnlyList<TransactionId>> KnownAmongAsync(
        IReadOnlyList<TransactionId> ids, ulong height, CancellationToken cancellationToken) => IsUnavailable
            ? throw new UnavailableException(UnavailableReason.Starting, "It has just gone.")
            : inner.KnownAmongAsync(ids, height, cancellationToken);

    public ValueTask<IReadOnlyList<Asset?>> AssetsAsync(IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken) =>
        inner.AssetsAsync(accounts, cancellationToken);

    public async ValueTask<IReadOnlyList<AccountVersion>> ReadAccountsAsync(
        IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken)
    {
        await BeforeAccounts();
        return await inner.ReadAccountsAsync(accounts, cancellationToken);
    }

    public ValueTask<IReadOnlyList<Setting>> SettingsAsync(CancellationToken cancellationToken) => inner.SettingsAsync(cancellationToken);

    public ValueTask<Hold?> FindHoldAsync(TransactionId id, CancellationToken cancellationToken) =>
        inner.FindHoldAsync(id, cancellationToken);

    public ValueTask<IReadOnlyList<int>> LastAbortsAsync(
        IReadOnlyList<TransactionId> ids, CancellationToken cancellationToken) =>
        inner.LastAbortsAsync(ids, cancellationToken);

    public ValueTask<MetadataErasure?> EraseMetadataAsync(MetadataOwner owner, CancellationToken cancellationToken) =>
        inner.EraseMetadataAsync(owner, cancellationToken);
}
