using static Synod.SeededBugs.Checkers;

namespace Synod.SeededBugs;

/// <summary>The change of a consortium's members.</summary>
internal static class MemberBugs
{
    private const string Rules = "Synod.Consensus.ListEnd";
    private const string Change = "Synod.Engine.ListChange";
    private const string Seat = "Synod.Engine.MemberSeat";

    private static readonly SourceEdit StaysInSlot =
        new(Change, "return Rules.IsOpen ? given", "return (Rules with { IsStopped = false }).IsOpen ? given");

    public static IReadOnlyList<SeededBug> All { get; } =
    [
        Of(
            "member-votes-after-the-last-block", ListsEnd, "The old list goes on until the change has its signatures.",
            [new(Rules, "!IsAgreed && !IsStopped && LastSize is null", "IsAgreed || (!IsStopped && LastSize is null)")]),
        Of("member-votes-after-its-stop", ListsEnd, "A stopped member helps to decide blocks that are then lost.", [StaysInSlot]),
        Of(
            "member-counts-ballots-after-its-stop", ChangesKeepBlocks, "A member learns of a block after it has reported the one before.",
            [
                StaysInSlot,
                new(
                    "Synod.Engine.MemberContext", "var bytes = MemberCodec.Encode(message);",
                    "if (message is MemberMessage.Cast && Journal.Read(\"stopped\").AsSpan().SequenceEqual(List.Hash.ToArray())) return;"
                    + "var bytes = MemberCodec.Encode(message);"),
            ]),
        Of(
            "member-waits-for-a-quorum-of-reports", ChangesKeepBlocks, "A block is lost that a member of the new list has answered for.",
            [new(Rules, "reports == next.Members", "reports >= next.Quorum")]),
        Of(
            "member-signs-two-changes", OneChangeAList, "A member takes one more block after its signature, and signs again.",
            [
                new(Rules, " && !(treeSize > LastSize)", ""),
                new(Change, "_kept?.TreeSize > State.Signers.Newest!.Position", "_kept?.TreeSize >= State.TreeSize"),
            ]),
        Of(
            "change-after-a-stop-keeps-keys", BallotsAgree, "A key has ballots for a lost block, and for the block that takes its slot.",
            [new("Synod.Ledger.SignerHistory", "isAfterStop || signer.Timeline", "signer.Timeline")]),
        Of(
            "kept-key-founds-the-new-list", BallotsAgree, "A member with a new journal votes again in the first slot of a list.",
            [new(Seat, "!chain.State.Signers.Members!.HasKeyOf(context.List.Members[context.Self])", "true")]),
    ];

    private static SeededBug Of(string name, string checker, string harm, SourceEdit[] edits) =>
        new() { Name = name, Checker = checker, MaxSeeds = 500, Kind = SimulationKind.Consortium, Harm = harm, Edits = edits };
}
