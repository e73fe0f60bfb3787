using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>Copies the chain of one shard. A block is written only after it was executed, and a trusted key has vouched for it.</summary>
internal sealed partial class FollowedChain
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    // Requests are at least this far apart, unless blocks are waiting. A request for each block would cost the source much more.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    // A batch asks for no page after this time. Following begins anew each minute, and drops a batch that is still being fetched.
    private static readonly TimeSpan BatchTime = TimeSpan.FromSeconds(1);

    // A long catch-up gives up its turn after so many batches, so that other shards get theirs.
    private const int BatchesPerTurn = 8;

    private readonly LedgerInfo _ledger;
    private readonly FollowerPorts _ports;
    private readonly FollowerTrust _trust;
    private readonly FormatGate _gate;
    private readonly ILogger _log;

    // The verified checkpoints of the newest blocks, by height. The index takes its signatures from here, in the background.
    private volatile Dictionary<ulong, SignedNote> _signed = [];
    private long _answeredAt;
    private volatile SourceWatch? _sleepsOn;

    // Null unless the source has more blocks waiting.
    private volatile ProgressLog? _catchUp;
    private IDisposable? _turn;
    private bool _isLoaded;
    private int _format = StoreFormats.First;

    public FollowedChain(LedgerInfo ledger, int number, FollowerPorts ports, FollowerTrust trust, ShardOptions options, ILogger log)
    {
        _ledger = ledger;
        _ports = ports;
        _trust = trust;
        _log = log;
        _answeredAt = ports.Time.GetTimestamp();
        _gate = new FormatGate(ports.Format, ports.Time) { MaxFormat = options.MaxFormat, Log = log };
        var key = new ShardKey(ledger.Name, number);
        Shard = new Shard(
            key, new ShardIdentity(ledger.Shards, Origin: "") { Together = ledger.Together, TimeZone = ledger.TimeZone },
            new ShardPorts([new StoredAcceptor(key, ports.Votes)], ports.Index, ports.Signer, ports.Entropy, ports.Time)
            {
                Cache = ports.Cache,
                Memory = ports.Memory,
                CopiedSignature = height => _signed.GetValueOrDefault(height)?.Signatures[0].Signature.ToArray(),
            },
            options, log);
    }

    /// <summary>Answers reads from the copy.</summary>
    public Shard Shard { get; }

    public CopyRole Copy => CopyRole.Of(Shard);

    /// <summary>The time since it has taken a page of blocks, even an empty one, or seen an unchanged head, or since its start.</summary>
    public TimeSpan Silence => _ports.Time.GetElapsedTime(AnsweredAt);

    /// <summary>A sentence on how far a long catch-up is; null for none.</summary>
    public string? Progress => _catchUp?.Line;

    private long AnsweredAt => Math.Max(_sleepsOn?.AnsweredAt ?? long.MinValue, Volatile.Read(ref _answeredAt));

    private ShardKey Key => Shard.Key;

    private ShardChain Chain => Shard.Chain;

    /// <summary>Applies the written blocks that the state lacks: at a start, and after a write with an unknown outcome.</summary>
    public async ValueTask LoadAsync()
    {
        if (!_isLoaded)
        {
            _signed = (await _ports.Notes.ReadCheckpointsAsync(Key)).Select(SignedNote.Parse)
                .ToDictionary(note => Checkpoint.Parse(note.Text).Height);
            await Chain.LoadAsync(CancellationToken.None);
            _isLoaded = true;
        }

        // The next run replaces the kept checkpoints, so the blocks of an interrupted one must be durable first.
        await FlushAsync();
        await Chain.CatchUpAsync(CancellationToken.None);
        Chain.CheckIndexIsNotAhead();

        // Only the index finds a repeated id, and the votes were written before it had checked them.
        await Chain.Index.DrainAsync();
    }

    /// <summary>Replaces a copy that was dropped. The next <see cref="LoadAsync"/> reads it from the disk.</summary>
    public void Reopen()
    {
        _isLoaded = false;
        Shard.Replace();
    }

    /// <summary>Makes all blocks of the copy durable.</summary>
    /// <exception cref="StoreException">The disk fails.</exception>
    public ValueTask FlushAsync() => (_ports.Votes as BufferedVotes)?.FlushAsync() ?? default;

    /// <summary>Waits until a promotion would keep all blocks of the copy: they are durable, and the index has taken them.</summary>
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

    /// <summary>Copies a source's blocks until it is stopped, which happens only between two blocks, or until it throws.</summary>
    /// <param name="watch">The watch over its heads.</param>
    /// <param name="shards">All shards of the ledger.</param>
    /// <param name="answered">Called after each turn.</param>
    /// <param name="stop">Ends it with an <see cref="OperationCanceledException"/>.</param>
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

    /// <summary>Copies a source's blocks until it has no more, or the copy has a height. It waits for none.</summary>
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

    /// <summary>True if the copy has the block of a listed head. Without a hash, any block of that height counts.</summary>
    public async ValueTask<bool> HasAsync(ListedHead head) => head.Height <= Chain.State.Height
        && (head.Hash is null || (await Chain.Index.BlockAsync(Key, head.Height, CancellationToken.None))?.Hash == head.Hash);

    /// <summary>Ends an idle copy, and frees its files and its cached blocks.</summary>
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

    /// <summary>Copies the blocks of one turn. It fetches the next batch while it executes one.</summary>
    private async Task<(bool IsEmpty, bool IsFull)> CopySomeAsync(
        IBlockSource source, SourceWatch watch, TimeSpan wait, IReadOnlyList<Shard> shards, CancellationToken stop)
    {
        using var turn = _turn = await watch.TakeTurnAsync(stop);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var start = Chain.State.Height;
        var fetching = FetchBatchAsync(source, start + 1, turn is null ? wait : TimeSpan.Zero, end.Token);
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
            // No request may outlive the turn.
            end.Cancel();
            await ((Task)fetching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Fetches a batch: a page of large blocks, or as many pages of small ones as have that size. They share flushes.</summary>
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
            // A source that fails often must still bring the copy forward. The next batch asks again, and reports a lasting failure.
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
        _sleepsOn = watch;
        try
        {
            await watch.UntilGrownAsync(Key, Chain.State.Height, stop);
        }
        finally
        {
            Volatile.Write(ref _answeredAt, AnsweredAt);
            _sleepsOn = null;
        }
    }

    /// <summary>Takes the leading blocks that one key signs, and returns how many they are.</summary>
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

            await AwaitNamedAsync(source, draft.Block, block.Checkpoint, shards, stop);
            if (draft.Stage != Chain.State.Stage)
            {
                await UntilAsync(_trust.Directory, list => draft.Stage.IsCoveredBy(list.DeletionOf(Key.Ledger)), stop);
            }

            stop.ThrowIfCancellationRequested();
            await WriteAsync(draft, block.Bytes, next: i + 1 < run.Count ? run[i + 1].Block : null);
            if ((i + 1) % TrailingIndex.BatchBlocks == 0)
            {
                // The votes are written while the index appends the same blocks, and the next ones are executed.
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

    // The index is not flushed, and a read replica cannot sign again. So the checkpoints are durable before their blocks are.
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

    /// <summary>Waits until the other shards have all that a block depends on. So the copy is a consistent cut at every moment.</summary>
    /// <exception cref="DiscrepancyException">They have other entries than the block names.</exception>
    private async ValueTask AwaitNamedAsync(
        IBlockSource source, Block block, string checkpoint, IReadOnlyList<Shard> shards, CancellationToken stop)
    {
        foreach (var (_, shard, needed, named) in Dependency.Of(block, Chain.State))
        {
            await UntilAsync(shards[shard], state => ChainProgress.Of(state).Covers(needed), stop);
            if (named is var (position, leaf) && await CopyRole.Of(shards[shard]).LeafAsync(position) != leaf)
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
            // The other shard may need the turn.
            _turn?.Dispose();
            await other.Chain.GrowthAsync(size, Timeout.InfiniteTimeSpan, _ports.Time, stop);
        }
    }

    // The last block of a run is never buffered. So a copy that shows the source's newest block has it on disk, with all before it.
    private async ValueTask WriteAsync(BlockDraft draft, ReadOnlyMemory<byte> bytes, SignedBlock? next)
    {
        if (draft.StoreFormat > _format)
        {
            await RaiseFormatAsync(draft);
        }

        // Erases first, and then writes the block that records the erasure. After a crash, only unwritten blocks are fetched again.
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

    private async ValueTask RaiseFormatAsync(BlockDraft draft)
    {
        try
        {
            await _gate.CheckLimitAsync(draft.StoreFormat, CancellationToken.None);
        }
        catch (UpgradeIncompleteException e)
        {
            // The copy stays at the block before, and serves reads.
            throw new StoreException($"Block {draft.Height} has {draft.DescribeFormat()}. {e.Message}", e);
        }

        await _gate.RaiseAsync(new StoreFeature(draft.StoreFormat, draft.DescribeFormat()), CancellationToken.None);
        _format = draft.StoreFormat;
    }

    private static IEnumerable<Entry> OtherThanPostings(Block block) =>
        Enumerable.Range(0, block.Entries.Count).Where(i => !block.OnlyPosts(i)).Select(i => block.Entries[i]);

    // An unreadable answer proves nothing against the source: a proxy may have sent it, or a newer version.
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
