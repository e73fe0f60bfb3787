namespace Synod.Ledger;

/// <content>The additions of versions 10, 11 and 15: grants, the draws of reservations, notes, and kept amounts.</content>
public static partial class SnapshotCodec
{
    private static void WriteDraws(ref ByteWriter writer, ValueList<GrantChange>? draws)
    {
        writer.Flag(draws is not null);
        if (draws is not null)
        {
            EntryCodec.Write(ref writer, draws);
        }
    }

    private static void WriteGrants(ref ByteWriter writer, StateCopy state, byte version)
    {
        writer.U64((ulong)state.HolderCount);
        foreach (var (holder, grants) in state.Grants)
        {
            writer.Name(holder.AsSpan());
            writer.U32(grants.Count);
            foreach (var grant in grants)
            {
                StateDigest.WriteGrant(ref writer, grant);
                if (version >= WithNotes)
                {
                    writer.Time(grant.OriginalExpiry);
                }

                if (version >= OfFormat13)
                {
                    WriteKeep(ref writer, grant.Keep);
                }
            }
        }

        if (version >= WithNotes)
        {
            writer.U64((ulong)state.NoteCount);
            foreach (var (key, note) in state.Notes)
            {
                StateDigest.WriteNote(ref writer, key, note);
            }
        }
    }

    private static void WriteKeep(ref ByteWriter writer, GrantKeep? keep)
    {
        writer.Flag(keep is not null);
        if (keep is not null)
        {
            StateDigest.WriteKeep(ref writer, keep);
        }
    }

    private static GrantKeep ReadKeep(ref ByteReader reader, Grant grant)
    {
        var keep = new GrantKeep(reader.U64(), reader.Amount().Value, reader.Amount().Value);
        return keep.Amount > 0 && keep.Amount <= keep.Needed && keep.Amount <= grant.Reserved.Value
            ? keep
            : throw reader.Fault($"the grant '{grant.Transaction}' keeps nothing, or more than is needed or reserved");
    }

    private static void ReadGrants(ref ByteReader reader, ShardState state, byte version)
    {
        var book = state.GrantBook;
        AccountId before = default;
        for (var left = reader.U64(); left > 0; left--)
        {
            var holder = reader.AccountId();
            var grants = ReadGrantsOf(ref reader, holder, state, version);
            if (grants.Count == 0 || state.PlaceOf(holder) < 0 || before.AsSpan().SequenceCompareTo(holder.AsSpan()) >= 0)
            {
                throw reader.Fault($"the holder '{holder}' is out of order, has no grants, or does not exist");
            }

            before = holder;
            book.Set(holder, grants);
            foreach (var grant in grants)
            {
                book.SetGiven(grant.Giver, book.GivenBy(grant.Giver) + grant.Left.Value + grant.Reserved.Value);
                book.Schedule(holder, grant.ExpiresAt);
            }
        }

        var needsVersion = version >= WithNotes
            ? ReadNotes(ref reader, state) > 0 || version > WithNotes || book.ByHolder.Any(holder => holder.Value.ChangedCount > 0)
            : !book.AreNone;

        // Otherwise the end of a reservation could release more than a grant has reserved.
        if (!needsVersion || !AreDrawsReserved(state))
        {
            throw reader.Fault("it has no grants of its version, or the draws of its reservations do not add up to their reserved amounts");
        }
    }

    private static AccountGrants ReadGrantsOf(ref ByteReader reader, AccountId holder, ShardState state, byte version)
    {
        var grants = AccountGrants.None;
        Grant? last = null;
        for (var left = reader.U32(); left > 0; left--)
        {
            var grant = new Grant(reader.TransactionId(), reader.Time(), reader.AccountId(), reader.Amount(), reader.Amount())
            {
                ReturnedAt = reader.Time(),
            };
            if (version >= WithNotes)
            {
                grant = (grant with { ExpiresAt = reader.Time() }).ExpiringAt(grant.ExpiresAt);
            }

            if (version >= OfFormat13 && reader.Flag())
            {
                grant = grant with { Keep = ReadKeep(ref reader, grant) };
            }

            if (grant.IsSpent || state.PlaceOf(grant.Giver) < 0 || last?.CompareOrder(grant) >= 0)
            {
                throw reader.Fault($"the grant '{grant.Transaction}' of '{holder}' is spent, out of order, or of no giver");
            }

            grants = grants.With(grant, out _);
            last = grant;
        }

        return grants;
    }

    /// <returns>How many notes there are.</returns>
    private static ulong ReadNotes(ref ByteReader reader, ShardState state)
    {
        var count = reader.U64();
        GrantKey before = default;
        for (ulong i = 0; i < count; i++)
        {
            var key = new GrantKey(reader.AccountId(), reader.TransactionId(), reader.Time(), reader.AccountId());
            var note = new GrantNote(reader.Time(), reader.Time(), reader.Amount());
            if (before.CompareTo(key) >= 0 || state.PlaceOf(key.Holder) < 0 || state.PlaceOf(key.Giver) < 0
                || note.LatestExpiry < note.ExpiresAt || note.LatestExpiry < key.OriginalExpiry || !note.CountsAt(state.HeadTimestamp))
            {
                throw reader.Fault($"the note of the grant '{key.Transaction}' of '{key.Holder}' is invalid or out of order");
            }

            before = key;
            state.GrantBook.Notes.Set(key, note);
        }

        return count;
    }

    private static bool HasValidGifts(Reservation reservation) => reservation.Gifts is not { } gifts
        || (reservation.PostsWhenDue && gifts.All(one => one.Kind == GrantChangeKind.Given && one.Transfer < reservation.Transfers.Count));

    private static bool AreDrawsReserved(ShardState state)
    {
        var drawn = new Dictionary<GrantKey, UInt128>();
        foreach (var (_, reservation) in state.PendingBook.Numbered)
        {
            foreach (var draw in reservation.Draws ?? Enumerable.Empty<GrantChange>())
            {
                if (draw.Kind != GrantChangeKind.Drawn || draw.Transfer >= reservation.Transfers.Count)
                {
                    return false;
                }

                var key = GrantKey.Of(reservation.Transfers[draw.Transfer].Debit, Grant.Of(draw));
                drawn[key] = drawn.GetValueOrDefault(key) + draw.Amount.Value;
            }
        }

        foreach (var (holder, grants) in state.GrantBook.ByHolder)
        {
            foreach (var grant in grants.Where(grant => !grant.Reserved.IsZero))
            {
                _ = drawn.Remove(GrantKey.Of(holder, grant), out var sum);
                if (sum + (grant.Keep?.Amount ?? 0) != grant.Reserved.Value)
                {
                    return false;
                }
            }
        }

        return drawn.Count == 0;
    }
}
