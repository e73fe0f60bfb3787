using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>
/// The pipeline that requests take to the ledger. It has a container of its own: a host that uses MediatR too keeps its own mediator and
/// lifetimes, and its handlers and behaviours never see a request to the ledger.
/// </summary>
internal sealed class GatewayMediator : IDisposable
{
    private readonly ServiceProvider _own;

    public GatewayMediator(ILedgerService ledgers, MemoryBudget memory, ILoggerFactory logs)
    {
        _own = BuildContainer(new OperationRunner(ledgers, memory), logs);
        Mediator = _own.GetRequiredService<IMediator>();
    }

    public IMediator Mediator { get; }

    /// <summary>The mediator and its behaviours have no state, so they serve all requests, and a request needs no scope.</summary>
    public static ServiceProvider BuildContainer(OperationRunner runner, ILoggerFactory logs) => new ServiceCollection()
        .AddSingleton(runner)
        .AddSingleton(logs.CreateLogger<GatewayRequest>())

        // The application may bring MediatR 13 or later, whose mediator needs this factory.
        .AddSingleton(logs)
        .AddMediatR(mediator =>
        {
            mediator.Lifetime = ServiceLifetime.Singleton;
            mediator.RegisterServicesFromAssemblyContaining<GatewayRequest>();
            mediator.AddOpenBehavior(typeof(ReportingBehavior<,>), ServiceLifetime.Singleton);
            mediator.AddOpenBehavior(typeof(ValidationBehavior<,>), ServiceLifetime.Singleton);
        })

        // The scan leaves out generic handlers.
        .AddSingleton(typeof(IRequestHandler<,>), typeof(RunHandler<,>))
        .BuildServiceProvider();

    public void Dispose() => _own.Dispose();
}
