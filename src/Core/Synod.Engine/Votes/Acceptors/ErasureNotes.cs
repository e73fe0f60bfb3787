using System.Globalization;
using System.Text.Json;
using Synod.Engine.Ports;

namespace Synod.Engine.Votes;

/// <summary>A stored reminder that an erasure of metadata did not reach one acceptor in one slot, and must be repeated there.</summary>
/// <param name="Store">
/// The store's id in hex. After a restore, the table may still hold another store's records, which this id tells apart.
/// </param>
/// <param name="Ledger">The chain's ledger.</param>
/// <param name="Shard">The number of the shard within its ledger.</param>
/// <param name="Slot">The slot's number.</param>
/// <param name="Positions">The positions of the erased entries in the block; empty if the slot's value is not a block.</param>
/// <param name="Acceptor">The acceptor's number. It may be a retired one.</param>
internal sealed record MissedErasure(string Store, string Ledger, int Shard, ulong Slot, int[] Positions, int Acceptor);

/// <summary>
/// Stores and lists the <see cref="MissedErasure"/> records, so that <c>ErasureRepair</c> can finish those erasures later. Each
/// record is a <see cref="StoreNote"/> on a majority of the acceptors (docs/reference/formats.md, "Missed votes"). The methods throw
/// <see cref="NoQuorumException"/> if too few acceptors answer.
/// </summary>
/// <remarks>Each record has a random name, so deleting it cannot remove the record of a later erasure in the same slot.</remarks>
internal sealed class ErasureNotes(IStoreAcceptors store, TimeProvider time)
{
    private const string Group = "erasure";

    // A record must fit into one property of an Azure table, so a longer list of positions is split over several records.
    private const int MaxPositions = 1_000;

    private readonly StoreAlarms _rows = new(store, Timeouts.Acceptor, time);

    /// <summary>
    /// True if this store keeps a record of each erasure of metadata that did not reach an acceptor. It is false in a store that has
    /// only ever had one acceptor.
    /// </summary>
    public bool AreKept => store.KeepsNotes && store.Plan.Highest > 1;

    private string StoreId => store.Store.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>Records that the acceptors in <paramref name="missing"/> may still hold erased bytes in a slot.</summary>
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

    /// <summary>
    /// Reads all stored records of erasures that did not reach an acceptor, each with the record's name. <c>Erasure</c> is null if the
    /// record is damaged or belongs to another store.
    /// </summary>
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
