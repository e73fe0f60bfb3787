using Synod.Engine.Repair;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>
/// Audits the blocks and checkpoints of any number of shards, and collects the findings. A fault ends the audit of its shard, not of the
/// others.
/// </summary>
/// <param name="trusted">The keys that the user trusts.</param>
/// <param name="scratch">Holds data that does not fit in memory; emptied after each ledger.</param>
internal sealed class AuditSession(IReadOnlyList<VerifierKey> trusted, ScratchFiles scratch)
{
    private readonly Dictionary<ShardKey, ShardAudit> _open = [];
    private readonly Dictionary<LedgerName, List<ShardAudit>> _ended = [];
    private readonly List<AuditVerdict> _verdicts = [];
    private readonly List<LedgerVerdict> _ledgers = [];
    private readonly List<string> _findings = [];
    private readonly List<string> _notes = [];
    private readonly HashSet<VerifierKey> _used = [];

    /// <summary>Is advanced by the reader of the blocks.</summary>
    public ProgressBar Progress { get; init; } = new();

    /// <summary>The shards whose audit has ended, in that order.</summary>
    public IReadOnlyList<AuditVerdict> Verdicts => _verdicts;

    /// <summary>The ledgers of several shards whose chains were checked against each other.</summary>
    public IReadOnlyList<LedgerVerdict> Ledgers => _ledgers;

    /// <summary>Faults of the chains' storage: files, records, votes.</summary>
    public IReadOnlyList<string> Findings => _findings;

    /// <summary>Remarks for the reader that are not faults.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>The <see cref="LedgerVerdict.Damage"/> of all ledgers.</summary>
    public IEnumerable<string> Damage => _ledgers.SelectMany(verdict => verdict.Damage);

    /// <summary>True if nothing is wrong.</summary>
    public bool IsSound => IsValid && !Damage.Any();

    /// <summary>True if nothing is wrong, apart from <see cref="Damage"/>.</summary>
    public bool IsValid => _findings.Count == 0 && _verdicts.All(v => v.Fault is null) && _ledgers.All(v => v.Fault is null);

    /// <summary>The trusted keys that belong to no audited shard.</summary>
    public IEnumerable<VerifierKey> UnusedKeys => trusted.Where(key => !_used.Contains(key));

    /// <summary>Records a fault of the storage.</summary>
    public void Find(string finding) => _findings.Add(finding);

    /// <summary>Records a remark that is not a fault.</summary>
    public void Note(string note) => _notes.Add(note);

    /// <summary>Begins the audit of a shard.</summary>
    /// <param name="leafHashes">Leaf hashes that were kept apart from the blocks; null if there are none.</param>
    /// <param name="published">The keys that come with the chain. They prove nothing, but must match the keys that the chain names.</param>
    public void Begin(
        ShardKey shard, Func<ulong, int, IReadOnlyList<Hash256>?>? leafHashes = null, IReadOnlyList<VerifierKey>? published = null)
    {
        var keys = KeysOf(shard, trusted);
        _used.UnionWith(keys);
        var auditor = new ChainAuditor(shard, null, leafHashes, scratch.Create)
        {
            TrustedKeys = keys.Length > 0 ? keys : KeysOf(shard, published ?? []),
        };
        _open.Add(shard, new ShardAudit(auditor, keys.Length > 0));
    }

    /// <summary>True if the shard's audit has begun and not ended.</summary>
    public bool IsOpen(ShardKey shard) => _open.ContainsKey(shard);

    /// <summary>Adds the shard's next block. Returns false once the shard has a fault: further blocks are then pointless.</summary>
    public bool Add(ShardKey shard, ReadOnlyMemory<byte> block) => Guard(shard, audit => audit.Auditor.Add(block));

    /// <summary>The same for a block that the shard's auditor has executed already.</summary>
    public bool Book(ShardKey shard, AppliedBlock block) => Guard(shard, audit => audit.Auditor.Book(block));

    /// <summary>Adds a checkpoint of the shard; false as for <see cref="Add"/>.</summary>
    /// <param name="note">The signed note.</param>
    /// <param name="later">The headers of the blocks after the last that was added, up to the one that is signed.</param>
    public bool AddCheckpoint(ShardKey shard, string note, params IReadOnlyList<BlockHeader> later) =>
        Guard(shard, audit => audit.Auditor.AddCheckpoint(note, later));

    /// <summary>Records a fault that the shard's blocks cannot show, such as a missing block.</summary>
    public void Fail(ShardKey shard, AuditFault fault) => _open[shard].Fault ??= fault;

    /// <summary>Ends the audit of a shard.</summary>
    public void End(ShardKey shard)
    {
        _open.Remove(shard, out var audit);
        AuditReport? report = null;
        if (audit!.Fault is null)
        {
            Guard(audit, () => report = audit.Auditor.Finish());
        }

        foreach (var signer in report?.UnsignedKeys ?? [])
        {
            Note(
                $"From entry {signer.Position} of {shard} on, another key signs, and the one before has not signed for it: it was lost, or "
                + $"the store is a copy. The new key is {VerifierKey.For(signer.Origin, signer.Key)}");
        }

        foreach (var signer in audit.Auditor.Signers.Setbacks().Where(signer => signer.Position > 0))
        {
            Note($"{shard} was set back to {signer.Position} entries, and goes on in {signer.Timeline}.");
        }

        foreach (var deleted in audit.Auditor.Deletions.Values.Where(one => one.IsDeleted).OrderBy(one => one.Position))
        {
            Note($"The ledger {deleted.Name} is {Texts.Of(deleted.State)}. Only its tombstone was checked.");
        }

        _verdicts.Add(new AuditVerdict(shard, report, audit.Fault, audit.IsPinned));
        if (!_ended.TryGetValue(shard.Ledger, out var chains))
        {
            _ended.Add(shard.Ledger, chains = []);
        }

        chains.Add(audit);
    }

