using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop;
using Synod.Client;
using Synod.Ledger;

var builder = Host.CreateApplicationBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
var store = builder.Configuration.GetConnectionString("store") ?? throw new InvalidOperationException("Set ConnectionStrings:store.");
builder.UseOrleansClient(client => client
#if (postgres)
    .UseAdoNetClustering(members => (members.Invariant, members.ConnectionString) = ("Npgsql", store))
#else
    .UseAzureStorageClustering(members => members.TableServiceClient = new(store))
#endif
    .AddSynodClient());

using var host = builder.Build();
await host.StartAsync();
var grains = host.Services.GetRequiredService<IGrainFactory>();
var ledger = host.Services.GetRequiredService<ISynodClient>();

var wallet = grains.GetGrain<IWallet>("wallets:ada");
await wallet.TopUpAsync("top-up-1", 25m);
await wallet.ReserveAsync("order-1", 10m);
await wallet.CaptureAsync("parcel-1", "order-1", 8m);
await wallet.RefundAsync("refund-1", "parcel-1", 3m);
var account = await wallet.ReadAsync();
Console.WriteLine($"Balance {Books.Euro.ToMajor(account.Balance)}, available {Books.Euro.ToMajor(account.Available)}");

try
{
    await wallet.ReserveAsync("order-2", 99m);
}
catch (SynodProblemException refusal)
{
    Console.WriteLine($"Refused: {refusal.Problem.Code}");
}

// In production, pin the keys. A key that the ledger itself hands out proves nothing about it.
var keys = await ledger.ReadKeysAsync(Books.Name);
await ledger.VerifiedReceiptAsync(Books.Name, TransactionId.Parse("refund-1"), trusted: keys);
Console.WriteLine("The receipt of refund-1 is valid.");

var inbox = grains.GetGrain<IInbox>("wallets:ada");
while ((await inbox.ReadAsync()).Length < 5)
{
    await Task.Delay(100);
}

Console.WriteLine(string.Join(Environment.NewLine, await inbox.ReadAsync()));
await host.StopAsync();
