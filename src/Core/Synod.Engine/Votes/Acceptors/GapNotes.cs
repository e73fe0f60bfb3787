using System.Globalization;
using System.Text.Json;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>A stored reminder that some acceptor may lack votes of a sleeping ledger, so that repair must check that ledger.</summary>
/// <param name="Name">The name under which the reminder is stored.</param>
/// <param name="Ledger">The ledger, which has one shard; null if the reminder is damaged or belongs to another store.</param>
/// <param name="Height">The height of the ledger's newest block when the ledger fell asleep.</param>
internal sealed record GapNote(string Name, LedgerName? Ledger, ulong Height);

/// <summary>
/// Stores the two kinds of record that the repair of missed votes needs (docs/reference/formats.md, "Missed votes"). A chain's <em>verified
/// heights</em> say up to which slot each acceptor has every vote. A <see cref="GapNote"/> says that a sleeping ledger may have votes
/// missing. Both are kept on a majority of the acceptors, and the methods throw <see cref="NoQuorumException"/> if too few answer.
/// </summary>
/// <remarks>
/// The records need no conditional writes. A verified height stays true, so a late write of an older height only causes repeated work. A
/// <see cref="GapNote"/> has the ledger's height in its name. So if the ledger grows and falls asleep again, it gets a separate record,
/// which deleting the old record cannot remove.
/// </remarks>
internal sealed class GapNotes(IStoreAcceptors store, StoreAlarms rows)
{
    private const string Gap = "gap";

    /// <summary>
    /// The store's id in hex. Each record carries it, because after a restore the table may still hold another store's records.
    /// </summary>
    public string StoreId => store.Store.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>True if every current acceptor is known to have every vote up to the slot <paramref name="last"/>.</summary>
    public bool IsWhole(VerifiedVotes votes, ulong last) => store.Plan.Acceptors.All(place => votes.HeightOf(place.Number) >= last);

    /// <summary>
    /// For a ledger that is falling asleep, stores the slot up to which each acceptor has every vote. If an acceptor may lack votes, it
    /// also stores a reminder for repair (<see cref="GapNote"/>). Until this has completed, the leader must keep its <see cref="Alarm"/>,
    /// the row that wakes the ledger after a crash. Otherwise a crash could leave the missing votes unnoticed.
    /// </summary>
    public async Task RecordBeforeSleepAsync(SleepingHead head, VerifiedVotes votes, CancellationToken cancellationToken)
    {
        if (store.Plan.Acceptors.Count == 1)
        {
            return;
        }

        var chain = new ShardKey(head.Ledger, 0);
        await LoadAsync(chain, votes, cancellationToken);
        if (!IsWhole(votes, head.Height))
        {
            await AddGapAsync(head, cancellationToken);
        }

        await SaveAsync(chain, votes, head.Height, cancellationToken);
    }

    /// <summary>
    /// Loads into <paramref name="votes"/> the stored slot up to which each acceptor has every vote of the chain. Does nothing if these
    /// slots are loaded already.
    /// </summary>
    public async Task LoadAsync(ShardKey chain, VerifiedVotes votes, CancellationToken cancellationToken)
    {
        if (!votes.IsLoaded)
        {
            votes.AddStored((await rows.ReadCopiesOfNoteAsync(NameOf(chain), cancellationToken)).SelectMany(HeightsIn));
        }
    }

    /// <summary>
    /// Stores each acceptor's verified height in a chain: the slot up to which it has every vote, capped at <paramref name="decided"/>.
    /// Writes only if a height has risen since it was last stored.
    /// </summary>
    public async Task SaveAsync(ShardKey chain, VerifiedVotes votes, ulong decided, CancellationToken cancellationToken)
    {
        if (votes.CountUnstored(decided) > 0)
        {
            var heights = votes.HeightsUpTo(decided);
            var text = JsonSerializer.Serialize(new VerifiedNote(StoreId, heights));
            await rows.PutNoteAsync(new StoreNote(NameOf(chain), Revision: 0, text), cancellationToken);
            votes.AddStored(heights);
        }
    }

    public Task AddGapAsync(SleepingHead head, CancellationToken cancellationToken) => rows.PutNoteAsync(
        new StoreNote(string.Create(CultureInfo.InvariantCulture, $"{Gap}_{head.Ledger}_{head.Height}"), Revision: 0, StoreId),
        cancellationToken);

    /// <summary>
    /// Reads one page of the reminders that sleeping ledgers may have votes missing, in the order of their names. The result is empty after
    /// the last page.
    /// </summary>
    public async Task<GapNote[]> ReadGapsAsync(string? after, CancellationToken cancellationToken) =>
        Array.ConvertAll(await rows.ReadNotesAsync(Gap, after, cancellationToken), GapIn);

    public Task DeleteAsync(GapNote gap, CancellationToken cancellationToken) => rows.DeleteNoteAsync(gap.Name, cancellationToken);

    /// <summary>
    /// Deletes a deleted ledger's record of how far each acceptor has every vote. Any reminders of its missing votes
    /// (<see cref="GapNote"/>) are left for repair to delete.
    /// </summary>
    public async Task DropAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        foreach (var note in store.Plan.Highest == 1 ? [] : await rows.ReadNotesAsync(GroupOf(ledger), null, cancellationToken))
        {
            await rows.DeleteNoteAsync(note.Name, cancellationToken);
        }
    }

    private static string GroupOf(LedgerName ledger) => $"verified_{ledger}";

    private static string NameOf(ShardKey chain) => string.Create(CultureInfo.InvariantCulture, $"{GroupOf(chain.Ledger)}_{chain.Number}");

    private GapNote GapIn(StoreNote note) =>
        note.Text == StoreId && note.Name.Split('_') is [_, var name, var number] && LedgerName.TryParse(name, out var ledger)
        && ulong.TryParse(number, CultureInfo.InvariantCulture, out var height)
            ? new GapNote(note.Name, ledger, height)
            : new GapNote(note.Name, Ledger: null, Height: 0);

    private Dictionary<int, ulong> HeightsIn(StoreNote note)
    {
        try
        {
            return JsonSerializer.Deserialize<VerifiedNote>(note.Text) is (var id, { } heights) && id == StoreId ? heights : [];
        }
        catch (JsonException)
        {
            // Ignore the damaged record of heights. Either another acceptor has an intact one, or repair verifies the chain's votes again.
            return [];
        }
    }

    private sealed record VerifiedNote(string Store, Dictionary<int, ulong>? Heights);
}
