using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Scenarios;

/// <summary>An application that keeps the commands which its gateway makes of requests.</summary>
public sealed class RecordedApplication : Application
{
    internal ConcurrentQueue<Command> Commands { get; } = [];

    internal Uri Address => new(Url);

    private protected override void Configure(IServiceCollection services)
    {
        var own = services.Last(service => service.ServiceType == typeof(ILedgerService)).ImplementationFactory!;
        services.AddSingleton<ILedgerService>(provider => new Recorder((ILedgerService)own(provider), Commands));
    }

    private sealed class Recorder(ILedgerService next, ConcurrentQueue<Command> recorded) : ForwardedLedgers(next)
    {
        public override ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
            LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken)
        {
            commands.ToList().ForEach(recorded.Enqueue);
            return base.SubmitAsync(ledger, commands, batch, cancellationToken);
        }

        public override ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken)
        {
            if (operation is CreateAndOpenLedger create)
            {
                recorded.Enqueue(create.Command);
            }

            return base.RunAsync(operation, cancellationToken);
        }
    }
}
