using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Repair;

/// <summary>The result of <c>synod mend</c>.</summary>
/// <param name="Blocks">How many blocks were read.</param>
/// <param name="Mended">How many records were rewritten.</param>
internal sealed record RepairReport(long Blocks, long Mended)
{
    /// <summary>
    /// How many damaged auxiliary tables were recreated. They hold the sleeping ledgers' wake-up times and newest blocks, and the progress
    /// of background tasks.
    /// </summary>
    public int RecreatedTables { get; init; }
}

/// <summary>A ledger's newest block when it last fell asleep.</summary>
/// <param name="IsCurrent">
/// True if the ledger's stored wake-up requests (alarms) show that it has not woken since, so that no later block was proposed.
/// </param>
internal sealed record StoredHead(ulong Height, Hash256 Hash, bool IsCurrent);

/// <summary>
/// Implements <c>synod mend</c>: rewrites damaged records from a backup or a read replica when the other acceptors cannot repair them
/// (docs/operate/repair.md). The source need not be trusted, because each block is checked against a hash from the index, a later block, a
/// checkpoint or a sleeping ledger's stored head.
/// </summary>
/// <remarks>
/// Each shard's whole chain is replayed. This checks a fetched block's entries against its header, and finds the erasures that the source
/// has missed. A chain is never shortened: a damaged record that may have held a block is either replaced by that block or left as it is.
/// </remarks>
/// <param name="acceptors">The votes of each acceptor; null for one that is lost.</param>
/// <param name="index">The index; null if it cannot be read.</param>
/// <param name="copyOf">
/// Returns a block from the backup or read replica, by shard and height; null if the source lacks it. A shard's heights are requested in
/// ascending order.
/// </param>
/// <param name="entropy">Randomness for the proposer ids in the ballots of the new records.</param>
/// <param name="cancellationToken">Cancels at any point.</param>
internal sealed class RepairFromCopy(
    IReadOnlyList<ISlotStore?> acceptors, IShardIndex? index, Func<ShardKey, ulong, Task<ReadOnlyMemory<byte>?>> copyOf,
    IEntropy entropy, CancellationToken cancellationToken)
{
    private const string NoHash = "Its record is damaged or lost, and no later block, checkpoint, stored head or index names its hash. "
        + "If the ledger still answers, try again after its next block.";

    private const string NoProof = "Its record is damaged. The ledger seems to have slept since the block before, and no copy has this "
        + "one, but a lost alarm would look the same. If the ledger has had no later write, repeat with --ledger and --nothing-lost.";

    private readonly List<string> _faults = [];

    /// <summary>
    /// The store's table of signed checkpoints, and the prefix of the log names (origins) that its checkpoints must have; null if the store
    /// has no such table.
    /// </summary>
    public (ICheckpointLog Log, string Origin)? Checkpoints { get; init; }

    /// <summary>
    /// Reads the newest block's height and hash that a ledger stored when it last fell asleep. The function returns null if there is no
    /// such record.
    /// </summary>
    public Func<LedgerName, Task<StoredHead?>> FindHeadAsync { get; init; } = _ => Task.FromResult<StoredHead?>(null);

    /// <summary>
    /// True if the operator declares that a ledger that seems to sleep has no block after the one that it recorded when it fell asleep.
    /// </summary>
    public bool IsNothingLost { get; init; }

    /// <summary>An error message for each shard that could not be repaired.</summary>
    public IReadOnlyList<string> Faults => _faults;

    public RepairReport Report { get; private set; } = new(0, 0);

    /// <summary>Repairs the ledger list, and then the shards of the given ledger, or of all ledgers if none is given.</summary>
    /// <exception cref="LedgerNotFoundException">The ledger list does not have that ledger.</exception>
    public async Task RunAsync(LedgerName? only = null)
    {
        var ledgerList = await MendAsync(ShardKey.Directory);
        if (only is { } name && name != LedgerName.Directory && _faults.Count == 0 && !ledgerList.Ledgers.ContainsKey(name))
        {
            throw new LedgerNotFoundException(name.Value);
        }

        foreach (var ledger in ledgerList.Ledgers.Values.Where(ledger => only is null || ledger.Name == only))
        {
            var deletion = ledgerList.DeletionOf(ledger.Name);
            for (var number = 0; number < ledger.Shards; number++)
            {
                await (deletion.IsDeleted ? MendStubsAsync(deletion.Ends[number].Header) : MendAsync(new ShardKey(ledger.Name, number)));
            }
        }
    }

    private static bool HasHash(ReadOnlyMemory<byte> block, Hash256 hash) => BlockCodec.TryReadHash(block, out var found) && found == hash;

    private static Vote? FindVote(AcceptorRecord[] records, Hash256? hash) => records.Select(record => record.State?.Vote)
        .Where(vote => vote is not null && hash is { } wanted && HasHash(vote.Value, wanted)).MaxBy(vote => vote!.Ballot);

    private static bool HasDamage(AcceptorRecord[] records) => Array.Exists(records, record => record.IsDamaged);

    private async Task<ShardState> MendAsync(ShardKey shard)
    {
        var state = new ShardState(shard);
        try
        {
            await MendAsync(state, await FindCheckpointAsync(shard));
        }
        catch (Exception e) when (e is FormatException or BlockRefusedException)
        {
            // Repair nothing in this shard. Its later blocks were not replayed and may record erasures, so a rewritten block could bring
            // erased metadata back.
            _faults.Add($"{shard}, block {state.Height + 1}: {e.Message}");
        }

        return state;
    }

    private async Task MendAsync(ShardState state, Checkpoint? signed)
    {
        var shard = state.Key;
        var erased = new RecordedErasures();
        var mends = new List<(Slot Slot, ReadOnlyMemory<byte> Block, AcceptorRecord[] Records)>();
        var reader = new RecordReader([.. acceptors.OfType<ISlotStore>()], shard, cancellationToken);
        var records = await reader.NextAsync();
        var slot = new Slot(1);
        for (var isProven = true; ; slot = slot.Next)
        {
            var above = await reader.NextAsync();
            var isDecided = slot.Number <= signed?.Height || Array.Exists(above, record => record.IsDamaged || record.State is not null);
            var hash = await FindNamedHashAsync(shard, slot, above);
            if ((isDecided || hash is not null) && FindVote(records, hash) is null)
            {
                // A running leader may have filled the slot since it was read.
                records = await ReadAsync(shard, slot);
            }

            var head = hash is null && HasDamage(records) ? await FindHeadAsync(shard.Ledger) : null;
            hash ??= FindNewestHash(slot, records, signed, head);

            // If this block's hash is unknown, go on only if a later block is known to exist. That block will prove this one, since each
            // block has its predecessor's hash. Otherwise the chain ends here.
            if (hash is null && !(slot.Number < signed?.Height || HasDamage(above)))
            {
                // Decide whether a damaged record here held only a promise, and no block. The stored wake-up requests (alarms) may show
                // that the ledger has slept since its last block, but an alarm can be lost unnoticed. So also require that no acceptor,
                // backup or replica has a block here.
                var hasNoVote = Array.TrueForAll(records, record => record.State?.Vote is null);
                var isPromise = !isDecided && hasNoVote && head == new StoredHead(state.Height, state.HeadHash, IsCurrent: true)
                    && await copyOf(shard, slot.Number) is null;
                var isLost = isDecided && hasNoVote;
                if (!(isPromise && IsNothingLost) && (HasDamage(records) || isLost || !isProven))
                {
                    throw new FormatException(isPromise ? NoProof : NoHash);
                }

                break;
            }

            isProven = hash is not null;
            var bytes = FindVote(records, hash)?.Value ?? await CopyAsync(shard, slot, hash);
            var decoded = BlockCodec.Decode(bytes);
            state.Commit(state.Replay(decoded));
            erased.Add(decoded);
            var isKept = FindVote(records, state.HeadHash) is not null;
            if (Array.FindAll(records, record => record.IsDamaged || !isKept) is { Length: > 0 } faulty)
            {
                mends.Add((slot, bytes, faulty));
            }

            records = above;
            Report = Report with { Blocks = Report.Blocks + 1 };
        }

        foreach (var mend in mends)
        {
            await WriteAsync(shard, mend.Slot, erased.ApplyTo(mend.Block), mend.Records);
        }

        await WriteAsync(shard, slot, block: null, Array.FindAll(records, record => record.IsDamaged));
    }

    // Overwrites a deleted ledger's damaged records with stubs, the fixed values that replace its votes. The backup or replica may still
    // have the ledger's blocks, but they must not be restored.
    private async Task MendStubsAsync(BlockHeader last)
    {
        for (var slot = new Slot(1); slot.Number <= last.Height; slot = slot.Next)
        {
            foreach (var record in (await ReadAsync(last.Shard, slot)).Where(record => record.IsDamaged))
            {
                await new StoredAcceptor(last.Shard, record.Votes).HandleAsync(SlotStub.For(slot), cancellationToken);
                Report = Report with { Mended = Report.Mended + 1 };
            }
        }
    }

    private async Task<Checkpoint?> FindCheckpointAsync(ShardKey shard)
    {
        if (Checkpoints is not var (log, origin) || await log.FindAsync(shard, cancellationToken) is not { } stored)
        {
            return null;
        }

        // Ignore a checkpoint with another origin (log name). It is left from before a restore, and describes another history.
        var checkpoint = SignedCheckpoint.Read(stored.Note);
        return checkpoint?.Origin == new ShardOrigin(origin, shard).ToString() ? checkpoint : null;
    }

    /// <summary>Returns the hash of a slot's block according to the index or to the next block's header; null if neither has it.</summary>
    private async Task<Hash256?> FindNamedHashAsync(ShardKey shard, Slot slot, AcceptorRecord[] above)
    {
        if (index is not null && await index.BlockAsync(shard, slot.Number, cancellationToken) is { } row)
        {
            return row.Hash;
        }

        // Fall back to the next block's header, because the index of a running server lacks the newest blocks.
        var next = above.Select(record => record.State?.Vote).OfType<Vote>().FirstOrDefault();
        return next is null ? null : BlockCodec.FindHeader(next.Value.Span)?.Previous;
    }

    /// <summary>
    /// Returns the hash of a block that has no readable successor. The hash comes from a majority's votes, a checkpoint, or the head that
    /// the ledger stored when it fell asleep. Returns null if none of them shows that a block was chosen in the slot.
    /// </summary>
    private Hash256? FindNewestHash(Slot slot, AcceptorRecord[] records, Checkpoint? signed, StoredHead? head)
    {
        var states = records.Select(record => record.State).Concat(acceptors.Where(votes => votes is null).Select(_ => default(SlotState)));
        if (Quorum.FindChosen([.. states]) is { } chosen)
        {
            return BlockCodec.FindHeader(chosen.Value.Span)?.Hash();
        }

        if (signed?.Height == slot.Number)
        {
            return signed.BlockHash;
        }

        return head?.Height == slot.Number ? head.Hash : null;
    }

    private async Task<ReadOnlyMemory<byte>> CopyAsync(ShardKey shard, Slot slot, Hash256? hash)
    {
        var copy = await copyOf(shard, slot.Number) ?? throw new FormatException("No acceptor has it, and neither has the copy.");
        return hash is not { } wanted || HasHash(copy, wanted)
            ? copy
            : throw new FormatException($"No acceptor has it, and the copy has another block than that with the hash {hash}.");
    }

    private Task<AcceptorRecord[]> ReadAsync(ShardKey shard, Slot slot) =>
        Task.WhenAll(acceptors.OfType<ISlotStore>().Select(votes => AcceptorRecord.ReadAsync(votes, shard, slot, cancellationToken)));

    /// <summary>
    /// Overwrites the given records with a vote for <paramref name="block"/>, or with only a promise if the block is null.
    /// </summary>
    private async Task WriteAsync(ShardKey shard, Slot slot, ReadOnlyMemory<byte>? block, AcceptorRecord[] records)
    {
        // A damaged record's promise is unknown. Promising a round above all ordinary ones rejects every delayed request that the lost
        // promise would have rejected.
        var ballot = new Ballot(Ballot.AboveAllRounds, ProposerIds.Draw(entropy));
        foreach (var record in records)
        {
            // The write is conditional. If it fails, a running server has rewritten the record meanwhile, and it is left alone.
            var state = new SlotState(ballot, block is { } value ? new Vote(ballot, value) : null);
            if ((await record.Votes.WriteAsync(shard, slot, state, record.Version, cancellationToken)).Written)
            {
                Report = Report with { Mended = Report.Mended + 1 };
            }
        }
    }
}
