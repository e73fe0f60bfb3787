using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Client;

/// <summary>Holds up the host's start until the declared ledgers exist. A host with ledgers of its own replaces the default.</summary>
internal delegate Task AwaitDeclarations(CancellationToken cancellationToken);

/// <summary>Creates the declared ledgers and sets their charts. Each step is idempotent or conditional, so hosts need no lock.</summary>
internal sealed partial class LedgerDeclarations(IEnumerable<LedgerDeclaration> ledgers, ILogger<LedgerDeclarations> log)
{
    private static readonly ServiceDescriptor StartStep = ServiceDescriptor.Singleton<IHostedService, Start>();
    private static readonly RetryPolicy Waits = new() { FirstDelay = TimeSpan.FromSeconds(1) };

    public static void AddTo(IServiceCollection services)
    {
        services.AddLogging().TryAddSingleton<LedgerDeclarations>();
        services.TryAddSingleton(ThroughClientOf);
        services.TryAddEnumerable(StartStep);
    }

    /// <summary>Hosted services start in the order of their registration. This moves the step behind the start of Orleans.</summary>
    public static void AddLastTo(IServiceCollection services)
    {
        services.Remove(StartStep);
        AddTo(services);
    }

    /// <summary>Applies the declarations through the application's own client.</summary>
    public static AwaitDeclarations ThroughClientOf(IServiceProvider services) => async cancellationToken =>
    {
        if (services.GetServices<LedgerDeclaration>().Any())
        {
            await using var scope = services.CreateAsyncScope();
            var client = scope.ServiceProvider.GetService<ISynodClient>() ?? throw new InvalidOperationException(
                "DeclareSynodLedger needs an ISynodClient. Call AddSynodClient, or AddSynodLedger for an embedded ledger.");
            await services.GetRequiredService<LedgerDeclarations>().ApplyAsync(client, waits: true, cancellationToken);
        }
    };

    /// <param name="waits">True to repeat, until it is cancelled, a step that fails because the service is unavailable.</param>
    /// <exception cref="InvalidOperationException">A step has failed.</exception>
    public async Task ApplyAsync(ISynodClient client, bool waits, CancellationToken cancellationToken)
    {
        foreach (var ledger in ledgers)
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    await ApplyAsync(client, ledger, cancellationToken);
                    break;
                }
                catch (SynodException e) when (waits && IsPassing(e))
                {
                    LogWaiting(log, ledger.Name, Describe(e));
                    await Task.Delay(Waits.DelayAfter(attempt, TimeSpan.Zero, Random.Shared.NextDouble()), cancellationToken);
                }
                catch (SynodException e)
                {
                    throw new InvalidOperationException($"The ledger '{ledger.Name}' cannot be set up as declared: {Describe(e)}", e);
                }
            }
        }
    }

    private static bool IsPassing(SynodException e) => e
        is SynodUnavailableException or SynodOutcomeUnknownException
        or SynodProblemException { Status: 408 or 429 or 502 or 503 or 504, Problem.Code: not ("fenced" or "follower") };

    private static string Describe(SynodException e) => e is SynodProblemException { Problem.Code: "clock" }
        ? e.Message + " If only this application can accept the time, start once without this declaration, call AcceptClockAsync, "
            + "and make any write."
        : e.Message;

    // With their defaults filled in, as the service returns them.
    private static ValueList<ChartRule> Normalized(IReadOnlyList<ChartRule> rules) => Chart.Create(0, rules)!.Rules;

    private static string DifferenceOf(IReadOnlyList<ChartRule> stored, IReadOnlyList<ChartRule> declared)
    {
        var patterns = stored.Except(declared).Concat(declared.Except(stored)).Select(rule => $"'{rule.Accounts}'").Distinct().ToArray();
        return patterns is [] ? "the order of the rules" : "the rules for " + string.Join(", ", patterns);
    }

    /// <returns>The progress of the ledger's deletion; null while it is open.</returns>
    private static async Task<LedgerState?> CreateAsync(ISynodClient client, LedgerDeclaration ledger, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.CreateLedgerAsync(ledger.Creation, cancellationToken)).Value.State;
        }
        catch (SynodProblemException e) when (e.Problem.Code == "clock")
        {
            // Even a repeat is refused until a person accepts the time, and that may need this application to start.
            var found = await FindAsync(client, ledger.Name, cancellationToken);
            if (found is null || (found.Shards, found.Together) != (ledger.Shards, ledger.Together)
                || !string.Equals(found.TimeZone, ledger.TimeZone, StringComparison.OrdinalIgnoreCase))
            {
                throw;
            }

            return found.State;
        }
    }

    private static async Task<LedgerDetails?> FindAsync(ISynodClient client, LedgerName name, CancellationToken cancellationToken)
    {
        try
        {
            return await client.ReadLedgerAsync(name, cancellationToken);
        }
        catch (SynodProblemException e) when (e.Status is 403 or 404)
        {
            return null;
        }
    }

    private async Task ApplyAsync(ISynodClient client, LedgerDeclaration ledger, CancellationToken cancellationToken)
    {
        if (await CreateAsync(client, ledger, cancellationToken) is not null)
        {
            // The start goes on, since the application may be the only way to undelete it.
            LogDeleted(log, ledger.Name);
            return;
        }

        while (ledger.Chart is { } rules && !await TrySetChartAsync(client, ledger, Normalized(rules), cancellationToken))
        {
            // Staff, or another version of the application, have changed the chart since it was read.
        }
    }

    private async Task<bool> TrySetChartAsync(
        ISynodClient client, LedgerDeclaration ledger, ValueList<ChartRule> declared, CancellationToken cancellationToken)
    {
        var chart = await client.ReadChartAsync(ledger.Name, cancellationToken);
        var stored = Normalized(chart.Rules);
        var isSame = stored.SequenceEqual(declared);
        if (isSame && chart.Complete)
        {
            return true;
        }

        if (!isSame && chart.Revision > 0 && !ledger.EarlierCharts.Any(earlier => stored.SequenceEqual(Normalized(earlier))))
        {
            LogDiffers(log, ledger.Name, chart.Revision, DifferenceOf(stored, declared));
            return true;
        }

        try
        {
            var set = await client.SetChartAsync(ledger.Name, declared, chart.Revision, cancellationToken);
            LogSet(log, ledger.Name, set.Revision);
            return true;
        }
        catch (SynodProblemException e) when (e.Problem.Code == "chart-changed")
        {
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The ledger '{Ledger}' now has its declared chart, as revision {Revision}.")]
    private static partial void LogSet(ILogger log, LedgerName ledger, int revision);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The chart of '{Ledger}' (revision {Revision}) differs from the declared one in {Difference}, and stays as it is. "
            + "Declare its rules as Chart to keep them, or in EarlierCharts to replace them.")]
    private static partial void LogDiffers(ILogger log, LedgerName ledger, int revision, string difference);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The declared ledger '{Ledger}' is deleted. Undelete it, or stop declaring it.")]
    private static partial void LogDeleted(ILogger log, LedgerName ledger);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The start waits for the declared ledger '{Ledger}': {Problem}")]
    private static partial void LogWaiting(ILogger log, LedgerName ledger, string problem);

    private sealed class Start(AwaitDeclarations declarations) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => declarations(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
