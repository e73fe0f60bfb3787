namespace Synod.Ledger;

/// <content>The additions to an entry.</content>
public static partial class EntryCodec
{
    // Entries without additions are written in version 1.
    private const byte VersionWithAdditions = 2;
    private const int SecondByteFollows = 128;
    private const AdditionBits OfRefunds = AdditionBits.Refund | AdditionBits.PendingRefunds;
    private const AdditionBits OfBalances = AdditionBits.Formulas | AdditionBits.Total | AdditionBits.Bounds;

    /// <summary>The additions that transactions may have in <see cref="BulkTransactions"/>: formulas are for JSON.</summary>
    internal const AdditionBits AllowedInBulk = AdditionBits.Date | AdditionBits.PastOverdraft;

    internal static bool HasAdditions(ReadOnlySpan<byte> entry) => entry[0] == VersionWithAdditions;

    /// <summary>Writes the flags of the additions, and then their values.</summary>
    internal static void WriteAdditions(ref ByteWriter writer, Additions additions)
    {
        Write(ref writer, BitsOf(additions));
        if (additions.EffectiveAt is { } date)
        {
            writer.Time(date);
        }

        if (additions.Formulas is { } formulas)
        {
            Write(ref writer, formulas);
        }

        if (additions.Refund is { } refund)
        {
            Write(ref writer, refund);
        }

        if (additions.Capture is { } capture)
        {
            Write(ref writer, capture);
        }

        if (additions.TimeZone is { } zone)
        {
            writer.Name(zone);
        }

        if (additions.Together is { } together)
        {
            WriteTogether(ref writer, together);
        }

        if (additions.Reverses is { } original)
        {
            writer.Name(original.AsSpan());
        }

        if (additions.PendingRefunds is { } pending)
        {
            Write(ref writer, pending);
        }

        if (additions.Members is { } members)
        {
            writer.Hash(members);
        }

        if (additions.Bounds is { } bounds)
        {
            Write(ref writer, bounds);
        }

        if (additions.Total is { } total)
        {
            writer.Amount(total);
        }

        if (additions.PostAt is { } postAt)
        {
            writer.Time(postAt);
        }

        if (additions.GrantChanges is { } changes)
        {
            Write(ref writer, changes);
        }
    }

    /// <summary>Reads additions, and refuses those that are not allowed.</summary>
    internal static Additions? ReadAdditions(ref ByteReader reader, AdditionBits allowed)
    {
        var bits = ReadBits(ref reader);
        if ((bits & ~allowed) != AdditionBits.None)
        {
            throw reader.Fault($"it cannot have the additions {(int)bits}");
        }

        return bits == AdditionBits.None
            ? null
            : new Additions
            {
                EffectiveAt = bits.HasFlag(AdditionBits.Date) ? reader.Time() : null,
                Formulas = bits.HasFlag(AdditionBits.Formulas) ? ReadFormulas(ref reader) : null,
                Refund = bits.HasFlag(AdditionBits.Refund) ? ReadRefund(ref reader) : null,
                Capture = bits.HasFlag(AdditionBits.Capture)
                    ? new Capture(reader.TransactionId(), reader.Flag(), reader.EarlierEntry())
                    : null,
                IsPastOverdraft = bits.HasFlag(AdditionBits.PastOverdraft),
                TimeZone = bits.HasFlag(AdditionBits.TimeZone) ? reader.TimeZone() : null,
                Together = bits.HasFlag(AdditionBits.Together) ? reader.Together() ?? throw reader.Fault("together is 0") : null,
                Reverses = bits.HasFlag(AdditionBits.Reverses) ? reader.TransactionId() : null,
                PendingRefunds = bits.HasFlag(AdditionBits.PendingRefunds) ? ReadPendingRefunds(ref reader) : null,
                Members = bits.HasFlag(AdditionBits.Members) ? reader.Hash() : null,
                Bounds = bits.HasFlag(AdditionBits.Bounds) ? ReadBounds(ref reader) : null,
                Total = bits.HasFlag(AdditionBits.Total) ? reader.Amount() : null,
                PostAt = bits.HasFlag(AdditionBits.PostAt) ? reader.Time() : null,
                GrantChanges = bits.HasFlag(AdditionBits.GrantChanges) ? ReadGrantChanges(ref reader) : null,
                MarksEventIds = bits.HasFlag(AdditionBits.MarkedEventIds),
            };
    }