    /// <summary>Ends the audit of every open shard, and checks the chains of each ledger of several shards against each other.</summary>
    /// <param name="lost">Entries that the store itself is known to lack. Other missing entries are only noted.</param>
    public void EndLedgers(params IReadOnlyList<MissingEntries> lost)
    {
        EndAll();
        foreach (var (ledger, chains) in _ended)
        {
            if (chains.Exists(chain => chain.Fault is not null))
            {
                NoteUnchecked(ledger, chains);
            }
            else if (chains[0].Auditor.Shards > 1)
            {
                _ledgers.Add(Check(ledger, [.. chains.Select(chain => chain.Auditor)], lost));
            }
        }

        _ended.Clear();
        scratch.Dispose();
    }

    /// <summary>The unread entries that the ledger's chains depend on; none once a chain has a fault.</summary>
    public IReadOnlyList<MissingEntries> MissingOf(LedgerName ledger)
    {
        var chains = _open.Where(open => open.Key.Ledger == ledger).Select(open => open.Value)
            .Concat(_ended.GetValueOrDefault(ledger) ?? []).ToArray();
        if (chains.Length == 0 || chains.Any(chain => chain.Fault is not null))
        {
            return [];
        }

        try
        {
            return new LedgerAuditor([.. chains.Select(chain => chain.Auditor)]).FindMissing();
        }
        catch (AuditException)
        {
            // The fault is found again, and reported, when the shards end.
            return [];
        }
    }

    /// <summary>The audit of an open shard, to see how far it is; null if there is none, or once it has a fault.</summary>
    public ChainAuditor? AuditOf(ShardKey shard) =>
        _open.TryGetValue(shard, out var audit) && audit.Fault is null ? audit.Auditor : null;

    /// <summary>Ends the audit of every shard that is open.</summary>
    public void EndAll()
    {
        foreach (var shard in _open.Keys.ToArray())
        {
            End(shard);
        }
    }

    private static VerifierKey[] KeysOf(ShardKey shard, IEnumerable<VerifierKey> keys) =>
        [.. keys.Where(key => key.Name.EndsWith("/" + shard, StringComparison.Ordinal))];

    private LedgerVerdict Check(LedgerName ledger, ChainAuditor[] chains, IReadOnlyList<MissingEntries> lost)
    {
        try
        {
            var report = new LedgerAuditor(chains).Check();
            _notes.AddRange(report.Missing.Except(lost).Select(CutTexts.OfUnread));
            return new LedgerVerdict(ledger, report, null, null)
            {
                Damage = [.. report.Missing.Intersect(lost).Select(CutTexts.OfLost), .. report.RefusedCommits.Select(CutTexts.Of)],
            };
        }
        catch (AuditException exception)
        {
            return new LedgerVerdict(
                ledger, null, exception.Shard, new AuditFault(exception.Height, exception.EntryPosition, exception.Reason));
        }
    }

    private void NoteUnchecked(LedgerName ledger, List<ShardAudit> chains)
    {
        if (chains.Count > 1)
        {
            Note($"The shards of the ledger {ledger} were not held against each other, since one of them has a fault of its own.");
        }
    }

    private bool Guard(ShardKey shard, Action<ShardAudit> check)
    {
        var audit = _open[shard];
        return audit.Fault is null && Guard(audit, () => check(audit));
    }

    private static bool Guard(ShardAudit audit, Action check)
    {
        try
        {
            check();
            return true;
        }
        catch (AuditException exception)
        {
            audit.Fault = new AuditFault(exception.Height, exception.EntryPosition, exception.Reason);
            return false;
        }
    }

    private sealed class ShardAudit(ChainAuditor auditor, bool isPinned)
    {
        public ChainAuditor Auditor => auditor;

        public bool IsPinned => isPinned;

        public AuditFault? Fault { get; set; }
    }
}

/// <summary>The result of the audit of a shard.</summary>
/// <param name="Report">The checked values; null if there is a fault.</param>
/// <param name="Fault">The first fault; null if there is none.</param>
/// <param name="IsPinned">
/// True if the signer was checked against the user's own key; false if the key named by the chain was accepted.
/// </param>
internal sealed record AuditVerdict(ShardKey Shard, AuditReport? Report, AuditFault? Fault, bool IsPinned);

/// <summary>The result of the audit of all shards of a ledger together.</summary>
/// <param name="Report">The report; null if there is a fault.</param>
/// <param name="Shard">The shard that the fault is in; null if there is none.</param>
/// <param name="Fault">The first fault; null if there is none.</param>
internal sealed record LedgerVerdict(LedgerName Ledger, LedgerAuditReport? Report, ShardKey? Shard, AuditFault? Fault)
{
    /// <summary>Faults that no block is to blame for: the store was made from a copy that was not a consistent cut.</summary>
    public IReadOnlyList<string> Damage { get; init; } = [];
}
