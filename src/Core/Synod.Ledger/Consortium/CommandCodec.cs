namespace Synod.Ledger;

/// <summary>The bytes of the commands in an order (docs/reference/formats.md, "Order").</summary>
internal static class CommandCodec
{
    private const string NoExtendedOptions =
        "A consortium ledger does not support totals, bounds, expiries, postAt, replaces, pastFreeze or debitLimits.";

    /// <summary>Writes a transaction of a batch.</summary>
    public static void Write(ref ByteWriter writer, TransactionBatch batch, int number, Func<Metadata, Metadata> seal)
    {
        if (ExtendedOptions.AreIn(batch.OptionsOf(number)))
        {
            throw new ArgumentException(NoExtendedOptions, nameof(batch));
        }

        writer.U8((byte)OrderTag.Transaction);
        writer.Bytes(batch.BytesOf(number));
        WriteTerms(ref writer, batch.DateOf(number), batch.OptionsOf(number), seal);
    }

    /// <summary>Writes a command.</summary>
    /// <param name="writer">Takes the bytes.</param>
    /// <param name="command">The command. A <see cref="ChangeMetadata"/> has its <see cref="ChangeMetadata.Result"/>.</param>
    /// <param name="seal">Replaces metadata by its commitment.</param>
    public static void Write(ref ByteWriter writer, Command command, Func<Metadata, Metadata> seal)
    {
        switch (command)
        {
            case var _ when ExtendedOptions.AreIn(command):
                throw new ArgumentException(NoExtendedOptions, nameof(command));
            case SubmitTransaction submit:
                Begin(ref writer, OrderTag.Transaction, submit.Id.AsSpan());
                writer.Transfers(new TransferList(submit.Transfers).AsSpan());
                writer.Str16(submit.Reference.Value);
                WriteTerms(
                    ref writer, submit.EffectiveAt,
                    TransactionOptions.Of(submit.Pending, submit.Metadata, submit.PastOverdraft, submit.Formulas), seal);
                break;
            case OpenAccount open:
                Begin(ref writer, OrderTag.OpenAccount, open.Id.AsSpan());
                writer.Name(open.Asset.Value);
                writer.Side(open.NormalSide);
                writer.Overdraft(open.Overdraft);
                Write(ref writer, seal(open.Metadata));
                break;
            case ChangeAccount change:
                Write(ref writer, change, seal);
                break;
            case PostPending post:
                Begin(ref writer, OrderTag.PostPending, post.Id.AsSpan());
                WriteAmounts(ref writer, post.Amounts, post.EffectiveAt);
                break;
            case CapturePending capture:
                Begin(ref writer, OrderTag.CapturePending, capture.Id.AsSpan());
                writer.Name(capture.Reservation.AsSpan());
                WriteAmounts(ref writer, capture.Amounts, capture.EffectiveAt);
                break;
            case VoidPending @void:
                Begin(ref writer, OrderTag.VoidPending, @void.Id.AsSpan());
                break;
            case ReverseTransaction reverse:
                Write(ref writer, reverse, seal);
                break;
            case ChangeMetadata { Result: var (after, isSame) } change:
                Begin(ref writer, OrderTag.ChangeMetadata, change.Id.AsSpan());
                WriteOptional(ref writer, (ulong?)change.Revision);
                WriteOptional(ref writer, after is null ? null : seal(after));
                writer.Flag(isSame);
                break;
            case StateBalance state:
                Begin(ref writer, OrderTag.StateBalance, state.Id.AsSpan());
                break;
            case ChangeSetting change:
                writer.U8((byte)OrderTag.ChangeSetting);
                writer.Name(change.Name);
                writer.Str16(change.Value);
                WriteOptional(ref writer, change.After);
                break;
            default:
                throw new ArgumentException($"An order cannot have a {command.GetType().Name}.", nameof(command));
        }
    }