    private static void Write(ref ByteWriter writer, AdditionBits bits)
    {
        var first = (byte)bits;
        var second = (byte)((int)bits >> 8);
        writer.U8(second == 0 ? first : (byte)(first | SecondByteFollows));
        if (second != 0)
        {
            writer.U8(second);
        }
    }

    private static AdditionBits ReadBits(ref ByteReader reader)
    {
        var first = reader.U8();
        if (first < SecondByteFollows)
        {
            return (AdditionBits)first;
        }

        return reader.U8() is > 0 and var second
            ? (AdditionBits)((second << 8) | (first - SecondByteFollows))
            : throw reader.Fault("its second byte of additions is 0");
    }

    private static void Write(ref ByteWriter writer, Capture capture)
    {
        writer.Name(capture.Reservation.AsSpan());
        writer.Flag(capture.IsLast);
        writer.EarlierEntry(capture.Previous);
    }

    private static void WriteTogether(ref ByteWriter writer, int together) => writer.U8(together == ShardLayout.FirstPart
        ? (byte)together
        : throw new ArgumentException($"There is no encoding of together {together}.", nameof(together)));

    private static void Write(ref ByteWriter writer, ValueList<Formula> formulas)
    {
        writer.U16(formulas.Count);
        foreach (var formula in formulas)
        {
            writer.U16(formula.Transfer);
            writer.U64(formula.Share);
            writer.U64(formula.Parts);
            writer.Name(formula.Of.AsSpan());
            writer.Flag(formula.AtMost is not null);
            if (formula.AtMost is { } most)
            {
                writer.Amount(most);
            }
        }
    }

    private static ValueList<Formula> ReadFormulas(ref ByteReader reader)
    {
        var formulas = new Formula[reader.U16()];
        for (var i = 0; i < formulas.Length; i++)
        {
            formulas[i] = new Formula(reader.U16(), reader.U64(), reader.U64(), reader.AccountId(), reader.Flag() ? reader.Amount() : null);
        }

        return new ValueList<Formula>(formulas);
    }

    private static void Write(ref ByteWriter writer, ValueList<Bound> bounds)
    {
        writer.U8((byte)bounds.Count);
        foreach (var (account, atLeast, atMost) in bounds)
        {
            writer.Name(account.AsSpan());
            writer.U8((byte)((atLeast is null ? 0 : 1) | (atMost is null ? 0 : 2)));
            if (atLeast is { } least)
            {
                writer.Amount(least);
            }

            if (atMost is { } most)
            {
                writer.Amount(most);
            }
        }
    }

    private static ValueList<Bound> ReadBounds(ref ByteReader reader)
    {
        var bounds = new Bound[reader.U8()];
        for (var i = 0; i < bounds.Length; i++)
        {
            var account = reader.AccountId();
            bounds[i] = reader.U8() switch
            {
                1 => new Bound(account, AtLeast: reader.Amount()),
                2 => new Bound(account, AtMost: reader.Amount()),
                3 => new Bound(account, reader.Amount(), reader.Amount()),
                var other => throw reader.Fault($"there is no kind {other} of bound"),
            };
        }

        return new ValueList<Bound>(bounds);
    }

    private static void Write(ref ByteWriter writer, Refund refund)
    {
        if (refund.Problem() is { } problem)
        {
            throw new ArgumentException(problem, nameof(refund));
        }

        writer.Transfers(refund.Original.AsSpan());
        for (var i = 0; i < refund.Original.Count; i++)
        {
            writer.Amount(refund.Before[i]);
            writer.Amount(refund.Now[i]);
        }

        writer.EarlierEntry(refund.Previous);
    }

    private static Refund ReadRefund(ref ByteReader reader)
    {
        var original = reader.Transfers();
        var before = new Amount[original.Count];
        var now = new Amount[original.Count];
        for (var i = 0; i < before.Length; i++)
        {
            before[i] = reader.Amount();
            now[i] = reader.Amount();
        }

        var refund = new Refund(original, new ValueList<Amount>(before), new ValueList<Amount>(now), reader.EarlierEntry());
        return refund.Problem() is null ? refund : throw reader.Fault("it gives back what its original did not post");
    }

    private static void Write(ref ByteWriter writer, ValueList<TransactionId> pending)
    {
        if (pending.Count is 0 or > Refund.MaxPending)
        {
            throw new ArgumentException($"A refund names 1 to {Refund.MaxPending} that are reserved.", nameof(pending));
        }

        writer.U8((byte)pending.Count);
        foreach (var id in pending)
        {
            writer.Name(id.AsSpan());
        }
    }

