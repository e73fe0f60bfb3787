using Relay;
using Synod.Client;
using Synod.Ledger;

if (args is not [var servers, var ledger, var cursorFile, ("rabbitmq" or "kafka") and var kind, var broker, var target])
{
    await Console.Error.WriteLineAsync("Usage: relay SERVER[,SERVER] LEDGER CURSOR-FILE (rabbitmq URL QUEUE | kafka HOST:PORT TOPIC)");
    return 2;
}

try
{
    using var http = new HttpClient();
    var synod = new SynodClient(http, new SynodClientOptions
    {
        Addresses = [.. servers.Split(',').Select(server => new Uri(server))],
        ApiKey = Environment.GetEnvironmentVariable("SYNOD_API_KEY"),
    });
    var feed = new Feed(synod, LedgerName.Parse(ledger), cursorFile);
    await (kind == "kafka" ? ToKafka.RunAsync(feed, broker, target) : ToRabbitMq.RunAsync(feed, new Uri(broker), target));
    return 0;
}
catch (Exception failure)
{
    // Every failure has the same remedy: start again, after the saved cursor.
    await Console.Error.WriteLineAsync($"The relay has stopped. {failure.GetType().Name}: {failure.Message}");
    return 1;
}
