using Synod.Client;

namespace Synod.Cli;

/// <summary>
/// The blocks of all shards that are not in a mirror yet, by block time. It reads blocks and not events: one request has up to 8,192
/// transactions, and the service need not write them as JSON.
/// </summary>
internal sealed class LedgerFeed
{
    // Blocks in flight, over all shards. A block has up to 900 KB.
    private const int Ahead = 32;

    private readonly ShardFeed[] _shards;
    private readonly Func<Task<LedgerDetails>> _readLedger;

    /// <summary>A feed that begins after the mirror's last blocks, and ends with the ledger's heads.</summary>
    /// <exception cref="CliException">The ledger has lost blocks of the mirror in a recovery.</exception>
    public LedgerFeed(SynodClient client, LedgerDetails ledger, IReadOnlyList<MirroredShard> mirrored, CancellationToken cancellationToken)
    {
        var reader = new ChainReader(client, cancellationToken, Math.Clamp(Ahead / ledger.Shards, 1, ChainReader.UsuallyAhead));
        _shards = [.. mirrored.Select(shard => new ShardFeed(reader, new(ledger.Name, shard.Number), shard))];
        _readLedger = () => client.ReadLedgerAsync(ledger.Name, cancellationToken);
        CheckForLoss(ledger);
        foreach (var head in ledger.Heads)
        {
            _shards[head.Shard].ReadTo(head.Height);
        }
    }

    /// <summary>The mirror's progress once all batches that were read are written.</summary>
    public IReadOnlyList<MirroredShard> Mirrored => [.. _shards.Select(shard => shard.Mirrored)];

    /// <summary>The next blocks; none at the end.</summary>
    public async Task<MirrorBatch> ReadAsync()
    {
        var batch = new MirrorBatch();
        while (!batch.IsFull)
        {
            await ReadShardsAsync();
            if (_shards.Where(IsReady).MinBy(shard => shard.Next!.Header.Timestamp) is not { } next)
            {
                break;
            }

            next.MoveInto(batch);
        }

        return batch;
    }

    private void CheckForLoss(LedgerDetails ledger)
    {
        // Without a timeline, a shorter chain may be that of a read replica that is behind.
        if (ledger.Timelines is not null)
        {
            MirroredShard.CheckAreOf(Mirrored, ledger);
        }
    }

    private async Task ReadShardsAsync()
    {
        try
        {
            await Task.WhenAll(_shards.Select(shard => shard.ReadAsync()));
        }
        catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.BlockNotFound)
        {
            // The ledger had the block before. If a setback has also taken blocks of the mirror, this reports the setback.
            CheckForLoss(await _readLedger());
            throw;
        }
    }

    // A transaction across shards comes after the entries of other shards that it depends on, and so after its accounts were opened there.
    // Block times do not ensure that: the clocks of shards differ.
    private bool IsReady(ShardFeed shard) =>
        shard.Next is not null && shard.Votes.All(vote => _shards[vote.Shard].Mirrored.Entries > vote.Prepared.Position);
}

/// <summary>The blocks of a shard that are not in a mirror yet, in order.</summary>
/// <param name="reader">Reads them.</param>
/// <param name="mirrored">The shard's progress in the mirror.</param>
internal sealed class ShardFeed(ChainReader reader, ShardKey shard, MirroredShard mirrored)
{
    private IAsyncEnumerator<byte[]>? _blocks;

    /// <summary>The mirror's state once all batches are written.</summary>
    public MirroredShard Mirrored { get; private set; } = mirrored;

    /// <summary>The next block; null if it was not read, or there is none.</summary>
    public Block? Next { get; private set; }

    /// <summary>For each other shard, the newest entry that transactions of the next block depend on.</summary>
    public IReadOnlyList<LegVote> Votes { get; private set; } = [];

    /// <summary>Sets the last block of the feed.</summary>
    public void ReadTo(ulong height)
    {
        if (height > Mirrored.Height)
        {
            _blocks = reader.BlocksAsync(shard, Mirrored.Height + 1, height).GetAsyncEnumerator();
        }
    }

    /// <summary>Reads the next block, unless it was read.</summary>
    public async Task ReadAsync()
    {
        if (Next is not null || _blocks is null)
        {
            return;
        }

        if (await _blocks.MoveNextAsync())
        {
            Next = Decode(_blocks.Current, shard, Mirrored.Height + 1);
            Votes = VotesOf(Next);
        }
        else
        {
            await _blocks.DisposeAsync();
            _blocks = null;
        }
    }

    /// <summary>Moves the next block into a batch.</summary>
    public void MoveInto(MirrorBatch batch)
    {
        Mirrored = batch.Add(Mirrored, Next!);
        Next = null;
    }

    /// <summary>Reads a block's bytes.</summary>
    /// <exception cref="SynodProtocolException">This version cannot read the bytes.</exception>
    public static Block Decode(byte[] block, ShardKey shard, ulong height)
    {
        try
        {
            return BlockCodec.Decode(block);
        }
        catch (FormatException exception)
        {
            throw new SynodProtocolException(
                $"Block {height} of shard {shard} cannot be read, and may need a newer version of synod: {exception.Message}", exception);
        }
    }

    private static LegVote[] VotesOf(Block block) =>
    [
        .. Enumerable.Range(0, block.Entries.Count)
            .Where(i => !block.OnlyPosts(i))
            .SelectMany(i => (block.Entries[i] as TransactionEntry)?.Agreement?.Votes.AsEnumerable() ?? [])
            .GroupBy(vote => vote.Shard)
            .Select(votes => votes.MaxBy(vote => vote.Prepared.Position)),
    ];
}
