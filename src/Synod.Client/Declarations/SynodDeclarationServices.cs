using Synod.Client;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Declares the ledgers of an application.</summary>
public static class SynodDeclarationServices
{
    /// <summary>
    /// Creates a ledger and sets its chart when the host starts, before the application takes requests. Any number of instances may start
    /// at once. A chart that differs from the declared ones stays, and the log warns of it.
    /// </summary>
    /// <remarks>
    /// It works with every <see cref="ISynodClient"/>. The start waits while the service is unavailable, and logs why. It fails with an
    /// <see cref="InvalidOperationException"/> if the service refuses, as it does for a ledger with other shards or another time zone.
    /// </remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="ledger">The ledger.</param>
    /// <exception cref="ArgumentException">The ledger has no name, or a value or a rule is invalid.</exception>
    /// <exception cref="InvalidOperationException">This ledger was declared before.</exception>
    public static IServiceCollection DeclareSynodLedger(this IServiceCollection services, LedgerDeclaration ledger)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(ledger);
        if (ledger.Name == default)
        {
            throw new ArgumentException("The ledger name is missing.", nameof(ledger));
        }

        var charts = ledger.EarlierCharts.Prepend(ledger.Chart ?? []);
        if (charts.Select(ProblemOf).Prepend(CommandSyntax.Problem(ledger.Creation)).OfType<string>().FirstOrDefault() is { } problem)
        {
            throw new ArgumentException($"The declaration of '{ledger.Name}' is invalid. {problem}", nameof(ledger));
        }

        if (services.Any(service => service.ServiceType == typeof(LedgerDeclaration)
            && (service.ImplementationInstance as LedgerDeclaration)?.Name == ledger.Name))
        {
            throw new InvalidOperationException($"The ledger '{ledger.Name}' is already declared. Declare each ledger once.");
        }

        LedgerDeclarations.AddTo(services);
        return services.AddSingleton(ledger);
    }

    private static string? ProblemOf(IReadOnlyList<ChartRule> rules) =>
        rules.FirstOrDefault(rule => rule.Problem() is not null) is { } malformed ? $"Rule '{malformed.Accounts}': {malformed.Problem()}"
        : Chart.Create(0, rules) is null ? $"Only {Chart.CountFitting(0, rules)} of its {rules.Count} rules fit in a chart."
        : null;
}
