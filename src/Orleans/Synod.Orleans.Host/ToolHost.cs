using System.CommandLine;
using Microsoft.AspNetCore.Hosting.Server;
using Synod.Orleans;
using Synod.Storage.Postgres;

namespace Synod.Silo;

/// <summary>Builds an application for one of the <see cref="HostTools"/>, on a ledger in memory.</summary>
/// <remarks>
/// The process is the tool's, so this changes none of its settings. A failure reaches the tool as an exception, and so does the
/// <see cref="HostAbortedException"/> with which <c>dotnet ef</c> ends the program as soon as it has the host.
/// </remarks>
internal static class ToolHost
{
    /// <summary>Builds the application, and serves until the test stops it.</summary>
    /// <exception cref="NotSupportedException">The program goes on after the build, and no test has taken its host.</exception>
    public static async Task<int> RunAsync(string[] arguments, SiloProgram.Application program)
    {
        var application = await ComposeAsync(arguments, program);
        var ownServer = ServerOf(application.Builder);
        var app = application.Builder.Build();

        // A factory replaces the web server during the build. Without that proof, a deployment might accept payments into memory.
        if (!HostTools.IsTest || ServerOf(application.Builder) == ownServer)
        {
            throw new NotSupportedException(
                "A tool seems to run this application, so SynodHost has opened no store. It starts without one only in a "
                + "WebApplicationFactory, and only if the program builds no other host before it. "
                + "If this is a deployment, set DOTNET_APPLICATIONNAME instead of --applicationName.");
        }

        application.MapRoutes(app);
        await ServeApartFromToolAsync(app);
        return 0;
    }

    private static ServiceDescriptor ServerOf(WebApplicationBuilder builder) =>
        builder.Services.Last(service => service.ServiceType == typeof(IServer));

    private static async Task<SiloApplication> ComposeAsync(string[] arguments, SiloProgram.Application program)
    {
        // The variables of a developer's shell may name a real store, its first key or its witnesses.
        var settings = new SiloSettings(new OptionMaker(variables: null));
        var line = new ApplicationArguments(arguments, settings.OfApplication, isFromTool: true);
        var parsed = Parse(line, settings);

        // Tools start in the content root or name it, since ASP.NET Core's default is the working directory.
        program = program with { Settings = [$"--{HostDefaults.ContentRootKey}={Environment.CurrentDirectory}", .. line.Settings] };
        var options = settings.ReadForMemory(parsed) with { Program = program };
        var host = new GatewayHost(options, options.Urls, Console.Error);
        var kind = new MemoryCluster(options.Origin);
        var store = kind.SiloStore.Store;
        await host.OpenAccessAsync(store.Keys!, store.Signer, CancellationToken.None);

        var application = new SiloApplication(program, options, kind, host);
        application.AddServices();
        if (application.NeedsGrainStorage)
        {
            application.Builder.UseOrleans(AddGrainStorage);
        }

        return application;
    }

    private static ParseResult Parse(ApplicationArguments line, SiloSettings settings)
    {
        var command = new RootCommand();
        foreach (var option in settings.OfApplication)
        {
            command.Options.Add(option);
        }

        var parsed = command.Parse(line.OfSilo);
        string[] problems = [.. line.Problems, .. parsed.Errors.Select(error => PostgresUrl.HidePasswords(error.Message))];
        return problems.Length == 0 ? parsed : throw new ArgumentException(string.Join('\n', problems));
    }

    private static void AddGrainStorage(ISiloBuilder silo)
    {
        new MemoryStateRows().AddTo(silo);
        AliasBinder.AddTo(silo.Services);
        if (!silo.Services.Any(service => service.ServiceType == typeof(IReminderTable)))
        {
            silo.UseInMemoryReminderService();
        }
    }

    // The tool may still listen in this execution context, and would apply the test's configuration to the silo's private gateway too.
    private static Task ServeApartFromToolAsync(WebApplication app)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(() => ServeAsync(app));
        }
    }

    // The test stops the host and disposes of it. A second stop or disposal would race with those, and with the report of a failed start.
    private static async Task ServeAsync(WebApplication app)
    {
        var stopped = app.Lifetime.ApplicationStopped;
        try
        {
            await app.StartAsync();
        }
        catch
        {
            // The test does not get this host, whose silo may be running.
            await app.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, stopped).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
