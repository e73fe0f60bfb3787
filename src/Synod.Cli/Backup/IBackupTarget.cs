using Synod.Engine.Repair;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>The place in which a run stores chains.</summary>
internal interface IBackupTarget
{
    /// <summary>The end of a shard's finished copy, if it is known without opening the copy.</summary>
    (ulong Height, ulong TreeSize, Hash256 Hash)? FindEnd(ShardKey shard);

    /// <summary>How many entries a shard's copy has. It does not open the copy.</summary>
    ulong FindTreeSize(ShardKey shard);

    /// <summary>Runs work in which several threads find ends, and open the copies of different ledgers.</summary>
    Task<T> CopyTogetherAsync<T>(Func<Task<T>> copy);

    /// <summary>Opens a shard's copy, to go on at its end.</summary>
    /// <exception cref="CliException">It is damaged, or cannot be reached.</exception>
    ShardCopy Open(ShardKey shard, ProgressBar progress);

    /// <summary>Removes the copy of a shard, if there is one. The copy of the list of ledgers must have its tombstone.</summary>
    void Drop(ShardKey shard);
}

/// <summary>A shard's copy in a backup.</summary>
internal abstract class ShardCopy(ShardKey key) : ChainCopy(key)
{
    /// <summary>True if a block is kept that may be the next one.</summary>
    public abstract bool HasBlockInDoubt { get; }

    /// <summary>The shard's step in the deletion of its ledger.</summary>
    public ShardStage Stage => State.Stage;

    /// <summary>In the list of ledgers, a deletion by the chosen blocks. A tombstone that is in doubt must destroy nothing.</summary>
    public LedgerDeletion DeletionOf(LedgerName ledger) => State.DeletionOf(ledger);

    /// <summary>
    /// Applies the recorded erasures, and saves the state for the next backup. All entries that the blocks name must be in the backup.
    /// </summary>
    public abstract void Finish();
}
