using Aspire.Hosting.ApplicationModel;
using Synod.AppHosting;

namespace Aspire.Hosting;

/// <summary>Puts a ledger into an Aspire app host.</summary>
public static class SynodAppHost
{
    /// <summary>
    /// Adds a ledger service. It needs the .NET tool <c>Synod.Cli</c>. A project that has a reference to it gets its address as a
    /// connection string of this name, for <c>AddSynodClient</c>.
    /// </summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="data">The directory that holds the ledgers; null for one of this name beside the app host's project.</param>
    public static IResourceBuilder<SynodResource> AddSynod(this IDistributedApplicationBuilder builder, string name, string? data = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var resource = new SynodResource(name, builder.AppHostDirectory);
        var port = resource.Endpoint.Property(EndpointProperty.TargetPort);
        return builder.AddResource(resource)
            .WithHttpEndpoint(name: SynodResource.EndpointName)
            .WithHttpHealthCheck("/health/ready")
            .WithOtlpExporter()
            .WithArgs("serve", "--data", data ?? name, "--urls", ReferenceExpression.Create($"http://127.0.0.1:{port}"));
    }
}
