using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Commands of a member's clients, signed by the member (docs/reference/formats.md, "Order"). Of metadata it has only commitments.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Order
{
    /// <summary>The most commands of an order.</summary>
    public const int MaxCommands = 8_000;

    /// <summary>The most bytes of an order.</summary>
    public const int MaxBytes = 1 << 20;

    internal const byte Version = 1;

    private Order(ReadOnlyMemory<byte> bytes, OrderTaken entry, IReadOnlyList<OrderPart> parts)
    {
        Bytes = bytes;
        Entry = entry;
        Parts = parts;
        Count = parts.Sum(part => part.Commands.Count);
    }

    /// <summary>Its bytes, with the signature at their end.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>Its member's number.</summary>
    public int Member => Entry.Member;

    /// <summary>Its number among the orders of its member, from 1.</summary>
    public ulong Number => Entry.Number;

    /// <summary>SHA-256 of its bytes before the signature.</summary>
    public Hash256 Hash => Entry.Order;

    /// <summary>Its commands, in order.</summary>
    public IReadOnlyList<OrderPart> Parts { get; }

    /// <summary>How many commands it has. An order without any only makes a block.</summary>
    public int Count { get; }

    /// <summary>Its entry, without a time.</summary>
    internal OrderTaken Entry { get; }

    /// <summary>Reads an order, and verifies its signature. All its commands are well-formed.</summary>
    /// <exception cref="FormatException">The bytes are not an order that a member of the list has signed.</exception>
    public static Order Read(ReadOnlyMemory<byte> bytes, MemberList list)
    {
        var body = bytes.Span[..Math.Max(0, bytes.Length - Proofs.Member.SignatureSize)];
        var reader = new ByteReader(body, "an order");
        reader.Version(Version);
        var entry = new OrderTaken(default, reader.U8(), reader.U64(), Hash256.Of(body), bytes[body.Length..].ToArray());
        return bytes.Length > MaxBytes ? throw reader.Fault($"it has more than {MaxBytes} bytes")
            : entry.IsSignedIn(list) ? new Order(bytes, entry, ReadParts(ref reader, body))
            : throw reader.Fault("its member has not signed it");
    }

    private static List<OrderPart> ReadParts(ref ByteReader reader, ReadOnlySpan<byte> body)
    {
        var parts = new List<OrderPart>();
        var author = AuthorId.None;
        var count = 0;
        while (reader.Left > 0)
        {
            if (body[reader.Position] == (byte)OrderTag.Author)
            {
                reader.U8();
                author = new AuthorId(reader.U128());
                continue;
            }

            parts.Add(new OrderPart(
                author,
                body[reader.Position] == (byte)OrderTag.Transaction
                    ? CommandCodec.ReadTransactions(ref reader, body)
                    : (IReadOnlyList<Command>)[CommandCodec.Read(ref reader)]));
            if ((count += parts[^1].Commands.Count) > MaxCommands)
            {
                throw reader.Fault($"it has more than {MaxCommands} commands");
            }
        }

        return parts;
    }
}

/// <summary>Consecutive commands of an order that have one author.</summary>
/// <param name="Author">The author, as the member names it.</param>
/// <param name="Commands">The commands: a <see cref="TransactionBatch"/>, or one of another kind.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OrderPart(AuthorId Author, IReadOnlyList<Command> Commands);

/// <summary>The first byte of each item of an order.</summary>
internal enum OrderTag : byte
{
    Author = 0,
    Transaction = 1,
    OpenAccount = 2,
    ChangeAccount = 3,
    PostPending = 4,
    CapturePending = 5,
    VoidPending = 6,
    Reverse = 7,
    ChangeMetadata = 8,
    StateBalance = 9,
    ChangeSetting = 10,
}
