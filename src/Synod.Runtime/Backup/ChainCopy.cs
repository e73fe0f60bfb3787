namespace Synod.Runtime;

/// <summary>
/// A growing copy of a shard's chain; a subclass stores its blocks. Each block is executed when it is copied: every rule that needs no
/// history is applied again, and tree root and state digest must come out as in its header.
/// </summary>
internal abstract class ChainCopy(ShardKey key)
{
    private readonly Dictionary<int, ChainProgress> _needs = [];

    // The last chosen block; empty before block 1.
    private ReadOnlyMemory<byte> _head;

    /// <summary>The shard.</summary>
    public ShardKey Key => key;

    /// <summary>The public key that signs the chain at the copy's end; empty for an empty copy.</summary>
    public ReadOnlyMemory<byte> SignerKey => State.SignerKey;

    /// <summary>How many blocks were copied.</summary>
    public long Copied { get; private set; }

    /// <summary>The first fault, after which nothing more may be copied; null if there is none.</summary>
    public AuditFault? Fault { get; private set; }

    /// <inheritdoc cref="ChosenChain.IsPurged"/>
    public bool IsPurged { get; private set; }

    /// <summary>How far the copy is, without a block in doubt.</summary>
    public ChainProgress Chosen => ChainProgress.Of(State);

    /// <summary>How many entries there are, with those of a block in doubt.</summary>
    public ulong TreeSize => InDoubt?.Block.Header.TreeSize ?? State.TreeSize;

    /// <summary>How far each other shard, by number, must be for the blocks that were executed here.</summary>
    public IReadOnlyDictionary<int, ChainProgress> Needs => _needs;

    /// <summary>The ledgers that the shard lists: only the directory's does.</summary>
    public IReadOnlyList<LedgerCreated> Ledgers => [.. State.Ledgers.Values, .. InDoubt?.Block.Entries.OfType<LedgerCreated>() ?? []];

    /// <summary>The state after the last chosen block.</summary>
    public ShardState State { get; private set; } = new(key);

    /// <summary>The newest set of acceptors that the chain names, unless its last block does; the default for none.</summary>
    public AcceptorSetId NamedBeforeHead =>
        State.AcceptorChange is { } change && BlockCodec.FindChangeOfAcceptors(_head) is null ? change.Entry.Set : default;

    /// <summary>A next block that may have been chosen. It was executed, but is not part of the state.</summary>
    protected (ReadOnlyMemory<byte> Bytes, Block Block)? InDoubt { get; private set; }

    /// <summary>The erasures in the blocks that were executed here.</summary>
    protected RecordedErasures Erasures { get; } = new();

    /// <summary>Copies the next blocks: to the end of the chain, or until the copy is as far as given.</summary>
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

    /// <summary>Goes on from the saved state of a consistent copy, and its last block.</summary>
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
