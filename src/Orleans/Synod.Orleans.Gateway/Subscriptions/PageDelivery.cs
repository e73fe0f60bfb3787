using Synod.Client;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>The calls that a page of events still needs: those of different grains in parallel, and those of one grain in order.</summary>
/// <param name="maxBatch">The most events in one call.</param>
internal sealed class PageDelivery(
    SubscriberGrains subscribers, EventSlice page, Func<LedgerEvent, IEnumerable<string>> keysOf, int maxBatch = int.MaxValue)
{
    private readonly Recipient[] _recipients =
    [
        .. page.Events.SelectMany(keysOf, (happened, key) => (happened, key)).GroupBy(call => call.key, call => call.happened)
            .Select(events => new Recipient(subscribers, events.Key, [.. events], maxBatch)),
    ];

    public EventSlice Page => page;

    /// <summary>The undelivered events, each counted once for each of its grains.</summary>
    public int EventsLeft => _recipients.Sum(recipient => recipient.EventsLeft);

    /// <summary>The size to which failures have shrunk the batches of the grains that are not done.</summary>
    public int MaxBatch => _recipients.Where(recipient => recipient.EventsLeft > 0).Min(recipient => (int?)recipient.BatchSize) ?? maxBatch;

    /// <summary>Makes the remaining calls. A grain that fails gets no further event, and holds up no other grain.</summary>
    /// <exception cref="SubscriberException">The first failure, after all other grains are done.</exception>
    public async Task DeliverAsync(IGrainFactory grains, DeliveryPass pass, CancellationToken stop)
    {
        RequestContext.Set(DeliveryPass.ContextName, pass);
        await Task.WhenAll(_recipients.Select(recipient => recipient.DeliverAsync(grains, stop)));
    }

    /// <summary>One grain, and its events in the page.</summary>
    private sealed class Recipient(SubscriberGrains subscribers, string key, LedgerEvent[] events, int maxBatch)
    {
        private int _delivered;

        public int BatchSize { get; private set; } = subscribers.TakesBatches ? maxBatch : 1;

        public int EventsLeft => events.Length - _delivered;

        public async Task DeliverAsync(IGrainFactory grains, CancellationToken stop)
        {
            while (EventsLeft > 0)
            {
                stop.ThrowIfCancellationRequested();
                var batch = events[_delivered..(_delivered + Math.Min(BatchSize, EventsLeft))];
                try
                {
                    await ClientTracing.DeliverAsync(subscribers.Interface, batch, () => CallAsync(subscribers.Find(grains, key), batch))
                        .WaitAsync(stop);
                }
                catch (Exception e) when (!stop.IsCancellationRequested)
                {
                    // Retry with half as many events. The batch may have been too large for the call's timeout. And if a single event
                    // makes the subscriber fail, repeated halving delivers the events before it, and isolates that event.
                    BatchSize = (batch.Length + 1) / 2;
                    throw new SubscriberException($"The grain '{key}' fails at {Describe(batch)}: {e.Message}", e);
                }

                _delivered += batch.Length;
            }
        }

        private static string Describe(LedgerEvent[] batch) => batch is [var only]
            ? $"the event {only.Id} ({only.Subject})"
            : $"the {batch.Length} events from {batch[0].Id} to {batch[^1].Id}";

        private Task CallAsync(ISynodSubscriber grain, LedgerEvent[] batch) =>
            subscribers.TakesBatches ? ((ISynodBatchSubscriber)grain).OnEventsAsync(batch) : grain.OnEventAsync(batch[0]);
    }
}
