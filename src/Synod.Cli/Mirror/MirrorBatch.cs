using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Synod.Cli;

/// <summary>
/// The rows that some blocks add to a mirror or change in it. A transaction across shards is taken from its home, whose entry has all
/// transfers; the entries of the other shards are skipped.
/// </summary>
internal sealed class MirrorBatch
{
    // Enough that a commit costs little beside the rows.
    private const int EnoughRows = 32_768;

    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Dictionary<int, (MirroredShard Before, MirroredShard After)> _shards = [];

    /// <summary>How many blocks there are.</summary>
    public int Blocks { get; private set; }

    /// <summary>True if the batch should be written before more blocks are read.</summary>
    public bool IsFull => Accounts.Count + Changes.Count + Transactions.Count + Marks.Count + Ended.Count + Grants.Count >= EnoughRows;

    /// <summary>The accounts that they open.</summary>
    public List<MirroredAccount> Accounts { get; } = [];

    /// <summary>Their changes of accounts.</summary>
    public Dictionary<AccountId, MirroredChange> Changes { get; } = [];

    /// <summary>The transactions that they make.</summary>
    public List<MirroredTransaction> Transactions { get; } = [];

    /// <summary>The transactions whose metadata they change, by shard and id.</summary>
    public Dictionary<(int Shard, TransactionId Id), MirroredMark> Marks { get; } = [];

    /// <summary>The reservations that they end.</summary>
    public List<EndedTransfer> Ended { get; } = [];

    /// <summary>Their changes of grants and of expiries.</summary>
    public MirroredGrants Grants { get; } = new();

    /// <summary>Their erasures of metadata in earlier rows.</summary>
    public List<MirroredErasure> Erasures { get; } = [];

    /// <summary>For each shard of the blocks, the mirror's progress before and after them.</summary>
    public IEnumerable<(MirroredShard Before, MirroredShard After)> Shards => _shards.Values;

    /// <summary>Adds the next block of a shard.</summary>
    /// <param name="before">The shard's progress before the block.</param>
    /// <returns>The shard's progress after the block.</returns>
    /// <exception cref="CliException">The block does not follow the one that is in the mirror.</exception>
    public MirroredShard Add(MirroredShard before, Block block)
    {
        var after = before.After(block);
        _shards[before.Number] = (_shards.TryGetValue(before.Number, out var known) ? known.Before : before, after);
        Blocks++;
        var metadata = block.Attachments.ToDictionary(attachment => attachment.Position, attachment => attachment.Metadata);
        var authors = new AuthorId[block.Entries.Count];
        foreach (var (_, first, last, author) in MirroredAuthor.In(block))
        {
            authors.AsSpan((int)(first - before.Entries), (int)(last - first) + 1).Fill(author);
        }

        for (var i = 0; i < block.Entries.Count; i++)
        {
            Add(before.Number, before.Entries + (ulong)i, block.Entries[i], ToJson(metadata.GetValueOrDefault(i)), authors[i]);
        }

        Grants.Add(block);
        return after;
    }

    private void Add(int shard, ulong position, Entry entry, string? metadata, AuthorId author)
    {
        switch (entry)
        {
            case TransactionEntry transaction:
                Transactions.Add(new MirroredTransaction(shard, position, transaction, metadata, author));

                // The last part of a reservation ends it.
                if ((transaction as TransactionPosted)?.ToResolution() is { } end)
                {
                    Ended.AddRange(EndedTransfer.Of(shard, end));
                }

                break;
            case MetadataChanged changed:
                Marks[(shard, changed.Id)] = new MirroredMark(shard, changed.Creation, metadata);
                break;
            case AccountOpened opened:
                Accounts.Add(new MirroredAccount(opened, position, metadata));
                break;
            case AccountChanged changed:
                Changes[changed.Id] = new MirroredChange(changed, changed.Metadata is null ? null : position, metadata)
                    .After(Changes.GetValueOrDefault(changed.Id));
                break;
            case ResolutionEntry ended:
                Ended.AddRange(EndedTransfer.Of(shard, ended));
                break;
            case SettingChanged when MetadataErased.In(entry) is { } erased:
                Erasures.Add(new MirroredErasure(shard, erased));
                Erasures[^1].EraseIn(this);
                break;
        }
    }

    /// <summary>The text of a column of metadata.</summary>
    public static string? ToJson(Metadata? metadata)
    {
        if (metadata is null)
        {
            return null;
        }

        var json = new JsonObject();
        foreach (var (key, value) in metadata.Pairs)
        {
            json[Storable(key)] = Storable(value);
        }

        return json.ToJsonString(Readable);
    }

    // PostgreSQL has no character U+0000.
    private static string Storable(string text) => text.Replace('\0', '\uFFFD');
}

/// <summary>Metadata that was erased from the ledger, and goes from the mirror too (docs/operate/erasure.md).</summary>
/// <param name="Shard">The shard of the entries.</param>
/// <param name="Erased">The erasure, as the chain records it.</param>
internal sealed record MirroredErasure(int Shard, MetadataErased Erased)
{
    // The ledger keeps a version that has only the mark of a year-end entry. It writes that version before the record.
    private static readonly string? Kept = MirrorBatch.ToJson(YearEndMark.Alone);

    // An account's metadata may be replaced between the listing of its entries and this record. The ledger keeps that version. A
    // transaction's versions copy each other's pairs, so the ledger erases a later one too.
    private ulong Newest => Erased.Entries.Max();

    /// <summary>
    /// Erases the metadata from the rows that are in the tables. To be executed before the rows of its batch are written.
    /// </summary>
    public string SqlFor(LedgerName ledger) => Erased.Owner.Account is { } account
        ? $"update accounts set metadata = null where ledger = '{ledger}' and id = '{account}' "
            + $"and coalesce(metadata_position, 0) <= {Newest}"
        : $"update transactions set metadata = null where ledger = '{ledger}' and +shard = {Shard} and id = '{Erased.Owner.Transaction}' "
            + $"and metadata <> '{Kept}'";

    /// <summary>Erases the metadata from the rows that are in its batch already. Metadata that comes later is new, and stays.</summary>
    public void EraseIn(MirrorBatch batch)
    {
        if (Erased.Owner.Account is not { } account)
        {
            var id = Erased.Owner.Transaction!.Value;
            Replace(
                batch.Transactions, row => row.Shard == Shard && row.Entry.Id == id && row.Metadata != Kept,
                row => row with { Metadata = null });
            if (batch.Marks.TryGetValue((Shard, id), out var mark) && mark.Metadata != Kept)
            {
                batch.Marks[(Shard, id)] = mark with { Metadata = null };
            }

            return;
        }

        Replace(batch.Accounts, row => row.Entry.Id == account && row.Position <= Newest, row => row with { Metadata = null });
        if (batch.Changes.TryGetValue(account, out var change) && change.MetadataPosition <= Newest)
        {
            batch.Changes[account] = change with { Metadata = null };
        }
    }

    private static void Replace<T>(List<T> rows, Predicate<T> isErased, Func<T, T> erase)
    {
        for (var i = rows.FindIndex(isErased); i >= 0; i = rows.FindIndex(i + 1, isErased))
        {
            rows[i] = erase(rows[i]);
        }
    }
}
