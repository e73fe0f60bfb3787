using System.Collections.Immutable;

namespace Synod.Ledger;

/// <content>The additions of versions 12 and 13: the ends of the shard's periods, and debit limits.</content>
public static partial class SnapshotCodec
{
    private static void WriteLimits(ref ByteWriter writer, StateCopy state)
    {
        writer.Time(state.Ends.Day);
        writer.Time(state.Ends.Month);
        writer.U64((ulong)state.LimitedCount);
        foreach (var (place, counters) in state.Limits)
        {
            writer.U32(place);
            var limits = new ValueList<DebitLimit>(Array.ConvertAll(counters, counter => counter.Limit));
            EntryCodec.Write(ref writer, limits, isExtended: true);
            foreach (var counter in counters)
            {
                writer.Time(counter.EndsAt);
                writer.Amount(new Amount(counter.Used));
                writer.U32(counter.Open.Count);
                foreach (var (id, counted) in counter.Open.OrderBy(open => open.Key.Value, StringComparer.Ordinal))
                {
                    writer.Name(id.AsSpan());
                    writer.Amount(new Amount(counted));
                }

                StateDigest.WriteExtendedState(ref writer, counter);
            }
        }
    }

    private static void ReadLimits(ref ByteReader reader, ShardState state, byte version)
    {
        var isExtended = version >= WithExtendedLimits;
        var book = state.LimitBook;
        book.Ends = new PeriodEnds(reader.Time(), reader.Time());
        var count = reader.U64();
        if (book.Ends.Day > book.Ends.Month || (count == 0 && book.Ends == default && version <= WithExtendedLimits))
        {
            throw reader.Fault("its day ends after its month, or it has neither a day nor a debit limit");
        }

        var before = -1L;
        for (ulong i = 0; i < count; i++)
        {
            var place = reader.U32();
            if (place <= before || place >= state.AccountCount || state.AccountBook.ChangeAt((int)place) is not { } changed)
            {
                throw reader.Fault($"account {place} is out of order, or has debit limits without a change");
            }

            before = place;
            var limits = EntryCodec.ReadDebitLimits(ref reader, isExtended);
            var counters = new LimitCounter[limits.Count];
            for (var number = 0; number < counters.Length; number++)
            {
                var counter = ReadCounter(ref reader, limits[number], state);
                if (!isExtended && counter.EndsAt > book.Ends.Of(counter.Limit.Per))
                {
                    throw reader.Fault("a debit limit counts a period that the shard has not begun");
                }

                counters[number] = isExtended ? ReadExtendedState(ref reader, counter, changed.Change.Revision) : counter;
            }

            book.Set((int)place, counters);
            state.AccountBook.Change((int)place, changed with { Terms = changed.Terms with { HasDebitLimits = true } });
        }
    }

    private static LimitCounter ReadCounter(ref ByteReader reader, DebitLimit limit, ShardState state)
    {
        var end = reader.Time();
        var used = reader.Amount().Value;
        var open = ImmutableDictionary.CreateBuilder<TransactionId, UInt128>();
        var rest = used;
        TransactionId before = default;
        for (var left = reader.U32(); left > 0; left--)
        {
            // Otherwise a release could give back more than is used.
            var id = reader.TransactionId();
            var counted = reader.Amount().Value;
            var isOpen = state.PendingBook.TryGet(id, out _) || state.HoldBook.TryGet(id, out _);
            if (!isOpen || before.AsSpan().SequenceCompareTo(id.AsSpan()) >= 0 || counted == 0 || counted > rest)
            {
                throw reader.Fault($"a debit limit cannot have counted '{id}' like that");
            }

            before = id;
            rest -= counted;
            open.Add(id, counted);
        }

        return new LimitCounter(limit) { EndsAt = end, Used = used, Open = open.ToImmutable() };
    }

    private static LimitCounter ReadExtendedState(ref ByteReader reader, LimitCounter counter, int revision)
    {
        var extra = reader.Amount();
        var hasWarned = reader.Flag();
        var resetRevision = reader.U32();
        if (resetRevision > revision)
        {
            throw reader.Fault("a debit limit was reset by a revision that its account has not reached");
        }

        return counter with { Extra = extra, HasWarned = hasWarned, ResetRevision = (int)resetRevision };
    }
}
