using System.Collections.Concurrent;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Engine.Repair;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>
/// Copies the chains of a store, on which servers may be running, to a backup. Each copy is a prefix of its chain. The shards of a ledger
/// are read until they are a consistent cut.
/// </summary>
internal sealed class BackupRun(AuditedStore store, IBackupTarget target, CancellationToken cancellationToken)
{
    // Ledgers are copied together up to this size. That bounds their memory, and the time in which the target cannot commit.
    private const int MaxEntriesTogether = 10_000;
    private const int MaxLedgersTogether = 256;

    private readonly AuditedStore _store = store.WithNextSet();
    private readonly List<string> _faults = [];
    private readonly ConcurrentDictionary<LedgerName, CopiedLedger> _ledgers = new();
    private ShardState? _list;
    private long _copied;
    private ReadOnlyMemory<byte> _signer;

    /// <summary>Faults of the store or the target, each of which leaves the backup incomplete.</summary>
    public IReadOnlyList<string> Faults =>
    [
        .. _faults,
        .. _ledgers.Where(one => one.Value.Faults.Count > 0).OrderBy(one => one.Key.Value, StringComparer.Ordinal)
            .SelectMany(one => one.Value.Faults),
    ];

    /// <summary>The ledgers that are read.</summary>
    public BackupScope Scope { get; init; } = BackupScope.All;

    /// <summary>Counts the blocks that are copied.</summary>
    public ProgressBar Progress { get; init; } = new();

    /// <summary>The backup's current totals.</summary>
    public BackupReport Report => new(
        _ledgers.Values.Sum(one => one.Shards), _ledgers.Values.Sum(one => one.Entries), _copied, _ledgers.Values.Sum(one => one.InDoubt));

    /// <summary>True if the store's list of ledgers continues the backup's.</summary>
    public bool IsOfThisStore { get; private set; }

    /// <summary>The id of the key that signs the list of ledgers; null until that list is copied.</summary>
    public string? SignerId => _signer.IsEmpty ? null : $"{VerifierKey.For(LedgerName.Directory.Value, _signer).KeyId:x8}";

    /// <summary>True if too few acceptors can be read for a complete backup.</summary>
    public bool LacksMajority => Sets.Any(HasNoMajority);

    private IEnumerable<IReadOnlyList<AuditedAcceptor>> Sets => _store.Next is { } next ? [_store.Acceptors, next] : [_store.Acceptors];

    public async Task RunAsync()
    {
        if (_store.Acceptors.All(acceptor => acceptor.Votes is null))
        {
            _faults.Add($"No acceptor of '{_store.Location}' can be read, so nothing was backed up.");
            return;
        }

        CheckAcceptors();

        // The list of ledgers is itself a chain, and is copied first. A ledger that is created meanwhile can wait for the next backup.
        var list = await CopyAsync(LedgerName.Directory, 1);
        if (Report.Entries == 0)
        {
            _faults.Add($"'{_store.Location}' has no ledgers to back up: no server has run on it yet.");
        }

        IsOfThisStore = list is not null && Report.Entries > 0;
        var read = list?.Ledgers.Where(one => !list.DeletionOf(one.Name).IsDeleted && MustRead(one, FindEnd(one)));
        await _store.ExpectAsync(read ?? [], Progress, cancellationToken);
        while (list is not null && !await CopyListedAsync(list))
        {
            list = await CopyAsync(LedgerName.Directory, 1);
        }
    }

    /// <summary>Records damage that the target has found in itself, which leaves the backup incomplete.</summary>
    public void AddFault(string fault) => _faults.Add(fault);

    private static bool HasNoMajority(IReadOnlyList<AuditedAcceptor> set) =>
        set.Count(acceptor => acceptor.Votes is not null) < Quorum.Majority(set.Count);

    private static IEnumerable<ShardKey> ShardsOf(LedgerCreated ledger) =>
        Enumerable.Range(0, ledger.Shards).Select(number => new ShardKey(ledger.Name, number));

    private (ulong Height, ulong TreeSize, Hash256 Hash)? FindEnd(LedgerCreated ledger) => target.FindEnd(new ShardKey(ledger.Name, 0));

