using System.Security.Cryptography;
#if (!postgres)
using Shop.AppHost;
#endif

#pragma warning disable CS0618 // AddProject is obsolete, but its successor AddDotnetProject builds the projects again at each start.

var builder = DistributedApplication.CreateBuilder(args);
if (builder.ExecutionContext.IsPublishMode)
{
    await Console.Error.WriteLineAsync("A deployment does not use this host, but the Dockerfile. README.md has the commands.");
    return 1;
}

#if (postgres)
var store = builder.AddConnectionString("store");
#else
var store = builder.AddAzurite("store");
#endif
var password = RandomNumberGenerator.GetHexString(32, lowercase: true);

// The first silo creates the store and its signing key.
var first = AddSilo("silo-1").WaitFor(store);
AddSilo("silo-2").WaitFor(first);
AddSilo("silo-3").WaitFor(first);

var client = builder.AddProject<Projects.ClientApp>("client").WaitFor(first);
#if (postgres)
client.WithReference(store);
#else
client.WithEnvironment("Synod__Store", store);
#endif

first.OnResourceReady((_, _, _) =>
    Console.Out.WriteLineAsync($"The console is at {first.GetEndpoint("http").Url} with any name and the password {password}"));
await builder.Build().RunAsync();
return 0;

IResourceBuilder<ProjectResource> AddSilo(string name)
{
    var silo = builder.AddProject<Projects.Silo>(name)
        .WithHttpEndpoint()
        .WithHttpHealthCheck("/health/ready")
        .WithUrlForEndpoint("http", url => url.DisplayText = "Synod console");
    return silo
        .WithEndpoint(name: "silo", scheme: "tcp", env: "SYNOD_SILO_PORT")
        .WithEndpoint(name: "gateway", scheme: "tcp", env: "SYNOD_GATEWAY_PORT")
        .WithEnvironment("SYNOD_URLS", $"http://127.0.0.1:{silo.GetEndpoint("http").Property(EndpointProperty.TargetPort)}")
        .WithEnvironment("SYNOD_ADVERTISE", "127.0.0.1")
        .WithEnvironment("SYNOD_SILO_NAME", name)
        .WithEnvironment("SYNOD_STORE", store)
        .WithEnvironment("SYNOD_ACCEPTORS", "3")
        .WithEnvironment("SYNOD_GRAIN_STORAGE", store)
        .WithEnvironment("SYNOD_KEY", Path.Combine(builder.AppHostDirectory, "signing.key"))
        .WithEnvironment("DOTNET_ENVIRONMENT", "Development")
        .WithEnvironment("StaffPassword", password)

        // Synod's sampler traces requests and their events. Aspire's would also trace each of Orleans' own requests to the store.
        .WithEnvironment(context => { context.EnvironmentVariables.Remove("OTEL_TRACES_SAMPLER"); });
}
