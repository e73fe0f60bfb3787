using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Sends the steps of one request's <see cref="CrossShardTransaction"/>s. Transactions that start together share one call for each shard
/// and kind of step. Those that a response lets continue share their next calls in the same way. No step waits for another's response.
/// </summary>
/// <param name="submitOptions">Carries the id register's fencing number (term) under which the transactions' ids were reserved.</param>
internal sealed class StepSender(SubmitOptions submitOptions)
{
    private readonly Lock _lock = new();

    // Both guarded by _lock. _gatherings counts the running calls of Gather.
    private readonly List<Step> _waiting = [];
    private int _gatherings;

    /// <summary>The conditions under which the shards execute the steps.</summary>
    public SubmitOptions SubmitOptions => submitOptions;

    /// <summary>Starts a task for each item, and sends their first steps together. Completes when all tasks have.</summary>
    public Task RunTogetherAsync<T>(IEnumerable<T> items, Func<T, Task> run)
    {
        Task[] tasks = [];
        Gather(() => tasks = [.. items.Select(run)]);
        return Task.WhenAll(tasks);
    }

    /// <summary>Submits a step, and returns its result.</summary>
    public Task<CommandResult> SubmitAsync(IShard shard, Command step) => EnqueueAsync(shard, step)!;

    /// <summary>Submits the commit of a leg. It has no result, since a remote shard may respond before it has executed it.</summary>
    public Task CommitAsync(IShard participant, CommitHold commit) => EnqueueAsync(participant, commit);

    private Task<CommandResult?> EnqueueAsync(IShard shard, Command command)
    {
        // The continuation must run synchronously, so that the transaction submits its next step while the responses are delivered.
        var step = new Step(shard, command, new TaskCompletionSource<CommandResult?>());
        lock (_lock)
        {
            if (_gatherings > 0)
            {
                _waiting.Add(step);
                return step.Result.Task;
            }
        }

        _ = SendAsync([step]);
        return step.Result.Task;
    }

    // Holds back the steps that are submitted while an action runs, and then sends them.
    private void Gather(Action submit)
    {
        lock (_lock)
        {
            _gatherings++;
        }

        try
        {
            submit();
        }
        finally
        {
            // Kinds are not mixed, because the first command of a call determines whether its author is recorded (see Authorship.Of).
            foreach (var call in EndGathering().GroupBy(step => (step.Shard, step.Command.GetType())))
            {
                _ = SendAsync([.. call]);
            }
        }
    }

    private Step[] EndGathering()
    {
        lock (_lock)
        {
            _gatherings--;
            Step[] steps = [.. _waiting];
            _waiting.Clear();
            return steps;
        }
    }

    private async Task SendAsync(Step[] steps)
    {
        try
        {
            var shard = steps[0].Shard;
            var commands = Array.ConvertAll(steps, step => step.Command);
            if (commands[0] is CommitHold)
            {
                await CrossShardLedger.CommitAsync(shard, commands);
                Array.ForEach(steps, step => step.Result.SetResult(null));
                return;
            }

            var results = await shard.SubmitAsync(commands, submitOptions, CancellationToken.None);
            Gather(() =>
            {
                foreach (var (step, result) in steps.Zip(results))
                {
                    step.Result.SetResult(result);
                }
            });
        }
        catch (Exception e)
        {
            Array.ForEach(steps, step => step.Result.TrySetException(e));
        }
    }

    private readonly record struct Step(IShard Shard, Command Command, TaskCompletionSource<CommandResult?> Result);
}
