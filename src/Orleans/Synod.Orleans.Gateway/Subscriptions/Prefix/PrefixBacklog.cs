using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Orleans.Storage;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>The ledgers of a subscription that may have undelivered events, and the workers that take turns on them.</summary>
/// <remarks>It runs on the scheduler of its grain.</remarks>
internal sealed partial class PrefixBacklog(FeedContext context, SubscriptionPace pace, ILogger log)
{
    private const int Workers = 64;

    // Ledgers that have failed have workers of their own, so that grains that hang do not hold up the other ledgers again and again.
    private const int RetryWorkers = 16;

    // A page may have a thousand events, and a bug in a grain may stop all ledgers.
    private const int MaxFailedPages = 100;

    // The ledgers that are behind, and those that were listed recently.
    private readonly Dictionary<LedgerName, LedgerFeed> _feeds = [];

    // Each of these is in one queue, is in a worker's step, or pauses before a retry.
    private readonly HashSet<LedgerName> _behind = [];
    private readonly Dictionary<LedgerName, Failing> _failing = [];
    private readonly Channel<LedgerFeed> _ready = Channel.CreateUnbounded<LedgerFeed>();
    private readonly Channel<LedgerFeed> _retries = Channel.CreateUnbounded<LedgerFeed>();

    /// <summary>The ledgers that may have undelivered events.</summary>
    public IReadOnlySet<LedgerName> Behind => _behind;

    /// <summary>How many ledgers wait for a worker, without those that have failed.</summary>
    public int Waiting => _ready.Reader.Count;

    /// <summary>The ledgers whose last step has failed.</summary>
    public IEnumerable<(LedgerName Ledger, DeliveryFailure Failure)> Failures => _failing.Select(one => (one.Key, one.Value.Failure));

    /// <summary>The state and the lag of each ledger that is <see cref="Behind"/>.</summary>
    public IEnumerable<LedgerDelivery> Deliveries =>
        _behind.Select(ledger => new LedgerDelivery(ledger, StateOf(ledger), _feeds[ledger].Clock.Lag));

    /// <summary>The state of a ledger, if it has undelivered events.</summary>
    public DeliveryState StateOf(LedgerName ledger) => _failing.GetValueOrDefault(ledger)?.Failure.State ?? DeliveryState.Behind;

    /// <summary>Queues the ledgers of the subscription whose heights have changed.</summary>
    public void Note(IEnumerable<HeadSummary> heads)
    {
        foreach (var head in heads.Where(head => context.Subscription.Covers(head.Ledger)))
        {
            var feed = FeedOf(head.Ledger);
            feed.Note(head);
            if (feed.HasWork)
            {
                Add(head.Ledger);
            }
        }
    }

    /// <summary>Queues a ledger, unless it is behind already.</summary>
    public void Add(LedgerName ledger)
    {
        if (_behind.Add(ledger))
        {
            Queue(FeedOf(ledger));
        }
    }

    /// <summary>Delivers a ledger from its stored position, which was taken back. It ends the pause after a failure.</summary>
    public void Resume(LedgerName ledger)
    {
        var feed = FeedOf(ledger);
        feed.Reload();
        if (_failing.Remove(ledger, out var failing) && failing.Pause is not null)
        {
            Queue(feed);
        }

        Add(ledger);
    }

    /// <summary>Has the position of a purged ledger cleared. Its undelivered events are gone.</summary>
    public void Forget(LedgerName ledger)
    {
        FeedOf(ledger).NotePurge();
        Add(ledger);
    }

    /// <summary>Frees the memory of the ledgers that are neither behind nor in a list of heads.</summary>
    public void KeepOnly(IEnumerable<HeadSummary> heads)
    {
        foreach (var ledger in _feeds.Keys.Except(_behind).Except(heads.Select(head => head.Ledger)).ToArray())
        {
            _feeds.Remove(ledger);
        }
    }

    /// <summary>Delivers until it is cancelled.</summary>
    public Task RunAsync(CancellationToken stop) => Task.WhenAll(
    [
        .. Enumerable.Range(0, Workers).Select(_ => WorkAsync(_ready, stop)),
        .. Enumerable.Range(0, RetryWorkers).Select(_ => WorkAsync(_retries, stop)),
        EndPausesAsync(stop),
    ]);

