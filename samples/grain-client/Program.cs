using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Ledger;

var builder = Host.CreateApplicationBuilder(args);
var stores = builder.Configuration["LEDGER_STORES"] ?? builder.Configuration["LEDGER_STORE"] ?? "UseDevelopmentStorage=true";
builder.UseOrleansClient(client => client.UseSynod(options => options.Stores = stores.Split(' ')));
using var host = builder.Build();
await host.StartAsync();
var ledger = host.Services.GetRequiredService<ISynodClient>();

var (shop, euro, bank, ada) = (LedgerName.Parse("shop"), Asset.Parse("EUR/2"), AccountId.Parse("bank"), AccountId.Parse("ada"));
await ledger.CreateLedgerAsync(shop);
await ledger.OpenAccountAsync(shop, new(bank, euro) { NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited });
await ledger.OpenAccountAsync(shop, new(ada, euro));

for (var n = 1; n <= builder.Configuration.GetValue("payments", 3); n++)
{
    await ledger.SubmitAsync(shop, new(TransactionId.Parse($"pay-{n}"), new Transfer(bank, ada, euro.ToAmount(10m))));
    Console.WriteLine($"Paid {n}");
}

var (hold, refund) = (TransactionId.Parse("hold-1"), TransactionId.Parse("refund-1"));
await ledger.SubmitAsync(shop, new(hold, new Transfer(ada, bank, euro.ToAmount(5m))) { Pending = new() });
await ledger.ReverseAsync(shop, new(refund, TransactionId.Parse("pay-1")));

// In production, pin the keys: a key that the service itself hands out proves nothing about it.
await ledger.VerifiedReceiptAsync(shop, refund, trusted: await ledger.ReadKeysAsync(shop));
var account = await ledger.ReadAccountAsync(shop, ada);
Console.WriteLine($"The refund is proved. Ada has {account.Balance} cents, and {account.Available} are available.");
await host.StopAsync();
