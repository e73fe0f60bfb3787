using Synod.Client;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>The ledger of some rows.</summary>
/// <param name="Calendar">The calendar of their days.</param>
internal sealed record MirroredLedger(LedgerName Name, LedgerCalendar Calendar)
{
    /// <exception cref="CliException">This version does not know the ledger's time zone.</exception>
    public static MirroredLedger Of(LedgerDetails ledger) => new(ledger.Name, TypedDate.CalendarOf(ledger));
}

/// <summary>An account that was opened.</summary>
/// <param name="Position">The position of its entry in the shard's tree.</param>
/// <param name="Metadata">Its metadata as JSON; null for none.</param>
internal sealed record MirroredAccount(AccountOpened Entry, ulong Position, string? Metadata);

/// <summary>A change of an account.</summary>
/// <param name="Entry">The newest change.</param>
/// <param name="MetadataPosition">The position of the newest change of the metadata; null if that is unchanged.</param>
/// <param name="Metadata">The new metadata as JSON; null for none.</param>
internal sealed record MirroredChange(AccountChanged Entry, ulong? MetadataPosition, string? Metadata)
{
    /// <summary>The account's debit limit for a period; null for none.</summary>
    public Amount? LimitPer(LimitPeriod period) =>
        Entry.DebitLimits?.Where(limit => limit.Per == period).Select(limit => (Amount?)limit.Amount).SingleOrDefault();

    /// <summary>This change and an earlier one together.</summary>
    public MirroredChange After(MirroredChange? earlier) => MetadataPosition is not null || earlier is null
        ? this
        : this with { MetadataPosition = earlier.MetadataPosition, Metadata = earlier.Metadata };
}

/// <summary>A transaction as its home has decided it, with the transfers of all shards.</summary>
/// <param name="Shard">Its home.</param>
/// <param name="Position">The position of its entry in the shard's tree.</param>
/// <param name="Metadata">Its metadata as JSON; null for none.</param>
/// <param name="Author">The author of its command.</param>
internal sealed record MirroredTransaction(int Shard, ulong Position, TransactionEntry Entry, string? Metadata, AuthorId Author)
{
    /// <summary>True if it only reserved its amounts.</summary>
    public bool IsReserved => Entry is TransactionReserved;

    /// <summary>Its transfers.</summary>
    public IEnumerable<MirroredTransfer> Transfers =>
        Entry.Transfers.Select((transfer, number) => new MirroredTransfer(this, number, transfer));
}

/// <summary>The newest metadata of a transaction that was marked.</summary>
/// <param name="Shard">Its home.</param>
/// <param name="Position">The position of its own entry in the shard's tree.</param>
/// <param name="Metadata">The metadata as JSON; null for none.</param>
internal sealed record MirroredMark(int Shard, ulong Position, string? Metadata);

/// <summary>Consecutive entries of one author.</summary>
/// <param name="Shard">Their shard.</param>
/// <param name="First">The position of the first in the shard's tree.</param>
/// <param name="Last">That of the last.</param>
internal sealed record MirroredAuthor(int Shard, ulong First, ulong Last, AuthorId Author)
{
    /// <summary>The entries of a block whose authors are known.</summary>
    public static IEnumerable<MirroredAuthor> In(Block block)
    {
        var next = block.Header.TreeSize - (ulong)block.Entries.Count;
        foreach (var (entries, author) in (block.Entries[^1] as AuthorsNamed)?.Runs ?? Enumerable.Empty<AuthorRun>())
        {
            if (author != AuthorId.None)
            {
                yield return new MirroredAuthor(block.Header.Shard.Number, next, next + (ulong)entries - 1, author);
            }

            next += (ulong)entries;
        }
    }
}

/// <summary>A transfer.</summary>
/// <param name="Number">Its place there, from 0.</param>
internal readonly record struct MirroredTransfer(MirroredTransaction Transaction, int Number, Transfer Transfer);

/// <summary>The effect of a reservation's end on one transfer, or on all.</summary>
/// <param name="Shard">The home of the transaction.</param>
/// <param name="Entry">The entry that ended it.</param>
/// <param name="Number">The transfer; null for all.</param>
/// <param name="Posted">How much of it was posted.</param>
internal sealed record EndedTransfer(int Shard, ResolutionEntry Entry, int? Number, Amount Posted)
{
    /// <summary>The transaction's final status.</summary>
    public string Status => Entry switch
    {
        PendingPosted => "posted",
        PendingVoided => "voided",
        _ => "expired",
    };

    /// <summary>The effective date of the posted amounts; null if nothing was posted.</summary>
    public Timestamp? EffectiveAt => (Entry as PendingPosted)?.EffectiveAt;

    /// <summary>The effects of a reservation's end.</summary>
    public static IEnumerable<EndedTransfer> Of(int shard, ResolutionEntry entry) => entry is PendingPosted posted
        ? posted.Transfers.Select((transfer, number) => new EndedTransfer(shard, entry, number, transfer.Amount))
        : [new EndedTransfer(shard, entry, null, Amount.Zero)];
}

/// <summary>The part of a shard's chain that is in a mirror.</summary>
/// <param name="Number">The shard.</param>
/// <param name="Height">The newest block that is in the mirror; 0 for none.</param>
/// <param name="Entries">How many entries the shard's tree has after that block.</param>
/// <param name="Block">The hash of that block.</param>
internal sealed record MirroredShard(int Number, ulong Height, ulong Entries, Hash256 Block)
{
    /// <summary>The newest block whose transactions have their authors. It is behind if an older version wrote the later ones.</summary>
    public ulong AuthorsHeight { get; init; } = Height;

    /// <summary>The newest block whose grants are in the mirror. It is behind if an older version wrote the later ones.</summary>
    public ulong GrantsHeight { get; init; } = Height;

    /// <summary>The newest block of which the mirror lacks nothing.</summary>
    public ulong CompleteHeight => Math.Min(AuthorsHeight, GrantsHeight);

    /// <summary>False if this newest block of a chain proves that the mirror is of another chain.</summary>
    public bool IsOf(HeadDetails head) => head.Height > Height || Height == 0 || (head.Height == Height && head.Hash == Block);

    /// <summary>The progress after the next block.</summary>
    /// <exception cref="CliException">The block does not follow the one that is in the mirror.</exception>
    public MirroredShard After(Block next) => next.Header.Height == Height + 1 && next.Header.Previous == Block
        ? new MirroredShard(Number, next.Header.Height, next.Header.TreeSize, next.Header.Hash())
        : throw OtherChain();

    /// <summary>Checks a ledger's progress against its newest blocks.</summary>
    /// <exception cref="CliException">They prove that the mirror is of another chain.</exception>
    public static void CheckAreOf(IReadOnlyList<MirroredShard> shards, LedgerDetails ledger)
    {
        if (shards.Count != ledger.Shards || !shards.Zip(ledger.Heads).All(shard => shard.First.IsOf(shard.Second)))
        {
            throw OtherChain();
        }
    }

    /// <summary>The exception for a mirror of another chain. Its inner exception tells it from other failures.</summary>
    public static CliException OtherChain() => CliException.Usage(
        "The tables mirror another ledger, or this ledger before a recovery with data loss. Delete them, or mirror to another database.",
        new InvalidDataException());
}
