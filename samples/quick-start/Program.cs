using Synod.Client;
using Synod.Ledger;

using var http = new HttpClient { BaseAddress = new(Environment.GetEnvironmentVariable("SYNOD_SERVER") ?? "http://127.0.0.1:5080") };
var ledger = new SynodClient(http);
var transfer = new Transfer(AccountId.Parse("bank"), AccountId.Parse("wallets:ada"), Asset.Parse("EUR/2").ToAmount(25m));
var paid = await ledger.SubmitAsync(LedgerName.Parse("shop"), new(TransactionId.Parse("order-5"), transfer));
Console.WriteLine(paid.Value.Status);
