namespace Synod.Engine.Shards;

/// <summary>
/// Lists ledgers from the ledger list, sorted by name. The query reads local state, so for a strong read the caller must first confirm the
/// leadership of the ledger list's shard.
/// </summary>
/// <param name="Limit">At most this many.</param>
/// <param name="After">Only names that come after this one; null for all.</param>
/// <param name="Prefix">Only names that begin with this.</param>
/// <param name="Search">Only names that contain this, in upper or lower case.</param>
/// <param name="States">Only ledgers in these states; null for those that are not deleted.</param>
/// <param name="Among">Only these names; null for any.</param>
[WireName("list-ledgers")]
public sealed record ListLedgers(
    [Field(1)] int Limit, [Field(2)] LedgerName? After = null, [Field(3)] string Prefix = "", [Field(4)] string Search = "",
    [Field(5)] LedgerState[]? States = null, [Field(6)] LedgerName[]? Among = null)
    : ShardOperation<IReadOnlyList<LedgerInfo>>
{
    // Waking a sleeping ledger needs the lock on the ledger list's state, so a search copies only this many names each time it takes the
    // lock.
    private const int NamesPerRead = 256;

    /// <summary>The value for <see cref="States"/> that selects all ledgers, including deleted ones.</summary>
    public static LedgerState[] AllStates => Enum.GetValues<LedgerState>();

    /// <summary>Asks for one ledger, in any state.</summary>
    public static ListLedgers Named(LedgerName name) => new(1, States: AllStates, Among: [name]);

    internal override async ValueTask<IReadOnlyList<LedgerInfo>> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var found = new List<LedgerInfo>();
        var pages = Among?.Select(name => name.Value).Distinct().Order(StringComparer.Ordinal).Chunk(NamesPerRead)
            ?? ReadNames(shard.Reads);
        foreach (var names in pages)
        {
            var fitting = Array.ConvertAll(Array.FindAll(names, Fits), LedgerName.Parse);
            found.AddRange(shard.Read(state => fitting.Where(name => state.Ledgers.ContainsKey(name) && Fits(state.DeletionOf(name).State))
                .Take(Limit - found.Count).Select(name => LedgerInfo.Of(state.Ledgers[name], state)).ToArray()));
            if (found.Count >= Limit)
            {
                break;
            }
        }

        return found.ToArray();
    }

    private IEnumerable<string[]> ReadNames(ShardReads shard)
    {
        var first = string.CompareOrdinal(After?.Value, Prefix) > 0 ? After!.Value.Value : Prefix;
        while (shard.Read(state => NamesIn(state, first)) is [var lowest, ..] names && lowest.StartsWith(Prefix, StringComparison.Ordinal))
        {
            yield return names;

            // Continue with the smallest string that sorts after the last name.
            first = names[^1] + '\0';
        }
    }

    // Most ledgers are open. A search that excludes open ledgers therefore uses the name lists of the other states, and not all names.
    private string[] NamesIn(ShardState state, string first)
    {
        var names = Fits(LedgerState.Open)
            ? state.LedgerNamesFrom(first)
            : States!.Distinct().SelectMany(one => state.LedgerNamesFrom(first, one).Take(NamesPerRead)).Order(StringComparer.Ordinal);
        return [.. names.Take(NamesPerRead)];
    }

    private bool Fits(string name) => string.CompareOrdinal(name, After?.Value) > 0
        && name.StartsWith(Prefix, StringComparison.Ordinal) && name.Contains(Search, StringComparison.OrdinalIgnoreCase);

    private bool Fits(LedgerState state) => States?.Contains(state) ?? state < LedgerState.Deleted;
}
