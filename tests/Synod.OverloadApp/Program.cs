// The application of the benchmarks "overload" (POST /offer) and "deployments" (POST /tenants). It makes payments in one way, with the
// clients' default timeouts and retries. It is also built against earlier releases, so it uses only documented calls.
//
//   --Way Http|CrowdedHttp --Servers URL,URL,...
//   --Way ClientApp|LedgerGrain --Gateways HOST:PORT,HOST:PORT,...
//   --Way Grains --Database CONNECTION --Key FILE --Data DIRECTORY --SiloPort PORT --GatewayPort PORT --PrimaryPort PORT

using System.Net;
using System.Runtime;
using System.Text.Json;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;
using Synod.OverloadApp;
using Synod.Runtime;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
var way = settings.GetValue<CallWay>("Way");
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddSingleton<CurrentRun>();
switch (way)
{
    case CallWay.Http:
        builder.Services.AddSynodClient(settings["Servers"]!);
        break;
    case CallWay.CrowdedHttp:
        builder.Services.AddSynodClient(settings["Servers"]!.Split(',')[0], new SynodClientOptions { MaxCallsInFlight = 4_096 });
        break;
    case CallWay.ClientApp or CallWay.LedgerGrain:
        builder.UseOrleansClient(client => client.UseSynod(cluster => cluster.Gateways = settings["Gateways"]!.Split(',')));
        break;
    default:
        builder.UseOrleans(AddSilo);
        break;
}

var app = builder.Build();
if (way == CallWay.Grains)
{
    app.MapSynodGateway().AllowAnonymous();
}

app.MapPost("/offer", RunAsync);
app.MapPost("/tenants", PayTenantsAsync);

// The one metric by which a benchmark knows that a process is warm.
app.MapGet("/metrics", () => FormattableString.Invariant(
    $"dotnet_jit_compilation_time_seconds_total {JitInfo.GetCompilationTime().TotalSeconds}\n"));
await app.StartAsync();
Console.WriteLine($"Listening on {app.Urls.First()}");
await app.WaitForShutdownAsync();

void AddSilo(ISiloBuilder silo) => silo
    .UseLocalhostClustering(
        settings.GetValue<int>("SiloPort"), settings.GetValue<int>("GatewayPort"),
        new IPEndPoint(IPAddress.Loopback, settings.GetValue<int>("PrimaryPort")))
    .AddSynodLedger(ledger =>
    {
        ledger.Data = settings["Data"];
        ledger.UsePostgres(settings["Database"]!, settings["Key"]!);
    })
    .AddSynodClient();

async Task<OfferResult> RunAsync(Offer offer)
{
    if (way == CallWay.Grains)
    {
        var payer = app.Services.GetRequiredService<IGrainFactory>().GetGrain<IPayerGrain>(0);
        return JsonSerializer.Deserialize<OfferResult>(await payer.RunAsync(JsonSerializer.Serialize(offer)))!;
    }

    if (way == CallWay.LedgerGrain)
    {
        var grain = app.Services.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>(Offer.Ledger);
        return await new OfferRun(offer, payment => PayAsync(grain, payment)).RunAsync();
    }

    var client = app.Services.GetRequiredService<ISynodClient>();
    var ledger = LedgerName.Parse(Offer.Ledger);
    return await new OfferRun(offer, payment => client.SubmitAsync(ledger, payment)).RunAsync();
}

Task<TenantResult> PayTenantsAsync(TenantOffer offer)
{
    var run = new TenantRun(offer, app.Services.GetRequiredService<ISynodClient>());
    if (way != CallWay.Grains)
    {
        return run.RunAsync(_ => Task.Run(run.PayUntilEndAsync));
    }

    app.Services.GetRequiredService<CurrentRun>().Value = run;
    var grains = app.Services.GetRequiredService<IGrainFactory>();
    return run.RunAsync(caller => grains.GetGrain<ITenantGrain>($"{Environment.ProcessId}-{caller}").PayAsync());
}

static async Task PayAsync(ILedgerGrain grain, SubmitTransaction payment)
{
    var results = await grain.SubmitAsync([payment], CancellationToken.None);
    if (results[0] is not CommandResult.Done)
    {
        throw (results[0] as CommandResult.Failed)?.Why ?? new InvalidOperationException($"The ledger refused a payment: {results[0]}");
    }
}
