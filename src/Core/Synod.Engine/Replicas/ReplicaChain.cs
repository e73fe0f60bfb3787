using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Replicas;

/// <summary>
/// Replicates the chain of one shard from a source that is not trusted. It fetches blocks in batches, executes each block again, and checks
/// that a checkpoint signed by a trusted key covers it. Only then is the block stored and shown to readers.
/// </summary>
internal sealed partial class ReplicaChain
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    // Requests are at least this far apart, unless blocks are waiting. A request for each block would cost the source much more.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    // A batch requests no further page once it has taken this long. ReplicaLedger restarts the replication each minute and discards a
    // batch that is still being fetched, so without this limit a slow source might never complete one.
    private static readonly TimeSpan BatchTime = TimeSpan.FromSeconds(1);

    // Only a few shards may fetch from a source at once. A shard that is far behind releases its permit after this many batches, so that
    // other shards are not starved.
    private const int BatchesPerTurn = 8;

    private readonly LedgerInfo _ledger;
    private readonly ReplicaPorts _ports;
    private readonly ReplicaTrust _trust;
    private readonly FormatGate _gate;
    private readonly ILogger _log;

    // The verified checkpoints of the newest blocks, by height. The index takes its signatures from here, in the background.
    private volatile Dictionary<ulong, SignedNote> _signed = [];
    private long _answeredAt;
    private volatile SourceWatch? _waitingOn;

    // The progress report of a running catch-up; null unless the source has more blocks waiting.
    private volatile ProgressLog? _catchUp;
    private IDisposable? _permit;
    private bool _isLoaded;

    public ReplicaChain(
        LedgerInfo ledger, int number, ReplicaPorts ports, HostParts parts, ReplicaTrust trust, ShardOptions options, ILogger log)
    {
        _ledger = ledger;
        _ports = ports;
        _trust = trust;
        _log = log;
        _answeredAt = ports.Time.GetTimestamp();
        _gate = parts.Format;
        var key = new ShardKey(ledger.Name, number);
        var acceptor = new StoredAcceptor(key, ports.Votes);
        Shard = new Shard(
            key, new ShardIdentity(ledger.Shards, Origin: "") { Together = ledger.Together, TimeZone = ledger.TimeZone },
            parts.PortsOfReader(new FixedAcceptors(1, (_, _) => acceptor)) with
            {
                CopiedSignature = height => _signed.GetValueOrDefault(height)?.Signatures[0].Signature.ToArray(),
            },
            options, log);
    }

    /// <summary>The shard that answers reads from the replicated chain.</summary>
    public Shard Shard { get; }

    public ReplicaRole Copy => ReplicaRole.Of(Shard);

    /// <summary>
    /// The time since a source last answered for this shard, with a page of blocks (even an empty one) or with a list of shard heights that
    /// showed no new block. Before the first answer, it is the time since this object was created.
    /// </summary>
    public TimeSpan Silence => _ports.Time.GetElapsedTime(AnsweredAt);

    /// <summary>A sentence for operators about the progress of a long catch-up; null if none is running.</summary>
    public string? Progress => _catchUp?.Line;

    private long AnsweredAt => Math.Max(_waitingOn?.AnsweredAt ?? long.MinValue, Volatile.Read(ref _answeredAt));

    private ShardKey Key => Shard.Key;

    private ShardChain Chain => Shard.Chain;

    /// <summary>
    /// Applies the stored blocks that the in-memory state lacks. This is needed at a start, and after a write with an unknown outcome.
    /// </summary>
    public async ValueTask LoadAsync()
    {
        if (!_isLoaded)
        {
            _signed = (await _ports.Notes.ReadCheckpointsAsync(Key)).Select(SignedNote.Parse)
                .ToDictionary(note => Checkpoint.Parse(note.Text).Height);
            await Chain.LoadAsync(CancellationToken.None);
            _isLoaded = true;
        }

        // Flush any blocks that an interrupted write has left in the buffer. This must happen now, because the next group of fetched blocks
        // overwrites the saved checkpoints of those blocks.
        await FlushAsync();
        await Chain.CatchUpAsync(CancellationToken.None);
        Chain.CheckIndexIsNotAhead();

        // Wait until the index has checked all stored blocks. Only the index can detect a duplicate transaction id, and blocks are stored
        // before it checks them.
        await Chain.Index.DrainAsync();
    }

    /// <summary>
    /// Gives the shard a new, empty state after its old state was dropped for lack of memory. The next <see cref="LoadAsync"/> reads the
    /// chain from the disk.
    /// </summary>
    public void Reopen()
    {
        _isLoaded = false;
        Shard.Replace();
    }

    /// <summary>Makes all blocks that this replica has fetched durable.</summary>
    /// <exception cref="StoreException">The disk fails.</exception>
    public ValueTask FlushAsync() => (_ports.Votes as BufferedVotes)?.FlushAsync() ?? default;

    /// <summary>
    /// Waits until all replicated blocks are durable and the index has accepted them, so that they would survive the promotion of this
    /// replica to a server.
    /// </summary>
    /// <exception cref="StoreException">The disk fails, or the index refuses a block.</exception>
    public async ValueTask RequireSoundAsync()
    {
        if (Shard.Unavailable is { } why && (why.Reason == UnavailableReason.Stopped || Shard.IsOutOfMemory))
        {
            throw new StoreException(why.Message, why);
        }

        await FlushAsync();
        await Chain.Index.DrainAsync();
    }

    /// <summary>
    /// Replicates blocks from a source continuously, until it is cancelled or throws. Cancellation takes effect only between two blocks.
    /// </summary>
    /// <param name="watch">Polls the source's shard heights, and limits the concurrent requests to the source.</param>
    /// <param name="shards">All shards of the ledger.</param>
    /// <param name="answered">Called each time that the source has answered and its blocks, if any, are stored.</param>
    /// <param name="stop">Ends the replication with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="SourceException">The source cannot be used now.</exception>
    /// <exception cref="DiscrepancyException">The source lies.</exception>
    public async Task FollowAsync(
        IBlockSource source, SourceWatch watch, IReadOnlyList<Shard> shards, Action answered, CancellationToken stop)
    {
        for (var wait = TimeSpan.Zero; ; wait = MaxWait)
        {
            stop.ThrowIfCancellationRequested();
            var start = _ports.Time.GetTimestamp();
            var (isEmpty, isFull) = await CopySomeAsync(source, watch, wait, shards, stop);
            answered();
            if (isEmpty && watch.IsOn)
            {
                await SleepAsync(watch, stop);
            }
            else if (!isFull && Pace - _ports.Time.GetElapsedTime(start) is { Ticks: > 0 } pause)
            {
                await Task.Delay(pause, _ports.Time, stop);
            }
        }
    }

    /// <summary>
    /// Replicates blocks until the chain has reached <paramref name="height"/>, or the source has no more. It does not wait for new blocks.
    /// </summary>
    /// <exception cref="SourceException">The source cannot be used now.</exception>
    /// <exception cref="DiscrepancyException">The source lies.</exception>
    public async Task FetchAsync(IBlockSource source, SourceWatch watch, ulong height, CancellationToken stop)
    {
        var isEmpty = false;
        while (!isEmpty && Chain.State.Height < height)
        {
            stop.ThrowIfCancellationRequested();
            (isEmpty, _) = await CopySomeAsync(source, watch, TimeSpan.Zero, [Shard], stop);
        }

        _catchUp = null;
    }

    /// <summary>
    /// Returns true if the replica has the block that a source lists as its newest. If the listing has no hash, only the height is
    /// compared.
    /// </summary>
    public async ValueTask<bool> HasAsync(ListedHead head) => head.Height <= Chain.State.Height
        && (head.Hash is null || (await Chain.Index.BlockAsync(Key, head.Height, CancellationToken.None))?.Hash == head.Hash);

    /// <summary>Closes an idle shard, and frees its files and its cached blocks.</summary>
    public async Task CloseAsync()
    {
        try
        {
            await EndAsync();
        }
        finally
        {
            await Chain.CloseAsync();
            Copy.Forget();
        }
    }

    /// <summary>Finishes running work, and saves a snapshot for the next start.</summary>
    public async Task EndAsync()
    {
        if (Shard.Unavailable is null && !Shard.IsOutOfMemory)
        {
            await Chain.SnapshotAsync(CancellationToken.None);
        }

        await Chain.EndAsync();
    }

    /// <summary>
    /// Takes a permit for requests to the source, and replicates up to <see cref="BatchesPerTurn"/> batches of blocks. It prefetches the
    /// next batch while it executes the current one.
    /// </summary>
    private async Task<(bool IsEmpty, bool IsFull)> CopySomeAsync(
        IBlockSource source, SourceWatch watch, TimeSpan wait, IReadOnlyList<Shard> shards, CancellationToken stop)
    {
        using var permit = _permit = await watch.TakeTurnAsync(stop);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var start = Chain.State.Height;
        var fetching = FetchBatchAsync(source, start + 1, permit is null ? wait : TimeSpan.Zero, end.Token);
        try
        {
            for (var count = 1; ; count++)
            {
                var (blocks, isFull) = await fetching;
                var goesOn = isFull && count < BatchesPerTurn;
                if (goesOn)
                {
                    fetching = FetchBatchAsync(source, Chain.State.Height + (ulong)blocks.Count + 1, TimeSpan.Zero, end.Token);
                }

                Chain.IsCatchingUp = isFull;
                for (var taken = 0; taken < blocks.Count;)
                {
                    taken += await TakeAsync(source, [.. blocks.Skip(taken)], shards, stop);
                }

                Volatile.Write(ref _answeredAt, _ports.Time.GetTimestamp());
                await NoteProgressAsync(source, isFull, stop);
                if (!goesOn)
                {
                    return (Chain.State.Height == start, isFull);
                }
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            _catchUp = null;
            throw;
        }
        finally
        {
            // Cancel the prefetch and wait for it, so that no request is still running when the permit is released.
            end.Cancel();
            await ((Task)fetching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>
    /// Fetches pages of blocks until they total <see cref="BlockPage.EnoughBytes"/>, the source has no more, or <see cref="BatchTime"/> has
    /// passed. Joining small pages lets their blocks share disk flushes.
    /// </summary>
    /// <returns>The blocks, and whether more may be waiting.</returns>
    private async Task<(List<SignedBlock> Blocks, bool IsFull)> FetchBatchAsync(
        IBlockSource source, ulong from, TimeSpan wait, CancellationToken stop)
    {
        var blocks = new List<SignedBlock>();
        var size = 0;
        var isFull = true;
        var start = _ports.Time.GetTimestamp();
        try
        {
            for (; isFull && size < BlockPage.EnoughBytes; wait = TimeSpan.Zero)
            {
                var bytes = await source.ReadBlocksAsync(Key, from + (ulong)blocks.Count, wait, stop);
                var page = Parse(() => BlockPage.Decode(bytes));
                blocks.AddRange(page);
                size += bytes.Length;
                isFull = BlockPage.IsFull(page);
                if (_ports.Time.GetElapsedTime(start) >= BatchTime)
                {
                    break;
                }
            }
        }
        catch (SourceException) when (blocks.Count > 0)
        {
            // Return the pages fetched so far, so that replication progresses even with a source that fails often. The next batch asks
            // again, and reports the failure if it persists.
        }

        return (blocks, isFull);
    }

    private async ValueTask NoteProgressAsync(IBlockSource source, bool isBehind, CancellationToken stop)
    {
        _catchUp = isBehind ? _catchUp ?? new ProgressLog($"Copying {Key}", Chain.State.Height, _ports.Time, _log, Key) : null;
        if (_catchUp is { } progress && progress.IsDue(Chain.State.Height))
        {
            progress.Write(Chain.State.Height, (await ProveAsync(source, 0, null, stop)).Checkpoint.Height);
        }
    }

    private async Task SleepAsync(SourceWatch watch, CancellationToken stop)
    {
        _waitingOn = watch;
        try
        {
            await watch.UntilGrownAsync(Key, Chain.State.Height, stop);
        }
        finally
        {
            Volatile.Write(ref _answeredAt, AnsweredAt);
            _waitingOn = null;
        }
    }

    /// <summary>Verifies, executes and stores the leading blocks that have the same signing key, and returns their number.</summary>
    private async ValueTask<int> TakeAsync(IBlockSource source, SignedBlock[] blocks, IReadOnlyList<Shard> shards, CancellationToken stop)
    {
        using var hashed = new BlockHasher(Chain.State).Hash(blocks, block => block.Bytes).GetEnumerator();
        var first = await ExecuteNextAsync();
        var run = await VerifyAsync(source, first, blocks, stop);
        await KeepCheckpointsAsync(run);
        foreach (var (i, (block, _, note)) in run.Index())
        {
            var draft = i == 0 ? first : await ExecuteNextAsync();
            if (note is not null && draft.Signers.Count != first.Signers.Count)
            {
                throw await AccuseAsync(source, $"Block {draft.Height} of {Key} is signed with a replaced key.", block.Checkpoint);
            }

            await AwaitDependenciesAsync(source, draft.Block, block.Checkpoint, shards, stop);
            if (draft.Stage != Chain.State.Stage)
            {
                await UntilAsync(_trust.LedgerList, list => draft.Stage.IsCoveredBy(list.DeletionOf(Key.Ledger)), stop);
            }

            stop.ThrowIfCancellationRequested();
            await WriteAsync(draft, block.Bytes, next: i + 1 < run.Count ? run[i + 1].Block : null);
            if ((i + 1) % AppendQueue.BatchBlocks == 0)
            {
                // Start flushing the buffered blocks in the background. The flush then overlaps with indexing these blocks and executing
                // the next ones.
                (_ports.Votes as BufferedVotes)?.BeginFlush();
            }
        }

        return run.Count;

        ValueTask<BlockDraft> ExecuteNextAsync()
        {
            hashed.MoveNext();
            return ExecuteAsync(source, hashed.Current.Item, hashed.Current.Block, stop);
        }
    }

    private async ValueTask<BlockDraft> ExecuteAsync(IBlockSource source, SignedBlock block, HashedBlock hashed, CancellationToken stop)
    {
        var decoded = hashed.Block ?? Parse(() => BlockCodec.Decode(block.Bytes));
        try
        {
            var draft = Chain.State.Replay(hashed);
            return draft.Height > 1 || ((ShardOpened)decoded.Entries[0]).Layout == _ledger.Layout
                ? draft
                : throw await AccuseAsync(source, $"Block 1 of {Key} does not fit the list of ledgers.", block.Checkpoint);
        }
        catch (BlockRefusedException e)
        {
            // If the cause is a fork, two checkpoints of one height are the better evidence.
            await CompareAsync(source, stop);
            throw await AccuseAsync(source, e.Message, block.Checkpoint);
        }
    }

    // Saves the blocks' checkpoints durably, before the blocks themselves are written. The index has checkpoints too, but may lose them in
    // a crash because it is not flushed, and a read replica cannot sign them again.
    private async ValueTask KeepCheckpointsAsync(List<VerifiedBlock> run)
    {
        await Chain.Index.DrainAsync();
        var signed = run.Where(one => one.Note is not null).ToDictionary(one => one.Header.Height, one => one.Note!);
        if (_signed.TryGetValue(Chain.State.Height, out var newest))
        {
            signed.Add(Chain.State.Height, newest);
        }

        await _ports.Notes.KeepCheckpointsAsync(Key, [.. signed.Values.Select(note => note.ToString())]);
        _signed = signed;
    }

    /// <summary>
    /// Waits until the ledger's other shards have replicated all entries that a block depends on. This keeps the replicated shards a
    /// consistent cut at every moment.
    /// </summary>
    /// <exception cref="DiscrepancyException">Another shard has a different entry than the one that the block refers to.</exception>
    private async ValueTask AwaitDependenciesAsync(
        IBlockSource source, Block block, string checkpoint, IReadOnlyList<Shard> shards, CancellationToken stop)
    {
        foreach (var (_, shard, needed, named) in Dependency.Of(block, Chain.State))
        {
            await UntilAsync(shards[shard], state => ChainProgress.Of(state).Covers(needed), stop);
            if (named is var (position, leaf) && await ReplicaRole.Of(shards[shard]).LeafAsync(position) != leaf)
            {
                throw await AccuseAsync(
                    source,
                    $"It mixes two histories: its block {block.Header.Height} of {Key} names another entry {position} of "
                        + $"{shards[shard].Key} than this copy has.",
                    checkpoint);
            }
        }
    }

    private async ValueTask UntilAsync(Shard other, Func<ShardState, bool> isThere, CancellationToken stop)
    {
        while (other.Read(state => isThere(state) ? default(ulong?) : state.TreeSize) is { } size)
        {
            // Release the permit for requests to the source before waiting. The other shard may need it to fetch the awaited blocks.
            _permit?.Dispose();
            await other.Chain.GrowthAsync(size, Timeout.InfiniteTimeSpan, _ports.Time, stop);
        }
    }

    // Stores and applies a block. Blocks are buffered, except the last of a verified group (next is null), whose write flushes the buffer.
    // So once the replica shows the source's newest block, that block and all earlier ones are on disk.
    private async ValueTask WriteAsync(BlockDraft draft, ReadOnlyMemory<byte> bytes, SignedBlock? next)
    {
        if (draft.Feature is { } feature)
        {
            await RaiseFormatAsync(feature.In(Key), draft.Height);
        }

        // Erase the metadata before writing the block that records the erasure. After a crash only unwritten blocks are fetched again, so
        // the other order could skip an erasure.
        foreach (var erased in OtherThanPostings(draft.Block).Select(MetadataErased.In).OfType<MetadataErased>())
        {
            await Copy.EraseAsync(erased);
        }

        var ballot = new Ballot(0, new ProposerId(draft.Block.Header.Proposer));
        var slot = new Slot(draft.Height);
        var state = new SlotState(ballot, new Vote(ballot, bytes));
        if (next is not null && _ports.Votes is BufferedVotes buffer)
        {
            buffer.Add(new NewSlot(Key, slot, state));
        }
        else if (!(await _ports.Votes.WriteAsync(Key, slot, state, SlotVersion.None, CancellationToken.None)).Written)
        {
            throw new StoreException($"Block {draft.Height} of {Key} was written before, by a write whose outcome was unknown.");
        }

        await Chain.CommitAsync(draft, null, next?.Bytes, CancellationToken.None);
        Copy.Open();
    }

    private async ValueTask RaiseFormatAsync(StoreFeature feature, ulong height)
    {
        try
        {
            await _gate.CheckLimitAsync(feature.Format, CancellationToken.None);
        }
        catch (UpgradeIncompleteException e)
        {
            // The block needs a newer store format than is allowed. The replica stays at the previous block, and keeps serving reads.
            throw new StoreException($"Block {height} has {feature.Name}. {e.Message}", e);
        }

        await _gate.RaiseAsync(feature, CancellationToken.None);
    }

    private static IEnumerable<Entry> OtherThanPostings(Block block) =>
        Enumerable.Range(0, block.Entries.Count).Where(i => !block.OnlyPosts(i)).Select(i => block.Entries[i]);

    // A response that cannot be parsed is treated as a temporary failure, and not as evidence against the source. It may come from a proxy,
    // or from a newer version of Synod.
    private T Parse<T>(Func<T> parse) => Parse(Key, parse);

    private static T Parse<T>(ShardKey shard, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception e) when (e is FormatException or ProofException)
        {
            throw new SourceException($"Its answer about {shard} is unreadable for this version of Synod. {e.Message}", e);
        }
    }
}
