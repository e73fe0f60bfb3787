using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>The register of ids (docs/internals/cross-shard.md), and commands that are sent twice (docs/internals/orleans.md).</summary>
internal static class RegisterBugs
{
    private const string Register = "Synod.Engine.IdRegister";
    private const string Claims = "Synod.Engine.TermClaims";
    private const string Claimed = "Synod.Engine.ClaimedIds";
    private const string Router = "Synod.Engine.TransactionRouter";
    private const string Sender = "Synod.Engine.CommandSender";
    private const string Shard = "Synod.Engine.LoadedShard";
    private const string Waiting = "Synod.Engine.WaitingCommands";
    private const string LostCopy = "if (lost is null || ";

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        new()
        {
            Name = "home-remembers-its-term",
            Checker = ChainAudits,
            MaxSeeds = 500,
            Harm = "A home compares terms when a command arrives, with what it remembers, and not when it executes the command.",
            Edits =
            [
                new(Waiting, "submitOptions.Term < TermSetting.TermIn(draft.FindSetting(TermSetting.Name))", "submitOptions.Term < 0"),
                new(
                    Shard,
                    "new WaitingCommands(commands, submitOptions)",
                    "new WaitingCommands(commands, submitOptions.Term < Read(s => TermSetting.TermIn("
                    + "s.Settings.GetValueOrDefault(TermSetting.Name))) ? submitOptions with { Term = -1 } : submitOptions)"),
            ],
        },
        new()
        {
            Name = "register-opens-too-early",
            Checker = ChainAudits,
            MaxSeeds = 500,
            Harm = "A register gives claims as soon as shard 0 has its term, and writes it into the others behind that.",
            Edits =
            [
                new(
                    Register,
                    "var others = await Task.WhenAll(",
                    "var others = Enumerable.Repeat<ulong?>(0, shards.Count - 1).ToArray();\n_ = Task.WhenAll("),
            ],
        },
        new()
        {
            Name = "register-adopts-a-term",
            Checker = ChainAudits,
            MaxSeeds = 500,
            Harm = "A new leader of shard 0 goes on with the term that it finds, and without its claims.",
            Edits = [new(Register, "read.Max(TermSetting.TermIn) + 1", "Math.Max(read.Max(TermSetting.TermIn), 1)")],
        },
        new()
        {
            Name = "two-registers-with-one-term",
            Checker = ChainAudits,
            MaxSeeds = 200,
            Harm = "A register takes the entry of another one for its own, since the number is the same.",
            Edits = [new(Register, "CommandResult.Done { IsRepeat: false } done", "CommandResult.Done done")],
        },
        new()
        {
            Name = "look-ignores-the-height",
            Checker = ChainAudits,
            MaxSeeds = 1_000,
            Harm = "A deposed leader says that its shard does not have an id.",
            Edits = [new(Router, "(ids, claimed.Claim.Heights, cancellationToken)", "(ids, _anyHeights, cancellationToken)")],
        },
        new()
        {
            Name = "claim-released-without-its-block",
            Checker = ChainAudits,
            MaxSeeds = 1_000,
            Harm = "The register forgets an id, and does not note the block that has it.",
            Edits = [new(Claims, "Math.Max(heights[shard], release.Heights[shard])", "Math.Max(heights[shard], 0)")],
        },
        new()
        {
            Name = "claim-released-while-unknown",
            Checker = ChainAudits,
            MaxSeeds = 200,
            Harm = "An id whose outcome is unknown is free again for another shard, and the transaction happens on both.",
            Edits = [new(Claimed, "unknown.Add(row);", "")],
        },
        new()
        {
            Name = "release-counts-twice",
            Checker = ChainAudits,
            MaxSeeds = 200,
            Harm = "A release that arrives twice ends another claim of the same id.",
            Edits =
            [
                new(Claims, "_unreleased.Remove(release.Number, out var claim)", "_unreleased.TryGetValue(release.Number, out var claim)"),
                new(Claims, "_byAge.Remove(claim);", "claim.List?.Remove(claim);"),
            ],
        },
        new()
        {
            Name = "release-counts-in-a-later-term",
            Checker = ChainAudits,
            MaxSeeds = 1_000,
            Harm = "A late release ends the claim that has its number in the next term.",
            Edits = [new(Register, " && release.Term == _claims.Term", "")],
        },
        new()
        {
            Name = "second-copy-refused",
            Checker = ChainAudits,
            MaxSeeds = 1_000,
            Harm = "The refusal of a second copy is passed on and its claim released, and then the first copy takes effect.",
            Edits = [new(Sender, LostCopy, LostCopy + "results.All(r => r is not CommandResult.Failed) || ")],
        },
        new()
        {
            Name = "second-copy-unavailable",
            Checker = Linearizable,
            MaxSeeds = 1_000,
            Harm = "\"Unavailable\" of a second copy is passed on and its claim released, though the first copy takes effect.",
            Edits = [new(Sender, LostCopy, LostCopy + "results.All(r => r is CommandResult.Failed) || ")],
        },
        new()
        {
            Name = "borrowed-time-not-checked",
            Checker = AcknowledgedOnce,
            MaxSeeds = 1_000,
            Harm = "A copy expires by the time of a shard that is ahead, and takes effect when a repeat may have been refused.",
            Edits = [new(Shard, "ReadTime()?.Confirms(borrowed) != true", "ReadTime()?.Process != borrowed.Process")],
        },
        new()
        {
            Name = "lost-copy-not-waited-for",
            Checker = AcknowledgedOnce,
            MaxSeeds = 200,
            Harm = "After any failure \"unknown\" is answered at once, and the lost copy takes effect when a repeat may have been refused.",
            Edits = [new(Sender, "!results.All(IsTermOver)", "!results.All(r => r is CommandResult.Failed)")],
        },
        new()
        {
            Name = "copy-outlives-its-time",
            Checker = AcknowledgedOnce,
            MaxSeeds = 500,
            Harm = "A shard executes a copy after its time, when a repeat of it may have been refused.",
            Edits = [new(Waiting, "if (draft.Timestamp > submitOptions.NotAfter)", "if (draft.Timestamp < default(Timestamp))")],
        },
    ];
}
