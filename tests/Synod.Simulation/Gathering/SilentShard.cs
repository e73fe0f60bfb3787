using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <summary>A shard that answers questions, but gets payments and their steps only after a silence.</summary>
public class SilentShard : DispatchProxy
{
    private IShard _shard = null!;
    private Task _silence = null!;

    /// <summary>A shard that is silent until a task completes.</summary>
    public static IShard Of(IShard shard, Task silence)
    {
        var proxy = Create<IShard, SilentShard>();
        (((SilentShard)proxy)._shard, ((SilentShard)proxy)._silence) = (shard, silence);
        return proxy;
    }

    /// <inheritdoc/>
    [SuppressMessage("Reliability", "CA2012", Justification = "The proxy's caller unboxes the ValueTask, and awaits it once.")]
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        args is [IReadOnlyList<Command> commands, ..] && commands[0] is not ChangeSetting
            ? SubmitAsync(commands, args[1] as Validity? ?? default)
            : targetMethod!.Invoke(_shard, BindingFlags.DoNotWrapExceptions, null, args, null);

    private async ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(IReadOnlyList<Command> commands, Validity validity)
    {
        await _silence;
        return await _shard.SubmitAsync(commands, validity, CancellationToken.None);
    }
}
