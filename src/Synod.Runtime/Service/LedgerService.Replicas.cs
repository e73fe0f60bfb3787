using Synod.Proofs;

namespace Synod.Runtime;

/// <content>
/// The notes of read replicas, and the service's part in fencing. Where ledgers sleep, the oldest one keeps the notes for all, since a note
/// in each would wake them.
/// </content>
public abstract partial class LedgerService
{
    // Null unless ledgers sleep. This process's list may be behind, and name a ledger that is being purged.
    private LedgerInfo? NotingLedger => Alarms is { IsOn: true } ? Census?.OldestOpen : null;

    /// <inheritdoc/>
    public async ValueTask<bool> NoteFollowerAsync(LedgerName ledger, NoteFollower note, bool readsAll, CancellationToken cancellationToken)
    {
        try
        {
            if (readsAll && NotingLedger is { } noting)
            {
                return await AskAsync(noting.Name, note with { IsOfAll = true }, cancellationToken);
            }
        }
        catch (Exception e) when (e is UnavailableException or LedgerNotFoundException)
        {
            // One ledger that does not answer must not keep the others from being copied.
        }

        return await AskAsync(ledger, note, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<KnownFollower>> ListFollowersAsync(
        LedgerName ledger, ListFollowers list, CancellationToken cancellationToken) => AnswerAsync<IReadOnlyList<KnownFollower>>(async () =>
    {
        var found = await FindAsync(ledger, cancellationToken);
        var own = await found.Shards[0].SettingsAsync(cancellationToken);
        var noting = NotingLedger;
        var ofAll = noting is null ? [] : NotesOfAll(await ReadListOrCopyAsync(noting, cancellationToken));
        return list.SelectFrom(own.Concat(ofAll), found.Time.GetUtcNow());
    });

    /// <summary>The addresses of a ledger's read replicas. For a deleted ledger, the oldest one that is left stands in.</summary>
    internal async Task<string[]> ListCopiesAsync(LedgerInfo ledger, CancellationToken cancellationToken) =>
        (ledger.IsDeleted ? Census?.OldestOpen : ledger) is { } noting
            ? [.. (await ListFollowersAsync(noting.Name, new ListFollowers(), cancellationToken)).Select(follower => follower.Address)]
            : [];

    /// <summary>Before a ledger's purge: copies the notes for all ledgers to the next one, if that may become the oldest.</summary>
    internal async Task PassOnNotesAsync(LedgerInfo ledger, CancellationToken cancellationToken)
    {
        if ((NotingLedger is null && NotesOfAll(await ReadSettingsAsync(ledger, cancellationToken)) is [])
            || await Directory.AskAsync(new FindHeir(ledger.Name), cancellationToken) is not { } next)
        {
            return;
        }

        // The purge of an older ledger may copy its notes here too late. So they are read there first.
        var ofOldest = await ReadNotesOfOldestAsync(ledger.Name, cancellationToken);
        Setting[] notes = [.. NotesOfAll(await ReadSettingsAsync(ledger, cancellationToken)), .. ofOldest];
        var there = await ReadSettingsAsync(next, cancellationToken);
        Command[] copies = [.. notes.ExceptBy(there.Select(one => one.Name), one => one.Name).Select(CopyOf)];
        var results = copies is [] ? [] : await (await FirstShardOfAsync(next)).SubmitAsync(copies, cancellationToken);

        // A copy is refused if its read replica has noted itself there meanwhile.
        if (results.OfType<CommandResult.Failed>().FirstOrDefault() is { } failed)
        {
            throw failed.Why;
        }

        static ChangeSetting CopyOf(Setting note) => new(note.Name, note.Value, null);
    }

    /// <summary>The key that signs the list of ledgers, by a strong read.</summary>
    internal async Task<VerifierKey> ConfirmKeyAsync(CancellationToken cancellationToken) =>
        VerifierKey.Parse(await Directory.AskAsync(new ConfirmKey(), cancellationToken));

    /// <summary>The settings of a ledger.</summary>
    internal async Task<IReadOnlyList<Setting>> ReadSettingsAsync(LedgerInfo ledger, CancellationToken cancellationToken) =>
        await (await FirstShardOfAsync(ledger)).SettingsAsync(cancellationToken);

    /// <summary>
    /// Gives a setting the same text in all ledgers but a consortium's, or only in the oldest if they sleep. It works while fenced.
    /// </summary>
    /// <returns>False if one fails.</returns>
    internal async Task<bool> SetInEachLedgerAsync(string name, string value, CancellationToken cancellationToken)
    {
        var ledgers = NotingLedger is { } noting ? [noting] : (await Directory.LedgersAsync(cancellationToken))
            .Where(ledger => ledger.Members is null && ledger.State < LedgerState.Ending);
        var results = await Task.WhenAll(ledgers.Select(async ledger =>
        {
            var before = (await ReadSettingsAsync(ledger, cancellationToken)).FirstOrDefault(setting => setting.Name == name);
            return await (await FirstShardOfAsync(ledger))
                .SubmitAsync([new ChangeSetting(name, value, before?.Position)], cancellationToken);
        }));
        return results.All(result => result is [CommandResult.Done]);
    }

    private static Setting[] NotesOfAll(IEnumerable<Setting> settings) =>
        [.. KnownFollower.In(settings).Where(known => known.Follower.IsOfAll).Select(known => known.Setting)];

    private async Task<IReadOnlyList<Setting>> ReadListOrCopyAsync(LedgerInfo oldest, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadSettingsAsync(oldest, cancellationToken);
        }
        catch (UnavailableException stopped) when (stopped.Reason == UnavailableReason.Stopped && Alarms is { } watch)
        {
            try
            {
                var notes = new FencingNotes(watch.Store, watch.Options.AcceptorTimeout, watch.Time);
                return await notes.ReadListAsync(oldest.Name, cancellationToken)
                    ?? throw new UnavailableException(stopped.Reason, stopped.Message, stopped);
            }
            catch (NoQuorumException e)
            {
                throw new UnavailableException(UnavailableReason.NoQuorum, e.Message, e);
            }
        }
    }

    private async Task<Setting[]> ReadNotesOfOldestAsync(LedgerName without, CancellationToken cancellationToken)
    {
        LedgerName? ended = null;
        while (await Directory.AskAsync(new FindOldest(without), cancellationToken) is { } oldest && oldest.Name != ended)
        {
            try
            {
                return NotesOfAll(await ReadSettingsAsync(oldest, cancellationToken));
            }
            catch (Exception e) when (LedgerDeletions.IsTombstone(e) || e is UnavailableException { Reason: UnavailableReason.Stopped })
            {
                // A purge has passed its notes on. A ledger that needs an operator must not hold up the others.
                ended = oldest.Name;
            }
        }

        return [];
    }

    private async Task<IShard> FirstShardOfAsync(LedgerInfo ledger) => (FindOpen(ledger.Name) ?? await OpenAsync(ledger)).Shards[0];
}

/// <summary>The directory's <see cref="LedgerCensus.OldestOpen"/> once a ledger is purged, read after leadership is confirmed.</summary>
internal sealed record FindOldest(LedgerName Without) : ShardQuestion<LedgerInfo?>
{
    internal override async ValueTask<LedgerInfo?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => LedgerCensus.OpenByAge(state).FirstOrDefault(ledger => ledger.Name != Without));
    }
}

/// <summary>The ledger after a sealed one by age, by a strong read; null if none follows, or an older one is not sealed.</summary>
internal sealed record FindHeir(LedgerName Ledger) : ShardQuestion<LedgerInfo?>
{
    internal override async ValueTask<LedgerInfo?> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => LedgerCensus.OpenByAge(state).Zip(LedgerCensus.OpenByAge(state).Skip(1))
            .TakeWhile(pair => pair.First.State == LedgerState.Sealed).FirstOrDefault(pair => pair.First.Name == Ledger).Second);
    }
}
