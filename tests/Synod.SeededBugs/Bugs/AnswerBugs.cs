using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Synod.Engine: the answers that callers get, and their timing.</summary>
/// <remarks>
/// Not here: a block in doubt whose commands are always executed again. If it was chosen after all, their ids are known by
/// then and they get the same answers, marked as repeats.
/// </remarks>
internal static class AnswerBugs
{
    private const string Leader = "Synod.Engine.PaxosRole";
    private const string Reads = "Synod.Engine.ShardReads";
    private const string Mailbox = "Synod.Engine.Mailbox";
    private const string Waiting = "Synod.Engine.WaitingCommands";
    private const string Set = "Synod.Engine.AcceptorSet";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "answered-before-chosen",
            Checker = AcknowledgedOnce,
            MaxSeeds = 20,
            Harm = "Commands are answered when their block is made, and the block can still lose.",
            Edits =
            [
                new(
                    Leader,
                    "if (!AreMany(pending.Taken) && !_mailbox.HasMore)",
                    """
                    if (pending.Draft.EntryCount > 0)
                    {
                        var value = await pending.SealAsync();
                        await RespondAsync(cancellationToken);
                        await _proposer.ProposeAsync(value, cancellationToken);
                        await _chain.CommitAsync(pending.Draft, pending.LookUp, cancellationToken);
                        return;
                    }

                    if (!AreMany(pending.Taken) && !_mailbox.HasMore)
                    """),
            ],
        },
        new()
        {
            Name = "answered-though-another-block-won",
            Checker = AcknowledgedOnce,
            MaxSeeds = 50,
            Harm = "After a recovery a block that was in doubt counts as chosen if its slot has a block, whosever it is.",
            Edits =
            [
                new(Leader, "if (chosen?.Hash == pending.Draft.Block.Header.Hash())", "if (chosen is not null)"),
            ],
        },
        new()
        {
            Name = "block-in-doubt-put-back-at-once",
            Checker = Linearizable,
            MaxSeeds = 100,
            Harm = "A failure puts the commands back before their fate is known, and callers then hear that nothing happened.",
            Edits =
            [
                new(
                    Leader + ".LeadOnceAsync",
                    "_mailbox.PutBack(confirmations);",
                    """
                    _unanswered?.PutBack();
                    _unanswered = null;
                    _mailbox.PutBack(confirmations);
                    """),
            ],
        },
        new()
        {
            Name = "proposed-before-the-block-below",
            Checker = SlotsFollowEachOther,
            MaxSeeds = 200,
            Harm = "A block that was executed on top of another is proposed at once, before the one below is chosen and applied.",
            Edits =
            [
                new(
                    Leader,
                    "speculation.Prepared = prepared;",
                    """
                    speculation.Prepared = prepared;
                    var ballot = new Consensus.Ballot(0, _proposer.Self);
                    var request = new Consensus.AcceptRequest(new(_chain.State.Height + 2), ballot, await prepared.SealAsync());
                    _ = _acceptors.After(_chain.State).AskEachAsync(request, cancellationToken);
                    """),
                new(
                    "Synod.Ledger.BlockDraft",
                    "if (_before is not null)\n        {\n            throw", "if (false)\n        {\n            throw"),
            ],
        },
        new()
        {
            Name = "prepared-on-a-block-that-failed",
            Checker = NoCrash,
            MaxSeeds = 100,
            Harm = "What was executed on top of a block is proposed though that block failed.",
            Edits =
            [
                new(Leader, "speculation.Prepared?.PutBack();", "_speculated = speculation.Prepared;"),
                new(Leader, "_speculated?.PutBack();\n        _speculated = null;\n", ""),
            ],
        },
        new()
        {
            Name = "time-out-answered-as-nothing-happened",
            Checker = Linearizable,
            MaxSeeds = 150,
            Harm = "Whoever gives up waiting hears that nothing happened, while the block is on its way.",
            Edits = [new(Waiting, "i < _taken ? taken : notTaken", "notTaken")],
        },
        new()
        {
            Name = "refusal-without-confirmation",
            Checker = Linearizable,
            MaxSeeds = 200,
            Harm = "A leader of yesterday refuses a command, or repeats an answer, by a state that is not the newest.",
            Edits =
            [
                new(
                    Leader + ".LeadOnceAsync",
                    "await _proposer.ConfirmAsync(cancellationToken);",
                    """
                    if (confirmations.Count > 0)
                    {
                        await _proposer.ConfirmAsync(cancellationToken);
                    }
                    """),
            ],
        },
        new()
        {
            Name = "strong-read-without-confirmation",
            Checker = Linearizable,
            MaxSeeds = 50,
            Harm = "A leader trusts its memory, and after another took over it answers strong reads with old balances.",
            Edits =
            [
                new(
                    Reads,
                    "if (consistency == ReadConsistency.Strong)",
                    "if (consistency == ReadConsistency.Strong && _chain.Read(s => s.Height) == 0)"),
            ],
        },
        new()
        {
            Name = "read-confirmed-by-one-acceptor",
            Checker = MemoryEqualsDisk,
            MaxSeeds = 400,
            IsBlindSpot = true,
            Harm = "A strong read asks until one acceptor has answered, and that one may have missed the newest block.",
            Edits =
            [
                new(
                    Set,
                    "while (answers.Count(a => a is not null) < Quorum.Majority(Count) && pending.Count > 0)",
                    "while (answers.All(a => a is null) && pending.Count > 0)"),
                new(
                    Set,
                    "if (answers.Count(a => a is not null) < Quorum.Majority(Count))",
                    "if (answers.All(a => a is null))"),
            ],
        },

        // Needs two events after the acceptors vote for this block and before its leader gets their answers: another leader chooses a
        // block, and the read arrives.
        new()
        {
            Name = "late-reads-confirmed-too",
            Checker = Linearizable,
            MaxSeeds = 400,
            IsBlindSpot = true,
            Harm = "A turn confirms the reads that arrived while it asked: the acceptors' answers are older than those reads.",
            Edits =
            [
                new(
                    Leader + ".LeadOnceAsync",
                    "confirmations.ForEach(c => c.Done.TrySetResult());",
                    """
                    confirmations.AddRange(_mailbox.TakeConfirmations());
                    confirmations.ForEach(c => c.Done.TrySetResult());
                    """),
            ],
        },
        new()
        {
            Name = "answer-as-of-an-open-time",
            Checker = PastIsFinal,
            MaxSeeds = 200,
            Harm = "A time counts as past by the leader's clock, and the next leader's, which is behind, puts a block into it.",
            Edits =
            [
                new("Synod.Engine.LoadedShard", "time <= s.HeadTimestamp", "time <= s.HeadTimestamp || time <= Now()"),
            ],
        },
        new()
        {
            Name = "wake-up-lost",
            Checker = Progress,
            MaxSeeds = 200,
            IsBlindSpot = true,
            Harm = "What arrives during a turn does not wake the loop for the next one.",
            Edits =
            [
                new(
                    Mailbox,
                    "if (_submissions.Count == 0 && _confirmations.Count == 0 && _closed is null)",
                    "if (_confirmations.Count == 0 && _closed is null)"),
            ],
        },
        new()
        {
            Name = "pause-drawn-outside-of-the-seed",
            Checker = Deterministic,
            MaxSeeds = 10,
            Harm = "The pause after a failure does not come from the injected entropy, and no run with a failure can be repeated.",
            Edits = [new("Synod.Engine.ShardLife", "ports.Entropy.Fill(random);", "Random.Shared.NextBytes(random);")],
        },
    ];
}
