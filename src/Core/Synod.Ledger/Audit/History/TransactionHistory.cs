namespace Synod.Ledger;

/// <summary>A chain's entries about transactions, for the rules that span its whole history.</summary>
internal interface ITransactionHistory
{
    /// <summary>The entries about transactions, each once, in any order.</summary>
    IEnumerable<Entry> Entries { get; }

    /// <summary>Takes the next entry of the chain.</summary>
    /// <returns>The entry's fault; null if there is none, or if only <see cref="FindFault"/> can find it.</returns>
    string? Add(AuditedEntry entry, ReadOnlyMemory<byte> bytes);

    /// <summary>The first entry that breaks a rule and was not refused by <see cref="Add"/>; null for none.</summary>
    HistoryFault? FindFault();
}

/// <summary>An entry that contradicts earlier entries of its chain.</summary>
/// <param name="Position">Its position in the tree.</param>
/// <param name="Reason">The reason, for a person.</param>
internal readonly record struct HistoryFault(ulong Position, string Reason);

/// <summary>A history in memory: a fault shows at once, and memory grows with every transaction.</summary>
internal sealed class RememberedTransactions : ITransactionHistory
{
    private readonly Dictionary<TransactionId, AuditedTransaction> _transactions = [];
    private readonly List<Entry> _entries = [];

    /// <inheritdoc/>
    public IEnumerable<Entry> Entries => _entries;

    /// <summary>
    /// Each transaction's history in the chains of a ledger, by shard number. Transactions that involve only one shard are left out.
    /// </summary>
    /// <param name="chains">The histories by the numbers of their shards; null where there is none.</param>
    /// <returns>One array for each transaction. The array is reused.</returns>
    public static IEnumerable<AuditedTransaction?[]> Across(RememberedTransactions?[] chains)
    {
        var found = new AuditedTransaction?[chains.Length];
        for (var shard = 0; shard < chains.Length; shard++)
        {
            foreach (var (id, transaction) in chains[shard]?._transactions ?? [])
            {
                for (var other = 0; other < chains.Length; other++)
                {
                    found[other] = other == shard ? transaction : chains[other]?._transactions.GetValueOrDefault(id);
                }

                // Returns each transaction once, from the first shard that has it.
                if (Array.FindIndex(found, part => part is not null) == shard && AuditedTransaction.IsAcross(found))
                {
                    yield return found;
                }
            }
        }
    }

    /// <inheritdoc/>
    public string? Add(AuditedEntry entry, ReadOnlyMemory<byte> bytes) =>
        (entry.Subject is { } id ? AddSubject(id, entry) : null)
        ?? (entry.Reversed is { } original ? Of(original).Add(EntryRole.Reversal, entry) : null)
        ?? (entry.EndsRefundOf is { } refunded ? Of(refunded).Add(EntryRole.EndOfRefund, entry) : null)
        ?? (entry is { HasReservedIds: true, Settled: { } settled } ? Of(settled).Add(EntryRole.Settlement, entry) : null)
        ?? (entry.Captured is { } reservation ? Of(reservation).Add(EntryRole.Part, entry) : null);

    /// <inheritdoc/>
    public HistoryFault? FindFault() => null;

    private string? AddSubject(TransactionId id, AuditedEntry entry)
    {
        _entries.Add(entry.Entry);
        return Of(id).Add(EntryRole.Subject, entry);
    }

    private AuditedTransaction Of(TransactionId id)
    {
        if (!_transactions.TryGetValue(id, out var transaction))
        {
            _transactions.Add(id, transaction = new AuditedTransaction(id));
        }

        return transaction;
    }
}
