namespace Synod.Ledger;

/// <summary>
/// A history on scratch space, sorted by transaction. Memory does not grow with it, but faults are found only in the pass over all
/// transactions.
/// </summary>
/// <param name="scratch">Gives an empty stream, which the caller disposes.</param>
internal sealed class SortedTransactions(Func<Stream> scratch) : ITransactionHistory
{
    // For all chains of a ledger together, since the audit of a service has them all open.
    private const int SortBytes = 8 << 20;
    private const int ReadBytes = 8 << 20;
    private const int MinSortBytes = 1 << 16;
    private const int MinReadBytes = 1 << 12;
    private const int MaxReadBytes = 1 << 16;

    private SortedRuns _runs = new(scratch, SortBytes);
    private HistoryFault? _fault;
    private bool _isChecked = true;

    /// <inheritdoc/>
    public IEnumerable<Entry> Entries
    {
        get
        {
            foreach (var reader in _runs.Runs().Select(run => new SortedRunReader(run, shard: 0, MaxReadBytes)))
            {
                while (reader.Next())
                {
                    if (reader.Current.Role is EntryRole.Subject or EntryRole.Plain)
                    {
                        yield return EntryCodec.Decode(reader.Current.Bytes);
                    }
                }
            }
        }
    }

    /// <summary>The same as <see cref="RememberedTransactions.Across"/>.</summary>
    public static IEnumerable<AuditedTransaction?[]> Across(SortedTransactions?[] chains)
    {
        var found = new AuditedTransaction?[chains.Length];
        foreach (var transaction in Merge(chains))
        {
            Array.Clear(found);
            foreach (var entry in transaction)
            {
                (found[entry.Shard] ??= new AuditedTransaction(transaction.Key)).Add(entry.Role, entry.Entry);
            }

            if (AuditedTransaction.IsAcross(found))
            {
                yield return found;
            }
        }
    }

    /// <inheritdoc/>
    public string? Add(AuditedEntry entry, ReadOnlyMemory<byte> bytes)
    {
        if (entry.Entry is ShardOpened opened)
        {
            _runs = new SortedRuns(scratch, Math.Max(SortBytes / opened.Shards, MinSortBytes));
        }

        if (entry.Subject is { } id)
        {
            File(id, entry.Entry is TransactionEntry { Agreement: null } ? EntryRole.Plain : EntryRole.Subject, entry, bytes);
        }

        if (entry.Reversed is { } original)
        {
            File(original, EntryRole.Reversal, entry, bytes);
        }

        if (entry.EndsRefundOf is { } refunded)
        {
            // The entry's bytes lack the id under which it is filed, so the id is put before them.
            File(refunded, EntryRole.EndOfRefund, entry, (byte[])[(byte)refunded.AsSpan().Length, .. refunded.AsSpan(), .. bytes.Span]);
        }

        if (entry is { HasReservedIds: true, Settled: { } settled })
        {
            File(settled, EntryRole.Settlement, entry, bytes);
        }

        if (entry.Captured is { } reservation)
        {
            File(reservation, EntryRole.Part, entry, bytes);
        }

        return null;
    }

    /// <inheritdoc/>
    public HistoryFault? FindFault()
    {
        if (!_isChecked)
        {
            foreach (var transaction in Merge([this]))
            {
                if (FaultOf(transaction) is { } fault && (_fault is null || fault.Position < _fault.Value.Position))
                {
                    _fault = fault;
                }
            }

            _isChecked = true;
        }

        return _fault;
    }

    private void File(TransactionId id, EntryRole role, AuditedEntry entry, ReadOnlyMemory<byte> bytes)
    {
        _isChecked = false;
        _runs.Add(new SortedRecord((uint)IdHash.Of(id.AsSpan()), entry.At.Position, role, bytes));
    }

    private static HistoryFault? FaultOf(IGrouping<TransactionId, FiledEntry> entries)
    {
        var transaction = new AuditedTransaction(entries.Key);
        foreach (var (_, _, role, entry) in entries)
        {
            if (transaction.Add(role, entry) is { } reason)
            {
                return new HistoryFault(entry.At.Position, reason);
            }
        }

        return null;
    }

    /// <summary>
    /// The entries about each transaction, shard after shard, each in the order of its tree. A transaction that has only its creation can
    /// break no rule, and is left out. Nearly all are like that.
    /// </summary>
    private static IEnumerable<IGrouping<TransactionId, FiledEntry>> Merge(SortedTransactions?[] chains)
    {
        var runs = chains.SelectMany((chain, shard) => (chain?._runs.Runs() ?? []).Select(run => (run, shard))).ToArray();
        var bufferBytes = Math.Clamp(ReadBytes / Math.Max(runs.Length, 1), MinReadBytes, MaxReadBytes);
        var merge = new SortedMerge([.. runs.Select(r => new SortedRunReader(r.run, r.shard, bufferBytes))]);
        while (merge.Next() is { Count: > 0 } sameKey)
        {
            if (sameKey is [{ Record.Role: EntryRole.Plain }])
            {
                continue;
            }

            // Different ids may have one key.
            foreach (var transaction in sameKey.Select(FiledEntry.Read).GroupBy(entry => entry.Transaction))
            {
                yield return transaction;
            }
        }
    }
}

/// <summary>An entry, filed under a transaction that it concerns.</summary>
/// <param name="Shard">The number of the shard that has the entry.</param>
/// <param name="Role">The entry's role in the transaction.</param>
internal readonly record struct FiledEntry(TransactionId Transaction, int Shard, EntryRole Role, AuditedEntry Entry)
{
    /// <summary>Decodes a sorted record.</summary>
    public static FiledEntry Read((int Shard, SortedRecord Record) item)
    {
        if (item.Record.Role == EntryRole.EndOfRefund)
        {
            var reader = new ByteReader(item.Record.Bytes.Span, "a sorted entry");
            return new FiledEntry(
                reader.TransactionId(), item.Shard, item.Record.Role,
                AuditedEntry.Decode(item.Record.Position, item.Record.Bytes[reader.Position..]));
        }

        var entry = AuditedEntry.Decode(item.Record.Position, item.Record.Bytes);
        var transaction = item.Record.Role switch
        {
            EntryRole.Reversal => entry.Reversed,
            EntryRole.Part => entry.Captured,
            EntryRole.Settlement => entry.Settled,
            _ => entry.Subject,
        };
        return new FiledEntry(transaction!.Value, item.Shard, item.Record.Role, entry);
    }
}

/// <summary>The role of an entry in the transaction under which it is filed.</summary>
internal enum EntryRole : byte
{
    /// <summary>It is about the transaction.</summary>
    Subject,

    /// <summary>It creates the transaction, on a single shard. If nothing else is filed under the id, no rule applies.</summary>
    Plain,

    /// <summary>It is about another transaction, which reverses this one.</summary>
    Reversal,

    /// <summary>It is about another transaction, which is a part of this reservation.</summary>
    Part,

    /// <summary>It is about another transaction, a reserved refund of this one, and ends that reservation.</summary>
    EndOfRefund,

    /// <summary>It creates another transaction, which settles this reservation.</summary>
    Settlement,
}
