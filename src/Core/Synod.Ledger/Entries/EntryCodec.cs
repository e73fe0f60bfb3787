using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The canonical bytes of an entry (docs/reference/formats.md, "Entry"), which a leaf of the Merkle tree hashes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class EntryCodec
{
    private const byte Version = 1;

    /// <summary>A buffer of this size is enough for most entries, which have two or three short ids.</summary>
    internal const int UsualSize = 512;

    /// <summary>The entry's bytes.</summary>
    /// <exception cref="ArgumentException">The entry has no encoding, for example since it has no transfers.</exception>
    public static byte[] Encode(Entry entry)
    {
        var writer = new ByteWriter(stackalloc byte[UsualSize]);
        Write(ref writer, entry);
        return writer.Written.ToArray();
    }

    /// <summary>Writes the entry's bytes.</summary>
    /// <exception cref="ArgumentException">The entry has no encoding, for example since it has no transfers.</exception>
    internal static void Write(ref ByteWriter writer, Entry entry)
    {
        var kind = KindOf(entry);
        WriteHead(ref writer, entry.Additions is null ? Version : VersionWithAdditions, kind, entry.Timestamp);
        WriteBody(ref writer, entry);
        WriteAdditions(ref writer, entry, kind);
    }

    private static void WriteBody(ref ByteWriter writer, Entry entry)
    {
        switch (entry)
        {
            case TransactionPosted posted:
                Write(ref writer, posted);
                WriteAgreement(ref writer, posted);
                break;
            case TransactionReserved reserved:
                Write(ref writer, reserved);
                WriteAgreement(ref writer, reserved);
                break;
            case PendingPosted posted:
                writer.Name(posted.Id.AsSpan());
                writer.Transfers(posted.Transfers.AsSpan());
                break;
            case PendingVoided { ReplacedBy: { } successor } replaced:
                writer.Name(replaced.Id.AsSpan());
                writer.Name(successor.AsSpan());
                break;
            case ResolutionEntry ended:
                writer.Name(ended.Id.AsSpan());
                break;
            case AccountOpened opened:
                Write(ref writer, opened);
                break;
            case ShardOpened opened:
                Write(ref writer, opened);
                break;
            case LedgerCreated created:
                writer.Name(created.Name.Value);
                writer.U32(created.Shards);
                break;
            case TransactionPrepared prepared:
                Write(ref writer, prepared);
                break;
            case HoldCommitted committed:
                WriteEnd(ref writer, committed);
                writer.Transfers(committed.Transfers.AsSpan());
                break;
            case HoldReleased released:
                WriteEnd(ref writer, released);
                break;
            case TransactionAborted aborted:
                writer.Name(aborted.Id.AsSpan());
                WriteOrdinal(ref writer, aborted.Attempt);
                break;
            case AccountChanged changed:
                Write(ref writer, changed);
                break;
            case BooksClosed closed:
                writer.Time(closed.Before);
                writer.Flag(closed.IsSettled);
                break;
            case BalanceStated stated:
                Write(ref writer, stated);
                break;
            case ClosedBalanceStated stated:
                Write(ref writer, stated);
                break;
            case MetadataChanged changed:
                Write(ref writer, changed);
                break;
            case GrantExpiryChanged changed:
                Write(ref writer, changed);
                break;
            case GrantKept kept:
                Write(ref writer, kept);
                break;
            case SettingChanged changed:
                Write(ref writer, changed);
                break;
            case ChartSet set:
                writer.Str16(set.Chart.Text);
                break;
            case SignerChanged changed:
                Write(ref writer, changed);
                break;
            case AcceptorsChanged changed:
                Write(ref writer, changed);
                break;
            case LedgerStateChanged changed:
                Write(ref writer, changed);
                break;
            case ShardStateChanged changed:
                Write(ref writer, changed);
                break;
            case AuthorsNamed named:
                Write(ref writer, named);
                break;
            case OrderTaken taken:
                Write(ref writer, taken);
                break;
            case DayBegun day:
                writer.Time(day.DayEndsAt);
                writer.Time(day.MonthEndsAt);
                break;
            case LimitPeriodSet set:
                Write(ref writer, set);
                break;
            case LimitsPassed passed:
                writer.Name(passed.Id.AsSpan());
                break;
            case LimitWarned warned:
                Write(ref writer, warned);
                break;
            case TimePassed:
                // It has no body.
                break;
            default:
                throw new ArgumentException($"{entry.GetType().Name} has no encoding.", nameof(entry));
        }
    }

    /// <summary>Reads an entry. For every entry there is exactly one sequence of bytes that is accepted.</summary>
    /// <exception cref="FormatException">The bytes are not a valid entry: the message says what is wrong.</exception>
    public static Entry Decode(ReadOnlyMemory<byte> bytes) => Read(bytes, mayPostNothing: false);

    /// <summary>Reads an entry of an answer. That may be a <see cref="TransactionPosted.ToResolution"/>, which no block has.</summary>
    /// <exception cref="FormatException">The bytes are not a valid entry: the message says what is wrong.</exception>
    public static Entry DecodeAnswered(ReadOnlyMemory<byte> bytes) => Read(bytes, mayPostNothing: true);

    private static Entry Read(ReadOnlyMemory<byte> bytes, bool mayPostNothing)
    {
        var reader = new ByteReader(bytes.Span, "an entry");
        var version = reader.Version(Version, VersionWithAdditions);
        var kind = (EntryKind)reader.U8();
        var time = reader.Time();
        Entry entry = kind switch
        {
            EntryKind.TransactionPosted => ReadTransactionPosted(ref reader, time),
            EntryKind.TransactionReserved => ReadTransactionReserved(ref reader, time),
            EntryKind.PendingPosted => ReadPendingPosted(ref reader, time, mayPostNothing),
            EntryKind.PendingVoided => new PendingVoided(time, reader.TransactionId()),
            EntryKind.PendingReplaced => new PendingVoided(time, reader.TransactionId()) { ReplacedBy = reader.TransactionId() },
            EntryKind.PendingExpired => new PendingExpired(time, reader.TransactionId()),
            EntryKind.AccountOpened => new AccountOpened(
                time, reader.AccountId(), reader.Asset(), reader.Side(), reader.Overdraft(), reader.Commitment()),
            EntryKind.ShardOpened => ReadShardOpened(ref reader, time),
            EntryKind.LedgerCreated => ReadLedgerCreated(ref reader, time),
            EntryKind.PostedAcrossShards => WithAgreement(ReadTransactionPosted(ref reader, time), ref reader),
            EntryKind.ReservedAcrossShards => WithAgreement(ReadTransactionReserved(ref reader, time), ref reader),
            EntryKind.TransactionPrepared => ReadTransactionPrepared(ref reader, time),
            EntryKind.HoldCommitted => new HoldCommitted(
                time, reader.TransactionId(), reader.U64(), ReadReference(ref reader), reader.Transfers()),
            EntryKind.HoldReleased => new HoldReleased(time, reader.TransactionId(), reader.U64(), ReadReference(ref reader)),
            EntryKind.TransactionAborted => new TransactionAborted(time, reader.TransactionId(), ReadOrdinal(ref reader, "attempt")),
            EntryKind.AccountChanged => ReadAccountChanged(ref reader, time),
            EntryKind.LimitedAccountChanged => ReadLimitedChange(ref reader, time, LimitForm.Plain),
            EntryKind.ExtendedLimitsChanged => ReadLimitedChange(ref reader, time, LimitForm.Extended),
            EntryKind.ThresholdsChanged => ReadLimitedChange(ref reader, time, LimitForm.WithThresholds),
            EntryKind.LimitPeriodSet => ReadLimitPeriodSet(ref reader, time),
            EntryKind.LimitsPassed => new LimitsPassed(time, reader.TransactionId()),
            EntryKind.LimitWarned => ReadLimitWarned(ref reader, time, hasCause: false),
            EntryKind.LimitWarnedWithCause => ReadLimitWarned(ref reader, time, hasCause: true),
            EntryKind.DayBegun => new DayBegun(time, reader.Time(), reader.Time()),
            EntryKind.BooksClosed => new BooksClosed(time, reader.Time(), reader.Flag()),
            EntryKind.TimePassed => new TimePassed(time),
            EntryKind.SettingChanged => ReadSettingChanged(ref reader, time),
            EntryKind.ChartSet => ReadChartSet(ref reader, time),
            EntryKind.ClosedBalanceStated => ReadClosedBalanceStated(ref reader, time),
            EntryKind.BalanceStated => new BalanceStated(
                time, reader.AccountId(), reader.Asset(), reader.Side(), reader.Totals()),
            EntryKind.SignerChanged => ReadSignerChanged(ref reader, time),
            EntryKind.AuthorsNamed => ReadAuthorsNamed(ref reader, time),
            EntryKind.MetadataChanged => ReadMetadataChanged(ref reader, time),
            EntryKind.OrderTaken => ReadOrderTaken(ref reader, time),
            EntryKind.AcceptorsChanged => ReadAcceptorsChanged(ref reader, time),
            EntryKind.LedgerStateChanged => ReadLedgerStateChanged(ref reader, time),
            EntryKind.ShardStateChanged => ReadShardStateChanged(ref reader, time),
            EntryKind.GrantExpiryChanged => ReadGrantExpiryChanged(ref reader, time),
            EntryKind.GrantKept => ReadGrantKept(ref reader, time),
            _ => throw reader.Fault($"there is no kind {(int)kind}"),
        };
        if (version == VersionWithAdditions)
        {
            entry = entry with { Additions = ReadAdditions(ref reader, kind) };
        }

        if (entry is TransactionEntry made && ProblemOf(made) is { } problem)
        {
            throw reader.Fault(problem);
        }

        if (!HasTransfersOfGrantChanges(entry))
        {
            throw reader.Fault("one of its grant changes is of no transfer");
        }

        reader.End();
        return entry;
    }

    private static EntryKind KindOf(Entry entry) => entry switch
    {
        TransactionPosted posted => posted.Agreement is null ? EntryKind.TransactionPosted : EntryKind.PostedAcrossShards,
        TransactionReserved reserved => reserved.Agreement is null ? EntryKind.TransactionReserved : EntryKind.ReservedAcrossShards,
        PendingPosted => EntryKind.PendingPosted,
        PendingVoided voided => voided.ReplacedBy is null ? EntryKind.PendingVoided : EntryKind.PendingReplaced,
        PendingExpired => EntryKind.PendingExpired,
        AccountOpened => EntryKind.AccountOpened,
        ShardOpened => EntryKind.ShardOpened,
        LedgerCreated => EntryKind.LedgerCreated,
        TransactionPrepared => EntryKind.TransactionPrepared,
        HoldCommitted => EntryKind.HoldCommitted,
        HoldReleased => EntryKind.HoldReleased,
        TransactionAborted => EntryKind.TransactionAborted,
        AccountChanged { DebitLimits: { } limits } => KindOf(FormOf(limits)),
        AccountChanged => EntryKind.AccountChanged,
        DayBegun => EntryKind.DayBegun,
        LimitPeriodSet => EntryKind.LimitPeriodSet,
        LimitsPassed => EntryKind.LimitsPassed,
        LimitWarned warned => warned.CountsPending ? EntryKind.LimitWarned : EntryKind.LimitWarnedWithCause,
        BooksClosed => EntryKind.BooksClosed,
        TimePassed => EntryKind.TimePassed,
        SettingChanged => EntryKind.SettingChanged,
        BalanceStated => EntryKind.BalanceStated,
        ChartSet => EntryKind.ChartSet,
        ClosedBalanceStated => EntryKind.ClosedBalanceStated,
        SignerChanged => EntryKind.SignerChanged,
        AuthorsNamed => EntryKind.AuthorsNamed,
        MetadataChanged => EntryKind.MetadataChanged,
        OrderTaken => EntryKind.OrderTaken,
        AcceptorsChanged => EntryKind.AcceptorsChanged,
        LedgerStateChanged => EntryKind.LedgerStateChanged,
        ShardStateChanged => EntryKind.ShardStateChanged,
        GrantExpiryChanged => EntryKind.GrantExpiryChanged,
        GrantKept => EntryKind.GrantKept,
        _ => throw new ArgumentException($"{entry.GetType().Name} is not a kind of entry.", nameof(entry)),
    };

    private static void Write(ref ByteWriter writer, AccountOpened opened)
    {
        writer.Name(opened.Id.AsSpan());
        writer.Name(opened.Asset.Value);
        writer.Side(opened.NormalSide);
        writer.Overdraft(opened.Overdraft);
        writer.Commitment(opened.MetadataCommitment);
    }

    private static void Write(ref ByteWriter writer, AccountChanged changed)
    {
        writer.Name(changed.Id.AsSpan());
        WriteOrdinal(ref writer, changed.Revision);
        writer.U64(changed.Before);
        writer.Overdraft(changed.Overdraft);
        writer.Status(changed.Status);
        writer.Flag(changed.Metadata is not null);
        if (changed.Metadata is { } metadata)
        {
            writer.Commitment(metadata.Commitment);
        }

        if (changed.DebitLimits is { } limits)
        {
            Write(ref writer, limits, FormOf(limits));
        }
    }

    private static void Write(ref ByteWriter writer, ShardOpened opened)
    {
        if (!OriginSyntax.IsValid(opened.Origin) || opened.SignerKey.Length is 0 or > ushort.MaxValue)
        {
            throw new ArgumentException($"A shard names its origin and its signer's key: {OriginSyntax.Rule}.", nameof(opened));
        }

        writer.Name(opened.Shard.Ledger.Value);
        writer.U32(opened.Shard.Number);
        writer.U32(opened.Shards);
        writer.Str8(opened.Origin);
        writer.Bytes16(opened.SignerKey.Span);
    }

    private static void Write(ref ByteWriter writer, BalanceStated stated)
    {
        writer.Name(stated.Id.AsSpan());
        writer.Name(stated.Asset.Value);
        writer.Side(stated.NormalSide);
        writer.Totals(new PackedTotals(stated.Totals));
    }

    private static void Write(ref ByteWriter writer, SettingChanged changed)
    {
        if (!Setting.IsValidChange(changed.Name, changed.Value))
        {
            throw new ArgumentException($"There is no encoding of it: {Setting.Rule}.", nameof(changed));
        }

        writer.Name(changed.Name);
        writer.Str16(changed.Value);
    }

    private static AccountChanged ReadAccountChanged(ref ByteReader reader, Timestamp time) => new(
        time, reader.AccountId(), ReadOrdinal(ref reader, "revision"), reader.U64(), reader.Overdraft(), reader.Status(),
        reader.Flag() ? new NewMetadata(reader.Commitment()) : null);

    private static SettingChanged ReadSettingChanged(ref ByteReader reader, Timestamp time)
    {
        var changed = new SettingChanged(time, reader.Str8(), reader.Str16());
        return Setting.IsValidChange(changed.Name, changed.Value) ? changed : throw reader.Fault(Setting.Rule);
    }

    private static ChartSet ReadChartSet(ref ByteReader reader, Timestamp time) =>
        Chart.TryParse(reader.Str16(), out var chart) ? new ChartSet(time, chart) : throw reader.Fault("its text is no chart");

    private static PendingPosted ReadPendingPosted(ref ByteReader reader, Timestamp time, bool mayPostNothing)
    {
        var posted = new PendingPosted(time, reader.TransactionId(), reader.Transfers());
        return posted.Transfers.IsNothing && !mayPostNothing ? throw reader.Fault("it posts nothing") : posted;
    }

    private static ShardOpened ReadShardOpened(ref ByteReader reader, Timestamp time)
    {
        var shard = new ShardKey(reader.LedgerName(), reader.Shards(least: 0));
        var shards = reader.Shards(least: 1);
        var origin = reader.Str8();
        var key = reader.Bytes16().ToArray();
        if (shard.Number >= shards || (shard.Ledger == LedgerName.Directory && shards != 1))
        {
            throw reader.Fault($"there is no shard {shard} of {shards}");
        }

        if (!OriginSyntax.IsValid(origin))
        {
            throw reader.Fault(OriginSyntax.Rule);
        }

        return key.Length > 0
            ? new ShardOpened(time, shard, shards, origin, key)
            : throw reader.Fault("it names no signer's key");
    }

    private static LedgerCreated ReadLedgerCreated(ref ByteReader reader, Timestamp time)
    {
        var created = new LedgerCreated(time, reader.LedgerName(), reader.Shards(least: 1));
        return created.Name != LedgerName.Directory
            ? created
            : throw reader.Fault($"the name '{LedgerName.Directory}' is kept");
    }

    private static TransferList ReadAmounts(ref ByteReader reader)
    {
        var transfers = reader.Transfers();
        var empty = FindNothing(transfers);
        return empty < 0 ? transfers : throw reader.Fault($"transfer {empty} moves nothing");
    }

    private static void Require(bool hasAmounts)
    {
        if (!hasAmounts)
        {
            throw new ArgumentException("There is no encoding of a transaction that moves nothing (docs/reference/formats.md).");
        }
    }

    /// <summary>The first transfer that moves nothing; -1 if there is none.</summary>
    private static int FindNothing(TransferList transfers)
    {
        var items = transfers.AsSpan();
        for (var i = 0; i < items.Length; i++)
        {
            if (items[i].Amount.IsZero)
            {
                return i;
            }
        }

        return -1;
    }
}