    private LedgerFeed FeedOf(LedgerName ledger)
    {
        if (!_feeds.TryGetValue(ledger, out var feed))
        {
            feed = new LedgerFeed(ledger, context);
            _feeds.Add(ledger, feed);
        }

        return feed;
    }

    private void Queue(LedgerFeed feed)
    {
        feed.Clock.Start();
        _ready.Writer.TryWrite(feed);
    }

    private async Task WorkAsync(Channel<LedgerFeed> queue, CancellationToken stop)
    {
        while (true)
        {
            var feed = await queue.Reader.ReadAsync(stop);
            var polls = context.Subscription.Failures.Polls;
            try
            {
                await feed.StepAsync(stop);
                EndStep(feed);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                Pause(feed, e, polls);
            }
        }
    }

    private void EndStep(LedgerFeed feed)
    {
        if (_failing.Remove(feed.Ledger, out var failing) && !failing.Failure.IsPassing)
        {
            LogRecovery(log, context.Subscription.Key, feed.Ledger);
        }

        if (feed.HasWork)
        {
            // At the end of the queue, so that a long history holds up no other ledger.
            Queue(feed);
            return;
        }

        feed.Clock.Stop();
        _behind.Remove(feed.Ledger);
        if (feed.IsPurged)
        {
            _feeds.Remove(feed.Ledger);
        }
    }

    private void Pause(LedgerFeed feed, Exception e, long pollsAtStart)
    {
        feed.Clock.Start();
        var failure = DeliveryFailure.Count(context.Subscription, e);
        if (failure.IsLostCall || e is InconsistentStateException)
        {
            failure = new DeliveryFailure($"A silo has ended or started: {e.Message}", IsPassing: true, e);
        }

        if (!failure.IsPassing)
        {
            context.Subscription.Failures.Post(failure.Cause, pollsAtStart);
        }

        var before = _failing.GetValueOrDefault(feed.Ledger);
        if (failure.Problem != before?.Failure.Problem)
        {
            LogFailure(log, failure.Level, context.Subscription.Key, feed.Ledger, failure.Problem, e);
        }

        var keepsPage = before?.KeepsPage == true || _failing.Count < MaxFailedPages;
        if (!keepsPage)
        {
            feed.DropPage();
        }

        var attempts = (before?.Attempts ?? 0) + 1;
        var delay = pace.Retries.DelayAfter(attempts, TimeSpan.Zero, Random.Shared.NextDouble());
        _failing[feed.Ledger] = new Failing(failure, attempts, keepsPage) { Pause = new RetryPause(delay, pollsAtStart) };
    }

    private async Task EndPausesAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(pace.Period);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var polls = context.Subscription.Failures.Polls;
            foreach (var (ledger, failing) in _failing.Where(one => one.Value.Pause?.IsOver(polls) == true))
            {
                failing.Pause = null;

                // A ledger that has lost one call with a silo must not wait behind the ledgers whose grains hang.
                var queue = failing is { Attempts: 1, Failure.IsPassing: true } ? _ready : _retries;
                queue.Writer.TryWrite(_feeds[ledger]);
            }
        }
    }

    /// <summary>It is a warning while the ledger is unavailable, and otherwise an error.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-subscription-or-an-event-handler-fails"/>
    [LoggerMessage(EventId = 2511, Message = "The subscription '{Subscription}' has failed for '{Ledger}', and tries again. {Problem}")]
    private static partial void LogFailure(
        ILogger log, LogLevel level, string subscription, LedgerName ledger, string problem, Exception exception);

    [LoggerMessage(EventId = 2512, Level = LogLevel.Information, Message = "The subscription '{Subscription}' goes on for '{Ledger}'.")]
    private static partial void LogRecovery(ILogger log, string subscription, LedgerName ledger);

    /// <param name="Attempts">The failed steps in a row.</param>
    /// <param name="KeepsPage">True if the ledger is one of those that keep their failed page in memory.</param>
    private sealed record Failing(DeliveryFailure Failure, int Attempts, bool KeepsPage)
    {
        /// <summary>Null once the retry is queued.</summary>
        public RetryPause? Pause { get; set; }
    }

    /// <summary>The wait before a retry. A test that polls for the subscription ends it early.</summary>
    private sealed class RetryPause(TimeSpan delay, long pollsBefore)
    {
        private readonly long _begunAt = Stopwatch.GetTimestamp();

        public bool IsOver(long polls) => polls > pollsBefore || Stopwatch.GetElapsedTime(_begunAt) >= delay;
    }
}
