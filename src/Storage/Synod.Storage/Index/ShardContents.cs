using Synod.Proofs;

namespace Synod.Index;

/// <summary>
/// The facts of a shard's transactions, the statement lines and corrections of its accounts, and the hashes of its tree. Subclasses keep
/// them beyond the end of the process: on the disk, or in blobs.
/// </summary>
/// <remarks>
/// One thread writes at a time, the one that holds <see cref="BeginWriteAsync"/>. Readers see a block wholly or not at all: it is first
/// staged in files, and then committed by a change in memory. If the staging fails, the next block overwrites it. The commit fails only
/// if the heap is full, which leaves the contents <see cref="IsTorn"/>.
/// </remarks>
/// <param name="key">The index's key.</param>
/// <param name="isInBlobs">See <see cref="FactCheck"/>.</param>
/// <param name="memtables">The memory for the memtables of all shards.</param>
internal abstract class ShardContents(SipKey key, bool isInBlobs, MemtableBudget memtables) : IAsyncDisposable
{
    private const int AccountsAtOnce = 1_024;

    private readonly ReaderWriterLockSlim _lock = new();
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly SipKey _key = key;
    private readonly FactCheck _newFacts = new(key, isInBlobs);
    private bool _closed;
    private volatile string? _flushFailure;
    private volatile bool _isTorn;

    /// <summary>The last committed block.</summary>
    public ulong Height { get => Volatile.Read(ref field); protected set => Volatile.Write(ref field, value); }

    /// <summary>Why its last flush failed, while the <see cref="MemtableBudget"/> is exceeded; otherwise null.</summary>
    public string? FlushFailure => memtables.IsExceeded ? _flushFailure : null;

    /// <summary>
    /// True if a change has run out of memory, and may be half made. All reads and writes then fail with
    /// <see cref="InsufficientMemoryException"/>. The saved files are whole, so the shard can be closed and opened again.
    /// </summary>
    public bool IsTorn => _isTorn;

    /// <summary>The bytes that <see cref="FlushAsync"/> frees. Only for the writer.</summary>
    protected virtual long MemtableBytes => Facts.MemtableBytes + Past.MemtableBytes + Lines.StagingBytes;

    protected TermRecords Terms { get; } = new(key);

    // The subclass sets these four in its constructor. Later it may replace them as the writer, under the write lock.
    protected FactTree Facts { get; set; } = null!;

    protected CorrectionTree Past { get; set; } = null!;

    protected LineTable Lines { get; set; } = null!;

    protected HashFiles Hashes { get; set; } = null!;

    /// <summary>The runs have search terms from this entry on. After an older program, it is null until the next block.</summary>
    protected ulong? TermsFrom { get; set; }

    // Only for the writer.
    private MemtableBudget.Account Memory => field ??= memtables.Open(TryFlushAsync);

    /// <summary>
    /// Looks transactions up in the filters, which rule out nearly all new ones. Reads no file.
    /// </summary>
    /// <param name="keys">The transactions' keys.</param>
    /// <param name="unsure">The indexes of the keys that the filters do not rule out.</param>
    /// <returns>The lookup, for the block that creates the transactions, if none of them is known.</returns>
    public LookUp LookUp(OrderedKeys keys, out List<int> unsure)
    {
        (var lookUp, unsure) = Read(() => (new LookUp(Facts, keys, Facts.RunsWritten), Facts.MayKnow(keys.Keys)));
        return lookUp;
    }

    /// <summary>The indexes of the keys that the filters do not rule out. Reads no file.</summary>
    public List<int> MayKnow(OrderedKeys keys) => Read(() => Facts.MayKnow(keys.Keys));

    /// <summary>The newest entries in a range that have a search term.</summary>
    public FoundEntries FindEntries(SearchTerm term, ulong from, ulong before, int limit)
    {
        // A change of metadata can give terms to an entry before those that have them. Results there would be incomplete.
        var termsFrom = Math.Min(before, Read(() => TermsFrom) ?? before);
        var found = new List<ulong>();

        // One part after the other, so that a block can be appended in between.
        foreach (var (key, start, end) in Terms.PartsOf(term, Math.Max(from, termsFrom), before).TakeWhile(_ => found.Count < limit))
        {
            found.AddRange(Read(() => Facts.FindNewest(key, start, end, limit - found.Count)));
        }

        return new FoundEntries(found, termsFrom);
    }

    /// <summary>The lines of an account for entries before a position, newest first.</summary>
    public List<StatementLine> Page(int place, ulong before, int limit) => Read(() => Lines.Page(place, before, limit));

