using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Synod.Embedded;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Puts the ledger into an application, which then injects <see cref="ISynodClient"/>. To serve it over HTTP too, call
/// <c>app.MapSynodGateway()</c>.
/// </summary>
/// <remarks>
/// The ledgers open with the first call, or when the host has started, and are closed with the application's services. The process that
/// opens the directory last takes them over. Their clock is the <see cref="TimeProvider"/> of the services. A wrong option ends the start
/// with an <see cref="OptionsValidationException"/> that names it.
/// </remarks>
public static class SynodLedgerServices
{
    /// <summary>Adds ledgers with the options in the section <c>Synod</c> of the configuration. An unknown key there is refused.</summary>
    /// <param name="services">The application's services.</param>
    public static IServiceCollection AddSynodLedger(this IServiceCollection services) =>
        Add(services, provider => Read(SectionOf(provider)));

    /// <summary>Adds ledgers with the options in a section of the configuration. An unknown key there is refused.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="section">The section, with the values of <see cref="SynodLedgerOptions"/>.</param>
    public static IServiceCollection AddSynodLedger(this IServiceCollection services, IConfiguration section)
    {
        ArgumentNullException.ThrowIfNull(section);
        return Add(services, _ => Read(section));
    }

    /// <summary>
    /// Adds the ledgers of a directory. The other options come from the section <c>Synod</c> of the configuration. An unknown key there
    /// is refused, and so is a <c>Data</c> that names another directory.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="data">The directory of the ledgers; made if it is missing. Outside Development, it must then be absolute.</param>
    /// <exception cref="ArgumentException">The directory has no name.</exception>
    public static IServiceCollection AddSynodLedger(this IServiceCollection services, string data = "./data")
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(data);
        return Add(services, provider => ReadBeside(data, SectionOf(provider)));
    }

    /// <summary>Adds ledgers with options from code. The configuration is not read.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="options">Where the ledgers are, and how they behave.</param>
    /// <exception cref="ArgumentException">The directory has no name, or a limit of the gateway is out of range.</exception>
    public static IServiceCollection AddSynodLedger(this IServiceCollection services, SynodLedgerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrWhiteSpace(options.Data, nameof(options));
        options.Gateway.Check();

        // A copy: the configuration binder writes to init-only properties too.
        return Add(services, _ => options with
        {
            Client = options.Client with { Retry = options.Client.Retry with { } },
            Gateway = options.Gateway with { },
        });
    }

    private static IServiceCollection Add(IServiceCollection services, Func<IServiceProvider, SynodLedgerOptions> given)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddLogging().AddOptions<SynodLedgerOptions>().ValidateOnStart();
        services.AddSingleton<IOptionsFactory<SynodLedgerOptions>>(provider =>
            ActivatorUtilities.CreateInstance<LedgerOptionsFactory>(provider, () => given(provider)));
        services.AddSynodGateway(new GatewayOptions { IsGuest = true });
        services.Replace(ServiceDescriptor.Singleton(provider => OptionsOf(provider).Gateway with { IsGuest = true }));

        // A test may have added its own host already.
        services.TryAddSingleton(CreateHost);
        services.AddSingleton(provider => provider.GetRequiredService<ILedgerHost>().Ledgers);
        services.AddSingleton<ISynodClient>(provider => EmbeddedClient.Create(
            provider.GetRequiredService<ILedgerHost>(), OptionsOf(provider).Client, OptionsOf(provider).Gateway,
            provider.GetRequiredService<MemoryBudget>(), ClientDeclarations.Of(provider)));

        // LedgerHost applies the declarations as it opens, which must not happen before the host has bound its addresses.
        LedgerDeclarations.AddTo(services);
        services.Replace(ServiceDescriptor.Singleton<AwaitDeclarations>(provider => provider.GetRequiredService<ILedgerHost>() is LedgerHost
            ? _ => Task.CompletedTask
            : LedgerDeclarations.ThroughClientOf(provider)));
        return BuildTool.Of(services) is null ? services.AddHostedService<LedgerOpening>() : services;
    }

    private static ILedgerHost CreateHost(IServiceProvider provider) =>
        BuildTool.Of(provider) is { } build ? new HostInBuild(build) : ActivatorUtilities.CreateInstance<LedgerHost>(provider);

    private static SynodLedgerOptions OptionsOf(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<SynodLedgerOptions>>().Value;

    // A console program may have no configuration.
    private static IConfigurationSection? SectionOf(IServiceProvider provider) =>
        provider.GetService<IConfiguration>()?.GetSection(SynodLedgerOptions.Section);

    private static SynodLedgerOptions ReadBeside(string data, IConfiguration? section)
    {
        var configured = section?[nameof(SynodLedgerOptions.Data)];
        if (!string.IsNullOrWhiteSpace(configured) && Path.GetRelativePath(data, configured) != ".")
        {
            throw new InvalidOperationException(
                $"Synod:Data is '{configured}', but the application calls AddSynodLedger(\"{data}\"). Remove the setting to keep the "
                + $"ledgers in '{data}', or call AddSynodLedger() without a directory to use the setting.");
        }

        return Read(section) with { Data = data };
    }

    private static SynodLedgerOptions Read(IConfiguration? section)
    {
        var options = new SynodLedgerOptions();
        section?.Bind(options, binder => binder.ErrorOnUnknownConfiguration = true);
        return options;
    }
}
