using Aspire.Hosting.Orleans;

namespace Shop.AppHost;

/// <summary>Passes on only the connection string. Silo and client choose their providers in code, so they run without Aspire.</summary>
internal sealed class StoreConnection(IResourceBuilder<IResourceWithConnectionString> store) : IProviderConfiguration
{
    public void ConfigureResource<T>(IResourceBuilder<T> resourceBuilder, string configurationSectionPath)
        where T : IResourceWithEnvironment => resourceBuilder.WithReference(store);
}
