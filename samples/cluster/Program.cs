// Three silos, three acceptors and an app that keeps paying, with a dashboard. It needs Node.js: dotnet run --project samples/cluster

#pragma warning disable CS0618 // AddProject is obsolete, but its successor AddDotnetProject builds the projects again at each start.

var builder = DistributedApplication.CreateBuilder(args);
var ledger = builder.AddSynodCluster<Projects.Synod_Silo>("ledger", silos: 3, acceptors: 3);
builder.AddProject<Projects.payer>("payer").WithReference(ledger).WaitFor(ledger);

// These two start when you ask for them in the dashboard.
builder.AddProject<Projects.grain_client>("grain-client").WithReference(ledger).WaitFor(ledger).WithExplicitStart();
builder.AddProject<Projects.marketplace>("marketplace", launchProfileName: null).WithHttpEndpoint()
    .WithReference(ledger).WaitFor(ledger).WithExplicitStart();

// The row of the connection string would push the payer out of a small window.
ledger.WithHidden();

// No project serves HTTPS, so the dashboard need not ask for a trusted certificate.
foreach (var project in builder.Resources.OfType<ProjectResource>())
{
    builder.CreateResourceBuilder(project).WithoutHttpsCertificate();
}

// The host would log an interrupted start with a stack trace. A failed start is thrown anyway.
builder.Configuration["Logging:LogLevel:Microsoft.Extensions.Hosting.Internal.Host"] = "Critical";
await using var app = builder.Build();
try
{
    await app.RunAsync();
}
catch (OperationCanceledException)
{
    // Ctrl+C came during the start.
}
