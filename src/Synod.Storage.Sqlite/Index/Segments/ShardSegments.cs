using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>
/// The index of a shard outside of SQLite: the facts of its transactions, the statement lines and corrections of its accounts and the
/// hashes of its tree, in memory and in files; and the rows that are not in the tables yet.
/// </summary>
/// <remarks>
/// One thread writes at a time, the one that holds <see cref="BeginWriteAsync"/>. Readers see a block wholly or not at all: it is first
/// staged in files, and then committed by a change in memory, which cannot fail. If the staging fails, the next block overwrites it. Blocks
/// can be appended while a save flushes its files.
/// </remarks>
internal sealed partial class ShardSegments : IAsyncDisposable
{
    private const int AccountsAtOnce = 1_024;

    private readonly SegmentDirectory _directory;
    private readonly uint _epoch;
    private readonly ReaderWriterLockSlim _lock = new();
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly UnsavedRows _rows;
    private readonly FactTree _facts;
    private readonly CorrectionTree _corrections;
    private readonly LineTable _lines;
    private readonly HashFiles _hashes;
    private readonly FactCheck _newFacts;
    private readonly TermRecords _terms;

    private ulong _height;

    // The runs have search terms from this entry on. After an older program, which stored none, it is null until the next block.
    private ulong? _termsFrom;
    private uint _sequence;
    private bool _closed;

    private ShardSegments(
        SegmentDirectory directory,
        long shard,
        uint epoch,
        ShardManifest manifest,
        IEnumerable<RunFile> runs,
        IEnumerable<CorrectionRun> corrections,
        LineFiles files,
        HashFiles hashes,
        AbortFilter? aborts)
    {
        _directory = directory;
        _rows = new UnsavedRows(aborts);
        Shard = shard;
        _epoch = epoch;
        (_height, _saved) = (manifest.Height, manifest);
        _heads = manifest.Heads;
        _snapshot = manifest.Snapshot;
        var heads = _heads is { } saved ? HeadsFile.Read(directory, HeadsName(saved), saved.Length) : new HeadTable();
        _lines = new LineTable(files, heads, epoch);
        _hashes = hashes;
        _facts = new FactTree(directory, () => NextName(SegmentKind.Run), runs);
        _corrections = new CorrectionTree(directory, () => NextName(SegmentKind.Corrections), corrections);
        _newFacts = new FactCheck(directory.Key, _facts);
        _terms = new TermRecords(directory.Key);
        _termsFrom = manifest.Height == 0 ? 0 : manifest.TermsFrom;
    }

    /// <summary>The shard's number in <c>index.db</c>.</summary>
    public long Shard { get; }

    /// <summary>The epoch of this process.</summary>
    public uint Epoch => _epoch;

    /// <summary>The seed of the checksum of the shard's manifest.</summary>
    public ulong ManifestSeed => ShardManifest.Seed(_directory.Key, Shard);

    /// <summary>The last committed block.</summary>
    public ulong Height => Volatile.Read(ref _height);

