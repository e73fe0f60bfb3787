using Synod.Consensus;
using Synod.Hosting;
using Synod.Runtime;

namespace Synod.Cli;

/// <summary>
/// Copies the chains of a store, on which servers may be running, to a folder. Each copy is a prefix of its chain. The shards of a ledger
/// are read until they are a consistent cut.
/// </summary>
internal sealed class BackupRun(AuditedStore store, BackupFolder folder, CancellationToken cancellationToken)
{
    private readonly List<string> _faults = [];
    private int _shards;
    private long _entries;
    private long _copied;
    private int _inDoubt;

    /// <summary>Faults of the store or the folder, each of which leaves the backup incomplete.</summary>
    public IReadOnlyList<string> Faults => _faults;

    /// <summary>Counts the blocks that are copied.</summary>
    public ProgressBar Progress { get; init; } = new();

    /// <summary>The backup's current totals.</summary>
    public BackupReport Report => new(_shards, _entries, _copied, _inDoubt);

    public async Task RunAsync()
    {
        CheckAcceptors();
        DurableFile.CreateDirectory(folder.Root);
        folder.Clean();

        // The list of ledgers is itself a chain, and is copied first. A ledger that is created meanwhile is left for the next backup.
        var ledgers = await CopyAsync(LedgerName.Directory, 1);
        if (_entries == 0)
        {
            _faults.Add($"'{store.Location}' has no list of ledgers: no server has run on it yet.");
        }

        await store.ExpectAsync(ledgers, Progress, cancellationToken);
        foreach (var ledger in ledgers)
        {
            await CopyAsync(ledger.Name, ledger.Shards);
        }

        folder.Clean();
    }

    // Only a majority of acceptors is sure to have every acknowledged block.
    private void CheckAcceptors()
    {
        var lost = store.Acceptors.Count(acceptor => acceptor.Votes is null);
        if (store.Acceptors.Count - lost < Quorum.Majority(store.Acceptors.Count))
        {
            _faults.Add(
                $"{lost} of {store.Acceptors.Count} acceptors are lost. The backup has all that is left, and can be restored. Blocks that "
                + "only the lost ones had are missing.");
        }
    }

    /// <summary>Copies the shards of a ledger.</summary>
    /// <returns>The ledgers that they list.</returns>
    private async Task<IReadOnlyList<LedgerCreated>> CopyAsync(LedgerName ledger, int count)
    {
        var shards = new List<ShardBackup>();
        try
        {
            for (var number = 0; number < count; number++)
            {
                shards.Add(new ShardBackup(folder, new ShardKey(ledger, number), Progress));
                if (shards[number] is { Fault: null } shard)
                {
                    await shard.CopyAsync(ChainOf(shard.Key));
                }
            }

            var isComplete = await ConsistentCut.ExtendAsync(shards, ChainOf);
            return Finish(ledger, shards, isComplete) ? shards[0].Ledgers : [];
        }
        finally
        {
            shards.ForEach(shard => shard.Dispose());
        }
    }

    private ChosenChain ChainOf(ShardKey shard) => new(store, shard, _faults.Add, _ => { }, cancellationToken);

    /// <summary>Adds a ledger to the totals, and saves its states if it has no fault.</summary>
    private bool Finish(LedgerName ledger, List<ShardBackup> shards, bool isComplete)
    {
        _shards += shards.Count;
        _entries += shards.Sum(shard => (long)shard.TreeSize);
        _copied += shards.Sum(shard => shard.Copied);
        _inDoubt += shards.Count(shard => shard.HasBlockInDoubt);
        var faults = shards.Where(shard => shard.Fault is not null)
            .Select(shard => $"{shard.Key}, block {shard.Fault!.Height}: {shard.Fault.Reason}").ToList();
        if (faults.Count == 0 && !isComplete)
        {
            faults.Add($"{ledger}: blocks are missing that others name.");
        }

        _faults.AddRange(faults);
        if (faults.Count == 0)
        {
            shards.ForEach(shard => shard.Finish());
        }

        return faults.Count == 0;
    }
}

/// <summary>The totals of a backup or a restore, including the number of last blocks that are in doubt.</summary>
internal sealed record BackupReport(int Shards, long Entries, long Copied, int InDoubt);
