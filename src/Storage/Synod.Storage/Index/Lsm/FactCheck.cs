namespace Synod.Index;

/// <summary>Checks a block's facts about transactions against the stored facts.</summary>
/// <param name="key">The index's key.</param>
/// <param name="isInBlobs">
/// True for an index in blobs. It stores aborts as facts. An append reads no published run, so a creation may be missing.
/// </param>
internal sealed class FactCheck(SipKey key, bool isInBlobs = false)
{
    /// <summary>Returns the block's facts, sorted.</summary>
    /// <param name="tree">The stored facts.</param>
    /// <param name="lookUp">The lookup of the block's transactions, if there was one that found nothing.</param>
    /// <param name="isUntrusted">See <see cref="IndexedBlock.IsUntrusted"/>. Otherwise the leader's lookup has checked cold runs.</param>
    /// <param name="buffer">Receives the result. It has room for all facts.</param>
    /// <exception cref="FormatException">They contradict the stored facts.</exception>
    /// <exception cref="ArgumentOutOfRangeException">A position is too high.</exception>
    public ReadOnlyMemory<FactRecord> Check(
        FactTree tree, ReadOnlySpan<TransactionFact> facts, LookUp? lookUp, bool isUntrusted, FactRecord[] buffer)
    {
        var lookedUp = lookUp?.TakeKeys(facts);
        using var keys = lookedUp ?? KeysOf(facts);
        var records = Take(facts, keys, buffer);

        // Asked first, since a filter may be loaded at any time. The creation of a transaction may be in a run that is left out.
        var isPartial = isInBlobs || (!isUntrusted && tree.HasColdRuns);

        // Almost all transactions of a block are new, and the filters show that without reading a file.
        var unknownAt = lookedUp is null ? null : lookUp!.UnknownAt(tree);
        var reach = isUntrusted ? RunReach.Local : RunReach.LocalFilters;
        var asked = tree.MayKnow(keys.Keys, unknownAt, reach).ConvertAll(at => keys.Keys[at]).ToArray();
        var known = new FoundFacts[asked.Length];
        tree.FindLocal(asked, known);
        Check(records.Span, asked, known, isPartial);
        return records;
    }

    private OrderedKeys KeysOf(ReadOnlySpan<TransactionFact> facts)
    {
        var keys = new OrderedKeys(key, facts.Length);
        for (var i = 0; i < facts.Length; i++)
        {
            keys.Ids[i] = facts[i].Id;
        }

        keys.Sort();
        return keys;
    }

    private ReadOnlyMemory<FactRecord> Take(ReadOnlySpan<TransactionFact> facts, OrderedKeys keys, FactRecord[] records)
    {
        var count = 0;
        for (var i = 0; i < facts.Length; i++)
        {
            ref readonly var fact = ref facts[keys.Places[i]];
            if (fact.Kind == TransactionFactKind.Aborted && !isInBlobs)
            {
                continue;
            }

            // The facts of one transaction are in the order of their kinds, whatever order they came in.
            var record = FactRecord.Of(keys.Keys[i], fact.Kind, fact.Index);
            var at = count++;
            for (; at > 0 && record.IsBefore(records[at - 1]); at--)
            {
                records[at] = records[at - 1];
            }

            records[at] = record;
        }

        return records.AsMemory(0, count);
    }

    // A transaction's facts are adjacent. Its creation, which the others require, comes first.
    private static void Check(ReadOnlySpan<FactRecord> records, ReadOnlySpan<IdKey> asked, ReadOnlySpan<FoundFacts> known, bool isPartial)
    {
        var next = 0;
        var last = default(IdKey);
        var creation = default(ulong?);
        for (var i = 0; i < records.Length; i++)
        {
            ref readonly var record = ref records[i];
            if (i == 0 || record.Key != last)
            {
                last = record.Key;
                creation = null;
            }

            for (; next < asked.Length && !record.Key.IsBefore(asked[next]); next++)
            {
                creation ??= asked[next] == record.Key ? known[next].Creation : null;
            }

            if (record.Kind == TransactionFactKind.Created)
            {
                creation = creation is { } made
                    ? throw new FormatException($"Entry {record.Position} makes a transaction that entry {made} has made already.")
                    : record.Position;
            }
            else if (record.Kind != TransactionFactKind.Aborted && (creation is null ? !isPartial : creation > record.Position))
            {
                throw new FormatException($"Entry {record.Position} speaks of a transaction that is not in the index.");
            }
        }
    }
}
