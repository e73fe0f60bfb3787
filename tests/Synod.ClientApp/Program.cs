// An app that is a client of the cluster: it pays, one transaction after another, and reports its longest wait.
//
//   dotnet run --project tests/Synod.ClientApp -- 127.0.0.1:30000,127.0.0.1:30001 shop 1000
//   dotnet run --project tests/Synod.ClientApp -- UseDevelopmentStorage=true shop -

using System.Diagnostics;
using System.Globalization;
using System.Net;
using Azure.Data.Tables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;

if (args is not [var cluster, var name, var count, .. { Length: <= 1 } pause])
{
    await Console.Error.WriteLineAsync(
        """
        Usage: CLUSTER LEDGER PAYMENTS [MILLISECONDS]
        CLUSTER is the connection string of its tables, or GATEWAY[,GATEWAY...], or of machines http://HOST:PORT/GATEWAY_PORT[,...].
        PAYMENTS is a number, or - to pay until standard input ends.
        MILLISECONDS is the least time from one payment to the next.
        A cluster with API keys needs one in SYNOD_API_KEY.
        """);
    return 2;
}

var builder = Host.CreateApplicationBuilder();
builder.Logging.ClearProviders();
builder.UseOrleansClient(client =>
{
    // The table lists the live silos. Without it, the app would keep asking a gateway that hangs.
    _ = cluster.Contains('=', StringComparison.Ordinal)
        ? client.UseAzureStorageClustering(members =>
        {
            members.TableServiceClient = new TableServiceClient(cluster);
            members.TableName = "SynodMembers";
        })
        : cluster.StartsWith("http", StringComparison.Ordinal) ? client.UseSynodMachines([.. cluster.Split(',').Select(NodeOf)])
        : client.UseStaticClustering([.. cluster.Split(',').Select(IPEndPoint.Parse)]);
    client.Configure<ClusterOptions>(options => (options.ClusterId, options.ServiceId) = ("synod", "synod"));
    if (Environment.GetEnvironmentVariable("SYNOD_API_KEY") is { } key)
    {
        client.AddOutgoingGrainCallFilter(new SynodKey(key));
    }

    // A lost silo answers nothing: after two seconds the app asks again, through another one that the table lists.
    client.Configure<ClientMessagingOptions>(messages => messages.ResponseTimeout = TimeSpan.FromSeconds(2));
    client.Configure<GatewayOptions>(gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromSeconds(1));
});
using var host = builder.Build();
await host.StartAsync();
var ledger = host.Services.GetRequiredService<IClusterClient>().GetGrain<ILedgerGrain>(name);

using var repeats = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
using var pace = pause is [var ms] ? new PeriodicTimer(TimeSpan.FromMilliseconds(int.Parse(ms, CultureInfo.InvariantCulture))) : null;
var (longest, again) = (TimeSpan.Zero, 0);
var last = count == "-" ? int.MaxValue : int.Parse(count, CultureInfo.InvariantCulture);
var end = count == "-" ? Task.Run(Console.In.ReadToEnd) : new TaskCompletionSource().Task;
Require(await AskAsync(() => ledger.SubmitAsync([Open("world", Overdraft.Unlimited), Open("till", Overdraft.None)], default)));
for (var i = 1; i <= last && !end.IsCompleted; i++)
{
    var start = Stopwatch.GetTimestamp();
    Require(await AskAsync(() => ledger.SubmitAsync([Pay($"payment-{i}")], default)));
    longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(start).Ticks));
    Console.WriteLine($"Paid {i}");
    await (pace?.WaitForNextTickAsync() ?? default);
}

Console.WriteLine(string.Create(
    CultureInfo.InvariantCulture, $"All paid, the longest wait {longest.TotalMilliseconds:0} ms, {again} asked again"));
await host.StopAsync();
return 0;

// Repeats a request until it is answered. The id of a payment makes sure that it counts once. An app whose cluster is gone when it should
// end does not ask for ever.
async Task<IReadOnlyList<CommandResult>> AskAsync(Func<Task<IReadOnlyList<CommandResult>>> ask)
{
    var start = Stopwatch.GetTimestamp();
    while (!end.IsCompleted || Stopwatch.GetElapsedTime(start) < TimeSpan.FromSeconds(30))
    {
        try
        {
            var results = await ask();
            if (results.All(r => r is not CommandResult.Failed))
            {
                return results;
            }
        }
        catch (Exception e) when (
            e is OrleansException or TimeoutException or OperationCanceledException or UnavailableException or OutcomeUnknownException)
        {
            // A silo is lost, and another one will answer.
        }

        again++;
        await repeats.WaitForNextTickAsync();
    }

    throw new TimeoutException("The app should end, and nobody has answered its last request for half a minute.");
}

static void Require(IReadOnlyList<CommandResult> results)
{
    if (results.OfType<CommandResult.Refused>().FirstOrDefault() is { } refused)
    {
        throw new InvalidOperationException(refused.Why.Detail);
    }
}

static SynodMachine NodeOf(string url) => new(new Uri(url), int.Parse(url.Split('/')[^1], CultureInfo.InvariantCulture));

static OpenAccount Open(string id, Overdraft overdraft) =>
    new(AccountId.Parse(id), Asset.Parse("EUR/2"), NormalSide.Credit, overdraft, Metadata.None);

static SubmitTransaction Pay(string id) => new(
    TransactionId.Parse(id), [new Transfer(AccountId.Parse("world"), AccountId.Parse("till"), new Amount(1))], null, Metadata.None,
    default);
