// The Orleans client app of `machines faults`. Its arguments are the gateways' port and the URLs of all machines.
// It takes orders on standard input, runs them concurrently, and prints each when it is done:
//
//   pay LEDGER PAYEE ID   pays one minor unit from the account "world"
//   use ADDRESS:PORT      uses this gateway only
//   use all               uses the gateways of the machines that are ready

using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Synod.FaultApp;
using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;

var port = int.Parse(args[0], CultureInfo.InvariantCulture);
var builder = Host.CreateApplicationBuilder();
builder.Logging.ClearProviders();
builder.UseOrleansClient(client =>
{
    client.UseSynodMachines([.. args.Skip(1).Select(url => new SynodMachine(new Uri(url), port))]);
    client.Configure<ClientMessagingOptions>(messages => messages.ResponseTimeout = TimeSpan.FromSeconds(2));
    ChosenGateways.AddTo(client.Services);
});
using var host = builder.Build();
await host.StartAsync();
var (cluster, gateways) = (host.Services.GetRequiredService<IClusterClient>(), host.Services.GetRequiredService<ChosenGateways>());
while (await Console.In.ReadLineAsync() is { } line)
{
    _ = RunAsync(line);
}

async Task RunAsync(string order)
{
    try
    {
        await (order.Split(' ') switch
        {
            ["pay", var ledger, var payee, var id] => PayAsync(cluster.GetGrain<ILedgerGrain>(ledger), payee, id),
            ["use", "all"] => gateways.UseAsync(null),
            ["use", var gateway] => gateways.UseAsync(IPEndPoint.Parse(gateway)),
            _ => throw new FormatException("Unknown order."),
        });
        Console.WriteLine(order);
    }
    catch (Exception e)
    {
        await Console.Error.WriteLineAsync($"{order}: {e}");
        Environment.Exit(1);
    }
}

static async Task PayAsync(ILedgerGrain ledger, string payee, string id)
{
    var payment = new SubmitTransaction(
        TransactionId.Parse(id), [new Transfer(AccountId.Parse("world"), AccountId.Parse(payee), new Amount(1))], null, Metadata.None,
        default);
    using var repeats = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
    while (!await TryPayAsync(ledger, payment))
    {
        await repeats.WaitForNextTickAsync();
    }
}

static async Task<bool> TryPayAsync(ILedgerGrain ledger, SubmitTransaction payment)
{
    try
    {
        var result = (await ledger.SubmitAsync([payment], default))[0];
        return result is CommandResult.Refused refused
            ? throw new InvalidOperationException(refused.Why.Detail)
            : result is not CommandResult.Failed;
    }
    catch (Exception e) when (
        e is OrleansException or TimeoutException or OperationCanceledException or UnavailableException or OutcomeUnknownException)
    {
        return false;
    }
}
