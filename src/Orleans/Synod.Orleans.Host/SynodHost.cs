using Synod.Client;
using Synod.Silo;

namespace Synod.Orleans;

/// <summary>Runs an application in Synod's own silo (docs/guides/host.md).</summary>
public static class SynodHost
{
    /// <summary>
    /// Runs <c>synod silo</c> with the application's grains, services and routes, until SIGTERM or Ctrl+C. The host sets up Orleans, the
    /// ledger, <c>ISynodClient</c>, the default grain storage, reminders, the web server, logging and telemetry.
    /// </summary>
    /// <remarks>
    /// In a <c>WebApplicationFactory</c>, and for <c>dotnet ef</c>, the host opens no store and reads no <c>SYNOD_*</c> variable. The
    /// ledger, grain state and reminders are then in memory, and a failure is thrown.
    /// </remarks>
    /// <param name="args">
    /// The options of <c>synod silo</c> and <c>--grain-storage</c>, each of which also has a <c>SYNOD_*</c> variable, and settings for the
    /// application's configuration, such as <c>--ConnectionStrings:app=VALUE</c>.
    /// </param>
    /// <param name="configureBuilder">
    /// Adds the application's services, as before <c>builder.Build()</c>. <c>builder.UseOrleans</c> adds to the host's silo.
    /// </param>
    /// <param name="configureApp">
    /// Adds its middleware and routes, as after <c>builder.Build()</c>. Call <c>MapSynodGateway(user => ...)</c> to let signed-in users use
    /// the ledger. Without that call, the host maps the API and the console for API keys.
    /// </param>
    /// <returns>The exit code, with which the process must end: a stop that hangs is abandoned.</returns>
    /// <exception cref="NotSupportedException">A build tool runs the application to write its OpenAPI document.</exception>
    public static Task<int> RunAsync(
        string[] args, Action<WebApplicationBuilder> configureBuilder, Action<WebApplication>? configureApp = null)
    {
        ArgumentNullException.ThrowIfNull(args);
        ArgumentNullException.ThrowIfNull(configureBuilder);
        if (BuildTool.OfProcess is { } build)
        {
            throw new NotSupportedException(
                $"The build tool {build.Name} would start the application's hosted services without their ledger, so SynodHost refuses. "
                + "Fetch the OpenAPI document from the running application instead.");
        }

        var program = new SiloProgram.Application(configureBuilder, configureApp);
        return HostTools.RunsCaller(args) ? ToolHost.RunAsync(args, program) : SiloCommand.RunAsync(args, program);
    }
}
