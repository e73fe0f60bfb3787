using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>Calls a shard once, without the retries of a <see cref="RemoteShard"/>.</summary>
internal static class ShardGrainCalls
{
    public static async Task<T> RunAsync<T>(this IShardGrain shard, ShardOperation<T> operation, CancellationToken cancellationToken) =>
        new CallOutcome(await shard.CallAsync(new OperationCall<T>(operation), 0, cancellationToken)).As<OperationResult<T>>().Value;

    public static async Task<IReadOnlyList<CommandResult>> SubmitAsync(
        this IShardGrain shard, IReadOnlyList<Command> commands, SubmitOptions submitOptions, CancellationToken cancellationToken) =>
        new CallOutcome(await shard.CallAsync(SubmitCall.OfCaller(commands, submitOptions), 0, cancellationToken))
            .As<Submitted>().Results;

    /// <summary>Sends a call from a silo over its link to the shard's leader. Returns null if the call must go to the grain.</summary>
    public static Task<CallOutcome?> OverLinkAsync(InProcessSiloHandle silo, string shard, IShardCall call, ulong confirmed = 0) =>
        Task.Run(() => silo.ServiceProvider.GetRequiredService<ShardLinks>().TryCall(shard, call, confirmed)!);

    /// <summary>Sends calls like <see cref="OverLinkAsync"/> from one thread, so that they can share a message.</summary>
    public static Task<CallOutcome[]> AllOverLinkAsync(InProcessSiloHandle silo, string shard, params IShardCall[] calls)
    {
        var links = silo.ServiceProvider.GetRequiredService<ShardLinks>();
        return Task.Run(() => Task.WhenAll(calls.Select(async call => Assert.NotNull(await links.TryCall(shard, call, 0)!))));
    }

    /// <summary>The calls in a message of a link; empty for any other grain call.</summary>
    public static IEnumerable<LinkFrame> FramesIn(IGrainCallContext call) => call.InterfaceMethod.DeclaringType == typeof(ILinkGrain)
        ? LinkMessage.Decode((byte[])call.Request.GetArgument(0)!).Frames.Where(frame => frame.Kind == LinkFrameKind.Call)
        : [];

    /// <summary>Names a grain call: by its operation if it runs one in a message of its own, and otherwise by its method.</summary>
    public static string NameOf(IGrainCallContext call) =>
        call.InterfaceMethod.DeclaringType == typeof(IShardGrain) && call.Request.GetArgument(0) is IOperationCall running
            ? running.Operation.GetType().Name
            : call.InterfaceMethod.Name;
}
