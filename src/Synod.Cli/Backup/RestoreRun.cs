using System.Security.Cryptography;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Hosting;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>Writes the chains of a backup into a new store, as votes of all its acceptors.</summary>
/// <param name="folder">The backup.</param>
internal sealed class RestoreRun(BackupFolder folder)
{
    private const int GroupBlocks = 4096;
    private const int GroupBytes = 4 << 20;

    private readonly Dictionary<ShardKey, SignerHistory> _signers = [];
    private readonly Dictionary<ShardKey, ulong> _heights = [];
    private readonly List<BlockHeader> _signerChanges = [];
    private readonly Dictionary<ShardKey, ulong> _aheadOfList = [];
    private readonly List<ShardKey> _listed = [];
    private readonly List<SleepingHead> _heads = [];
    private readonly Dictionary<ShardKey, ulong[]> _unrecorded = [];
    // A note without a ledger stands for all.
    private readonly HashSet<(string Address, LedgerName? Ledger)> _replicas = [];

    /// <summary>The encrypted signing key, if the backup has one.</summary>
    public string KeyFile { get; } = Path.Combine(folder.Root, SigningKeyFile.Name);

    /// <summary>The original store's newest origin. Like the members below, it is valid only after the audit.</summary>
    public ChainOrigin Origin => ChainOrigin.Of(_signers[ShardKey.Directory], _signers.Values);

    /// <summary>The keys that each chain names, except those of consortium ledgers.</summary>
    public IReadOnlyDictionary<ShardKey, SignerHistory> Signers => _signers;

    /// <summary>The blocks that change a signing key or begin a timeline.</summary>
    public IReadOnlyList<BlockHeader> SignerChanges => _signerChanges;

    /// <summary>The addresses of read replicas, each with the ledgers that have noted it.</summary>
    public ILookup<string, LedgerName> Replicas => _replicas
        .SelectMany(
            one => one.Ledger is { } ledger ? [ledger] : _signers.Keys.Select(shard => shard.Ledger).Except([LedgerName.Directory]),
            (one, ledger) => (one.Address, Ledger: ledger))
        .Distinct().ToLookup(one => one.Address, one => one.Ledger);

    /// <summary>The time of the newest block.</summary>
    public Timestamp NewestBlock { get; private set; }

    /// <summary>The lowest format that a new store with these blocks may have.</summary>
    public int Format { get; private set; } = StoreFormats.OldestWritten;

    /// <summary>The public halves of all keys that the chains name.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Keys =>
        _signers.Values.SelectMany(signers => signers).Select(signer => signer.Key).DistinctBy(key => Convert.ToHexString(key.Span));

    /// <summary>The ids of the keys that sign the chains now: more than one if the key was just being changed.</summary>
    public IEnumerable<string> NewestKeys => _signers.Values.Select(signers => signers.Newest!)
        .Select(signer => $"{VerifierKey.For(signer.Origin, signer.Key).KeyId:x8}").Distinct();

    /// <summary>How many last blocks are in doubt. They count as chosen: the next leader of the original would complete them.</summary>
    public int InDoubt { get; private set; }

    /// <summary>The height of each shard.</summary>
    public IReadOnlyDictionary<ShardKey, ulong> Heights => _heights;

    /// <summary>The heads of the ledgers that can sleep.</summary>
    public IReadOnlyList<SleepingHead> Heads => _heads;

    /// <summary>The shards with a step of a deletion that the list of ledgers lacks, each with its last height before that.</summary>
    public IReadOnlyDictionary<ShardKey, ulong> AheadOfList => _aheadOfList;

    /// <summary>Adds the read replicas that the backup named before it was cut.</summary>
    public void AddReplicasOf(RestoreRun whole) => _replicas.UnionWith(whole._replicas);

