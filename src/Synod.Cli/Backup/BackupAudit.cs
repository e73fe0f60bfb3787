using Synod.Engine.Repair;
using Synod.Proofs;

namespace Synod.Cli;

/// <summary>Audits a backup, and cuts it: to consistency, or to a point in time. Every cut is audited again.</summary>
internal sealed class BackupAudit
{
    public const string RoomNeeded = "A restore audits the backup, which needs about as much temporary space as the ledger's blocks.";

    private readonly RestoreSource _source;
    private readonly IReadOnlyList<VerifierKey> _trusted;
    private readonly ScratchFiles _scratch;
    private readonly Action<string> _note;
    private readonly ProgressBar _progress;

    // Those of the whole backup, before any cut.
    private readonly IReadOnlyList<BlockHeader> _signerChanges;

    public BackupAudit(
        RestoreSource source, bool mayCut, IReadOnlyList<VerifierKey> trusted, ScratchFiles scratch, Action<string> note,
        ProgressBar progress)
    {
        _source = source;
        _trusted = trusted;
        _scratch = scratch;
        _note = note;
        _progress = progress;
        if (source is { Segments.Commit.Rescued: false, Completed: null } && !mayCut)
        {
            throw new CliException(ExitCode.VerificationFailed,
                "No run of this backup was completed. To restore the blocks that it has, use 'synod restore --cut'.");
        }

        (Run, Session) = Audit();
        _signerChanges = Run.SignerChanges;
        if (source.IsPartial)
        {
            note("Warning: the backup is partial. Each ledger ends at its last consistent point.");
        }

        if ((mayCut || source.IsPartial) && Session.IsValid)
        {
            Folder.ApplyErasures();
            CutToConsistency();
        }
    }

    public RestoreRun Run { get; private set; }

    public AuditSession Session { get; private set; }

    public long Entries => Session.Verdicts.Sum(verdict => (long?)verdict.Report?.Entries ?? 0);

    /// <summary>The newest block that changes a signing key or begins a timeline, and that a cut has dropped.</summary>
    public BlockHeader? DroppedChange => LastChangeAfter(Run);

    private BackupFolder Folder => _source.Folder;

    /// <summary>Audits under a progress bar, and prints the notes when the bar is gone.</summary>
    public static async Task<BackupAudit> RunAsync(
        CommandOutput output, RestoreSource source, bool mayCut, IReadOnlyList<VerifierKey> trusted, ScratchFiles scratch)
    {
        var notes = new List<string>();
        Action<string> note = notes.Add;
        var audit = await output.WithProgressAsync(
            "audit", 0, progress => Task.FromResult(new BackupAudit(source, mayCut, trusted, scratch, text => note(text), progress)),
            items: "bytes");
        note = output.Note;
        notes.ForEach(note);
        return audit;
    }

    /// <exception cref="CliException">The backup cannot be restored.</exception>
    public void RequireValid()
    {
        const string Missing = "other shards refer to blocks that are missing. Add --cut to drop the blocks that depend on them.";
        string[] faults =
        [
            .. Session.Verdicts.Where(verdict => verdict.Fault is not null)
                .Select(verdict => $"{verdict.Shard}, block {verdict.Fault!.Height}: {verdict.Fault.Reason}"),
            .. Session.Ledgers.Where(verdict => verdict.Report is null || NeedsCut(verdict))
                .Select(verdict => $"{verdict.Ledger}: {verdict.Fault?.Reason ?? Missing}"),
            .. Run.AheadOfList.Keys.Select(shard =>
                $"{shard}: the list of ledgers lacks a step of this shard's deletion. Add --cut to end the shard before that step."),
            .. Session.Findings,
        ];
        if (faults.Length > 0)
        {
            throw new CliException(ExitCode.VerificationFailed, string.Join('\n', faults));
        }
    }