    private bool MustRead(LedgerCreated ledger, (ulong Height, ulong TreeSize, Hash256 Hash)? end) =>
        Scope.MustRead(ledger, end is var (height, _, hash) ? (height, hash) : null);

    /// <summary>Drops the deleted ledgers, and copies those that this run has not copied yet.</summary>
    /// <returns>False if the list must be read on: a shard has a newer step of a deletion, or a fault that a purge may explain.</returns>
    private async Task<bool> CopyListedAsync(ShardCopy list)
    {
        _list = list.State;
        var toRead = new List<LedgerCreated>();
        foreach (var ledger in list.Ledgers)
        {
            if (list.DeletionOf(ledger.Name).IsDeleted)
            {
                _ledgers.TryRemove(ledger.Name, out _);
                ShardsOf(ledger).ToList().ForEach(target.Drop);
            }
            else if (!_ledgers.ContainsKey(ledger.Name) && !TryLeaveOut(ledger))
            {
                toRead.Add(ledger);
            }
        }

        foreach (var some in toRead.Chunk(MaxLedgersTogether))
        {
            var areDone = await target.CopyTogetherAsync(() => AtOnce.RunAsync(some, TryCopySmallAsync, cancellationToken));
            foreach (var ledger in some.Where((_, i) => !areDone[i]))
            {
                await CopyOrFailAsync(ledger, until: null);
            }
        }

        return toRead.TrueForAll(one => _ledgers[one.Name] is { Faults: [] } copied && copied.Stage.IsCoveredBy(list.DeletionOf(one.Name)));
    }

    /// <summary>Adds a ledger to the totals without a request, if it is outside the scope.</summary>
    private bool TryLeaveOut(LedgerCreated ledger)
    {
        var end = FindEnd(ledger);
        if (MustRead(ledger, end))
        {
            return false;
        }

        _ledgers[ledger.Name] = new CopiedLedger(1, (long)end!.Value.TreeSize, []);
        return true;
    }

    /// <summary>Skips or copies a ledger, beside others. False if it is too large for that, and has yet to be copied to its end.</summary>
    private async Task<bool> TryCopySmallAsync(LedgerCreated ledger)
    {
        if (await TrySkipAsync(ledger))
        {
            return true;
        }

        if (ledger.Shards > 1 || target.FindTreeSize(new ShardKey(ledger.Name, 0)) >= MaxEntriesTogether)
        {
            return false;
        }

        var copy = await CopyOrFailAsync(ledger, new ChainProgress(MaxEntriesTogether, default));
        if (copy is not { TreeSize: >= MaxEntriesTogether })
        {
            return true;
        }

        // The next opening subtracts these blocks from the total, although they are counted as done.
        Progress.Expect(copy.State.Height);
        return false;
    }

    private async Task<ShardCopy?> CopyOrFailAsync(LedgerCreated ledger, ChainProgress? until)
    {
        try
        {
            return await CopyAsync(ledger.Name, ledger.Shards, until);
        }
        catch (CliException e) when (e.Code == ExitCode.VerificationFailed)
        {
            // Damage in one ledger's backup does not keep the others from theirs.
            _ledgers[ledger.Name] = new CopiedLedger(0, 0, [e.Message]);
            return null;
        }
    }

    /// <summary>Adds a ledger to the totals without opening its copies, if each of its chains ends where its copy does.</summary>
    private async Task<bool> TrySkipAsync(LedgerCreated ledger)
    {
        // During a change, only a copy's state says which acceptors decide its next block.
        if (_store.Next is not null)
        {
            return false;
        }

        var entries = 0L;
        var blocks = 0.0;
        foreach (var shard in ShardsOf(ledger))
        {
            var isFaulty = false;
            var chain = new ChosenChain(_store.ForAnotherThread(), shard, _ => isFaulty = true, _ => { }, cancellationToken);
            if (target.FindEnd(shard) is not { } end || Scope.HasGrown(ledger.Name, end.Height)
                || await chain.ReadAsync(end.Height, end.Hash).Take(2).ToListAsync(cancellationToken) is not [var last]
                || BlockCodec.FindHeader(last.Bytes.Span)?.Hash() != end.Hash || isFaulty || chain.Fault is not null)
            {
                return false;
            }

            entries += (long)end.TreeSize;
            blocks += end.Height;
        }

        Progress.Expect(-blocks);
        _ledgers[ledger.Name] = new CopiedLedger(ledger.Shards, entries, []);
        return true;
    }