    /// <summary>Reads transactions, up to the next item of another kind.</summary>
    public static TransactionBatch ReadTransactions(ref ByteReader reader, ReadOnlySpan<byte> order)
    {
        // Starts with room for one. An estimate from the order's length would be allocated again for each part of the order.
        var builder = new TransactionBatchBuilder(1);
        while (reader.Left > 0 && order[reader.Position] == (byte)OrderTag.Transaction)
        {
            reader.U8();
            var start = reader.Position;
            var hasAmounts = reader.PassTransfers(mayBeNothing: true);
            var middle = reader.Position;
            reader.PassReference();
            var end = reader.Position;
            var date = ReadDate(ref reader);
            var options = ReadOptions(ref reader);
            builder.Add(order[start..middle], order[middle..end], options, date);
            if (options is not null || !hasAmounts)
            {
                Checked(ref reader, builder.Build()[builder.Count - 1]);
            }
        }

        return builder.Build();
    }

    /// <summary>Reads a command that is not a transaction.</summary>
    public static Command Read(ref ByteReader reader)
    {
        Command command = (OrderTag)reader.U8() switch
        {
            OrderTag.OpenAccount =>
                new OpenAccount(reader.AccountId(), reader.Asset(), reader.Side(), reader.Overdraft(), ReadMetadata(ref reader)),
            OrderTag.ChangeAccount => new ChangeAccount(reader.AccountId(), ReadRevision(ref reader))
            {
                Overdraft = reader.Flag() ? reader.Overdraft() : null,
                Status = reader.Flag() ? reader.Status() : null,
                Metadata = reader.Flag() ? ReadMetadata(ref reader) : null,
            },
            OrderTag.PostPending => new PostPending(reader.TransactionId(), ReadAmounts(ref reader)) { EffectiveAt = ReadDate(ref reader) },
            OrderTag.CapturePending => new CapturePending(reader.TransactionId(), reader.TransactionId(), ReadAmounts(ref reader))
            {
                EffectiveAt = ReadDate(ref reader),
            },
            OrderTag.VoidPending => new VoidPending(reader.TransactionId()),
            OrderTag.Reverse =>
                new ReverseTransaction(reader.TransactionId(), reader.TransactionId(), ReadMetadata(ref reader), reader.Reference())
                {
                    Amounts = ReadAmounts(ref reader),
                    EffectiveAt = ReadDate(ref reader),
                    Pending = ReadPending(ref reader),
                    PastOverdraft = reader.Flag(),
                },
            OrderTag.ChangeMetadata => new ChangeMetadata(reader.TransactionId(), Metadata.None)
            {
                Revision = ReadRevision(ref reader),
                Result = (reader.Flag() ? ReadMetadata(ref reader) : null, reader.Flag()),
            },
            OrderTag.StateBalance => new StateBalance(reader.AccountId()),
            OrderTag.ChangeSetting => new ChangeSetting(reader.Str8(), reader.Str16(), ReadOptional(ref reader)),
            var other => throw reader.Fault($"there is no command {(int)other}"),
        };
        return Checked(ref reader, command);
    }

    private static Command Checked(ref ByteReader reader, Command command) =>
        CommandSyntax.Problem(command) is { } problem ? throw reader.Fault(problem) : command;

    private static void Begin(ref ByteWriter writer, OrderTag tag, scoped ReadOnlySpan<byte> id)
    {
        writer.U8((byte)tag);
        writer.Name(id);
    }

    private static void Write(ref ByteWriter writer, ChangeAccount change, Func<Metadata, Metadata> seal)
    {
        Begin(ref writer, OrderTag.ChangeAccount, change.Id.AsSpan());
        WriteOptional(ref writer, (ulong?)change.Revision);
        writer.Flag(change.Overdraft is not null);
        if (change.Overdraft is { } overdraft)
        {
            writer.Overdraft(overdraft);
        }

        writer.Flag(change.Status is not null);
        if (change.Status is { } status)
        {
            writer.Status(status);
        }

        WriteOptional(ref writer, change.Metadata is null ? null : seal(change.Metadata));
    }

