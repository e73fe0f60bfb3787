using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Synod.Client;

/// <summary>Waits until the ledgers that are declared by name exist. A host with ledgers of its own replaces the default.</summary>
internal delegate Task AwaitDeclarations(CancellationToken cancellationToken);

/// <summary>Sets up the ledgers that are declared by name. Each step is idempotent or conditional, so hosts need no lock.</summary>
internal sealed partial class LedgerDeclarations(
    IEnumerable<LedgerDeclaration> ledgers, ILogger<LedgerDeclarations> log, IHostApplicationLifetime? host = null) : IDisposable
{
    private static readonly ServiceDescriptor StartStep = ServiceDescriptor.Singleton<IHostedService, Start>();
    private static readonly RetryPolicy Waits = new() { FirstDelay = TimeSpan.FromSeconds(1) };

    // A host whose start has failed is disposed of without a stop.
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(host?.ApplicationStopping ?? default);

    private bool IsEmpty => !ledgers.Any();

    /// <summary>True if an application declares a ledger for a client, by name or with a prefix.</summary>
    /// <param name="key">The client's key; null for none.</param>
    public static bool AreIn(IServiceProvider services, string? key) =>
        KeyedClients.Find<LedgerDeclarations>(services, key) is { IsEmpty: false }
        || KeyedClients.Find<PrefixDeclarations>(services, key) is { IsEmpty: false };

    /// <summary>Adds a declaration, and the services that apply it.</summary>
    /// <param name="key">The key of its client; null for none.</param>
    public static IServiceCollection Add<T>(IServiceCollection services, string? key, T declaration)
        where T : class
    {
        if (key is null)
        {
            AddTo(services);
            return services.AddSingleton(declaration);
        }

        if (!services.Any(service => service.ServiceType == typeof(LedgerDeclarations) && key.Equals(service.ServiceKey)))
        {
            AddKeyedTo(services, key);
        }

        return services.AddKeyedSingleton<T>(key, declaration);
    }

    public static void AddTo(IServiceCollection services)
    {
        services.AddLogging().TryAddSingleton<LedgerDeclarations>();
        services.TryAddSingleton<PrefixDeclarations>();
        services.TryAddSingleton(provider => ThroughClientOf(provider));
        services.TryAddEnumerable(StartStep);
    }

    /// <summary>Hosted services start in the order of their registration. This moves the step behind the start of Orleans.</summary>
    public static void AddLastTo(IServiceCollection services)
    {
        services.Remove(StartStep);
        AddTo(services);
    }

    /// <summary>Applies the declarations through the application's own client.</summary>
    /// <param name="key">The client's key; null for none.</param>
    public static AwaitDeclarations ThroughClientOf(IServiceProvider services, string? key = null)
    {
        var declarations = KeyedClients.Find<LedgerDeclarations>(services, key)!;
        return new SharedRun(async () =>
        {
            if (AreIn(services, key))
            {
                await using var scope = services.CreateAsyncScope();
                await declarations.ApplyUntilStopAsync(KeyedClients.RequireClient(scope.ServiceProvider, key));
            }
        }).WaitAsync;
    }

    /// <summary>Applies the declarations, and waits for a service that is unavailable until the application ends.</summary>
    /// <exception cref="InvalidOperationException">A step has failed.</exception>
    public Task ApplyUntilStopAsync(ISynodClient client) => ApplyAsync(client, waits: true, _stop.Token);

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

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

    // Each keyed client has its own instances, so that an embedded ledger, a silo or another client never gets its declarations.
    private static void AddKeyedTo(IServiceCollection services, string key)
    {
        services.AddLogging();
        services.AddKeyedSingleton<LedgerDeclarations>(key, (provider, _) => new LedgerDeclarations(
            provider.GetKeyedServices<LedgerDeclaration>(key), LogOf(provider), provider.GetService<IHostApplicationLifetime>()));
        services.AddKeyedSingleton<PrefixDeclarations>(key, (provider, _) => new PrefixDeclarations(
            provider.GetKeyedServices<PrefixDeclaration>(key), provider.GetKeyedServices<LedgerDeclaration>(key), LogOf(provider)));
        services.AddKeyedSingleton<AwaitDeclarations>(key, (provider, _) => ThroughClientOf(provider, key));
        services.AddSingleton<IHostedService>(provider => new Start(provider) { ClientKey = key });

        static ILogger<LedgerDeclarations> LogOf(IServiceProvider provider) => provider.GetRequiredService<ILogger<LedgerDeclarations>>();
    }

    private static bool IsPassing(SynodException e) => e
        is SynodUnavailableException or SynodOutcomeUnknownException
        or SynodProblemException
        {
            Status: 408 or 429 or 502 or 503 or 504,
            Problem.Code: not (ProblemCodes.Fenced or ProblemCodes.Follower),
        };

    private static string Describe(SynodException e) => e is SynodProblemException { Problem.Code: ProblemCodes.Clock }
        ? e.Message + " If only this application can accept the time, start once without this declaration, call AcceptClockAsync, "
            + "and make any write."
        : e.Message;

    /// <returns>The progress of the ledger's deletion; null while it is open.</returns>
    private static async Task<LedgerState?> CreateAsync(ISynodClient client, LedgerDeclaration ledger, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.CreateLedgerAsync(ledger.Creation, cancellationToken)).Value.State;
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.LedgerSealed)
        {
            return LedgerState.Sealed;
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.Clock)
        {
            // Even a repeat is refused until a person accepts the time, and that may need this application to start.
            var found = await FindAsync(client, ledger.Name, cancellationToken);
            if (found is null || (found.Shards, found.Together) != (ledger.Shards, ledger.Together)
                || !TimeZoneNames.AreSame(found.TimeZone, ledger.TimeZone))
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

        await DeclaredChart.ApplyAsync(new ClientCharts(client), ledger, log, cancellationToken);
    }

    /// <seealso href="docs/operate/runbooks.md#a-declaration-is-not-applied"/>
    [LoggerMessage(
        EventId = 2503, Level = LogLevel.Warning,
        Message = "The declared ledger '{Ledger}' is deleted. Undelete it, or stop declaring it.")]
    private static partial void LogDeleted(ILogger log, LedgerName ledger);

    /// <seealso href="docs/operate/runbooks.md#a-start-waits"/>
    [LoggerMessage(EventId = 2504, Level = LogLevel.Warning, Message = "The start waits for the declared ledger '{Ledger}': {Problem}")]
    private static partial void LogWaiting(ILogger log, LedgerName ledger, string problem);

    private sealed class Start(IServiceProvider services) : IHostedService
    {
        public string? ClientKey { get; init; }

        public Task StartAsync(CancellationToken cancellationToken) => BuildTool.Of(services) is null
            ? KeyedClients.Find<AwaitDeclarations>(services, ClientKey)!(cancellationToken)
            : Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
