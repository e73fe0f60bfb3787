using System.ComponentModel;
using System.Globalization;

namespace Synod.Ledger;

/// <summary>How far a ledger's deletion has come in the ledger list.</summary>
/// <param name="Name">The ledger.</param>
/// <param name="State">Its state.</param>
/// <param name="Step">The number of its newest step; 0 for none.</param>
public sealed record LedgerDeletion(LedgerName Name, LedgerState State, int Step)
{
    /// <summary>The position of the newest step in the ledger list's tree.</summary>
    public ulong Position { get; init; }

    /// <summary>The author of the seal; none while the ledger is open, or if access control was off.</summary>
    public AuthorId By { get; init; }

    /// <summary>The time of the seal; zero while the ledger is open.</summary>
    public Timestamp At { get; init; }

    /// <summary>The earliest time of the purge; zero while the ledger is open.</summary>
    public Timestamp PurgeAfter { get; init; }

    /// <summary>The end of each shard, by number; empty before the tombstone.</summary>
    public ValueList<ShardEnd> Ends { get; init; } = new([]);

    /// <summary>True from the tombstone on.</summary>
    public bool IsDeleted => State >= LedgerState.Deleted;

    /// <summary>Reads the bytes of <see cref="Encode"/>.</summary>
    /// <exception cref="FormatException">They are not those of a deletion.</exception>
    public static LedgerDeletion Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, "a deletion");
        var read = Read(ref reader);
        reader.End();
        return read;
    }

    /// <summary>Its bytes, as a snapshot has them.</summary>
    public byte[] Encode()
    {
        var writer = new ByteWriter(stackalloc byte[EntryCodec.UsualSize]);
        Write(ref writer);
        return writer.Written.ToArray();
    }

    internal static LedgerDeletion Read(ref ByteReader reader)
    {
        var read = new LedgerDeletion(reader.LedgerName(), (LedgerState)reader.U8(), unchecked((int)reader.U32()))
        {
            Position = reader.U64(),
            By = new AuthorId(reader.U128()),
            At = reader.Time(),
            PurgeAfter = reader.Time(),
            Ends = ShardEnd.Read(ref reader),
        };
        var isValid = read.Step >= 0 && Enum.IsDefined(read.State) && read.IsDeleted == (read.Ends.Count > 0)
            && ShardEnd.AreOf(read.Name, read.Ends);
        return isValid ? read : throw reader.Fault($"the deletion of '{read.Name}' is invalid");
    }

    internal void Write(ref ByteWriter writer)
    {
        writer.Name(Name.Value);
        writer.U8((byte)State);
        writer.U32(Step);
        writer.U64(Position);
        writer.U128(By.Value);
        writer.Time(At);
        writer.Time(PurgeAfter);
        ShardEnd.Write(ref writer, Ends);
    }

    internal LedgerDeletion After(LedgerStateChanged entry, ulong position)
    {
        var next = this with { State = entry.State, Step = entry.Step, Position = position };
        return entry.State switch
        {
            LedgerState.Open => next with { By = AuthorId.None, At = default, PurgeAfter = default },
            LedgerState.Sealed => next with { By = entry.By, At = entry.Timestamp, PurgeAfter = entry.PurgeAfter },
            LedgerState.Deleted => next with { Ends = entry.Ends },
            _ => next,
        };
    }
}

/// <summary>The newest step of its ledger's deletion that a shard has taken. Its state keeps it in a setting.</summary>
/// <param name="State">The shard's state.</param>
/// <param name="Step">The step's number; 0 for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ShardStage(LedgerState State, int Step)
{
    /// <summary>True if the shard has its last block.</summary>
    public bool HasEnded => State == LedgerState.Ending;

    internal string Text => string.Create(CultureInfo.InvariantCulture, $"{(int)State} {Step}");

    /// <summary>The stage in a shard's settings.</summary>
    /// <exception cref="FormatException">Its setting is invalid.</exception>
    public static ShardStage In(IEnumerable<Setting> settings)
    {
        var text = settings.FirstOrDefault(setting => setting.Name == Setting.OfStage)?.Value;
        if (text is null)
        {
            return default;
        }

        if (text is not [>= '0' and <= '2', ' ', .. var digits]
            || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var step))
        {
            throw new FormatException("The shard's step of a deletion is invalid.");
        }

        return new((LedgerState)(text[0] - '0'), step);
    }

    /// <summary>The refusal of a new command in a sealed ledger.</summary>
    public static Refusal Sealed(LedgerName ledger) =>
        new(RefusalCode.LedgerSealed, $"The ledger '{ledger}' is sealed for deletion, and takes no new commands.");

    /// <summary>True if a ledger list with this deletion has the shard's step. A consistent copy of a store needs that.</summary>
    public bool IsCoveredBy(LedgerDeletion? deletion) => Step <= (deletion?.Step ?? 0);
}
