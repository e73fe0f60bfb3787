using Synod.Client;
using Synod.Engine.Ports;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>
/// Finds the ledgers with a prefix that have grown or were purged, without a request for any that sleeps, and hands them to the backlog.
/// Its <see cref="Snapshot"/> lets a later activation go on without missing a block (docs/internals/subscriptions.md).
/// </summary>
/// <remarks>It runs on the scheduler of its grain.</remarks>
internal sealed class PrefixWatch
{
    private readonly SynodClient _client;
    private readonly PrefixSubscription _subscription;
    private readonly PrefixBacklog _backlog;
    private readonly Timestamp? _skipsUntil;

    private Timestamp? _completeAt;
    private string? _scanAfter;
    private ulong _directoryHeight;

    // The service's time of the last list.
    private Timestamp _readAt;

    // The lists of changes come more often at first, because a shard that is starting is in none.
    private int _turnsBetweenChanges;
    private int _turnsUntilChanges;

    public PrefixWatch(SynodClient client, PrefixSubscription subscription, PrefixBacklog backlog, PrefixWatchState state)
    {
        _client = client;
        _subscription = subscription;
        _backlog = backlog;
        _skipsUntil = state.SkipsUntil;
        _completeAt = state.CompleteAt;
        _scanAfter = state.ScanAfter;
        _directoryHeight = state.DirectoryHeight ?? 0;
        foreach (var ledger in state.Behind)
        {
            backlog.Add(ledger);
        }
    }

    /// <summary>The state of a subscription that begins now.</summary>
    public static async Task<PrefixWatchState> BeginAsync(SynodClient client, PrefixSubscription subscription, CancellationToken stop)
    {
        Timestamp? skipsUntil = null;
        if (subscription.Options.After == SynodClient.Now)
        {
            // From the silo's start: the application may have created a ledger since, and that is delivered whole.
            var now = (await client.ReadHeadsAsync(Timestamp.Max, stop)).Now;
            skipsUntil = HeadWatch.Before(now, subscription.Age);
        }

        var directory = await client.ReadLedgerAsync(LedgerName.Directory, stop);
        return new PrefixWatchState { SkipsUntil = skipsUntil, CompleteAt = skipsUntil, DirectoryHeight = directory.Heads[0].Height };
    }

    /// <summary>The state from which a later activation finds all events that are undelivered now.</summary>
    public PrefixWatchState Snapshot() => new()
    {
        SkipsUntil = _skipsUntil,
        CompleteAt = _completeAt,
        ScanAfter = _scanAfter,
        DirectoryHeight = _directoryHeight,
        Behind = [.. _backlog.Behind.OrderBy(ledger => ledger.Value, StringComparer.Ordinal)],
    };

    /// <summary>Reads what has changed since the last turn, which was one period ago.</summary>
    /// <returns>True if it has read the list of changes, as it does once a minute. A snapshot is then worth saving.</returns>
    public async Task<bool> TurnAsync(CancellationToken stop)
    {
        var readsChanges = _turnsUntilChanges == 0;
        var list = readsChanges ? await ReadChangesAsync(stop) : await ReadNewAsync(stop);
        _readAt = list.Now;
        if (_scanAfter is not null && _backlog.Waiting < SynodClient.MaxPage)
        {
            await ScanPageAsync(_scanAfter, stop);
        }

        if (list.Heads.FirstOrDefault(head => head.Ledger == LedgerName.Directory) is { } directory)
        {
            await ReadTombstonesAsync(directory.Height, stop);
        }

        return readsChanges;
    }

    // The shards whose newest block is recent. This is the cheap list, but it lacks a block that a failure has delayed.
    private async Task<HeadList> ReadNewAsync(CancellationToken stop)
    {
        var list = await _client.ReadHeadsAsync(HeadWatch.Before(_readAt, HeadWatch.Overlap), stop);
        _backlog.Note(list.Heads);
        _turnsUntilChanges--;
        return list;
    }

    // The shards that are awake, or were since the last complete list. If ledgers do not sleep, these are all.
    private async Task<HeadList> ReadChangesAsync(CancellationToken stop)
    {
        var since = _completeAt is { } last ? HeadWatch.Before(last, HeadWatch.OverlapOfChanges) : Timestamp.Max;
        var list = await _client.ReadChangedHeadsAsync(since, stop);
        _backlog.Note(list.Heads);
        if (list.Complete == true)
        {
            _backlog.KeepOnly(list.Heads);
        }

        // A service that is starting may not let ledgers sleep yet. Its list then lacks the sleeping ones, although it is complete.
        if (list.Sleeps == true)
        {
            AdvanceTo(list);
        }

        _turnsBetweenChanges = Math.Min((2 * _turnsBetweenChanges) + 1, HeadWatch.TurnsInMinute - 1);
        _turnsUntilChanges = _turnsBetweenChanges;
        return list;
    }

    private void AdvanceTo(HeadList changes)
    {
        if (_completeAt is not null && changes.Complete == true)
        {
            _completeAt = changes.Now;
        }
        else if (_scanAfter is null && (_completeAt is not { } last || last < HeadWatch.Before(changes.Now, HeadWatch.MaxIncomplete)))
        {
            // The subscription is new, or the change rows do not reach back to its last list. A scan of all heads covers the gap.
            _completeAt = changes.Now;

            // A page begins after a name, and the prefix may itself be one.
            _scanAfter = _subscription.Prefix.Length == 0 ? "" : _subscription.Prefix[..^1];
        }
    }

    private async Task ScanPageAsync(string after, CancellationToken stop)
    {
        var page = await _client.ReadHeadPageAsync(after, stop);
        _backlog.Note(page.Heads);
        if (page.Sleeps == true)
        {
            _scanAfter = page.Next is { } next && !IsPastPrefix(next) ? next : null;
        }
    }

    private bool IsPastPrefix(string name) =>
        string.CompareOrdinal(name, _subscription.Prefix) > 0 && !name.StartsWith(_subscription.Prefix, StringComparison.Ordinal);

    // No list of heads has a purged ledger. The ledger list's chain has its tombstone.
    private async Task ReadTombstonesAsync(ulong height, CancellationToken stop)
    {
        if (height <= _directoryHeight)
        {
            // A recovery with data loss lowers the height.
            _directoryHeight = height;
            return;
        }

        var blocks = BlockPage.Decode(await _client.ReadBlockPageAsync(LedgerName.Directory, 0, _directoryHeight + 1, stop));
        foreach (var change in blocks.SelectMany(block => BlockCodec.Decode(block.Bytes).Entries).OfType<LedgerStateChanged>())
        {
            if (change.State == LedgerState.Deleted && _subscription.Covers(change.Name))
            {
                _backlog.Forget(change.Name);
            }
        }

        _directoryHeight += (ulong)blocks.Count;
    }
}
