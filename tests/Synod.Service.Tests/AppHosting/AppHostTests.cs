using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Logging.Abstractions;

namespace Synod.AppHosting.Tests;

/// <summary>What an app host makes of a ledger, without starting it.</summary>
public class AppHostTests
{
    [Fact]
    public async Task A_ledger_is_the_server_and_others_get_its_address()
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });

        var ledger = builder.AddSynod("ledger", "books");
        var shop = builder.AddExecutable("shop", "shop", ".").WithReference(ledger);

        ledger.WithEndpoint("http", http => http.AllocatedEndpoint = new AllocatedEndpoint(http, "127.0.0.1", 5080, "6080"));
        Assert.Equal("synod", ledger.Resource.Command);
        Assert.Equal(
            "serve --data books --urls http://127.0.0.1:6080",
            string.Join(' ', (await ConfigurationOf(ledger)).Arguments.Select(argument => argument.Value)));
        Assert.Contains(
            KeyValuePair.Create("ConnectionStrings__ledger", "http://127.0.0.1:5080"), (await ConfigurationOf(shop)).EnvironmentVariables);
    }

    [Fact]
    public async Task A_project_gets_the_addresses_and_the_store_of_a_cluster()
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });

        var shop = builder.AddExecutable("shop", "shop", ".").WithReference(builder.AddSynodCluster("ledger", silos: 2));

        var endpoints = builder.Resources.SelectMany(resource => resource.Annotations.OfType<EndpointAnnotation>());
        foreach (var (number, http) in endpoints.Where(endpoint => endpoint.Name == "http").Index())
        {
            http.AllocatedEndpoint = new AllocatedEndpoint(http, "localhost", 5080 + number);
        }

        var settings = (await ConfigurationOf(shop)).EnvironmentVariables.ToDictionary();
        Assert.Equal("http://localhost:5082,http://localhost:5083", settings["ConnectionStrings__ledger"]);
        Assert.EndsWith("TableEndpoint=http://127.0.0.1:5080/devstoreaccount1", settings["LEDGER_STORE"], StringComparison.Ordinal);

        // For publishing, values stay expressions. Running would wait for the silo's own ports.
        var silo = builder.CreateResourceBuilder(builder.Resources.Single(resource => resource.Name == "ledger-silo-1"));
        var variables = (await ConfigurationOf(silo, DistributedApplicationOperation.Publish)).EnvironmentVariables.ToDictionary();
        Assert.EndsWith(
            ":{ledger-blobs.bindings.http.port}/devstoreaccount1", variables["SYNOD_INDEX_BLOBS"], StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => builder.AddSynodCluster("none", silos: 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => builder.AddSynodCluster("even", silos: 1, acceptors: 2));
    }

    private static Task<IExecutionConfigurationResult> ConfigurationOf(
        IResourceBuilder<IResource> resource, DistributedApplicationOperation operation = DistributedApplicationOperation.Run) =>
        ExecutionConfigurationBuilder.Create(resource.Resource).WithArgumentsConfig().WithEnvironmentVariablesConfig().BuildAsync(
            new DistributedApplicationExecutionContext(operation), NullLogger.Instance, CancellationToken.None);
}
