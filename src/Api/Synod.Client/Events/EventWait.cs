using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Client;

/// <summary>A client that can read events without waiting for new ones.</summary>
internal interface IEventPages
{
    /// <summary>The page after a cursor. An empty page is the end only if it does not move the cursor.</summary>
    Task<EventSlice> ReadEventsAsync(LedgerName ledger, string after, EventQuery query, CancellationToken cancellationToken);
}

/// <summary>The progress of a subscription to many ledgers. One host delivers for all that have a subscription of its name.</summary>
internal interface IManyLedgersProgress
{
    string Name { get; }

    /// <summary>A failure in this host that no poll has returned yet; null for none.</summary>
    Exception? PollFailure();

    /// <summary>The saved progress in each of its ledgers.</summary>
    Task<IReadOnlyList<EventProgress>> ReadAsync(IServiceProvider host, CancellationToken cancellationToken);
}

/// <summary>Lets a test wait until the subscriptions of its hosts have handled all events.</summary>
internal static class EventWait
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(10);

    public static async Task UntilHandledAsync(IEnumerable<IServiceProvider> hosts, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        IServiceProvider[] all = [.. hosts];
        if (!all.Any(host => host.GetServices<EventProgress>().Any() || host.GetServices<IManyLedgersProgress>().Any()))
        {
            throw new InvalidOperationException("There is no subscription to wait for. Call AddSynodEvents or AddSynodSubscription.");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout ?? DefaultTimeout);
        var cause = "The ledger does not respond.";
        try
        {
            while (await FindBehindAsync(await ListDeliveriesAsync(all, limit.Token), limit.Token) is { } behind)
            {
                cause = $"{behind.Name} has not started, or has not handled all events.";
                await Task.Delay(PollPeriod, limit.Token);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"The wait for the subscriptions ended after {timeout ?? DefaultTimeout}. {cause}");
        }
    }

    private static async Task<List<Delivery>> ListDeliveriesAsync(IServiceProvider[] hosts, CancellationToken cancellationToken)
    {
        var deliveries = new List<Delivery>();
        var listed = new HashSet<string>();
        foreach (var host in hosts)
        {
            deliveries.AddRange(host.GetServices<EventProgress>().Select(one => new Delivery(host, one)));
            foreach (var many in host.GetServices<IManyLedgersProgress>().Where(many => listed.Add(many.Name)))
            {
                deliveries.AddRange((await many.ReadAsync(host, cancellationToken)).Select(one => new Delivery(host, one)));
            }
        }

        // After the positions, so that a failure is seen even if its retry is among them.
        foreach (var many in hosts.SelectMany(host => host.GetServices<IManyLedgersProgress>()))
        {
            if (many.PollFailure() is { } failure)
            {
                ExceptionDispatchInfo.Throw(failure);
            }
        }

        return deliveries;
    }

    private static async Task<EventProgress?> FindBehindAsync(List<Delivery> deliveries, CancellationToken cancellationToken)
    {
        // All cursors are taken before any is checked. Otherwise a handler could cause an event for a subscription that was checked
        // already, and finish before its own check.
        var cursors = deliveries.ToDictionary(delivery => delivery, delivery => delivery.ReadCursor());
        foreach (var subscription in deliveries.GroupBy(one => one.Progress.IsShared ? one.Progress.Name : (object)one))
        {
            var isDone = false;
            foreach (var delivery in subscription)
            {
                isDone = isDone || await delivery.IsAtEndAsync(cursors[delivery], cancellationToken);
            }

            if (!isDone)
            {
                return subscription.First().Progress;
            }
        }

        return null;
    }

    private sealed record Delivery(IServiceProvider Host, EventProgress Progress)
    {
        public string? ReadCursor()
        {
            var (cursor, failure) = Progress.Poll();
            if (failure is not null)
            {
                ExceptionDispatchInfo.Throw(failure);
            }

            return cursor;
        }

        public async Task<bool> IsAtEndAsync(string? cursor, CancellationToken cancellationToken)
        {
            await using var scope = Host.CreateAsyncScope();
            var client = KeyedClients.RequireClient(scope.ServiceProvider, Progress.ClientKey);
            var pages = client as IEventPages ?? throw new NotSupportedException(
                "Waiting for subscriptions needs Synod's own ISynodClient, and the application has replaced or wrapped it.");
            try
            {
                await CatchUpWithClockAsync(client, cancellationToken);
                var after = cursor ?? SynodClient.Now;
                var page = await pages.ReadEventsAsync(Progress.Ledger, after, Progress.Query, cancellationToken);
                while (cursor is not null && page.Events.Count == 0 && page.Next != after)
                {
                    after = page.Next;
                    page = await pages.ReadEventsAsync(Progress.Ledger, after, Progress.Query, cancellationToken);
                }

                return cursor is not null && page.Events.Count == 0;
            }
            catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.LedgerNotFound)
            {
                // The test has not created this ledger, so it has no events.
                return true;
            }
        }

        // After a step of the test's clock, a strong read waits for the expiries that are due. A read of events does not.
        private async Task CatchUpWithClockAsync(ISynodClient client, CancellationToken cancellationToken)
        {
            try
            {
                await client.ReadLedgerAsync(Progress.Ledger, cancellationToken);
            }
            catch (SynodProblemException e) when (e.Status == 403)
            {
                // A key for only some accounts may still read their events.
            }
        }
    }
}