/// <summary>The second byte of an entry: which record follows (docs/reference/formats.md, "Entry").</summary>
internal enum EntryKind
{
    ShardOpened = 1,
    AccountOpened = 2,
    TransactionPosted = 3,
    TransactionReserved = 4,
    PendingPosted = 5,
    PendingVoided = 6,
    PendingExpired = 7,
    LedgerCreated = 8,

    /// <summary><see cref="Ledger.TransactionPosted"/> with an <see cref="Agreement"/>.</summary>
    PostedAcrossShards = 9,

    /// <summary><see cref="Ledger.TransactionReserved"/> with an <see cref="Agreement"/>.</summary>
    ReservedAcrossShards = 10,

    TransactionPrepared = 11,
    HoldCommitted = 12,
    HoldReleased = 13,
    TransactionAborted = 14,
    TimePassed = 15,
    AccountChanged = 16,
    BooksClosed = 17,
    SettingChanged = 18,
    BalanceStated = 19,
    SignerChanged = 20,
    AuthorsNamed = 21,
    MetadataChanged = 22,
    OrderTaken = 23,
    AcceptorsChanged = 24,
    ChartSet = 30,
    ClosedBalanceStated = 31,
    LedgerStateChanged = 32,
    ShardStateChanged = 33,
    GrantExpiryChanged = 34,

    /// <summary><see cref="Ledger.PendingVoided"/> with a successor.</summary>
    PendingReplaced = 35,

    /// <summary><see cref="Ledger.AccountChanged"/> with debit limits.</summary>
    LimitedAccountChanged = 36,

    DayBegun = 37,

    /// <summary><see cref="Ledger.AccountChanged"/> with a debit limit that has a week, a start day or a warning.</summary>
    ExtendedLimitsChanged = 38,

    LimitPeriodSet = 39,
    LimitsPassed = 40,
    LimitWarned = 41,

    /// <summary><see cref="Ledger.AccountChanged"/> with a debit limit that warns at several shares.</summary>
    ThresholdsChanged = 42,

    /// <summary><see cref="Ledger.LimitWarned"/> with the share that posted debits have reached, or for a refusal.</summary>
    LimitWarnedWithCause = 43,

    GrantKept = 48,
}
