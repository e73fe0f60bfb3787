using Synod.Proofs;

namespace Synod.Grains;

/// <summary>
/// The usual response to payments as flat bytes: each has succeeded, and its transaction is as it was created. Orleans would convert each
/// id and amount in it to a surrogate.
/// </summary>
/// <remarks>
/// A value is packed only if it equals a new one with just the packed members. So a response that uses any other member, also a future
/// one, travels as a <see cref="Submitted"/>. The layout is part of the protocol between silos.
/// </remarks>
[GenerateSerializer, Immutable, Alias("synod.PackedResults")]
internal sealed record PackedResults(byte[] Bytes)
{
    // Enough for a payment with three accounts.
    private const int UsualSize = 512;
    private const int GuidSize = 16;

    /// <summary>Returns null if the response has anything that this form lacks.</summary>
    public static PackedResults? TryPack(Submitted response)
    {
        // A batch's results already travel as runs.
        if (response is not { Time: { } time, Results: not CommandResults and var results } || !results.All(IsPlain))
        {
            return null;
        }

        using var bytes = new MemoryStream(UsualSize);
        using var writer = new BinaryWriter(bytes);
        writer.Write(time.Process.ToByteArray());
        writer.Write(time.Time.Microseconds);
        writer.Write(time.Steady.Ticks);
        WriteList(writer, results, static (writer, result) => Write(writer, (CommandResult.Done)result));
        return new PackedResults(bytes.ToArray());
    }

    public Submitted Unpack()
    {
        using var reader = new BinaryReader(new MemoryStream(Bytes));
        var time = new LeaderTime(new Guid(reader.ReadBytes(GuidSize)), new Timestamp(reader.ReadInt64()), new(reader.ReadInt64()));
        return new Submitted(ReadList<CommandResult>(reader, ReadDone)!, time);
    }

    private static bool IsPlain(CommandResult result) =>
        result is CommandResult.Done { Transaction: { } view } done && IsPlain(view)
        && done == new CommandResult.Done(view.CreatedIn, done.IsRepeat) { Leaf = done.Leaf, Transaction = view, NewIn = done.NewIn };

    private static bool IsPlain(TransactionView view) =>
        view is { Metadata: not null, Accounts: { } accounts } && accounts.All(IsPlain)
        && view == new TransactionView(view.Creation, view.CreatedIn, null, null, null, view.Metadata, view.MetadataSalt, view.Seen)
        {
            Accounts = accounts,
            Assets = view.Assets,
            Remaining = view.Remaining,
        };

    private static bool IsPlain(ListedAccount listed) =>
        listed is { Holds.Count: 0, Account: var account } && listed == new ListedAccount(listed.Shard, account, listed.Holds)
        && account == new Account(account.Id, account.Asset, account.NormalSide, account.Overdraft, account.OpenedAt, account.Totals)
        {
            Status = account.Status,
            Change = account.Change,
        };

    private static void Write(BinaryWriter writer, CommandResult.Done done)
    {
        var view = done.Transaction!;
        writer.Write(done.Place.Shard);
        writer.Write(done.Place.Height);
        writer.Write(done.Place.Index);
        writer.Write(done.Place.Timestamp.Microseconds);
        writer.Write(done.IsRepeat);
        Write(writer, done.Leaf);
        WriteBytes(writer, EntryCodec.Encode(view.Creation));
        WriteList(writer, view.Metadata!.Pairs, static (writer, pair) =>
        {
            writer.Write(pair.Key);
            writer.Write(pair.Value);
        });
        writer.Write(view.MetadataSalt is not null);
        WriteBytes(writer, view.MetadataSalt.GetValueOrDefault().Span);
        writer.Write(view.Seen.Shard);
        writer.Write(view.Seen.Height);
        Write(writer, view.Seen.Hash);
        WriteList(writer, view.Accounts, Write);
        WriteList(writer, view.Assets, static (writer, asset) => writer.Write(asset.Value));
        WriteList(writer, view.Remaining, Write);
    }

    private static CommandResult.Done ReadDone(BinaryReader reader)
    {
        var place = new EntryPlace(reader.ReadInt32(), reader.ReadUInt64(), reader.ReadUInt64(), new Timestamp(reader.ReadInt64()));
        var isRepeat = reader.ReadBoolean();
        var leaf = ReadHash(reader);
        var creation = (TransactionEntry)EntryCodec.DecodeAnswered(ReadBytes(reader));
        var pairs = ReadList(reader, static reader => (reader.ReadString(), reader.ReadString()))!;
        var metadata = pairs is [] ? Metadata.None : Metadata.Of(pairs);
        var hasSalt = reader.ReadBoolean();
        ReadOnlyMemory<byte>? salt = ReadBytes(reader);
        var seen = new Seen(reader.ReadInt32(), reader.ReadUInt64(), ReadHash(reader));
        var view = new TransactionView(creation, place, null, null, null, metadata, hasSalt ? salt : null, seen)
        {
            Accounts = ReadList(reader, ReadAccount),
            Assets = ReadList(reader, static reader => Asset.Parse(reader.ReadString())) is { } assets ? new(assets) : null,
            Remaining = ReadList(reader, ReadAmount) is { } remaining ? new(remaining) : null,
        };
        return new CommandResult.Done(place, isRepeat) { Leaf = leaf, Transaction = view };
    }

