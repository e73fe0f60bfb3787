using Synod.Consensus;
using Synod.Runtime;

namespace Synod.Cli;

/// <summary>
/// Copies the chains of a store, on which servers may be running, to a backup. Each copy is a prefix of its chain. The shards of a ledger
/// are read until they are a consistent cut.
/// </summary>
internal sealed class BackupRun(AuditedStore store, IBackupTarget target, CancellationToken cancellationToken)
{
    private readonly List<string> _faults = [];
    private int _shards;
    private long _entries;
    private long _copied;
    private int _inDoubt;
    private ReadOnlyMemory<byte> _signer;

    /// <summary>Faults of the store or the target, each of which leaves the backup incomplete.</summary>
    public IReadOnlyList<string> Faults => _faults;

    /// <summary>Counts the blocks that are copied.</summary>
    public ProgressBar Progress { get; init; } = new();

    /// <summary>The backup's current totals.</summary>
    public BackupReport Report => new(_shards, _entries, _copied, _inDoubt);

    /// <summary>True if the store's list of ledgers continues the backup's.</summary>
    public bool IsOfThisStore { get; private set; }

    /// <summary>The id of the key that signs the list of ledgers; null until that list is copied.</summary>
    public string? SignerId => _signer.IsEmpty ? null : $"{Proofs.VerifierKey.For(LedgerName.Directory.Value, _signer).KeyId:x8}";

    /// <summary>True if too few acceptors can be read for a complete backup.</summary>
    public bool LacksMajority => store.Acceptors.Count(acceptor => acceptor.Votes is not null) < Quorum.Majority(store.Acceptors.Count);

    public async Task RunAsync()
    {
        CheckAcceptors();

        // The list of ledgers is itself a chain, and is copied first. A ledger that is created meanwhile is left for the next backup.
        var ledgers = await CopyAsync(LedgerName.Directory, 1);
        if (_entries == 0)
        {
            _faults.Add($"'{store.Location}' has no list of ledgers: no server has run on it yet.");
        }

        IsOfThisStore = ledgers is not null && _entries > 0;
        await store.ExpectAsync(ledgers ?? [], Progress, cancellationToken);
        foreach (var ledger in ledgers ?? [])
        {
            try
            {
                if (!await TrySkipAsync(ledger))
                {
                    await CopyAsync(ledger.Name, ledger.Shards);
                }
            }
            catch (CliException e) when (e.Code == ExitCode.VerificationFailed)
            {
                // Damage in one ledger's backup does not keep the others from theirs.
                _faults.Add(e.Message);
            }
        }
    }

    /// <summary>Adds a ledger to the totals without opening its copies, if each of its chains ends where its copy does.</summary>
    private async Task<bool> TrySkipAsync(LedgerCreated ledger)
    {
        var (entries, blocks) = (0L, 0.0);
        foreach (var shard in Enumerable.Range(0, ledger.Shards).Select(number => new ShardKey(ledger.Name, number)))
        {
            var isFaulty = false;
            var chain = new ChosenChain(store, shard, _ => isFaulty = true, _ => { }, cancellationToken);
            if (target.FindEnd(shard) is not { } end
                || await chain.ReadAsync(end.Height, end.Hash).Take(2).ToListAsync(cancellationToken) is not [var last]
                || BlockCodec.FindHeader(last.Bytes.Span)?.Hash() != end.Hash || isFaulty || chain.Fault is not null)
            {
                return false;
            }

            entries += (long)end.TreeSize;
            blocks += end.Height;
        }

        Progress.Expect(-blocks);
        (_shards, _entries) = (_shards + ledger.Shards, _entries + entries);
        return true;
    }

    // Only a majority of acceptors is sure to have every acknowledged block.
    private void CheckAcceptors()
    {
        var lost = store.Acceptors.Count(acceptor => acceptor.Votes is null);
        if (LacksMajority)
        {
            _faults.Add(
                $"{lost} of {store.Acceptors.Count} acceptors are lost. The backup has all that is left, and can be restored. Blocks that "
                + "only the lost ones had are missing.");
        }
    }

    /// <summary>Copies the shards of a ledger.</summary>
    /// <returns>The ledgers that they list; null after a fault.</returns>
    private async Task<IReadOnlyList<LedgerCreated>?> CopyAsync(LedgerName ledger, int count)
    {
        var shards = new List<ShardCopy>();
        try
        {
            for (var number = 0; number < count; number++)
            {
                shards.Add(target.Open(new ShardKey(ledger, number), Progress));
                if (shards[number] is { Fault: null } shard)
                {
                    await shard.CopyAsync(ChainOf(shard.Key));
                }
            }

            if (ledger == LedgerName.Directory)
            {
                _signer = shards[0].SignerKey;
            }

            var isComplete = await ConsistentCut.ExtendAsync(shards, ChainOf);
            return Finish(ledger, shards, isComplete) ? shards[0].Ledgers : null;
        }
        finally
        {
            shards.ForEach(shard => (shard as IDisposable)?.Dispose());
        }
    }

    private ChosenChain ChainOf(ShardKey shard) => new(store, shard, _faults.Add, _ => { }, cancellationToken);

    /// <summary>Adds a ledger to the totals, and saves its states if it has no fault.</summary>
    private bool Finish(LedgerName ledger, List<ShardCopy> shards, bool isComplete)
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
internal sealed record BackupReport(int Shards, long Entries, long Copied, int InDoubt)
{
    /// <summary>Retained objects that may hold erased metadata; null for none.</summary>
    public IReadOnlyList<string>? NotErased { get; init; }

    /// <summary>Where the shards end, after a restore to a point in time.</summary>
    public IReadOnlyList<ShardEnd>? Ends { get; init; }
}