    /// <summary>SHA-256 of all blocks that a restore writes, in hex.</summary>
    public string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var (block, _) in folder.Shards.SelectMany(folder.Read))
        {
            hash.AppendData(block.Span);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>Finds the erasures that the audited chains do not record, so that the first start can record them.</summary>
    /// <param name="session">The audit.</param>
    /// <param name="warn">Gets a warning for each shard that has too many.</param>
    public void FindUnrecordedErasures(AuditSession session, Action<string> warn)
    {
        // A consortium's member lacks the metadata of the others.
        foreach (var (shard, _, _, _) in session.Verdicts.Where(one => one.Report?.ErasedMetadata > 0 && _signers.ContainsKey(one.Shard)))
        {
            var positions = UnrecordedErasures.FindIn(folder.Read(shard).Select(found => BlockCodec.Decode(found.Bytes)));
            if (positions.Length > UnrecordedErasures.MaxEntries)
            {
                warn(
                    $"Warning: the cut drops the erasures of {Texts.Number(positions.Length)} entries of {shard}, which are too "
                    + "many to record again. Read replicas and mirrors may still have that metadata: delete and recreate them.");
            }
            else if (positions.Length > 0)
            {
                _unrecorded.Add(shard, positions);
            }
        }
    }

    /// <summary>Audits the whole backup, and checks that it is complete.</summary>
    /// <exception cref="CliException">The folder has no backup.</exception>
    public void Audit(AuditSession session)
    {
        var shards = folder.Shards;
        if (!shards.Contains(ShardKey.Directory) || !folder.Read(ShardKey.Directory).Any())
        {
            throw CliException.Usage($"'{folder.Root}' has no backup. Give the folder that was passed to 'synod backup -o'.");
        }

        session.Progress.Expect(shards.Sum(shard => new FileInfo(folder.BlocksOf(shard)).Length));
        Audit(ShardKey.Directory, session, deletion: null);
        var deletions = session.AuditOf(ShardKey.Directory)?.Deletions;
        session.EndLedgers();

        // An interrupted backup may have left the files of a deleted ledger.
        foreach (var deleted in deletions?.Values.Where(deletion => deletion.IsDeleted) ?? [])
        {
            folder.Omit(deleted.Name);
        }

        _listed.RemoveAll(shard => deletions?.GetValueOrDefault(shard.Ledger) is { IsDeleted: true });

        foreach (var ledger in folder.Shards.Where(shard => shard != ShardKey.Directory).GroupBy(shard => shard.Ledger))
        {
            foreach (var shard in ledger)
            {
                Audit(shard, session, deletions?.GetValueOrDefault(ledger.Key));
            }

            session.EndLedgers([.. session.MissingOf(ledger.Key).Where(missing => missing.IsSkippedClosing)]);
        }

        foreach (var missing in _listed.Except(shards))
        {
            session.Find(
                $"'{folder.BlocksOf(missing)}' is missing: the backup was interrupted, or the file was lost. "
                + "To restore the rest, create an empty file of that name.");
        }
    }

    /// <summary>Writes all of the backup. The caller must keep servers from the store meanwhile, since chains have holes.</summary>
    /// <param name="acceptors">The new store's votes.</param>
    /// <param name="requests">Into how many requests each of two groups in flight is split: 1 if a request is one transaction.</param>
    /// <param name="progress">Gets the number of blocks written.</param>
    /// <param name="cancellationToken">Interrupts it.</param>
    /// <returns>How many blocks there were.</returns>
    public async Task<long> WriteAsync(
        IReadOnlyList<ISlotStore> acceptors, int requests, IProgress<double> progress, CancellationToken cancellationToken)
    {
        var written = 0L;
        var writing = Task.CompletedTask;
        foreach (var (shard, positions) in _unrecorded)
        {
            await Task.WhenAll(acceptors.Select(acceptor => InsertAsync(acceptor, [UnrecordedErasures.ToSlot(shard, positions)])));
        }

        try
        {
            foreach (var group in folder.Shards.SelectMany(GroupsOf))
            {
                // A group is read and encoded while the one before it is written.
                var before = writing;
                writing = WriteGroupAsync(group, before);
                await before;
            }
        }
        finally
        {
            await writing;
        }

        return written;

        async Task WriteGroupAsync(List<NewSlot> group, Task before)
        {
            var parts = group.Chunk((group.Count + requests - 1) / requests);
            await Task.WhenAll([before, .. acceptors.SelectMany(_ => parts, InsertAsync)]);
            progress.Report(written += group.Count);
        }

        async Task InsertAsync(ISlotStore acceptor, NewSlot[] slots)
        {
            if (await acceptor.InsertAsync(slots, cancellationToken) < slots.Length)
            {
                throw new CliException(ExitCode.Refused, "The target store already has data. Restore to a new, empty one.");
            }
        }
    }

    private IEnumerable<List<NewSlot>> GroupsOf(ShardKey shard)
    {
        var slots = folder.Read(shard).Select(found =>
        {
            var header = BlockCodec.FindHeader(found.Bytes.Span)!;
            var ballot = new Ballot(0, new ProposerId(header.Proposer));
            return new NewSlot(shard, new Slot(header.Height), new SlotState(ballot, new Vote(ballot, found.Bytes)));
        });
        return Batches.Of(slots, slot => slot.State.Vote!.Value.Length, GroupBlocks, GroupBytes);
    }

    // The audit's first two stages, each on a thread of its own. From the first faulty block on, the blocks are not executed.
    private IEnumerable<(FoundBlock Found, AppliedBlock? Applied)> AppliedBlocksOf(ShardKey shard, AuditSession session)
    {
        return ReadAhead.Of(Apply(), one => one.Found.Bytes.Length);

        IEnumerable<(FoundBlock Found, AppliedBlock? Applied)> Apply()
        {
            var hashed = ChainAuditor.CreateHasher(shard).Hash(folder.Read(shard), found => found.Bytes);
            var auditor = default(ChainAuditor);
            var isSound = true;
            foreach (var (found, block) in ReadAhead.Of(hashed, one => one.Item.Bytes.Length))
            {
                if (auditor is null)
                {
                    session.Begin(shard);
                    auditor = session.AuditOf(shard)!;
                }

                var applied = isSound ? auditor.TryApply(block) : null;
                isSound = applied is not null;
                yield return (found, applied);
            }
        }
    }

    // A shard may have no block: it was about to be created, and the next server creates it.
    private void Audit(ShardKey shard, AuditSession session, LedgerDeletion? deletion)
    {
        var height = 0UL;
        var signers = 1;
        var last = default(BlockHeader);
        foreach (var ((block, isInDoubt), applied) in AppliedBlocksOf(shard, session))
        {
            height++;
            if (!(applied is null ? session.Add(shard, block) : session.Book(shard, applied)))
            {
                return;
            }

            if (applied is null)
            {
                // Its link is broken. The next block, or the end of the audit, says which of the two blocks was changed.
                continue;
            }

            session.Progress.Advance(sizeof(int) + block.Length);
            InDoubt += isInDoubt ? 1 : 0;
            var header = applied.Block.Header;
            last = header;
            Format = Math.Max(Format, applied.Feature?.Format ?? StoreFormats.First);
            if (header.Timestamp > NewestBlock)
            {
                NewestBlock = header.Timestamp;
            }

            if (!applied.Stage.IsCoveredBy(deletion))
            {
                _aheadOfList.TryAdd(shard, height - 1);
            }

            if (applied.Signers.Count > signers)
            {
                signers = applied.Signers.Count;
                _signerChanges.Add(header);
            }

            if (shard == ShardKey.Directory)
            {
                _listed.AddRange(applied.Block.Entries.OfType<LedgerCreated>()
                    .SelectMany(ledger => Enumerable.Range(0, ledger.Shards), (ledger, number) => new ShardKey(ledger.Name, number)));
            }
        }

        _heights.Add(shard, height);

        // The key of a consortium ledger is its member list, which is not a key of the store.
        if (session.AuditOf(shard) is { Signers.Members: null } audit)
        {
            _signers.Add(shard, audit.Signers);
            _replicas.UnionWith(KnownReplica.In(audit.Settings)
                .Select(known => (known.Replica.Address, known.Replica.IsOfAll ? default(LedgerName?) : shard.Ledger)));
            if (shard != ShardKey.Directory && audit.Shards == 1)
            {
                var due = audit.NextExpiry ?? Timestamp.Max;
                _heads.Add(new SleepingHead(shard.Ledger, height, last!.Timestamp) { Due = due, Hash = last.Hash() });
            }
        }

        // A cut may end before the saved state. The audit before the cut has compared them.
        if (!folder.IsEnded(shard) && StoredState.ReadHeight(folder.StateOf(shard)) is { } kept && kept > height)
        {
            session.Find(
                $"'{folder.BlocksOf(shard)}' is truncated: it has {height} blocks instead of {kept}. "
                + $"To restore what remains, delete '{folder.StateOf(shard)}'.");
        }
    }
}

