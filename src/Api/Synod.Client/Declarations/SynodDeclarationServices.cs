using Microsoft.Extensions.DependencyInjection.Extensions;
using Synod.Client;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Declares the ledgers of an application.</summary>
public static class SynodDeclarationServices
{
    /// <summary>
    /// Creates a ledger and sets its chart when the host starts, before the application takes requests. Any number of instances may start
    /// at once. From then on the ledger refuses edits of the chart, unless <see cref="LedgerDeclaration.AllowsEdits"/> is set.
    /// </summary>
    /// <remarks>
    /// It works with every <see cref="ISynodClient"/>. The start waits while the service is unavailable, and logs why. It fails with an
    /// <see cref="InvalidOperationException"/> if the service refuses, as it does for a ledger with other shards or another time zone.
    /// It also fails if the chart was changed without a higher <see cref="LedgerDeclaration.Version"/>, or conflicts with an edit.
    /// A call of Synod's own client that comes earlier waits for the ledger. If only one ledger is declared by name for the client
    /// without a key, the application can inject its <see cref="LedgerClient"/>.
    /// </remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="ledger">The ledger.</param>
    /// <exception cref="ArgumentException">The ledger has no name, or a value or a rule is invalid.</exception>
    /// <exception cref="InvalidOperationException">This ledger was declared before for the same client.</exception>
    public static IServiceCollection DeclareSynodLedger(this IServiceCollection services, LedgerDeclaration ledger)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(ledger);
        if (ledger.Name == default)
        {
            throw new ArgumentException("The ledger name is missing.", nameof(ledger));
        }

        if (ProblemOf(ledger) is { } problem)
        {
            throw new ArgumentException($"The declaration of '{ledger.Name}' is invalid. {problem}", nameof(ledger));
        }

        if (KeyedClients.InstancesIn<LedgerDeclaration>(services, ledger.ClientKey).Any(declared => declared.Name == ledger.Name))
        {
            throw new InvalidOperationException($"The ledger '{ledger.Name}' is already declared. Declare each ledger once.");
        }

        if (ledger.ClientKey is null)
        {
            services.TryAddTransient(ClientOfOnlyLedger);
        }

        return LedgerDeclarations.Add(services, ledger.ClientKey, ledger);
    }

    /// <summary>
    /// Declares all ledgers whose names begin with a prefix, such as those of tenants. <c>CreateLedgerAsync</c> gives such a ledger the
    /// declared chart, and the declared shards and time zone unless the call names others. Nothing else creates one. An existing ledger
    /// gets the chart before this process first writes to it.
    /// </summary>
    /// <remarks>
    /// It covers the <see cref="ISynodClient"/> that Synod registers, and the routes of <c>MapSynodGateway</c>. A ledger that cannot get
    /// its chart has its writes refused with <see cref="ProblemCodes.LedgerConflict"/>, and the others go on. The start reads none of these
    /// ledgers. A declaration by name wins over a prefix, and a longer prefix over a shorter one.
    /// </remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="prefix">The beginning of the names, such as <c>tenant-</c>; empty for all ledgers.</param>
    /// <param name="ledgers">What each of them has. Its <see cref="LedgerDeclaration.Name"/> is not used.</param>
    /// <exception cref="ArgumentException">No name begins with the prefix, or a value or a rule is invalid.</exception>
    /// <exception cref="InvalidOperationException">This prefix was declared before for the same client.</exception>
    public static IServiceCollection DeclareSynodLedgers(this IServiceCollection services, string prefix, LedgerDeclaration ledgers)
    {
        ArgumentNullException.ThrowIfNull(services);
        LedgerPrefix.ThrowIfInvalid(prefix);
        ArgumentNullException.ThrowIfNull(ledgers);
        if (ProblemOf(ledgers with { Name = LedgerName.Parse("any") }) is { } problem)
        {
            throw new ArgumentException($"The declaration of the prefix '{prefix}' is invalid. {problem}", nameof(ledgers));
        }

        if (KeyedClients.InstancesIn<PrefixDeclaration>(services, ledgers.ClientKey).Any(declared => declared.Prefix == prefix))
        {
            throw new InvalidOperationException($"The prefix '{prefix}' is already declared. Declare each prefix once.");
        }

        return LedgerDeclarations.Add(services, ledgers.ClientKey, new PrefixDeclaration(prefix, ledgers));
    }

    // The container would give the last of several registrations, and payments would go to the wrong ledger.
    private static LedgerClient ClientOfOnlyLedger(IServiceProvider services)
    {
        var names = services.GetServices<LedgerDeclaration>().Select(ledger => ledger.Name).ToArray();
        return names is [var only]
            ? services.GetRequiredService<ISynodClient>().ForLedger(only)
            : throw new InvalidOperationException(
                $"A LedgerClient can be injected only if one ledger is declared, and this application declares {string.Join(", ", names)}. "
                + "Inject ISynodClient, and call ForLedger with the ledger's name.");
    }

    private static string? ProblemOf(LedgerDeclaration ledger) =>
        CommandSyntax.Problem(ledger.Creation)
        ?? (ledger.Version < 0 ? "The Version must be 0 or greater." : null)
        ?? ledger.EarlierCharts.Prepend(ledger.Chart ?? []).Select(ProblemOf).OfType<string>().FirstOrDefault();

    private static string? ProblemOf(IReadOnlyList<ChartRule> rules) =>
        rules.FirstOrDefault(rule => rule.Problem() is not null) is { } malformed ? $"Rule '{malformed.Accounts}': {malformed.Problem()}"
        : Chart.Create(0, rules) is null ? $"Only {Chart.CountFitting(0, rules)} of its {rules.Count} rules fit in a chart."
        : null;
}
