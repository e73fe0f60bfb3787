namespace Synod.Ledger;

/// <summary>
/// Marks a transaction: sets some pairs of its metadata, removes some, and leaves the others. Each change is a new version, and a change
/// that changes nothing is a repeat.
/// </summary>
/// <param name="Id">The transaction.</param>
/// <param name="Set">The pairs to add, or to replace: with the keys to remove, 1 to <see cref="Metadata.MaxPairs"/>.</param>
public sealed record ChangeMetadata(TransactionId Id, Metadata Set) : Command
{
    /// <summary>The keys to remove. A key that the metadata lacks is not a fault.</summary>
    public ValueList<string> Remove { get; init; } = new([]);

    /// <summary>
    /// The revision that the client expects: the change is refused if the metadata has another. Null to change it unconditionally.
    /// </summary>
    public int? Revision { get; init; }

    /// <summary>The result as the ordering member computed it, since an order does not carry the pairs. Null outside an order.</summary>
    internal (Metadata? After, bool IsSame)? Result { get; init; }

    /// <summary>Returns the metadata after the change (null if it would exceed a limit), and whether it is unchanged.</summary>
    /// <param name="before">The metadata before; null if it was erased.</param>
    /// <param name="limit">The limit, as a sentence.</param>
    internal (Metadata? After, bool IsSame) ResultOn(Metadata? before, out string limit)
    {
        if (Result is { } result)
        {
            limit = $"Metadata has at most {Metadata.MaxPairs} pairs and {Metadata.MaxBytes} bytes.";
            return result;
        }

        before ??= Metadata.None;
        var pairs = before.Pairs.Where(pair => !Remove.Contains(pair.Key) && !Set.Has(pair.Key)).Concat(Set.Pairs);
        _ = Metadata.TryCreate(pairs, out var after, out limit);
        return (after, before.Equals(after));
    }

    /// <summary>An error message if its pairs or keys are malformed; otherwise null.</summary>
    internal string? Problem() =>
        Set is null || Remove is null ? "Pass Metadata.None or an empty list instead of null."
        : Result is not null ? null
        : Set.IsEmpty && Remove.Count == 0 ? "Give at least one pair to set or one key to remove."
        : Set.Pairs.Count + Remove.Count > Metadata.MaxPairs ? $"A change can name at most {Metadata.MaxPairs} keys."
        : Revision < 0 ? "A revision must be 0 or more."
        : Metadata.ProblemOfKeys(Remove)
            ?? (Remove.FirstOrDefault(Set.Has) is { } key ? $"The key '{key}' is both set and removed." : null);
}
