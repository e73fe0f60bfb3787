using Aspire.Hosting.ApplicationModel;

namespace Synod.AppHosting;

/// <summary>A ledger service that an app host runs: the program <c>synod serve</c>. Its connection string is its address.</summary>
/// <param name="name">The resource's name.</param>
/// <param name="workingDirectory">Where the program runs.</param>
public sealed class SynodResource(string name, string workingDirectory)
    : ExecutableResource(name, "synod", workingDirectory), IResourceWithConnectionString
{
    internal const string EndpointName = "http";

    /// <summary>Where it serves its HTTP API.</summary>
    public EndpointReference Endpoint => new(this, EndpointName);

    /// <inheritdoc/>
    public ReferenceExpression ConnectionStringExpression => ReferenceExpression.Create($"{Endpoint.Property(EndpointProperty.Url)}");
}
