using System.Net.NetworkInformation;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

var builder = DistributedApplication.CreateBuilder(args);

// On the port of UseDevelopmentStorage=true.
IResourceBuilder<IResource> previous = builder
    .AddExecutable(
        "tables", "npx", ".", "--yes", "--package", "azurite@3.37.0", "azurite-table", "--inMemoryPersistence", "--disableTelemetry")
    .WithHttpEndpoint(port: 10002, isProxied: false)
    .WithHttpHealthCheck("/", statusCode: 400);

// One after another, because the first silo creates the tables and the signing key.
for (var number = 0; number < 3; number++)
{
    var (name, gateway) = ($"silo-{number}", 30000 + number);
    builder.Services.AddHealthChecks().AddCheck(name, () => IsOpen(gateway) ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy());
    previous = builder.AddProject<Projects.Shop_Silo>(name)
        .WithArgs($"--SiloPort={11111 + number}", $"--GatewayPort={gateway}").WithHealthCheck(name).WaitFor(previous);
}

builder.AddProject<Projects.Shop_Client>("client").WaitFor(previous);
await builder.Build().RunAsync();

static bool IsOpen(int port) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);
