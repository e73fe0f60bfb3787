// Three silos, three acceptors and an app that keeps paying, with a dashboard. It needs Node.js: dotnet run --project samples/cluster

var builder = DistributedApplication.CreateBuilder(args);
var ledger = builder.AddSynodCluster<Projects.Synod_Silo>("ledger", silos: 3, acceptors: 3);
builder.AddProject<Projects.payer>("payer").WithReference(ledger).WaitFor(ledger);

// These two start when you ask for them in the dashboard.
builder.AddProject<Projects.grain_client>("grain-client").WithReference(ledger).WaitFor(ledger).WithExplicitStart();
builder.AddProject<Projects.marketplace>("marketplace", launchProfileName: null).WithHttpEndpoint()
    .WithReference(ledger).WaitFor(ledger).WithExplicitStart();
await builder.Build().RunAsync();