/// <summary>The signing key of a backup's original store, as a file.</summary>
internal sealed class OriginalKey : IDisposable
{
    // Programs that write only older formats look for a restored key in the data directory.
    private const int FirstFormatWithKeySource = 13;

    private readonly bool _isScratch;

    private OriginalKey(string path, bool isScratch)
    {
        Path = path;
        _isScratch = isScratch;
    }

    public string Path { get; }

    /// <summary>True if the new store's key stays in this file: the operator has named it, and all versions can find it there.</summary>
    /// <param name="format">The new store's format.</param>
    public bool StaysInItsFile(int format) => !_isScratch && format >= FirstFormatWithKeySource;

    /// <summary>Opens the key, or decrypts it from the backup.</summary>
    /// <param name="run">The backup.</param>
    /// <param name="file">The key's file, made if the key is in the backup; null for one that lasts as long as this object.</param>
    /// <param name="passphrase">The file of the backup's passphrase; null if the key is not taken from the backup.</param>
    /// <exception cref="KeyFileException">It cannot be read, or is not the one that signs the ledgers.</exception>
    public static OriginalKey Open(RestoreRun run, string? file, string? passphrase)
    {
        var key = At(file);
        try
        {
            if (passphrase is not null)
            {
                var saved = File.Exists(run.KeyFile)
                    ? run.KeyFile
                    : throw new KeyFileException("The backup has no signing key. Pass your copy with --key, or --lost if it is gone.");
                EncryptedSigningKey.Decrypt(saved, Passphrase.Read(passphrase).Text, key.Path);
            }

            var ids = new SigningKeyEditor(key.Path).List().Where(one => one.CanSign).Select(one => one.Id);
            return run.NewestKeys.Except(ids).FirstOrDefault() is { } missing
                ? throw new KeyFileException($"'{key.Path}' does not have the key {missing}, which signs the ledgers of the backup.")
                : key;
        }
        catch
        {
            key.Dispose();
            throw;
        }
    }