    private static ValueList<TransactionId> ReadPendingRefunds(ref ByteReader reader)
    {
        var pending = new TransactionId[reader.U8()];
        for (var i = 0; i < pending.Length; i++)
        {
            pending[i] = reader.TransactionId();
        }

        return pending.Length is 0 or > Refund.MaxPending
            ? throw reader.Fault($"it names {pending.Length} refunds that are reserved")
            : new ValueList<TransactionId>(pending);
    }

    private static void WriteAdditions(ref ByteWriter writer, Entry entry, EntryKind kind)
    {
        if (entry.Additions is not { } additions)
        {
            return;
        }

        var bits = BitsOf(additions);
        if (bits == AdditionBits.None || (bits & ~AllowedFor(kind)) != AdditionBits.None || !BelongTogether(additions, kind)
            || !HasTransfersOfGrantChanges(entry))
        {
            throw new ArgumentException($"{entry.GetType().Name} cannot have these additions (docs/reference/formats.md).", nameof(entry));
        }

        WriteAdditions(ref writer, additions);
    }

    private static Additions ReadAdditions(ref ByteReader reader, EntryKind kind)
    {
        var additions = ReadAdditions(ref reader, AllowedFor(kind)) ?? throw reader.Fault("it has no additions, and so another version");
        return BelongTogether(additions, kind) ? additions : throw reader.Fault("it has only some of the additions of a refund");
    }

    // A reserved refund needs both Reverses and Refund. Reverses and PendingRefunds are allowed only together with Refund.
    private static bool BelongTogether(Additions additions, EntryKind kind) => additions.Refund is null
        ? additions is { Reverses: null, PendingRefunds: null }
        : additions.Reverses is not null || kind is not (EntryKind.TransactionReserved or EntryKind.ReservedAcrossShards);

    internal static AdditionBits BitsOf(Additions additions) =>
        (additions.EffectiveAt is null ? AdditionBits.None : AdditionBits.Date)
        | (additions.Formulas is null ? AdditionBits.None : AdditionBits.Formulas)
        | (additions.Refund is null ? AdditionBits.None : AdditionBits.Refund)
        | (additions.Capture is null ? AdditionBits.None : AdditionBits.Capture)
        | (additions.IsPastOverdraft ? AdditionBits.PastOverdraft : AdditionBits.None)
        | (additions.Together is null ? AdditionBits.None : AdditionBits.Together)
        | (additions.Reverses is null ? AdditionBits.None : AdditionBits.Reverses)
        | (additions.PendingRefunds is null ? AdditionBits.None : AdditionBits.PendingRefunds)
        | (additions.Members is null ? AdditionBits.None : AdditionBits.Members)
        | (additions.Bounds is null ? AdditionBits.None : AdditionBits.Bounds)
        | (additions.Total is null ? AdditionBits.None : AdditionBits.Total)
        | (additions.PostAt is null ? AdditionBits.None : AdditionBits.PostAt)
        | (additions.GrantChanges is null ? AdditionBits.None : AdditionBits.GrantChanges)
        | (additions.MarksEventIds ? AdditionBits.MarkedEventIds : AdditionBits.None)
        | (additions.TimeZone is null ? AdditionBits.None : AdditionBits.TimeZone);

    private static AdditionBits AllowedFor(EntryKind kind) => kind switch
    {
        EntryKind.TransactionPosted =>
            AdditionBits.Date | OfBalances | OfRefunds | AdditionBits.Capture | AdditionBits.PastOverdraft | AdditionBits.GrantChanges,
        EntryKind.PostedAcrossShards =>
            AdditionBits.Date | OfBalances | OfRefunds | AdditionBits.PastOverdraft | AdditionBits.GrantChanges,
        EntryKind.TransactionReserved or EntryKind.ReservedAcrossShards =>
            OfBalances | OfRefunds | AdditionBits.Reverses | AdditionBits.PastOverdraft | AdditionBits.PostAt | AdditionBits.GrantChanges,
        EntryKind.TransactionPrepared => AdditionBits.PastOverdraft,
        EntryKind.PendingPosted => AdditionBits.Date | AdditionBits.Capture | AdditionBits.GrantChanges,
        EntryKind.HoldCommitted => AdditionBits.Date | AdditionBits.Capture,
        EntryKind.PendingVoided or EntryKind.PendingReplaced or EntryKind.PendingExpired => AdditionBits.Capture,
        EntryKind.LedgerCreated => AdditionBits.TimeZone | AdditionBits.Together | AdditionBits.Members | AdditionBits.MarkedEventIds,
        EntryKind.ShardOpened => AdditionBits.Together,
        _ => AdditionBits.None,
    };
}
