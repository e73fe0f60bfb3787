using System.Text;
using Confluent.Kafka;

namespace Relay;

/// <summary>Sends events to a topic of Kafka.</summary>
internal static class ToKafka
{
    public static async Task RunAsync(Feed feed, string brokers, string topic)
    {
        var config = new ProducerConfig
        {
            BootstrapServers = brokers,

            // An event is confirmed when all replicas in sync have it. The producer's own retries neither repeat nor reorder events.
            Acks = Acks.All,
            EnableIdempotence = true,
        };
        using var producer = new ProducerBuilder<string, byte[]>(config).Build();
        await feed.RunAsync((happened, json) => producer.ProduceAsync(topic, new Message<string, byte[]>
        {
            // The events of one transaction share a partition, and so keep their order.
            Key = happened.Subject,
            Value = json,
            Headers = [new Header("content-type", Encoding.ASCII.GetBytes(Feed.MediaType))],
        }));
    }
}
