// Pays once a second through grains, until it is stopped. samples/cluster starts it.

using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Trace;
using Synod.Client;
using Synod.Ledger;

using var tracing = new ActivitySource("payer");
var builder = Host.CreateApplicationBuilder(args);
var stores = builder.Configuration["LEDGER_STORES"] ?? "UseDevelopmentStorage=true";
builder.UseOrleansClient(client => client.UseSynod(cluster => cluster.Stores = stores.Split(' ')).AddActivityPropagation());
builder.Services.AddOpenTelemetry()
    .WithTracing(traces => traces.AddSource(tracing.Name, "Synod.Client", "Microsoft.Orleans.Application").AddOtlpExporter());
using var host = builder.Build();
await host.StartAsync();
var ledger = host.Services.GetRequiredService<ISynodClient>();
var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

var (cafe, euro, bank, ada) = (LedgerName.Parse("cafe"), Asset.Parse("EUR/2"), AccountId.Parse("bank"), AccountId.Parse("ada"));
await ledger.CreateLedgerAsync(cafe);
await ledger.OpenAccountAsync(cafe, new(bank, euro) { NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited });
await ledger.OpenAccountAsync(cafe, new(ada, euro));

// Each payment is one cent, so Ada's balance counts them, also after a restart of this app.
var paid = (long)(await ledger.ReadAccountAsync(cafe, ada)).Balance;
using var seconds = new PeriodicTimer(TimeSpan.FromSeconds(1));
using var ending = stopping.Register(seconds.Dispose);
while (await seconds.WaitForNextTickAsync())
{
    var id = TransactionId.Parse($"pay-{paid + 1}");
    using var span = tracing.StartActivity("pay");
    try
    {
        // The client retries for up to a minute.
        var paying = ledger.SubmitAsync(cafe, new(id, new Transfer(bank, ada, euro.ToAmount(0.01m))), stopping);
        while (await Task.WhenAny(paying, Task.Delay(TimeSpan.FromSeconds(3), CancellationToken.None)) != paying)
        {
            Console.WriteLine($"{id} waits for the ledger.");
        }

        await paying;
        Console.WriteLine($"Paid {++paid}");
    }
    catch (Exception e) when (e is SynodException or OperationCanceledException)
    {
        // The payment may have been made. The next round repeats its id, so it counts once.
        span?.SetStatus(ActivityStatusCode.Error, e.Message);
        Console.WriteLine($"{id} waits: {e.Message}");
    }
}

await host.StopAsync();
