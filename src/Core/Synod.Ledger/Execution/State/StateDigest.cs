using System.Buffers;

namespace Synod.Ledger;

/// <summary>
/// The running digest of a shard's state (docs/reference/formats.md, "State digest"): a replica that executed a block differently finds
/// another digest, and stops.
/// </summary>
internal static class StateDigest
{
    private const byte AccountTag = 0x41;
    private const byte PendingTag = 0x50;
    private const byte HoldTag = 0x48;
    private const byte StatusTag = 0x53;
    private const byte GrantTag = 0x47;
    private const byte OriginalExpiryTag = 0x4F;
    private const byte KeepTag = 0x4B;
    private const byte NoteTag = 0x4E;
    private const byte LimitTag = 0x4C;
    private const byte ExtendedLimitTag = 0x58;
    private const byte WarningTag = 0x57;

    // The input of the hash is not kept, and may have a megabyte. It goes through a buffer that fits the CPU cache.
    private const int PieceBytes = 1 << 14;

    /// <summary>The digest after a block.</summary>
    /// <param name="before">The digest before it.</param>
    /// <param name="accounts">
    /// The accounts of the block. The touched ones are hashed, in the order of first touch, with their new totals.
    /// </param>
    /// <param name="pendings">The reservations that it touched, in the same order.</param>
    /// <param name="holds">The holds that it touched, in the same order.</param>
    /// <param name="grants">Its changes to grants and their notes.</param>
    /// <param name="limits">The counters of the accounts whose debit limits it touched, by place; null for none.</param>
    public static Hash256 After(
        Hash256 before, AccountOverlay accounts, IReadOnlyList<PendingDraft> pendings, ChunkedList<HoldDraft> holds, GrantOverlay grants,
        OrderedDictionary<int, LimitCounter[]>? limits)
    {
        using var output = new HashedOutput(Stream.Null);
        var buffer = ArrayPool<byte>.Shared.Rent(PieceBytes);
        var writer = new ByteWriter(buffer, output);
        writer.Hash(before);
        for (var i = 0; i < accounts.TouchedCount; i++)
        {
            ref readonly var account = ref accounts.Touched(i);
            WriteAccount(ref writer, account.Id.AsSpan(), account.Terms, account.Totals);
            if (account.Terms.Status != AccountStatus.Open)
            {
                writer.U8(StatusTag);
                writer.Status(account.Terms.Status);
            }
        }

        foreach (var pending in pendings)
        {
            writer.U8(PendingTag);
            writer.Name(pending.Reservation.Id.AsSpan());
            writer.Flag(pending.IsOpen);
            writer.Expiry(pending.Reservation.Expiry);
        }

        for (var i = 0; i < holds.Count; i++)
        {
            var hold = holds[i].Placed.Hold;
            var isOpen = holds[i].IsOpen;
            writer.U8(HoldTag);
            writer.Name(hold.Id.AsSpan());
            writer.U64(hold.Position);
            writer.Flag(isOpen);
        }

        WriteGrants(ref writer, grants);
        if (limits is not null)
        {
            WriteLimits(ref writer, limits, accounts);
        }

        var digest = output.End(writer.Written);
        ArrayPool<byte>.Shared.Return(buffer);
        return digest;
    }

    /// <summary>Writes an account record, as digests and snapshots have it.</summary>
    public static void WriteAccount(ref ByteWriter writer, ReadOnlySpan<byte> name, AccountTerms terms, in PackedTotals totals)
    {
        writer.U8(AccountTag);
        writer.Name(name);
        writer.Name(terms.Asset.Value);
        writer.Side(terms.NormalSide);
        writer.Overdraft(terms.Overdraft);
        writer.Totals(totals);
    }

    /// <summary>Writes a grant, as digests and snapshots have it.</summary>
    public static void WriteGrant(ref ByteWriter writer, Grant grant)
    {
        writer.Name(grant.Transaction.AsSpan());
        writer.Time(grant.ExpiresAt);
        writer.Name(grant.Giver.AsSpan());
        writer.Amount(grant.Left);
        writer.Amount(grant.Reserved);
        writer.Time(grant.ReturnedAt);
    }