    /// <summary>The corrections of an account: see <see cref="IShardIndex.CorrectionsAsync"/>.</summary>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    public PastCorrections Corrections(int place, DatedPlace before, ulong size, int limit) =>
        Read(() => Past.Find(place, before, size, limit));

    /// <summary>The sums of the corrections of several accounts, in the order of the accounts, which are all different.</summary>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    public PastCorrections[] SumCorrections(IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size)
    {
        // Sorted as in the runs, and read in batches, so that a block can be appended in between.
        var places = accounts.Select(account => account.Place).ToArray();
        var rows = Enumerable.Range(0, accounts.Count).ToArray();
        Array.Sort(places, rows);
        var corrections = new PastCorrections[places.Length];
        for (var first = 0; first < places.Length; first += AccountsAtOnce)
        {
            var some = places.AsMemory(first, Math.Min(AccountsAtOnce, places.Length - first));
            var sums = Read(() => Past.Sum(some.Span, before, size));
            for (var i = 0; i < sums.Length; i++)
            {
                corrections[rows[first + i]] = new PastCorrections(sums[i].Debits, sums[i].Credits, []);
            }
        }

        return corrections;
    }

    /// <summary>The sums of an account's corrections: see <see cref="IShardIndex.SumCorrectionsByDateAsync"/>.</summary>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    public PastCorrections[] SumCorrectionsByDate(int place, IReadOnlyList<DatedPlace> dates, ulong size) =>
        Array.ConvertAll(Read(() => Past.SumByDate(place, dates, size)), sum => new PastCorrections(sum.Debits, sum.Credits, []));

    /// <summary>The end of a page with a given first entry and number of lines: see <see cref="LineSearch.EndOfPage"/>.</summary>
    public ulong EndOfPage(int place, ulong from, int lines) => Read(() => Lines.EndOfPage(place, from, lines));

    /// <summary>The hashes that a tile has so far; null for none.</summary>
    /// <exception cref="CorruptRecordException">A hash is damaged.</exception>
    public IReadOnlyList<Hash256>? Tile(TileId tile) => Read(() => Hashes.Tile(tile));

    /// <summary>
    /// Waits until no other thread writes, and begins to write. Disposing of the result ends it, and reports the memtables' new size.
    /// </summary>
    public async ValueTask<IDisposable> BeginWriteAsync(CancellationToken cancellationToken)
    {
        var lease = await WaitForWriterAsync(cancellationToken);
        if (_isTorn)
        {
            lease.Dispose();
            throw Torn();
        }

        return lease;
    }

    /// <summary>Adds a block atomically.</summary>
    /// <exception cref="FormatException">The block contradicts earlier ones.</exception>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void Append(IndexedBlock block)
    {
        try
        {
            StageAndCommit(block);
        }
        catch (OutOfMemoryException)
        {
            _isTorn = true;
            throw;
        }
    }

