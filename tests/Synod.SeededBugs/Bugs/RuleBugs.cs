using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>Atomic batches, previews, totals, bounds, dates to post at, the chart, and closed balances.</summary>
internal static class RuleBugs
{
    private const string Proof = "Synod.Engine.ProveClosedBalance";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "refused-batch-keeps-its-first-entry",
            Checker = RulesHold,
            MaxSeeds = 500,
            Harm = "An atomic batch is refused at its second item, and the first stays in the block.",
            Edits = [new("Synod.Engine.PendingBlock", "target != draft || draft.EntryCount == entries", "true")],
        },
        new()
        {
            Name = "mailbox-splits-an-atomic-batch",
            Checker = RulesHold,
            MaxSeeds = 500,
            Harm = "The items of an atomic batch go into several blocks.",
            Edits = [new("Synod.Engine.WaitingCommands", "submitOptions.IsIndivisible ? Count - _taken : ", "")],
        },
        new()
        {
            Name = "preview-loses-its-switch",
            Checker = RulesHold,
            MaxSeeds = 500,
            Harm = "A preview that is sent to another silo takes effect.",
            Edits =
            [
                new("Synod.Engine.CommandSender", "NotAfter = copy.NotAfter }", "NotAfter = copy.NotAfter, IsPreview = false }"),
            ],
        },
        new()
        {
            Name = "preview-raises-the-heights",
            Checker = Progress,
            MaxSeeds = 500,
            Harm = "The register waits for the block of a preview, which is never made.",
            Edits =
            [
                new(
                    "Synod.Engine.ClaimedIds",
                    "areDone = false;",
                    "areDone = false; if (results[command] is CommandResult.Previewed { Accounts: [{ Shard: var home }, ..] })"
                    + " heights[home] = claim.Heights[home] + 1;"),
            ],
        },
        new()
        {
            Name = "capture-by-total-begins-with-the-last",
            Checker = RulesHold,
            MaxSeeds = 500,
            Harm = "Paid credit is taken while promotional credit is still reserved.",
            Edits =
            [
                new(
                    "Synod.Ledger.TransferList",
                    "var i = 0; i < part.Length; i++",
                    "var i = part.Length - 1; i >= 0; i--"),
            ],
        },
        new()
        {
            Name = "bound-ignores-a-decided-hold",
            Checker = RulesHold,
            MaxSeeds = 500,
            Harm = "A bound is compared with a balance that lacks an acknowledged payment from another shard.",
            Edits = [new("Synod.Ledger.CommandDecider", "submit.ReadsBalances &&", "submit.Formulas is not null &&")],
        },
        new()
        {
            Name = "post-at-expires",
            Checker = ChainAudits,
            MaxSeeds = 500,
            Harm = "A reservation is released at the date at which it was to be posted.",
            Edits = [new("Synod.Ledger.EstimateRules", "PostsWhenDue = entry.Additions?.PostAt is not null", "PostsWhenDue = false")],
        },
        new()
        {
            Name = "post-at-dated-into-closed-books",
            Checker = BooksBalance,
            MaxSeeds = 500,
            Harm = "A due reservation that a closing has overtaken changes the closed period.",
            Edits =
            [
                new("Synod.Ledger.ReservationRules", "date < Closing.Before ? Closing.Before : date", "date"),
                new(
                    "Synod.Ledger.BlockOverlay",
                    "&& DateRules.RefusalOf(entry, date)",
                    "&& !(entry is PendingPosted end && Pendings.TryGetOpen(end.Id, out var due) && due.PostsWhenDue)"
                    + " && DateRules.RefusalOf(entry, date)"),
            ],
        },
        new()
        {
            Name = "columns-skip-with",
            Checker = ChainAudits,
            MaxSeeds = 500,
            Harm = "A posting in columns moves money between accounts that the chart keeps apart.",
            Edits = [new("Synod.Ledger.BlockDraft", "Overlay.Chart.RestrictsTransfers &&", "number < 0 &&")],
        },
        new()
        {
            Name = "steps-skip-with",
            Checker = ChainAudits,
            MaxSeeds = 500,
            Harm = "The same for a decision in columns.",
            Edits = [new("Synod.Ledger.BlockDraft", " || !Overlay.Chart.Allows(debit, credit)", "")],
        },
        new()
        {
            Name = "chart-reaches-only-shard-0",
            Checker = RulesHold,
            MaxSeeds = 500,
            Harm = "The other shards keep the chart that they had.",
            Edits = [new("Synod.Engine.ChangeChart", "Skip(1).Select(SetAsync)", "Take(1).Select(SetAsync)")],
        },
        new()
        {
            Name = "closed-balance-by-recording-time",
            Checker = ChainAudits,
            MaxSeeds = 500,
            Harm = "A closed balance lacks the postings that were dated back into its period.",
            Edits =
            [
                new(
                    Proof,
                    "StateAsync(shard, totals, cancellationToken)",
                    "StateAsync(shard, (await shard.RunAsync(new FindAccount(Id, new AsOf(null, Before)), default))"
                    + "?.Account.Totals ?? default, cancellationToken)"),
            ],
        },
        new()
        {
            Name = "closed-balance-before-settling",
            Checker = BooksBalance,
            MaxSeeds = 500,
            Harm = "A balance is stated while legs of its period may still arrive.",
            Edits =
            [
                new(Proof, "Closing.SettledBefore", "Closing.Before"),
                new("Synod.Ledger.BlockOverlay", "stated.Before > Closing.SettledBefore", "stated.Before > Closing.Before"),
            ],
        },
    ];
}
