using RabbitMQ.Client;

namespace Relay;

/// <summary>Sends events to a durable queue of RabbitMQ.</summary>
internal static class ToRabbitMq
{
    public static async Task RunAsync(Feed feed, Uri broker, string queue)
    {
        await using var connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();

        // With both options, a publication ends when the broker has stored the message, and throws if the broker refuses it.
        await using var channel = await connection.CreateChannelAsync(
            new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));
        await channel.QueueDeclareAsync(queue, durable: true, exclusive: false, autoDelete: false);
        await feed.RunAsync(async (happened, json) =>
        {
            var properties = new BasicProperties
            {
                MessageId = $"{happened.Source}#{happened.Id}",
                ContentType = Feed.MediaType,
                Persistent = true,
            };

            // Without "mandatory" the broker would confirm and drop a message whose queue is gone.
            await channel.BasicPublishAsync(exchange: "", queue, mandatory: true, properties, json);
        });
    }
}