    private static void Write(BinaryWriter writer, ListedAccount listed)
    {
        var account = listed.Account;
        writer.Write(listed.Shard);
        writer.Write(account.Id.Value);
        writer.Write(account.Asset.Value);
        writer.Write((byte)account.NormalSide);
        writer.Write(account.Overdraft.Limit is not null);
        if (account.Overdraft.Limit is { } limit)
        {
            Write(writer, limit);
        }

        writer.Write(account.OpenedAt);
        Write(writer, account.Totals.DebitsPosted);
        Write(writer, account.Totals.CreditsPosted);
        Write(writer, account.Totals.DebitsPending);
        Write(writer, account.Totals.CreditsPending);
        writer.Write((byte)account.Status);
        writer.Write(account.Change is not null);
        if (account.Change is var (revision, index, metadataIndex))
        {
            writer.Write(revision);
            writer.Write(index);
            writer.Write(metadataIndex);
        }
    }

    private static ListedAccount ReadAccount(BinaryReader reader)
    {
        var shard = reader.ReadInt32();
        var id = AccountId.Parse(reader.ReadString());
        var asset = Asset.Parse(reader.ReadString());
        var side = (NormalSide)reader.ReadByte();
        var overdraft = reader.ReadBoolean() ? new Overdraft(ReadAmount(reader)) : Overdraft.Unlimited;
        var openedAt = reader.ReadUInt64();
        var totals = new Totals(ReadAmount(reader), ReadAmount(reader), ReadAmount(reader), ReadAmount(reader));
        var account = new Account(id, asset, side, overdraft, openedAt, totals)
        {
            Status = (AccountStatus)reader.ReadByte(),
            Change = reader.ReadBoolean() ? new AccountChange(reader.ReadInt32(), reader.ReadUInt64(), reader.ReadUInt64()) : null,
        };
        return new ListedAccount(shard, account, []);
    }

    private static void Write(BinaryWriter writer, Amount amount)
    {
        writer.Write7BitEncodedInt64((long)(ulong)(amount.Value >> 64));
        writer.Write7BitEncodedInt64((long)(ulong)(amount.Value & ulong.MaxValue));
    }

    private static Amount ReadAmount(BinaryReader reader) =>
        new(new UInt128((ulong)reader.Read7BitEncodedInt64(), (ulong)reader.Read7BitEncodedInt64()));

    private static void Write(BinaryWriter writer, Hash256 hash)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        hash.CopyTo(bytes);
        writer.Write(bytes);
    }

    private static Hash256 ReadHash(BinaryReader reader)
    {
        Span<byte> bytes = stackalloc byte[Hash256.Size];
        reader.ReadExactly(bytes);
        return new Hash256(bytes);
    }

    private static void WriteBytes(BinaryWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write7BitEncodedInt(bytes.Length);
        writer.Write(bytes);
    }

    private static byte[] ReadBytes(BinaryReader reader) => reader.ReadBytes(ReadCount(reader));

    // Each item takes a byte at least, so a damaged count allocates no more than the message's size suggests.
    private static int ReadCount(BinaryReader reader)
    {
        var count = reader.Read7BitEncodedInt();
        return count >= 0 && count <= reader.BaseStream.Length
            ? count
            : throw new FormatException($"A packed response of {reader.BaseStream.Length} bytes cannot have {count} items.");
    }

    // A list begins with its length plus one, or with 0 if it is null.
    private static void WriteList<T>(BinaryWriter writer, IReadOnlyList<T>? items, Action<BinaryWriter, T> write)
    {
        writer.Write7BitEncodedInt(items is null ? 0 : items.Count + 1);
        for (var i = 0; i < items?.Count; i++)
        {
            write(writer, items[i]);
        }
    }

    private static T[]? ReadList<T>(BinaryReader reader, Func<BinaryReader, T> read)
    {
        var count = ReadCount(reader) - 1;
        var items = count < 0 ? null : new T[count];
        for (var i = 0; i < items?.Length; i++)
        {
            items[i] = read(reader);
        }

        return items;
    }
}