    /// <summary>Cuts a valid backup to a time, and returns where its ledgers' shards end.</summary>
    public List<RestoredEnd> GoBackTo(Timestamp time, bool isReplacement)
    {
        var whole = Run;
        var limit = _source.Completed ?? Run.NewestBlock;
        if (time > limit)
        {
            throw new CliException(ExitCode.Refused, $"The backup ends at {limit}. Give an earlier time, or omit --until.");
        }

        var earliest = FindBeginning();
        if (time < earliest)
        {
            throw new CliException(
                ExitCode.Refused, $"The ledgers begin at {earliest}, so all of them would be empty at {time}. Give a later time.");
        }

        Folder.ApplyErasures();
        var ledgers = Folder.Shards.Where(shard => shard != ShardKey.Directory).GroupBy(shard => shard.Ledger).ToArray();
        foreach (var ledger in ledgers)
        {
            if (ledger.Any(shard => whole.Heights[shard] > 0 && !whole.Signers.ContainsKey(shard)))
            {
                _note($"'{ledger.Key}' is a consortium ledger, which can only be restored in full.");
                continue;
            }

            foreach (var (shard, height) in ConsistentCut.FindAt(time, Folder.Read, [.. ledger], SkippedClosingOf(ledger.Key)))
            {
                Folder.End(shard, height);
            }
        }

        (Run, Session) = Audit();
        CutToConsistency();
        RequireValid();
        Run.AddReplicasOf(whole);

        // Otherwise a retired key would sign a second successor.
        if (isReplacement && DroppedChange is { } dropped)
        {
            var advice = LastChangeAfter(whole) is null ? "Give a later time"
                : "The backup is incomplete at that point. Use a complete backup";
            throw new CliException(
                ExitCode.Refused,
                $"--replace cannot undo the change of signing key or timeline at {dropped.Timestamp}. "
                + $"{advice}, or omit --replace to restore a copy.");
        }

        Array.ForEach(ledgers, NoteOpenClosing);
        return [.. ledgers.SelectMany(ledger => ledger).SelectMany(shard => Folder.Read(shard).TakeLast(1))
            .Select(last => BlockCodec.FindHeader(last.Bytes.Span)!)
            .Select(last => new RestoredEnd(last.Shard.ToString(), last.Height, last.Timestamp.ToString()))];
    }

    // A ledger that went on without a closing is restored as it is: a cut would lose all that it has done since.
    private static bool NeedsCut(LedgerVerdict verdict) => verdict.Report!.Missing.Any(missing => !missing.IsSkippedClosing);

    // The time of the oldest block of any ledger; without one, that of the list of ledgers.
    private Timestamp FindBeginning() => Folder.Shards.SelectMany(shard => Folder.Read(shard).Take(1))
        .Select(first => BlockCodec.FindHeader(first.Bytes.Span)!).MinBy(first => (first.Shard == ShardKey.Directory, first.Timestamp))!
        .Timestamp;

    private (RestoreRun, AuditSession) Audit()
    {
        var run = new RestoreRun(Folder);
        var session = new AuditSession(_trusted, _scratch) { Progress = _progress };
        run.Audit(session);
        return (run, session);
    }

    private void CutToConsistency()
    {
        var ledgers = !Session.IsValid ? [] : Session.Ledgers.Where(NeedsCut).Select(verdict => verdict.Ledger)
            .Union(Run.AheadOfList.Keys.Select(shard => shard.Ledger)).ToArray();
        if (ledgers.Length == 0)
        {
            return;
        }

        foreach (var (shard, height) in Run.AheadOfList)
        {
            Folder.End(shard, height);
        }

        foreach (var ledger in ledgers)
        {
            var shards = Folder.Shards.Where(shard => shard.Ledger == ledger).ToArray();
            foreach (var (shard, height) in ConsistentCut.Find(Folder.Read, shards, SkippedClosingOf(ledger)))
            {
                Folder.End(shard, height);
                _note($"Shard {shard} ends with block {height}.");
            }
        }

        var uncut = Run;
        (Run, Session) = Audit();
        Run.AddReplicasOf(uncut);
    }

    private BlockHeader? LastChangeAfter(RestoreRun cut) =>
        _signerChanges.Where(block => block.Height > cut.Heights[block.Shard]).MaxBy(block => block.Timestamp);

    private Timestamp SkippedClosingOf(LedgerName ledger) => Session.Ledgers.Where(verdict => verdict.Ledger == ledger)
        .SelectMany(verdict => verdict.Report!.Missing).Where(one => one.IsSkippedClosing).Max(one => one.ClosedBefore) ?? default;

    private void NoteOpenClosing(IGrouping<LedgerName, ShardKey> ledger)
    {
        var steps = ledger.Select(shard => Folder.EntriesOf(shard).OfType<BooksClosed>().ToArray()).ToArray();
        if (steps.SelectMany(all => all).MaxBy(step => step.Before) is { Before: var date }
            && !steps.All(all => all.Any(step => step.IsSettled && step.Before == date)))
        {
            _note(
                "Warning: a period was closed on only some shards. "
                + $"Finish closing it with: synod ledger close {ledger.Key} --before {date}");
        }
    }
}

/// <summary>The last block of a shard that was restored to a point in time.</summary>
internal sealed record RestoredEnd(string Shard, ulong Height, string Time);
