using Synod.Proofs;

namespace Synod.Grains;

/// <summary>
/// A compact binary form of a <see cref="Submitted"/> response whose results are all newly posted transactions. It saves CPU time: Orleans
/// would otherwise serialize about sixty separate values for each transaction.
/// </summary>
/// <remarks>
/// The byte layout is part of the <see cref="SiloProtocol"/>. A response with any value that the layout lacks is sent unpacked.
/// </remarks>
[GenerateSerializer, Immutable, Alias("synod.PackedAnswer")]
internal sealed record PackedAnswer(byte[] Results, LeaderTime? Time)
{
    private const int UsualBytes = 512;

    /// <summary>Packs a response; returns null if it has a value that the packed layout cannot represent.</summary>
    public static PackedAnswer? TryPack(Submitted answer)
    {
        if (!answer.Results.All(Fits))
        {
            return null;
        }

        using var bytes = new MemoryStream(UsualBytes * answer.Results.Count);
        using var writer = new BinaryWriter(bytes);
        WriteList(writer, answer.Results, WriteResult);
        return new PackedAnswer(bytes.ToArray(), answer.Time);
    }

    public Submitted Unpack()
    {
        using var reader = new BinaryReader(new MemoryStream(Results));
        return new Submitted(ReadList(reader, ReadResult), Time);
    }

    // Returns true if packing loses nothing. Each record is rebuilt from only the packed values and compared with the original, so a
    // property that is added later cannot be dropped unnoticed.
    private static bool Fits(CommandResult result) =>
        result is CommandResult.Done { Transaction: { Metadata: { } metadata, Accounts: { } accounts, Assets: { } assets } view } done
        && done == new CommandResult.Done(done.Place, IsRepeat: false) { Leaf = done.Leaf, Transaction = view, NewIn = done.NewIn }
        && view == ViewOf(view.Creation, done.Place, metadata, view.MetadataSalt, view.Seen.Hash, accounts, assets)
        && accounts.All(Fits);

    private static bool Fits(ListedAccount listed)
    {
        var one = listed.Account;
        var packed = new Account(one.Id, one.Asset, one.NormalSide, one.Overdraft, one.OpenedAt, one.Totals) { Change = one.Change };
        return listed.Holds.Count == 0 && listed == new ListedAccount(listed.Shard, packed, listed.Holds);
    }

    private static TransactionView ViewOf(
        TransactionEntry creation, EntryPlace place, Metadata metadata, ReadOnlyMemory<byte>? salt, Hash256 block,
        IReadOnlyList<ListedAccount> accounts, ValueList<Asset> assets) =>
        new(creation, place, null, null, null, metadata, salt, new Seen(place.Shard, place.Height, block))
        {
            Accounts = accounts,
            Assets = assets,
        };

    private static void WriteResult(BinaryWriter writer, CommandResult result)
    {
        var done = (CommandResult.Done)result;
        var view = done.Transaction!;
        writer.Write(done.Place.Shard);
        writer.Write(done.Place.Height);
        writer.Write(done.Place.Index);
        writer.Write(done.Place.Timestamp.Microseconds);
        WriteBytes(writer, done.Leaf.ToArray());
        WriteBytes(writer, view.Seen.Hash.ToArray());
        WriteBytes(writer, EntryCodec.Encode(view.Creation));
        WriteList(writer, view.Metadata!.Pairs, WritePair);
        writer.Write(view.MetadataSalt is not null);
        if (view.MetadataSalt is { } salt)
        {
            WriteBytes(writer, salt.Span);
        }

        WriteList(writer, view.Accounts!, WriteAccount);
        WriteList(writer, view.Assets!, static (to, asset) => to.Write(asset.Value));
    }

    private static CommandResult.Done ReadResult(BinaryReader reader)
    {
        var place = new EntryPlace(reader.ReadInt32(), reader.ReadUInt64(), reader.ReadUInt64(), new Timestamp(reader.ReadInt64()));
        var leaf = new Hash256(ReadBytes(reader));
        var block = new Hash256(ReadBytes(reader));
        var creation = (TransactionEntry)EntryCodec.DecodeAnswered(ReadBytes(reader));
        var metadata = Metadata.Of(ReadList(reader, static source => (source.ReadString(), source.ReadString())));
        var salt = reader.ReadBoolean() ? ReadBytes(reader) : default(ReadOnlyMemory<byte>?);
        var accounts = ReadList(reader, ReadAccount);
        var assets = new ValueList<Asset>(ReadList(reader, static source => Asset.Parse(source.ReadString())));
        return new(place, IsRepeat: false) { Leaf = leaf, Transaction = ViewOf(creation, place, metadata, salt, block, accounts, assets) };
    }

    private static void WritePair(BinaryWriter writer, KeyValuePair<string, string> pair)
    {
        writer.Write(pair.Key);
        writer.Write(pair.Value);
    }

    private static void WriteAccount(BinaryWriter writer, ListedAccount listed)
    {
        var account = listed.Account;
        writer.Write(listed.Shard);
        writer.Write(account.Id.Value);
        writer.Write(account.Asset.Value);
        writer.Write((byte)account.NormalSide);
        writer.Write(account.Overdraft.Limit is not null);
        if (account.Overdraft.Limit is { } limit)
        {
            WriteAmount(writer, limit);
        }

        writer.Write(account.OpenedAt);
        WriteAmount(writer, account.Totals.DebitsPosted);
        WriteAmount(writer, account.Totals.CreditsPosted);
        WriteAmount(writer, account.Totals.DebitsPending);
        WriteAmount(writer, account.Totals.CreditsPending);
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
        var account = new Account(
            AccountId.Parse(reader.ReadString()), Asset.Parse(reader.ReadString()), (NormalSide)reader.ReadByte(),
            reader.ReadBoolean() ? new Overdraft(ReadAmount(reader)) : Overdraft.Unlimited, reader.ReadUInt64(),
            new Totals(ReadAmount(reader), ReadAmount(reader), ReadAmount(reader), ReadAmount(reader)))
        {
            Change = reader.ReadBoolean() ? new AccountChange(reader.ReadInt32(), reader.ReadUInt64(), reader.ReadUInt64()) : null,
        };
        return new ListedAccount(shard, account, []);
    }

    private static void WriteAmount(BinaryWriter writer, Amount amount)
    {
        writer.Write7BitEncodedInt64(unchecked((long)(amount.Value >> 64)));
        writer.Write7BitEncodedInt64(unchecked((long)amount.Value));
    }

    private static Amount ReadAmount(BinaryReader reader) =>
        new(unchecked(new UInt128((ulong)reader.Read7BitEncodedInt64(), (ulong)reader.Read7BitEncodedInt64())));

    private static void WriteBytes(BinaryWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write7BitEncodedInt(bytes.Length);
        writer.Write(bytes);
    }

    private static byte[] ReadBytes(BinaryReader reader) => reader.ReadBytes(reader.Read7BitEncodedInt());

    private static void WriteList<T>(BinaryWriter writer, IReadOnlyList<T> items, Action<BinaryWriter, T> write)
    {
        writer.Write7BitEncodedInt(items.Count);
        foreach (var item in items)
        {
            write(writer, item);
        }
    }

    private static T[] ReadList<T>(BinaryReader reader, Func<BinaryReader, T> read)
    {
        var items = new T[reader.Read7BitEncodedInt()];
        for (var i = 0; i < items.Length; i++)
        {
            items[i] = read(reader);
        }

        return items;
    }
}
