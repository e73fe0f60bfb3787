using System.Collections.Immutable;

namespace Synod.Ledger;

/// <content>The additions of versions 12, 13 and 15: the ends of the shard's periods, and debit limits.</content>
public static partial class SnapshotCodec
{
    private static void WriteLimits(ref ByteWriter writer, StateCopy state, byte version)
    {
        writer.Time(state.Ends.Day);
        writer.Time(state.Ends.Month);
        writer.U64((ulong)state.LimitedCount);
        foreach (var (place, counters) in state.Limits)
        {
            writer.U32(place);
            var limits = new ValueList<DebitLimit>(Array.ConvertAll(counters, counter => counter.Limit));
            EntryCodec.Write(ref writer, limits, LimitFormOf(version));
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
                if (version >= OfFormat13)
                {
                    StateDigest.WriteWarningState(ref writer, counter);
                }
            }
        }
    }

    private static LimitForm LimitFormOf(byte version) => version switch
    {
        >= OfFormat13 => LimitForm.WithThresholds,
        >= WithExtendedLimits => LimitForm.Extended,
        _ => LimitForm.Plain,
    };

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
            var limits = EntryCodec.ReadDebitLimits(ref reader, LimitFormOf(version));
            var counters = new LimitCounter[limits.Count];
            for (var number = 0; number < counters.Length; number++)
            {
                var counter = ReadCounter(ref reader, state.AccountBook.IdAt((int)place), limits[number], state);
                if (!isExtended && counter.EndsAt > book.Ends.Of(counter.Limit.Per))
                {
                    throw reader.Fault("a debit limit counts a period that the shard has not begun");
                }

                if (isExtended)
                {
                    counter = ReadExtendedState(ref reader, counter, changed.Change.Revision);
                }

                counters[number] = version >= OfFormat13 ? ReadWarningState(ref reader, counter) : counter;
            }

            book.Set((int)place, counters);
            state.AccountBook.Change((int)place, changed with { Terms = changed.Terms with { HasDebitLimits = true } });
        }
    }

    private static LimitCounter ReadCounter(ref ByteReader reader, AccountId account, DebitLimit limit, ShardState state)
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
            var remaining = FindOpenTransfers(state, id);
            if (remaining is null || before.AsSpan().SequenceCompareTo(id.AsSpan()) >= 0 || counted == 0 || counted > rest)
            {
                throw reader.Fault($"a debit limit cannot have counted '{id}' like that");
            }

            before = id;

            // Version 2.0 left the parts that were posted in the counted amount.
            counted = UInt128.Min(counted, remaining.DebitsOf(account));
            rest -= counted;
            if (counted > 0)
            {
                open.Add(id, counted);
            }
        }

        return new LimitCounter(limit) { EndsAt = end, Used = used, Open = open.ToImmutable(), Pending = used - rest };
    }

    private static TransferList? FindOpenTransfers(ShardState state, TransactionId id)
    {
        if (state.PendingBook.TryGet(id, out var reservation))
        {
            return reservation.Transfers;
        }

        return state.HoldBook.TryGet(id, out var placed) ? placed.Hold.Transfers : null;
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

        var warnedPercent = hasWarned ? counter.Limit.WarnAtPercent ?? 0 : 0;
        return counter with { Extra = extra, WarnedPercent = warnedPercent, ResetRevision = (int)resetRevision };
    }

    private static LimitCounter ReadWarningState(ref ByteReader reader, LimitCounter counter)
    {
        counter = counter with { WarnedPercent = reader.U8(), RefusedAt = reader.Time() };
        return !counter.HasWarned || counter.Limit.Thresholds().Contains(counter.WarnedPercent)
            ? counter
            : throw reader.Fault("a debit limit has warned of a share that it does not have");
    }
}
