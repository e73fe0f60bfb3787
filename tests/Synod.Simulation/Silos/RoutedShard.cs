using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>A shard as one silo calls it: on whichever silo it takes for the leader, and again while the shard moves.</summary>
internal sealed class RoutedShard(ClusterSilo caller, ShardKey key, ShardOptions options) : IShard
{
    public ShardKey Key => key;

    private CommandSender Sender => field ??= new CommandSender(this, SendAsync, options, caller.Process.Time);

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        Sender.SubmitAsync(commands, submitOptions, cancellationToken);

    public async ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken)
    {
        var (time, start) = (caller.Process.Time, caller.Process.Time.GetTimestamp());
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return await caller.CallLeaderAsync(
                    key, leader => leader.ServeAsync(key, shard => shard.RunAsync(operation, CancellationToken.None), operation.IsUse));
            }
            catch (UnavailableException e) when (
                e.Reason == UnavailableReason.Draining && time.GetElapsedTime(start) < options.SubmitTimeout)
            {
                await caller.Process.PassAsync(TimeSpan.FromSeconds(0.5));
            }
        }
    }

    private async Task<IReadOnlyList<CommandResult>?> SendAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken)
    {
        try
        {
            return await caller.CallLeaderAsync(
                key,
                leader => leader.ServeAsync(key, shard => shard.SubmitAsync(commands, submitOptions, CancellationToken.None), isUse: true));
        }
        catch (UnavailableException)
        {
            return null;
        }
    }
}
