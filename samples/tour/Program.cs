// The common calls of ISynodClient, on a ledger in memory. The examples in that interface's documentation are quoted from this file.
using Synod.Client;
using Synod.Ledger;
using Synod.Testing;

await using var memory = new SynodTestLedger();
var client = memory.Client;

// Create a ledger.
var shop = LedgerName.Parse("shop");
await client.CreateLedgerAsync(shop);

// Open accounts.
var euro = Asset.Parse("EUR/2");
var bank = AccountId.Parse("bank");
var ada = AccountId.Parse("wallets:ada");
var sales = AccountId.Parse("sales");
await client.OpenAccountAsync(shop, new OpenAccount(bank, euro) { NormalSide = NormalSide.Debit });
await client.OpenAccountAsync(shop, new OpenAccount(ada, euro));
await client.OpenAccountAsync(shop, new OpenAccount(sales, euro));

// Move money.
var topUp = new Transfer(Debit: bank, Credit: ada, euro.ToAmount(100.00m));
await client.SubmitAsync(shop, new SubmitTransaction(TransactionId.Parse("top-up-1"), topUp));

// Handle a refusal.
try
{
    var purchase = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(500.00m));
    await client.SubmitAsync(shop, new SubmitTransaction(TransactionId.Parse("order-1"), purchase));
}
catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.InsufficientFunds)
{
    Console.WriteLine("Ada cannot afford order-1.");
}

// Reserve money, and post it.
var order = TransactionId.Parse("order-2");
var estimate = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(30.00m));
await client.SubmitAsync(shop, new SubmitTransaction(order, estimate) { Pending = new PendingTerms(TimeoutSeconds: 3_600) });
await client.PostAsync(shop, order, amounts: [euro.ToAmount(25.00m)]);

// Reserve money for an order of several parcels.
var parcels = TransactionId.Parse("order-3");
var price = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(40.00m));
await client.SubmitAsync(shop, new SubmitTransaction(parcels, price) { Pending = new PendingTerms(TimeoutSeconds: 3_600) });

// Capture a part.
var parcel = TransactionId.Parse("order-3-parcel-1");
await client.CaptureAsync(shop, new CapturePending(parcel, TransactionId.Parse("order-3"), [euro.ToAmount(15.00m)]));

// Release the rest.
var voided = await client.VoidAsync(shop, TransactionId.Parse("order-3"));
Console.WriteLine($"order-3 is {voided.Value.Status}.");

// Settle a reservation at its real price, which may be higher.
var job = TransactionId.Parse("job-1");
var quote = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(2.00m));
await client.SubmitAsync(shop, new SubmitTransaction(job, quote) { Pending = new PendingTerms(TimeoutSeconds: 600) });
await client.SettleAsync(shop, new SettlePending(job, Price: euro.ToAmount(2.40m)));

// Refund a part.
var refund = new ReverseTransaction(TransactionId.Parse("order-2-refund-1"), reverses: TransactionId.Parse("order-2"))
{
    Amounts = [euro.ToAmount(5.00m)],
};
await client.ReverseAsync(shop, refund);

// Submit independent transactions.
SubmitTransaction[] fees =
[
    new(TransactionId.Parse("fee-1"), new Transfer(Debit: ada, Credit: sales, euro.ToAmount(1.00m))),
    new(TransactionId.Parse("fee-2"), new Transfer(Debit: ada, Credit: sales, euro.ToAmount(900.00m))),
];
foreach (var result in await client.SubmitManyAsync(shop, fees).IncludingFailures())
{
    Console.WriteLine($"{result.Id}: {result.Problem?.Code ?? "done"}");
}

// Correct a transaction atomically.
Command[] correction =
[
    new ReverseTransaction(TransactionId.Parse("fee-1-undone"), reverses: TransactionId.Parse("fee-1")),
    new SubmitTransaction(TransactionId.Parse("fee-1-corrected"), new Transfer(Debit: ada, Credit: sales, euro.ToAmount(2.00m))),
];
await client.SubmitBatchAsync(shop, correction, atomic: true);

// Read a balance.
var wallet = await client.ReadAccountAsync(shop, ada);
Console.WriteLine($"Ada can spend {wallet.Asset.ToDecimal(wallet.Available)} EUR.");

// List transactions.
await foreach (var transaction in client.ListTransactionsAsync(shop, new TransactionQuery { Account = bank }))
{
    Console.WriteLine($"{transaction.Id} is {transaction.Status}.");
}

// Verify a receipt.
// In production, pin the keys: keys that come from the service prove nothing about it.
var keys = await client.ReadKeysAsync(shop);
var receipt = await client.VerifiedReceiptAsync(shop, TransactionId.Parse("top-up-1"), trusted: keys);
Console.WriteLine($"The receipt proves a {receipt.Entry.GetType().Name} entry.");
