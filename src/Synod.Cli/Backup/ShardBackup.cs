using Synod.Runtime;

namespace Synod.Cli;

/// <summary>
/// A shard's chain in a backup, and its state after the last block. Each block is executed when it is copied: every rule that needs no
/// history is applied again, and tree root and state digest must come out as in its header. Blocks of earlier backups are not read.
/// </summary>
internal sealed class ShardBackup : IDisposable
{
    private readonly BackupFolder _folder;
    private readonly BlockFile _file;
    private readonly RecordedErasures _erased = new();
    private readonly Dictionary<int, ulong> _named = [];
    private readonly ulong _keptHeight;
    private readonly ShardState _state;

    // The last block and where it is in the file; empty before block 1.
    private ReadOnlyMemory<byte> _head;
    private long _headPosition;

    // Where the bytes begin that an unfinished backup left. Their flush may have failed, so they are written again.
    private long? _leftFrom;

    // A next block that may have been chosen. It was executed, but is not part of the state.
    private (ReadOnlyMemory<byte> Bytes, Block Block)? _inDoubt;

    /// <summary>Opens a shard's files in the backup. Problems are reported by <see cref="Fault"/>.</summary>
    /// <exception cref="CliException">A file of that name does not belong to a backup.</exception>
    public ShardBackup(BackupFolder folder, ShardKey key)
    {
        (_folder, Key, _state) = (folder, key, new ShardState(key));
        _file = BlockFile.Open(folder.BlocksOf(key), FileAccess.ReadWrite);
        if (StoredState.Read(folder.StateOf(key)) is { } kept && _file.ReadAt(kept.Offset) is { } head
            && BlockCodec.FindHeader(head.Span)?.Hash() == kept.State.HeadHash)
        {
            (_state, _head, _headPosition, _keptHeight) = (kept.State, head, kept.Offset, kept.State.Height);
        }
        else
        {
            _file.Rewind();
        }

        var savedEnd = _keptHeight > 0 ? _file.Offset : 0;

        // Executes the blocks after the saved state, left by an interrupted backup or by a version that saved no state.
        for (var place = _file.Offset; _file.ReadNext() is { } block && TryExecute(block) is { } draft; place = _file.Offset)
        {
            Commit(draft, block, place);
        }

        _leftFrom = _file.Offset > savedEnd ? savedEnd : null;
    }

    /// <summary>The shard.</summary>
    public ShardKey Key { get; }

    /// <summary>How many blocks were copied.</summary>
    public long Copied { get; private set; }

    /// <summary>The first fault, after which nothing more is copied; null if there is none.</summary>
    public AuditFault? Fault { get; private set; }

    /// <summary>How many entries there are, with those of a block in doubt.</summary>
    public ulong TreeSize => _inDoubt?.Block.Header.TreeSize ?? _state.TreeSize;

    /// <summary>True if a block is kept that may be the next one.</summary>
    public bool HasBlockInDoubt => File.Exists(_folder.InDoubtOf(Key));

    /// <summary>
    /// For each other shard, by number: the last of its entries that the blocks copied since the last finished backup refer to.
    /// </summary>
    public IReadOnlyDictionary<int, ulong> Named => _named;

    /// <summary>The ledgers that the shard lists: only the directory's does.</summary>
    public IReadOnlyList<LedgerCreated> Ledgers =>
        [.. _state.Ledgers.Values, .. _inDoubt?.Block.Entries.OfType<LedgerCreated>() ?? []];

    /// <summary>Copies the next blocks: to the end of the chain, or until a given entry is copied.</summary>
    public async Task CopyAsync(ChosenChain chain, ulong entry = ulong.MaxValue)
    {
        if (_leftFrom is { } from)
        {
            _file.WriteAgain(from);
            _leftFrom = null;
        }

        // The backup's last block is read from the store again: if it differs, the store has another chain.
        var isSameChain = _head.IsEmpty;
        _inDoubt = null;
        await foreach (var found in chain.ReadAsync(Math.Max(_state.Height, 1), isSameChain ? null : _state.HeadHash))
        {
            if (!isSameChain)
            {
                isSameChain = BlockErasure.IsCopyOf(found.Bytes, _head);
                if (!isSameChain)
                {
                    break;
                }
            }
            else if (!TryCopy(found) || TreeSize > entry)
            {
                break;
            }
        }

        Fault ??= isSameChain ? chain.Fault : new AuditFault(
            _state.Height, null,
            "The store does not have this block: the folder has the backup of another store, or the block was changed or lost.");
        _file.Flush();
        WriteInDoubt();
    }

    /// <summary>
    /// Applies the recorded erasures, and saves the state for the next backup. All entries that the blocks name must be in the backup.
    /// </summary>
    public void Finish()
    {
        if (_state.Height > _keptHeight)
        {
            _file.Dispose();
            var place = !_erased.IsEmpty ? FolderErasure.Run(_folder, Key, _erased) : null;
            _folder.Replace(_folder.StateOf(Key), new StoredState(_state, place ?? _headPosition).Write);
        }
    }

    public void Dispose() => _file.Dispose();

    private bool TryCopy(FoundBlock found)
    {
        if (TryExecute(found.Bytes) is not { } draft)
        {
            return false;
        }

        if (found.IsInDoubt)
        {
            _inDoubt = (found.Bytes, draft.Block);
            return true;
        }

        var place = _file.Offset;
        _file.Append(found.Bytes);
        Commit(draft, found.Bytes, place);
        Copied++;
        return true;
    }

    private BlockDraft? TryExecute(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var block = BlockCodec.Decode(bytes);
            var draft = _state.Replay(block);
            Note(block);
            _erased.Add(block);
            return draft;
        }
        catch (FormatException exception)
        {
            Fault = new AuditFault(_state.Height + 1, null, exception.Message);
        }
        catch (BlockRefusedException exception)
        {
            Fault = new AuditFault(exception.Height, exception.EntryPosition, exception.Reason);
        }

        // The saved state may be the cause. Without it, the next backup executes all blocks again.
        File.Delete(_folder.StateOf(Key));
        return null;
    }

    private void Commit(BlockDraft draft, ReadOnlyMemory<byte> block, long place)
    {
        _state.Commit(draft);
        (_head, _headPosition) = (block, place);
    }

    /// <summary>Records a block's references to other shards, and its erasures. Call it before the block is committed.</summary>
    private void Note(Block block)
    {
        for (var i = 0; i < block.Entries.Count; i++)
        {
            // Nearly all entries are plain postings, which need not be decoded.
            if (block.IsPosting(i))
            {
                continue;
            }

            var entry = block.Entries[i];
            foreach (var (shard, position) in NamedEntries.Of(entry, HomeOf))
            {
                _named[shard] = Math.Max(_named.GetValueOrDefault(shard), position);
            }
        }
    }

    private int? HomeOf(HoldEnded ended) =>
        _state.TryGetHold(ended.Additions?.Capture?.Reservation ?? ended.Id, out var hold) ? hold.Home : null;

    private void WriteInDoubt()
    {
        if (_inDoubt is var (block, _))
        {
            _folder.Replace(_folder.InDoubtOf(Key), path =>
            {
                using var file = BlockFile.Open(path, FileAccess.ReadWrite);
                file.Append(block);
                file.Flush();
            });
        }
        else if (_folder.FindInDoubt(Key, _state.Height) is null)
        {
            File.Delete(_folder.InDoubtOf(Key));
        }
    }
}
