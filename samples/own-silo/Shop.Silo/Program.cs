using System.Net;
using Azure.Data.Tables;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop;

var builder = Host.CreateApplicationBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
var tables = builder.Configuration["Tables"] ?? "UseDevelopmentStorage=true";
var siloPort = builder.Configuration.GetValue("SiloPort", 11111);
var gatewayPort = builder.Configuration.GetValue("GatewayPort", 30000);

builder.UseOrleans(silo => silo
    .ConfigureEndpoints(IPAddress.Loopback, siloPort, gatewayPort)
    .UseAzureStorageClustering(members => members.TableServiceClient = new TableServiceClient(tables))
    .AddAzureTableGrainStorageAsDefault(state => state.TableServiceClient = new TableServiceClient(tables))
    .AddSynodLedger(ledger => ledger.UseAzureTables(tables, signingKey: "signing.key"))
    .AddSynodClient()
    .AddSynodSubscription<IInbox>(Books.Name, new() { Query = new() { Prefix = "wallets:" } }));

using var host = builder.Build();
await host.StartAsync();
Console.WriteLine("The silo is ready.");
await host.WaitForShutdownAsync();
