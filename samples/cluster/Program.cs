// Azurite, three silos and two apps, with a dashboard. It needs Node.js: dotnet run --project samples/cluster

var builder = DistributedApplication.CreateBuilder(args);
var ledger = builder.AddSynodCluster<Projects.Synod_Silo>("ledger", silos: 3);
builder.AddProject<Projects.grain_client>("grain-client").WithReference(ledger).WaitFor(ledger);
builder.AddProject<Projects.marketplace>("marketplace", launchProfileName: null).WithHttpEndpoint().WithReference(ledger).WaitFor(ledger);
await builder.Build().RunAsync();
