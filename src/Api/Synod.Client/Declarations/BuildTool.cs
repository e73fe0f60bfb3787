using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Client;

/// <summary>
/// The tool that runs an application during its build, to write its OpenAPI document. Such a tool starts the whole host with the real
/// settings, so Synod must tell it from a deployment.
/// </summary>
/// <param name="Name">The name of its entry assembly.</param>
internal sealed record BuildTool(string Name)
{
    // Those of Microsoft.Extensions.ApiDescription.Server, of NSwag, and of Swashbuckle's command line.
    private static readonly string[] Known = ["GetDocument.Insider", "NSwag.AspNetCore.Launcher", "dotnet-swagger"];

    /// <summary>The tool that runs this process; null in a deployment.</summary>
    public static BuildTool? OfProcess { get; } = Named(Assembly.GetEntryAssembly()?.GetName().Name);

    /// <summary>How long a call waits before it fails.</summary>
    /// <remarks>A background service that failed at once would stop the host before the tool has written the document.</remarks>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Why the application has no ledger, and what to do about it.</summary>
    public string Refusal =>
        $"The build tool {Name} runs this application, so Synod opens no store and declares no ledger. "
        + $"Skip this step if Assembly.GetEntryAssembly()?.GetName().Name is \"{Name}\".";

    /// <summary>The tool with this entry assembly; null for any other program.</summary>
    public static BuildTool? Named(string? entryAssembly) => Known.Contains(entryAssembly) ? new BuildTool(entryAssembly!) : null;

    /// <summary>The tool that runs a host; null in a deployment. A test may register one.</summary>
    public static BuildTool? Of(IServiceProvider services) => services.GetService<BuildTool>() ?? OfProcess;

    /// <inheritdoc cref="Of(IServiceProvider)"/>
    public static BuildTool? Of(IServiceCollection services) =>
        services.FirstOrDefault(service => service.ServiceType == typeof(BuildTool))?.ImplementationInstance as BuildTool ?? OfProcess;

    /// <summary>Lets a call wait as for a service that is down.</summary>
    /// <returns>The exception that ends the call.</returns>
    public async Task<SynodUnavailableException> RefuseAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Patience, cancellationToken);
        return new SynodUnavailableException(Refusal);
    }
}
