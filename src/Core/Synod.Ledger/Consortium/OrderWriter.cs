using System.Buffers;
using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>Collects the commands of a member's order, and keeps their metadata out of it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OrderWriter
{
    // Leaves room for the signature. The largest command has less than a third of this.
    private const int MaxBytes = Order.MaxBytes - Member.SignatureSize;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Func<Metadata, Metadata> _seal;
    private readonly HashSet<MetadataOwner> _changed = [];
    private AuthorId _author;

    /// <summary>An order without commands.</summary>
    /// <param name="member">Its member's number.</param>
    /// <param name="number">The number after that of the member's last order.</param>
    /// <param name="newSalt">Draws a salt for metadata.</param>
    public OrderWriter(int member, ulong number, Func<MetadataSalt> newSalt)
    {
        _seal = metadata => metadata.IsEmpty ? metadata : Metadata.Add(metadata, newSalt());
        var writer = new ByteWriter(stackalloc byte[2 + sizeof(ulong)]);
        writer.U8(Order.Version);
        writer.U8((byte)member);
        writer.U64(number);
        _bytes.Write(writer.Written);
    }

    /// <summary>The metadata of its commands, which stays with the member.</summary>
    public OrderMetadata Metadata { get; } = new();

    /// <summary>How many commands it has.</summary>
    public int Count { get; private set; }

    /// <summary>The order's bytes. The member appends its signature over <see cref="OrderTaken.TextOf"/> their hash.</summary>
    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    /// <summary>Adds a transaction of a batch; false if the order is full.</summary>
    public bool TryAdd(TransactionBatch transactions, int number, AuthorId author)
    {
        var writer = new ByteWriter(stackalloc byte[EntryCodec.UsualSize]);
        WriteAuthor(ref writer, author);
        CommandCodec.Write(ref writer, transactions, number, _seal);
        return TryAdd(writer.Written, author);
    }

    /// <summary>Adds a well-formed command; false if it must wait for the next order.</summary>
    /// <param name="state">The member's state.</param>
    /// <param name="history">The facts for a change. Its metadata is compared with them here, since no other member can.</param>
    /// <exception cref="ArgumentException">The command is not for a consortium ledger.</exception>
    public bool TryAdd(Command command, AuthorId author, ShardState state, History history)
    {
        // The comparison would be wrong if an earlier command of this order made or changed the same account or transaction.
        var isComparable = command switch
        {
            ChangeMetadata change => _changed.Add(new(change.Id)) && history.Find(change.Id) is not null,
            ChangeAccount change => _changed.Add(new(change.Id)) || change.Metadata is null,
            _ => true,
        };
        if (!isComparable && Count > 0)
        {
            return false;
        }

        var writer = new ByteWriter(stackalloc byte[EntryCodec.UsualSize]);
        WriteAuthor(ref writer, author);
        CommandCodec.Write(ref writer, Compare(command, state, history), _seal);
        return TryAdd(writer.Written, author);
    }

    private static Command Compare(Command command, ShardState state, History history) => command switch
    {
        ChangeMetadata change => change with { Result = change.ResultOn(history.Find(change.Id)?.NewestMetadata, out _) },

        // Unchanged metadata is dropped. A change must not be empty, so it gets the account's current status instead.
        ChangeAccount { Metadata: { } metadata } change
            when metadata.Equals(history.NewestMetadata.GetValueOrDefault(change.Id)) && state.TryGetAccount(change.Id, out var account) =>
            change with { Metadata = null, Status = change.Status ?? account.Status },
        _ => command,
    };

    private void WriteAuthor(ref ByteWriter writer, AuthorId author)
    {
        if (author != _author)
        {
            writer.U8((byte)OrderTag.Author);
            writer.U128(author.Value);
        }
    }

    private bool TryAdd(ReadOnlySpan<byte> command, AuthorId author)
    {
        if (Count == Order.MaxCommands || _bytes.WrittenCount + command.Length > MaxBytes)
        {
            return false;
        }

        _bytes.Write(command);
        _author = author;
        Count++;
        return true;
    }
}
