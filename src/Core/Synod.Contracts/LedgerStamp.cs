using System.Buffers.Binary;
using System.ComponentModel;
using System.Globalization;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// Distinguishes a ledger from those of the same name in other stores, in its cursors and event ids. Restores and read replicas keep it.
/// The default value binds no cursor, and refuses none.
/// </summary>
/// <param name="Value">
/// The ledger's time of creation in microseconds. The members of a consortium create its ledger at different times, so that ledger has the
/// start of its first member list's hash instead.
/// </param>
/// <param name="MarksEventIds">True if the ids of the ledger's events end with a part of <paramref name="Value"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct LedgerStamp(ulong Value, bool MarksEventIds)
{
    /// <summary>The eight hex digits at the end of event ids in the first timeline; null for none.</summary>
    internal string? IdMark => MarksEventIds ? ((uint)Value).ToString("x8", CultureInfo.InvariantCulture) : null;

    /// <summary>Returns a ledger's stamp.</summary>
    public static LedgerStamp Of(LedgerInfo ledger)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        var value = ledger.Members is { } list
            ? BinaryPrimitives.ReadUInt64BigEndian(list.ToArray())
            : (ulong)ledger.CreatedAt.Microseconds;
        return new LedgerStamp(value, ledger.MarksEventIds);
    }

    /// <summary>Returns the stamp of a page's ledger. A page from <c>ILedgerGrain</c> has it in its cursors instead.</summary>
    public static LedgerStamp Of(EventPage page)
    {
        ArgumentNullException.ThrowIfNull(page);
        return page.Stamp;
    }

    /// <summary>Appends this stamp to a cursor (<see cref="ShardPositions"/>), so that other stores refuse the cursor.</summary>
    public ulong[] Bind(IReadOnlyList<ulong> positions) => ShardPositions.Bind(positions, Value);

    /// <summary>True if a cursor (<see cref="ShardPositions"/>) has another ledger's stamp.</summary>
    public bool Refuses(IReadOnlyList<ulong> positions) => Refuses(ShardPositions.StampOf(positions));

    /// <summary>True if the <see cref="Value"/> in a cursor is another ledger's. A cursor without a stamp has 0.</summary>
    public bool Refuses(ulong value) => Value != 0 && value != 0 && value != Value;

    /// <summary>Returns the id of one of the ledger's events.</summary>
    public string IdOf(LedgerEvent happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        return IdOf(happened.Place.Shard, happened.Place.Index, happened.Timeline, IdMark);
    }

    // A later timeline's random id takes the place of the mark, so an id never has more than three parts.
    internal static string IdOf(int shard, ulong index, Timeline timeline, string? mark)
    {
        var place = string.Create(CultureInfo.InvariantCulture, $"{shard}.{index}");
        return (timeline.Id ?? mark) is { } suffix ? $"{place}.{suffix}" : place;
    }
}
