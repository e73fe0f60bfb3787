using System.ComponentModel;
using System.Text;

namespace Synod.Ledger;

/// <summary>
/// The encoding of a shard's state (docs/reference/formats.md, "Snapshot"), so that a start need not replay the chain. A snapshot is
/// derived data: one that cannot be read is dropped.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class SnapshotCodec
{
    // Version 1 has no list of holds, version 2 no closing, no changed accounts, no parts of reservations and no settings, version 3 no
    // changes of the signer, version 4 no "together", version 5 no consortium among its ledgers, and version 6 no change of the acceptors.
    // Version 7 has no reservations that are posted at a date, version 8 no deletions, version 9 no grants, version 10 no changed
    // grants and no notes, version 11 no debit limits, version 12 only the limits of 1.9, and version 13 no ledger with marked event ids.
    // Version 14 has only the state of store format 12. All of them are read.
    private const byte WithoutHolds = 1;
    private const byte WithHolds = 2;
    private const byte WithChanges = 3;
    private const byte WithSigners = 4;
    private const byte WithTogether = 5;
    private const byte WithConsortia = 6;
    private const byte WithAcceptors = 7;
    private const byte WithPostAt = 8;
    private const byte WithDeletions = 9;
    private const byte WithGrants = 10;
    private const byte WithNotes = 11;
    private const byte WithLimits = 12;
    private const byte WithExtendedLimits = 13;
    private const byte WithMarkedIds = 14;
    private const byte OfFormat13 = 15;

    // A snapshot is written in pieces: for a million accounts it is larger than the accounts in memory.
    private const int PieceBytes = 1 << 16;

    /// <summary>The snapshot of a state.</summary>
    /// <exception cref="ArgumentException">The state is before block 1.</exception>
    public static byte[] Encode(ShardState state)
    {
        using var bytes = new MemoryStream();
        Encode(state, bytes);
        return bytes.ToArray();
    }

    /// <summary>Writes the snapshot of a state, which must not change meanwhile.</summary>
    /// <exception cref="ArgumentException">The state is before block 1.</exception>
    public static void Encode(ShardState state, Stream destination)
    {
        Encode(state.Copy(), destination);
    }

    /// <summary>Writes the snapshot of a copied state, on any thread.</summary>
    public static void Encode(StateCopy state, Stream destination)
    {
        using var output = new HashedOutput(destination);
        var writer = new ByteWriter(new byte[PieceBytes], output);
        var version = VersionOf(state);
        writer.U8(version);
        var header = state.Head.Encode();
        writer.Bytes16(header);
        WriteLayout(ref writer, state.Layout);
        writer.Str8(state.Signers[0].Origin);
        writer.Bytes16(state.Signers[0].Key.Span);
        WriteFrontier(ref writer, state.Frontier);
        WriteAccounts(ref writer, state.Accounts);
        WritePendings(ref writer, state, version);
        WriteLedgers(ref writer, state.Ledgers, version);
        WriteHolds(ref writer, state.Holds);
        writer.Time(state.Closing.Before);
        writer.Time(state.Closing.SettledBefore);
        writer.U64(state.Closing.Index);
        WriteChanges(ref writer, state.Accounts.Changed);
        WriteSettings(ref writer, state.Settings);
        WriteSigners(ref writer, state.Signers);
        writer.Flag(state.AcceptorChange is not null);
        if (state.AcceptorChange is { } change)
        {
            writer.U64(change.Position);
            writer.Bytes16(EntryCodec.Encode(change.Entry));
        }

        WriteDeletions(ref writer, state.Deletions);
        if (version >= WithGrants)
        {
            WriteGrants(ref writer, state, version);
        }

        if (version >= WithLimits)
        {
            WriteLimits(ref writer, state, version);
        }

        writer.Flush();

        // The checksum comes last.
        writer.Hash(output.End());
        writer.Flush();
    }

    /// <summary>Reads a snapshot. Encoding the result gives the same bytes, if this program has written them.</summary>
    /// <exception cref="FormatException">The bytes are not a snapshot, or contradict each other: the message says why.</exception>
    public static ShardState Decode(ReadOnlyMemory<byte> snapshot) => Decode(new MemoryStream(snapshot.ToArray(), writable: false));

    /// <inheritdoc cref="Decode(ReadOnlyMemory{byte})"/>
    /// <exception cref="IOException">The stream cannot be read.</exception>
    public static ShardState Decode(Stream snapshot) => Decode(snapshot, _ => { });

    /// <summary>The same, and reports the size so far after each piece of the stream. The callback may throw to end the reading.</summary>
    public static ShardState Decode(Stream snapshot, Action<StateSize> progress)
    {
        using var input = new SnapshotInput(snapshot);
        var reader = new ByteReader(default, "a snapshot", input);
        var version = reader.Version(WithoutHolds, OfFormat13);

        var head = BlockHeader.Decode(reader.Bytes16());
        var state = new ShardState(head.Shard);
        input.OnPiece = () => progress(state.Size);
        ReadGenesis(ref reader, state, version);
        state.Restore(head, ReadFrontier(ref reader, head));
        ReadAccounts(ref reader, state);
        ReadPendings(ref reader, state, version);
        ReadLedgers(ref reader, state, version);
        if (version >= WithHolds)
        {
            ReadHolds(ref reader, state, version);
        }

        if (version >= WithChanges)
        {
            ReadClosing(ref reader, state);
            ReadChanges(ref reader, state);
            ReadSettings(ref reader, state);
        }

        if (version >= WithSigners)
        {
            ReadSigners(ref reader, state);
        }

        var hasAcceptorChange = version >= WithPostAt ? reader.Flag() : version == WithAcceptors;
        if (hasAcceptorChange)
        {
            ReadAcceptorChange(ref reader, state);
        }

        if (version >= WithDeletions)
        {
            ReadDeletions(ref reader, state);
        }

        if (version >= WithGrants)
        {
            ReadGrants(ref reader, state, version);
        }

        if (version >= WithLimits)
        {
            ReadLimits(ref reader, state, version);
        }

        reader.End();
        input.End();
        foreach (var (_, reservation) in state.PendingBook.Numbered)
        {
            state.ApplyFreezesTo(reservation);
        }

        return state;
    }

    // The versions above 9 are valid only for a state that needs them. A reader drops any other, and replays the whole chain.
    private static byte VersionOf(StateCopy state)
    {
        if (state.HasWarningState || state.HasEstimateState || state.HasScheduledGrants)
        {
            return OfFormat13;
        }

        if (state.Ledgers.Any(ledger => ledger.Entry.MarksEventIds))
        {
            return WithMarkedIds;
        }

        if (state.LimitedCount > 0 || state.Ends != default)
        {
            return WithExtendedLimits;
        }

        if (state.NoteCount > 0 || state.HasChangedGrants)
        {
            return WithNotes;
        }

        return state.HolderCount > 0 ? WithGrants : WithDeletions;
    }

    private static void WriteLayout(ref ByteWriter writer, ShardLayout layout)
    {
        writer.U32(layout.Shards);
        writer.U8((byte)layout.Together.GetValueOrDefault());
    }

    private static ShardLayout ReadLayout(ref ByteReader reader, byte version) =>
        new(reader.Shards(least: 1), version >= WithTogether ? reader.Together() : null);

    private static void WriteFrontier(ref ByteWriter writer, IReadOnlyList<Hash256> hashes)
    {
        writer.U8((byte)hashes.Count);
        foreach (var hash in hashes)
        {
            writer.Hash(hash);
        }
    }

    private static void WriteAccounts(ref ByteWriter writer, AccountsCopy accounts)
    {
        writer.U64((ulong)accounts.Count);
        for (var place = 0; place < accounts.Count; place++)
        {
            StateDigest.WriteAccount(ref writer, accounts.NameAt(place), accounts.OpeningTermsAt(place), accounts.TotalsAt(place));
            writer.U64(accounts.OpenedAt(place));
        }
    }

    private static void WritePendings(ref ByteWriter writer, StateCopy state, byte version)
    {
        writer.U64((ulong)state.PendingCount);
        foreach (var reservation in state.Pendings)
        {
            writer.Name(reservation.Id.AsSpan());
            writer.Expiry(reservation.Expiry);
            writer.Flag(reservation.PostsWhenDue);
            writer.Transfers(reservation.Transfers.AsSpan());
            writer.EarlierEntry(reservation.LastCapture);
            if (version >= WithGrants)
            {
                WriteDraws(ref writer, reservation.Draws ?? reservation.Gifts);
            }

            if (version >= OfFormat13)
            {
                writer.Flag(reservation.IsPermanentOnly);
                writer.EarlierEntry(reservation.MadeAt);
            }
        }
    }

    private static void WriteHolds(ref ByteWriter writer, IReadOnlyList<Hold> holds)
    {
        writer.U64((ulong)holds.Count);
        foreach (var hold in holds)
        {
            writer.Name(hold.Id.AsSpan());
            writer.U64(hold.Position);
            writer.U32(hold.Home);
            writer.U32(hold.Attempt);
            writer.Flag(hold.IsPending);
            writer.Time(hold.Since);
            writer.Transfers(hold.Transfers.AsSpan());
            writer.EarlierEntry(hold.LastCapture);
        }
    }

    private static void WriteLedgers(ref ByteWriter writer, IReadOnlyList<(LedgerCreated Entry, ulong Position)> ledgers, byte version)
    {
        writer.U32(ledgers.Count);
        foreach (var (ledger, position) in ledgers)
        {
            writer.Name(ledger.Name.Value);
            WriteLayout(ref writer, ledger.Layout);
            writer.Time(ledger.Timestamp);
            writer.U64(position);
            writer.Name(ledger.TimeZone);
            writer.Commitment(ledger.Additions?.Members);
            if (version >= WithMarkedIds)
            {
                writer.Flag(ledger.MarksEventIds);
            }
        }
    }

    private static void ReadGenesis(ref ByteReader reader, ShardState state, byte version)
    {
        var (shards, together) = ReadLayout(ref reader, version);
        var origin = reader.Str8();
        var key = reader.Bytes16().ToArray();
        if (state.Key.Number >= shards || !OriginSyntax.IsValid(origin) || key.Length == 0)
        {
            throw reader.Fault("the shard's number, origin or key is invalid");
        }

        state.Open(new ShardOpened(default, state.Key, shards, origin, key) { Additions = Additions.OfLedger(together) });
    }

    private static MerkleFrontier ReadFrontier(ref ByteReader reader, BlockHeader head)
    {
        var hashes = new Hash256[reader.U8()];
        for (var i = 0; i < hashes.Length; i++)
        {
            hashes[i] = reader.Hash();
        }

        MerkleFrontier frontier;
        try
        {
            frontier = MerkleFrontier.Restore(head.TreeSize, hashes);
        }
        catch (ArgumentException e)
        {
            throw reader.Fault(e.Message);
        }

        return frontier.Root() == head.TreeRoot ? frontier : throw reader.Fault("its frontier does not lead to the tree's root");
    }

    private static void ReadAccounts(ref ByteReader reader, ShardState state)
    {
        var count = reader.U64();
        ulong? before = null;
        AccountTerms? terms = null;
        Span<byte> buffer = stackalloc byte[IdSyntax.MaxLength];
        for (ulong i = 0; i < count; i++)
        {
            var nameLength = StateDigest.ReadAccount(ref reader, buffer, terms, out terms, out var totals);
            var name = buffer[..nameLength];
            var openedAt = reader.U64();
            var isInOrder = (before is null || openedAt > before) && openedAt < state.TreeSize;
            if (!isInOrder || !state.AccountBook.TryAdd(name, terms, openedAt, totals))
            {
                throw reader.Fault($"the account '{Encoding.ASCII.GetString(name)}' is out of order or there twice");
            }

            before = openedAt;
        }
    }

    private static void ReadPendings(ref ByteReader reader, ShardState state, byte version)
    {
        var held = new PendingSums(state);
        var count = reader.U64();
        for (ulong i = 0; i < count; i++)
        {
            var id = reader.TransactionId();
            var expiry = reader.Expiry();
            var posts = version >= WithPostAt && reader.Flag();
            var reservation = new Reservation(id, reader.Transfers(), expiry)
            {
                PostsWhenDue = posts,
                LastCapture = version >= WithChanges ? reader.EarlierEntry() : null,
            };
            var changes = version >= WithGrants && reader.Flag() ? EntryCodec.ReadGrantChanges(ref reader) : null;
            reservation = reservation.Listing(changes) with
            {
                IsPermanentOnly = version >= OfFormat13 && reader.Flag(),
                MadeAt = version >= OfFormat13 ? reader.EarlierEntry() : null,
            };
            if (!HasValidGifts(reservation))
            {
                throw reader.Fault($"the reservation '{id}' cannot give these grants");
            }

            if (state.PendingBook.TryGet(id, out _))
            {
                throw reader.Fault($"the reservation '{id}' is there twice");
            }

            state.PendingBook.Add(reservation);
            held.Add(reservation.Transfers);
        }

        // Otherwise the end of a reservation could release more than an account has pending.
        if (held.FirstDifference() is { } difference)
        {
            throw reader.Fault(difference);
        }
    }

    private static void ReadHolds(ref ByteReader reader, ShardState state, byte version)
    {
        var count = reader.U64();
        if (count == 0 && version == WithHolds)
        {
            throw reader.Fault("its list of holds is empty");
        }

        ulong? before = null;
        for (ulong i = 0; i < count; i++)
        {
            var id = reader.TransactionId();
            var position = reader.U64();
            var home = reader.Shards(least: 0);
            var attempt = EntryCodec.ReadOrdinal(ref reader, "attempt");
            var hold = new Hold(id, position, home, attempt, reader.Flag(), reader.Time(), reader.Transfers())
            {
                LastCapture = version >= WithChanges ? reader.EarlierEntry() : null,
            };
            var isInOrder = (before is null || position > before) && position < state.TreeSize;
            if (!isInOrder || state.HoldBook.TryGet(id, out _))
            {
                throw reader.Fault($"the hold of '{id}' is out of order or there twice");
            }

            // Otherwise a commit could post to accounts of other shards.
            if (home >= state.Shards || home == state.Key.Number || !hold.Transfers.All(transfer => IsHeldHere(transfer, state)))
            {
                throw reader.Fault($"the hold of '{id}' has an invalid home or account");
            }

            before = position;
            state.HoldBook.Add(PlacedHold.Of(hold, state.PlaceOf));
        }
    }

    private static bool IsHeldHere(Transfer transfer, ShardState state)
    {
        var isDebitHere = IsHere(transfer.Debit);
        var isCreditHere = IsHere(transfer.Credit);
        return (isDebitHere || isCreditHere)
            && (!isDebitHere || state.AccountBook.Find(transfer.Debit) >= 0)
            && (!isCreditHere || state.AccountBook.Find(transfer.Credit) >= 0);

        bool IsHere(AccountId id) => state.Layout.ShardOf(id) == state.Key.Number;
    }

    private static void ReadLedgers(ref ByteReader reader, ShardState state, byte version)
    {
        var count = reader.U32();
        ulong? before = null;
        for (uint i = 0; i < count; i++)
        {
            var name = reader.LedgerName();
            var (shards, together) = ReadLayout(ref reader, version);
            var time = reader.Time();
            var position = reader.U64();
            var zone = version >= WithChanges ? reader.TimeZone() : LedgerCalendar.Utc;
            var members = version >= WithConsortia ? reader.Commitment() : null;
            var marksEventIds = version >= WithMarkedIds && reader.Flag();
            var ledger = new LedgerCreated(time, name, shards) { Additions = Additions.OfLedger(together, zone, members, marksEventIds) };
            var isInOrder = (before is null || position > before) && position < state.TreeSize;
            if (!isInOrder || state.Ledgers.ContainsKey(name) || state.Key.Ledger != LedgerName.Directory)
            {
                throw reader.Fault($"the ledger '{name}' is out of order, there twice, or does not belong here");
            }

            before = position;
            state.LedgerListBook.Add(ledger, position);
        }

        if (version == WithMarkedIds && !state.Ledgers.Values.Any(ledger => ledger.MarksEventIds))
        {
            throw reader.Fault("it has no ledger with marked event ids");
        }
    }
}