    /// <summary>Opens the files that a manifest names.</summary>
    /// <exception cref="CorruptRecordException">A file is missing or damaged.</exception>
    /// <exception cref="StoreException">A file cannot be read.</exception>
    public static ShardSegments Open(SegmentDirectory directory, long shard, uint epoch, ShardManifest manifest, AbortFilter? aborts)
    {
        var runs = new List<RunFile>();
        var corrections = new List<CorrectionRun>();
        var files = new LineFiles(directory, shard, epoch);
        var hashes = new HashFiles(directory, shard, epoch);
        try
        {
            foreach (var run in manifest.Runs)
            {
                runs.Add(RunFile.Open(directory, new SegmentName(SegmentKind.Run, shard, run.Epoch, run.Sequence), run.Records));
            }

            foreach (var (of, sequence, records) in manifest.Corrections)
            {
                corrections.Add(CorrectionRun.Open(directory, new SegmentName(SegmentKind.Corrections, shard, of, sequence), records));
            }

            foreach (var (of, length) in manifest.Lines)
            {
                files.OpenOlder(of, length);
            }

            foreach (var (of, level, count) in manifest.Hashes)
            {
                hashes.Open(of, level, count);
            }

            return new ShardSegments(directory, shard, epoch, manifest, runs, corrections, files, hashes, aborts);
        }
        catch
        {
            runs.ForEach(run => run.Dispose());
            corrections.ForEach(run => run.Dispose());
            files.Dispose();
            hashes.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Looks transactions up in the filters, which rule out nearly all new ones. Reads no file.
    /// </summary>
    /// <param name="keys">The transactions' keys.</param>
    /// <param name="unsure">The indexes of the keys that the filters do not rule out: see <see cref="Find"/>.</param>
    /// <returns>The look-up, for the block that creates the transactions, if none of them is known.</returns>
    public LookUp LookUp(OrderedKeys keys, out List<int> unsure)
    {
        (var lookUp, unsure) = Read(() => (new LookUp(_facts, keys, _facts.RunsWritten), _facts.MayKnow(keys.Keys)));
        return lookUp;
    }

    /// <summary>The indexes of the keys that the filters do not rule out: see <see cref="Find"/>. Reads no file.</summary>
    public List<int> MayKnow(OrderedKeys keys) => Read(() => _facts.MayKnow(keys.Keys));

    /// <summary>Looks up some of the keys, and returns the places of the transactions found.</summary>
    /// <param name="keys">The transactions' keys.</param>
    /// <param name="asked">The indexes of the keys to look up.</param>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    public Dictionary<TransactionId, TransactionPlace> Find(OrderedKeys keys, List<int> asked) => Read(() =>
    {
        var known = new FoundFacts[asked.Count];
        _facts.Find(asked.ConvertAll(at => keys.Keys[at]).ToArray(), known);
        var places = new Dictionary<TransactionId, TransactionPlace>();
        for (var i = 0; i < known.Length; i++)
        {
            if (known[i].Creation is { } creation)
            {
                places[keys.Ids[keys.Places[asked[i]]]] = new TransactionPlace(creation, known[i].Resolution, known[i].ReversedBy)
                {
                    Changed = known[i].Changed,
                };
            }
        }

        return places;
    });

    /// <summary>The newest entries that have a search term: see <see cref="IShardIndex.FindEntriesAsync"/>.</summary>
    public FoundEntries FindEntries(SearchTerm term, ulong before, int limit)
    {
        var from = Math.Min(before, Read(() => _termsFrom) ?? before);
        var found = new List<ulong>();

        // One part after the other, so that a block can be appended in between.
        for (var end = before; end > from && found.Count < limit;)
        {
            var part = TermRecords.PartOf(end - 1);
            var key = _terms.KeyOf(term, part);
            found.AddRange(Read(() => _facts.FindNewest(key, end, limit - found.Count)));
            end = TermRecords.StartOf(part);
        }

        // A change of metadata can give terms to an entry before `from`. Results there would be incomplete, so they are dropped.
        found.RemoveAll(entry => entry < from);
        return new FoundEntries(found, from);
    }

    /// <summary>Erases search terms from memory and from the current files. The caller must hold the save lock.</summary>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    /// <exception cref="StoreException">The disk failed.</exception>
    public async ValueTask EraseTermsAsync(IReadOnlyList<TermFact> terms, CancellationToken cancellationToken)
    {
        var erased = terms.Select(fact =>
            FactRecord.Of(_terms.KeyOf(fact.Term, TermRecords.PartOf(fact.Index)), TransactionFactKind.Created, fact.Index)).ToArray();
        while (await TryEraseAsync(erased, cancellationToken) is { } merge)
        {
            // A merge that has read the old records would bring them back.
            await merge.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The lines of an account for entries before a position, newest first.</summary>
    public List<StatementLine> Page(int place, ulong before, int limit) => Read(() => _lines.Page(place, before, limit));

    /// <summary>The corrections of an account: see <see cref="IShardIndex.CorrectionsAsync"/>.</summary>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    public PastCorrections Corrections(int place, DatedPlace before, ulong size, int limit) =>
        Read(() => _corrections.Find(place, before, size, limit));

    /// <summary>The sums of the corrections of several accounts, in the order of the accounts, which are all different.</summary>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    public PastCorrections[] SumCorrections(IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size)
    {
        // Sorted as in the runs, and read in batches, so that a block can be appended in between.
        var (places, rows) = (accounts.Select(account => account.Place).ToArray(), Enumerable.Range(0, accounts.Count).ToArray());
        Array.Sort(places, rows);
        var corrections = new PastCorrections[places.Length];
        for (var first = 0; first < places.Length; first += AccountsAtOnce)
        {
            var some = places.AsMemory(first, Math.Min(AccountsAtOnce, places.Length - first));
            var sums = Read(() => _corrections.Sum(some.Span, before, size));
            for (var i = 0; i < sums.Length; i++)
            {
                corrections[rows[first + i]] = new PastCorrections(sums[i].Debits, sums[i].Credits, []);
            }
        }

        return corrections;
    }

    /// <summary>The end of a page with a given first entry and number of lines: see <see cref="LineSearch.EndOfPage"/>.</summary>
    public ulong EndOfPage(int place, ulong from, int lines) => Read(() => _lines.EndOfPage(place, from, lines));

    /// <summary>The hashes that a tile has so far; null for none.</summary>
    /// <exception cref="CorruptRecordException">A hash is damaged.</exception>
    public IReadOnlyList<Hash256>? Tile(TileId tile) => Read(() => _hashes.Tile(tile));

    /// <summary>True if the rows that are not in the tables yet should be written before more are added.</summary>
    public bool HasManyRows => _rows.IsFull;

    /// <summary>Reads the rows that are not in the tables yet.</summary>
    public T ReadRows<T>(Func<UnsavedRows, T> read) => Read(() => read(_rows));

    /// <summary>Waits until no other thread writes, and begins to write. Disposing of the result ends it.</summary>
    public async ValueTask<IDisposable> BeginWriteAsync(CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        return new Lease(() => _writing.Release());
    }

    /// <summary>Writes the rows into the tables. The caller commits, and then calls <see cref="ForgetRows"/>.</summary>
    /// <exception cref="FormatException">The rows contradict the tables.</exception>
    public void WriteRows(SqliteSession session) => _rows.Write(session, Shard);

    /// <summary>Removes the rows from memory, after they were committed to the tables.</summary>
    public void ForgetRows() => Write(_rows.Clear);

    /// <summary>Adds a block atomically.</summary>
    /// <exception cref="FormatException">The block contradicts earlier ones.</exception>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void Append(IndexedBlock block)
    {
        MakeRoom(block);
        _facts.Stage(_terms.Add(_newFacts.Check(Items.Of(block.Transactions), block.LookUp as LookUp), block.Terms));
        _corrections.Stage(block.Corrections);
        _lines.Stage(Items.Of(block.Lines));
        _hashes.Stage(block.Tiles);
        UnsavedRows.Check(block);
        Write(() =>
        {
            _facts.CountStaged();
            _corrections.CountStaged();
            _lines.CountStaged();
            _hashes.CountStaged();
            _rows.Add(block);
            _termsFrom ??= block.Row.FirstIndex;
            Volatile.Write(ref _height, block.Row.Height);
        });
    }

    /// <summary>Waits for readers and the writer, then closes all files.</summary>
    public async ValueTask DisposeAsync()
    {
        using var writing = await BeginWriteAsync(CancellationToken.None);
        Write(() => _closed = true);
        await _facts.DisposeAsync();
        await _corrections.Runs.DisposeAsync();
        _lines.Dispose();
        _hashes.Dispose();
    }

    /// <returns>The merge that has to end first; null if the records were erased.</returns>
    private async ValueTask<Task?> TryEraseAsync(FactRecord[] erased, CancellationToken cancellationToken)
    {
        using var writing = await BeginWriteAsync(cancellationToken);
        EndMerge(_facts.Runs);
        if (_facts.Runs.Merge is { } merge)
        {
            return merge;
        }

        WriteFacts();
        Write(() =>
        {
            foreach (var run in _facts.Runs)
            {
                run.Erase(_directory, erased);
            }
        });
        return null;
    }

    // Writes a run if memory would overflow, and merges runs if there are too many.
    private void MakeRoom(IndexedBlock block)
    {
        if (_facts.IsFull(block.Transactions.Count + block.Terms.Count))
        {
            WriteFacts();
        }

        if (_corrections.IsFull(block.Corrections.Count))
        {
            WriteCorrections();
        }

        if (Volatile.Read(ref _savedRuns) is null)
        {
            Merge(_facts.Runs);
            Merge(_corrections.Runs);
        }
    }

    private void WriteFacts()
    {
        if (_facts.WriteNewest() is { } run)
        {
            Write(() => _facts.Replace(run));
        }
    }

    private void WriteCorrections()
    {
        if (_corrections.WriteNewest() is { } run)
        {
            Write(() => _corrections.Replace(run));
        }
    }

    private void Merge<TRun>(MergingRuns<TRun> runs)
        where TRun : class, IRun
    {
        EndMerge(runs);
        runs.BeginMerge();
        EndMerge(runs);
    }

    private void EndMerge<TRun>(MergingRuns<TRun> runs)
        where TRun : class, IRun
    {
        if (runs.Merge is { IsCompleted: true })
        {
            Write(() => _retired.AddRange(runs.EndMerge()));
        }
    }

    private SegmentName NextName(SegmentKind kind) => new(kind, Shard, _epoch, Interlocked.Increment(ref _sequence));

    private T Read<T>(Func<T> read)
    {
        _lock.EnterReadLock();
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            return read();
        }
        finally
        {
            _lock.ExitReadLock();
        }
    }

    private void Write(Action write)
    {
        _lock.EnterWriteLock();
        try
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            write();
        }
        finally
        {
            _lock.ExitWriteLock();
        }
    }

    private sealed class Lease(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
