using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>Calls a shard's grain directly: once, and in a message of its own.</summary>
internal static class ShardGrainCalls
{
    public static async Task<T> RunAsync<T>(this IShardGrain shard, ShardOperation<T> operation, CancellationToken cancellationToken) =>
        new CallOutcome(await shard.CallAsync(new OperationCall<T>(operation), 0, cancellationToken)).As<OperationResult<T>>().Value;

    public static async Task<IReadOnlyList<CommandResult>> SubmitAsync(
        this IShardGrain shard, IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        new CallOutcome(await shard.CallAsync(SubmitCall.OfCaller(commands, submitOptions), 0, cancellationToken))
            .As<Submitted>().Results;

    /// <summary>Names a grain call: by its operation if it runs one in a message of its own, and otherwise by its method.</summary>
    public static string NameOf(IGrainCallContext call) =>
        call.InterfaceMethod.DeclaringType == typeof(IShardGrain) && call.Request.GetArgument(0) is IOperationCall running
            ? running.Operation.GetType().Name
            : call.InterfaceMethod.Name;
}
