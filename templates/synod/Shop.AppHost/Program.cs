using System.Security.Cryptography;
using Shop.AppHost;

var builder = DistributedApplication.CreateBuilder(args);
if (builder.ExecutionContext.IsPublishMode)
{
    throw new NotSupportedException("This host is for development. README.md says how to deploy the silo.");
}

#if (postgres)
var store = builder.AddConnectionString("store");
#else
var store = builder.AddAzurite("store");
#endif
var orleans = builder.AddOrleans("orleans").WithServiceId("wallets").WithClustering(new StoreConnection(store));
var password = RandomNumberGenerator.GetHexString(32, lowercase: true);

// The first silo creates the store and its signing key.
var first = AddSilo("silo-1").WaitFor(store);
AddSilo("silo-2").WaitFor(first);
AddSilo("silo-3").WaitFor(first);
builder.AddProject<Projects.Client>("client").WithReference(orleans.AsClient()).WaitFor(first);

first.OnResourceReady((_, _, _) =>
    Console.Out.WriteLineAsync($"The console is at {first.GetEndpoint("http").Url} with any name and the password {password}"));
await builder.Build().RunAsync();

IResourceBuilder<ProjectResource> AddSilo(string name) => builder.AddProject<Projects.Silo>(name)
    .WithReference(orleans)
    .WithEnvironment("Orleans__Endpoints__AdvertisedIPAddress", "127.0.0.1")
    .WithEnvironment("SigningKey", Path.Combine(builder.AppHostDirectory, "signing.key"))
    .WithEnvironment("DOTNET_ENVIRONMENT", "Development")
    .WithEnvironment("StaffPassword", password)
    .WithHttpEndpoint()
    .WithHttpHealthCheck("/health/ready")
    .WithUrlForEndpoint("http", url => url.DisplayText = "Synod console");