    private static void Write(ref ByteWriter writer, ReverseTransaction reverse, Func<Metadata, Metadata> seal)
    {
        Begin(ref writer, OrderTag.Reverse, reverse.Id.AsSpan());
        writer.Name(reverse.Reverses.AsSpan());
        Write(ref writer, seal(reverse.Metadata));
        writer.Str16(reverse.Reference.Value);
        WriteAmounts(ref writer, reverse.Amounts, reverse.EffectiveAt);
        WritePending(ref writer, reverse.Pending);
        writer.Flag(reverse.PastOverdraft);
    }

    private static void WriteTerms(ref ByteWriter writer, Timestamp? date, TransactionOptions? options, Func<Metadata, Metadata> seal)
    {
        WriteOptional(ref writer, (ulong?)date?.Microseconds);
        writer.Flag(options is not null);
        if (options is not null)
        {
            WritePending(ref writer, options.Pending);
            Write(ref writer, seal(options.Metadata));
            EntryCodec.WriteAdditions(ref writer, new Additions { IsPastOverdraft = options.PastOverdraft, Formulas = options.Formulas });
        }
    }

    private static TransactionOptions? ReadOptions(ref ByteReader reader)
    {
        if (!reader.Flag())
        {
            return null;
        }

        var pending = ReadPending(ref reader);
        var metadata = ReadMetadata(ref reader);
        var additions = EntryCodec.ReadAdditions(ref reader, AdditionBits.PastOverdraft | AdditionBits.Formulas);
        return TransactionOptions.Of(pending, metadata, additions?.IsPastOverdraft ?? false, additions?.Formulas);
    }

    private static void WritePending(ref ByteWriter writer, PendingTerms? pending)
    {
        writer.Flag(pending is not null);
        if (pending is { } terms)
        {
            WriteOptional(ref writer, (ulong?)terms.TimeoutSeconds);
        }
    }

    private static PendingTerms? ReadPending(ref ByteReader reader) =>
        reader.Flag() ? new PendingTerms((long?)ReadOptional(ref reader)) : null;

    private static void WriteAmounts(ref ByteWriter writer, IReadOnlyList<Amount>? amounts, Timestamp? date)
    {
        writer.U16(amounts?.Count ?? 0);
        foreach (var amount in amounts ?? [])
        {
            writer.Amount(amount);
        }

        WriteOptional(ref writer, (ulong?)date?.Microseconds);
    }

    private static List<Amount>? ReadAmounts(ref ByteReader reader)
    {
        List<Amount>? amounts = null;
        for (var left = reader.U16(); left > 0; left--)
        {
            (amounts ??= []).Add(reader.Amount());
        }

        return amounts;
    }

    private static void Write(ref ByteWriter writer, Metadata metadata)
    {
        writer.Commitment(metadata.Seal?.Commitment);
        if (metadata.Seal is { Size: var size })
        {
            writer.U16(size);
        }
    }

    private static void WriteOptional(ref ByteWriter writer, Metadata? metadata)
    {
        writer.Flag(metadata is not null);
        if (metadata is not null)
        {
            Write(ref writer, metadata);
        }
    }

    private static Metadata ReadMetadata(ref ByteReader reader) =>
        reader.Commitment() is not { } commitment ? Metadata.None
        : reader.U16() is > 0 and <= Metadata.MaxBytes and var size ? Metadata.Sealed(commitment, size)
        : throw reader.Fault("the length of some metadata is out of range");

    private static void WriteOptional(ref ByteWriter writer, ulong? number) => writer.EarlierEntry(number);

    private static ulong? ReadOptional(ref ByteReader reader) => reader.EarlierEntry();

    private static Timestamp? ReadDate(ref ByteReader reader) => reader.Flag() ? reader.Time() : null;

    private static int? ReadRevision(ref ByteReader reader) =>
        ReadOptional(ref reader) is var revision && revision > int.MaxValue
            ? throw reader.Fault("a revision is too large") : (int?)revision;
}
