using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>Audits a store, on which servers may be running. It reads the acceptors' votes, and checks them against the witness.</summary>
internal sealed class StoreAudit(AuditedStore store, AuditSession session, CancellationToken cancellationToken)
{
    // The newest step of each deletion, and the height up to which the list of ledgers was read.
    private readonly Dictionary<LedgerName, LedgerDeletion> _deletions = [];
    private ulong _listed = 1;

    /// <summary>Audits the ledger that lists the ledgers, and those that it lists or the one that is named.</summary>
    public async Task RunAsync(LedgerName? only)
    {
        foreach (var lost in store.Acceptors.Where(a => a.Votes is null))
        {
            session.Find(lost.Lost!);
        }

        if (store.WitnessLost is { } why)
        {
            session.Note($"The index, which is derived data, cannot be read; no stored checkpoints were checked. {why}");
        }

        var ledgers = await AuditAsync(ShardKey.Directory);
        if (only is { } name && name != LedgerName.Directory && !ledgers.Any(l => l.Name == name))
        {
            throw CliException.Usage($"The store in '{store.Location}' has no ledger '{name}'.");
        }

        var audited = ledgers.Where(l => (only is null || l.Name == only) && !IsDeleted(l.Name)).ToArray();
        await store.ExpectAsync(audited, session.Progress, cancellationToken);
        foreach (var ledger in audited)
        {
            for (var number = 0; number < ledger.Shards; number++)
            {
                await AuditAsync(new ShardKey(ledger.Name, number));
            }

            var lost = new List<MissingEntries>();
            foreach (var missing in session.MissingOf(ledger.Name))
            {
                if (!await HasNowAsync(missing))
                {
                    lost.Add(missing);
                }
            }

            session.EndLedgers(lost);
        }
    }

    // An entry is chosen before any that depends on it. So a shard that was only read too early has it now.
    private async Task<bool> HasNowAsync(MissingEntries missing)
    {
        var last = session.Verdicts.LastOrDefault(verdict => verdict.Shard == missing.Shard)?.Report?.Blocks ?? 1;
        var chain = new ChosenChain(store, missing.Shard, _ => { }, _ => { }, cancellationToken);
        var progress = default(ChainProgress);
        await foreach (var (block, _) in chain.ReadAsync(last))
        {
            progress = progress.After(BlockCodec.Decode(block));
            if (progress.Covers(missing.Needed))
            {
                return true;
            }
        }

        return false;
    }

    // Audits a shard. Returns the ledgers that its entries created; only the directory has any.
    private async Task<IReadOnlyList<LedgerCreated>> AuditAsync(ShardKey shard)
    {
        session.Begin(shard, store.Witness is { } witness ? (first, count) => LeafHashes(witness, shard, first, count) : null);
        var created = new List<LedgerCreated>();
        var height = 0UL;
        try
        {
            var chain = new ChosenChain(store, shard, session.Find, session.Note, cancellationToken);
            await foreach (var (block, _) in chain.ReadAsync())
            {
                height++;
                session.Progress.Advance();
                if (!session.Add(shard, block) || !await AddCheckpointAsync(shard, height))
                {
                    break;
                }

                if (shard == ShardKey.Directory)
                {
                    created.AddRange(NoteDeletions(block).Entries.OfType<LedgerCreated>());
                }
            }

            await CheckDeletionAsync(shard, chain);
            if (chain.Fault is { } missing)
            {
                session.Fail(shard, missing);
            }
        }
        catch (CorruptRecordException exception)
        {
            // The error comes from the witness: damaged votes are handled where they are read, by asking the other acceptors.
            session.Fail(shard, new AuditFault(Math.Max(height, 1), null, exception.Message));
        }

        session.End(shard);
        return created;
    }

    private async Task CheckDeletionAsync(ShardKey shard, ChosenChain chain)
    {
        if (!chain.IsPurged && !IsAhead())
        {
            return;
        }

        var list = new ChosenChain(store, ShardKey.Directory, _ => { }, _ => { }, cancellationToken);
        await foreach (var (block, _) in list.ReadAsync(_listed))
        {
            NoteDeletions(block);
        }

        if (IsDeleted(shard.Ledger))
        {
            throw new CliException(ExitCode.Unavailable, $"The ledger '{shard.Ledger}' was purged during the audit. Repeat the audit.");
        }

        if (IsAhead())
        {
            session.Find($"{shard} has a step of a deletion that the list of ledgers lacks.");
        }

        bool IsAhead() => session.AuditOf(shard)?.Stage.IsCoveredBy(_deletions.GetValueOrDefault(shard.Ledger)) == false;
    }

    private bool IsDeleted(LedgerName ledger) => _deletions.GetValueOrDefault(ledger)?.IsDeleted == true;

    private Block NoteDeletions(ReadOnlyMemory<byte> bytes)
    {
        var block = BlockCodec.Decode(bytes);
        foreach (var step in block.Entries.OfType<LedgerStateChanged>())
        {
            _deletions[step.Name] = new LedgerDeletion(step.Name, step.State, step.Step);
        }

        _listed = block.Header.Height;
        return block;
    }

    private async Task<bool> AddCheckpointAsync(ShardKey shard, ulong height) =>
        store.Witness is not { } witness
        || await witness.CheckpointAsync(shard, height, cancellationToken) is not { } note
        || session.AddCheckpoint(shard, note);

    // The auditor is pure and cannot await, so this blocks its thread, which has no other work.
    private List<Hash256>? LeafHashes(IAuditReference witness, ShardKey shard, ulong first, int count)
    {
        var hashes = new List<Hash256>(count);
        for (var at = first; at < first + (ulong)count;)
        {
            var tile = new TileId(0, at / TileId.Width);
            var kept = witness.TileAsync(shard, tile, cancellationToken).AsTask().GetAwaiter().GetResult();
            var offset = (int)(at % TileId.Width);
            if (kept is null || kept.Count <= offset)
            {
                return null;
            }

            var take = Math.Min(kept.Count - offset, count - hashes.Count);
            hashes.AddRange(kept.Skip(offset).Take(take));
            at += (ulong)take;
        }

        return hashes;
    }
}
