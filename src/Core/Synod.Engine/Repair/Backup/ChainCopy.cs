namespace Synod.Engine.Repair;

/// <summary>
/// Copies a shard's chain block by block, as for a backup; a subclass stores the blocks. Each block is verified by executing it again. All
/// rules that need no look-up in earlier blocks are checked, and the resulting tree root and state digest must match the block's header.
/// </summary>
internal abstract class ChainCopy(ShardKey key)
{
    private readonly Dictionary<int, ChainProgress> _needs = [];

    // The last chosen block; empty before block 1.
    private ReadOnlyMemory<byte> _head;

    /// <summary>The shard.</summary>
    public ShardKey Key => key;

    /// <summary>The public signing key that is in force after the last copied block; empty if no block was copied.</summary>
    public ReadOnlyMemory<byte> SignerKey => State.SignerKey;

    /// <summary>How many blocks were copied.</summary>
    public long Copied { get; private set; }

    /// <summary>The first fault, after which nothing more may be copied; null if there is none.</summary>
    public AuditFault? Fault { get; private set; }

    /// <inheritdoc cref="ChosenChain.IsPurged"/>
    public bool IsPurged { get; private set; }

    /// <summary>
    /// How far the copy has come, counting only blocks that are known to be chosen. A last block that may not be chosen
    /// (<see cref="InDoubt"/>) is excluded.
    /// </summary>
    public ChainProgress Chosen => ChainProgress.Of(State);

    /// <summary>
    /// The number of entries in the copy, including those of a last block that may not be chosen (<see cref="InDoubt"/>).
    /// </summary>
    public ulong TreeSize => InDoubt?.Block.Header.TreeSize ?? State.TreeSize;

    /// <summary>
    /// How far each other shard must be copied, by shard number, because the blocks executed here depend on entries of that shard.
    /// </summary>
    public IReadOnlyDictionary<int, ChainProgress> Needs => _needs;

    /// <summary>The ledgers that this shard lists. It is empty unless the shard is the ledger list.</summary>
    public IReadOnlyList<LedgerCreated> Ledgers => [.. State.Ledgers.Values, .. InDoubt?.Block.Entries.OfType<LedgerCreated>() ?? []];

    /// <summary>The state after the last chosen block.</summary>
    public ShardState State { get; private set; } = new(key);

    /// <summary>
    /// The set of acceptors that the chain last switched to. It is the default value if the chain never switched, or if the switch is in
    /// its very last block.
    /// </summary>
    public AcceptorSetId NamedBeforeHead =>
        State.AcceptorChange is { } change && BlockCodec.FindChangeOfAcceptors(_head) is null ? change.Entry.Set : default;

    /// <summary>
    /// The block after the last chosen one, if the readable votes do not show whether it was chosen; otherwise null. It was verified, but
    /// is not applied to <see cref="State"/>.
    /// </summary>
    protected (ReadOnlyMemory<byte> Bytes, Block Block)? InDoubt { get; private set; }

    /// <summary>The erasures of metadata that are recorded in the blocks executed here.</summary>
    protected RecordedErasures Erasures { get; } = new();

    /// <summary>Copies further blocks, up to the end of the chain or until the copy has reached <paramref name="until"/>.</summary>
    public virtual async Task CopyAsync(ChosenChain chain, ChainProgress? until = null)
    {
        // The copy's last block is read from the store again: if it differs, the store has another chain.
        var isSameChain = _head.IsEmpty;
        InDoubt = null;
        await foreach (var found in chain.ReadAsync(Math.Max(State.Height, 1), isSameChain ? null : State.HeadHash))
        {
            if (!isSameChain)
            {
                isSameChain = BlockErasure.IsCopyOf(found.Bytes, _head);
                if (!isSameChain)
                {
                    break;
                }
            }
            else if (!TryCopy(found) || (until is { } enough && Chosen.Covers(enough)))
            {
                break;
            }
        }

        IsPurged |= chain.IsPurged;
        Fault ??= isSameChain || IsPurged ? chain.Fault : new AuditFault(
            State.Height, null,
            "The store does not have this block: the folder has the backup of another store, or the block was changed or lost.");
    }

    /// <summary>Stores the next chosen block.</summary>
    protected abstract void Append(ReadOnlyMemory<byte> block);

    /// <summary>Called when a block cannot be executed.</summary>
    protected virtual void OnRefused()
    {
    }

    /// <summary>Resumes an earlier, consistent copy from its saved state and its last block.</summary>
    protected void Resume(ShardState state, ReadOnlyMemory<byte> head)
    {
        State = state;
        _head = head;
    }

    /// <summary>Executes the next block without storing it; false if it has a fault.</summary>
    protected bool TryExecute(FoundBlock found)
    {
        if (TryReplay(found.Bytes) is not { } draft)
        {
            OnRefused();
            return false;
        }

        Erasures.Add(draft.Block);
        foreach (var dependency in Dependency.Of(draft.Block, State))
        {
            _needs[dependency.Shard] = _needs.GetValueOrDefault(dependency.Shard).Join(dependency.Needed);
        }

        if (found.IsInDoubt)
        {
            InDoubt = (found.Bytes, draft.Block);
        }
        else
        {
            State.Commit(draft);
            _head = found.Bytes;
        }

        return true;
    }

    private bool TryCopy(FoundBlock found)
    {
        var isValid = TryExecute(found);
        if (isValid && !found.IsInDoubt)
        {
            Append(found.Bytes);
            Copied++;
        }

        return isValid;
    }

    private BlockDraft? TryReplay(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return State.Replay(BlockCodec.Decode(bytes));
        }
        catch (FormatException exception)
        {
            Fault = new AuditFault(State.Height + 1, null, exception.Message);
        }
        catch (BlockRefusedException exception)
        {
            Fault = new AuditFault(exception.Height, exception.EntryPosition, exception.Reason);
        }

        return null;
    }
}
