using System.Security.Claims;
using Shop;
using Synod.Gateway;
using Synod.Orleans;

var builder = WebApplication.CreateBuilder(args);
var store = builder.Configuration.GetConnectionString("store") ?? throw new InvalidOperationException("Set ConnectionStrings:store.");
var signingKey = builder.Configuration["SigningKey"] ?? throw new InvalidOperationException("Set SigningKey to the path of a key file.");

#if (postgres)
await OrleansTables.CreateAsync(store);
builder.UseOrleans(silo => silo
    .UseAdoNetClustering(members => (members.Invariant, members.ConnectionString) = ("Npgsql", store))
    .AddAdoNetGrainStorageAsDefault(state => (state.Invariant, state.ConnectionString) = ("Npgsql", store))
    .AddSynodLedger(ledger => ledger.UsePostgres(store, signingKey))
    .AddWallets());
#else
builder.UseOrleans(silo => silo
    .UseAzureStorageClustering(members => members.TableServiceClient = new(store))
    .AddAzureTableGrainStorageAsDefault(state => state.TableServiceClient = new(store))
    .AddSynodLedger(ledger => ledger.UseAzureTables(store, signingKey))
    .AddWallets());
#endif
builder.Services.Configure<SynodSiloOptions>(builder.Configuration.GetSection("Synod"));
builder.AddLogin();

var app = builder.Build();
app.MapLogin();
app.MapGet("/", () => Results.Redirect("/synod/"));
app.MapSynodGateway(user => user.IsInRole("staff")
    ? new SynodCaller(user.FindFirstValue(ClaimTypes.NameIdentifier)!, "read", $"{Books.Name}/write")
    : null);
await app.RunAsync();
