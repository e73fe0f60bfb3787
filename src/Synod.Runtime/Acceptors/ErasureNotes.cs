using System.Globalization;
using System.Text.Json;

namespace Synod.Runtime;

/// <summary>Says that an erasure has missed an acceptor in one slot.</summary>
/// <param name="Store">The store's id in hex. A restored store may find the table of another one.</param>
/// <param name="Ledger">The chain's ledger.</param>
/// <param name="Shard">The chain's number.</param>
/// <param name="Slot">The slot's number.</param>
/// <param name="Positions">The erased entries of the block; empty if the value is no block.</param>
/// <param name="Acceptor">The acceptor's number.</param>
internal sealed record MissedErasure(string Store, string Ledger, int Shard, ulong Slot, int[] Positions, int Acceptor);

/// <summary>
/// The erasures that have missed an acceptor, in notes on a majority (docs/reference/formats.md, "Missed votes"). Too few answers are a
/// <see cref="NoQuorumException"/>.
/// </summary>
/// <remarks>Each note has a random name, so its deletion cannot hit the note of a later erasure in the same slot.</remarks>
internal sealed class ErasureNotes(IStoreAcceptors store, TimeProvider time)
{
    private const string Group = "erasure";

    // A note must fit into one property of an Azure table.
    private const int MaxPositions = 1_000;

    private readonly StoreAlarms _rows = new(store, Timeouts.Acceptor, time);

    /// <summary>False for nodes, which keep no notes, and for a store that has only ever had one acceptor.</summary>
    public bool AreKept => store.KeepsAlarms && store.Plan.Highest > 1;

    private string StoreId => store.Store.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>Notes that some acceptors may still have erased bytes in a slot.</summary>
    public async Task AddAsync(
        ShardKey chain, ulong slot, IEnumerable<int> positions, IEnumerable<int> missing, IEntropy entropy, CancellationToken stop)
    {
        foreach (var acceptor in AreKept ? missing : [])
        {
            foreach (var some in positions.Chunk(MaxPositions).DefaultIfEmpty([]))
            {
                var text = JsonSerializer.Serialize(new MissedErasure(StoreId, chain.Ledger.Value, chain.Number, slot, some, acceptor));
                var id = new byte[16];
                entropy.Fill(id);
                await _rows.PutNoteAsync(new StoreNote($"{Group}_{Convert.ToHexString(id)}", Revision: 0, text), stop);
            }
        }
    }

    /// <summary>All notes with their names. The erasure is null if the note is damaged, or is another store's.</summary>
    public async Task<List<(string Name, MissedErasure? Erasure)>> ReadAsync(CancellationToken stop)
    {
        var notes = new List<(string Name, MissedErasure? Erasure)>();
        for (var hasMore = AreKept; hasMore;)
        {
            var page = await _rows.ReadNotesAsync(Group, notes.LastOrDefault().Name, stop);
            notes.AddRange(page.Select(note => (note.Name, Parse(note.Text))));
            hasMore = page.Length == StoreAlarms.RowsPerPage;
        }

        return notes;
    }

    public Task DeleteAsync(string name, CancellationToken stop) => _rows.DeleteNoteAsync(name, stop);

    private MissedErasure? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<MissedErasure>(text) is { Slot: > 0, Shard: >= 0, Positions: not null } erasure
                && erasure.Store == StoreId && LedgerName.TryParse(erasure.Ledger, out _) ? erasure : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