    /// <summary>Opens the key that takes the place of a lost one.</summary>
    /// <param name="run">The backup.</param>
    /// <param name="file">The new key's file, made if it is missing; null for one that lasts as long as this object.</param>
    /// <exception cref="KeyFileException">It cannot be read or written.</exception>
    public static OriginalKey ReplaceLost(RestoreRun run, string? file)
    {
        var key = At(file);
        var editor = new SigningKeyEditor(key.Path);
        if (!File.Exists(key.Path))
        {
            editor.ReplaceLost(run.Keys);
            return key;
        }

        var id = editor.List()[0].Id;
        if (run.Keys.Any(named => $"{VerifierKey.For(LedgerName.Directory.Value, named).KeyId:x8}" == id))
        {
            throw new KeyFileException($"The key {id} in '{file}' has signed these ledgers before. With --lost, give --key a new file.");
        }

        editor.Know(run.Keys);
        return key;
    }

    /// <summary>Deletes the temporary file of a decrypted key.</summary>
    public void Dispose()
    {
        if (_isScratch)
        {
            File.Delete(Path);
        }
    }

    private static OriginalKey At(string? file) =>
        new(file ?? System.IO.Path.Combine(System.IO.Path.GetTempPath(), $"synod-{Guid.NewGuid():N}.key"), isScratch: file is null);
}
