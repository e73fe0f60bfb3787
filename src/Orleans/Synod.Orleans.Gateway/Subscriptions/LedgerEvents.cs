using Synod.Client;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>Reads the events of one ledger for a subscription, and gives each its <see cref="LedgerEvent.History"/>.</summary>
/// <remarks>
/// The history comes from the ledger, and not from the position. A crash can leave a grain with lost events that the position has not
/// reached, and the subscription then goes on without a stop.
/// </remarks>
internal sealed class LedgerEvents(SynodClient client, LedgerName ledger, EventQuery query)
{
    private LedgerHistory? _history;
    private bool _mayReadLedger = true;

    /// <summary>Reads the ledger with a strong read, and keeps its history for the next pages.</summary>
    public async Task<LedgerDetails> ReadLedgerAsync(CancellationToken stop)
    {
        var details = await client.ReadLedgerAsync(ledger, stop);
        _history = new LedgerHistory(details.CreatedAt, details.Timelines ?? []);
        return details;
    }

    /// <param name="waits">True to wait some seconds for an event if there is none.</param>
    public async Task<EventSlice> ReadPageAsync(string cursor, bool waits, CancellationToken stop)
    {
        var page = await client.ReadEventPageAsync(ledger, cursor, query, waits, stop);

        // An event that is lost in the known history, and yet was just read, shows that there was a recovery since.
        if (_mayReadLedger && page.Events.Any(happened => _history?.HasLost(happened.Id) != false))
        {
            await RefreshHistoryAsync(stop);
        }

        return page with { Events = [.. page.Events.Select(happened => happened with { History = _history })] };
    }

    /// <summary>The cursor of the last event that a position shares with the ledger; null unless the ledger has lost it.</summary>
    public async Task<string?> FindCommonCursorAsync(string cursor, CancellationToken stop)
    {
        try
        {
            await client.ReadEventPageAsync(ledger, cursor, query, waits: false, stop);
            return null;
        }
        catch (SynodProblemException e) when (e.Status is 404 or 410)
        {
            // Null for a ledger that is missing or purged.
            return e.Problem.After;
        }
    }

    private async Task RefreshHistoryAsync(CancellationToken stop)
    {
        try
        {
            await ReadLedgerAsync(stop);
        }
        catch (SynodProblemException e) when (e.Status == 403)
        {
            // A key for only some accounts may still read their events.
            _mayReadLedger = false;
            _history = null;
        }
    }
}
