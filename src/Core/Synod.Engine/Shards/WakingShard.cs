using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Wraps a local shard that may fall asleep. A call first wakes the shard if it is asleep, and is counted so that the shard stays awake
/// until the call ends.
/// </summary>
/// <param name="first">The shard as it was opened.</param>
/// <param name="wakeAsync">Opens the shard again after it has fallen asleep.</param>
/// <param name="timeout">How long a call waits for the shard to recover.</param>
/// <param name="time">The clock for the timeout.</param>
internal sealed class WakingShard(Shard first, Func<CancellationToken, Task<Shard>> wakeAsync, TimeSpan timeout, TimeProvider time) : IShard
{
    private volatile Shard _shard = first;

    public ShardKey Key => _shard.Key;

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.SubmitAsync(commands, submitOptions, cancellationToken), cancellationToken);

    public ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) =>
        CallAsync(shard => shard.RunAsync(operation, cancellationToken), cancellationToken, operation.IsUse);

    private async ValueTask<T> CallAsync<T>(Func<Shard, ValueTask<T>> call, CancellationToken cancellationToken, bool isUse = true)
    {
        var shard = _shard;
        while (!shard.Sleep!.TryBeginCall())
        {
            shard = await wakeAsync(cancellationToken);
            _shard = shard;
        }

        try
        {
            // Wait for the shard to recover, unless its acceptors are failing, such as on a full disk. The call is then refused at once.
            if (!shard.IsRecovered && shard.Unavailable?.Reason != UnavailableReason.NoQuorum)
            {
                await AwaitRecoveryAsync(shard, cancellationToken);
            }

            return await call(shard);
        }
        finally
        {
            shard.Sleep.EndCall(isUse);
        }
    }

    private async Task AwaitRecoveryAsync(Shard shard, CancellationToken cancellationToken)
    {
        try
        {
            await shard.Started.WaitAsync(timeout, time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or UnavailableException)
        {
            // Go on with the call, which fails with the shard's own reason for being unavailable.
        }
    }
}
