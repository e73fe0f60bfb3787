using Orleans.Storage;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>What the feeds of a subscription share.</summary>
/// <param name="SkipsUntil">Events up to this time are not delivered; null to deliver all.</param>
internal sealed record FeedContext(
    PrefixSubscription Subscription, SynodClient Client, PrefixStorage Storage, IGrainFactory Grains, DeliveryPass DeliveryPass,
    Timestamp? SkipsUntil);

/// <summary>
/// Delivers the events of one ledger of a subscription with a prefix, one page in each step. A <em>pass</em> reads the ledger's heights,
/// delivers all pages, and saves these heights with the cursor. A ledger that is listed with the saved heights is therefore not read.
/// </summary>
/// <remarks>It runs on the scheduler of its grain, and one step at a time.</remarks>
internal sealed class LedgerFeed(LedgerName ledger, FeedContext context)
{
    private readonly LedgerEvents _events = new(context.Client, ledger, context.Subscription.Options.Query);

    // By shard.
    private readonly Dictionary<int, HeadSummary> _listed = [];

    // True if the ledger may have changed since the last pass began.
    private bool _hasNews = true;

    // Null until it is read, and after a conflict.
    private StoredRecord<LedgerPosition>? _stored;

    // Null between passes.
    private Pass? _pass;

    // True if the stored position was taken back, perhaps during a step.
    private bool _mustReload;

    public LedgerName Ledger => ledger;

    public LagClock Clock { get; } = new();

    /// <summary>True if the ledger is purged. The next step then clears its position.</summary>
    public bool IsPurged { get; private set; }

    /// <summary>False if all events of the listed heights are delivered, or the position of a purged ledger is cleared.</summary>
    public bool HasWork => _hasNews || _mustReload || _pass is not null;

    /// <summary>Where the delivery of a ledger without a position begins.</summary>
    public static async Task<string> FindFirstCursorAsync(
        SynodClient client, LedgerName ledger, EventQuery query, Timestamp? skipsUntil, CancellationToken stop)
    {
        if (skipsUntil is null)
        {
            return SynodClient.Start;
        }

        // In this order: the cursor is then before any block that the heads lack.
        var end = await ((IEventPages)client).ReadEventsAsync(ledger, SynodClient.Now, query, stop);
        var heads = (await client.ReadLedgerAsync(ledger, stop)).Heads;
        return heads.All(head => head.Timestamp <= skipsUntil) ? end.Next : SynodClient.Start;
    }

    /// <summary>Takes the height of a shard from a list of heads.</summary>
    public void Note(HeadSummary head)
    {
        // Not only higher: a recovery with data loss lowers a height, and the subscription must report that.
        if (!_listed.TryGetValue(head.Shard, out var known) || known.Height != head.Height)
        {
            _listed[head.Shard] = head;
            _hasNews = true;
        }
    }

    public void NotePurge()
    {
        IsPurged = true;
        _hasNews = true;
    }

    /// <summary>Makes the next step begin at the stored position.</summary>
    public void Reload() => _mustReload = true;

    /// <summary>Frees the page that has failed. The next step reads it again, and repeats the calls that had succeeded.</summary>
    public void DropPage()
    {
        if (_pass is { Page: { } page })
        {
            _pass.MaxBatch = page.MaxBatch;
            _pass.Page = null;
        }
    }

    /// <summary>Delivers a page. A failed step must be repeated, and goes on at the call that has failed.</summary>
    public async Task StepAsync(CancellationToken stop)
    {
        if (_mustReload)
        {
            _mustReload = false;
            _hasNews = true;
            _stored = null;
            _pass = null;
        }

        try
        {
            _stored ??= await context.Storage.ReadPositionAsync(ledger, stop);
            if (IsPurged)
            {
                await ForgetAsync(_stored, stop);
            }
            else if (_pass is null && IsListedAs(_stored.State))
            {
                _hasNews = false;
            }
            else
            {
                _pass ??= await BeginPassAsync(_stored.State.Cursor, stop);
                await DeliverPageAsync(_pass, _stored, stop);
            }
        }
        catch (SynodProblemException e) when (e.Problem.Code is ProblemCodes.LedgerDeleted or ProblemCodes.LedgerNotFound)
        {
            // A ledger that was listed, and is not found, was lost in a restore.
            NotePurge();
        }
        catch (InconsistentStateException)
        {
            // Another activation has saved a position, or an earlier write that seemed to fail.
            _stored = null;
            _pass = null;
            throw;
        }
    }