    /// <summary>Waits for readers and the writer, then closes all files.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        // Unlike other changes, closing works on torn contents.
        using var writing = await WaitForWriterAsync(CancellationToken.None);
        ObjectDisposedException.ThrowIf(_closed, this);
        _lock.EnterWriteLock();
        _closed = true;
        _lock.ExitWriteLock();
        await Facts.DisposeAsync();
        await Past.Runs.DisposeAsync();
        Lines.Dispose();
        Hashes.Dispose();
    }

    /// <summary>Stages the subclass's part of a block.</summary>
    /// <param name="facts">Its facts and search terms, sorted.</param>
    protected abstract void Stage(IndexedBlock block, ReadOnlySpan<FactRecord> facts);

    /// <summary>Commits that part, under the write lock. Only a full heap may make it fail.</summary>
    protected abstract void CountStaged(IndexedBlock block);

    /// <summary>Writes a run if memory would overflow with this block.</summary>
    protected virtual void MakeRoom(IndexedBlock block)
    {
        if (Facts.IsFull(block.Transactions.Count + block.Terms.Count))
        {
            WriteFacts();
        }

        if (Past.IsFull(block.Corrections.Count))
        {
            WriteCorrections();
        }
    }

    /// <summary>Writes the memtables to files, and frees the buffers that the next block would reuse. The caller is the writer.</summary>
    /// <exception cref="StoreException">The disk is full, or failed. Nothing is lost.</exception>
    protected virtual ValueTask FlushAsync()
    {
        if (Facts.MemtableBytes > memtables.KeptBytes)
        {
            WriteFacts();
        }

        if (Past.MemtableBytes > memtables.KeptBytes)
        {
            WriteCorrections();
        }

        Write(() =>
        {
            Facts.Trim();
            Past.Trim();
            Lines.Trim();
        });
        return default;
    }

    protected void WriteFacts()
    {
        if (Facts.WriteNewest() is { } run)
        {
            Write(() => Facts.Replace(run));
        }
    }

    protected void WriteCorrections()
    {
        if (Past.WriteNewest() is { } run)
        {
            Write(() => Past.Replace(run));
        }
    }

    protected FactRecord[] RecordsOf(IEnumerable<TermFact> terms) => [.. terms.Select(fact =>
        FactRecord.Of(Terms.KeyOf(fact.Term, TermRecords.PartOf(fact.Index)), TransactionFactKind.Created, fact.Index))];

    protected OtherTerms OtherThan(IReadOnlyList<KeptTerms> kept) => new(
    [
        .. kept.Select(one => FactRecord.Of(IdKey.Of(_key, one.Id), TransactionFactKind.Created, one.Creation)),
        .. RecordsOf(kept.SelectMany(one => one.Terms, (one, term) => new TermFact(term, one.Creation))),
    ]);

    protected T Read<T>(Func<T> read)
    {
        _lock.EnterReadLock();
        try
        {
            ThrowIfUnusable();
            return read();
        }
        finally
        {
            _lock.ExitReadLock();
        }
    }

    protected void Write(Action write)
    {
        _lock.EnterWriteLock();
        try
        {
            ThrowIfUnusable();
            write();
        }
        catch (OutOfMemoryException)
        {
            _isTorn = true;
            throw;
        }
        finally
        {
            _lock.ExitWriteLock();
        }
    }

    private static InsufficientMemoryException Torn() => new("The index ran out of memory during a change, and must be opened again.");

    private void StageAndCommit(IndexedBlock block)
    {
        MakeRoom(block);
        var idBuffer = FactBuffers.Rent(block.Transactions.Count);
        var allBuffer = FactBuffers.Rent(block.Terms.Count == 0 ? 0 : block.Transactions.Count + block.Terms.Count);
        var ofIds = _newFacts.Check(Facts, Items.Of(block.Transactions), block.LookUp as LookUp, block.IsUntrusted, idBuffer);
        var facts = Terms.Add(ofIds, block.Terms, allBuffer);
        Facts.Stage(facts);
        Past.Stage(block.Corrections);
        Lines.Stage(Items.Of(block.Lines));
        Hashes.Stage(block.Tiles);
        Stage(block, facts.Span);
        Write(() =>
        {
            Facts.CountStaged();
            Past.CountStaged();
            Lines.CountStaged();
            Hashes.CountStaged();
            CountStaged(block);
            TermsFrom ??= block.Row.FirstIndex;
            Height = block.Row.Height;
        });

        // After a failure the memtable still refers to the buffers, so they are left to the collector.
        FactBuffers.Return(ref idBuffer);
        FactBuffers.Return(ref allBuffer);
    }

    private void ThrowIfUnusable()
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        if (_isTorn)
        {
            throw Torn();
        }
    }

    private async ValueTask<Lease> WaitForWriterAsync(CancellationToken cancellationToken)
    {
        // Allocated first: a failure after the wait would never release the semaphore.
        var lease = new Lease(EndWrite);
        await _writing.WaitAsync(cancellationToken);
        return lease;
    }

    private void EndWrite()
    {
        try
        {
            Memory.Report(_closed ? 0 : MemtableBytes);
        }
        finally
        {
            _writing.Release();
        }
    }

    // Another shard's append calls this. That append must neither wait for this shard's writer, nor fail because of this shard.
    private async ValueTask TryFlushAsync()
    {
        if (!await _writing.WaitAsync(TimeSpan.Zero))
        {
            return;
        }

        try
        {
            if (!_closed && !_isTorn)
            {
                await FlushAsync();
                _flushFailure = null;
            }
        }
        catch (StoreException e)
        {
            _flushFailure = $"The index cannot free the memory of a shard. {e.Message}";
        }
        catch (ObjectDisposedException)
        {
            // The shard's index is being closed, which frees its memory too.
        }
        catch (OutOfMemoryException)
        {
            // The shard learns of it at its next call.
            _isTorn = true;
        }
        finally
        {
            EndWrite();
        }
    }

    protected sealed class Lease(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
