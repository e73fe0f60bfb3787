namespace Synod.SeededBugs;

/// <summary>All seeded bugs.</summary>
public static class BugCatalog
{
    /// <summary>All of them, in the order of the projects from the bottom up.</summary>
    public static IReadOnlyList<SeededBug> All { get; } =
    [
        .. AcceptorBugs.All,
        .. ProposerBugs.All,
        .. StoredAcceptorBugs.All,
        .. LeadershipBugs.All,
        .. ChainBugs.All,
        .. FollowerBugs.All,
        .. MemoryBugs.All,
        .. FailoverBugs.All,
        .. NodeBugs.All,
        .. KeyBugs.All,
        .. SetBugs.All,
        .. MemberBugs.All,
        .. AnswerBugs.All,
        .. LedgerBugs.All,
        .. CrossShardBugs.All,
        .. StepBugs.All,
        .. RegisterBugs.All,
        .. LinkBugs.All,
        .. GatheringBugs.All,
        .. SumBugs.All,
        .. BookkeepingBugs.All,
        .. RuleBugs.All,
        .. GrantBugs.All,
        .. ChangedGrantBugs.All,
        .. EstimateBugs.All,
        .. CardBugs.All,
        .. LimitBugs.All,
        .. CopyBugs.All,
        .. SetbackBugs.All,
        .. DeletionBugs.All,
        .. SleepBugs.All,
        .. SiloBugs.All,
        .. WitnessBugs.All,
        .. BlobBugs.All,
    ];

    /// <summary>Those that the simulator catches.</summary>
    public static IReadOnlyList<SeededBug> Caught { get; } = [.. All.Where(b => !b.IsBlindSpot)];

    /// <summary>The bug of that name.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    public static SeededBug Find(string name) =>
        All.FirstOrDefault(b => b.Name == name) ?? throw new ArgumentException($"There is no seeded bug '{name}'.", nameof(name));
}
