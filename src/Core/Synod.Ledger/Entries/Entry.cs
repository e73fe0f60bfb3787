namespace Synod.Ledger;

/// <summary>
/// One atomic change in a block, with its outcome: one leaf of the shard's Merkle tree (docs/reference/formats.md, "Entry").
/// </summary>
/// <param name="Timestamp">The timestamp of its block, so that a receipt says when.</param>
public abstract record Entry(Timestamp Timestamp)
{
    /// <summary>The fields beyond those of version 1; null for none. Only some kinds of entries can have any.</summary>
    public Additions? Additions { get; init; }

    /// <summary>The effective date of its postings: the given date, or else the entry's own time.</summary>
    public Timestamp EffectiveAt => Additions?.EffectiveAt ?? Timestamp;

    /// <summary>True for the transaction by which the ledger returns the rest of an expired grant to its giver.</summary>
    public bool IsLapse => Additions?.GrantChanges is [{ Kind: GrantChangeKind.Lapsed }];
}

/// <summary>The first entry of every shard, which identifies the chain.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Shard">The shard.</param>
/// <param name="Shards">How many shards its ledger has.</param>
/// <param name="Origin">The first line of the shard's checkpoints.</param>
/// <param name="SignerKey">The public key that signs them: SPKI, DER.</param>
public sealed record ShardOpened(
    Timestamp Timestamp, ShardKey Shard, int Shards, string Origin, ReadOnlyMemory<byte> SignerKey) : Entry(Timestamp)
{
    /// <summary>Where its ledger's accounts are.</summary>
    public ShardLayout Layout => new(Shards, Additions?.Together);

    /// <inheritdoc/>
    public bool Equals(ShardOpened? other) => other is not null && Timestamp == other.Timestamp && Shard == other.Shard
        && Layout == other.Layout && Origin == other.Origin && SignerKey.Span.SequenceEqual(other.SignerKey.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Timestamp, Shard, Shards, Origin);
}

/// <summary>An account was opened.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Overdraft">How far it may go against that side.</param>
/// <param name="MetadataCommitment">The salted hash of its metadata; null for none.</param>
public sealed record AccountOpened(
    Timestamp Timestamp, AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Hash256? MetadataCommitment)
    : Entry(Timestamp);

/// <summary>An account was changed: its overdraft, its status, its debit limits or its metadata.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The account.</param>
/// <param name="Revision">The number of the change, from 1.</param>
/// <param name="Before">Position in the shard's tree of the change before, or of the account's opening.</param>
/// <param name="Overdraft">How far its balance may go below zero from now on.</param>
/// <param name="Status">Its status from now on.</param>
/// <param name="Metadata">The account's new metadata; null if unchanged.</param>
public sealed record AccountChanged(
    Timestamp Timestamp, AccountId Id, int Revision, ulong Before, Overdraft Overdraft, AccountStatus Status, NewMetadata? Metadata)
    : Entry(Timestamp)
{
    /// <summary>Its debit limits from now on, the shortest period first; null for none.</summary>
    public ValueList<DebitLimit>? DebitLimits { get; init; }
}

/// <summary>Metadata that replaces earlier metadata.</summary>
/// <param name="Commitment">The commitment to the metadata; null for no metadata.</param>
public readonly record struct NewMetadata(Hash256? Commitment);

/// <summary>The books were closed for the time before a date, permanently.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Before">The date.</param>
/// <param name="IsSettled">
/// False if this shard no longer decides transactions effective before the date. True if no shard does, and this one has recorded all
/// earlier decisions of the others. The period then never changes again.
/// </param>
public sealed record BooksClosed(Timestamp Timestamp, Timestamp Before, bool IsSettled) : Entry(Timestamp);

/// <summary>
/// Marks the passing of time. It is written when a read of the past finds no entry that is recent enough. After it, no block can have an
/// earlier time, regardless of the clocks.
/// </summary>
/// <param name="Timestamp">The timestamp of its block.</param>
public sealed record TimePassed(Timestamp Timestamp) : Entry(Timestamp);

/// <summary>An account's totals at the time when a proof of them was requested. It changes nothing.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Totals">Its totals.</param>
public sealed record BalanceStated(Timestamp Timestamp, AccountId Id, Asset Asset, NormalSide NormalSide, Totals Totals)
    : Entry(Timestamp)
{
    /// <summary>True if it matches the account.</summary>
    internal bool IsOf(Account account) => (Asset, NormalSide, Totals) == (account.Asset, account.NormalSide, account.Totals);
}

/// <summary>A <see cref="Setting"/> was changed. It touches no account.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Name">The setting.</param>
/// <param name="Value">Its new text; empty if it was removed.</param>
public sealed record SettingChanged(Timestamp Timestamp, string Name, string Value) : Entry(Timestamp);

/// <summary>The shard took a chart of accounts, which holds for all later entries.</summary>
/// <param name="Timestamp">The block's time.</param>
/// <param name="Chart">The chart.</param>
public sealed record ChartSet(Timestamp Timestamp, Chart Chart) : Entry(Timestamp);

/// <summary>An entry that ended a reservation.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction that had reserved.</param>
public abstract record ResolutionEntry(Timestamp Timestamp, TransactionId Id) : Entry(Timestamp);

/// <summary>A reservation was posted, in full or in part.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction that had reserved.</param>
/// <param name="Transfers">The posted transfers: those of the reservation, each with at most its reserved amount.</param>
public sealed record PendingPosted(Timestamp Timestamp, TransactionId Id, TransferList Transfers) : ResolutionEntry(Timestamp, Id);

/// <summary>A reservation was released at a client's request.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction that had reserved.</param>
public sealed record PendingVoided(Timestamp Timestamp, TransactionId Id) : ResolutionEntry(Timestamp, Id)
{
    /// <summary>The transaction that took its place, in the block's next entry; null if the reservation was cancelled.</summary>
    public TransactionId? ReplacedBy { get; init; }
}

/// <summary>A reservation was released at its timeout.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Id">The transaction that had reserved.</param>
public sealed record PendingExpired(Timestamp Timestamp, TransactionId Id) : ResolutionEntry(Timestamp, Id);

/// <summary>A ledger was created. It occurs only in the ledger <c>synod</c>.</summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="Name">The ledger.</param>
/// <param name="Shards">How many shards it has.</param>
public sealed record LedgerCreated(Timestamp Timestamp, LedgerName Name, int Shards) : Entry(Timestamp)
{
    /// <summary>The time zone of its days and months.</summary>
    public string TimeZone => Additions?.TimeZone ?? LedgerCalendar.Utc;

    /// <summary>Where its accounts are.</summary>
    public ShardLayout Layout => new(Shards, Additions?.Together);

    /// <summary>True if the ids of its events end with a mark of its creation.</summary>
    public bool MarksEventIds => Additions is { MarksEventIds: true };
}
