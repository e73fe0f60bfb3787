using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Gateway;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>Applies the silo's declarations with a prefix before a write over <see cref="ILedgerGrain"/>, as the gateway does.</summary>
/// <param name="services">Gives the ledgers. Orleans needs its call filters before it can build that service.</param>
internal sealed class DeclaredChartFilter(PrefixDeclarations declared, IServiceProvider services) : IIncomingGrainCallFilter
{
    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (declared.IsEmpty || context.InterfaceMethod.DeclaringType != typeof(ILedgerGrain)
            || !LedgerName.TryParse(context.TargetId.Key.ToString(), out var ledger))
        {
            return context.Invoke();
        }

        var charts = new ServiceCharts(services.GetRequiredService<ClusterLedgers>());
        var cancellationToken = context.Request.GetCancellationToken();
        return context.InterfaceMethod.Name switch
        {
            nameof(ILedgerGrain.SubmitAsync) or nameof(ILedgerGrain.SubmitBatchAsync) =>
                InvokeAfterAsync(charts.BeforeWriteAsync(ledger, declared, cancellationToken), context),
            nameof(ILedgerGrain.SetChartAsync) => InvokeAfterAsync(charts.BeforeEditAsync(ledger, declared, cancellationToken), context),
            _ => context.Invoke(),
        };
    }

    private static async Task InvokeAfterAsync(Task chart, IIncomingGrainCallContext context)
    {
        await chart;
        await context.Invoke();
    }
}
