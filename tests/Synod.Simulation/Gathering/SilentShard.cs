using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>A shard that runs operations, but gets payments and their steps only after a silence.</summary>
/// <param name="silence">Completes when the silence ends.</param>
internal sealed class SilentShard(IShard shard, Task silence) : IShard
{
    public ShardKey Key => shard.Key;

    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        commands[0] is ChangeSetting
            ? shard.SubmitAsync(commands, submitOptions, cancellationToken)
            : SubmitLateAsync(commands, submitOptions);

    public ValueTask<T> RunAsync<T>(ShardOperation<T> operation, CancellationToken cancellationToken) =>
        shard.RunAsync(operation, cancellationToken);

    private async ValueTask<IReadOnlyList<CommandResult>> SubmitLateAsync(IReadOnlyList<Command> commands, SubmitOptions submitOptions)
    {
        await silence;
        return await shard.SubmitAsync(commands, submitOptions, CancellationToken.None);
    }
}
