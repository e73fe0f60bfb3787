namespace Synod.Ledger;

/// <summary>
/// The notes of a shard's changed and charged grants. A refund names a grant by its original expiry, and a spent grant has left its
/// account. The note then supplies the present expiry.
/// </summary>
internal sealed class GrantNotes
{
    // Limits the work of one block when many notes end together. Readers ignore notes that no longer count.
    private const int MaxRemovalsPerBlock = 10_000;

    private readonly Dictionary<GrantKey, GrantNote> _notes = [];

    // The notes without a charge, by the time from which they no longer count.
    private readonly SortedSet<(Timestamp End, GrantKey Key)> _byEnd = [];

    /// <summary>How many notes are in memory.</summary>
    public int Count => _notes.Count;

    /// <summary>The notes that count at a time, unordered.</summary>
    public IEnumerable<KeyValuePair<GrantKey, GrantNote>> CountingAt(Timestamp time) => _notes.Where(note => note.Value.CountsAt(time));

    /// <summary>A grant's note, which may no longer count; null for none.</summary>
    public GrantNote? Find(in GrantKey key) => _notes.Count == 0 ? null : _notes.GetValueOrDefault(key);

    public void Set(in GrantKey key, GrantNote note)
    {
        if (_notes.TryGetValue(key, out var before))
        {
            _byEnd.Remove((before.LatestExpiry, key));
        }

        _notes[key] = note;
        if (note.Charge.IsZero)
        {
            _byEnd.Add((note.LatestExpiry, key));
        }
    }

    /// <summary>Frees the room of removed notes.</summary>
    public void Trim() => _notes.TrimIfSparse();

    /// <summary>Frees the memory of notes that no longer count at a time.</summary>
    public void RemoveEnded(Timestamp time)
    {
        for (var removed = 0; removed < MaxRemovalsPerBlock && _byEnd.Count > 0 && _byEnd.Min.End <= time; removed++)
        {
            var first = _byEnd.Min;
            _byEnd.Remove(first);
            _notes.Remove(first.Key);
        }
    }
}

/// <summary>The note of a changed or charged grant.</summary>
/// <param name="ExpiresAt">The grant's expiry.</param>
/// <param name="LatestExpiry">The latest expiry that it ever had, the original one included.</param>
/// <param name="Charge">The permanent money that its reversals took, and that returns to it have not repaid.</param>
internal sealed record GrantNote(Timestamp ExpiresAt, Timestamp LatestExpiry, Amount Charge)
{
    /// <summary>False once it has no charge and the original expiry has passed too. A return then lapses without the note.</summary>
    public bool CountsAt(Timestamp time) => time < LatestExpiry || !Charge.IsZero;
}

/// <summary>Identifies a grant within its shard.</summary>
internal readonly record struct GrantKey(AccountId Holder, TransactionId Transaction, Timestamp OriginalExpiry, AccountId Giver)
    : IComparable<GrantKey>
{
    public static GrantKey Of(AccountId holder, Grant grant) => new(holder, grant.Transaction, grant.OriginalExpiry, grant.Giver);

    /// <summary>The grant with its original expiry, and without any amount.</summary>
    public Grant ToGrant() => new(Transaction, OriginalExpiry, Giver, default, default);

    /// <inheritdoc/>
    public int CompareTo(GrantKey other) =>
        Holder == other.Holder ? ToGrant().CompareOrder(other.ToGrant()) : Holder.AsSpan().SequenceCompareTo(other.Holder.AsSpan());
}
