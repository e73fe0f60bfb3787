using System.Buffers;
using System.Buffers.Text;
using System.Numerics;

namespace Synod.Index;

/// <summary>Stores the search terms of transactions as records among the facts of transactions.</summary>
/// <param name="key">The index's key.</param>
internal sealed class TermRecords(SipKey key)
{
    // A term has one key for each 2^18 entries. A merge reads all records of a key at once, and a term that every transaction has would
    // otherwise have millions; a search for a rare term looks up one key for each part of the tree.
    private const int PartBits = 18;

    // Enough for the term of any account, of which each transaction across shards has one.
    private const int UsualSize = 192;

    // A section sign, the digits of a part, and a space.
    private const int MaxPrefixSize = 2 + 20 + 1;

    /// <summary>The part of the tree that an entry belongs to: a search looks up one part at a time.</summary>
    public static ulong PartOf(ulong entry) => entry >> PartBits;

    /// <summary>The parts of a range of positions, newest first, each with the key that a term has there.</summary>
    public IEnumerable<(IdKey Key, ulong From, ulong Before)> PartsOf(SearchTerm term, ulong from, ulong before)
    {
        while (before > from)
        {
            var part = PartOf(before - 1);
            var start = Math.Max(from, part << PartBits);
            yield return (KeyOf(term, part), start, before);
            before = start;
        }
    }

    /// <summary>The key of a term in a part of the tree.</summary>
    public IdKey KeyOf(SearchTerm term, ulong part)
    {
        // Ids begin with ASCII and this text does not, so a term never has the key of a transaction.
        var size = MaxPrefixSize + term.Utf8.Length;
        Span<byte> text = size <= UsualSize ? stackalloc byte[UsualSize] : new byte[size];
        var mark = "\u00a7"u8;
        mark.CopyTo(text);
        Utf8Formatter.TryFormat(part, text[mark.Length..], out var digits);
        var prefix = mark.Length + digits + 1;
        text[prefix - 1] = (byte)' ';
        term.Utf8.Span.CopyTo(text[prefix..]);
        var (high, low) = SipHash128.Hash(key, text[..(prefix + term.Utf8.Length)]);
        return new IdKey(high, low);
    }

    /// <summary>Returns a block's records, sorted.</summary>
    /// <param name="facts">The facts of its transactions, in order.</param>
    /// <param name="terms">Their search terms.</param>
    /// <param name="buffer">Receives the result, if there are terms. It has room for the facts and the terms.</param>
    public ReadOnlyMemory<FactRecord> Add(ReadOnlyMemory<FactRecord> facts, IReadOnlyList<TermFact> terms, FactRecord[] buffer)
    {
        if (terms.Count == 0)
        {
            return facts;
        }

        var unsorted = FactBuffers.Rent(terms.Count);
        for (var i = 0; i < terms.Count; i++)
        {
            var (term, entry) = terms[i];
            unsorted[i] = FactRecord.OfTerm(KeyOf(term, PartOf(entry)), entry);
        }

        var added = buffer.AsSpan(facts.Length, terms.Count);
        Sort(unsorted.AsSpan(0, terms.Count), added);
        FactBuffers.Return(ref unsorted);
        var all = buffer.AsMemory(0, facts.Length + terms.Count);
        FactRecord.Merge(facts.Span, added, all.Span);
        return all;
    }

    // A stable counting sort by the keys' first bits, which are uniform. Most buckets then have one key, whose entries came in order.
    private static void Sort(ReadOnlySpan<FactRecord> records, Span<FactRecord> sorted)
    {
        var bits = BitOperations.Log2((uint)records.Length) + 1;
        var rented = ArrayPool<int>.Shared.Rent(1 << bits);
        var next = rented.AsSpan(0, 1 << bits);
        next.Clear();
        foreach (ref readonly var record in records)
        {
            next[(int)(record.Key.High >> (64 - bits))]++;
        }

        OrderedKeys.ToStarts(next);
        foreach (ref readonly var record in records)
        {
            sorted[next[(int)(record.Key.High >> (64 - bits))]++] = record;
        }

        for (var i = 1; i < sorted.Length; i++)
        {
            if (sorted[i].IsBefore(sorted[i - 1]))
            {
                var bucket = (int)(sorted[i].Key.High >> (64 - bits));
                sorted[(bucket == 0 ? 0 : next[bucket - 1])..next[bucket]].Sort();
                i = next[bucket];
            }
        }

        ArrayPool<int>.Shared.Return(rented);
    }
}