    private async Task ForgetAsync(StoredRecord<LedgerPosition> stored, CancellationToken stop)
    {
        if (stored.State.Cursor is not null)
        {
            await stored.ClearAsync(stop);
        }

        _pass = null;
        _hasNews = false;
    }

    private async Task DeliverPageAsync(Pass pass, StoredRecord<LedgerPosition> stored, CancellationToken stop)
    {
        if (pass.Page is null)
        {
            var page = await _events.ReadPageAsync(pass.Cursor, waits: false, stop);
            Clock.Begin(page);

            // An empty page may have more behind it. Only one that does not move the cursor is the end.
            if (page.Next == pass.Cursor)
            {
                await stored.SaveAsync(pass.ToPosition(), stop);
                _pass = null;
                return;
            }

            // Most passes have one page, and so one write. A crash repeats at most the events of one page.
            if (page.Events.Count > 0 && pass.Cursor != (stored.State.Cursor ?? SynodClient.Start))
            {
                var before = stored.State;
                await stored.SaveAsync(new LedgerPosition { Cursor = pass.Cursor, Heights = before.Heights, Hashes = before.Hashes }, stop);
            }

            pass.Page = new PageDelivery(context.Subscription.Subscribers, page, KeysOf, pass.MaxBatch);
        }

        await pass.Page.DeliverAsync(context.Grains, context.DeliveryPass, stop);
        pass.Cursor = pass.Page.Page.Next;
        Clock.End(pass.Page.Page);
        pass.Page = null;
        pass.MaxBatch = int.MaxValue;
    }

    // A ledger that was behind when the last activation ended has no listed heights.
    private bool IsListedAs(LedgerPosition position) => _listed.Count > 0 && _listed.Values.All(head => IsAt(head, position));

    private static bool IsAt(HeadSummary head, LedgerPosition position) => position.Heights.GetValueOrDefault(head.Shard) == head.Height
        && (head.Hash is not { } hash || position.Hashes.GetValueOrDefault(head.Shard) == hash.ToString());

    private async Task<Pass> BeginPassAsync(string? cursor, CancellationToken stop)
    {
        _hasNews = false;

        // A strong read. A deposed leader could otherwise end the pass before the listed heights, since reads of events are local.
        var heads = (await _events.ReadLedgerAsync(stop)).Heads;
        cursor ??= await FindFirstCursorAsync(context.Client, ledger, context.Subscription.Options.Query, context.SkipsUntil, stop);
        return new Pass(heads) { Cursor = cursor };
    }

    private IEnumerable<string> KeysOf(LedgerEvent happened) => happened.Time <= context.SkipsUntil
        ? []
        : context.Subscription.KeysOf(happened).Select(key => SubscriberKey.Of(ledger, key));

    /// <param name="heads">The heads of the shards before the first read.</param>
    private sealed class Pass(IReadOnlyList<HeadDetails> heads)
    {
        /// <summary>The end of the last page that is delivered.</summary>
        public required string Cursor { get; set; }

        /// <summary>The page after it; null until it is read.</summary>
        public PageDelivery? Page { get; set; }

        /// <summary>The most events of that page in one call. It outlasts a dropped page, so that batches go on shrinking.</summary>
        public int MaxBatch { get; set; } = int.MaxValue;

        /// <summary>The position after its last page.</summary>
        public LedgerPosition ToPosition() => new()
        {
            Cursor = Cursor,
            Heights = heads.ToDictionary(head => head.Shard, head => head.Height),
            Hashes = heads.ToDictionary(head => head.Shard, head => head.Hash.ToString()),
        };
    }
}
