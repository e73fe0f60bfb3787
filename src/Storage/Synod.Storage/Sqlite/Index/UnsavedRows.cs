using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>
/// Rows of a shard's newest blocks that are not in the tables yet. A transaction of SQLite costs much more than a row. Therefore
/// many blocks share one. Reads look here first.
/// </summary>
/// <remarks>Not thread-safe: the caller locks.</remarks>
/// <param name="filter">The aborts in the table, to which new ones are added; null in a process that only reads.</param>
internal sealed class UnsavedRows(AbortFilter? filter)
{
    private const int MaxBlocksOfCatchUp = 512;
    private const int MaxAborts = 1 << 15;

    // Estimates: a row without its checkpoint, and an abort with its id.
    private const int BytesPerRow = 160;
    private const int BytesPerAbort = 160;

    private readonly List<BlockRow> _blocks = [];
    private readonly HashSet<ulong> _optionalCheckpoints = [];
    private readonly Dictionary<TransactionId, ulong> _aborts = [];

    // No client waits for the writes of a catch-up, and each costs a read replica a flush of its votes.
    private bool _isCatchUp;

    /// <summary>The estimated memory of the rows.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if the rows should be written to the tables. A leader's rows end at a signed block.</summary>
    public bool IsFull => _aborts.Count >= MaxAborts
        || _blocks.Count >= MaxBlocksOfCatchUp
        || (!_isCatchUp && _blocks is [.., var last] && last.Height % ILateCheckpoints.SignedEvery == 0);

    /// <summary>Checks that a block's rows can be stored.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A height or a position is too high.</exception>
    public static void Check(IndexedBlock block)
    {
        _ = IndexWriter.Integer(block.Row.Height);
        _ = IndexWriter.Integer(block.Row.FirstIndex);
        foreach (ref readonly var fact in Items.Of(block.Transactions))
        {
            _ = IndexWriter.Integer(fact.Index);
        }
    }

    /// <summary>Adds the rows of a block that was checked.</summary>
    public void Add(IndexedBlock block)
    {
        _blocks.Add(block.Row);
        Bytes += BytesPerRow + (sizeof(char) * block.Row.Checkpoint.Length);
        _isCatchUp |= block.Row.Checkpoint.Length == 0 && !block.IsCheckpointDeferred;
        if (block.IsCheckpointOptional)
        {
            _optionalCheckpoints.Add(block.Row.Height);
        }

        foreach (ref readonly var fact in Items.Of(block.Transactions))
        {
            if (fact.Kind == TransactionFactKind.Aborted)
            {
                // The id may be a part of its block's bytes, and would keep all of them in memory.
                _aborts[TransactionId.Parse(fact.Id.Value)] = Math.Max(fact.Index, _aborts.GetValueOrDefault(fact.Id));
                Bytes += BytesPerAbort;
                filter?.Add(fact.Id);
            }
        }
    }

    /// <summary>Writes the rows into the tables. A full group loses its optional checkpoints, but never its last one.</summary>
    /// <exception cref="FormatException">The rows contradict the tables.</exception>
    public void Write(SqliteSession session, long shard)
    {
        IndexWriter.AppendRows(session, shard, _blocks.Select(row => LosesCheckpoint(row) ? row with { Checkpoint = "" } : row));
        foreach (var (id, entry) in _aborts)
        {
            IndexWriter.AppendAbort(session, shard, id, entry);
        }

        if (_blocks.Count > 0)
        {
            IndexWriter.RaiseHeight(session, shard, _blocks[^1].Height);
        }
    }

    /// <summary>Removes all rows, after they were written.</summary>
    public void Clear()
    {
        _blocks.Clear();
        _optionalCheckpoints.Clear();
        _aborts.Clear();
        _isCatchUp = false;
        Bytes = 0;
        _blocks.TrimExcess();
        _optionalCheckpoints.TrimExcess();
        _aborts.TrimExcess();
    }

    /// <summary>A block's row, if it is here.</summary>
    public BlockRow? BlockAtHeight(ulong height) =>
        _blocks.Count > 0 && height - _blocks[0].Height is var at && at < (ulong)_blocks.Count ? _blocks[(int)at] : null;

    /// <summary>The row of the block that has an entry, if it is here.</summary>
    public BlockRow? BlockOfEntry(ulong index) =>
        Last(row => row.FirstIndex <= index) is { } row && index - row.FirstIndex < (ulong)row.EntryCount ? row : null;

    /// <summary>The row of the newest block whose timestamp is not after a time, if it is here.</summary>
    public BlockRow? BlockAtTime(Timestamp time) => Last(row => row.Timestamp <= time);

    /// <summary>Selects the given transactions that may have an aborted attempt, here or in the table.</summary>
    public List<TransactionId> MayBeAborted(IEnumerable<TransactionId> ids) => [.. filter is null ? ids : ids.Where(filter.MayHave)];

    /// <summary>The newest aborted attempt at a transaction, if it is here.</summary>
    public ulong? Abort(TransactionId id) => _aborts.TryGetValue(id, out var entry) ? entry : null;

    private bool LosesCheckpoint(BlockRow row) =>
        row.Checkpoint.Length > 0 && IsFull && _optionalCheckpoints.Contains(row.Height) && _optionalCheckpoints.Contains(row.Height + 1);

    private BlockRow? Last(Predicate<BlockRow> fits) => _blocks.FindLast(fits);
}
