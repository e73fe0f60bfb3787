using Synod.Hosting;
using Synod.Runtime;

namespace Synod.Cli;

/// <summary>A shard's files in a backup: its chain, and its state after the last block. Blocks of earlier backups are not read.</summary>
internal sealed class ShardBackup : ShardCopy, IDisposable
{
    private readonly BackupFolder _folder;
    private readonly BlockFile _file;
    private readonly ProgressBar _progress;
    private readonly ulong _keptHeight;
    private readonly bool _isNew;

    // Where the last block is in the file.
    private long _headPosition;

    // Where the bytes begin that an unfinished backup left. Their flush may have failed, so they are written again.
    private long? _leftFrom;

    /// <summary>Opens a shard's files in the backup. Problems are reported by <see cref="ChainCopy.Fault"/>.</summary>
    /// <exception cref="CliException">A file of that name does not belong to a backup.</exception>
    public ShardBackup(BackupFolder folder, ShardKey key, ProgressBar progress)
        : base(key)
    {
        _folder = folder;
        _progress = progress;
        _file = BlockFile.Open(folder.BlocksOf(key), FileAccess.ReadWrite);
        if (StoredState.Read(folder.StateOf(key)) is { } kept && _file.ReadAt(kept.Offset) is { } head
            && BlockCodec.FindHeader(head.Span)?.Hash() == kept.State.HeadHash)
        {
            Resume(kept.State, head);
            _headPosition = kept.Offset;
            _keptHeight = kept.State.Height;
        }
        else
        {
            _file.Rewind();
        }

        var savedEnd = _keptHeight > 0 ? _file.Offset : 0;

        // Executes the blocks after the saved state, left by an interrupted backup or by a version that saved no state.
        for (var place = _file.Offset; _file.ReadNext() is { } block && TryExecute(new(block, IsInDoubt: false)); place = _file.Offset)
        {
            _headPosition = place;
        }

        _isNew = State.Height == 0;
        _leftFrom = _file.Offset > savedEnd ? savedEnd : null;
        progress.Expect(-(double)State.Height);
    }

    public override bool HasBlockInDoubt => File.Exists(_folder.InDoubtOf(Key));

    public override async Task CopyAsync(ChosenChain chain, ChainProgress? until = null)
    {
        if (_leftFrom is { } from)
        {
            _file.WriteAgain(from);
            _leftFrom = null;
        }

        await base.CopyAsync(chain, until);
        _file.Flush();
        WriteInDoubt();
    }

    public override void Finish()
    {
        if (_isNew && Key == ShardKey.Directory && State.Height > 0 && FindCopyOrigin() is { } origin)
        {
            DurableFile.WriteAllText(_folder.CopyOrigin, origin + "\n");
        }

        if (State.Height > _keptHeight)
        {
            _file.Dispose();
            var place = Erasures.IsEmpty ? null : FolderErasure.Run(_folder, Key, Erasures);
            _folder.Replace(_folder.StateOf(Key), new StoredState(State, place ?? _headPosition).Write);
        }
    }

    public void Dispose() => _file.Dispose();

    protected override void Append(ReadOnlyMemory<byte> block)
    {
        foreach (var step in Key == ShardKey.Directory ? BlockCodec.Decode(block).Entries.OfType<LedgerStateChanged>() : [])
        {
            RequireOriginal(new ShardKey(step.Name, 0));
        }

        _headPosition = _file.Offset;
        _file.Append(block);
        _progress.Advance();
    }

    // The saved state may be the cause. Without it, the next backup executes all blocks again.
    protected override void OnRefused() => File.Delete(_folder.StateOf(Key));

    // A restored copy continues the original's chains. Its deletions must not reach the original's backup.
    private void RequireOriginal(ShardKey shard)
    {
        if (File.Exists(_folder.BlocksOf(shard)) && FindCopyOrigin() is { } origin
            && !(File.Exists(_folder.CopyOrigin) && SharedFile.ReadAllText(_folder.CopyOrigin).Trim() == origin))
        {
            throw new CliException(
                ExitCode.Refused,
                $"This store is a restored copy, and has deleted '{shard.Ledger}'. '{_folder.Root}' may be the backup of its original: "
                + "use a new folder.");
        }
    }

    // In the list of ledgers, the prefix of the store's origin; null unless the store is a restored copy.
    private string? FindCopyOrigin()
    {
        var prefix = ChainOrigin.Of(State.Signers, []).Prefix;
        return $"{prefix}/{Key}" == State.Signers[0].Origin ? null : prefix;
    }

    private void WriteInDoubt()
    {
        if (InDoubt is var (block, _))
        {
            _folder.Replace(_folder.InDoubtOf(Key), path =>
            {
                using var file = BlockFile.Open(path, FileAccess.ReadWrite);
                file.Append(block);
                file.Flush();
            });
        }
        else if (_folder.FindInDoubt(Key, State.Height) is null)
        {
            File.Delete(_folder.InDoubtOf(Key));
        }
    }
}
