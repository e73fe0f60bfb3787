namespace Synod.Ledger;

/// <summary>
/// Says when a table gives back its spare room. <see cref="StateSize"/> counts rows, so a table that kept the room of its largest size
/// would hold memory that no limit counts.
/// </summary>
internal static class SparseTables
{
    // Smaller tables are left alone, so that single rows come and go without an allocation.
    private const int MinCapacity = 64;

    /// <summary>True if three quarters of a table are free. Shrinking it then costs less than the removals that freed them.</summary>
    public static bool IsSparse(int count, int capacity, int minCapacity = MinCapacity) => capacity > minCapacity && count < capacity / 4;

    public static void TrimIfSparse<TKey, TValue>(this Dictionary<TKey, TValue> table)
        where TKey : notnull
    {
        // .NET 8 has no Capacity.
        if (IsSparse(table.Count, table.EnsureCapacity(0)))
        {
            table.TrimExcess();
        }
    }
}