    /// <summary>Writes the amount that a grant keeps, as digests and snapshots have it.</summary>
    public static void WriteKeep(ref ByteWriter writer, GrantKeep keep)
    {
        writer.U64(keep.Position);
        writer.Amount(new Amount(keep.Amount));
        writer.Amount(new Amount(keep.Needed));
    }

    /// <summary>Writes the note of a grant, as digests and snapshots have it.</summary>
    public static void WriteNote(ref ByteWriter writer, GrantKey key, GrantNote note)
    {
        writer.Name(key.Holder.AsSpan());
        writer.Name(key.Transaction.AsSpan());
        writer.Time(key.OriginalExpiry);
        writer.Name(key.Giver.AsSpan());
        writer.Time(note.ExpiresAt);
        writer.Time(note.LatestExpiry);
        writer.Amount(note.Charge);
    }

    /// <summary>Writes the values of a debit limit that version 1.9 lacks, as digests and snapshots have them.</summary>
    public static void WriteExtendedState(ref ByteWriter writer, LimitCounter counter)
    {
        writer.Amount(counter.Extra);
        writer.Flag(counter.HasWarned);
        writer.U32(counter.ResetRevision);
    }

    /// <summary>Writes the values of a debit limit that version 2.0 lacks, as digests and snapshots have them.</summary>
    public static void WriteWarningState(ref ByteWriter writer, LimitCounter counter)
    {
        writer.U8((byte)counter.WarnedPercent);
        writer.Time(counter.RefusedAt);
    }

    /// <summary>Reads an account record.</summary>
    /// <param name="name">Receives the name; long enough for any.</param>
    /// <param name="before">The terms of the account before, which are shared if they are equal. Null for none.</param>
    /// <param name="terms">The account's terms.</param>
    /// <returns>The length of its name.</returns>
    public static int ReadAccount(
        ref ByteReader reader, scoped Span<byte> name, AccountTerms? before, out AccountTerms terms, out Totals totals)
    {
        if (reader.U8() != AccountTag)
        {
            throw reader.Fault("an account record was expected");
        }

        var read = reader.Bytes(reader.U8());
        if (!IdSyntax.IsValid(read))
        {
            throw reader.Fault("a name in it is not an account id");
        }

        // The span is valid only until the next read.
        var length = read.Length;
        read.CopyTo(name);
        var asset = reader.Asset(before?.Asset ?? default);
        var side = reader.Side();
        var overdraft = reader.Overdraft();
        terms = before is not null && before.Asset == asset && before.NormalSide == side && before.Overdraft == overdraft
            ? before
            : new AccountTerms(asset, side, overdraft);
        totals = reader.Totals();
        return length;
    }

    private static void WriteLimits(ref ByteWriter writer, OrderedDictionary<int, LimitCounter[]> limits, AccountOverlay accounts)
    {
        foreach (var (place, counters) in limits)
        {
            foreach (var counter in counters)
            {
                writer.U8(LimitTag);
                writer.Name(accounts.IdAt(place).AsSpan());
                writer.U8((byte)counter.Limit.Per);
                writer.Time(counter.EndsAt);
                writer.Amount(new Amount(counter.Used));
                if (counter.HasExtendedState)
                {
                    writer.U8(ExtendedLimitTag);
                    WriteExtendedState(ref writer, counter);
                }

                if (counter.HasWarningState)
                {
                    writer.U8(WarningTag);
                    WriteWarningState(ref writer, counter);
                }
            }
        }
    }

    private static void WriteGrants(ref ByteWriter writer, GrantOverlay grants)
    {
        foreach (var (holder, grant) in grants.Touched)
        {
            writer.U8(GrantTag);
            writer.Name(holder.AsSpan());
            WriteGrant(ref writer, grant);
            if (grant.OriginalExpiresAt is { } original)
            {
                writer.U8(OriginalExpiryTag);
                writer.Time(original);
            }

            if (grant.Keep is { } keep)
            {
                writer.U8(KeepTag);
                WriteKeep(ref writer, keep);
            }
        }

        foreach (var (key, note) in grants.Noted)
        {
            writer.U8(NoteTag);
            WriteNote(ref writer, key, note);
        }
    }
}