    // Only a majority of acceptors is sure to have every acknowledged block.
    private void CheckAcceptors()
    {
        if (Sets.FirstOrDefault(HasNoMajority) is { } set)
        {
            var lost = set.Count(acceptor => acceptor.Votes is null);
            _faults.Add(
                $"{lost} of {set.Count} acceptors are lost. The backup has all remaining blocks, and can be restored. "
                + "Blocks that were only on the lost acceptors are missing.");
        }
    }

    /// <summary>Copies the shards of a ledger: to their ends, or until they are as far as given.</summary>
    /// <returns>The copy of its first shard; null after a fault.</returns>
    private async Task<ShardCopy?> CopyAsync(LedgerName ledger, int count, ChainProgress? until = null)
    {
        var shards = new List<ShardCopy>();
        var found = _ledgers.GetValueOrDefault(ledger)?.Faults.ToList() ?? [];
        for (var number = 0; number < count; number++)
        {
            shards.Add(target.Open(new ShardKey(ledger, number), Progress));
            if (shards[number] is { Fault: null } shard)
            {
                await shard.CopyAsync(ChainOf(shard.Key), until);
            }
        }

        if (ledger == LedgerName.Directory)
        {
            _signer = shards[0].SignerKey;
        }

        var isComplete = await ConsistentCut.ExtendAsync(shards, ChainOf);
        return Finish(ledger, shards, isComplete, found) ? shards[0] : null;

        ChosenChain ChainOf(ShardKey shard) => new(StoreOf(shards[shard.Number]), shard, found.Add, _ => { }, cancellationToken);
    }

    /// <summary>The acceptors that have decided a copy's last block, or decide its first.</summary>
    private AuditedStore StoreOf(ShardCopy copy)
    {
        var ledger = copy.Key.Ledger;
        var first = _list is not null && _list.Ledgers.ContainsKey(ledger) ? _list.FirstSetOf(ledger) : default;
        return (_store.FindNext(first) ?? _store.FindNext(copy.NamedBeforeHead) ?? _store).ForAnotherThread();
    }

    /// <summary>Adds a ledger to the totals, and saves its states if it has no fault.</summary>
    private bool Finish(LedgerName ledger, List<ShardCopy> shards, bool isComplete, List<string> faultyVotes)
    {
        Interlocked.Add(ref _copied, shards.Sum(shard => shard.Copied));
        var faults = shards.Where(shard => shard.Fault is not null)
            .Select(shard => $"{shard.Key}, block {shard.Fault!.Height}: {shard.Fault.Reason}").ToList();
        if (faults.Count == 0 && !isComplete)
        {
            faults.Add($"{ledger}: some shards refer to blocks that are missing.");
        }

        _ledgers[ledger] = new CopiedLedger(
            shards.Count, shards.Sum(shard => (long)shard.TreeSize), [.. faultyVotes, .. faults],
            shards.Count(shard => shard.HasBlockInDoubt), shards.Select(shard => shard.Stage).MaxBy(stage => stage.Step));
        if (faults.Count == 0)
        {
            shards.ForEach(shard => shard.Finish());
        }

        return faults.Count == 0;
    }

    private sealed record CopiedLedger(int Shards, long Entries, IReadOnlyList<string> Faults, int InDoubt = 0, ShardStage Stage = default);
}

/// <summary>The totals of a backup or a restore, including the number of last blocks that are in doubt.</summary>
internal sealed record BackupReport(int Shards, long Entries, long Copied, int InDoubt)
{
    /// <summary>Retained objects that may hold erased metadata; null for none.</summary>
    public IReadOnlyList<string>? NotErased { get; init; }

    /// <summary>Describes the copy of the application's grain storage that a backup has made; null for none.</summary>
    public string? GrainStorage { get; init; }

    /// <summary>Where the shards end, after a restore to a point in time.</summary>
    public IReadOnlyList<RestoredEnd>? Ends { get; init; }
}
