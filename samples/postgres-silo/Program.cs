using System.Net;
using Npgsql;
using Orleans.Configuration;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
var database = settings["Database"] ?? throw new InvalidOperationException("Pass a connection string as --Database.");

// Synod verifies the certificate of a server on another host by itself. Orleans' clustering and grain storage must be told to.
if (new NpgsqlConnectionStringBuilder(database) is { SslMode: SslMode.Prefer, Host: not ("localhost" or "127.0.0.1" or ['/', ..]) })
{
    database += ";SSL Mode=VerifyFull";
}

builder.UseOrleans(silo => silo
    .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = ("shop", "shop"))
    .ConfigureEndpoints(IPAddress.Parse(settings["Advertise"] ?? "127.0.0.1"), settings.GetValue("SiloPort", 11111), gatewayPort: 0)
    .UseAdoNetClustering(members => (members.Invariant, members.ConnectionString) = ("Npgsql", database))
    .AddAdoNetGrainStorageAsDefault(state => (state.Invariant, state.ConnectionString) = ("Npgsql", database))
    .AddSynodLedger(ledger =>
    {
        ledger.UsePostgres(database, signingKey: "signing.key");
        settings.Bind("Synod", ledger);
    })
    .AddSynodClient());

var app = builder.Build();
app.MapGet("/", () => "The shop is open.");
app.MapSynodGateway().AllowAnonymous();
await app.RunAsync();
